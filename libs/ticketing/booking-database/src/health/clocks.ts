/** The clock of the database, by which leases and pauses end, and what a wrong clock leaves in its rows (T34). */
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { fromNow } from '../connection/expressions.ts';
import { databaseTime } from '../connection/replaying.ts';

/** No lease of a payment or a mail, and no announcement of a service, is valid for longer. */
const MAX_LEASE_MS = 30_000;
/** For a transaction that began after the correcting statement. */
const MARGIN_MS = 10_000;
const MAX_ROWS_PER_TABLE = 2000;

/** The longest pauses of fulfilment. */
export interface MaxPauses {
  readonly paymentMs: number;
  /** Of a payment that the provider does not know. */
  readonly unknownPaymentMs: number;
  readonly pendingRefundMs: number;
  /** By the number of attempts, from 0. The last one also applies to further attempts. */
  readonly mailMs: readonly number[];
}

/** In milliseconds since the epoch. */
export async function readDatabaseTime(database: BookingDatabase): Promise<number> {
  const { rows } = await sql<{ time: number }>`SELECT ${databaseTime} AS time`.execute(database);
  return Number(rows[0]?.time);
}

/** The present for work that cannot be undone: the time that both this process and the database have reached. */
export async function readAgreedTime(database: BookingDatabase): Promise<number> {
  return Math.min(await readDatabaseTime(database), Date.now());
}

/**
 * Corrects the times that are further away than a correct clock can have set them. Work becomes due at once. If a
 * process may be doing it, it gets a whole lease instead. Returns the number of corrected rows.
 */
export async function correctFutureTimes(database: BookingDatabase, max: MaxPauses): Promise<number> {
  const beyond = (ms: number): RawBuilder<Date> => fromNow(ms + MARGIN_MS);
  const lease = fromNow(MAX_LEASE_MS);
  const mailMs = sql<number>`(${max.mailMs}::float8[])[least(attempts + 1, ${max.mailMs.length})] + ${MARGIN_MS}`;
  const corrections = Object.entries({
    payments: {
      set: sql`due_at = CASE WHEN claim IS NULL THEN now() ELSE ${lease} END, due_since = least(due_since, now())`,
      where: sql`due_at > ${beyond(max.paymentMs)} AND CASE
        WHEN claim IS NOT NULL THEN true
        WHEN refunds @> '[{"status": "PENDING"}]' THEN due_at > ${beyond(max.pendingRefundMs)}
        ELSE error_code IS DISTINCT FROM 'PAYMENT_UNKNOWN' OR due_at > ${beyond(max.unknownPaymentMs)} END`,
    },
    mails: {
      set: sql`next_attempt_at = CASE WHEN attempts = 0 THEN now() ELSE ${lease} END`,
      where: sql`status = 'DUE' AND next_attempt_at > ${beyond(MAX_LEASE_MS)} AND next_attempt_at > ${fromNow(mailMs)}`,
    },
    orders: { set: sql`created_at = now()`, where: sql`status = 'PENDING' AND created_at > ${beyond(0)}` },
    stalls: { set: sql`valid_until = now()`, where: sql`valid_until > ${beyond(MAX_LEASE_MS)}` },
    token_secrets: { set: sql`used_until = ${lease}`, where: sql`used_until > ${beyond(MAX_LEASE_MS)}` },
  });
  let count = 0;
  // One statement for each table, because a statement that locks several can deadlock with a restore or a migration.
  for (const [table, { set, where }] of corrections) {
    const { numAffectedRows } = await sql`
      UPDATE ${sql.table(table)} SET ${set} WHERE ctid = ANY(ARRAY(
        SELECT ctid FROM ${sql.table(table)} WHERE ${where} LIMIT ${MAX_ROWS_PER_TABLE} FOR NO KEY UPDATE SKIP LOCKED
      ))`.execute(database);
    count += Number(numAffectedRows);
  }
  return count;
}
