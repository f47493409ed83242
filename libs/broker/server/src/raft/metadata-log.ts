/**
 * `__cluster_metadata-0` on disk: a partition log and its snapshots.
 *
 * Everything is synced before it counts: the log end offset advances when records are synced, and a snapshot is
 * complete before the log that it replaces is deleted. The log does not know which records are committed; its owner
 * reports that with `updateHighWatermark`.
 */
import {
  DEFAULT_LOG_CONFIG,
  type EpochEndOffset,
  type LogConfig,
  type LogDirectory,
  type LogError,
  type LogRead,
  type PartitionLog,
} from '@seatlog/commit-log';
import {
  type MetadataImage,
  encodeControlBatch,
  encodeMetadataBatch,
  type LoadedSnapshot,
  type LogBatch,
  type LeaderChange,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  MetadataError,
  type QuorumLog,
  type RecordsToAppend,
  type SnapshotId,
  type StoredSnapshot,
} from '@seatlog/metadata-quorum';
import type { Clock, FileSystem } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import { SnapshotFiles } from './snapshot-files.ts';

export interface MetadataLogOptions {
  readonly directory: LogDirectory;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly log: Logger;
  /** Value of `metadata.log.segment.bytes`. */
  readonly segmentBytes: number;
}

export type AppendDone = (error: Error | null) => void;

export interface EncodedBatch extends LogBatch {
  readonly bytes: Uint8Array;
}

export class MetadataLog implements QuorumLog {
  /** Directory of the log and its snapshots. */
  readonly path: string;
  readonly #options: MetadataLogOptions;
  readonly #partition: PartitionLog;
  readonly #snapshots: SnapshotFiles;
  #loaded: LoadedSnapshot | null;

  /** Opens the log and its latest snapshot. Throws `MetadataError` if records are missing between them. */
  constructor(options: MetadataLogOptions) {
    this.#options = options;
    const { directory, fileSystem, log, segmentBytes } = options;
    // Keep records until a snapshot replaces them, and sync them before they are acknowledged.
    const config: LogConfig = {
      ...DEFAULT_LOG_CONFIG,
      segmentBytes,
      retentionMs: -1,
      retentionBytes: -1,
      flushMessages: 1,
    };
    this.#partition =
      directory.load(METADATA_TOPIC, 0, config) ??
      directory.create(METADATA_TOPIC, 0, { topicId: METADATA_TOPIC_ID, config });
    this.path = `${directory.path}/${METADATA_TOPIC}-0`;
    this.#snapshots = new SnapshotFiles(this.path, fileSystem, log);
    this.#loaded = this.#snapshots.loadLatest();
    this.#assertNoGap();
  }

  /** Returns the snapshot that was loaded when the log was opened. Returns null from the second call on. */
  takeLoadedSnapshot(): LoadedSnapshot | null {
    const loaded = this.#loaded;
    this.#loaded = null;
    return loaded;
  }

  /**
   * Prepares the log for appends. Syncs its records, so that nothing depends on records that a power failure could
   * still remove. If the log ends before its snapshot, resets it to the end of the snapshot.
   */
  prepare(done: AppendDone): void {
    const snapshot = this.latestSnapshot?.id;
    if (snapshot === undefined || this.#continuesFrom(snapshot)) return this.#partition.flush(done);
    // Only records that the snapshot contains can be missing: the log is synced before this node writes a snapshot of
    // it, and a snapshot from the leader is complete before the log that it replaces is deleted.
    this.#options.log.warn(
      'The metadata log ends before its latest snapshot; resetting it to the end of the snapshot',
      {
        logEndOffset: this.logEndOffset,
        snapshotEndOffset: snapshot.endOffset,
      },
    );
    this.#partition.truncateFullyAndStartAt(snapshot.endOffset, done);
  }

  get logStartOffset(): number {
    return this.#partition.logStartOffset;
  }

  get logEndOffset(): number {
    return this.#partition.logEndOffset;
  }

  get nextAppendOffset(): number {
    return this.#partition.nextAppendOffset;
  }

  get latestLeaderEpoch(): number {
    return this.#partition.latestLeaderEpoch;
  }

  get latestSnapshot(): StoredSnapshot | null {
    return this.#snapshots.latest;
  }

  /** Why the log rejects appends; null while it is healthy. */
  get failure(): LogError | null {
    return this.#partition.failure;
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#partition.endOffsetForEpoch(epoch);
  }

  /** Reads whole batches. The first batch is returned even if it is larger than `maxBytes`. */
  read(offset: number, maxBytes: number, upperBound = this.logEndOffset): LogRead {
    return this.#partition.read(offset, { maxBytes, upperBound });
  }

  readSnapshot(id: SnapshotId, position: number, maxBytes: number): Uint8Array | null {
    return this.#snapshots.read(id, position, maxBytes);
  }

  /** Encodes the records of a decision as a batch at the offset that the decision assumes. */
  encode({ records, baseOffset, lastOffset, epoch }: RecordsToAppend): EncodedBatch {
    const timestamp = this.#options.clock.now();
    const bytes = encodeMetadataBatch(records, { baseOffset, epoch, timestamp });
    return { baseOffset, lastOffset, epoch, sizeInBytes: bytes.length, bytes };
  }

  /**
   * Appends encoded batches, from this leader or replicated from another. `done` is called for each batch once it is
   * synced, or once it is certain that it is not in the log.
   */
  append(batches: readonly EncodedBatch[], done: AppendDone): void {
    for (const { bytes } of batches) {
      const result = this.#partition.appendAsFollower(bytes, done, { allowGaps: false });
      if (!result.accepted) done(result.error);
    }
  }

  /** Appends the leader change record, which is the first record of an epoch. */
  appendLeaderChange(record: LeaderChange, baseOffset: number, epoch: number, done: AppendDone): void {
    const timestamp = this.#options.clock.now();
    const bytes = encodeControlBatch([record], { baseOffset, epoch, timestamp });
    this.append([{ baseOffset, lastOffset: baseOffset, epoch, sizeInBytes: bytes.length, bytes }], done);
  }

  truncateTo(offset: number, done: AppendDone): void {
    this.#partition.truncateTo(offset, done);
  }

  /**
   * Advances the high watermark: all records before `offset` are committed, so retention and snapshots may cover them.
   */
  updateHighWatermark(offset: number): void {
    this.#partition.updateHighWatermark(Math.min(offset, this.logEndOffset));
  }

  /** Starts to receive a snapshot from the leader, and drops an incomplete one. */
  beginSnapshotFetch(id: SnapshotId): void {
    this.#snapshots.beginFetch(id);
  }

  writeSnapshotChunk(position: number, bytes: Uint8Array): void {
    this.#snapshots.writeFetchedChunk(position, bytes);
  }

  /** Completes the received snapshot and resets the log to its end. */
  completeSnapshotFetch(done: (error: Error | null, snapshot: LoadedSnapshot | null) => void): void {
    let snapshot: LoadedSnapshot;
    try {
      snapshot = this.#snapshots.completeFetch();
    } catch (error) {
      return done(error instanceof Error ? error : new Error(String(error)), null);
    }
    this.#partition.truncateFullyAndStartAt(snapshot.image.lastOffset + 1, (error) => {
      const latest = this.latestSnapshot;
      if (error === null && latest !== null) this.#snapshots.removeBefore(latest.id);
      done(error, error === null ? snapshot : null);
    });
  }

  abortSnapshotFetch(): void {
    this.#snapshots.abortFetch();
  }

  /**
   * Writes a snapshot of a committed image, unless one is already being written, and then deletes the log that it
   * replaces.
   */
  createSnapshot(image: MetadataImage, lastTimestamp: number): void {
    if (this.#snapshots.isWriting) return;
    this.#snapshots.write(image, lastTimestamp, (error, id) => {
      if (error !== null) {
        this.#options.log.error('Failed to write a metadata snapshot; keeping the log', { error });
        return;
      }
      this.#options.log.info('Wrote a metadata snapshot', { ...id });
      this.#deleteLogBefore(id.endOffset);
      this.#snapshots.removeBefore(id);
    });
  }

  get isWritingSnapshot(): boolean {
    return this.#snapshots.isWriting;
  }

  #continuesFrom({ endOffset, epoch }: SnapshotId): boolean {
    if (this.logEndOffset < endOffset) return false;
    if (this.logStartOffset === endOffset) return true;
    const epochEnd = this.endOffsetForEpoch(epoch);
    return epochEnd.epoch === epoch && epochEnd.endOffset >= endOffset;
  }

  /** Asserts that no record is missing between the end of the snapshot and the start of the log. */
  #assertNoGap(): void {
    const snapshotEnd = this.latestSnapshot?.id.endOffset ?? 0;
    if (this.logStartOffset <= snapshotEnd) return;
    throw new MetadataError(
      'FOLD_MISMATCH',
      `the metadata log starts at offset ${this.logStartOffset}, but no snapshot contains the records from offset ${snapshotEnd}`,
    );
  }

  /** Rolls the active segment first, because only whole inactive segments can be deleted. */
  #deleteLogBefore(offset: number): void {
    try {
      this.#partition.roll();
      this.#partition.deleteRecordsBefore(offset);
    } catch (error) {
      this.#options.log.error('Failed to delete the metadata log before a snapshot', { error });
    }
  }
}
