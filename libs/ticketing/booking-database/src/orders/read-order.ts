import { type EndReason, type OrderStatus, reservationEvents, type ReservationStatus } from '@seatlog/booking';
import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';

export interface OrderState {
  readonly orderId: string;
  readonly status: OrderStatus;
  readonly reason: EndReason | null;
  readonly paymentReference?: string | null;
  readonly seats: readonly OrderedSeat[];
}

export interface OrderedSeat {
  readonly seatId: string;
  readonly status: ReservationStatus;
  readonly reason: EndReason | null;
  /** When the ticket was used at the door. */
  readonly admittedAt?: Date | null;
  /** The record that first mentioned the reservation; null if there was none. */
  readonly source: { readonly partition: number; readonly offset: number } | null;
}

/** Returns null if nothing has been recorded for the order yet. Seats without a recorded reservation are omitted. */
export async function readOrder(database: BookingDatabase, orderId: string): Promise<OrderState | null> {
  return toOrder(await selectRows(database, [orderId]));
}

/** Like `readOrder`, for several orders. Those without a record are left out. */
export async function readOrderStates(database: BookingDatabase, orderIds: readonly string[]): Promise<OrderState[]> {
  const byOrder = Map.groupBy(await selectRows(database, orderIds), (row) => row.order_id);
  return [...byOrder.values()].flatMap((rows) => toOrder(rows) ?? []);
}

function selectRows(database: BookingDatabase, orderIds: readonly string[]) {
  return database
    .selectFrom('orders')
    .leftJoin('reservations', 'reservations.order_id', 'orders.id')
    .where('orders.id', '=', anyOf(orderIds))
    .select([
      'orders.id as order_id',
      'orders.status as order_status',
      'orders.reason as order_reason',
      'orders.payment_reference',
      'reservations.seat_id',
      'reservations.status',
      'reservations.reason',
      'reservations.admitted_at',
      'reservations.source_partition',
      'reservations.source_offset',
    ])
    .orderBy('reservations.seat_id')
    .execute();
}

function toOrder(rows: Awaited<ReturnType<typeof selectRows>>): OrderState | null {
  const [order] = rows;
  if (order === undefined) return null;
  const seats = rows.flatMap((row): OrderedSeat[] => {
    const { seat_id: seatId, status } = row;
    if (seatId === null || status === null) return [];
    const { source_partition: partition, source_offset: offset, reason, admitted_at: admittedAt } = row;
    const source = partition === null || offset === null ? null : { partition, offset };
    return [{ seatId, status, reason, admittedAt, source }];
  });
  return {
    orderId: order.order_id,
    status: order.order_status,
    reason: order.order_reason,
    paymentReference: order.payment_reference,
    seats,
  };
}

/** Returns those of the orders of which the database has a record. */
export async function findRecordedOrders(database: BookingDatabase, orderIds: readonly string[]): Promise<Set<string>> {
  const rows = await database.selectFrom('orders').select('id').where('id', '=', anyOf(orderIds)).execute();
  return new Set(rows.map(({ id }) => id));
}

/** Position of a `ReservationCreated` record. */
export interface ReservationRecord {
  readonly reservationId: string;
  readonly partition: number;
  readonly offset: number;
}

/** Returns the ids of those reservations that have a row, or whose record is parked. */
export async function findRecorded(
  database: BookingDatabase,
  records: readonly ReservationRecord[],
): Promise<readonly string[]> {
  if (records.length === 0) return [];
  const { rows } = await sql<{ readonly id: string }>`
    SELECT id FROM unnest(
      ${records.map(({ reservationId }) => reservationId)}::uuid[],
      ${records.map(({ partition }) => partition)}::integer[],
      ${records.map(({ offset }) => offset)}::bigint[]
    ) AS record (id, partition, record_offset)
    WHERE EXISTS (SELECT FROM reservations WHERE reservations.id = record.id)
       OR EXISTS (SELECT FROM parked_records AS parked
                  WHERE parked.topic = ${reservationEvents.name} AND parked.partition = record.partition
                    AND parked.record_offset = record.record_offset)`.execute(database);
  return rows.map(({ id }) => id);
}
