import { MemoryRecordsBuilder, visitRecords } from '@seatlog/kafka-protocol';
import { advanceSequence } from './partition-queue.ts';
import { ProducerBatch } from './producer-batch.ts';

/**
 * Splits a batch that the broker rejected as too large into two halves, and marks it as settled. The halves take over
 * its records, deliveries, deadline and sequence numbers, which remain valid because a rejected batch does not use
 * any.
 */
export function splitBatch(batch: ProducerBatch): readonly [ProducerBatch, ProducerBatch] {
  const firstCount = Math.ceil(batch.recordCount / 2);
  const width = batch.ordinalWidth / 2;
  const half = (ordinal: number): ProducerBatch => {
    const writer = new MemoryRecordsBuilder({
      maxBytes: Number.MAX_SAFE_INTEGER,
      initialBytes: batch.sizeInBytes,
    });
    return new ProducerBatch(writer, batch.createdAt, batch.deadline, { ordinal, ordinalWidth: width });
  };
  const halves = [half(batch.ordinal), half(batch.ordinal + width)] as const;
  let index = 0;
  visitRecords(batch.bytes(0), (record) => {
    const headers = record.headers();
    const target = index++ < firstCount ? halves[0] : halves[1];
    target.append(record.timestamp, record.key(), record.value(), headers.length === 0 ? undefined : headers);
  });
  moveDeliveries(batch, halves, firstCount);
  const { producerId, producerEpoch, baseSequence } = batch.producerState;
  if (batch.hasSequence) {
    halves[0].setProducerState({ producerId, producerEpoch, baseSequence });
    halves[1].setProducerState({
      producerId,
      producerEpoch,
      baseSequence: advanceSequence(baseSequence, firstCount),
    });
  }
  for (const part of halves) {
    part.attempts = batch.attempts;
    part.sequenceIndex = batch.sequenceIndex;
    part.maybeWritten = batch.maybeWritten;
  }
  return halves;
}

function moveDeliveries(
  batch: ProducerBatch,
  halves: readonly [ProducerBatch, ProducerBatch],
  firstCount: number,
): void {
  for (const delivery of batch.takeDeliveries()) {
    const end = delivery.batchIndex + delivery.count;
    if (delivery.batchIndex < firstCount) halves[0].addDelivery(delivery.slice(0, firstCount));
    if (end > firstCount) halves[1].addDelivery(delivery.slice(firstCount, batch.recordCount));
  }
}
