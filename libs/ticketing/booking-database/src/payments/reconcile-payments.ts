/** Finds payments about which no message will come (P4). */
import { issueKinds } from '@seatlog/booking';
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { Sweep } from '../connection/sweep.ts';
import { type DuePayment, wakePayments } from './payments.ts';

const ORDERS_PER_PAGE = 5000;
const FIRST_ID = '00000000-0000-0000-0000-000000000000';

/** Whether the payment in `payments` does not match the decided order in `orders` yet. */
export const isUnsettled = sql`
  CASE coalesce(payments.status, 'AUTHORIZED')
    WHEN 'AUTHORIZED' THEN true
    WHEN 'CANCELLED' THEN orders.status = 'CONFIRMED'
    ELSE jsonb_array_length(jsonb_path_query_array(payments.refunds, '$[*].seatIds[*]')) <
         jsonb_array_length(orders.seats) -
         (SELECT count(*) FROM reservations WHERE order_id = orders.id AND reason IS NULL)
  END`;

/** Whether an operator has issued the order in `orders`. */
export const isIssued = sql`coalesce(orders.payment_reference = ANY(${issueKinds}::text[]), false)`;

/** The `authorizedAmount` of the order in `orders`. */
export const orderTotal = sql`CASE WHEN ${isIssued} THEN 0 ELSE
  (SELECT sum((seat ->> 'amount')::bigint) FROM jsonb_array_elements(orders.seats) AS seat)::bigint END`;

/**
 * Makes the payments due that do not match their orders, and returns their number. Their messages were lost or deleted,
 * or a worker of an earlier release wrote none.
 */
export async function wakeUnsettledPayments(database: BookingDatabase, signal: AbortSignal): Promise<number> {
  const sweep = new Sweep(ORDERS_PER_PAGE);
  let count = 0;
  for (let after: string | undefined = FIRST_ID; after !== undefined && !signal.aborted;) {
    const orderIds = await readOrderIds(database, sql`id > ${after} ORDER BY id LIMIT ${ORDERS_PER_PAGE}`);
    count += await wakeUnsettled(database, orderIds, sweep);
    after = orderIds.at(-1);
  }
  sweep.finish();
  return count;
}

/**
 * Like `wakeUnsettledPayments`, but old sales do not make it slower. A payment only becomes unsettled when its order
 * changes, so this reads the orders that were placed or lost a seat since `changedSince`. It also reads one page of all
 * orders. That page begins after the id `after`, and `next` is that argument for the next call.
 */
export async function wakeUnsettledCurrentPayments(
  database: BookingDatabase,
  { after, changedSince }: { readonly after: string; readonly changedSince: Date },
  signal: AbortSignal,
): Promise<{ readonly count: number; readonly next: string }> {
  const page = await readOrderIds(database, sql`id > ${after} ORDER BY id LIMIT ${ORDERS_PER_PAGE}`);
  page.push(...(await readOrderIds(database, sql`id <= ${after} ORDER BY id LIMIT ${ORDERS_PER_PAGE - page.length}`)));
  const sweep = new Sweep(ORDERS_PER_PAGE);
  let count = await wakeUnsettled(database, page, sweep);
  const hasChanged = sql`created_at >= ${changedSince} UNION SELECT order_id FROM reservations WHERE ended_at >= ${changedSince}`;
  const changed = page.length < ORDERS_PER_PAGE ? [] : await readOrderIds(database, hasChanged);
  while (changed.length > 0 && !signal.aborted)
    count += await wakeUnsettled(database, changed.splice(-ORDERS_PER_PAGE), sweep);
  sweep.finish();
  return { count, next: page.at(-1) ?? after };
}

async function readOrderIds(database: BookingDatabase, condition: RawBuilder<unknown>): Promise<string[]> {
  const { rows } = await sql<{ id: string }>`SELECT id FROM orders WHERE ${condition}`.execute(database);
  return rows.map(({ id }) => id);
}

async function wakeUnsettled(database: BookingDatabase, orderIds: readonly string[], sweep: Sweep): Promise<number> {
  const { rows } = await sql<DuePayment>`
    SELECT orders.id AS "orderId", payment_reference AS reference, orders.event_id AS "eventId",
           ${orderTotal} AS amount, orders.currency,
           (extract(epoch FROM greatest(orders.settled_at, (
             SELECT max(ended_at) FROM reservations WHERE order_id = orders.id
           ))) * 1000)::float8 AS since
    FROM unnest(${orderIds}::uuid[]) AS requested (id)
    CROSS JOIN LATERAL (SELECT * FROM orders WHERE id = requested.id OFFSET 0) AS orders
    LEFT JOIN LATERAL (
      SELECT * FROM payments WHERE order_id = orders.id AND reference = payment_reference OFFSET 0
    ) AS payments ON true
    WHERE orders.status <> 'PENDING' AND payment_reference IS NOT NULL AND due_at IS NULL AND ${isUnsettled}`.execute(
    database,
  );
  await sweep.forEach(
    rows,
    ({ orderId }) => `the payment of order ${orderId}`,
    (part) => wakePayments(database, part),
  );
  return rows.length;
}

export interface Orphan extends DuePayment {
  /** A dead letter names the payment, so a replay may still give it an order. */
  readonly isParked: boolean;
}

/** Returns those payments of our events that belong to no order and have no record. */
export async function findOrphans(database: BookingDatabase, candidates: readonly DuePayment[]): Promise<Orphan[]> {
  if (candidates.length === 0) return [];
  const { rows } = await sql<{ position: number; isParked: boolean }>`
    SELECT number AS position, EXISTS (
      SELECT FROM parked_records
      WHERE replayed_at IS NULL AND position(convert_to(candidate.reference, 'UTF8') IN record_value) > 0
    ) AS "isParked"
    FROM unnest(
      ${candidates.map(({ orderId }) => orderId)}::uuid[],
      ${candidates.map(({ reference }) => reference)}::text[],
      ${candidates.map(({ eventId }) => eventId)}::text[]
    ) WITH ORDINALITY AS candidate (order_id, reference, event_id, number)
    WHERE event_id IN (SELECT id FROM events)
      AND NOT EXISTS (SELECT FROM orders WHERE id = candidate.order_id AND payment_reference = candidate.reference)
      AND NOT EXISTS (SELECT FROM payments WHERE order_id = candidate.order_id AND reference = candidate.reference)`.execute(
    database,
  );
  return rows.flatMap(({ position, isParked }) => {
    const candidate = candidates[position - 1];
    return candidate === undefined ? [] : [{ ...candidate, isParked }];
  });
}
