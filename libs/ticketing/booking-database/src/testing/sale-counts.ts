import { sql } from 'kysely';
import type { BookingDatabase } from '../connection/database.ts';

/** The counts that must be 0 after all events have been processed. */
export const CONSISTENT = { doubledSeats: 0, staleSales: 0, pendingOrders: 0, brokenOrders: 0 };

type SaleCounts = Record<keyof typeof CONSISTENT | 'sold' | 'confirmedOrders' | 'rejectedOrders', number>;

/** A sale is stale if a later epoch of its seat was recorded before it. An order is broken if it has the wrong seats. */
export async function countSale(database: BookingDatabase): Promise<SaleCounts> {
  const { rows } = await sql<SaleCounts>`
    WITH live AS (SELECT * FROM reservations WHERE status = 'CONFIRMED'),
      ended AS (SELECT * FROM reservations WHERE status <> 'CONFIRMED'),
      live_of_order AS (SELECT order_id, count(*) AS seats FROM live GROUP BY order_id)
    SELECT
      (SELECT count(*) FROM (SELECT FROM live GROUP BY seat_id HAVING count(*) > 1) AS doubled) AS "doubledSeats",
      (SELECT count(*) FROM live WHERE EXISTS (
        SELECT FROM ended AS later
        WHERE later.seat_id = live.seat_id AND later.epoch > live.epoch AND later.recorded_at < live.recorded_at
      )) AS "staleSales",
      (SELECT count(*) FROM orders WHERE status = 'PENDING') AS "pendingOrders",
      (SELECT count(*) FROM orders LEFT JOIN live_of_order ON order_id = orders.id
        WHERE status <> 'PENDING' AND coalesce(live_of_order.seats, 0)
          <> CASE status WHEN 'CONFIRMED' THEN jsonb_array_length(orders.seats) ELSE 0 END) AS "brokenOrders",
      (SELECT count(*) FROM live) AS "sold",
      (SELECT count(*) FROM orders WHERE status = 'CONFIRMED') AS "confirmedOrders",
      (SELECT count(*) FROM orders WHERE status = 'REJECTED') AS "rejectedOrders"`.execute(database);
  return rows[0]!;
}
