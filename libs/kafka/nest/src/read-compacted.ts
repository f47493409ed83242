import { type AnyTopic, batchesUntil, type KafkaClient } from '@seatlog/kafka-client';

type ValueOf<T extends AnyTopic> = NonNullable<ReturnType<T['value']['decode']>>;

export interface ReadCompactedOptions {
  /** Default: all partitions. */
  readonly partitions?: readonly number[];
  /** If it aborts, the call rejects with its reason. */
  readonly signal: AbortSignal;
}

/**
 * Returns the last committed value of each key, without deleted keys. Keys are read as UTF-8. The call waits for the
 * transactions that are open when it begins, so the result contains everything that was committed before.
 */
export async function readCompacted<T extends AnyTopic>(
  client: KafkaClient,
  topic: T,
  { partitions, signal }: ReadCompactedOptions,
): Promise<Map<string, ValueOf<T>>> {
  const admin = client.admin();
  const numbers =
    partitions ??
    (await admin.describeTopics([topic.name], { signal })).flatMap((found) =>
      found.partitions.map(({ partition }) => partition),
    );
  const assignment = numbers.map((partition) => ({ topic: topic.name, partition }));
  const ends = await admin.listOffsets(assignment, 'latest', { signal });
  await using consumer = client.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' });
  consumer.assign(assignment);
  const values = new Map<string, ValueOf<T>>();
  for await (const { records } of batchesUntil(consumer, ends, { signal })) {
    for (const { keyBytes, valueBytes } of records) {
      const key = Buffer.from(keyBytes ?? []).toString();
      if (valueBytes === null) values.delete(key);
      else values.set(key, topic.value.decode(valueBytes) as ValueOf<T>);
    }
  }
  return values;
}
