/**
 * A start takes the end of a trusted segment from its last headers. These checks run if that end is not the expected
 * one. They keep a corrupt header from moving the end, because records would vanish or their offsets be used again (Z8).
 */
import { RECORD_BATCH_OVERHEAD } from '@seatlog/kafka-protocol';
import type { FileHandle } from '@seatlog/runtime';
import type { CooperativeTask } from '../cooperative-task.ts';
import type { SegmentIndexes } from '../indexes/segment-indexes.ts';
import { hasValidChecksum, walkBatchesCooperatively } from '../segments/batch-walk.ts';
import { HeaderVerifier, readHeader } from '../segments/header-verifier.ts';
import type { LogSegment } from '../segments/log-segment.ts';

const LENGTH_OFFSET = 8;
/** The length of a batch counts neither its offset nor itself. */
const LOG_OVERHEAD = 12;

/** Throws if a batch has a corrupt offset. This must precede a rebuild of the indexes, which would adopt that offset. */
export function* verifyTail(segment: LogSegment, indexes: SegmentIndexes, expectedEnd: number): CooperativeTask<void> {
  const { file, baseOffset } = segment;
  const { offsets, times } = indexes;
  const sizeBytes = file.size();
  const verifier = new HeaderVerifier({ file, baseOffset, sizeBytes, nextOffset: expectedEnd }, offsets, []);
  const from = segment.positionFor(baseOffset + times.lastOffset, indexes);
  const options = { from, to: sizeBytes, expectedOffset: baseOffset, depth: 'bodies', verifier } as const;
  const { position, corruption } = yield* walkBatchesCooperatively(file, options, () => true);
  if (corruption === 'offset' || corruption === 'checksum') throw segment.corruptionError(position, corruption);
}

/** Returns whether a batch only seems to be cut short, because its checksum is valid without one bit of its length. */
export function hasCorruptLength(file: FileHandle, position: number): boolean {
  const length = readHeader(file, position).sizeInBytes(0) - LOG_OVERHEAD;
  for (let bit = 1; bit <= length; bit *= 2) {
    const size = LOG_OVERHEAD + length - bit;
    if ((length & bit) === 0 || size < RECORD_BATCH_OVERHEAD || position + size > file.size()) continue;
    const batch = new Uint8Array(size);
    file.read(batch, position);
    new DataView(batch.buffer).setInt32(LENGTH_OFFSET, length - bit);
    if (hasValidChecksum(batch, 0)) return true;
  }
  return false;
}
