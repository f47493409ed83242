/** The money of an order or an event, by our record. Only the audit asks the provider. */
import type { Payment } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';
import { paymentColumns } from './payments.ts';
import { isUnsettled, orderTotal } from './reconcile-payments.ts';

const MAX_STUCK_PAYMENTS = 20;
/** One or two unknown outcomes in a row are routine. */
const STUCK_AFTER_ATTEMPTS = 3;
/** Nothing is left to do about a failed capture, so it is listed only for this long. */
const FAILED_CAPTURE_DAYS = 7;

export interface StuckPayment {
  readonly orderId: string;
  readonly reference: string;
  readonly problem: 'refund-failed' | 'no-response' | 'capture-failed';
  readonly reason: string;
  readonly amount: number;
}

/** Amounts are in minor units. */
export interface EventMoney {
  /** Reserved at the provider, and neither captured nor cancelled yet. */
  readonly authorized: number;
  readonly captured: number;
  readonly refunded: number;
  /** Refunds that the provider has neither confirmed nor refused yet. */
  readonly refunding: number;
  /** Failed refunds, and payments about which the provider does not respond. */
  readonly stuck: number;
  readonly failedCaptures: number;
  /** Those that an operator can retry come first. */
  readonly stuckPayments: readonly StuckPayment[];
}

/** What cancelling an event affects. After the cancellation, it is the progress. */
export interface CancellationProgress {
  /** Orders that have seats, or had them until the cancellation, or arrived after it. */
  readonly orders: number;
  readonly seats: number;
  /** The price of these seats. */
  readonly amount: number;
  /** Orders whose money the provider has refunded or released. */
  readonly doneOrders: number;
  readonly failedOrders: number;
  readonly doneAmount: number;
}

const hasFailedRefund = sql`payments.refunds @> '[{"status": "FAILED"}]'`;
const sumOfRefunds = (...statuses: readonly string[]) => sql`(
  SELECT coalesce(sum((refund ->> 'amount')::bigint), 0) FROM jsonb_array_elements(refunds) AS refund
  WHERE refund ->> 'status' = ANY(${statuses}::text[]))::bigint`;

export interface StoredPayment extends Payment {
  /** When it was captured or cancelled. */
  readonly settledAt: Date | null;
}

/** Returns the payment that pays for an order, or null if the notifier has not recorded it yet. */
export async function readPayment(database: BookingDatabase, orderId: string): Promise<StoredPayment | null> {
  // The second part scans the table, but runs only for an order whose cancellation is all that reached the log.
  const reference = sql`(SELECT coalesce(payment_reference, '') FROM orders WHERE id = ${orderId})`;
  const ofOrder = sql`SELECT ${paymentColumns}, settled_at AS "settledAt" FROM payments WHERE order_id = ${orderId}`;
  const { rows } = await sql<StoredPayment>`
    ${ofOrder} AND reference = ${reference} UNION ALL ${ofOrder} AND ${reference} = ''`.execute(database);
  return rows[0] ?? null;
}

export async function readEventMoney(database: BookingDatabase, eventId: string): Promise<EventMoney> {
  const { rows } = await sql<EventMoney>`
    WITH of_event AS (SELECT * FROM payments WHERE event_id = ${eventId}), stuck AS (
      SELECT order_id AS "orderId", reference, created_at,
        CASE WHEN ${hasFailedRefund} THEN 'refund-failed'
             WHEN error IS NOT NULL THEN 'no-response' ELSE 'capture-failed' END AS problem,
        coalesce(jsonb_path_query_first(refunds, '$[*] ? (@.status == "FAILED").failure') #>> '{}', error,
                 capture_failure) AS reason,
        CASE WHEN status = 'CAPTURED' THEN ${sumOfRefunds('REQUESTED', 'PENDING', 'FAILED')} ELSE amount END AS amount
      FROM of_event AS payments
      WHERE ${hasFailedRefund} OR (error IS NOT NULL AND attempts >= ${STUCK_AFTER_ATTEMPTS})
         OR (capture_failure IS NOT NULL AND created_at > now() - ${FAILED_CAPTURE_DAYS} * interval '1 day')
    )
    SELECT
      (coalesce(sum(amount) FILTER (WHERE status = 'AUTHORIZED'), 0) + (
        SELECT coalesce(sum(${orderTotal}), 0) FROM (
          SELECT id FROM orders WHERE event_id = ${eventId} AND status IN ('PENDING', 'CONFIRMED')
          EXCEPT SELECT order_id FROM of_event
        ) AS unrecorded CROSS JOIN LATERAL (SELECT seats FROM orders WHERE id = unrecorded.id OFFSET 0) AS orders
      ))::bigint AS authorized,
      coalesce(sum(amount) FILTER (WHERE status = 'CAPTURED'), 0)::bigint AS captured,
      coalesce(sum(refunded), 0)::bigint AS refunded,
      coalesce(sum(${sumOfRefunds('REQUESTED', 'PENDING')}) FILTER (WHERE due_at IS NOT NULL), 0)::bigint AS refunding,
      count(capture_failure) AS "failedCaptures",
      (SELECT coalesce(sum(amount), 0) FROM stuck WHERE problem <> 'capture-failed')::bigint AS stuck,
      (SELECT coalesce(jsonb_agg(to_jsonb(listed) - 'created_at'), '[]') FROM (
        SELECT * FROM stuck ORDER BY problem DESC, created_at DESC LIMIT ${MAX_STUCK_PAYMENTS}
      ) AS listed) AS "stuckPayments"
    FROM of_event`.execute(database);
  return onlyRow(rows);
}

export async function readCancellation(database: BookingDatabase, eventId: string): Promise<CancellationProgress> {
  const { rows } = await sql<CancellationProgress>`
    WITH affected AS (
      SELECT order_id AS id, count(*) AS seats, sum(price) AS amount FROM reservations
      WHERE event_id = ${eventId} AND (reason IS NULL OR reason = 'EVENT_CANCELLED') GROUP BY order_id
    ), progress AS (
      SELECT affected.seats, affected.amount, ${hasFailedRefund} AS has_failed,
             orders.status <> 'CONFIRMED' AND NOT ${isUnsettled} AND due_at IS NULL AS is_settled
      FROM affected
      CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = affected.id OFFSET 0) AS orders
      LEFT JOIN LATERAL (
        SELECT * FROM payments WHERE order_id = orders.id AND reference = payment_reference OFFSET 0
      ) AS payments ON true
    )
    SELECT count(*) AS orders, coalesce(sum(seats), 0)::bigint AS seats, coalesce(sum(amount), 0)::bigint AS amount,
           count(*) FILTER (WHERE is_settled AND NOT has_failed) AS "doneOrders",
           count(*) FILTER (WHERE has_failed) AS "failedOrders",
           coalesce(sum(amount) FILTER (WHERE is_settled AND NOT has_failed), 0)::bigint AS "doneAmount"
    FROM progress`.execute(database);
  return onlyRow(rows);
}

export interface PaymentBacklog {
  readonly payments: number;
  /** How long the oldest one has been waiting for its step. 0 if there is none. */
  readonly oldestAgeMs: number;
}

/** Payments with steps left, including refunds that are pending at the provider. */
export async function paymentBacklog(database: BookingDatabase): Promise<PaymentBacklog> {
  const { rows } = await sql<PaymentBacklog>`
    SELECT count(*) AS payments, greatest(extract(epoch FROM now() - min(due_at)) * 1000, 0)::float8 AS "oldestAgeMs"
    FROM payments WHERE due_at IS NOT NULL`.execute(database);
  return onlyRow(rows);
}

function onlyRow<T>([row]: readonly T[]): T {
  if (row === undefined) throw new Error('the query returned no row');
  return row;
}
