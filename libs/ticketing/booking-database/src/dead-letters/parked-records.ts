/**
 * Records that can never be processed. In `reservation-events`, later records with the same key are parked
 * too, so that a replay preserves the order.
 */
import { type SelectQueryBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { rowsOf } from '../connection/rows-of.ts';
import type { BookingSchema } from '../schema.ts';

export interface RecordToPark {
  readonly record: {
    readonly topic: string;
    readonly partition: number;
    readonly offset: number;
    readonly keyBytes: Uint8Array | null;
    readonly valueBytes: Uint8Array | null;
  };
  /** Stable error code. */
  readonly code: string;
  readonly message: string;
  /** Number of attempts to process the record. */
  readonly attempts: number;
}

const MAX_MESSAGE_LENGTH = 2000;
/** The index refuses keys of a few kilobytes. No key of the shop is nearly this long. */
const MAX_KEY_BYTES = 1000;

/** Skips the records that are already parked. */
export async function parkRecords(database: BookingDatabase, failures: readonly RecordToPark[]): Promise<void> {
  const rows = rowsOf(failures, {
    topic: ['text', ({ record }) => record.topic],
    partition: ['integer', ({ record }) => record.partition],
    record_offset: ['bigint', ({ record }) => record.offset],
    record_key: ['bytea', ({ record }) => record.keyBytes?.subarray(0, MAX_KEY_BYTES) ?? null],
    record_value: ['bytea', ({ record }) => record.valueBytes],
    code: ['text', ({ code }) => code],
    // A message can quote the record, and PostgreSQL refuses a text with this character.
    message: ['text', ({ message }) => message.slice(0, MAX_MESSAGE_LENGTH).replaceAll('\0', ' ')],
    attempts: ['integer', ({ attempts }) => attempts],
  });
  // Two groups read payment-events. Both insert in the same order, so that they cannot deadlock.
  const sorted = database
    .selectFrom(rows.as('new'))
    .selectAll()
    .orderBy('topic')
    .orderBy('partition')
    .orderBy('record_offset');
  await database
    .insertInto('parked_records')
    .columns(rows.columns)
    .expression(sorted)
    .onConflict((conflict) => conflict.columns(['topic', 'partition', 'record_offset']).doNothing())
    .execute();
}

/** Returns the key in the format that `parkedKeys` uses. */
export function parkedKeyOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('base64');
}

function anyUnresolved(
  database: BookingDatabase,
  topic: string,
): SelectQueryBuilder<BookingSchema, 'parked_records', object> {
  return database
    .selectFrom('parked_records')
    .select('topic')
    .where('topic', '=', topic)
    .where('replayed_at', 'is', null)
    .limit(sql.lit(1));
}

/** The sorting makes the planner use the index, which has no resolved records. */
export async function hasParkedRecords(database: BookingDatabase, topic: string): Promise<boolean> {
  return (await anyUnresolved(database, topic).orderBy('record_key').executeTakeFirst()) !== undefined;
}

export async function isAnyKeyParked(
  database: BookingDatabase,
  topic: string,
  keys: readonly Uint8Array[],
): Promise<boolean> {
  const query = anyUnresolved(database, topic).where('record_key', '=', anyOf(keys.map((key) => Buffer.from(key))));
  return (await query.executeTakeFirst()) !== undefined;
}

/**
 * Returns the parked keys that can keep seats from being sold, which all begin with the id of an event. Foreign records
 * can have any number of other keys.
 */
export async function parkedKeys(database: BookingDatabase, topic: string): Promise<ReadonlySet<string>> {
  if (!(await hasParkedRecords(database, topic))) return new Set();
  // In the id of a seat or a section, a colon follows the event. The semicolon is the next byte.
  const { rows } = await sql<{ key: Buffer }>`
    SELECT key FROM events CROSS JOIN LATERAL (
      SELECT DISTINCT record_key AS key FROM parked_records WHERE topic = ${topic} AND replayed_at IS NULL
        AND record_key >= convert_to(events.id, 'UTF8') AND record_key < convert_to(events.id || ';', 'UTF8')
    ) AS parked`.execute(database);
  return new Set(rows.map(({ key }) => parkedKeyOf(key)));
}
