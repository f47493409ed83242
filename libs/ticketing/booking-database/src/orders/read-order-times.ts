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
export function readOrderTimes(database: BookingDatabase, orderId: string): Promise<readonly ReservationTimes[]> {
  return database
    .selectFrom('reservations as r')
    .innerJoin('orders', 'orders.id', 'order_id')
    .select(['seat_id as seatId', 'orders.status as orderStatus', 'r.status', 'r.reason'])
    .select(['occurred_at as occurredAt', 'recorded_at as recordedAt', 'ended_at as endedAt'])
    .select(['source_partition as partition', 'source_offset as offset'])
    .select(({ selectFrom }) =>
      selectFrom('refunds')
        .select(({ fn }) => fn.min('notified_at').as('at'))
        .whereRef('reservation_id', '=', 'r.id')
        .as('refundedAt'),
    )
    .where('order_id', '=', orderId)
    .orderBy('seat_id')
    .execute();
}

/**
 * When the latest change of a row of `reservations` was committed. Without `track_commit_timestamp`, it is the start of
 * the row's first transaction, which is too early if the database is slow.
 */
export const committedAt: RawBuilder<Date> = sql`coalesce(
  CASE WHEN current_setting('track_commit_timestamp')::boolean THEN pg_xact_commit_timestamp(xmin) END, recorded_at)`;
