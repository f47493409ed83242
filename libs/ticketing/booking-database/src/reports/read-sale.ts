/** The state of a sale, for the back office. */
import type { OrderStatus } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { ageMs } from '../connection/expressions.ts';

/** The names of ghost buyers, and of the buyers of a load test. */
const SIMULATED_BUYER = '^(ghost-|load-[0-9a-z]+-[0-9]+$)';
const MINUTES = 20;
const MAX_PENDING_ORDERS = 5;

export interface SeatSale {
  readonly seatId: string;
  readonly isSold: boolean;
  /** What the current owner has paid. */
  readonly paid: number;
  /** Time since a reservation of the seat was last recorded or ended. */
  readonly ageMs: number;
}

export interface PendingOrder {
  readonly orderId: string;
  readonly ageMs: number;
  readonly seats: number;
  readonly recordedSeats: number;
}

export interface SaleRows {
  /** Seats that have ever been reserved. */
  readonly seats: readonly SeatSale[];
  readonly orders: ReadonlyMap<OrderStatus, number>;
  /** The oldest ones. */
  readonly pendingOrders: readonly PendingOrder[];
  /** Seats sold per minute, up to the current one. `ghosts` are all simulated buyers, who are known by their names. */
  readonly minutes: readonly { readonly people: number; readonly ghosts: number }[];
}

export async function readSale(database: BookingDatabase, eventId: string): Promise<SaleRows> {
  const ofEvent = database.selectFrom('orders').where('event_id', '=', eventId);
  const orders = await ofEvent
    .select(({ fn }) => ['status', fn.countAll<number>().as('count')])
    .groupBy('status')
    .execute();
  const pendingOrders = await ofEvent
    .select(({ fn, ref, selectFrom }) => [
      'id as orderId',
      fn<number>('jsonb_array_length', ['seats']).as('seats'),
      ageMs(ref('created_at')).as('ageMs'),
      selectFrom('reservations')
        .select(fn.countAll<number>().as('count'))
        .whereRef('order_id', '=', 'orders.id')
        .$asScalar()
        .as('recordedSeats'),
    ])
    .where('status', '=', sql.lit('PENDING'))
    .orderBy('created_at')
    .limit(MAX_PENDING_ORDERS)
    .execute();
  const minutes = await sql<SaleRows['minutes'][number]>`
    SELECT count(*) FILTER (WHERE user_id !~ ${SIMULATED_BUYER}) AS people,
           count(*) FILTER (WHERE user_id ~ ${SIMULATED_BUYER}) AS ghosts
    FROM generate_series(0, ${MINUTES - 1}) AS ago
    LEFT JOIN reservations ON event_id = ${eventId} AND status <> 'REJECTED'
      AND occurred_at > now() - ${MINUTES} * interval '1 minute'
      AND date_trunc('minute', occurred_at) = date_trunc('minute', now()) - ago * interval '1 minute'
    GROUP BY ago ORDER BY ago DESC`.execute(database);
  const seats = await sql<SeatSale>`
    SELECT seat_id AS "seatId", bool_or(status = 'CONFIRMED') AS "isSold",
           coalesce(sum(price) FILTER (WHERE status = 'CONFIRMED'), 0) AS paid,
           (extract(epoch FROM now() - max(coalesce(ended_at, recorded_at))) * 1000)::float8 AS "ageMs"
    FROM reservations WHERE event_id = ${eventId} GROUP BY seat_id`.execute(database);
  return {
    seats: seats.rows,
    orders: new Map(orders.map(({ status, count }) => [status, count])),
    pendingOrders,
    minutes: minutes.rows,
  };
}
