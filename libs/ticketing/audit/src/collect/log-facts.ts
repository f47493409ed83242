import {
  NewerRecordError,
  type PaymentEntry,
  refundEvents,
  reservationDeadLetters,
  reservationEvents,
  simulatedPayments,
  waitingRoom,
} from '@seatlog/booking';
import type { Admin, Codec, ConsumedRecord, KafkaClient } from '@seatlog/kafka-client';
import { CommandError } from '@seatlog/runtime';
import { attemptOf } from '@seatlog/payments';
import { listPartitions } from '@seatlog/recovery';
import type { Logged, LogFacts } from '../facts.ts';
import { type OffsetRange, type RawRecord, readRanges } from './read-ranges.ts';
import { uncheckedEventId } from './scope-records.ts';
import type { Scope } from './scopes.ts';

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
  const rangesOf = async (topic: string, since: number): Promise<readonly OffsetRange[]> => {
    const ranges = topic === reservationEvents.name ? offsetRanges : await fetchOffsetRanges(admin, topic);
    if (ranges.some(({ first }) => first > 0)) truncatedTopics.add(topic);
    return since > 0 ? skipUntil(admin, topic, ranges, since) : ranges;
  };
  const eventIds = new Set(scope?.eventIds);
  const isOfOtherEvent = (record: RawRecord): boolean => {
    const eventId = uncheckedEventId(record);
    return eventId !== null && !eventIds.has(eventId);
  };
  const readValues = async <V>(
    { name, value: codec }: { readonly name: string; readonly value: Codec<never, V> },
    isWanted: (value: V) => boolean,
  ): Promise<readonly Logged<V>[]> => {
    const ranges = await rangesOf(name, scope?.since ?? 0);
    const namesEvents = name !== simulatedPayments.name;
    const sorted = scope?.records?.read(client, { name, ranges, namesEvents }, scope.eventIds);
    const mayHaveOthers = scope !== undefined && sorted === undefined && namesEvents;
    return selectAll(sorted ?? readRanges(client, name, ranges), (record: RawRecord) => {
      const value = mayHaveOthers && isOfOtherEvent(record) ? undefined : decodeValue(record, codec, resolved);
      return value !== undefined && (scope === undefined || isWanted(value)) ? value : undefined;
    });
  };
  const isOfEvents = ({ eventId }: { readonly eventId: string }): boolean => eventIds.has(eventId);
  const deadLetters = reservationDeadLetters.name;
  return {
    reservationEvents: await readValues(reservationEvents, isOfEvents),
    refundEvents: await readValues(refundEvents, isOfEvents),
    payments: await readValues(simulatedPayments, paymentFilter(eventIds, scope?.references ?? [])),
    waitingRoom: await readValues(waitingRoom, isOfEvents),
    deadLetters: await selectAll(readRanges(client, deadLetters, await rangesOf(deadLetters, 0)), originOf),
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

/** Returns undefined for a foreign record. If a service has parked it, that is reported separately. */
function decodeValue<V>(record: RawRecord, codec: Codec<never, V>, resolved: ReadonlySet<string>): V | undefined {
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

/** `select` returns undefined for a record that is not needed. */
async function selectAll<R extends RawRecord, V>(
  batches: AsyncIterable<readonly R[]>,
  select: (record: R) => V | undefined,
): Promise<readonly Logged<V>[]> {
  const records: Logged<V>[] = [];
  for await (const batch of batches) {
    for (const record of batch) {
      const { partition, offset, timestamp } = record;
      const value = select(record);
      if (value !== undefined) records.push({ partition, offset, timestamp, value });
    }
  }
  return records;
}
