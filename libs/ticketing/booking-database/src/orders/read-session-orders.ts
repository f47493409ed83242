import type { OrderStatus, PlacedOrder } from '@seatlog/booking';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf, arrayOf } from '../connection/expressions.ts';

export interface SessionOrder extends PlacedOrder {
  readonly status: OrderStatus;
  /** Seats that were returned, cancelled or rejected. */
  readonly endedSeatIds: readonly string[];
}

export interface SessionOrdersQuery {
  readonly sessionId: string;
  /** Further orders of the session. A row has no session if a cancellation, or a loss of the log, has created it. */
  readonly orderIds: readonly string[];
  readonly limit: number;
}

/** Returns the latest orders first. */
export function readSessionOrders(database: BookingDatabase, query: SessionOrdersQuery): Promise<SessionOrder[]> {
  return database
    .selectFrom('orders')
    .select(['id as orderId', 'event_id as eventId', 'user_id as userId', 'currency', 'seats', 'status'])
    .select((eb) => {
      const ended = eb
        .selectFrom('reservations')
        .select('seat_id')
        .whereRef('order_id', '=', 'orders.id')
        .where('reservations.status', '<>', 'CONFIRMED');
      return arrayOf(ended).as('endedSeatIds');
    })
    .where((eb) => eb('session_id', '=', query.sessionId).or('id', '=', anyOf(query.orderIds)))
    .orderBy('created_at', 'desc')
    .orderBy('id')
    .limit(query.limit)
    .execute();
}
