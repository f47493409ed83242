/**
 * Reads the records of gaps in the order of their timestamps. The order within each partition is not sufficient for a
 * replay: the seats of an order are in several partitions, and a buyer returned one of them only after all were confirmed.
 */
import {
  type AnyTopic,
  batchesUntil,
  type ConsumedRecord,
  type ConsumerOptions,
  type KafkaClient,
} from '@seatlog/kafka-client';
import type { Gap } from './gaps.ts';

/** Limits the memory of a replay, however long it is. */
const BUFFERED_BYTES_PER_PARTITION = 1024 * 1024;

/** Leaves out the records that retention has deleted. */
export async function* readGaps<T extends AnyTopic>(
  client: KafkaClient,
  topic: T,
  gaps: readonly Gap[],
  signal: AbortSignal,
  options: Pick<ConsumerOptions, 'isolationLevel'> = {},
): AsyncGenerator<ConsumedRecord<T>> {
  const readable = gaps
    .map((gap) => ({ ...gap, from: gap.from + gap.deleted }))
    .filter(({ from, until }) => from < until);
  if (readable.length === 0) return;
  const ended = new AbortController();
  const readers = readable.map((gap) => readGap(client, topic, gap, AbortSignal.any([signal, ended.signal]), options));
  try {
    const heads = await Promise.all(readers.map(async (reader) => ({ reader, record: (await reader.next()).value })));
    for (;;) {
      const oldest = heads.reduce((one, other) => (timeOf(other.record) < timeOf(one.record) ? other : one));
      if (oldest.record === undefined) return;
      yield oldest.record;
      oldest.record = (await oldest.reader.next()).value;
    }
  } finally {
    ended.abort();
    await Promise.allSettled(readers.map((reader) => reader.return(undefined)));
  }
}

function timeOf(record: { readonly timestamp: number } | undefined): number {
  return record?.timestamp ?? Infinity;
}

async function* readGap<T extends AnyTopic>(
  client: KafkaClient,
  topic: T,
  { partition, from, until }: Gap,
  signal: AbortSignal,
  options: Pick<ConsumerOptions, 'isolationLevel'>,
): AsyncGenerator<ConsumedRecord<T>, undefined> {
  await using consumer = client.consumer({
    ...options,
    topics: [topic],
    autoOffsetReset: 'none',
    maxBufferedBytes: BUFFERED_BYTES_PER_PARTITION,
  });
  consumer.assign([{ topic: topic.name, partition, offset: from }]);
  for await (const { records } of batchesUntil(consumer, [{ topic: topic.name, partition, offset: until }], { signal }))
    yield* (records as readonly ConsumedRecord<T>[]).filter(({ offset }) => offset < until);
}
