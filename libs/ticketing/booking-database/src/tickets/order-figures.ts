/** What an organiser counts of orders. The totals are sums of the same query, so the two always agree. */
import { type IssueKind, issueKinds } from '@seatlog/booking';
import type { ChannelTotals, DoorCounts, OrderFigures } from '@seatlog/contracts';
import { type RawBuilder, sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';
import { isIssued } from '../payments/reconcile-payments.ts';
import { owedBy } from '../payments/stuck-payments.ts';

const FIGURES = Object.entries({
  orders: sql`(orders.status = 'CONFIRMED')::int`,
  tickets: sql`tickets.live`,
  admitted: sql`tickets.admitted`,
  cancelled: sql`tickets.cancelled`,
  captured: sql`CASE WHEN payments.status = 'CAPTURED' THEN payments.amount END`,
  refunded: sql`payments.refunded`,
  repaid: owedBy('REPAID'),
  boxOfficeTaken: sql`CASE WHEN ${isIssued} THEN tickets.price END`,
  boxOfficeReturned: sql`CASE WHEN ${isIssued} THEN tickets.cancelled_price END`,
} satisfies Record<keyof OrderFigures, unknown>);

/** A ticket that was cancelled after its admission counts only as cancelled, so no more are admitted than valid. */
const TICKET_COUNTS = sql`
  count(*) FILTER (WHERE reason IS NULL) AS live, count(admitted_at) FILTER (WHERE reason IS NULL) AS admitted`;

/** The seats of an order that is pending or rejected have never been tickets. */
function figuresBy(
  key: RawBuilder<unknown>,
  condition: RawBuilder<unknown>,
): RawBuilder<OrderFigures & { key: string }> {
  const sums = FIGURES.map(([name, value]) => sql`coalesce(sum(${value}), 0)::bigint AS ${sql.id(name)}`);
  return sql`
    SELECT ${key} AS key, ${sql.join(sums)} FROM orders
    LEFT JOIN payments ON reference = payment_reference AND payments.order_id = orders.id
    CROSS JOIN LATERAL (
      SELECT ${TICKET_COUNTS}, count(reason) AS cancelled,
             sum(price) AS price, sum(price) FILTER (WHERE reason IS NOT NULL) AS cancelled_price
      FROM reservations WHERE order_id = orders.id AND orders.status IN ('CONFIRMED', 'CANCELLED')
    ) AS tickets
    WHERE ${condition} GROUP BY 1`;
}

export async function readOrderFigures(
  database: BookingDatabase,
  orderIds: readonly string[],
): Promise<Map<string, OrderFigures>> {
  const { rows } = await figuresBy(sql`orders.id`, sql`orders.id = ANY(${orderIds}::uuid[])`).execute(database);
  return new Map(rows.map(({ key, ...figures }) => [key, figures]));
}

/** Returns the channels that have orders. Online orders can be left out, because they are most of the work. */
export async function readTotals(
  database: BookingDatabase,
  eventId: string,
  { onlyIssued = false }: { readonly onlyIssued?: boolean } = {},
): Promise<ChannelTotals[]> {
  const { rows } = await figuresBy(
    sql`CASE WHEN ${isIssued} THEN payment_reference ELSE 'online' END`,
    sql`orders.event_id = ${eventId} AND ${onlyIssued ? isIssued : sql`true`}`,
  ).execute(database);
  const channels: readonly (IssueKind | 'online')[] = ['online', ...issueKinds];
  return channels.flatMap((channel) =>
    rows.flatMap(({ key, ...figures }) => (key === channel ? { channel, ...figures } : [])),
  );
}

export async function countAdmissions(database: BookingDatabase, eventId: string): Promise<DoorCounts> {
  const { rows } = await sql<{ live: number; admitted: number }>`
    SELECT ${TICKET_COUNTS} FROM reservations WHERE event_id = ${eventId} AND status = 'CONFIRMED'
      AND NOT EXISTS (SELECT FROM events WHERE id = ${eventId} AND cancelled_at IS NOT NULL)`.execute(database);
  const { live = 0, admitted = 0 } = rows[0] ?? {};
  return { sold: live, admitted };
}
