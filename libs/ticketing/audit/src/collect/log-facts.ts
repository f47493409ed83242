import {
  NewerRecordError,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  simulatedPayments,
  waitingRoom,
} from '@seatlog/booking';
import type { Admin, Codec, KafkaClient } from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/local-stack';
import type { Logged, LogFacts } from '../facts.ts';

/** A log of this size is read in seconds, so after this time the broker is unresponsive. */
const READ_DEADLINE_MS = 60_000;

interface OffsetRange {
  readonly partition: number;
  readonly first: number;
  readonly end: number;
}

export async function collectLog(client: KafkaClient): Promise<LogFacts> {
  const admin = client.admin();
  try {
    const offsetRanges = await fetchOffsetRanges(admin, reservationEvents.name);
    const truncatedTopics = new Set<string>();
    const read = async (topic: string): Promise<readonly Logged<Uint8Array | null>[]> => {
      const ranges = topic === reservationEvents.name ? offsetRanges : await fetchOffsetRanges(admin, topic);
      if (ranges.some(({ first }) => first > 0)) truncatedTopics.add(topic);
      return readAll(client, topic, ranges);
    };
    const readValues = async <V>({ name, value }: { readonly name: string; readonly value: Codec<never, V> }) =>
      decodeValues(name, await read(name), value);
    return {
      reservationEvents: await readValues(reservationEvents),
      refundEvents: await readValues(refundEvents),
      payments: await readValues(simulatedPayments),
      waitingRoom: await readValues(waitingRoom),
      deadLetters: await read(reservationDeadLetters.name),
      firstOffsets: new Map(offsetRanges.map(({ partition, first }) => [partition, first] as const)),
      truncatedTopics,
    };
  } finally {
    await admin.close();
  }
}

/**
 * Omits records that cannot be decoded. The worker sends them to the dead-letter topic, which is reported separately.
 */
function decodeValues<V>(
  topic: string,
  records: readonly Logged<Uint8Array | null>[],
  codec: Codec<never, V>,
): readonly Logged<V>[] {
  return records.flatMap(({ partition, offset, value }) => {
    try {
      return [{ partition, offset, value: codec.decode(value) }];
    } catch (error) {
      if (error instanceof NewerRecordError) {
        throw new CommandError(`Cannot read ${topic}-${partition} at offset ${offset}: ${error.message}`);
      }
      return [];
    }
  });
}

export async function fetchOffsetRanges(admin: Admin, topic: string): Promise<readonly OffsetRange[]> {
  const [description] = await admin.describeTopics([topic]);
  const partitions = (description?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
  const [first, end] = await Promise.all([
    admin.listOffsets(partitions, 'earliest'),
    admin.listOffsets(partitions, 'latest'),
  ]);
  const offsetIn = (offsets: typeof first, partition: number): number =>
    offsets.find((one) => one.partition === partition)?.offset ?? 0;
  return partitions.map(({ partition }) => ({
    partition,
    first: offsetIn(first, partition),
    end: offsetIn(end, partition),
  }));
}

async function readAll(
  client: KafkaClient,
  topic: string,
  offsetRanges: readonly OffsetRange[],
): Promise<readonly Logged<Uint8Array | null>[]> {
  const remaining = new Map(
    offsetRanges.filter(({ first, end }) => end > first).map(({ partition, end }) => [partition, end] as const),
  );
  const records: Logged<Uint8Array | null>[] = [];
  if (remaining.size === 0) return records;
  const consumer = client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(
    offsetRanges
      .filter(({ partition }) => remaining.has(partition))
      .map(({ partition, first }) => ({ topic, partition, offset: first })),
  );
  const timeout = AbortSignal.timeout(READ_DEADLINE_MS);
  try {
    for await (const batch of consumer.batches({ signal: timeout })) {
      const end = remaining.get(batch.partition) ?? 0;
      for (const { partition, offset, value } of batch.records) {
        if (offset < end) records.push({ partition, offset, value });
      }
      if (batch.nextOffset >= end) remaining.delete(batch.partition);
      if (remaining.size === 0) return records;
    }
  } finally {
    await consumer.close();
  }
  const unfinished = [...remaining.keys()].join(', ');
  throw new Error(`Timed out after ${READ_DEADLINE_MS} ms reading ${topic}; unfinished partitions: ${unfinished}`);
}
