import { batchesUntil, type ConsumedRecord, type KafkaClient } from '@seatlog/kafka-client';

/** For each batch, because a topic can have any length. */
const READ_TIMEOUT_MS = 60_000;

export interface OffsetRange {
  readonly partition: number;
  readonly first: number;
  readonly end: number;
}

export type RawRecord = Pick<ConsumedRecord, 'topic' | 'partition' | 'offset' | 'timestamp' | 'valueBytes'>;

/** Yields the records within the ranges, a batch at a time. */
export async function* readRanges(
  client: KafkaClient,
  topic: string,
  offsetRanges: readonly OffsetRange[],
): AsyncGenerator<readonly ConsumedRecord[]> {
  const ranges = offsetRanges.filter(({ first, end }) => end > first);
  const ends = ranges.map(({ partition, end }) => ({ topic, partition, offset: end }));
  await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(ranges.map(({ partition, first }) => ({ topic, partition, offset: first })));
  const stalled = new AbortController();
  const giveUp = (): void => stalled.abort(new Error(`Timed out after ${READ_TIMEOUT_MS} ms reading ${topic}`));
  using timer = setTimeout(giveUp, READ_TIMEOUT_MS);
  for await (const batch of batchesUntil(consumer, ends, { signal: stalled.signal })) {
    const end = ranges.find(({ partition }) => partition === batch.partition)?.end ?? 0;
    yield batch.records.filter(({ offset }) => offset < end);
    timer.refresh();
  }
}
