import type { BatchHeaderView } from '@seatlog/kafka-protocol';
import { type FileSystem, readFileIfExists } from '@seatlog/runtime';
import { OffsetIndex } from './offset-index.ts';
import { baseOffsetOf, findFrameCorruption } from '../segments/batch-walk.ts';
import { segmentFilePath } from '../segments/segment-files.ts';
import { TimeIndex } from './time-index.ts';

/** Maximum number of entries that are not yet in the file. By default this is a write of 64 KiB for 32 MiB of log. */
const MAX_UNSAVED_ENTRIES = 8192;
/** Gaps get no entries in an offset index that has reached this size, which is 4 MiB. */
const MAX_ENTRIES_FOR_GAPS = 512 * 1024;

/**
 * Offset index and time index of a segment, with their files. Both are derived from the log: a start rebuilds files
 * that are incomplete or missing.
 *
 * Unlike Kafka, the first batch of a segment always has an entry. The files are not preallocated, and `save` does
 * not sync them, because damaged ones are rebuilt from the log.
 */
export class SegmentIndexes {
  readonly #files: FileSystem;
  readonly #directory: string;
  readonly #baseOffset: number;
  readonly offsets: OffsetIndex;
  readonly times: TimeIndex;
  #savedOffsets = 0;
  #savedTimes = 0;
  #hasStaleFiles = false;
  /** Position at which the current index interval began; -1 if there is no entry. */
  #intervalStart: number;
  /** Position and last offset of the latest batch; -1 if unknown. */
  #latestPosition = -1;
  #latestOffset = -1;

  private constructor(
    files: FileSystem,
    directory: string,
    baseOffset: number,
    offsets = new OffsetIndex(),
    times = new TimeIndex(),
  ) {
    this.#files = files;
    this.#directory = directory;
    this.#baseOffset = baseOffset;
    this.offsets = offsets;
    this.times = times;
    this.#intervalStart = offsets.lastPosition;
  }

  /** Returns empty indexes. `save` overwrites existing files. */
  static empty(files: FileSystem, directory: string, baseOffset: number): SegmentIndexes {
    const indexes = new SegmentIndexes(files, directory, baseOffset);
    indexes.#hasStaleFiles = true;
    return indexes;
  }

  /** Returns null if a file is missing or malformed. The caller must check that the indexes match the log. */
  static load(files: FileSystem, directory: string, baseOffset: number): SegmentIndexes | null {
    const offsetBytes = readFileIfExists(files, segmentFilePath(directory, baseOffset, 'index'));
    const timeBytes = readFileIfExists(files, segmentFilePath(directory, baseOffset, 'timeindex'));
    const offsets = offsetBytes === null ? null : OffsetIndex.decode(offsetBytes);
    const times = timeBytes === null ? null : TimeIndex.decode(timeBytes);
    if (offsets === null || times === null) return null;
    const indexes = new SegmentIndexes(files, directory, baseOffset, offsets, times);
    indexes.#savedOffsets = offsets.entryCount;
    indexes.#savedTimes = times.entryCount;
    return indexes;
  }

  get memoryBytes(): number {
    return this.offsets.memoryBytes + this.times.memoryBytes;
  }

  get isSaved(): boolean {
    return (
      !this.#hasStaleFiles &&
      this.#savedOffsets === this.offsets.entryCount &&
      this.#savedTimes === this.times.entryCount
    );
  }

  get isSaveDue(): boolean {
    return this.offsets.entryCount - this.#savedOffsets >= MAX_UNSAVED_ENTRIES;
  }

  isFull(segmentIndexBytes: number, entriesAhead = 0): boolean {
    return (
      this.offsets.entryCount + entriesAhead >= Math.floor(segmentIndexBytes / OffsetIndex.ENTRY_BYTES) ||
      this.times.entryCount + entriesAhead >= Math.floor(segmentIndexBytes / TimeIndex.ENTRY_BYTES)
    );
  }

  /** The entry may be corrupt. `LogSegment.positionFor` compares it with the log. */
  positionFor(offset: number): number {
    return this.offsets.lookup(offset - this.#baseOffset);
  }

  /** Returns whether the entry with this position describes the header that was read from there. */
  matches(position: number, headers: BatchHeaderView, at: number): boolean {
    if (findFrameCorruption(headers, at, Number.POSITIVE_INFINITY) !== null) return false;
    const indexed = this.#baseOffset + this.offsets.offsetAt(this.offsets.floorEntry(position));
    return baseOffsetOf(headers, at) + headers.lastOffsetDelta(at) === indexed;
  }

  /**
   * Adds entries for the batches on both sides of a gap in the offsets, which `HeaderVerifier` needs. Must be called for
   * every batch, before `maybeAppend`.
   */
  indexGap(position: number, baseOffset: number, lastOffset: number): void {
    const followsGap = baseOffset > this.#latestOffset + 1 && this.#latestPosition >= 0;
    if (followsGap && this.offsets.entryCount < MAX_ENTRIES_FOR_GAPS) {
      this.#appendOffset(this.#latestPosition, this.#latestOffset);
      this.#appendOffset(position, lastOffset);
    }
    this.#latestPosition = position;
    this.#latestOffset = lastOffset;
  }

  /** Adds an entry for the first batch of the segment, and then for one batch per interval. */
  maybeAppend(
    position: number,
    lastOffset: number,
    intervalBytes: number,
    maxTimestamp: number,
    offsetOfMax: number,
  ): void {
    if (this.#intervalStart >= 0 && position - this.#intervalStart < intervalBytes) return;
    this.#intervalStart = position;
    this.#appendOffset(position, lastOffset);
    this.appendMaxTimestamp(maxTimestamp, offsetOfMax);
  }

  /** Must be called before a segment is closed, so that the next start finds its largest timestamp in the index. */
  appendMaxTimestamp(maxTimestamp: number, offsetOfMax: number): void {
    if (offsetOfMax >= 0) this.times.maybeAppend(maxTimestamp, offsetOfMax - this.#baseOffset);
  }

  truncate(offset: number): void {
    this.offsets.truncate(offset - this.#baseOffset);
    this.times.truncate(offset - this.#baseOffset);
    this.#intervalStart = this.offsets.lastPosition;
    this.#latestPosition = -1;
    this.#savedOffsets = Math.min(this.#savedOffsets, this.offsets.entryCount);
    this.#savedTimes = Math.min(this.#savedTimes, this.times.entryCount);
    this.#hasStaleFiles = true;
  }

  save(): void {
    const atOffsets = this.#hasStaleFiles ? 0 : this.#savedOffsets;
    const atTimes = this.#hasStaleFiles ? 0 : this.#savedTimes;
    this.#saveFile('index', this.offsets.encode(atOffsets), atOffsets * OffsetIndex.ENTRY_BYTES);
    this.#saveFile('timeindex', this.times.encode(atTimes), atTimes * TimeIndex.ENTRY_BYTES);
    this.#savedOffsets = this.offsets.entryCount;
    this.#savedTimes = this.times.entryCount;
    this.#hasStaleFiles = false;
  }

  #appendOffset(position: number, lastOffset: number): void {
    if (position > this.offsets.lastPosition) this.offsets.append(lastOffset - this.#baseOffset, position);
  }

  #saveFile(type: 'index' | 'timeindex', bytes: Uint8Array, position: number): void {
    if (bytes.length === 0 && !this.#hasStaleFiles) return;
    const file = this.#files.open(segmentFilePath(this.#directory, this.#baseOffset, type), 'create');
    try {
      if (bytes.length > 0) file.writeNow([bytes], position);
      if (this.#hasStaleFiles) file.truncate(position + bytes.length);
    } finally {
      file.close();
    }
  }
}
