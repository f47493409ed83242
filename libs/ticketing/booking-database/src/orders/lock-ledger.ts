/**
 * Locks and reads everything that a batch of events affects. Locks are always taken in the same order, seats by id and
 * then orders by id, so that two workers cannot deadlock. Reservations are read by separate statements after locking:
 * at READ COMMITTED, each statement sees what was committed before it started, including the changes of the previous
 * lock owner.
 *
 * Changing a reservation requires the lock of its order. Inserting one requires the locks of its seat and its order.
 */
import {
  openedOrder,
  type ReservationEvent,
  type StoredOrder,
  type StoredReservation,
  type StoredState,
} from '@seatlog/booking';
import { type SqlBool, sql } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import { anyOf } from '../connection/expressions.ts';
import { probeEach, requestedIds } from '../connection/rows-of.ts';
import type { BookingTransaction } from '../connection/transaction.ts';
import { orderInsertion, orderSelection, reservationColumns, toStoredReservation } from './ledger-rows.ts';

export async function lockLedger(
  transaction: BookingTransaction,
  events: readonly ReservationEvent[],
): Promise<StoredState> {
  const seats = await lockSeats(transaction, unique(events.map((event) => event.seatId)));
  await insertMissingOrders(transaction, events, new Set(seats.map(({ id }) => id)));
  const orderIds = unique(events.map((event) => event.orderId));
  const orders = await lockOrders(transaction, orderIds);
  const reservations = await readReservations(transaction, {
    // Includes seats that have been deleted, because their orders can still be cancelled.
    seatIds: unique(events.map((event) => event.seatId)),
    orderIds: orders.map((order) => order.orderId),
  });
  const cancelledEventIds = seats.flatMap((seat) => (seat.isEventCancelled ? seat.event_id : []));
  const seatIds = seatsThatAre('ON_SALE', seats, events);
  const blockedSeatIds = seatsThatAre('BLOCKED', seats, events);
  return { seatIds, blockedSeatIds, cancelledEventIds, orders, reservations };
}

const ordersLock = compileOnce((database, orderIds: readonly string[]) =>
  database
    .selectFrom('orders as o')
    .select(orderSelection)
    .where('id', '=', anyOf(orderIds))
    .orderBy('id')
    .forNoKeyUpdate(),
);

/** Locks these orders and returns them. Unknown ids are omitted. */
export async function lockOrders(transaction: BookingTransaction, orderIds: readonly string[]): Promise<StoredOrder[]> {
  return (await transaction.executeQuery(ordersLock(transaction, orderIds))).rows;
}

/** One index probe per id, as `probeEach` explains. A `LIMIT` has the same effect. */
const reservationsLookup = compileOnce((database, orderIds: readonly string[], seatIds: readonly string[]) => {
  const reservations = database.selectFrom('reservations').select(reservationColumns);
  const requestedId = sql.ref<string>('requested.id');
  const ofOrder = probeEach(reservations.where('order_id', '=', requestedId));
  const ofSeat = reservations.where('seat_id', '=', requestedId).limit(sql.lit(1));
  const live = ofSeat.where('status', '=', sql.lit('CONFIRMED'));
  const latest = ofSeat.orderBy('epoch', 'desc');
  const orders = database.selectFrom(requestedIds(orderIds, 'uuid'));
  const seats = database.selectFrom(requestedIds(seatIds, 'text'));
  return orders
    .crossJoinLateral(ofOrder.as('r'))
    .selectAll('r')
    .unionAll(seats.crossJoinLateral(live.as('r')).selectAll('r'))
    .unionAll(seats.crossJoinLateral(latest.as('r')).selectAll('r'));
});

/**
 * Returns all reservations of these orders and, for each of these seats, the live reservation and the one with the
 * highest epoch.
 */
export async function readReservations(
  transaction: BookingTransaction,
  ids: { readonly seatIds: readonly string[]; readonly orderIds: readonly string[] },
): Promise<StoredReservation[]> {
  const { rows } = await transaction.executeQuery(reservationsLookup(transaction, ids.orderIds, ids.seatIds));
  return rows.map(toStoredReservation);
}

interface LockedSeat {
  readonly id: string;
  readonly status: string;
  readonly currency: string | null;
  readonly event_id: string;
  readonly isEventCancelled: SqlBool;
}

/** Omits seats whose currency was changed while their order was in flight. */
function seatsThatAre(
  status: 'ON_SALE' | 'BLOCKED',
  seats: readonly LockedSeat[],
  events: readonly ReservationEvent[],
): string[] {
  const found = new Map(seats.filter((seat) => seat.status === status).map(({ id, currency }) => [id, currency]));
  for (const { type, seatId, price } of events) {
    if (type === 'ReservationCreated' && (found.get(seatId) ?? price.currency) !== price.currency) found.delete(seatId);
  }
  return [...found.keys()];
}

const seatsLock = compileOnce((database, seatIds: readonly string[]) => {
  const cancelledEvents = database.selectFrom('events').select('id').where('cancelled_at', 'is not', null);
  return database
    .selectFrom('seats')
    .select((eb) => [
      'id',
      'event_id',
      'status',
      'currency',
      eb('event_id', 'in', cancelledEvents).as('isEventCancelled'),
    ])
    .where('id', '=', anyOf(seatIds))
    .orderBy('id')
    .forNoKeyUpdate();
});

async function lockSeats(transaction: BookingTransaction, seatIds: readonly string[]): Promise<LockedSeat[]> {
  return (await transaction.executeQuery(seatsLock(transaction, seatIds))).rows;
}

/**
 * Inserts missing orders that have further seats. Another worker may process those at the same time, and a row must exist
 * before it can be locked. The locks of all its seats protect any other order, which is thus written only once.
 */
async function insertMissingOrders(
  transaction: BookingTransaction,
  events: readonly ReservationEvent[],
  lockedSeatIds: ReadonlySet<string>,
): Promise<void> {
  const orders = new Map<string, StoredOrder>();
  for (const event of events) {
    const isShared = event.orderSeats.some(({ seatId }) => !lockedSeatIds.has(seatId));
    if (isShared && !orders.has(event.orderId)) orders.set(event.orderId, openedOrder(event));
  }
  if (orders.size === 0) return;
  await orderInsertion(transaction, [...orders.values()])
    .onConflict((conflict) => conflict.column('id').doNothing())
    .execute();
}

function unique(values: readonly string[]): string[] {
  return [...new Set(values)];
}
