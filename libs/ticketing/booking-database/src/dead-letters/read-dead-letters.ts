/** Reads the parked records that are not resolved yet. Anyone may write to a topic, so there can be millions. */
import {
  decodeOrNull,
  NewerRecordError,
  paymentEvents,
  refundEvents,
  type ReservationEvent,
  reservationEvents,
  shopChanges,
} from '@seatlog/booking';
import { type RawBuilder, type Selectable, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { probeEach, requestedIds } from '../connection/rows-of.ts';
import type { BookingSchema } from '../schema.ts';

/** The topics whose consumers park records. */
const TOPICS = [reservationEvents, refundEvents, paymentEvents, shopChanges];
/** Stands for a missing or an empty key. */
export const NO_KEY = '-';
const MAX_PAGE_LENGTH = 1000;
/** A page ends with the value that exceeds this. */
const MAX_PAGE_BYTES = 4_000_000;

type Row = Selectable<BookingSchema['parked_records']>;

export interface DeadLetter {
  readonly id: number;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** `-` if the record has none. */
  readonly key: string;
  readonly code: string;
  readonly message: string;
  readonly attempts: number;
  readonly value: Buffer | null;
  readonly parkedAt: Date;
  /** null if the record cannot be decoded. */
  readonly type: string | null;
  /** null unless it is a valid record of `reservation-events`. */
  readonly event: ReservationEvent | null;
  /** It cannot be decoded, and is neither a record of a newer release nor a damaged order. */
  readonly isForeign: boolean;
}

export interface DeadLetterFilter {
  readonly topic?: string | undefined;
  readonly key?: string;
}

export interface DeadLettersOfKey {
  readonly key: string;
  readonly count: number;
  /** The first ones, in log order. */
  readonly letters: readonly DeadLetter[];
}

const logOrder = sql`topic, partition, record_offset`;
const shownKey = sql`coalesce(nullif(record_key, ''), ${sql.lit(NO_KEY)})`;

/** Yields the dead letters in log order. */
export async function* readDeadLetterPages(
  database: BookingDatabase,
  { topic, key }: DeadLetterFilter = {},
): AsyncGenerator<readonly DeadLetter[]> {
  const hasTopic = topic === undefined ? sql`true` : sql`topic = ${topic}`;
  // The ids are sorted once. The planner knows nothing of a recent flood, so it would sort all rows again for each page.
  const { rows: found } = await sql<{ ids: number[] | null; sizes: number[] | null }>`
    SELECT json_agg(id ORDER BY ${logOrder}) AS ids, json_agg(coalesce(length(record_value), 0) ORDER BY ${logOrder}) AS sizes
    FROM parked_records WHERE replayed_at IS NULL AND ${hasTopic} AND ${mayHaveKey(key)}`.execute(database);
  for (const ids of inPages(found[0]?.ids ?? [], found[0]?.sizes ?? [])) {
    const rows = await database
      .selectFrom(requestedIds(ids, 'bigint'))
      .crossJoinLateral((eb) =>
        probeEach(eb.selectFrom('parked_records').selectAll().whereRef('id', '=', 'requested.id')).as('parked'),
      )
      .selectAll('parked')
      .where('replayed_at', 'is', null)
      .orderBy(logOrder)
      .execute();
    yield rows.filter((row) => key === undefined || keyOf(row) === key).map(toDeadLetter);
  }
}

function* inPages(ids: readonly number[], sizes: readonly number[]): Generator<readonly number[]> {
  let start = 0;
  let bytes = 0;
  for (const [index, size] of sizes.entries()) {
    const end = index + 1;
    bytes += size;
    if (end < ids.length && end - start < MAX_PAGE_LENGTH && bytes < MAX_PAGE_BYTES) continue;
    yield ids.slice(start, end);
    start = end;
    bytes = 0;
  }
}

/** A key that is not UTF-8 is shown with replacement characters, so its bytes are unknown. */
function mayHaveKey(key: string | undefined): RawBuilder<unknown> {
  if (key === undefined || key.includes('\ufffd')) return sql`true`;
  return sql`${key === NO_KEY ? shownKey : sql`record_key`} = ${Buffer.from(key)}`;
}

export async function readDeadLetters(database: BookingDatabase, filter?: DeadLetterFilter): Promise<DeadLetter[]> {
  return (await Array.fromAsync(readDeadLetterPages(database, filter))).flat();
}

/**
 * Counts the dead letters and their keys, and returns the first keys. Those with a record that the shop could decode
 * come first, so that foreign records do not hide an order.
 */
export async function summarizeDeadLetters(
  database: BookingDatabase,
  { maxKeys, maxPerKey }: { readonly maxKeys: number; readonly maxPerKey: number },
): Promise<{ readonly count: number; readonly keyCount: number; readonly keys: readonly DeadLettersOfKey[] }> {
  const { rows } = await sql<Row & { ofKey: number; total: number; keyCount: number }>`
    WITH keys AS (
      SELECT ${shownKey} AS key, count(*) AS "ofKey", min(id) AS first_id, bool_and(code = 'DECODE_FAILED') AS is_undecodable,
             sum(count(*)) OVER ()::bigint AS total, count(*) OVER () AS "keyCount"
      FROM parked_records WHERE replayed_at IS NULL GROUP BY 1 ORDER BY is_undecodable, first_id LIMIT ${maxKeys}
    )
    SELECT * FROM (
      SELECT *, row_number() OVER (PARTITION BY key ORDER BY ${logOrder}) AS number
      FROM parked_records JOIN keys ON key = ${shownKey} WHERE replayed_at IS NULL
    ) AS letters WHERE number <= ${maxPerKey} ORDER BY is_undecodable, first_id, number`.execute(database);
  const keys = [...Map.groupBy(rows, keyOf)].map(([key, ofKey]) => ({
    key,
    count: ofKey[0]?.ofKey ?? 0,
    letters: ofKey.map(toDeadLetter),
  }));
  return { count: rows[0]?.total ?? 0, keyCount: rows[0]?.keyCount ?? 0, keys };
}

function keyOf(row: Row): string {
  return row.record_key?.toString() || NO_KEY;
}

function toDeadLetter(row: Row): DeadLetter {
  const { id, topic, partition, code, message, attempts, record_offset: offset, record_value: value } = row;
  const { type, isForeign } = classify(topic, value);
  const event = type !== null && topic === reservationEvents.name ? decodeOrNull(reservationEvents, value) : null;
  return {
    id,
    topic,
    partition,
    offset,
    key: keyOf(row),
    code,
    message,
    attempts,
    value,
    parkedAt: row.parked_at,
    type,
    event,
    isForeign,
  };
}

function classify(topic: string, value: Buffer | null): Pick<DeadLetter, 'type' | 'isForeign'> {
  const has = (text: string): boolean => value?.includes(`"${text}"`) === true;
  // Somebody may have paid for a damaged order, so an operator must look at it.
  const mayBeOrder = topic === reservationEvents.name && has('ReservationCreated') && has('paymentReference');
  // The records of all versions have this field. Looking for it is much faster than a decoder that throws.
  if (!has('type')) return { type: null, isForeign: !mayBeOrder };
  try {
    return { type: TOPICS.find(({ name }) => name === topic)?.value.decode(value).type ?? null, isForeign: false };
  } catch (error) {
    return { type: null, isForeign: !mayBeOrder && !(error instanceof NewerRecordError) };
  }
}
