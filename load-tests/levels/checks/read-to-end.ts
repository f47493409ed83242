import type { ConsumedBatch, KafkaClient } from '@seatlog/kafka-client';

const READ_TIMEOUT_MS = 300_000;
const END_CHECK_INTERVAL_MS = 20;

/** Returns the high watermarks by partition. Waits until every partition has a leader. */
export async function readEndOffsets(client: KafkaClient, topic: string): Promise<readonly number[]> {
  const [description] = await client.admin().describeTopics([topic]);
  const partitions = (description?.partitions ?? []).map((_, partition) => ({ topic, partition }));
  return (await client.admin().listOffsets(partitions, 'latest')).map(({ offset }) => offset ?? 0);
}

/** Reads the committed records from offset 0 to the end offsets. Rejects if that is not possible, as after retention. */
export async function readToEnd(
  client: KafkaClient,
  topic: string,
  endOffsets: readonly number[],
  onBatch: (batch: ConsumedBatch) => void,
): Promise<void> {
  const unread = new Map(endOffsets.entries().filter(([, offset]) => offset > 0));
  if (unread.size === 0) return;
  await using consumer = client.consumer({
    isolationLevel: 'read_committed',
    autoOffsetReset: 'none',
    maxPollRecords: 5000,
    fetchMaxWaitMs: 10,
  });
  consumer.assign([...unread.keys()].map((partition) => ({ topic, partition, offset: 0 })));
  const complete = new AbortController();
  // Markers and aborted records advance the position without a batch.
  using _timer = setInterval(() => {
    for (const { partition, position } of consumer.lag()) {
      if ((position ?? 0) >= (unread.get(partition) ?? 0)) unread.delete(partition);
    }
    if (unread.size === 0) complete.abort();
  }, END_CHECK_INTERVAL_MS);
  using _deadline = setTimeout(() => complete.abort(), READ_TIMEOUT_MS);
  for await (const batch of consumer.batches({ signal: complete.signal })) onBatch(batch);
  if (unread.size > 0) throw new Error(`partitions ${[...unread.keys()].join(', ')} could not be read completely`);
}
