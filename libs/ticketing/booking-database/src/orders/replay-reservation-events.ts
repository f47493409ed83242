/**
 * Applies records again that a restored database has lost (T15). Their buyers have their answers, so a replay repeats what
 * was published (T19): an ended reservation ends for the same reason, and a confirmed order gets its seats, whatever the event
 * says today. The database must have all records of `refund-events`, `payment-events` and `shop-changes` first.
 */
import {
  type Ending,
  type Outcomes,
  type PaymentEvent,
  ReservationLedger,
  reservationIdOf,
  type SeatUpdate,
  type StoredOrder,
  type StoredState,
} from '@seatlog/booking';
import { sql } from 'kysely';
import { repeatCancellation } from '../cancellations/cancel-orders.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { type BookingTransaction, inTransaction } from '../connection/transaction.ts';
import { type ApplyOptions, decideAndWrite, type SourcedEvent } from './apply-reservation-events.ts';
import { lockLedger, lockOrders, readReservations } from './lock-ledger.ts';
import { writeLedger } from './write-ledger.ts';

/** Ends those reservations of these orders whose end was published. Only a restored database has any that are still live. */
export async function repeatEndings(transaction: BookingTransaction, orderIds: readonly string[]): Promise<void> {
  const orders = await lockOrders(transaction, orderIds);
  const reservations = await readReservations(transaction, { seatIds: [], orderIds });
  const outcomes = await readOutcomes(transaction, orders);
  const ledger = new ReservationLedger({ seatIds: [], orders, reservations, outcomes }, Date.now());
  for (const orderId of orderIds) ledger.repeatEndings(orderId);
  await writeLedger(transaction, ledger.changes(), 'seat');
}

/** Keeps the confirmations and endings among these records for the replay of the orders. */
export function recordOutcomes(database: BookingDatabase, events: readonly PaymentEvent[]): Promise<void> {
  const outcomes = events.flatMap((event) => {
    if (event.type === 'PaymentReturned') return [];
    const { type, orderId, occurredAt, seats = type === 'CaptureRequested' ? [{ seatId: '' }] : [] } = event;
    return seats.map((seat) => ({ ...seat, orderId, occurredAt }));
  });
  return inTransaction(database, async (transaction) => {
    const { rows } = await sql<{ orderId: string }>`
      WITH stored AS (
        INSERT INTO published_outcomes AS known (order_id, seat_id, is_confirmed, reason, ended_at)
        SELECT "orderId", "seatId", bool_or(reason IS NULL), min(reason),
               to_timestamp(min("occurredAt") FILTER (WHERE reason IS NOT NULL) / 1000.0)
        FROM jsonb_to_recordset(${JSON.stringify(outcomes)}::jsonb)
          AS outcome ("orderId" uuid, "seatId" text, reason text, "occurredAt" bigint)
        GROUP BY 1, 2 ORDER BY 1, 2
        ON CONFLICT (order_id, seat_id) DO UPDATE SET is_confirmed = known.is_confirmed OR excluded.is_confirmed,
          reason = coalesce(known.reason, excluded.reason), ended_at = coalesce(known.ended_at, excluded.ended_at)
        RETURNING order_id, reason
      )
      SELECT DISTINCT order_id AS "orderId" FROM stored WHERE reason IS NOT NULL
        AND EXISTS (SELECT FROM reservations WHERE order_id = stored.order_id AND reason IS NULL OFFSET 0)`.execute(
      transaction,
    );
    if (rows.length === 0) return;
    const orderIds = rows.map(({ orderId }) => orderId);
    await repeatEndings(transaction, orderIds);
    await repeatCancellations(transaction, orderIds);
  });
}

/** `events` must be in the order of their time, across all partitions. Returns the updates for the seat lock. */
export async function replayReservationEvents(
  database: BookingDatabase,
  events: readonly SourcedEvent[],
  options: ApplyOptions,
): Promise<readonly SeatUpdate[]> {
  if (events.length === 0) return [];
  const orders = events.map(({ event }) => ({ orderId: event.orderId, seats: event.orderSeats }));
  const batch = events.map(({ event }) => event);
  const { seatUpdates } = await inTransaction(database, async (transaction) => {
    const stored = await withRivals(transaction, await lockLedger(transaction, batch));
    const outcomes = await readOutcomes(transaction, orders);
    return decideAndWrite(transaction, { ...stored, outcomes }, events, options);
  });
  await repeatCancellations(
    database,
    orders.map(({ orderId }) => orderId),
  );
  return seatUpdates;
}

/**
 * Cancels the events for whose cancellation seats of these orders have ended, because the record of the cancellation itself
 * may have been lost in the outbox. An event that was created after that ending is another one with the same id.
 */
async function repeatCancellations(database: BookingDatabase, orderIds: readonly string[]): Promise<void> {
  const rows = await database
    .selectFrom('published_outcomes as outcome')
    .innerJoin('orders', 'orders.id', 'outcome.order_id')
    .innerJoin('events', 'events.id', 'orders.event_id')
    .select('events.id')
    .distinct()
    .where('outcome.order_id', '=', anyOf(orderIds))
    .where('outcome.reason', '=', 'EVENT_CANCELLED')
    .where('events.cancelled_at', 'is', null)
    .whereRef('events.created_at', '<=', 'outcome.ended_at')
    .execute();
  for (const { id } of rows) await repeatCancellation(database, id);
}

/** Adds the other orders that have one of the seats, because a published confirmation can take it from them. */
async function withRivals(transaction: BookingTransaction, stored: StoredState): Promise<StoredState> {
  const own = new Set(Array.from(stored.orders, ({ orderId }) => orderId));
  const rivals = [...stored.reservations].filter(({ orderId, reason }) => reason === null && !own.has(orderId));
  if (rivals.length === 0) return stored;
  const orderIds = [...new Set(rivals.map(({ orderId }) => orderId))];
  const orders = [...stored.orders, ...(await lockOrders(transaction, orderIds))];
  const reservations = [...stored.reservations, ...(await readReservations(transaction, { seatIds: [], orderIds }))];
  return { ...stored, orders, reservations };
}

interface OutcomeRow {
  readonly id: string;
  readonly orderId: string;
  readonly seatId: string;
  readonly ending: Ending | null;
  readonly usedUntil: number | null;
  readonly isConfirmed: boolean;
  /** The confirmed orders of the seat that the database does not have as its reservations. */
  readonly promisedTo: readonly string[];
}

/** The refunds of a second payment are no endings, because they leave the order as it is. */
async function readOutcomes(
  database: BookingDatabase,
  orders: readonly Pick<StoredOrder, 'orderId' | 'seats'>[],
): Promise<Outcomes> {
  const wanted = orders.flatMap(({ orderId, seats }) =>
    seats.map(({ seatId }) => ({ id: reservationIdOf(orderId, seatId), orderId, seatId })),
  );
  const { rows } = await sql<OutcomeRow>`
    SELECT wanted.*, (
      SELECT json_build_object('reason', reason, 'endedAt', (extract(epoch FROM at) * 1000)::bigint) FROM (
        SELECT reason, requested_at AS at FROM refunds
        WHERE reservation_id = wanted.id AND reason NOT IN ('DUPLICATE_PAYMENT', 'NOT_IN_ORDER')
        UNION ALL
        SELECT reason, ended_at FROM published_outcomes WHERE order_id = "orderId" AND seat_id = "seatId" AND reason IS NOT NULL
      ) AS endings ORDER BY at LIMIT 1
    ) AS ending, coalesce(
      (SELECT 'Infinity'::float8 FROM admissions WHERE reservation_id = wanted.id),
      (SELECT extract(epoch FROM max(undone_at))::float8 * 1000 FROM undone_admissions WHERE reservation_id = wanted.id)
    ) AS "usedUntil",
    EXISTS (SELECT FROM published_outcomes WHERE order_id = "orderId" AND is_confirmed OFFSET 0) AS "isConfirmed",
    ARRAY(
      SELECT order_id::text FROM published_outcomes AS promise WHERE seat_id = "seatId" AND is_confirmed
        AND NOT EXISTS (SELECT FROM reservations WHERE order_id = promise.order_id AND seat_id = promise.seat_id OFFSET 0)
    ) AS "promisedTo"
    FROM (
      SELECT DISTINCT * FROM jsonb_to_recordset(${JSON.stringify(wanted)}::jsonb) AS seat (id uuid, "orderId" uuid, "seatId" text)
    ) AS wanted`.execute(database);
  const confirmed = rows.filter(({ isConfirmed, usedUntil }) => isConfirmed || usedUntil !== null);
  return {
    confirmedOrderIds: new Set(confirmed.map(({ orderId }) => orderId)),
    promised: new Map(
      rows.map(({ seatId, promisedTo }) => [seatId, promisedTo.map((id) => reservationIdOf(id, seatId))]),
    ),
    endings: new Map(rows.flatMap(({ id, ending }) => (ending === null ? [] : [[id, ending]]))),
    usedUntil: new Map(rows.flatMap(({ id, usedUntil }) => (usedUntil === null ? [] : [[id, usedUntil]]))),
  };
}
