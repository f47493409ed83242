/** What the database must supply after the brokers have lost records (T17). Every statement can be repeated. */
import {
  captureRequest,
  type OrderSeat,
  type PaidOrder,
  type Payment,
  type PaymentEvent,
  type PlacedOrder,
  returnRequest,
  returnsBetween,
  type StoredReservation,
} from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { Sweep } from '../connection/sweep.ts';
import { inTransaction } from '../connection/transaction.ts';
import {
  type RejectedOrders,
  type RejectIncompleteOptions,
  rejectIncompleteOrders,
} from '../orders/reject-incomplete-orders.ts';
import { insertIntoOutbox, toPaymentMessage } from '../outbox/outbox.ts';
import { paymentColumns } from '../payments/payment-rows.ts';

const ROWS_PER_PAGE = 1000;
const FIRST_ID = '00000000-0000-0000-0000-000000000000';

/** An order whose buyer has got 202. The reference is null if the API of an earlier release has accepted it. */
export type AcceptedOrder = PlacedOrder & { readonly paymentReference: string | null };

/**
 * Returns those orders of our events of which the database lacks a record. A cancellation does not name the payment. An
 * order with a dead letter is left out, because its record waits for an operator.
 */
export async function findUnrecordedOrders(
  database: BookingDatabase,
  orders: readonly AcceptedOrder[],
): Promise<AcceptedOrder[]> {
  if (orders.length === 0) return [];
  const { rows } = await sql<{ number: number }>`
    SELECT number FROM unnest(
      ${orders.map(({ orderId }) => orderId)}::uuid[],
      ${orders.map(({ eventId }) => eventId)}::text[]
    ) WITH ORDINALITY AS accepted (order_id, event_id, number)
    WHERE event_id IN (SELECT id FROM events) AND NOT EXISTS (
      SELECT FROM orders WHERE id = order_id AND status <> 'PENDING' AND payment_reference IS NOT NULL OFFSET 0
    ) AND NOT EXISTS (
      SELECT FROM parked_records
      WHERE replayed_at IS NULL AND position(convert_to(order_id::text, 'UTF8') IN record_value) > 0
    )`.execute(database);
  return rows.flatMap(({ number }) => orders[number - 1] ?? []);
}

/** Rejects those of the orders that are not decided. The caller must know that their records are not in the log. */
export function rejectLostOrders(
  database: BookingDatabase,
  orders: readonly AcceptedOrder[],
  options: RejectIncompleteOptions,
): Promise<RejectedOrders> {
  return inTransaction(database, async (transaction) => {
    await sql`
      INSERT INTO orders (id, event_id, user_id, seats, currency, payment_reference, status)
      SELECT DISTINCT ON (1) *, 'PENDING' FROM jsonb_to_recordset(${JSON.stringify(orders)}::jsonb)
        AS lost ("orderId" uuid, "eventId" text, "userId" text, seats jsonb, currency text, "paymentReference" text)
      ORDER BY 1
      ON CONFLICT (id) DO UPDATE SET payment_reference = excluded.payment_reference
      WHERE orders.payment_reference IS NULL`.execute(transaction);
    const orderIds = orders.map(({ orderId }) => orderId);
    return rejectIncompleteOrders(transaction, orderIds, options);
  });
}

interface MailRow extends PaidOrder {
  readonly orderId: string;
  readonly eventId: string;
  readonly currency: string;
  readonly paymentReference: string;
  readonly payment: Payment | null;
  /** Null if the contact has not reached the database. */
  readonly hasAddress: boolean | null;
  readonly hasConfirmation: boolean;
  readonly mailIds: readonly string[];
  readonly ended: readonly Pick<StoredReservation, 'seatId' | 'reason'>[];
}

/**
 * Writes the payment events again that have not caused their mail, and returns their number. They have their original
 * ids, so one that is still on its way causes no second mail. `findPending` says which contacts wait in Redis.
 */
export async function requestMissingMails(
  database: BookingDatabase,
  findPending: (orderIds: readonly string[]) => Promise<{ has(orderId: string): boolean }>,
  now: number,
): Promise<number> {
  const sweep = new Sweep(ROWS_PER_PAGE);
  let count = 0;
  const request = async (part: readonly MailRow[]): Promise<void> => {
    const messages = part.flatMap((row) => eventsWithoutMail(row, now));
    await inTransaction(database, (transaction) => insertIntoOutbox(transaction, messages.map(toPaymentMessage)));
    count += messages.length;
  };
  const paymentOfOrder = database
    .selectFrom('payments')
    .select(paymentColumns)
    .where(sql<boolean>`order_id = o.id AND reference = o.payment_reference`);
  const readPage = (after: string) => sql<MailRow>`
    SELECT id AS "orderId", event_id AS "eventId", currency, payment_reference AS "paymentReference", status, seats,
      ARRAY(SELECT seat_id FROM reservations WHERE order_id = o.id AND reason IS NULL) AS "liveSeatIds",
      (SELECT to_json(payment) FROM ${paymentOfOrder} AS payment) AS payment,
      (SELECT email IS NOT NULL FROM contacts WHERE order_id = o.id) AS "hasAddress",
      EXISTS (SELECT FROM mails WHERE order_id = o.id AND request->>'kind' = 'confirmation') AS "hasConfirmation",
      ARRAY(SELECT message_id::text FROM mails WHERE order_id = o.id) AS "mailIds",
      to_json(ARRAY(
        SELECT json_build_object('seatId', seat_id, 'reason', reason) FROM reservations
        WHERE order_id = o.id AND reason IS NOT NULL
      )) AS ended
    FROM orders AS o WHERE id > ${after} AND payment_reference IS NOT NULL ORDER BY id LIMIT ${ROWS_PER_PAGE}`;
  for (let after: string | undefined = FIRST_ID; after !== undefined;) {
    const rows: readonly MailRow[] = (await readPage(after).execute(database)).rows;
    const pending = await findPending(rows.flatMap(({ orderId, hasAddress }) => (hasAddress === null ? orderId : [])));
    const reachable = rows.filter(({ orderId, hasAddress }) => hasAddress ?? pending.has(orderId));
    await sweep.forEach(reachable, ({ orderId }) => `the mail of order ${orderId}`, request);
    after = rows.at(-1)?.orderId;
  }
  sweep.finish();
  return count;
}

function eventsWithoutMail(order: MailRow, now: number): PaymentEvent[] {
  const { payment, status, hasConfirmation, mailIds, ended } = order;
  const returns = payment && returnsBetween({ ...payment, status: 'AUTHORIZED', refunds: [] }, payment, order, now);
  const returned = (returns ?? []).flatMap((event) => ('seatIds' in event ? event.seatIds : []));
  const cancellations = ended.some(({ seatId }) => !returned.includes(seatId))
    ? [returnRequest(order, ended, now)]
    : [];
  return [
    ...(status === 'CONFIRMED' && !hasConfirmation ? [captureRequest(order, now)] : []),
    ...[...cancellations, ...(returns ?? [])].filter(({ messageId }) => !mailIds.includes(messageId)),
  ];
}

/** A reservation with what the statistics count of it. Times are in milliseconds since the epoch. */
export interface ReservationHistory {
  readonly reservationId: string;
  readonly eventId: string;
  readonly seatId: string;
  readonly price: { readonly amount: number; readonly currency: string };
  readonly orderSeats: readonly OrderSeat[];
  readonly orderedAt: number;
  /** The seats of its order that were returned one by one. */
  readonly returnedSeatIds: readonly string[];
  /** Null unless the buyer or the shop has cancelled it. */
  readonly cancelledAt: number | null;
}

/** Yields the reservations that were recorded until that time, in pages. */
export async function* readReservationHistory(
  database: BookingDatabase,
  recordedUntil: Date,
): AsyncGenerator<readonly ReservationHistory[]> {
  const readPage = (after: string) => sql<ReservationHistory>`
    SELECT id AS "reservationId", event_id AS "eventId", seat_id AS "seatId",
      json_build_object('amount', price, 'currency', currency) AS price,
      (SELECT seats FROM orders WHERE id = r.order_id) AS "orderSeats",
      (extract(epoch FROM occurred_at) * 1000)::bigint AS "orderedAt",
      ARRAY(SELECT seat_id FROM reservations WHERE order_id = r.order_id AND reason = 'RETURNED') AS "returnedSeatIds",
      CASE WHEN status = 'CANCELLED' AND reason <> 'ORDER_REJECTED'
           THEN (extract(epoch FROM ended_at) * 1000)::bigint END AS "cancelledAt"
    FROM reservations AS r WHERE id > ${after} AND recorded_at <= ${recordedUntil}
    ORDER BY id LIMIT ${ROWS_PER_PAGE}`;
  for (let after: string | undefined = FIRST_ID; after !== undefined;) {
    const rows: readonly ReservationHistory[] = (await readPage(after).execute(database)).rows;
    if (rows.length > 0) yield rows;
    after = rows.at(-1)?.reservationId;
  }
}
