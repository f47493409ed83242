import { declaredDetails, type OrderDetails, type StoredOrder, type StoredReservation } from '@seatlog/booking';
import { type Selectable, sql } from 'kysely';
import type { BookingDatabase, Insertion } from '../connection/database.ts';
import { databaseNow } from '../connection/expressions.ts';
import type { OrdersTable, ReservationsTable } from '../schema.ts';

/** The column of each field. Orders are inserted and read through this table, so no statement can lack a field. */
const ORDER_COLUMNS = {
  orderId: 'id',
  eventId: 'event_id',
  userId: 'user_id',
  seats: 'seats',
  currency: 'currency',
  status: 'status',
  reason: 'reason',
  paymentReference: 'payment_reference',
  sessionId: 'session_id',
} as const satisfies Record<Exclude<keyof StoredOrder, keyof OrderDetails>, keyof OrdersTable> & Record<string, string>;

/** Adds a fork's own fields. The column of `giftWrap` is `gift_wrap`, unless the table above names another. */
export const orderColumns: Readonly<Record<string, string>> = {
  ...Object.fromEntries(declaredDetails.map(({ name }) => [name, name.replace(/\B[A-Z]/g, '_$&').toLowerCase()])),
  ...ORDER_COLUMNS,
};

type OrderField = keyof typeof ORDER_COLUMNS;
type OrderSelection = { [Field in OrderField]: `o.${(typeof ORDER_COLUMNS)[Field]} as ${Field}` }[OrderField];

const fields = Object.keys(orderColumns) as OrderField[];
const columns = Object.values(orderColumns) as (typeof ORDER_COLUMNS)[OrderField][];

/** Both select a `StoredOrder` from `orders AS o`: the first in the builder, and the second in SQL text. */
export const orderSelection = fields.map((field) => `o.${orderColumns[field]} as ${field}` as OrderSelection);
export const orderFields = sql.raw(fields.map((field) => `o."${orderColumns[field]}" AS "${field}"`).join());

/** Inserts in the order of the ids, like all locks on orders, so that two workers cannot deadlock. */
export function orderInsertion(database: BookingDatabase, orders: readonly StoredOrder[]): Insertion<'orders'> {
  const rows = orders.map((order) => Object.fromEntries(fields.map((field) => [orderColumns[field], order[field]])));
  // The table gives the types of the columns, because a fork adds its own.
  const newOrders = sql<Selectable<OrdersTable>>`json_populate_recordset(NULL::orders, ${JSON.stringify(rows)})`;
  return database
    .insertInto('orders')
    .columns([...columns, 'settled_at'])
    .expression(
      database
        .selectFrom(newOrders.as('new'))
        .select(columns)
        .select((eb) => eb.case().when('status', '<>', sql.lit('PENDING')).then(databaseNow).end().as('settled_at'))
        .orderBy('id'),
    );
}

export const reservationColumns = [
  'id',
  'order_id',
  'event_id',
  'seat_id',
  'user_id',
  'epoch',
  'status',
  'reason',
  'price',
  'currency',
  'occurred_at',
  'admitted_at',
] as const;

export type StoredReservationRow = Pick<Selectable<ReservationsTable>, (typeof reservationColumns)[number]>;

export function toStoredReservation(row: StoredReservationRow): StoredReservation {
  return {
    reservationId: row.id,
    orderId: row.order_id,
    eventId: row.event_id,
    seatId: row.seat_id,
    userId: row.user_id,
    epoch: row.epoch,
    status: row.status,
    reason: row.reason,
    price: { amount: row.price, currency: row.currency },
    occurredAt: row.occurred_at.getTime(),
    ...(row.admitted_at === null ? {} : { isAdmitted: true }),
  };
}
