import {
  batchBaseSequence,
  batchIsControl,
  batchIsTransactional,
  batchLastOffset,
  batchLastOffsetDelta,
  batchLastSequence,
  batchMaxTimestamp,
  batchProducerEpoch,
  batchProducerId,
  type BatchHeaderView,
  decodeTransactionMarkerBatch,
  type TransactionMarker,
} from '@seatlog/kafka-protocol';
import { LogError } from '../log-error.ts';
import { OpenTransactions } from './open-transactions.ts';
import type {
  AbortedTransaction,
  AppendOptions,
  ProducerSequence,
  ProducerDescription,
  SequenceCheck,
} from '../partition-log.ts';
import {
  firstSequenceOf,
  lastBatchOf,
  type ProducerStateEntry,
  sequenceAfter,
  withBatch,
  withTransactionEnd,
} from './producer-state-entry.ts';
import { ReplayedProducer } from './replayed-producer.ts';
import { validateMarker, validateTransactionalBatch } from './transaction-validation.ts';
import { VerificationGuards } from './verification-guards.ts';

/**
 * Last batches of each producer in a partition, to check sequences and to detect duplicates, and the open
 * transactions.
 *
 * The state has two layers. Batches that are appended but not yet written are staged, and the checks of later batches
 * take them into account. Written batches are committed, and only these go into snapshots. If a write fails, the
 * staged state is dropped and the rest matches the log.
 */
export class ProducerStateManager {
  #committed = new Map<number, ProducerStateEntry>();
  #transactions = new OpenTransactions();
  readonly #guards = new VerificationGuards();
  readonly #staged = new Map<number, ProducerStateEntry>();
  /**
   * Producers that a log scan has updated and that are not yet merged into `#committed`. They take precedence over it.
   */
  readonly #replayed = new Map<number, ReplayedProducer>();
  /** Last one used, because consecutive batches usually have the same producer. */
  #latestReplayed: ReplayedProducer | null = null;
  #mapEndOffset: number;

  constructor(mapEndOffset: number) {
    this.#mapEndOffset = mapEndOffset;
  }

  get mapEndOffset(): number {
    return this.#mapEndOffset;
  }

  get entries(): Iterable<ProducerStateEntry> {
    return this.#entries().values();
  }

  get firstUnstableOffset(): number | null {
    return this.#transactions.firstUnstableOffset;
  }

  onHighWatermarkUpdated(highWatermark: number): void {
    this.#transactions.onHighWatermarkUpdated(highWatermark);
  }

  startVerification(batch: ProducerSequence, now: number): number | null {
    const entry = this.#latest(batch.producerId);
    const isFenced = entry !== undefined && batch.producerEpoch < entry.producerEpoch;
    const isOngoing = entry?.producerEpoch === batch.producerEpoch && entry.currentTransactionFirstOffset >= 0;
    return isFenced || isOngoing ? null : this.#guards.issue(batch, now);
  }

  /** Checks the epoch first, because a fenced producer must not get an error that it can recover from (X13). */
  check(batch: ProducerSequence, options: AppendOptions = {}): SequenceCheck {
    const entry = this.#latest(batch.producerId);
    if (entry !== undefined && batch.producerEpoch < entry.producerEpoch) {
      return rejected('INVALID_PRODUCER_EPOCH', batch, entry);
    }
    if (batch.isTransactional) {
      const error = validateTransactionalBatch(batch, entry, this.#guards.get(batch.producerId), options);
      if (error !== null) return { outcome: 'rejected', error };
    } else if (entry !== undefined && entry.currentTransactionFirstOffset >= 0) {
      const message = `producer ${batch.producerId} has an open transaction, but the batch is not transactional`;
      return { outcome: 'rejected', error: new LogError('INVALID_TXN_STATE', message) };
    }
    return entry === undefined || options.origin === 'broker' ? NEXT : checkSequence(batch, entry);
  }

  /** A retry counts as a duplicate of the last batch, so that it waits until the original is replicated. */
  checkMarker(marker: TransactionMarker, options: AppendOptions, lastOffset: number): SequenceCheck {
    const result = validateMarker(marker, this.#latest(marker.producerId), options);
    if (result === 'retry') return { outcome: 'duplicate', firstOffset: lastOffset, lastOffset, timestamp: -1 };
    return result === null ? NEXT : { outcome: 'rejected', error: result };
  }

  stage(bytes: Uint8Array, position: number): ProducerStateEntry | null {
    const producerId = batchProducerId(bytes, position);
    if (producerId < 0) return null;
    const entry = entryAfter(this.#latest(producerId), bytes, position);
    if (batchIsTransactional(bytes, position)) this.#guards.invalidate(producerId);
    this.#staged.set(producerId, entry);
    return entry;
  }

  /** Commits a staged batch. Returns the entry for the transaction index if the batch aborts a transaction. */
  commit(entry: ProducerStateEntry, step: TransactionStep | null = null): AbortedTransaction | null {
    const aborted = step === null ? null : this.#updateTransactions(entry, step);
    this.#entries().set(entry.producerId, entry);
    if (this.#staged.get(entry.producerId) === entry) this.#staged.delete(entry.producerId);
    return aborted;
  }

  updateMapEndOffset(offset: number): void {
    this.#mapEndOffset = offset;
  }

  dropStaged(): void {
    this.#staged.clear();
  }

  /** Applies a batch read from the log, and returns the same as `commit`. Batches below `mapEndOffset` are skipped. */
  replay(bytes: Uint8Array, position: number, headers: BatchHeaderView, lastOffset: number): AbortedTransaction | null {
    if (lastOffset < this.#mapEndOffset || !headers.hasProducerId(position)) return null;
    this.#mapEndOffset = lastOffset + 1;
    if (headers.isTransactionalOrControl(position)) {
      const entry = entryAfter(this.#entries().get(headers.producerId(position)), bytes, position);
      const aborted = this.commit(entry, readTransactionStep(bytes, position));
      // Replayed markers count as replicated, like those before a snapshot. Their outcome is final in any case.
      this.#transactions.onHighWatermarkUpdated(this.#mapEndOffset);
      return aborted;
    }
    const latest = this.#latestReplayed;
    const producer =
      latest?.isProducerOf(headers, position) === true
        ? latest
        : this.#getOrCreateReplayed(headers.producerId(position));
    producer.add(headers, position, lastOffset);
    return null;
  }

  reset(mapEndOffset: number, entries: Map<number, ProducerStateEntry>): void {
    this.#staged.clear();
    this.#replayed.clear();
    this.#latestReplayed = null;
    this.#committed = entries;
    const firstOffsets = Array.from(entries.values(), (entry) => entry.currentTransactionFirstOffset);
    this.#transactions = new OpenTransactions(firstOffsets.filter((offset) => offset >= 0));
    this.#guards.removeStartedBefore(Number.POSITIVE_INFINITY);
    this.#mapEndOffset = mapEndOffset;
  }

  removeExpired(now: number, expirationMs: number): void {
    this.#guards.removeStartedBefore(now - expirationMs);
    for (const [producerId, entry] of this.#entries()) {
      const hasOpenTransaction = entry.currentTransactionFirstOffset >= 0;
      if (!hasOpenTransaction && now - entry.lastTimestamp >= expirationMs) this.#committed.delete(producerId);
    }
  }

  describe(): ProducerDescription[] {
    return Array.from(this.#entries().values(), (entry) => ({
      producerId: entry.producerId,
      producerEpoch: entry.producerEpoch,
      lastSequence: lastBatchOf(entry)?.lastSequence ?? -1,
      lastOffset: lastBatchOf(entry)?.lastOffset ?? -1,
      lastTimestamp: entry.lastTimestamp,
      coordinatorEpoch: entry.coordinatorEpoch,
      currentTransactionFirstOffset: entry.currentTransactionFirstOffset,
    }));
  }

  #latest(producerId: number): ProducerStateEntry | undefined {
    return this.#staged.get(producerId) ?? this.#entries().get(producerId);
  }

  #updateTransactions(entry: ProducerStateEntry, { type, lastOffset }: TransactionStep): AbortedTransaction | null {
    if (type === 'data') {
      this.#transactions.begin(entry.currentTransactionFirstOffset);
      return null;
    }
    const { producerId } = entry;
    const firstOffset = this.#entries().get(producerId)?.currentTransactionFirstOffset ?? -1;
    if (firstOffset < 0) return null;
    this.#transactions.end(firstOffset, lastOffset);
    const lastStableOffset = this.#transactions.firstOpenOffset ?? lastOffset + 1;
    return type === 'abort' ? { producerId, firstOffset, lastOffset, lastStableOffset } : null;
  }

  #getOrCreateReplayed(producerId: number): ReplayedProducer {
    const producer = this.#replayed.getOrInsertComputed(
      producerId,
      () => new ReplayedProducer(producerId, this.#committed.get(producerId)),
    );
    this.#latestReplayed = producer;
    return producer;
  }

  /** Returns the committed state after merging the replayed producers into it. */
  #entries(): Map<number, ProducerStateEntry> {
    if (this.#replayed.size === 0) return this.#committed;
    for (const [producerId, producer] of this.#replayed) this.#committed.set(producerId, producer.entry());
    this.#replayed.clear();
    this.#latestReplayed = null;
    return this.#committed;
  }
}

const NEXT: SequenceCheck = { outcome: 'next' };

/** What a batch contributes to its transaction. */
export interface TransactionStep {
  readonly type: 'data' | 'commit' | 'abort';
  readonly lastOffset: number;
}

export function readTransactionStep(bytes: Uint8Array, position: number): TransactionStep | null {
  if (!batchIsTransactional(bytes, position)) return null;
  const lastOffset = batchLastOffset(bytes, position);
  if (!batchIsControl(bytes, position)) return { type: 'data', lastOffset };
  // Compaction empties a marker only when no records are left to abort.
  return { type: decodeTransactionMarkerBatch(bytes, position)?.outcome ?? 'commit', lastOffset };
}

function checkSequence(batch: ProducerSequence, entry: ProducerStateEntry): SequenceCheck {
  if (batch.producerEpoch > entry.producerEpoch) {
    return batch.firstSequence === 0 ? NEXT : rejected('OUT_OF_ORDER_SEQUENCE_NUMBER', batch, entry);
  }
  for (const earlier of entry.batches) {
    if (earlier.lastSequence !== batch.lastSequence || firstSequenceOf(earlier) !== batch.firstSequence) continue;
    const firstOffset = earlier.lastOffset - earlier.offsetDelta;
    return { outcome: 'duplicate', firstOffset, lastOffset: earlier.lastOffset, timestamp: earlier.timestamp };
  }
  const last = lastBatchOf(entry);
  const expected = last === undefined ? 0 : sequenceAfter(last.lastSequence);
  return batch.firstSequence === expected ? NEXT : rejected('OUT_OF_ORDER_SEQUENCE_NUMBER', batch, entry);
}

export function readProducerSequence(bytes: Uint8Array, position: number): ProducerSequence {
  return {
    producerId: batchProducerId(bytes, position),
    producerEpoch: batchProducerEpoch(bytes, position),
    firstSequence: batchBaseSequence(bytes, position),
    lastSequence: batchLastSequence(bytes, position),
    isTransactional: batchIsTransactional(bytes, position),
  };
}

function entryAfter(entry: ProducerStateEntry | undefined, bytes: Uint8Array, position: number): ProducerStateEntry {
  const producerId = batchProducerId(bytes, position);
  const producerEpoch = batchProducerEpoch(bytes, position);
  const timestamp = batchMaxTimestamp(bytes, position);
  if (batchIsControl(bytes, position)) {
    const marker = decodeTransactionMarkerBatch(bytes, position);
    return withTransactionEnd(entry, producerId, producerEpoch, timestamp, marker?.coordinatorEpoch);
  }
  const batch = {
    lastSequence: batchLastSequence(bytes, position),
    lastOffset: batchLastOffset(bytes, position),
    offsetDelta: batchLastOffsetDelta(bytes, position),
    timestamp,
  };
  return withBatch(entry, producerId, producerEpoch, batch, batchIsTransactional(bytes, position));
}

function rejected(
  code: 'INVALID_PRODUCER_EPOCH' | 'OUT_OF_ORDER_SEQUENCE_NUMBER',
  batch: ProducerSequence,
  entry: ProducerStateEntry,
): SequenceCheck {
  const last = lastBatchOf(entry)?.lastSequence ?? -1;
  const message =
    code === 'INVALID_PRODUCER_EPOCH'
      ? `producer ${batch.producerId} has epoch ${entry.producerEpoch}, the batch has ${batch.producerEpoch}`
      : `producer ${batch.producerId} epoch ${batch.producerEpoch}: sequence ${batch.firstSequence} does not follow ${last}` +
        ` of epoch ${entry.producerEpoch}`;
  return { outcome: 'rejected', error: new LogError(code, message) };
}
