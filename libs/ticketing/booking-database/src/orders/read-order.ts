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
  return (await readOrderStates(database, [orderId]))[0] ?? null;
}

interface StateRow extends Omit<OrderedSeat, 'seatId' | 'source'> {
  readonly orderId: string;
  readonly orderStatus: OrderStatus;
  readonly orderReason: EndReason | null;
  readonly paymentReference: string | null;
  /** Null if the order has no reservation. */
  readonly seatId: string | null;
  readonly partition: number | null;
  readonly offset: number | null;
}

/** Like `readOrder`, for several orders. Those without a record are left out. */
export async function readOrderStates(database: BookingDatabase, orderIds: readonly string[]): Promise<OrderState[]> {
  // One index probe per order. A join would scan the reservations, whose statistics lag behind during a sale.
  const { rows } = await sql<StateRow>`
    SELECT o.id AS "orderId", o.status AS "orderStatus", o.reason AS "orderReason", payment_reference AS "paymentReference",
           seat_id AS "seatId", r.status, r.reason, admitted_at AS "admittedAt", source_partition AS partition,
           source_offset AS "offset"
    FROM unnest(${[...new Set(orderIds)]}::uuid[]) AS requested (id)
    CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = requested.id OFFSET 0) AS o
    LEFT JOIN LATERAL (SELECT * FROM reservations WHERE order_id = o.id OFFSET 0) AS r ON true
    ORDER BY seat_id`.execute(database);
  return [...Map.groupBy(rows, (row) => row.orderId).values()].flatMap(toOrder);
}

function toOrder(rows: readonly StateRow[]): OrderState[] {
  const [order] = rows;
  if (order === undefined) return [];
  const seats = rows.flatMap(({ seatId, status, reason, admittedAt = null, partition, offset }): OrderedSeat[] => {
    const source = partition === null || offset === null ? null : { partition, offset };
    return seatId === null ? [] : [{ seatId, status, reason, admittedAt, source }];
  });
  const { orderId, orderStatus: status, orderReason: reason, paymentReference } = order;
  return [{ orderId, status, reason, paymentReference, seats }];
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
