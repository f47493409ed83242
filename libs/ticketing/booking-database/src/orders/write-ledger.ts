import { randomUUID } from 'node:crypto';
import {
  partitionKey,
  refundEvents,
  reservationEvents,
  type LedgerChanges,
  type PartitionKeyType,
  type StoredOrder,
  type StoredReservation,
} from '@seatlog/booking';
import type { TraceContext } from '@seatlog/service/tracing';
import { type RawBuilder, sql } from 'kysely';
import { ConcurrentChangeError, isUniqueViolation } from '../connection/database-error.ts';
import type { BookingTransaction } from '../connection/transaction.ts';
import { insertIntoOutbox, type NewMessage, toPaymentMessage } from '../outbox/outbox.ts';
import { OUTBOX_CHANNEL } from '../outbox/outbox-channel.ts';
import { orderInsertion } from './ledger-rows.ts';

type TraceContextOf = (orderId: string) => TraceContext | undefined;

export async function writeLedger(
  transaction: BookingTransaction,
  changes: LedgerChanges,
  keyType: PartitionKeyType,
  traceContextOf: TraceContextOf = () => undefined,
): Promise<void> {
  const { insertedOrders, insertedReservations } = changes;
  await updateOrders(transaction, changes.updatedOrders);
  // Release seats before reserving them, because a seat can have only one live reservation.
  await updateReservations(transaction, changes.updatedReservations);
  // One statement, because buyers wait for each round trip.
  const insertions = [
    ...(insertedReservations.length > 0 ? [reservationInsertion(insertedReservations)] : []),
    ...(insertedOrders.length > 0 ? [orderInsertion(insertedOrders)] : []),
  ];
  const messages = messagesOf(changes, keyType, traceContextOf);
  await rethrowUniqueViolation(insertIntoOutbox(transaction, messages, insertions));
  // NOTIFY locks the whole database at commit, so a busy relay gets one only when seats become free. Captures wait for
  // its next poll, which also makes their batches larger.
  if (changes.refunds.length > 0) await sql`SELECT pg_notify(${OUTBOX_CHANNEL}, '')`.execute(transaction);
}

async function updateOrders(transaction: BookingTransaction, orders: readonly StoredOrder[]): Promise<void> {
  if (orders.length === 0) return;
  await sql`
    UPDATE orders SET
      status = changed.status,
      reason = changed.reason,
      payment_reference = changed.payment_reference,
      settled_at = CASE WHEN changed.status <> 'PENDING' THEN coalesce(orders.settled_at, now()) END
    FROM unnest(
      ${orders.map((order) => order.orderId)}::uuid[],
      ${orders.map((order) => order.status)}::text[],
      ${orders.map((order) => order.reason)}::text[],
      ${orders.map((order) => order.paymentReference)}::text[]
    ) AS changed (id, status, reason, payment_reference)
    WHERE orders.id = changed.id`.execute(transaction);
}

async function updateReservations(
  transaction: BookingTransaction,
  reservations: readonly StoredReservation[],
): Promise<void> {
  if (reservations.length === 0) return;
  await sql`
    UPDATE reservations SET status = changed.status, reason = changed.reason, ended_at = now()
    FROM unnest(
      ${reservations.map((reservation) => reservation.reservationId)}::uuid[],
      ${reservations.map((reservation) => reservation.status)}::text[],
      ${reservations.map((reservation) => reservation.reason)}::text[]
    ) AS changed (id, status, reason)
    WHERE reservations.id = changed.id`.execute(transaction);
}

/**
 * No conflict is expected, because the ledger has decided under locks. If a writer bypassed the locks, the unique
 * index rejects the row and the transaction runs again on the current state, which distinguishes a duplicate from a
 * sold seat.
 */
function reservationInsertion(reservations: LedgerChanges['insertedReservations']): RawBuilder<unknown> {
  return sql`
    INSERT INTO reservations (id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency,
                              occurred_at, source_partition, source_offset, ended_at, admitted_at)
    SELECT id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency,
           to_timestamp(occurred_at / 1000.0), source_partition, source_offset,
           CASE WHEN status <> 'CONFIRMED' THEN now() END,
           (SELECT admitted_at FROM admissions WHERE reservation_id = new_reservation.id)
    FROM unnest(
      ${reservations.map((reservation) => reservation.reservationId)}::uuid[],
      ${reservations.map((reservation) => reservation.orderId)}::uuid[],
      ${reservations.map((reservation) => reservation.eventId)}::text[],
      ${reservations.map((reservation) => reservation.seatId)}::text[],
      ${reservations.map((reservation) => reservation.userId)}::text[],
      ${reservations.map((reservation) => reservation.epoch)}::bigint[],
      ${reservations.map((reservation) => reservation.status)}::text[],
      ${reservations.map((reservation) => reservation.reason)}::text[],
      ${reservations.map((reservation) => reservation.price.amount)}::integer[],
      ${reservations.map((reservation) => reservation.price.currency)}::text[],
      ${reservations.map((reservation) => reservation.occurredAt)}::bigint[],
      ${reservations.map((reservation) => reservation.source?.partition ?? null)}::integer[],
      ${reservations.map((reservation) => reservation.source?.offset ?? null)}::bigint[]
    ) AS new_reservation (id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency,
                          occurred_at, source_partition, source_offset)`;
}

/** Written in the same transaction as the decisions that cause them (P3). */
function messagesOf(
  { refunds, payments, cancellations }: LedgerChanges,
  keyType: PartitionKeyType,
  traceContextOf: TraceContextOf,
): NewMessage[] {
  const messages = [
    ...refunds.map((payload) => ({
      messageId: payload.refundId,
      topic: refundEvents.name,
      recordKey: partitionKey(keyType, payload),
      payload,
    })),
    ...cancellations.map((payload) => ({
      messageId: randomUUID(),
      topic: reservationEvents.name,
      recordKey: partitionKey(keyType, payload),
      payload,
    })),
    ...payments.map(toPaymentMessage),
  ];
  return messages.map((message) => ({ ...message, traceContext: traceContextOf(message.payload.orderId) }));
}

/**
 * Converts a unique violation to a `ConcurrentChangeError`. `ON CONFLICT DO NOTHING` with a row count would detect the
 * same, but costs a fifth more per row.
 */
async function rethrowUniqueViolation(insertion: Promise<unknown>): Promise<void> {
  try {
    await insertion;
  } catch (error) {
    if (!isUniqueViolation(error)) throw error;
    throw new ConcurrentChangeError('another transaction has already inserted one of these rows', {
      cause: error,
    });
  }
}
