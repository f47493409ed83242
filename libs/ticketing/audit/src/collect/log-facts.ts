import {
  NewerRecordError,
  type PaymentEntry,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  simulatedPayments,
  waitingRoom,
} from '@seatlog/booking';
import {
  type Admin,
  batchesUntil,
  type Codec,
  type ConsumedRecord,
  type KafkaClient,
  string,
} from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/runtime';
import { attemptOf } from '@seatlog/payments';
import { listPartitions } from '@seatlog/recovery';
import type { Logged, LogFacts } from '../facts.ts';
import type { Scope } from './scopes.ts';

/** For each batch, because a topic can have any length. */
const READ_TIMEOUT_MS = 60_000;

interface OffsetRange {
  readonly partition: number;
  readonly first: number;
  readonly end: number;
}

export interface LogScope extends Scope {
  /** Of the payments that the database knows. Most entries of the ledger name only their payment. */
  readonly references: readonly string[];
}

/** `resolved` has the ids of the dead letters that an operator has replayed or discarded. */
export async function collectLog(
  client: KafkaClient,
  scope?: LogScope,
  resolved: ReadonlySet<string> = new Set(),
): Promise<LogFacts> {
  await using admin = client.admin();
  const offsetRanges = await fetchOffsetRanges(admin, reservationEvents.name);
  const truncatedTopics = new Set<string>();
  const read = async <V>(topic: string, since: number, select: Select<V>): Promise<readonly Logged<V>[]> => {
    const ranges = topic === reservationEvents.name ? offsetRanges : await fetchOffsetRanges(admin, topic);
    if (ranges.some(({ first }) => first > 0)) truncatedTopics.add(topic);
    return readAll(client, topic, since > 0 ? await skipUntil(admin, topic, ranges, since) : ranges, select);
  };
  const readValues = <V>(
    { name, value: codec }: { readonly name: string; readonly value: Codec<never, V> },
    isWanted: (value: V) => boolean,
    mayBeWanted: (record: ConsumedRecord) => boolean = () => true,
  ) =>
    read(name, scope?.since ?? 0, (record) => {
      if (scope !== undefined && !mayBeWanted(record)) return undefined;
      const value = decodeValue(record, codec, resolved);
      return value !== undefined && (scope === undefined || isWanted(value)) ? value : undefined;
    });
  const eventIds = new Set(scope?.eventIds);
  const isOfEvents = ({ eventId }: { readonly eventId: string }): boolean => eventIds.has(eventId);
  const mayBeOfEvents = (record: ConsumedRecord): boolean => {
    const eventId = uncheckedEventId(record);
    return typeof eventId !== 'string' || eventIds.has(eventId);
  };
  return {
    reservationEvents: await readValues(reservationEvents, isOfEvents, mayBeOfEvents),
    refundEvents: await readValues(refundEvents, isOfEvents, mayBeOfEvents),
    payments: await readValues(simulatedPayments, paymentFilter(eventIds, scope?.references ?? [])),
    waitingRoom: await readValues(waitingRoom, isOfEvents, mayBeOfEvents),
    deadLetters: await read(reservationDeadLetters.name, 0, originOf),
    firstOffsets: new Map(offsetRanges.map(({ partition, first }) => [partition, first] as const)),
    truncatedTopics,
  };
}

/** The first two releases wrote authorizations without their event. Those and the cancellations are kept in any case. */
function paymentFilter(eventIds: ReadonlySet<string>, references: readonly string[]): (entry: PaymentEntry) => boolean {
  const attemptIds = new Set(references.map((reference) => attemptOf({ reference })));
  return (entry) => {
    if (entry.type !== 'authorized') return entry.type === 'voided' || attemptIds.has(entry.attemptId);
    if (entry.eventId !== undefined && eventIds.has(entry.eventId)) attemptIds.add(entry.attemptId);
    return entry.eventId === undefined || attemptIds.has(entry.attemptId);
  };
}

/** Returns undefined for a record that is not needed. */
type Select<V> = (record: ConsumedRecord) => V | undefined;

/** Most records belong to other scopes, and checking a record costs several times as much as parsing it. */
function uncheckedEventId({ valueBytes }: ConsumedRecord): unknown {
  try {
    return (JSON.parse(string.decode(valueBytes)) as { readonly eventId?: unknown }).eventId;
  } catch {
    return undefined;
  }
}

/** Returns undefined for a foreign record. If a service has parked it, that is reported separately. */
function decodeValue<V>(record: ConsumedRecord, codec: Codec<never, V>, resolved: ReadonlySet<string>): V | undefined {
  try {
    return codec.decode(record.valueBytes);
  } catch (error) {
    const { topic, partition, offset } = record;
    if (!(error instanceof NewerRecordError) || resolved.has(`${topic}-${partition}@${offset}`)) return undefined;
    throw new CommandError(`Cannot read ${topic}-${partition} at offset ${offset}: ${error.message}`);
  }
}

/** Returns the id of the record of which a dead letter is the copy, or undefined if no worker has written it. */
function originOf({ headers }: ConsumedRecord): string | undefined {
  const [partition, offset] = ['dlq.partition', 'dlq.offset'].map((name) =>
    Buffer.from(headers.findLast(({ key }) => key === name)?.value ?? []).toString(),
  );
  return partition && offset ? `${reservationEvents.name}-${partition}@${offset}` : undefined;
}

async function skipUntil(
  admin: Admin,
  topic: string,
  ranges: readonly OffsetRange[],
  time: number,
): Promise<readonly OffsetRange[]> {
  const starts = await admin.listOffsets(
    ranges.map(({ partition }) => ({ topic, partition })),
    time,
  );
  return ranges.map(({ partition, first, end }) => {
    const start = starts.find((one) => one.partition === partition)?.offset ?? -1;
    return { partition, first: start < 0 ? end : Math.max(first, start), end };
  });
}

export async function fetchOffsetRanges(admin: Admin, topic: string): Promise<readonly OffsetRange[]> {
  const partitions = await listPartitions(admin, [topic]);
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

async function readAll<V>(
  client: KafkaClient,
  topic: string,
  offsetRanges: readonly OffsetRange[],
  select: Select<V>,
): Promise<readonly Logged<V>[]> {
  const ranges = offsetRanges.filter(({ first, end }) => end > first);
  const ends = ranges.map(({ partition, end }) => ({ topic, partition, offset: end }));
  await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(ranges.map(({ partition, first }) => ({ topic, partition, offset: first })));
  const stalled = new AbortController();
  const giveUp = (): void => stalled.abort(new Error(`Timed out after ${READ_TIMEOUT_MS} ms reading ${topic}`));
  using timer = setTimeout(giveUp, READ_TIMEOUT_MS);
  const records: Logged<V>[] = [];
  for await (const batch of batchesUntil(consumer, ends, { signal: stalled.signal })) {
    const end = ranges.find(({ partition }) => partition === batch.partition)?.end ?? 0;
    for (const record of batch.records) {
      const { partition, offset, timestamp } = record;
      const value = offset < end ? select(record) : undefined;
      if (value !== undefined) records.push({ partition, offset, timestamp, value });
    }
    timer.refresh();
  }
  return records;
}
