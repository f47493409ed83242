import { batchBaseOffset, batchMaxTimestamp } from '@seatlog/kafka-protocol';
import type { Clock, FileHandle, FileSystem, FileSystemError } from '@seatlog/runtime';
import { type BatchCorruption, walkBatches } from './batch-walk.ts';
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../log-config.ts';
import { LogError } from '../log-error.ts';
import { shortageOf } from '../log-error-conversion.ts';
import { segmentFilePath } from './segment-files.ts';
import { SegmentIndexes } from '../indexes/segment-indexes.ts';
import { TransactionIndex } from '../indexes/transaction-index.ts';
import { type CooperativeTask, runSync } from '../cooperative-task.ts';
import { readHeader } from './header-verifier.ts';
import { replaceWithPrefix } from './file-prefix.ts';

/** An index entry stores the offset relative to the base offset as a signed 32-bit integer. */
export const MAX_RELATIVE_OFFSET = 2 ** 31 - 1;

const MAGIC_OFFSET = 16;

export interface RollCandidate {
  readonly size: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
}

/** Batches that are queued for the segment before the one in question. */
export interface BatchesAhead {
  readonly bytes: number;
  readonly firstTimestamp: number;
}

export interface SegmentState {
  readonly sizeBytes: number;
  readonly nextOffset: number;
  readonly maxTimestamp: number;
  /** Last offset of the batch with the largest timestamp; -1 if there is none. */
  readonly offsetOfMaxTimestamp: number;
}

/**
 * Log file with its indexes. The callers decide when to write, sync, roll or delete it. File and indexes of an
 * inactive segment are opened on demand, and `closeIfUnused` closes them when they are not in use.
 */
export class LogSegment implements SegmentState {
  readonly baseOffset: number;
  readonly transactionIndex: TransactionIndex;
  sizeBytes = 0;
  nextOffset: number;
  maxTimestamp = -1;
  offsetOfMaxTimestamp = -1;
  isDirty = false;
  truncations = 0;
  /** End of the bytes that sockets may hold without a copy. */
  sentBytes = 0;
  /** The range that was last found in the page cache; see `Prefetcher`. */
  cachedFrom = 0;
  cachedTo = 0;
  /** Whether the index files were loaded into the page cache since the segment was last closed. */
  areIndexesCached = false;

  readonly #files: FileSystem;
  readonly #directory: string;
  #file: FileHandle | null = null;
  #indexes: SegmentIndexes | null = null;
  /** Timestamp of the first batch, which determines when the segment is rolled; -1 if unknown. */
  #firstTimestamp = -1;
  readonly #createdAt: number;
  readonly #replacedFiles: FileHandle[] = [];
  /** Position of the first batch that was found to be corrupt in a field without a checksum. */
  #corruptHeaderAt: number | null = null;
  #pinCount = 0;
  #isClosed = false;

  constructor(files: FileSystem, directory: string, baseOffset: number, createdAt: number) {
    this.#files = files;
    this.#directory = directory;
    this.baseOffset = baseOffset;
    this.nextOffset = baseOffset;
    this.#createdAt = createdAt;
    this.transactionIndex = new TransactionIndex(files, directory, baseOffset);
  }

  static create(files: FileSystem, directory: string, baseOffset: number, createdAt: number): LogSegment {
    const segment = new LogSegment(files, directory, baseOffset, createdAt);
    try {
      segment.file.truncate(0);
      segment.transactionIndex.truncate(baseOffset);
      segment.replaceIndexes(SegmentIndexes.empty(files, directory, baseOffset));
      segment.indexes.save();
      return segment;
    } catch (error) {
      const isCreated = segment.isOpen;
      segment.close();
      // The previous segment may still grow beyond this base offset, and the next start would then find an overlap.
      if (isCreated && shortageOf(error) !== null) files.unlink(segment.path);
      throw error;
    }
  }

  get path(): string {
    return segmentFilePath(this.#directory, this.baseOffset, 'log');
  }

  get indexPaths(): string[] {
    const types = ['index', 'timeindex', 'txnindex', 'txncrc'] as const;
    return types.map((type) => segmentFilePath(this.#directory, this.baseOffset, type));
  }

  get file(): FileHandle {
    this.#file ??= this.#files.open(this.path, 'create');
    return this.#file;
  }

  /** Loads the indexes if they are not in memory. Unusable index files are rebuilt from the log. */
  get indexes(): SegmentIndexes {
    this.#indexes ??= SegmentIndexes.load(this.#files, this.#directory, this.baseOffset) ?? this.#rebuildIndexes();
    return this.#indexes;
  }

  get hasIndexes(): boolean {
    return this.#indexes !== null;
  }

  get isOpen(): boolean {
    return this.#file !== null || this.#indexes !== null;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  get memoryBytes(): number {
    return this.#indexes?.memoryBytes ?? 0;
  }

  /** Returns the position from which to search for the offset. Ignores index entries that do not match the log. */
  positionFor(offset: number, indexes: SegmentIndexes = this.indexes): number {
    let position = indexes.positionFor(offset);
    while (position > 0 && !indexes.matches(position, readHeader(this.file, position), 0)) {
      position = indexes.offsets.floorPosition(position - 1);
    }
    return position;
  }

  replaceIndexes(indexes: SegmentIndexes): void {
    this.#indexes = indexes;
  }

  restore(state: SegmentState): void {
    this.sizeBytes = state.sizeBytes;
    this.nextOffset = state.nextOffset;
    this.maxTimestamp = state.maxTimestamp;
    this.offsetOfMaxTimestamp = state.offsetOfMaxTimestamp;
  }

  /**
   * Returns whether a batch belongs in this segment, after its contents and the batches `ahead`. An empty segment
   * accepts any batch.
   */
  canAppend(batch: RollCandidate, config: LogConfig, clock: Clock, ahead: BatchesAhead | null): boolean {
    if (batch.lastOffset - this.baseOffset > MAX_RELATIVE_OFFSET) return false;
    const aheadBytes = ahead === null ? 0 : ahead.bytes;
    const size = this.sizeBytes + aheadBytes;
    if (size === 0) return true;
    if (size + batch.size > config.segmentBytes) return false;
    const entriesAhead = ahead === null ? 0 : 1 + Math.floor(aheadBytes / config.indexIntervalBytes);
    if (this.indexes.isFull(config.segmentIndexBytes, entriesAhead)) return false;
    const first = ahead === null || this.sizeBytes > 0 ? this.#firstTimestamp : ahead.firstTimestamp;
    const timestamp = batch.maxTimestamp;
    const age = first >= 0 && timestamp >= 0 ? timestamp - first : clock.now() - this.#createdAt;
    return age <= config.segmentMs;
  }

  onAppended(batch: RollCandidate & { readonly baseOffset: number }, indexIntervalBytes: number): void {
    const { size, baseOffset, lastOffset, maxTimestamp } = batch;
    this.#updateMaxTimestamp(maxTimestamp, lastOffset);
    if (this.sizeBytes === 0) this.#firstTimestamp = maxTimestamp;
    this.indexes.indexGap(this.sizeBytes, baseOffset, lastOffset);
    this.indexes.maybeAppend(
      this.sizeBytes,
      lastOffset,
      indexIntervalBytes,
      this.maxTimestamp,
      this.offsetOfMaxTimestamp,
    );
    this.sizeBytes += size;
    this.nextOffset = lastOffset + 1;
  }

  /**
   * Timestamp that time-based retention uses: the largest of all batches, or the last modification of the file if they
   * have none.
   */
  largestTimestamp(): number {
    if (this.maxTimestamp >= 0) return this.maxTimestamp;
    return this.#files.stat(this.path)?.modifiedAt ?? this.#createdAt;
  }

  /** Returns the timestamp of the first batch, or -1. Reads it from the file if it is unknown. */
  loadFirstTimestamp(): number {
    if (this.#firstTimestamp >= 0) return this.#firstTimestamp;
    const options = { from: 0, to: this.sizeBytes, expectedOffset: this.baseOffset, depth: 'headers' } as const;
    walkBatches(this.file, options, (bytes, position) => {
      this.#firstTimestamp = batchMaxTimestamp(bytes, position);
      return false;
    });
    return this.#firstTimestamp;
  }

  /** Continues with a copy of the first `length` bytes, and leaves the present file to those who are sending it. */
  *detachReaders(length: number): CooperativeTask<void> {
    yield* replaceWithPrefix(this.#files, this.path, length);
    if (this.#file !== null) this.#replacedFiles.push(this.#file);
    this.#file = null;
    this.sentBytes = 0;
    if (this.#pinCount === 0) this.#closeReplacedFiles();
  }

  /** Also remembers the position for `invalidateCorruptHeader`. */
  corruptionError(position: number, corruption: BatchCorruption): LogError {
    if (corruption === 'offset' || corruption === 'epoch' || corruption === 'magic') {
      this.#corruptHeaderAt = Math.min(position, this.#corruptHeaderAt ?? position);
    }
    return new LogError('LOG_CORRUPT', `${this.path} at position ${position}: batch with bad ${corruption}`);
  }

  /**
   * Clears the magic of a batch with a corrupt header, so that a recovery cuts the log there. The recovery could
   * otherwise mistake the corruption for a gap, a new epoch or a newer format.
   */
  invalidateCorruptHeader(): void {
    if (this.#corruptHeaderAt === null || this.#isClosed) return;
    this.file.writeNow([Uint8Array.of(0)], this.#corruptHeaderAt + MAGIC_OFFSET);
    this.file.syncNow();
  }

  /** Completes and saves the indexes, because the segment receives no more batches. */
  onBecomeInactiveSegment(): void {
    this.indexes.appendMaxTimestamp(this.maxTimestamp, this.offsetOfMaxTimestamp);
    this.indexes.save();
  }

  /**
   * Truncates the file at the start of a batch and syncs before returning. `nextOffset` is the end offset of the
   * remaining batches.
   */
  truncate(position: number, nextOffset: number): void {
    this.transactionIndex.assertIntact();
    this.truncations += 1;
    this.#corruptHeaderAt = null;
    // This is rare, because consumers read only committed records. It takes an unclean election.
    if (position < this.sentBytes) runSync(this.detachReaders(position));
    this.file.truncate(position);
    this.file.syncNow();
    this.indexes.truncate(nextOffset);
    this.transactionIndex.truncate(nextOffset);
    this.sizeBytes = position;
    this.nextOffset = nextOffset;
    if (position === 0) this.#firstTimestamp = -1;
    this.#findMaxTimestamp();
    this.indexes.save();
  }

  /** Syncs the log file and the transaction index. */
  sync(done: (error: FileSystemError | null) => void): void {
    this.file.sync((error) => (error !== null || this.#isClosed ? done(error) : this.transactionIndex.sync(done)));
  }

  syncNow(): void {
    this.file.syncNow();
    this.transactionIndex.syncNow();
  }

  /** Keeps the file open until `unpin`. */
  pin(): void {
    this.#pinCount += 1;
  }

  unpin(): void {
    this.#pinCount -= 1;
    if (this.#pinCount > 0) return;
    if (this.#replacedFiles.length > 0) this.#closeReplacedFiles();
    if (this.#isClosed) this.#closeFile();
  }

  /**
   * Closes file and indexes, unless an operation is in flight, bytes are unsynced or the indexes are unsaved. Returns
   * whether they are closed.
   */
  closeIfUnused(): boolean {
    if (this.#pinCount > 0 || this.isDirty || this.#indexes?.isSaved === false) return false;
    this.#closeFile();
    this.#indexes = null;
    this.transactionIndex.unload();
    this.areIndexesCached = false;
    return true;
  }

  /** Closes the segment permanently, as soon as no operation is in flight. */
  close(): void {
    this.#isClosed = true;
    this.#indexes = null;
    if (this.#pinCount === 0) this.#closeFile();
  }

  /** Starts at the last entry of the time index, which covers all batches before it. */
  #findMaxTimestamp(): void {
    const { times } = this.indexes;
    this.maxTimestamp = times.lastTimestamp;
    this.offsetOfMaxTimestamp = times.entryCount === 0 ? -1 : this.baseOffset + times.lastOffset;
    const from = times.entryCount === 0 ? 0 : this.positionFor(this.offsetOfMaxTimestamp);
    walkBatches(
      this.file,
      { from, to: this.sizeBytes, expectedOffset: this.baseOffset, depth: 'headers' },
      (bytes, position, lastOffset) => {
        this.#updateMaxTimestamp(batchMaxTimestamp(bytes, position), lastOffset);
        return true;
      },
    );
  }

  #updateMaxTimestamp(timestamp: number, lastOffset: number): void {
    if (timestamp <= this.maxTimestamp) return;
    this.maxTimestamp = timestamp;
    this.offsetOfMaxTimestamp = lastOffset;
  }

  /** The index files were valid at startup and have become unusable since. */
  #rebuildIndexes(): SegmentIndexes {
    const indexes = SegmentIndexes.empty(this.#files, this.#directory, this.baseOffset);
    let maxTimestamp = -1;
    let offsetOfMax = -1;
    walkBatches(
      this.file,
      { from: 0, to: this.sizeBytes, expectedOffset: this.baseOffset, depth: 'headers' },
      (bytes, position, lastOffset, filePosition) => {
        if (batchMaxTimestamp(bytes, position) > maxTimestamp) {
          maxTimestamp = batchMaxTimestamp(bytes, position);
          offsetOfMax = lastOffset;
        }
        indexes.indexGap(filePosition, batchBaseOffset(bytes, position), lastOffset);
        indexes.maybeAppend(filePosition, lastOffset, DEFAULT_LOG_CONFIG.indexIntervalBytes, maxTimestamp, offsetOfMax);
        return true;
      },
    );
    indexes.appendMaxTimestamp(maxTimestamp, offsetOfMax);
    indexes.save();
    return indexes;
  }

  #closeReplacedFiles(): void {
    for (const file of this.#replacedFiles.splice(0)) file.close();
  }

  #closeFile(): void {
    this.#file?.close();
    this.#file = null;
  }
}
