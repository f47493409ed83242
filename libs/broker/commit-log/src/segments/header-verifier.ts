/**
 * Verifies the base offsets and leader epochs of consecutive batches, because no checksum covers them (Z8).
 *
 * A batch with a wrong offset overlaps one of its neighbours, unless it has moved into a gap that compaction has left.
 * The offset index reveals that case, because it has entries for the batches on both sides of a gap.
 */
import { BatchHeaderView, RECORD_BATCH_OVERHEAD } from '@seatlog/kafka-protocol';
import type { FileHandle } from '@seatlog/runtime';
import type { OffsetIndex } from '../indexes/offset-index.ts';
import type { LeaderEpochEntry } from '../partition-log.ts';
import { type BatchCorruption, baseOffsetOf, type HeaderCheck } from './batch-walk.ts';

interface SegmentBounds {
  readonly file: FileHandle;
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly sizeBytes: number;
}

export class HeaderVerifier implements HeaderCheck {
  readonly #segment: SegmentBounds;
  readonly #index: OffsetIndex;
  readonly #epochs: readonly LeaderEpochEntry[];
  /** End offset of the previous batch; -1 before the first one. */
  #previousEnd = -1;
  #nextEntry = 0;
  /** No index entry that is still to be compared has a smaller position. */
  #nextEntryPosition = 0;
  #epoch = -1;
  #epochEnd = -1;

  /** The first batch must be at position 0, or at one that `LogSegment.positionFor` has returned. */
  constructor(segment: SegmentBounds, index: OffsetIndex, epochs: readonly LeaderEpochEntry[]) {
    this.#segment = segment;
    this.#index = index;
    this.#epochs = epochs;
  }

  /** End offset of the last verified batch. */
  get nextOffset(): number {
    return this.#previousEnd;
  }

  /** Offset at which the leader epoch of the last verified batch ends. */
  get epochEnd(): number {
    return this.#epochEnd;
  }

  verify(headers: BatchHeaderView, at: number, position: number, bufferEnd: number): BatchCorruption | null {
    const baseOffset = baseOffsetOf(headers, at);
    const end = baseOffset + headers.lastOffsetDelta(at) + 1;
    if (this.#previousEnd < 0) {
      this.#previousEnd = position === 0 ? this.#segment.baseOffset : baseOffset;
      this.#nextEntry = Math.max(0, this.#index.floorEntry(position));
    }
    if (baseOffset < this.#previousEnd || end <= baseOffset) return 'offset';
    const followsGap = baseOffset > this.#previousEnd;
    const indexedEnd = position < this.#nextEntryPosition ? -1 : this.#indexedEndAt(position);
    if (indexedEnd < 0) {
      if (followsGap && end > this.#offsetAfter(headers, at, position, bufferEnd)) return 'offset';
    } else if (indexedEnd !== end) {
      // The entry is the corrupt one if the batch cannot be anywhere else.
      const isFixed = !followsGap || end === this.#segment.nextOffset;
      if (!isFixed || end !== this.#offsetAfter(headers, at, position, bufferEnd)) return 'offset';
    }
    if (end > this.#epochEnd) this.#enterEpochOf(end - 1);
    const epoch = headers.partitionLeaderEpoch(at);
    if (epoch !== this.#epoch && epoch !== -1 && this.#epoch !== -1) return 'epoch';
    this.#previousEnd = end;
    return null;
  }

  /** Returns the end offset that the index has for the batch; -1 if it has no entry. */
  #indexedEndAt(position: number): number {
    const index = this.#index;
    let end = -1;
    let entry = this.#nextEntry;
    for (; entry < index.entryCount && index.positionAt(entry) <= position; entry += 1) {
      if (index.positionAt(entry) === position) end = this.#segment.baseOffset + index.offsetAt(entry) + 1;
    }
    this.#nextEntry = entry;
    this.#nextEntryPosition = entry < index.entryCount ? index.positionAt(entry) : this.#segment.sizeBytes;
    return end;
  }

  /** Returns the base offset of the following batch, or the end offset of the segment. */
  #offsetAfter(headers: BatchHeaderView, at: number, position: number, bufferEnd: number): number {
    const size = headers.sizeInBytes(at);
    if (position + size + RECORD_BATCH_OVERHEAD > this.#segment.sizeBytes) return this.#segment.nextOffset;
    if (at + size + RECORD_BATCH_OVERHEAD <= bufferEnd) return baseOffsetOf(headers, at + size);
    return baseOffsetOf(readHeader(this.#segment.file, position + size), 0);
  }

  #enterEpochOf(offset: number): void {
    const current = this.#epochs.findLastIndex(({ startOffset }) => startOffset <= offset);
    this.#epoch = this.#epochs[current]?.epoch ?? -1;
    this.#epochEnd = this.#epochs[current + 1]?.startOffset ?? this.#segment.nextOffset;
  }
}

/** Bytes beyond the end of the file read as zeros. */
export function readHeader(file: FileHandle, position: number): BatchHeaderView {
  const bytes = new Uint8Array(RECORD_BATCH_OVERHEAD);
  file.read(bytes, position);
  return new BatchHeaderView(bytes);
}
