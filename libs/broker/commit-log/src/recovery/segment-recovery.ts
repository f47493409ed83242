import { type BatchHeaderView, batchMaxTimestamp, RECORD_BATCH_OVERHEAD } from '@seatlog/kafka-protocol';
import type { FileSystem } from '@seatlog/runtime';
import { type BatchCorruption, walkBatches, walkBatchesCooperatively } from '../segments/batch-walk.ts';
import { readHeader } from '../segments/header-verifier.ts';
import type { LogSegment, SegmentState } from '../segments/log-segment.ts';
import { segmentFilePath } from '../segments/segment-files.ts';
import { SegmentIndexes } from '../indexes/segment-indexes.ts';
import type { CooperativeTask } from '../cooperative-task.ts';
import { NeighbourCheck } from './neighbour-check.ts';

export interface CheckedSegment extends SegmentState {
  readonly indexes: SegmentIndexes;
}

/**
 * Compares the index files with the log, reading only its tail. The entries must be in order, the last ones must refer
 * to existing batches, and less than one index interval may follow them. Returns null if the indexes must be rebuilt.
 */
export function sanityCheckSegment(
  files: FileSystem,
  directory: string,
  segment: LogSegment,
  indexIntervalBytes: number,
): CheckedSegment | null {
  const sizeBytes = segment.file.size();
  const indexes = SegmentIndexes.load(files, directory, segment.baseOffset);
  if (indexes === null) return null;
  const { offsets, times } = indexes;
  if (sizeBytes === 0) {
    const empty = {
      sizeBytes,
      nextOffset: segment.baseOffset,
      maxTimestamp: -1,
      offsetOfMaxTimestamp: -1,
      indexes,
    };
    return offsets.entryCount === 0 && times.entryCount === 0 ? empty : null;
  }
  if (offsets.entryCount === 0 || offsets.lastPosition + RECORD_BATCH_OVERHEAD > sizeBytes) return null;
  const tail = scanTail(segment, indexes, sizeBytes, Number.POSITIVE_INFINITY);
  if (tail === null || tail.sizeBytes !== sizeBytes || tail.unindexedBytes >= indexIntervalBytes) return null;
  return { ...tail, indexes };
}

/**
 * Deletes an offset index whose first entry a power failure has replaced by zeros, so that it is rebuilt. Zeros in any other
 * entry break the order of the entries. In the first one they look valid, and would make a batch beside a gap seem moved.
 */
export function deleteZeroedIndex(files: FileSystem, directory: string, segment: LogSegment): void {
  const indexes = SegmentIndexes.load(files, directory, segment.baseOffset);
  if (indexes === null || indexes.offsets.entryCount === 0) return;
  const isZero = indexes.offsets.positionAt(0) === 0 && indexes.offsets.offsetAt(0) === 0;
  if (!isZero || indexes.matches(0, readHeader(segment.file, 0), 0)) return;
  // If the batch is the damaged one, the index stays. A rebuild would fail, while a read leads to a repair.
  const { file, baseOffset } = segment;
  const range = { from: 0, to: file.size(), expectedOffset: baseOffset, depth: 'bodies' } as const;
  if (walkBatches(file, range, () => false).corruption === null)
    files.unlink(segmentFilePath(directory, baseOffset, 'index'));
}

/**
 * Restores the part of the segment below the recovery point from its index files. Returns false if they are unusable
 * or the log file ends earlier.
 */
export function restoreBelow(
  files: FileSystem,
  directory: string,
  segment: LogSegment,
  recoveryPoint: number,
): boolean {
  const indexes = SegmentIndexes.load(files, directory, segment.baseOffset);
  if (indexes === null) return false;
  indexes.truncate(recoveryPoint);
  const sizeBytes = segment.file.size();
  if (indexes.offsets.entryCount === 0 || indexes.offsets.lastPosition >= sizeBytes) return false;
  const tail = scanTail(segment, indexes, sizeBytes, recoveryPoint);
  if (tail?.nextOffset !== recoveryPoint) return false;
  segment.replaceIndexes(indexes);
  segment.restore(tail);
  return true;
}

interface SegmentTail extends SegmentState {
  /** Distance from the last indexed batch to the last batch. */
  readonly unindexedBytes: number;
}

/**
 * Walks from the last batch that both indexes cover to the first batch that reaches `bound`. Returns null if an index
 * entry refers to no batch or a batch is corrupt.
 */
function scanTail(segment: LogSegment, indexes: SegmentIndexes, to: number, bound: number): SegmentTail | null {
  const { offsets, times } = indexes;
  const lastIndexed = segment.baseOffset + offsets.lastOffset;
  const latest = times.entryCount === 0 ? -1 : segment.baseOffset + times.lastOffset;
  // A time index that lost its tail does not cover the batches after its last entry, and an empty one covers none.
  const from = latest < 0 ? 0 : Math.min(offsets.lastPosition, indexes.positionFor(latest));
  let maxTimestamp = times.lastTimestamp;
  let offsetOfMaxTimestamp = latest;
  let isOffsetEntryValid = false;
  let isTimeEntryValid = latest < 0;
  let lastPosition = from;
  const end = walkBatches(
    segment.file,
    { from, to, expectedOffset: segment.baseOffset, depth: 'headers' },
    (bytes, position, lastOffset, filePosition) => {
      if (lastOffset >= bound) return false;
      const timestamp = batchMaxTimestamp(bytes, position);
      lastPosition = filePosition;
      if (filePosition === offsets.lastPosition) isOffsetEntryValid = lastOffset === lastIndexed;
      if (lastOffset === latest) isTimeEntryValid = timestamp === times.lastTimestamp;
      if (timestamp > maxTimestamp) {
        maxTimestamp = timestamp;
        offsetOfMaxTimestamp = lastOffset;
      }
      return true;
    },
  );
  if (end.corruption !== null || !isOffsetEntryValid || !isTimeEntryValid) return null;
  return {
    sizeBytes: end.position,
    nextOffset: end.nextOffset,
    maxTimestamp,
    offsetOfMaxTimestamp,
    unindexedBytes: lastPosition - offsets.lastPosition,
  };
}

export interface SegmentScan {
  readonly validBytes: number;
  readonly nextOffset: number;
  readonly corruption: BatchCorruption | null;
}

type BatchReplay = (bytes: Uint8Array, position: number, headers: BatchHeaderView, lastOffset: number) => void;

export interface ScanOptions {
  readonly indexIntervalBytes: number;
  readonly isContiguous: boolean;
  readonly replay: BatchReplay;
}

export function* rebuildSegment(
  files: FileSystem,
  directory: string,
  segment: LogSegment,
  options: ScanOptions,
): CooperativeTask<SegmentScan> {
  segment.replaceIndexes(SegmentIndexes.empty(files, directory, segment.baseOffset));
  segment.restore({
    sizeBytes: 0,
    nextOffset: segment.baseOffset,
    maxTimestamp: -1,
    offsetOfMaxTimestamp: -1,
  });
  return yield* scanFromEnd(segment, options);
}

/** Scans the file from the current end of the segment, checks all CRCs and adds the valid batches to the segment. */
export function* scanFromEnd(segment: LogSegment, options: ScanOptions): CooperativeTask<SegmentScan> {
  const { indexIntervalBytes, isContiguous, replay } = options;
  const indexer = new ScanIndexer(segment, indexIntervalBytes);
  const end = yield* walkBatchesCooperatively(
    segment.file,
    {
      from: segment.sizeBytes,
      to: segment.file.size(),
      expectedOffset: segment.nextOffset,
      isContiguous,
      verifier: new NeighbourCheck(segment.file, segment.nextOffset),
      depth: 'bodies',
    },
    (bytes, position, lastOffset, filePosition, headers) => {
      indexer.add(
        filePosition,
        lastOffset - headers.lastOffsetDelta(position),
        lastOffset,
        headers.maxTimestamp(position),
      );
      replay(bytes, position, headers, lastOffset);
      return true;
    },
  );
  segment.restore({ ...indexer.latest, sizeBytes: end.position, nextOffset: end.nextOffset });
  return { validBytes: end.position, nextOffset: end.nextOffset, corruption: end.corruption };
}

/**
 * Collects index entries and the largest timestamp during a scan. Most batches cost only a few comparisons, because
 * there can be millions of small ones.
 */
class ScanIndexer {
  readonly #indexes: SegmentIndexes;
  readonly #intervalBytes: number;
  #nextEntryPosition: number;
  #maxTimestamp: number;
  #offsetOfMaxTimestamp: number;

  constructor(segment: LogSegment, intervalBytes: number) {
    const { lastPosition } = segment.indexes.offsets;
    this.#indexes = segment.indexes;
    this.#intervalBytes = intervalBytes;
    this.#nextEntryPosition = lastPosition < 0 ? 0 : lastPosition + intervalBytes;
    this.#maxTimestamp = segment.maxTimestamp;
    this.#offsetOfMaxTimestamp = segment.offsetOfMaxTimestamp;
  }

  get latest(): { readonly maxTimestamp: number; readonly offsetOfMaxTimestamp: number } {
    return { maxTimestamp: this.#maxTimestamp, offsetOfMaxTimestamp: this.#offsetOfMaxTimestamp };
  }

  add(filePosition: number, baseOffset: number, lastOffset: number, timestamp: number): void {
    this.#indexes.indexGap(filePosition, baseOffset, lastOffset);
    if (timestamp > this.#maxTimestamp) {
      this.#maxTimestamp = timestamp;
      this.#offsetOfMaxTimestamp = lastOffset;
    }
    if (filePosition < this.#nextEntryPosition) return;
    this.#indexes.maybeAppend(
      filePosition,
      lastOffset,
      this.#intervalBytes,
      this.#maxTimestamp,
      this.#offsetOfMaxTimestamp,
    );
    this.#nextEntryPosition = filePosition + this.#intervalBytes;
  }
}
