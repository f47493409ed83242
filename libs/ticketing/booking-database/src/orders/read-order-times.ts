import type { EndReason, OrderStatus, ReservationStatus } from '@seatlog/booking';
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';

/** When the rows of a reservation were written. */
export interface ReservationTimes {
  readonly seatId: string;
  readonly orderStatus: OrderStatus;
  readonly status: ReservationStatus;
  readonly reason: EndReason | null;
  /** When the API published the event. */
  readonly occurredAt: Date;
  readonly recordedAt: Date;
  readonly endedAt: Date | null;
  /** When the buyer was notified of the refund. */
  readonly refundedAt: Date | null;
  /** The record that first mentioned the reservation. */
  readonly partition: number | null;
  readonly offset: number | null;
}

/** Returns the reservations of an order sorted by seat id. */
export async function readOrderTimes(database: BookingDatabase, orderId: string): Promise<readonly ReservationTimes[]> {
  const { rows } = await sql<ReservationTimes>`
    SELECT seat_id AS "seatId", orders.status AS "orderStatus", reservations.status, reservations.reason,
           occurred_at AS "occurredAt", recorded_at AS "recordedAt", ended_at AS "endedAt",
           (SELECT min(notified_at) FROM refunds WHERE reservation_id = reservations.id) AS "refundedAt",
           source_partition AS "partition", source_offset AS "offset"
    FROM reservations JOIN orders ON orders.id = order_id
    WHERE order_id = ${orderId}
    ORDER BY seat_id`.execute(database);
  return rows;
}

/**
 * When the latest change of a row of `reservations` was committed. Without `track_commit_timestamp`, it is the start of
 * the row's first transaction, which is too early if the database is slow.
 */
export const committedAt: RawBuilder<Date> = sql`coalesce(
  CASE WHEN current_setting('track_commit_timestamp')::boolean THEN pg_xact_commit_timestamp(xmin) END, recorded_at)`;
