/**
 * Batches of one partition: the open one, those that wait to be sent, and those in flight. Pure. All transitions of a
 * batch are made here:
 *
 *     open -> waiting -> in flight -> written | failed
 *                ^            |
 *                +-- retry ---+
 *
 * Order: batches wait in the order of their records, and a retry returns to its place. With idempotence a batch gets
 * its sequence number when it is first sent. A retry is sent only if no older batch is in flight, so that the broker
 * never receives it after a newer one. Of five batches numbered in a row, the oldest must be acknowledged before the
 * next gets a number, because a broker detects duplicates among the last five only. Until the first batch is written
 * only one is in flight, because a broker that does not know the producer accepts any sequence number.
 *
 * Gaps: a batch that fails permanently can leave a sequence number that the broker still expects.
 *
 * - Not written, and no later batch has a number: the number is reused.
 * - Not written, but later batches have numbers: `#needsEpochBump`. The broker rejects those, so they are not written either.
 * - Possibly written: `#hasUnresolvedSequences`. Later batches are sent unchanged. If the broker accepts them, the failed batch
 *   was written. If it rejects the oldest, this leader lacks the failed batch: `#needsEpochBump`. If no later batch is left to
 *   find out: `#needsEpochBump`, to be safe.
 *
 * A batch that is possibly written fails with an unknown outcome if the broker rejects its number. The rejection shows only
 * that this leader does not know the batch. A former leader may have a copy, and may lead again. Under a new number, the
 * records would then be written twice.
 *
 * `#bumpEpoch` closes the gap when nothing is in flight and the oldest batch does not need its number to detect a
 * duplicate. It increments the producer epoch of this partition, restarts the sequence at 0 and renumbers the waiting
 * batches. A transactional producer never does this, because its epoch belongs to the coordinator. A failed batch
 * aborts its transaction, and the next epoch begins with new queues.
 */
import { errorByCode, ErrorCode } from '@seatlog/kafka-protocol';
import { brokerError } from '../broker-error.ts';
import { asClientError, type KafkaClientError } from '../errors.ts';
import type { ProducerBatch } from './producer-batch.ts';
import { classifyProduceError } from './produce-errors.ts';

/** A broker detects duplicates among the last five batches of a producer. */
const DUPLICATE_WINDOW = 5;
/** Sequence numbers run from 0 to 2^31 - 1 and then start at 0 again. */
const SEQUENCE_COUNT = 0x8000_0000;
const MAX_PRODUCER_EPOCH = 32_767;

export interface ProducerIdAndEpoch {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export type BatchResult =
  | { readonly type: 'written'; readonly baseOffset: number; readonly logAppendTime: number }
  | { readonly type: 'rejected'; readonly errorCode: number; readonly message: string | null }
  /** The request was sent, but there was no response. */
  | { readonly type: 'lost'; readonly error: KafkaClientError }
  /** The request was not sent. */
  | { readonly type: 'unsent'; readonly error: KafkaClientError };

export interface QueueSettings {
  readonly acks: -1 | 0 | 1;
  readonly idempotent: boolean;
  readonly transactional?: boolean;
  /** Maximum number of retries of a batch within its delivery timeout. */
  readonly retries: number;
  /** Returns the pause in milliseconds before a batch is sent again that was sent `attempts` times. */
  readonly retryBackoffMs: (attempts: number) => number;
}

export type BatchTransition = 'settled' | 'retry' | 'split';

export class PartitionQueue {
  readonly topic: string;
  readonly partition: number;
  /** Broker that received the last batch. Only the sender uses it. */
  lastLeader = -1;
  readonly #settings: QueueSettings;
  readonly #waiting: ProducerBatch[] = [];
  readonly #inFlight: ProducerBatch[] = [];
  #open: ProducerBatch | null = null;
  /** Close the open batch as soon as no other batch waits. */
  #shouldCloseWhenHead = false;
  #identity: ProducerIdAndEpoch | null = null;
  #nextSequence = 0;
  /** Number of batches that have been numbered. */
  #nextSequenceIndex = 0;
  /** Sequence number after the last batch that is known to be written; -1 before the first of an epoch. */
  #writtenUpTo = -1;
  #hasUnresolvedSequences = false;
  #needsEpochBump = false;
  #exhaustedProducerId = -1;
  #nextSendAt = 0;

  constructor(topic: string, partition: number, settings: QueueSettings) {
    this.topic = topic;
    this.partition = partition;
    this.#settings = settings;
  }

  get openBatch(): ProducerBatch | null {
    return this.#open;
  }

  /** Number of closed batches that are not in flight. */
  get waitingCount(): number {
    return this.#waiting.length;
  }

  get isEmpty(): boolean {
    return this.#open === null && this.#waiting.length === 0 && this.#inFlight.length === 0;
  }

  get inFlight(): readonly ProducerBatch[] {
    return this.#inFlight;
  }

  /** Time before which nothing is sent, because of a failure. */
  get nextSendAt(): number {
    return this.#nextSendAt;
  }

  /** Earliest deadline of a batch that is not settled. */
  get nextDeadline(): number {
    let earliest = this.#open?.deadline ?? Infinity;
    for (const batch of this.#waiting) earliest = Math.min(earliest, batch.deadline);
    for (const batch of this.#inFlight) if (!batch.isSettled) earliest = Math.min(earliest, batch.deadline);
    return earliest;
  }

  /** Returns all batches in order. Those that timed out in flight are settled already. */
  get batches(): readonly ProducerBatch[] {
    return [...this.#inFlight, ...this.#waiting, ...(this.#open === null ? [] : [this.#open])];
  }

  open(batch: ProducerBatch): void {
    this.#open = batch;
  }

  close(): void {
    this.#shouldCloseWhenHead = false;
    if (this.#open === null) return;
    this.#waiting.push(this.#open);
    this.#open = null;
  }

  /** Closes the open batch as soon as no other batch waits. Until then it accepts more records. */
  closeWhenHead(): void {
    this.#shouldCloseWhenHead = true;
    this.#maybeCloseOpenBatch();
  }

  /** Called after a change of leader, because the backoff was for the old one. */
  clearBackoff(): void {
    this.#nextSendAt = 0;
  }

  /** Returns whether waiting batches need a new producer id. */
  needsIdentity(current: ProducerIdAndEpoch | null): boolean {
    if (!this.#settings.idempotent || this.#identity !== null || this.#waiting.length === 0) return false;
    return current === null || current.producerId === this.#exhaustedProducerId;
  }

  /** Returns the size of the batch that `take` would return, or null if no batch can be sent. */
  peek(now: number, identity: ProducerIdAndEpoch | null): number | null {
    const [head] = this.#waiting;
    if (head === undefined || now < this.#nextSendAt) return null;
    if (this.#settings.idempotent && !this.#canSend(head, identity)) return null;
    return head.sizeInBytes;
  }

  /** Returns the next batch, which is now numbered and in flight. Call it only after `peek` returned a size. */
  take(): ProducerBatch {
    const batch = this.#waiting.shift();
    if (batch === undefined) throw new Error('take() was called without a batch to send');
    if (this.#settings.idempotent && !batch.hasSequence) this.#assignSequence(batch);
    batch.attempts += 1;
    this.#inFlight.push(batch);
    this.#maybeCloseOpenBatch();
    return batch;
  }

  handleResult(batch: ProducerBatch, result: BatchResult, now: number): BatchTransition {
    this.#remove(this.#inFlight, batch);
    switch (result.type) {
      case 'written':
        return this.#handleSuccess(batch, result.baseOffset, result.logAppendTime);
      case 'rejected':
        return this.#handleError(batch, result.errorCode, result.message, now);
      case 'lost':
        batch.maybeWritten = true;
        return this.#retry(batch, result.error, now);
      case 'unsent':
        return this.#retry(batch, result.error, now);
    }
  }

  /**
   * Fails closed batches that are past their deadline. Returns those that left the queue; a batch in flight stays
   * until its response.
   */
  expire(
    now: number,
    createTimeoutError: (batch: ProducerBatch, isInFlight: boolean) => KafkaClientError,
  ): ProducerBatch[] {
    const removed: ProducerBatch[] = [];
    if (this.#shouldCloseWhenHead && this.#open !== null && this.#open.deadline <= now) this.close();
    for (const batch of this.#waiting.slice()) {
      if (batch.deadline > now) continue;
      this.#remove(this.#waiting, batch);
      this.#releaseSequence(batch);
      batch.settleFailed(createTimeoutError(batch, false), this.partition);
      removed.push(batch);
    }
    for (const batch of this.#inFlight) {
      if (batch.deadline <= now && !batch.isSettled)
        batch.settleFailed(createTimeoutError(batch, true), this.partition);
    }
    this.#maybeCloseOpenBatch();
    return removed;
  }

  /** Removes a failed batch in any state. */
  drop(batch: ProducerBatch): void {
    if (this.#open === batch) this.#open = null;
    this.#remove(this.#waiting, batch);
    this.#remove(this.#inFlight, batch);
    this.#releaseSequence(batch);
    this.#maybeCloseOpenBatch();
  }

  /** Removes and returns the waiting batches that were never sent. */
  removeUnsent(): ProducerBatch[] {
    const unsent = this.#waiting.filter((batch) => batch.attempts === 0);
    for (const batch of unsent) this.#remove(this.#waiting, batch);
    this.#maybeCloseOpenBatch();
    return unsent;
  }

  /** Inserts the parts of a split batch at its place. */
  replace(parts: readonly ProducerBatch[], now: number): void {
    for (const part of parts) this.#reinsert(part);
    this.#nextSendAt = Math.max(this.#nextSendAt, now);
  }

  #maybeCloseOpenBatch(): void {
    if (this.#shouldCloseWhenHead && this.#waiting.length === 0) this.close();
  }

  #handleSuccess(batch: ProducerBatch, baseOffset: number, logAppendTime: number): BatchTransition {
    if (batch.hasSequence && this.#isCurrent(batch)) {
      this.#writtenUpTo = advanceSequence(batch.producerState.baseSequence, batch.recordCount);
    }
    batch.settleWritten({ topic: this.topic, partition: this.partition, baseOffset, logAppendTime });
    return 'settled';
  }

  #handleError(batch: ProducerBatch, errorCode: number, message: string | null, now: number): BatchTransition {
    if (errorCode === ErrorCode.DUPLICATE_SEQUENCE_NUMBER) return this.#handleSuccess(batch, -1, -1);
    const error = (): KafkaClientError =>
      brokerError(errorCode, {
        summary: `${this.topic}-${this.partition} was not written`,
        message,
        outcome: batch.maybeWritten ? 'unknown' : 'not-written',
      });
    if (errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER && this.#settings.idempotent) {
      if (this.#isOldestWithSequence(batch)) {
        if (this.#settings.transactional || batch.maybeWritten) return this.#fail(batch, error());
        this.#needsEpochBump = true;
      }
      return this.#retry(batch, error(), now);
    }
    if (errorCode === ErrorCode.UNKNOWN_PRODUCER_ID && this.#settings.idempotent && !this.#settings.transactional) {
      this.#needsEpochBump = true;
      return batch.maybeWritten ? this.#fail(batch, error()) : this.#retry(batch, error(), now);
    }
    const errorClass = classifyProduceError(errorCode, this.#settings.acks);
    if (errorClass.maybeWritten) batch.maybeWritten = true;
    if (errorCode === ErrorCode.MESSAGE_TOO_LARGE && batch.recordCount > 1 && !batch.isSettled) return 'split';
    if (errorClass.shouldRetry) return this.#retry(batch, error(), now);
    if (errorCode === ErrorCode.INVALID_PRODUCER_EPOCH && !this.#settings.transactional) this.#needsEpochBump = true;
    return this.#fail(batch, error());
  }

  #fail(batch: ProducerBatch, error: KafkaClientError): BatchTransition {
    this.#releaseSequence(batch);
    batch.settleFailed(error, this.partition);
    return 'settled';
  }

  #retry(batch: ProducerBatch, error: KafkaClientError, now: number): BatchTransition {
    batch.lastError = error;
    if (batch.attempts > this.#settings.retries && !batch.isSettled) {
      batch.settleFailed(asClientError(error, batch.maybeWritten ? 'unknown' : 'not-written'), this.partition);
    }
    if (batch.isSettled) {
      this.#releaseSequence(batch);
      return 'settled';
    }
    this.#reinsert(batch);
    this.#nextSendAt = now + this.#settings.retryBackoffMs(batch.attempts);
    return 'retry';
  }

  /** Inserts a batch according to the order of the records. */
  #reinsert(batch: ProducerBatch): void {
    let index = 0;
    while (index < this.#waiting.length && (this.#waiting[index] as ProducerBatch).ordinal <= batch.ordinal) index++;
    this.#waiting.splice(index, 0, batch);
  }

  /** Handles the sequence number that a permanently failed batch leaves. */
  #releaseSequence(batch: ProducerBatch): void {
    if (!batch.hasSequence || !this.#isCurrent(batch) || this.#settings.transactional) return;
    if (batch.maybeWritten) this.#hasUnresolvedSequences = true;
    else if (this.#hasSequenceAfter(batch)) this.#needsEpochBump = true;
    else this.#nextSequence = batch.producerState.baseSequence;
  }

  #canSend(head: ProducerBatch, identity: ProducerIdAndEpoch | null): boolean {
    if (this.#needsEpochBump && !head.maybeWritten) {
      if (this.#inFlight.length > 0) return false;
      this.#bumpEpoch();
    }
    if (head.hasSequence) return this.#inFlight.every((other) => other.ordinal > head.ordinal);
    if (this.#hasUnresolvedSequences && !this.#resolveSequences()) return false;
    if (this.#identity === null) {
      if (identity === null || identity.producerId === this.#exhaustedProducerId) return false;
      this.#identity = identity;
      this.#nextSequence = 0;
    }
    return (
      this.#inFlight.length === 0 ||
      (this.#writtenUpTo >= 0 && this.#nextSequenceIndex - this.#oldestSequenceIndex() < DUPLICATE_WINDOW)
    );
  }

  /**
   * Returns whether new batches can be numbered. That is unknown while later batches are in flight, because only their
   * responses show whether a failed batch was written.
   */
  #resolveSequences(): boolean {
    if (this.#inFlight.length > 0) return false;
    if (this.#writtenUpTo !== this.#nextSequence) this.#bumpEpoch();
    this.#hasUnresolvedSequences = false;
    return true;
  }

  /** Increments the epoch and renumbers the waiting batches. Must be called only while nothing is in flight. */
  #bumpEpoch(): void {
    this.#needsEpochBump = false;
    this.#hasUnresolvedSequences = false;
    this.#writtenUpTo = -1;
    this.#nextSequence = 0;
    this.#incrementEpoch();
    for (const batch of this.#waiting) {
      if (!batch.hasSequence) break;
      if (this.#identity === null) batch.resetProducerState();
      else this.#assignSequence(batch);
    }
  }

  #incrementEpoch(): void {
    if (this.#identity === null) return;
    const { producerId, producerEpoch } = this.#identity;
    if (producerEpoch < MAX_PRODUCER_EPOCH) {
      this.#identity = { producerId, producerEpoch: producerEpoch + 1 };
      return;
    }
    this.#identity = null;
    this.#exhaustedProducerId = producerId;
  }

  #assignSequence(batch: ProducerBatch): void {
    const { producerId, producerEpoch } = this.#identity as ProducerIdAndEpoch;
    batch.setProducerState({ producerId, producerEpoch, baseSequence: this.#nextSequence });
    batch.sequenceIndex = this.#nextSequenceIndex++;
    this.#nextSequence = advanceSequence(this.#nextSequence, batch.recordCount);
  }

  #oldestSequenceIndex(): number {
    let oldest = Infinity;
    for (const { sequenceIndex } of this.#inFlight) oldest = Math.min(oldest, sequenceIndex);
    return oldest;
  }

  #isCurrent(batch: ProducerBatch): boolean {
    const { producerId, producerEpoch } = batch.producerState;
    return producerId === this.#identity?.producerId && producerEpoch === this.#identity.producerEpoch;
  }

  #isOldestWithSequence(batch: ProducerBatch): boolean {
    const isEarlier = (other: ProducerBatch): boolean => other.hasSequence && other.ordinal < batch.ordinal;
    return !this.#inFlight.some(isEarlier) && !this.#waiting.some(isEarlier);
  }

  #hasSequenceAfter(batch: ProducerBatch): boolean {
    const isLater = (other: ProducerBatch): boolean => other.hasSequence && other.ordinal > batch.ordinal;
    return this.#inFlight.some(isLater) || this.#waiting.some(isLater);
  }

  #remove(from: ProducerBatch[], batch: ProducerBatch): void {
    const index = from.indexOf(batch);
    if (index >= 0) from.splice(index, 1);
  }
}

export function invalidatesMetadata(result: BatchResult): boolean {
  if (result.type === 'written') return false;
  if (result.type !== 'rejected') return true;
  return classifyProduceError(result.errorCode, -1).shouldRefreshMetadata;
}

export function errorNameOf(result: BatchResult): string {
  if (result.type === 'written') return 'NONE';
  return result.type === 'rejected' ? errorByCode(result.errorCode).name : result.error.code;
}

export function advanceSequence(sequence: number, count: number): number {
  return (sequence + count) % SEQUENCE_COUNT;
}
