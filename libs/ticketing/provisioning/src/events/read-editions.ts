/** The earlier states of events, which only the records of `shop-changes` have. */
import { gunzipSync } from 'node:zlib';
import { decodeOrNull, type EventEdited, type ShopChange, shopChanges } from '@seatlog/booking';
import { type BookingDatabase, type HallRows, toHall } from '@seatlog/booking-database';
import { batchesUntil, createClient, KafkaClientError, securityFromEnvironment } from '@seatlog/kafka-client';
import type { EventDetails } from '@seatlog/seating-plans';
import type { EventDefinition } from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';

/** For each batch, because the topic can have any length. */
const READ_TIMEOUT_MS = 60_000;

export interface EventEdition extends EventDefinition {
  readonly edition: number;
  /** Tells the event from one with the same id in another database. */
  readonly createdAt: Date;
  readonly revision: number;
}

/** Times are in ISO 8601. */
interface EventRow extends Pick<EventDetails, 'name' | 'venue' | 'currency' | 'test'>, Omit<HallRows, 'seats'> {
  readonly id: string;
  readonly created_at: string;
  readonly revision: number;
  readonly time_zone: string;
  readonly starts_at: string;
  readonly ends_at: string | null;
  readonly sale_starts_at: string | null;
  readonly sale_ends_at: string;
  readonly refundable_until: string;
  readonly max_seats_per_order: number;
  readonly description: string | null;
  readonly organiser: NonNullable<EventDetails['organiser']> | null;
  readonly require_contact: boolean;
}

/** Returns the records of these events from the outbox and the log. Those that the log does not have are missing. */
export async function readEditionRecords(
  database: BookingDatabase,
  brokers: string,
  eventIds: ReadonlySet<string>,
): Promise<EventEdited[]> {
  // The outbox comes first, because its records move to the log.
  const { rows } = await sql<{ payload: ShopChange }>`
    SELECT payload FROM outbox WHERE topic = ${shopChanges.name} AND record_key = ANY(${[...eventIds]}::text[])`.execute(
    database,
  );
  const logged = await readLog(brokers, eventIds).catch((error: unknown) => {
    if (error instanceof KafkaClientError && error.code === 'TOPIC_AUTHORIZATION_FAILED') return [];
    throw error;
  });
  return [...logged, ...rows.map(({ payload }) => payload)].filter((change) => change.type === 'EventEdited');
}

async function readLog(brokers: string, eventIds: ReadonlySet<string>): Promise<ShopChange[]> {
  await using client = createClient({ brokers, ...securityFromEnvironment(), allowAutoTopicCreation: false });
  const topic = shopChanges.name;
  const [described] = await client.admin().describeTopics([topic]);
  const partitions = (described?.partitions ?? []).map(({ partition }) => ({ topic, partition }));
  const ends = (await client.admin().listOffsets(partitions, 'latest')).map((end) => ({
    ...end,
    offset: end.offset ?? 0,
  }));
  await using consumer = client.consumer({ autoOffsetReset: 'earliest' });
  consumer.assign(partitions);
  const stalled = new AbortController();
  using timer = setTimeout(() => stalled.abort(new Error(`Timed out reading ${topic}`)), READ_TIMEOUT_MS);
  const changes: ShopChange[] = [];
  for await (const { records } of batchesUntil(consumer, ends, { signal: stalled.signal })) {
    for (const { keyBytes, valueBytes } of records) {
      if (!eventIds.has(Buffer.from(keyBytes ?? []).toString())) continue;
      const change = decodeOrNull(shopChanges, valueBytes);
      if (change !== null) changes.push(change);
    }
    timer.refresh();
  }
  return changes;
}

/** Joins the records of one event. An edition is left out if one of its parts is missing or corrupt. */
export function toEditions(records: readonly EventEdited[]): EventEdition[] {
  return [...Map.groupBy(records, ({ editedAt, edition }) => `${edition} ${editedAt}`).values()].flatMap((parts) => {
    const data: string[] = [];
    for (const record of parts) data[record.part] = record.data;
    try {
      const rows = JSON.parse(gunzipSync(Buffer.from(data.join(''), 'base64')).toString());
      return toEdition(parts[0]?.edition ?? 0, rows.event, rows.seats);
    } catch {
      return [];
    }
  });
}

function toEdition(edition: number, row: EventRow, seats: HallRows['seats']): EventEdition {
  const { name, venue, currency, test, description, organiser, revision } = row;
  const details = {
    ...{ eventId: row.id, name, venue, currency, test, description, organiser },
    timeZone: row.time_zone,
    startsAt: new Date(row.starts_at),
    endsAt: row.ends_at === null ? null : new Date(row.ends_at),
    saleStartsAt: row.sale_starts_at === null ? null : new Date(row.sale_starts_at),
    saleEndsAt: new Date(row.sale_ends_at),
    refundableUntil: new Date(row.refundable_until),
    maxSeatsPerOrder: row.max_seats_per_order,
    requireContact: row.require_contact,
  };
  const present = seats
    .filter(({ status }) => status !== 'REMOVED')
    .sort((a, b) => (a.ordinal ?? 0) - (b.ordinal ?? 0));
  return { edition, revision, createdAt: new Date(row.created_at), details, hall: toHall({ ...row, seats: present }) };
}
