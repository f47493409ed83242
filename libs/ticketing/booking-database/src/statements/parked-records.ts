/**
 * Records that can never be processed. In `reservation-events`, later records with the same key are parked
 * too, so that a replay preserves the order.
 */
import { compileOnce } from '../compile-once.ts';
import type { BookingDatabase } from '../database.ts';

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

/** Returns false if the record was already parked. */
export async function parkRecord(database: BookingDatabase, parked: RecordToPark): Promise<boolean> {
  const { topic, partition, offset, keyBytes, valueBytes } = parked.record;
  const inserted = await database
    .insertInto('parked_records')
    .values({
      topic,
      partition,
      record_offset: offset,
      record_key: keyBytes === null ? null : Buffer.from(keyBytes.subarray(0, MAX_KEY_BYTES)),
      record_value: valueBytes === null ? null : Buffer.from(valueBytes),
      code: parked.code,
      // The message can quote the record, and PostgreSQL refuses a text with this character.
      message: parked.message.slice(0, MAX_MESSAGE_LENGTH).replaceAll('\0', ' '),
      attempts: parked.attempts,
    })
    .onConflict((conflict) => conflict.columns(['topic', 'partition', 'record_offset']).doNothing())
    .executeTakeFirst();
  return inserted.numInsertedOrUpdatedRows === 1n;
}

/** Returns the key in the format that `parkedKeys` uses. */
export function parkedKeyOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.byteLength).toString('base64');
}

const selectKeys = compileOnce((database, topic: string) =>
  database
    .selectFrom('parked_records')
    .select('record_key')
    .distinct()
    .where('topic', '=', topic)
    .where('replayed_at', 'is', null)
    .where('record_key', 'is not', null),
);

/** Returns the keys of records that have not been replayed yet. */
export async function parkedKeys(database: BookingDatabase, topic: string): Promise<ReadonlySet<string>> {
  const { rows } = await database.executeQuery(selectKeys(database, topic));
  return new Set(rows.flatMap((row) => (row.record_key === null ? [] : [parkedKeyOf(row.record_key)])));
}
