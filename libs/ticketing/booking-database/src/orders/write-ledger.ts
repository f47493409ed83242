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
import { sql } from 'kysely';
import type { Insertion } from '../connection/database.ts';
import { ConcurrentChangeError, isUniqueViolation } from '../connection/database-error.ts';
import { databaseNow, fromEpochMs } from '../connection/expressions.ts';
import { rowsOf } from '../connection/rows-of.ts';
import type { BookingTransaction } from '../connection/transaction.ts';
import {
  insertIntoOutbox,
  type NewMessage,
  outboxInsertion,
  toPaymentMessage,
  wakeSleepingRelay,
} from '../outbox/outbox.ts';
import { OUTBOX_CHANNEL } from '../outbox/outbox-channel.ts';
import { orderInsertion } from './ledger-rows.ts';

type TraceContextOf = (orderId: string) => TraceContext | undefined;

export async function writeLedger(
  transaction: BookingTransaction,
  changes: LedgerChanges,
  keyType: PartitionKeyType,
  traceContextOf: TraceContextOf = () => undefined,
): Promise<void> {
  await updateOrders(transaction, changes.updatedOrders);
  // Release seats before reserving them, because a seat can have only one live reservation.
  await updateReservations(transaction, changes.updatedReservations);
  await insertNewRows(transaction, changes, messagesOf(changes, keyType, traceContextOf));
  // NOTIFY locks the whole database at commit, so a busy relay gets one only when seats become free. Captures wait for
  // its next poll, which also makes their batches larger.
  if (changes.refunds.length > 0) await sql`SELECT pg_notify(${OUTBOX_CHANNEL}, '')`.execute(transaction);
}

async function updateOrders(transaction: BookingTransaction, orders: readonly StoredOrder[]): Promise<void> {
  if (orders.length === 0) return;
  const changed = rowsOf(orders, {
    id: ['uuid', (order) => order.orderId],
    status: ['text', (order) => order.status],
    reason: ['text', (order) => order.reason],
    payment_reference: ['text', (order) => order.paymentReference],
  });
  await transaction
    .updateTable('orders')
    .from(changed.as('changed'))
    .set((eb) => ({
      status: eb.ref('changed.status'),
      reason: eb.ref('changed.reason'),
      payment_reference: eb.ref('changed.payment_reference'),
      settled_at: eb
        .case()
        .when('changed.status', '<>', 'PENDING')
        .then(eb.fn.coalesce('orders.settled_at', databaseNow))
        .end(),
    }))
    .whereRef('orders.id', '=', 'changed.id')
    .execute();
}

async function updateReservations(
  transaction: BookingTransaction,
  reservations: readonly StoredReservation[],
): Promise<void> {
  if (reservations.length === 0) return;
  const changed = rowsOf(reservations, {
    id: ['uuid', (reservation) => reservation.reservationId],
    status: ['text', (reservation) => reservation.status],
    reason: ['text', (reservation) => reservation.reason],
  });
  await transaction
    .updateTable('reservations')
    .from(changed.as('changed'))
    .set((eb) => ({ status: eb.ref('changed.status'), reason: eb.ref('changed.reason'), ended_at: databaseNow }))
    .whereRef('reservations.id', '=', 'changed.id')
    .execute();
}

/**
 * One statement, because buyers wait for each round trip.
 *
 * No conflict is expected, because the ledger has decided under locks. If a writer bypassed the locks, the unique index
 * rejects the row and the transaction runs again on the current state, which distinguishes a duplicate from a sold seat.
 * `ON CONFLICT DO NOTHING` with a row count would detect the same, but costs a fifth more per row.
 */
async function insertNewRows(
  transaction: BookingTransaction,
  { insertedOrders, insertedReservations }: LedgerChanges,
  messages: readonly NewMessage[],
): Promise<void> {
  if (insertedOrders.length + insertedReservations.length === 0) return insertIntoOutbox(transaction, messages);
  try {
    await transaction
      .with('new_reservations', () => reservationInsertion(transaction, insertedReservations))
      .with('new_orders', () => orderInsertion(transaction, insertedOrders))
      .with('new_messages', () => outboxInsertion(transaction, messages))
      .selectNoFrom(wakeSleepingRelay(transaction, messages))
      .execute();
  } catch (cause) {
    if (!isUniqueViolation(cause)) throw cause;
    throw new ConcurrentChangeError('another transaction has already inserted one of these rows', { cause });
  }
}

function reservationInsertion(
  transaction: BookingTransaction,
  reservations: LedgerChanges['insertedReservations'],
): Insertion<'reservations'> {
  const rows = rowsOf(reservations, {
    id: ['uuid', (reservation) => reservation.reservationId],
    order_id: ['uuid', (reservation) => reservation.orderId],
    event_id: ['text', (reservation) => reservation.eventId],
    seat_id: ['text', (reservation) => reservation.seatId],
    user_id: ['text', (reservation) => reservation.userId],
    epoch: ['bigint', (reservation) => reservation.epoch],
    status: ['text', (reservation) => reservation.status],
    reason: ['text', (reservation) => reservation.reason],
    price: ['integer', (reservation) => reservation.price.amount],
    currency: ['text', (reservation) => reservation.price.currency],
    source_partition: ['integer', (reservation) => reservation.source?.partition ?? null],
    source_offset: ['bigint', (reservation) => reservation.source?.offset ?? null],
    occurred_ms: ['bigint', (reservation) => reservation.occurredAt],
  });
  const copied = rows.columns.filter((column) => column !== 'occurred_ms');
  return transaction
    .insertInto('reservations')
    .columns([...copied, 'occurred_at', 'ended_at', 'admitted_at'])
    .expression(
      transaction
        .selectFrom(rows.as('new'))
        .select(copied)
        .select((eb) => [
          fromEpochMs(eb.ref('occurred_ms')).as('occurred_at'),
          eb.case().when('status', '<>', 'CONFIRMED').then(databaseNow).end().as('ended_at'),
          // After a restore, the door's record can be replayed before its order.
          eb.selectFrom('admissions').select('admitted_at').whereRef('reservation_id', '=', 'new.id').as('admitted_at'),
        ]),
    );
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
