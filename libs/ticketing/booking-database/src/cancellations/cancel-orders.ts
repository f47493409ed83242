/** Cancellations that the shop decides: by an operator, after a failed capture, or with the whole event. */
import {
  type PartitionKeyType,
  type RefundRequested,
  ReservationLedger,
  type ShopCancellationReason,
} from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { refuseDuringReplay } from '../connection/replaying.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { lockOrders, readReservations } from '../orders/lock-ledger.ts';
import { writeLedger } from '../orders/write-ledger.ts';
import { makeChange } from '../outbox/shop-changes.ts';

/**
 * Returns the ids of the orders that it has cancelled. Their tickets are invalid at once. The outbox carries the rest:
 * the refunds, and records of `reservation-events` from which a worker frees the seat locks.
 */
export function cancelOrders(
  database: BookingDatabase,
  orderIds: readonly string[],
  reason: ShopCancellationReason,
  keyType: PartitionKeyType = 'seat',
): Promise<string[]> {
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    return cancelOrdersIn(transaction, orderIds, reason, keyType);
  });
}

export async function cancelOrdersIn(
  transaction: BookingTransaction,
  orderIds: readonly string[],
  reason: ShopCancellationReason,
  keyType: PartitionKeyType,
): Promise<string[]> {
  if (orderIds.length === 0) return [];
  const orders = await lockOrders(transaction, orderIds);
  const reservations = await readReservations(transaction, { seatIds: [], orderIds });
  const ledger = new ReservationLedger({ seatIds: [], orders, reservations }, Date.now());
  const cancelled = orderIds.filter((orderId) => ledger.cancel(orderId, reason));
  await writeLedger(transaction, ledger.changes(), keyType);
  return cancelled;
}

/**
 * Stops the sale of an event (P15). Workers then confirm none of its orders, and fulfilment cancels those that exist.
 * Returns false if the event does not exist or was cancelled before.
 */
export function cancelEvent(database: BookingDatabase, eventId: string): Promise<boolean> {
  return inTransaction(database, async (transaction) => {
    await refuseDuringReplay(transaction);
    return repeatCancellation(transaction, eventId);
  });
}

/** Like `cancelEvent`, for a cancellation that the log shows. It also works during a replay. */
export function repeatCancellation(database: BookingDatabase, eventId: string): Promise<boolean> {
  const change = { type: 'EventCancelled', version: 1, eventId, cancelledAt: Date.now() } as const;
  return inTransaction(database, (transaction) => makeChange(transaction, change));
}

/** Cancels the event of a refund, unless that is a later event with the same id, because a restore has lost the first one. */
export async function cancelEventOfRefund(
  database: BookingDatabase,
  { eventId, occurredAt }: Pick<RefundRequested, 'eventId' | 'occurredAt'>,
): Promise<boolean> {
  const rows = await database
    .selectFrom('events')
    .select('id')
    .where('id', '=', eventId)
    .where('created_at', '<=', new Date(occurredAt))
    .execute();
  return rows.length > 0 && repeatCancellation(database, eventId);
}

/** Returns orders that still have seats, of events that were cancelled at or after `since`. */
export async function findOrdersOfCancelledEvents(
  database: BookingDatabase,
  { since, limit }: { readonly since: Date; readonly limit: number },
): Promise<string[]> {
  const events = await database.selectFrom('events').select('id').where('cancelled_at', '>=', since).execute();
  if (events.length === 0) return [];
  // One index probe per event. Otherwise the planner expects to reach the limit soon, and reads all orders for none.
  const { rows } = await sql<{ id: string }>`
    SELECT live.id FROM unnest(${events.map(({ id }) => id)}::text[]) AS cancelled (id) CROSS JOIN LATERAL (
      SELECT id FROM orders WHERE event_id = cancelled.id AND status IN ('PENDING', 'CONFIRMED') OFFSET 0
    ) AS live LIMIT ${limit}`.execute(database);
  return rows.map(({ id }) => id);
}

/** Returns the orders of an event that still have seats. */
export async function findLiveOrders(database: BookingDatabase, eventId: string): Promise<string[]> {
  const rows = await database
    .selectFrom('orders')
    .select('id')
    .where('event_id', '=', eventId)
    .where('status', 'in', ['PENDING', 'CONFIRMED'])
    .execute();
  return rows.map(({ id }) => id);
}
