import { type EndReason, type OrderStatus, reservationEvents, type ReservationStatus } from '@seatlog/booking';
import type { InferResult } from 'kysely';
import { compileOnce } from '../connection/compile-once.ts';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';
import { probeEach, requestedIds, rowsOf } from '../connection/rows-of.ts';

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

const statesLookup = compileOnce((database, orderIds: readonly string[]) =>
  database
    .selectFrom(requestedIds(orderIds, 'uuid'))
    .crossJoinLateral((eb) =>
      probeEach(eb.selectFrom('orders').selectAll().whereRef('id', '=', 'requested.id')).as('o'),
    )
    .leftJoinLateral(
      (eb) =>
        probeEach(eb.selectFrom('reservations').selectAll('reservations').whereRef('order_id', '=', 'o.id')).as('r'),
      (join) => join.onTrue(),
    )
    .select(['o.id as orderId', 'o.status as orderStatus', 'o.reason as orderReason'])
    .select(['payment_reference as paymentReference', 'seat_id as seatId', 'r.status', 'r.reason'])
    .select(['admitted_at as admittedAt', 'source_partition as partition', 'source_offset as offset'])
    .orderBy('seat_id'),
);

/** The columns of the seat are null if the order has no reservation. */
type StateRow = InferResult<ReturnType<typeof statesLookup>>[number];

/** Like `readOrder`, for several orders. Those without a record are left out. */
export async function readOrderStates(database: BookingDatabase, orderIds: readonly string[]): Promise<OrderState[]> {
  const { rows } = await database.executeQuery(statesLookup(database, [...new Set(orderIds)]));
  return [...Map.groupBy(rows, (row) => row.orderId).values()].flatMap(toOrder);
}

function toOrder(rows: readonly StateRow[]): OrderState[] {
  const [order] = rows;
  if (order === undefined) return [];
  const seats = rows.flatMap(({ seatId, status, reason, admittedAt, partition, offset }): OrderedSeat[] => {
    const source = partition === null || offset === null ? null : { partition, offset };
    return seatId === null || status === null ? [] : [{ seatId, status, reason, admittedAt, source }];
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
  const given = rowsOf(records, {
    id: ['uuid', (record) => record.reservationId],
    partition: ['integer', (record) => record.partition],
    record_offset: ['bigint', (record) => record.offset],
  });
  const rows = await database
    .selectFrom(given.as('record'))
    .select('id')
    .where(({ or, exists, selectFrom }) => {
      const stored = selectFrom('reservations').selectAll().whereRef('reservations.id', '=', 'record.id');
      const parked = selectFrom('parked_records as parked')
        .selectAll()
        .where('parked.topic', '=', reservationEvents.name)
        .whereRef('parked.partition', '=', 'record.partition')
        .whereRef('parked.record_offset', '=', 'record.record_offset');
      return or([exists(stored), exists(parked)]);
    })
    .execute();
  return rows.map(({ id }) => id);
}
