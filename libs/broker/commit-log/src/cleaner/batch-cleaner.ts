import {
  batchDeleteHorizon,
  batchIsControl,
  batchLastOffset,
  batchPartitionLeaderEpoch,
  batchProducerEpoch,
  batchProducerId,
  batchRecordCount,
  filterBatch,
  RecordCursor,
} from '@seatlog/kafka-protocol';
import type { ProducerStateEntry } from '../producers/producer-state-entry.ts';
import type { AbortedTransaction } from '../partition-log.ts';
import { CleanedTransactions } from './cleaned-transactions.ts';
import type { OffsetMap } from './offset-map.ts';

/** Keeps the difference to a record's timestamp a safe integer, even if tombstones are retained forever. */
const MAX_DELETE_HORIZON = 2 ** 52;

export interface BatchCleanerOptions {
  readonly offsets: OffsetMap;
  /** Batches that end at or after this offset are not in the map, and stay as they are. */
  readonly endOffset: number;
  readonly aborted: readonly AbortedTransaction[];
  readonly producers: ReadonlyMap<number, ProducerStateEntry>;
  readonly now: number;
  readonly deleteRetentionMs: number;
}

/**
 * Decides what remains of each batch. It must see all batches of a log in order, from the first one on.
 *
 * Some batches stay as a header although all their records are gone (C9):
 * - the last five of each producer, from which a new replica learns which retries are duplicates;
 * - the first of each leader epoch, from which it learns where logs diverge;
 * - the last of each segment, which shows what an interrupted swap replaces;
 * - the last of the cleaned range, without which a consumer could never reach the high watermark.
 */
export class BatchCleaner {
  keylessRecords = 0;
  /** Time from which all retained tombstones and obsolete markers can be removed; null if there are none. */
  latestDeleteHorizon: number | null = null;
  readonly #options: BatchCleanerOptions;
  readonly #transactions: CleanedTransactions;
  readonly #emptyTransactions = new Set<number>();
  #leaderEpoch = -1;

  constructor(options: BatchCleanerOptions) {
    this.#options = options;
    this.#transactions = new CleanedTransactions(options.aborted);
  }

  /** Returns the batch itself, a rebuilt one, or null. `segmentEnd` is the end offset of the new segment. */
  clean(batch: Uint8Array, segmentEnd: number): Uint8Array | null {
    if (batchLastOffset(batch) >= this.#options.endOffset) return batch;
    const isRequired = this.#isBoundary(batch, segmentEnd) || this.#hasProducerState(batch);
    this.#leaderEpoch = batchPartitionLeaderEpoch(batch);
    if (batchIsControl(batch)) return this.#cleanMarker(batch, isRequired);
    const isAborted = this.#transactions.abortedTransactionOf(batch) !== null;
    const records = isAborted ? null : this.#cleanRecords(batch);
    if (records === null && !isRequired) return null;
    this.#transactions.onDataRetained(batch);
    return records ?? filterBatch(batch, [], null);
  }

  /** Returns whether the transaction index still needs an entry (C10). */
  hasData(transaction: AbortedTransaction): boolean {
    return !this.#emptyTransactions.has(transaction.lastOffset);
  }

  /**
   * These batches stay even if they are empty (C9):
   * - The last one of the range, because readers would never reach a high watermark that follows a gap.
   * - The last one of a segment, because it shows which segments an interrupted swap replaces.
   * - The first one of a leader epoch, because a replica that copies the log derives the start of the epoch from it.
   *   With a later start it would, as the leader, let a follower keep diverging records.
   */
  #isBoundary(batch: Uint8Array, segmentEnd: number): boolean {
    const nextOffset = batchLastOffset(batch) + 1;
    if (nextOffset === this.#options.endOffset || nextOffset === segmentEnd) return true;
    return batchPartitionLeaderEpoch(batch) !== this.#leaderEpoch;
  }

  /** A replica that copies the log needs these batches to detect duplicates and to fence old epochs (C9). */
  #hasProducerState(batch: Uint8Array): boolean {
    const producer = this.#options.producers.get(batchProducerId(batch));
    if (producer === undefined) return false;
    if (batchIsControl(batch))
      return producer.batches.length === 0 && producer.producerEpoch === batchProducerEpoch(batch);
    return producer.batches.some(({ lastOffset }) => lastOffset === batchLastOffset(batch));
  }

  /** Unlike Kafka, this never empties a marker. It stays whole, or is removed. */
  #cleanMarker(batch: Uint8Array, isRequired: boolean): Uint8Array | null {
    if (this.#transactions.onMarker(batch)) return batch;
    const offset = batchLastOffset(batch);
    if (this.#transactions.abortedTransactionOf(batch) !== null) this.#emptyTransactions.add(offset);
    if (isRequired) return batch;
    if (batchRecordCount(batch) === 0 || this.#isExpired(batch)) return null;
    return retain(batch, [offset], this.#scheduleRemoval(batch));
  }

  #cleanRecords(batch: Uint8Array): Uint8Array | null {
    const isExpired = this.#isExpired(batch);
    const retained: number[] = [];
    let hasTombstone = false;
    for (const cursor = new RecordCursor(batch); cursor.next();) {
      const key = cursor.key();
      const isTombstone = cursor.valueLength < 0;
      if (key === null) this.keylessRecords += 1;
      if (key === null || cursor.offset < this.#options.offsets.get(key) || (isTombstone && isExpired)) continue;
      retained.push(cursor.offset);
      hasTombstone ||= isTombstone;
    }
    if (retained.length === 0) return null;
    return retain(batch, retained, hasTombstone ? this.#scheduleRemoval(batch) : batchDeleteHorizon(batch));
  }

  #isExpired(batch: Uint8Array): boolean {
    const horizon = batchDeleteHorizon(batch);
    return horizon !== null && horizon <= this.#options.now;
  }

  /** Returns the delete horizon for a batch. The retention time starts with the first cleaning (C7). */
  #scheduleRemoval(batch: Uint8Array): number {
    const { now, deleteRetentionMs } = this.#options;
    const horizon = batchDeleteHorizon(batch) ?? Math.min(now + deleteRetentionMs, MAX_DELETE_HORIZON);
    this.latestDeleteHorizon = Math.max(horizon, this.latestDeleteHorizon ?? horizon);
    return horizon;
  }
}

function retain(batch: Uint8Array, offsets: readonly number[], deleteHorizon: number | null): Uint8Array {
  const isUnchanged = offsets.length === batchRecordCount(batch) && deleteHorizon === batchDeleteHorizon(batch);
  return isUnchanged ? batch : filterBatch(batch, offsets, deleteHorizon);
}
