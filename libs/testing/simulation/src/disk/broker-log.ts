/** Log of one partition on a simulated disk, with a copy of its batches for the invariant checks. */
import type { AppendResult, LeaderEpochEntry, LogError, LogRead, PartitionLog } from '@seatlog/commit-log';
import {
  batchBaseSequence,
  batchesIn,
  batchLastOffset,
  batchBaseOffset,
  batchProducerId,
} from '@seatlog/kafka-protocol';
import type { EpochEndOffset, LogWriteResult, ReplicaLog } from '@seatlog/replication';
import type { BatchLineage } from './batch-lineage.ts';
import { indexOfOffset, type StoredBatch, toStoredBatch } from './stored-batch.ts';

const ALL_BYTES = 64 * 1024 * 1024;

/** Runs the action as a separate event, unless the process ends first. */
export type ScheduleEvent = (label: string, action: () => void) => void;

type WriteCallback = (outcome: LogWriteResult) => void;

export class BrokerLog implements ReplicaLog {
  /** Called when the log starts to reject appends, temporarily or until it is reopened. */
  onFailure: () => void = () => {};
  readonly #log: PartitionLog;
  readonly #schedule: ScheduleEvent;
  readonly #batches: StoredBatch[] = [];
  /** The batches directly before `#batches`. They are deleted, but reappear if a crash loses the log start offset. */
  #deleted: StoredBatch[] = [];
  readonly #lineage: BatchLineage | undefined;
  #nextReadOffset: number;
  #truncations = 0;
  #hasEnded = false;

  /**
   * `known` has the batches that the last process read. Recovery only removes batches from the end, so the others are
   * not read again: a read could find corruption that no client has found yet.
   */
  constructor(
    log: PartitionLog,
    schedule: ScheduleEvent,
    known: readonly StoredBatch[],
    lineage: BatchLineage | undefined,
  ) {
    this.#lineage = lineage;
    this.#log = log;
    this.#schedule = schedule;
    // Files that were about to be deleted may have reappeared, with batches before the known ones.
    const coversLogStart = (known[0]?.baseOffset ?? 0) <= log.logStartOffset;
    const remaining = coversLogStart ? known.filter(({ lastOffset }) => lastOffset < log.logEndOffset) : [];
    this.#batches.push(...remaining);
    this.#nextReadOffset = (remaining.at(-1)?.lastOffset ?? log.logStartOffset - 1) + 1;
  }

  get logStartOffset(): number {
    return this.#log.logStartOffset;
  }

  get logEndOffset(): number {
    return this.#log.logEndOffset;
  }

  get nextAppendOffset(): number {
    return this.#log.nextAppendOffset;
  }

  get highWatermark(): number {
    return this.#log.highWatermark;
  }

  get latestLeaderEpoch(): number {
    return this.#log.latestLeaderEpoch;
  }

  get failure(): LogError | null {
    return this.#log.failure;
  }

  get hasFoundCorruption(): boolean {
    return this.#log.failure?.code === 'LOG_CORRUPT';
  }

  get epochs(): readonly LeaderEpochEntry[] {
    return this.#log.leaderEpochs;
  }

  get truncations(): number {
    return this.#truncations;
  }

  get sizeBytes(): number {
    return this.#log.sizeBytes;
  }

  /** Includes what compaction has removed. */
  get batches(): readonly StoredBatch[] {
    this.#readNewBatches();
    return this.#batches;
  }

  /** All batches that the next process may find in the files. */
  get knownBatches(): readonly StoredBatch[] {
    this.#readNewBatches();
    return [...this.#deleted, ...this.#batches];
  }

  /** Stops reading from the log, because the process ends. `batches` stays available. */
  end(): void {
    this.#readNewBatches();
    this.#hasEnded = true;
  }

  endOffsetForEpoch(epoch: number): EpochEndOffset {
    return this.#log.endOffsetForEpoch(epoch);
  }

  /** Returns the index of the batch that contains the offset, or of the first one after it. */
  indexOf(offset: number): number {
    return indexOfOffset(this.batches, offset);
  }

  assignLeaderEpoch(epoch: number, startOffset: number): void {
    this.#log.assignLeaderEpoch(epoch, startOffset);
  }

  updateHighWatermark(offset: number): void {
    this.#log.updateHighWatermark(offset);
  }

  append(batch: Uint8Array, leaderEpoch: number, done: (error: LogError | null) => void): AppendResult {
    return this.#log.append(batch, leaderEpoch, (error) => this.#schedule('appended', () => done(error)));
  }

  appendAsFollower(records: Uint8Array, done: WriteCallback): void {
    const result = this.#log.appendAsFollower(records, (error) => this.#complete('appended', error, done));
    if (!result.accepted) this.#schedule('append rejected', () => done('retry'));
  }

  /** Returns whole batches from `offset` on, all below `upperBound`; null if the first one is corrupt. */
  read(offset: number, upperBound: number, maxBytes: number): Uint8Array | null {
    if (this.#lineage !== undefined) this.#readNewBatches();
    let read: LogRead;
    try {
      read = this.#log.read(offset, { upperBound, maxBytes });
    } catch (error) {
      if (this.hasFoundCorruption) return null;
      throw error;
    }
    const records = new Uint8Array(Buffer.concat(read.records));
    read.release();
    return records;
  }

  markSuspect(): void {
    this.#log.markSuspect();
  }

  checkFreeSpace(done: (hasFreeSpace: boolean) => void): void {
    this.#log.checkFreeSpace((error) => this.#schedule('checked free space', () => done(error === null)));
  }

  maybeIncrementLogStartOffset(offset: number): void {
    this.#log.deleteRecordsBefore(offset);
  }

  truncateTo(offset: number, done: WriteCallback): void {
    this.#log.truncateTo(offset, (error) => this.#onTruncated(error, done));
  }

  truncateFullyAndStartAt(offset: number, done: WriteCallback): void {
    this.#log.truncateFullyAndStartAt(offset, (error) => this.#onTruncated(error, done));
  }

  /** Returns a producer whose state does not match its last batch in the log, or null. */
  findProducerMismatch(): number | null {
    const sequences = new Map(this.#log.producers.map(({ producerId, lastSequence }) => [producerId, lastSequence]));
    const expected = new Map<number, number>();
    for (const { bytes } of this.batches) {
      const count = batchLastOffset(bytes) - batchBaseOffset(bytes);
      if (batchProducerId(bytes) >= 0) expected.set(batchProducerId(bytes), batchBaseSequence(bytes) + count);
    }
    return [...expected].find(([producerId, sequence]) => sequences.get(producerId) !== sequence)?.[0] ?? null;
  }

  #onTruncated(error: LogError | null, done: WriteCallback): void {
    this.#truncations += 1;
    // Do not read the remaining batches again, because that could find corruption.
    while ((this.#batches.at(-1)?.lastOffset ?? -1) >= this.#log.logEndOffset) this.#batches.pop();
    if (this.#batches.length === 0) this.#deleted = [];
    this.#nextReadOffset = (this.#batches.at(-1)?.lastOffset ?? this.#log.logStartOffset - 1) + 1;
    this.#complete('truncated', error, done);
  }

  #complete(label: string, error: LogError | null, done: WriteCallback): void {
    this.#schedule(label, () => {
      if (error === null) done('done');
      else done(this.#log.failure === null ? 'retry' : 'failed');
    });
  }

  #readNewBatches(): void {
    const { logStartOffset, logEndOffset } = this.#log;
    while ((this.#batches[0]?.lastOffset ?? logStartOffset) < logStartOffset) {
      this.#deleted.push(...this.#batches.splice(0, 1));
    }
    if (this.#nextReadOffset < logStartOffset) {
      this.#nextReadOffset = logStartOffset;
      this.#deleted = [];
    }
    if (this.#nextReadOffset < logEndOffset && !this.#hasEnded) this.#readUntil(logEndOffset);
  }

  #add(batch: StoredBatch): void {
    this.#lineage?.add(batch, this.#batches.at(-1));
    this.#batches.push(...(this.#lineage?.restore(batch, this.#nextReadOffset) ?? [batch]));
    this.#nextReadOffset = batch.lastOffset + 1;
  }

  #readUntil(end: number): void {
    const read = this.#log.read(this.#nextReadOffset, { upperBound: end, maxBytes: ALL_BYTES });
    for (const bytes of read.records) {
      for (const batch of batchesIn(bytes)) this.#add(toStoredBatch(new Uint8Array(batch)));
    }
    read.release();
    this.#nextReadOffset = end;
  }
}
