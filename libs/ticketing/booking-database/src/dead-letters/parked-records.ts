/**
 * Records that can never be processed. In `reservation-events`, later records with the same key are parked
 * too, so that a replay preserves the order.
 */
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';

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
  const records = failures.map(({ record }) => record);
  // A message can quote the record, and PostgreSQL refuses a text with this character.
  const messages = failures.map(({ message }) => message.slice(0, MAX_MESSAGE_LENGTH).replaceAll('\0', ' '));
  // Two groups read payment-events. Both insert in the same order, so that they cannot deadlock.
  await sql`
    INSERT INTO parked_records (topic, partition, record_offset, record_key, record_value, code, message, attempts)
    SELECT * FROM unnest(
      ${records.map(({ topic }) => topic)}::text[],
      ${records.map(({ partition }) => partition)}::integer[],
      ${records.map(({ offset }) => offset)}::bigint[],
      ${records.map(({ keyBytes }) => keyBytes?.subarray(0, MAX_KEY_BYTES) ?? null)}::bytea[],
      ${records.map(({ valueBytes }) => valueBytes)}::bytea[],
      ${failures.map(({ code }) => code)}::text[],
      ${messages}::text[],
      ${failures.map(({ attempts }) => attempts)}::integer[]
    ) ORDER BY 1, 2, 3 ON CONFLICT (topic, partition, record_offset) DO NOTHING`.execute(database);
}

/** Returns the key in the format that `parkedKeys` uses. */
export function parkedKeyOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('base64');
}

/** The sorting makes the planner use the index, which has no resolved records. */
export async function hasParkedRecords(database: BookingDatabase, topic: string): Promise<boolean> {
  const { rows } = await sql`
    SELECT FROM parked_records WHERE topic = ${topic} AND replayed_at IS NULL ORDER BY record_key LIMIT 1`.execute(
    database,
  );
  return rows.length > 0;
}

export async function isAnyKeyParked(
  database: BookingDatabase,
  topic: string,
  keys: readonly Uint8Array[],
): Promise<boolean> {
  const { rows } = await sql`
    SELECT FROM parked_records
    WHERE topic = ${topic} AND replayed_at IS NULL AND record_key = ANY(${keys}::bytea[]) LIMIT 1`.execute(database);
  return rows.length > 0;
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
