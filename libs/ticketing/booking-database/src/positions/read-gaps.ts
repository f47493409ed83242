/**
 * Reads the records of gaps in the order of their timestamps. The order within each partition is not sufficient for a
 * replay: the seats of an order are in several partitions, and a buyer returned one of them only after all were confirmed.
 */
import type { AnyTopic, ConsumedRecord, ConsumerOptions, KafkaClient } from '@seatlog/kafka-client';
import type { Gap } from './gaps.ts';

/** Limits the memory of a replay, however long it is. */
const BUFFERED_BYTES_PER_PARTITION = 1024 * 1024;
const END_CHECK_INTERVAL_MS = 100;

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
  const complete = new AbortController();
  // Not in the loop, because it gets no batch for the markers of transactions.
  using _timer = setInterval(() => {
    if (consumer.lag().some(({ position }) => (position ?? 0) >= until)) complete.abort();
  }, END_CHECK_INTERVAL_MS);
  const ended = AbortSignal.any([signal, complete.signal]);
  for await (const { records, nextOffset } of consumer.batches({ signal: ended })) {
    yield* (records as readonly ConsumedRecord<T>[]).filter(({ offset }) => offset < until);
    if (nextOffset >= until) return;
  }
  if (!complete.signal.aborted) throw new Error(`the replay of ${topic.name}-${partition} was interrupted`);
}
