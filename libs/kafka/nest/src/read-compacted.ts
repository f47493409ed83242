import type { AnyTopic, KafkaClient } from '@seatlog/kafka-client';
import { clearInterval, setInterval } from '@seatlog/runtime/real-time';

const END_CHECK_INTERVAL_MS = 10;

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
  const complete = new AbortController();
  // Not in the loop, because it gets no batch for the markers and aborted records at the end of a partition.
  const timer = setInterval(() => {
    const positions = new Map(consumer.lag().map(({ partition, position }) => [partition, position]));
    if (ends.every(({ partition, offset }) => (positions.get(partition) ?? 0) >= (offset ?? 0))) complete.abort();
  }, END_CHECK_INTERVAL_MS);
  const values = new Map<string, ValueOf<T>>();
  try {
    for await (const { records } of consumer.batches({ signal: AbortSignal.any([signal, complete.signal]) })) {
      for (const { keyBytes, valueBytes } of records) {
        const key = Buffer.from(keyBytes ?? []).toString();
        if (valueBytes === null) values.delete(key);
        else values.set(key, topic.value.decode(valueBytes) as ValueOf<T>);
      }
    }
  } finally {
    clearInterval(timer);
  }
  signal.throwIfAborted();
  if (!complete.signal.aborted) throw new Error(`the client was closed before the end of ${topic.name}`);
  return values;
}
