import type { FileHandle } from '@seatlog/runtime';
import type { LogConfig } from './log-config.ts';
import type { LogError } from './log-error.ts';
import type { LoadListener } from './read/prefetcher.ts';

/**
 * Log of one partition.
 *
 * Guarantees
 * - Offsets are assigned immediately, in the order of the `append` calls. All appends of one event loop turn go to the
 *   file in one vectored write. The log end offset advances after that write, and with `flushMessages` 1 after its
 *   sync. Therefore records are never read, replicated or acknowledged before they are as durable as required.
 * - Reads return whole batches exactly as they were stored. Batches that are copied from a file are checked
 *   against their CRC. File regions are not, but the scrubber checks all batches in the background.
 * - A failed write leaves no trace. A failed sync fences the log permanently. No error stops the process.
 *
 * Requirements
 * - Batches are validated (`checkBatch`) and within the topic's limits, because `append` reads only their headers.
 * - `append` stamps the bytes in place and copies them. The caller can reuse them when it returns.
 * - The owner sets the high watermark. Retention and deleteRecords never go beyond it.
 * - All calls come from one thread. Callbacks can run inside other calls, but `append` never calls back before it
 *   returns.
 */
export interface PartitionLog {
  readonly topic: string;
  readonly partition: number;
  /** Topic id in `partition.metadata`; null if there is none. */
  readonly topicId: string | null;
  readonly config: LogConfig;

  readonly logStartOffset: number;
  /** Offset after the last record in the log. Readers and followers can fetch up to it. */
  readonly logEndOffset: number;
  /** Next offset to assign. It is ahead of `logEndOffset` while appends are queued. */
  readonly nextAppendOffset: number;
  /** Set by `updateHighWatermark`. After a start it is the checkpointed value, limited to the range of the log. */
  readonly highWatermark: number;
  /**
   * Upper bound for `read_committed`: the high watermark or the start of the first transaction without a replicated
   * marker, whichever is lower (X2).
   */
  readonly lastStableOffset: number;
  readonly recoveryPoint: number;
  /** Size of all segments on disk. */
  readonly sizeBytes: number;
  /** Size of the appends that are not yet written, for back-pressure. */
  readonly queuedBytes: number;
  /** Why the log rejects all appends permanently; null while it works. */
  readonly failure: LogError | null;
  /** Whether recovery cut off a damaged batch, or missed synced records. The log may then lack acknowledged records. */
  readonly hadDamagedEnd: boolean;

  /**
   * Appends one or more whole batches as the leader, after writing offsets and leader epoch into the bytes. For an
   * accepted append, `done` is called exactly once: when the log end offset has passed it, or when it has failed. It
   * is never called for a rejected append.
   */
  append(batches: Uint8Array, leaderEpoch: number, done: AppendCallback, options?: AppendOptions): AppendResult;
  /** Appends batches from the leader unchanged. Rejects them if they begin before the end of the log. */
  appendAsFollower(batches: Uint8Array, done: AppendCallback, options?: FollowerAppendOptions): AppendResult;
  /** Writes queued appends now instead of at the end of the event loop turn. */
  writeQueued(): void;
  /** Syncs everything written so far and advances the recovery point. Concurrent calls share one sync. */
  flush(done: FlushCallback): void;

  /** Reads whole batches, starting with the one that contains `offset`. Throws OFFSET_OUT_OF_RANGE or LOG_CORRUPT. */
  read(offset: number, options: ReadOptions): LogRead;
  /**
   * Returns the first batch with a record at or after `timestamp`, or null. The caller must search inside the batch,
   * because the log may start in the middle of it. Batches that end below `lowerBound` are skipped.
   */
  findByTimestamp(timestamp: number, upperBound?: number, lowerBound?: number): LocatedBatch | null;
  /**
   * Returns the first batch with the largest timestamp between the bounds, or null if the log is empty. The caller
   * must search inside the batch as well.
   */
  findMaxTimestamp(upperBound?: number, lowerBound?: number): LocatedBatch | null;

  /** Raises or lowers the high watermark, limited to the range of the log. */
  updateHighWatermark(offset: number): void;
  /** Takes effect with the next append, roll or retention run. */
  updateConfig(config: LogConfig): void;

  /** Records the start offset of a leader epoch. A new leader passes its log end offset. */
  assignLeaderEpoch(epoch: number, startOffset: number): void;
  /** -1 if there is none. */
  readonly latestLeaderEpoch: number;
  readonly leaderEpochs: readonly LeaderEpochEntry[];
  /**
   * Returns the end offset of the largest epoch that is not greater than `epoch`, like OffsetForLeaderEpoch: (-1, -1)
   * if `epoch` is newer than all known epochs; `epoch` and the first start offset if it is older than all.
   */
  endOffsetForEpoch(epoch: number): EpochEndOffset;

  /** Returns the aborted transactions that overlap the offsets from `from` to `end`, which is exclusive (X6). */
  abortedTransactions(from: number, end: number): AbortedTransaction[];
  /**
   * Returns the guard with which a transactional batch is appended after its coordinator has confirmed it (X12).
   * Returns null if the log can decide alone: the batch continues an open transaction, or its producer is fenced.
   */
  startVerification(batch: ProducerSequence): number | null;

  removeExpiredProducers(expirationMs: number): void;
  readonly producers: readonly ProducerDescription[];

  /**
   * Truncates the log to `offset`. A batch that contains the offset is removed completely. `done` is called after the
   * sync, and before this returns unless a write or sync is in flight. Queued appends fail, and new ones are rejected
   * until then. The high watermark is lowered to the new end. Later epochs are removed from the cache even if no batch
   * is.
   */
  truncateTo(offset: number, done: FlushCallback): void;
  truncateFullyAndStartAt(offset: number, done: FlushCallback): void;
  /**
   * Makes the next start validate the log from the corruption that a read has found, and truncate it there. Without
   * this call the start would trust the data. Use it only if other replicas have these records. Does nothing if no
   * read has found corruption.
   */
  markSuspect(): void;
  /** Rejects all further appends and truncations, and fails the pending ones. The records stay as they are. */
  fence(error: LogError): void;
  /** Checks with a temporary file whether the disk has space for an append. Reports LOG_OUT_OF_SPACE if not. */
  checkFreeSpace(done: FlushCallback): void;
  /** Raises the log start offset, at most to the high watermark, and deletes the segments below it. */
  deleteRecordsBefore(offset: number): void;
  /** Deletes the segments that exceed the retention limits or are below the log start offset. Returns their number. */
  applyRetention(now: number): number;
  /** Closes the active segment and starts a new one, unless it is empty. */
  roll(): void;

  /** Returns how a read from the files finds an offset, for inspection. Null if the offset is not in the log. */
  traceLookup(offset: number): LookupTrace | null;
  describeSegments(): readonly SegmentDescription[];
  /** Writes the queued appends, syncs, saves indexes and a producer snapshot, and closes the files. */
  close(done: FlushCallback): void;
}

/** Called with null when the append is in the log and as durable as the configuration requires. */
export type AppendCallback = (error: LogError | null) => void;
export type FlushCallback = (error: LogError | null) => void;

export interface AppendOptions {
  /** `broker` skips the sequence check, for batches of coordinators and the metadata log. Default `client`. */
  readonly origin?: 'client' | 'broker';
  /** Result of `startVerification`. A batch that begins a transaction is rejected if the guard has become invalid. */
  readonly verificationGuard?: number;
  /** Protocol version of the transaction that the batch or marker belongs to, 0 to 2. Default 0. */
  readonly transactionVersion?: number;
}

export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: number;
  /** Offset of the marker. */
  readonly lastOffset: number;
  /** All transactions that begin below this offset had ended when the marker was written. */
  readonly lastStableOffset: number;
}

export interface FollowerAppendOptions {
  /** Allows gaps between batches, which compaction on the leader can cause. Default true. */
  readonly allowGaps?: boolean;
  /** Writes without waiting for the end of the event loop turn. `done` may then be called before the append returns. */
  readonly isImmediate?: boolean;
}

export type AppendResult = LogAppendInfo | RejectedAppend;

export interface LogAppendInfo {
  readonly accepted: true;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** Timestamp that was written into the batches; -1 if the producers' timestamps are kept. */
  readonly logAppendTime: number;
  /** The batch was already in the log. Nothing was appended, and the offsets are the original ones. */
  readonly isDuplicate: boolean;
}

export interface RejectedAppend {
  readonly accepted: false;
  readonly error: LogError;
}

export interface ReadOptions {
  readonly maxBytes: number;
  /** Exclusive upper bound: the high watermark, the last stable offset or the log end offset. */
  readonly upperBound: number;
  /** Returns the first batch even if it is larger than `maxBytes`. Default true. */
  readonly minOneBatch?: boolean;
  /**
   * A consumer does not get the empty batches that compaction keeps (C18), and corruption that its read finds does not
   * fence the only replica. Default false.
   */
  readonly isForConsumer?: boolean | undefined;
  /**
   * Enables zero-copy reads. Large parts of segments are neither read nor verified. `records` contains what this
   * function returns for them instead, and `release` must be called.
   */
  readonly regionAsChunk?: ((region: FileRegion) => Uint8Array) | undefined;
  /** Makes the read end before bytes that it would have to wait for. The listener is notified when they are cached. */
  readonly loadListener?: LoadListener | undefined;
}

/** Whole batches in a file, which stays open and keeps these bytes until the read is released. */
export interface FileRegion {
  readonly file: FileHandle;
  readonly position: number;
  readonly length: number;
  /** Returns whether the region is still cached from `position` on. If not, the listener is notified when it is. */
  isCachedFrom(position: number, listener: LoadListener): boolean;
}

export interface LogRead {
  /** Whole batches in order, as views that are valid until `release`. */
  readonly records: readonly Uint8Array[];
  readonly sizeBytes: number;
  /** Offset after the last returned batch; the requested offset if there is none. */
  readonly nextOffset: number;
  /** Bytes that came from the tail cache instead of a file. */
  readonly cachedBytes: number;
  /** Bytes in file regions. */
  readonly regionBytes?: number;
  /** Whether the read has ended early, and `loadListener` will be notified. */
  readonly isLoading?: boolean;
  /** Returns the buffers to the pool. Call it at most once. Omitting it only costs an allocation later. */
  release(): void;
}

/** Batch found by its timestamp. `batch` is a copy. */
export interface LocatedBatch {
  readonly batch: Uint8Array;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
  readonly leaderEpoch: number;
}

export interface LeaderEpochEntry {
  readonly epoch: number;
  readonly startOffset: number;
}

export interface EpochEndOffset {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface ProducerSequence {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly firstSequence: number;
  readonly lastSequence: number;
  readonly isTransactional: boolean;
}

export type SequenceCheck =
  | { readonly outcome: 'next' }
  | {
      readonly outcome: 'duplicate';
      readonly firstOffset: number;
      readonly lastOffset: number;
      readonly timestamp: number;
    }
  | { readonly outcome: 'rejected'; readonly error: LogError };

export interface ProducerDescription {
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly lastSequence: number;
  readonly lastOffset: number;
  readonly lastTimestamp: number;
  readonly coordinatorEpoch: number;
  /** -1 if no transaction is open. */
  readonly currentTransactionFirstOffset: number;
}

export interface LookupTrace {
  /** Base offset of the segment. */
  readonly segment: number;
  /** Its offset index in the file format, including entries that are not saved yet. */
  readonly index: Uint8Array;
  /** The batches from the position in the index up to the one with the offset. */
  readonly batches: readonly BatchPosition[];
}

export interface BatchPosition {
  readonly position: number;
  readonly sizeBytes: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
}

export interface SegmentDescription {
  readonly baseOffset: number;
  readonly nextOffset: number;
  readonly sizeBytes: number;
  readonly maxTimestamp: number;
  readonly active: boolean;
  readonly synced: boolean;
}
