/** The money of an order or an event, by our record. Only the audit asks the provider. */
import type { Payment } from '@seatlog/booking';
import type { EventCancellation, SaleMoney } from '@seatlog/contracts';
import { type SelectQueryBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs } from '../connection/expressions.ts';
import type { BookingSchema } from '../schema.ts';
import { hasFailedRefund, hasRefusedRefund } from './payment-rows.ts';
import { isIssued, isUnsettled, orderTotal } from './reconcile-payments.ts';
import { owedBy, pageOf, problemsOf } from './stuck-payments.ts';

/** What cancelling an event affects. After the cancellation, it is the progress. */
export type CancellationProgress = Omit<EventCancellation, 'cancelledAt'>;

export interface StoredPayment extends Payment {
  /** When it was captured or cancelled. */
  readonly settledAt: Date | null;
}

function selectPayments(
  database: BookingDatabase,
  orderId: string,
): SelectQueryBuilder<BookingSchema, 'payments', StoredPayment> {
  return database
    .selectFrom('payments')
    .select([
      'order_id as orderId',
      'reference',
      'event_id as eventId',
      'amount',
      'currency',
      'status',
      'refunds',
      'disputes',
    ])
    .select(['capture_failure as captureFailure', 'provider_refunds as providerRefunds', 'settled_at as settledAt'])
    .where('order_id', '=', orderId);
}

/** Returns the payment that pays for an order, or null if fulfilment has not recorded it yet. */
export async function readPayment(database: BookingDatabase, orderId: string): Promise<StoredPayment | null> {
  const reference = database
    .selectFrom('orders')
    .select(({ fn }) => fn.coalesce('payment_reference', sql.lit('')).as('reference'))
    .where('id', '=', orderId);
  const ofOrder = selectPayments(database, orderId);
  const eventId = database.selectFrom('orders').select('event_id').where('id', '=', orderId);
  // The second part reads the payments of the event, but only for an order whose cancellation is all that reached the log.
  const statement = ofOrder
    .where('reference', '=', reference)
    .unionAll(ofOrder.where(reference, '=', sql.lit('')).where('event_id', '=', eventId));
  return (await statement.executeTakeFirst()) ?? null;
}

/** Returns all payments of an order, oldest first. It has more than one if the buyer has paid twice. */
export function readPaymentsOfOrder(database: BookingDatabase, orderId: string): Promise<StoredPayment[]> {
  return selectPayments(database, orderId)
    .where('event_id', '=', database.selectFrom('orders').select('event_id').where('id', '=', orderId))
    .orderBy('created_at')
    .orderBy('reference')
    .execute();
}

export async function readEventMoney(database: BookingDatabase, eventId: string): Promise<SaleMoney> {
  const { rows } = await sql<SaleMoney>`
    WITH of_event AS NOT MATERIALIZED (SELECT * FROM payments WHERE event_id = ${eventId}), stuck AS (${problemsOf(eventId)})
    SELECT
      (coalesce(sum(amount) FILTER (WHERE status = 'AUTHORIZED'), 0) + (
        SELECT coalesce(sum(${orderTotal}), 0) FROM (
          SELECT id FROM orders WHERE event_id = ${eventId} AND status IN ('PENDING', 'CONFIRMED')
          EXCEPT SELECT order_id FROM of_event
        ) AS unrecorded CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = unrecorded.id OFFSET 0) AS orders
      ))::bigint AS authorized,
      coalesce(sum(amount) FILTER (WHERE status = 'CAPTURED'), 0)::bigint AS captured,
      coalesce(sum(refunded), 0)::bigint AS refunded,
      coalesce(sum(${owedBy('REQUESTED', 'PENDING')}) FILTER (WHERE due_at IS NOT NULL), 0)::bigint AS refunding,
      count(capture_failure) AS "failedCaptures",
      coalesce(sum(${owedBy('REPAID')}) FILTER (WHERE refunds @> '[{"status": "REPAID"}]'), 0)::bigint AS repaid,
      (SELECT coalesce(sum(amount), 0) FROM stuck WHERE problem IN ('refund-failed', 'no-response'))::bigint AS stuck,
      (SELECT coalesce(sum(amount), 0) FROM stuck WHERE problem = 'disputed')::bigint AS disputed,
      (SELECT count(*) FROM of_event AS payments WHERE ${hasRefusedRefund}) AS "failedRefunds",
      (SELECT count(*) FROM stuck) AS "stuckCount",
      ${pageOf(sql`stuck`, 1)} AS "stuckPayments"
    FROM of_event`.execute(database);
  return onlyRow(rows);
}

/** What was refunded at the provider, and is not deducted from the refund of other seats than the `affected` ones. */
const refundedElsewhere = sql`
  CASE WHEN provider_refunds @> '[{"refundId": null}]' THEN greatest(0, (
    SELECT coalesce(sum(made.amount), 0)
    FROM jsonb_to_recordset(provider_refunds) AS made ("refundId" text, status text, amount bigint)
    WHERE made."refundId" IS NULL AND made.status <> 'failed'
  ) - (
    SELECT coalesce(sum(credited), 0) FROM jsonb_to_recordset(refunds) AS own ("seatIds" text[], credited bigint)
    WHERE NOT own."seatIds" && affected.seat_ids
  )) ELSE 0 END`;

export async function readCancellation(database: BookingDatabase, eventId: string): Promise<CancellationProgress> {
  const { rows } = await sql<CancellationProgress>`
    WITH affected AS (
      SELECT order_id AS id, count(*) AS seats, sum(price) AS amount, array_agg(seat_id) AS seat_ids FROM reservations
      WHERE event_id = ${eventId} AND (reason IS NULL OR reason = 'EVENT_CANCELLED') GROUP BY order_id
    ), progress AS (
      SELECT affected.seats, CASE WHEN NOT ${isIssued} THEN greatest(0, affected.amount - ${refundedElsewhere}) END AS amount,
             CASE WHEN ${isIssued} THEN affected.amount END AS at_box_office, ${hasFailedRefund} AS has_failed,
             orders.status <> 'CONFIRMED' AND NOT ${isUnsettled} AND due_at IS NULL AS is_settled
      FROM affected
      CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = affected.id OFFSET 0) AS orders
      LEFT JOIN LATERAL (
        SELECT * FROM payments WHERE order_id = orders.id AND reference = payment_reference OFFSET 0
      ) AS payments ON true
    )
    SELECT count(*) AS orders, coalesce(sum(seats), 0)::bigint AS seats, coalesce(sum(amount), 0)::bigint AS amount,
           coalesce(sum(at_box_office), 0)::bigint AS "boxOfficeAmount",
           count(*) FILTER (WHERE is_settled AND NOT has_failed) AS "doneOrders",
           count(*) FILTER (WHERE has_failed) AS "failedOrders",
           coalesce(sum(amount) FILTER (WHERE is_settled AND NOT has_failed), 0)::bigint AS "doneAmount"
    FROM progress`.execute(database);
  return onlyRow(rows);
}

export interface PaymentBacklog {
  readonly payments: number;
  /** Time since the money of the oldest one became due. 0 if there is none. */
  readonly oldestAgeMs: number;
}

/** Payments with steps left, including refunds that are pending at the provider. */
export function paymentBacklog(database: BookingDatabase): Promise<PaymentBacklog> {
  return database
    .selectFrom('payments')
    .select(({ fn }) => [fn.countAll<number>().as('payments'), ageMs(fn.min('due_since')).as('oldestAgeMs')])
    .where('due_at', 'is not', null)
    .executeTakeFirstOrThrow();
}

function onlyRow<T>([row]: readonly T[]): T {
  if (row === undefined) throw new Error('the query returned no row');
  return row;
}
