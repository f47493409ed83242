import type { RefundRequested } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { type BookingTransaction, executeAlone, inTransaction } from '../connection/transaction.ts';
import { repeatEndings } from '../orders/replay-reservation-events.ts';

export interface RecordedRefunds {
  /** Ids of the refunds that this call recorded. Notify buyers only about these. */
  readonly recorded: readonly string[];
  readonly duplicates: number;
}

/**
 * Records each refund once, even if its message is delivered repeatedly, because one statement writes the inbox and
 * the refund. `consumer` names the inbox and must be the same for all instances of a service.
 *
 * In a restored database, the reservation of a refund can still be live. The same transaction then ends it (T19).
 */
export async function recordRefunds(
  database: BookingDatabase,
  consumer: string,
  refunds: readonly RefundRequested[],
): Promise<RecordedRefunds> {
  const uniqueRefunds = [...new Map(refunds.map((refund) => [refund.refundId, refund])).values()];
  if (uniqueRefunds.length === 0) return { recorded: [], duplicates: 0 };
  return inTransaction(database, async (transaction) => {
    const rows = await insertRefunds(transaction, consumer, uniqueRefunds);
    const orderIds = [...new Set(rows.flatMap(({ liveOrderId }) => liveOrderId ?? []))];
    if (orderIds.length > 0) await repeatEndings(transaction, orderIds);
    return { recorded: rows.map(({ id }) => id), duplicates: refunds.length - rows.length };
  });
}

/**
 * Deletes up to `limit` messages that the consumer has received before that time, and returns their number. If one is
 * delivered again, for example in a replay, the primary key of `refunds` still refuses it.
 */
export async function pruneInbox(
  database: BookingDatabase,
  consumer: string,
  before: Date,
  limit: number,
): Promise<number> {
  const statement = sql`
    DELETE FROM inbox WHERE ctid = ANY(ARRAY(
      SELECT ctid FROM inbox WHERE consumer = ${consumer} AND received_at < ${before} LIMIT ${limit} FOR UPDATE SKIP LOCKED
    ))`;
  return Number((await executeAlone(database, statement)).numAffectedRows);
}

async function insertRefunds(
  transaction: BookingTransaction,
  consumer: string,
  uniqueRefunds: readonly RefundRequested[],
): Promise<{ id: string; liveOrderId: string | null }[]> {
  const { rows } = await sql<{ id: string; liveOrderId: string | null }>`
    WITH message AS (
      SELECT * FROM unnest(
        ${uniqueRefunds.map((refund) => refund.refundId)}::uuid[],
        ${uniqueRefunds.map((refund) => refund.reservationId)}::uuid[],
        ${uniqueRefunds.map((refund) => refund.orderId)}::uuid[],
        ${uniqueRefunds.map((refund) => refund.userId)}::text[],
        ${uniqueRefunds.map((refund) => refund.seatId)}::text[],
        ${uniqueRefunds.map((refund) => refund.price.amount)}::integer[],
        ${uniqueRefunds.map((refund) => refund.price.currency)}::text[],
        ${uniqueRefunds.map((refund) => refund.reason)}::text[],
        ${uniqueRefunds.map((refund) => refund.paymentReference)}::text[],
        ${uniqueRefunds.map((refund) => refund.occurredAt)}::bigint[]
      ) AS of (id, reservation_id, order_id, user_id, seat_id, amount, currency, reason, payment_reference, occurred_at)
    ), first_seen AS (
      INSERT INTO inbox (consumer, message_id) SELECT ${consumer}, id FROM message ORDER BY id
      ON CONFLICT DO NOTHING RETURNING message_id
    )
    INSERT INTO refunds (id, reservation_id, order_id, user_id, seat_id, amount, currency, reason, payment_reference,
                         requested_at)
    SELECT id, reservation_id, order_id, user_id, seat_id, amount, currency, reason, payment_reference,
           to_timestamp(occurred_at / 1000.0)
    FROM message JOIN first_seen ON message_id = id
    ORDER BY id
    ON CONFLICT DO NOTHING RETURNING id, (
      SELECT order_id FROM reservations WHERE id = refunds.reservation_id AND reason IS NULL
    ) AS "liveOrderId"`.execute(transaction);
  return rows;
}
