export interface ProducerBatchMetadata {
  readonly lastSequence: number;
  readonly lastOffset: number;
  /** Last offset minus first offset. It equals the number of sequences minus one. */
  readonly offsetDelta: number;
  readonly timestamp: number;
}

/**
 * Immutable state of one producer. It is replaced as a whole, so that a failed append leaves the old state in place.
 */
export interface ProducerStateEntry {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Last batches, oldest first, up to the maximum number of in-flight requests. */
  readonly batches: readonly ProducerBatchMetadata[];
  readonly coordinatorEpoch: number;
  readonly lastTimestamp: number;
  /** First offset of the open transaction; -1 if there is none. */
  readonly currentTransactionFirstOffset: number;
}

/** With idempotence enabled, Kafka clients have at most five requests in flight per connection. */
export const NUM_BATCHES_TO_RETAIN = 5;

const SEQUENCE_COUNT = 2 ** 31;

export function firstSequenceOf(batch: ProducerBatchMetadata): number {
  return (batch.lastSequence - batch.offsetDelta + SEQUENCE_COUNT) % SEQUENCE_COUNT;
}

export function sequenceAfter(sequence: number): number {
  return (sequence + 1) % SEQUENCE_COUNT;
}

export function lastBatchOf(entry: ProducerStateEntry): ProducerBatchMetadata | undefined {
  return entry.batches.at(-1);
}

/** Returns the entry with one more batch. The first batch of a newer epoch replaces all earlier ones. */
export function withBatch(
  entry: ProducerStateEntry | undefined,
  producerId: number,
  producerEpoch: number,
  batch: ProducerBatchMetadata,
  isTransactional: boolean,
): ProducerStateEntry {
  const isSameEpoch = entry !== undefined && entry.producerEpoch === producerEpoch;
  const earlier = isSameEpoch ? entry.batches.slice(1 - NUM_BATCHES_TO_RETAIN) : [];
  const transactionStart = entry?.currentTransactionFirstOffset ?? -1;
  const firstOffset = batch.lastOffset - batch.offsetDelta;
  return {
    producerId,
    producerEpoch,
    batches: [...earlier, batch],
    coordinatorEpoch: entry?.coordinatorEpoch ?? -1,
    lastTimestamp: batch.timestamp,
    currentTransactionFirstOffset: isTransactional && transactionStart < 0 ? firstOffset : transactionStart,
  };
}

/** Returns the entry after a control batch, which ends the transaction and has no sequence. */
export function withTransactionEnd(
  entry: ProducerStateEntry | undefined,
  producerId: number,
  producerEpoch: number,
  timestamp: number,
  coordinatorEpoch = entry?.coordinatorEpoch ?? -1,
): ProducerStateEntry {
  const isSameEpoch = entry !== undefined && entry.producerEpoch === producerEpoch;
  return {
    producerId,
    producerEpoch,
    batches: isSameEpoch ? entry.batches : [],
    coordinatorEpoch,
    lastTimestamp: timestamp,
    currentTransactionFirstOffset: -1,
  };
}
