/** Reads the topic of the orders as the workers' group sees it. */
import { decodeOrNull, reservationEvents } from '@seatlog/booking';
import { type Admin, batchesUntil, type KafkaClient, type PartitionDescription } from '@seatlog/kafka-client';

export const WORKER_GROUP = 'db-writer';
export const REQUEST_OPTIONS = { timeoutMs: 3000 };
const READ_TIMEOUT_MS = 10_000;
const topic = reservationEvents.name;

/** Records that the workers have not committed. */
export interface UnreadRange {
  readonly partition: number;
  readonly from: number;
  /** The high watermark. */
  readonly to: number;
}

export interface UnreadLog {
  /** One for each partition, in their order. */
  readonly ranges: readonly UnreadRange[];
  /** Ids of the brokers that are in the ISR of any partition. */
  readonly inSync: readonly number[];
}

export async function describePartitions(
  admin: Admin,
  options = REQUEST_OPTIONS,
): Promise<readonly PartitionDescription[]> {
  return (await admin.describeTopics([topic], options))[0]?.partitions ?? [];
}

export async function readUnread(admin: Admin): Promise<UnreadLog> {
  const described = await describePartitions(admin);
  const partitions = described.map((_, partition) => ({ topic, partition }));
  const [ends, committed] = await Promise.all([
    admin.listOffsets(partitions, 'latest', REQUEST_OPTIONS),
    admin.fetchOffsets(WORKER_GROUP, { partitions, ...REQUEST_OPTIONS }),
  ]);
  const committedOf = new Map(committed.map(({ partition, offset }) => [partition, offset]));
  const ranges = ends.map(({ partition, offset: end }) => {
    const to = end ?? 0;
    return { partition, from: Math.min(to, committedOf.get(partition) ?? 0), to };
  });
  return { ranges, inSync: described.flatMap(({ isr }) => isr) };
}

/** Returns the orders that have a record in the ranges. */
export async function readOrderIds(kafka: KafkaClient, ranges: readonly UnreadRange[]): Promise<readonly string[]> {
  const unread = ranges.filter(({ from, to }) => from < to);
  const ends = unread.map(({ partition, to }) => ({ topic, partition, offset: to }));
  await using consumer = kafka.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(unread.map(({ partition, from }) => ({ topic, partition, offset: from })));
  const orderIds: string[] = [];
  for await (const { records } of batchesUntil(consumer, ends, { signal: AbortSignal.timeout(READ_TIMEOUT_MS) }))
    orderIds.push(...records.flatMap(({ valueBytes }) => decodeOrNull(reservationEvents, valueBytes)?.orderId ?? []));
  return orderIds;
}
