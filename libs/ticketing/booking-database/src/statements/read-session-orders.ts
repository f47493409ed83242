import type { OrderStatus, PlacedOrder } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../database.ts';

export interface SessionOrder extends PlacedOrder {
  readonly status: OrderStatus;
  /** Seats that were returned, cancelled or rejected. */
  readonly endedSeatIds: readonly string[];
}

export interface SessionOrdersQuery {
  readonly sessionId: string;
  /** Further orders of the session. A worker of an earlier release does not store the session. */
  readonly orderIds: readonly string[];
  readonly limit: number;
}

/** Returns the latest orders first. */
export async function readSessionOrders(database: BookingDatabase, query: SessionOrdersQuery): Promise<SessionOrder[]> {
  const { rows } = await sql<SessionOrder>`
    SELECT id AS "orderId", event_id AS "eventId", user_id AS "userId", currency, seats, status,
           ARRAY(SELECT seat_id FROM reservations WHERE order_id = orders.id AND status <> 'CONFIRMED') AS "endedSeatIds"
    FROM orders
    WHERE session_id = ${query.sessionId} OR id = ANY(${query.orderIds}::uuid[])
    ORDER BY created_at DESC, id
    LIMIT ${query.limit}`.execute(database);
  return rows;
}
