import { batchesUntil, type ConsumedBatch, type KafkaClient } from '@seatlog/kafka-client';

const READ_TIMEOUT_MS = 300_000;

/** Returns the high watermarks by partition. Waits until every partition has a leader. */
export async function readEndOffsets(client: KafkaClient, topic: string): Promise<readonly number[]> {
  const [description] = await client.admin().describeTopics([topic]);
  const partitions = (description?.partitions ?? []).map((_, partition) => ({ topic, partition }));
  return (await client.admin().listOffsets(partitions, 'latest')).map(({ offset }) => offset ?? 0);
}

/** Reads the committed records up to the end offsets. Rejects if that is not possible, as after retention. */
export async function readToEnd(
  client: KafkaClient,
  topic: string,
  endOffsets: readonly number[],
  onBatch: (batch: ConsumedBatch) => void,
  startOffsets: readonly number[] = [],
): Promise<void> {
  const startOf = (partition: number): number => startOffsets[partition] ?? 0;
  const ends = endOffsets
    .map((offset, partition) => ({ topic, partition, offset }))
    .filter(({ partition, offset }) => offset > startOf(partition));
  if (ends.length === 0) return;
  await using consumer = client.consumer({
    isolationLevel: 'read_committed',
    autoOffsetReset: 'none',
    maxPollRecords: 5000,
    fetchMaxWaitMs: 10,
  });
  consumer.assign(ends.map(({ partition }) => ({ topic, partition, offset: startOf(partition) })));
  const late = new AbortController();
  using _deadline = setTimeout(() => late.abort(new Error(`${topic} could not be read completely`)), READ_TIMEOUT_MS);
  for await (const batch of batchesUntil(consumer, ends, { signal: late.signal })) onBatch(batch);
}
