import type { BatchHeaderView } from '@seatlog/kafka-protocol';
import { NUM_BATCHES_TO_RETAIN, type ProducerBatchMetadata, type ProducerStateEntry } from './producer-state-entry.ts';

const SEQUENCE_COUNT = 2 ** 31;
const TWO_POW_32 = 2 ** 32;
const FIELDS = 4;
const RING_LENGTH = FIELDS * NUM_BATCHES_TO_RETAIN;

/**
 * Producer state during a log scan. It is equivalent to a ProducerStateEntry, but updated in place, which makes the
 * scan of a log with many small batches twice as fast. It supports neither transactional nor control batches.
 */
export class ReplayedProducer {
  readonly producerId: number;
  readonly #idHigh: number;
  readonly #idLow: number;
  #epoch: number;
  #coordinatorEpoch: number;
  #lastTimestamp: number;
  #transactionStart: number;
  /** Ring buffer of the last batches with FIELDS numbers each: last sequence, last offset, offset delta, timestamp. */
  readonly #batches = new Float64Array(RING_LENGTH);
  #next = 0;
  #count = 0;

  constructor(producerId: number, entry: ProducerStateEntry | undefined) {
    this.producerId = producerId;
    this.#idHigh = Math.floor(producerId / TWO_POW_32);
    this.#idLow = producerId | 0;
    this.#epoch = entry?.producerEpoch ?? -1;
    this.#coordinatorEpoch = entry?.coordinatorEpoch ?? -1;
    this.#lastTimestamp = entry?.lastTimestamp ?? -1;
    this.#transactionStart = entry?.currentTransactionFirstOffset ?? -1;
    for (const batch of entry?.batches ?? []) {
      this.#addBatch(batch.lastSequence, batch.lastOffset, batch.offsetDelta, batch.timestamp);
    }
  }

  isProducerOf(headers: BatchHeaderView, position: number): boolean {
    return headers.producerIdLow(position) === this.#idLow && headers.producerIdHigh(position) === this.#idHigh;
  }

  add(headers: BatchHeaderView, position: number, lastOffset: number): void {
    const epoch = headers.producerEpoch(position);
    if (epoch !== this.#epoch) {
      this.#epoch = epoch;
      this.#count = 0;
    }
    const base = headers.baseSequence(position);
    const offsetDelta = headers.lastOffsetDelta(position);
    // Not `%`, because with more than 31 bits it takes longer than everything else here.
    const sum = base + offsetDelta;
    const lastSequence = base < 0 ? -1 : sum < SEQUENCE_COUNT ? sum : sum - SEQUENCE_COUNT;
    this.#lastTimestamp = headers.maxTimestamp(position);
    this.#addBatch(lastSequence, lastOffset, offsetDelta, this.#lastTimestamp);
  }

  entry(): ProducerStateEntry {
    return {
      producerId: this.producerId,
      producerEpoch: this.#epoch,
      batches: Array.from({ length: this.#count }, (_, index) => this.#batch(this.#count - index)),
      coordinatorEpoch: this.#coordinatorEpoch,
      lastTimestamp: this.#lastTimestamp,
      currentTransactionFirstOffset: this.#transactionStart,
    };
  }

  #addBatch(lastSequence: number, lastOffset: number, offsetDelta: number, timestamp: number): void {
    const batches = this.#batches;
    const at = this.#next;
    batches[at] = lastSequence;
    batches[at + 1] = lastOffset;
    batches[at + 2] = offsetDelta;
    batches[at + 3] = timestamp;
    this.#next = at + FIELDS === RING_LENGTH ? 0 : at + FIELDS;
    if (this.#count < NUM_BATCHES_TO_RETAIN) this.#count += 1;
  }

  /** Returns the batch at this distance before the next position; 1 is the latest batch. */
  #batch(beforeNext: number): ProducerBatchMetadata {
    const at = (this.#next - beforeNext * FIELDS + RING_LENGTH) % RING_LENGTH;
    const [lastSequence = -1, lastOffset = -1, offsetDelta = 0, timestamp = -1] = this.#batches.subarray(
      at,
      at + FIELDS,
    );
    return { lastSequence, lastOffset, offsetDelta, timestamp };
  }
}
