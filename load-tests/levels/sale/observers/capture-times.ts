/** Reads from the database of a shop how long after their confirmation the payments of orders were captured. */
import { query } from '@seatlog/local-stack';
import type { OrderTimes } from '../outcomes/confirmations.ts';

const CAPTURES = `
  SELECT orders.id, (extract(epoch FROM payments.settled_at - orders.settled_at) * 1000)::float8 AS ms
  FROM orders JOIN payments ON order_id = orders.id
  WHERE orders.id = ANY($1::uuid[]) AND orders.status = 'CONFIRMED' AND payments.status = 'CAPTURED'`;

/** By order id. Empty if the database is unknown or does not respond. */
export async function captureTimes(
  databaseUrl: string | undefined,
  orders: readonly OrderTimes[],
): Promise<ReadonlyMap<string, number>> {
  if (databaseUrl === undefined) return new Map();
  const { rows } = await query(databaseUrl, CAPTURES, [orders.map(({ orderId }) => orderId)]).catch(() => ({
    rows: [],
  }));
  return new Map(rows.map(({ id, ms }) => [String(id), Math.max(0, Number(ms))]));
}
