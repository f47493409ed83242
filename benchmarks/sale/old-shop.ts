/** Builds the database of a theatre that has been selling for years. The records of its orders have left the log. */
import path from 'node:path';
import { openDatabase, readEvents, readPackedHalls } from '@seatlog/booking-database';
import { query, startPostgres } from '@seatlog/local-stack';
import { migrate } from '@seatlog/provisioning';
import { type Sale, type SaleOptions, startSale } from './sale.ts';

const SEATS_PER_EVENT = 2000;

interface History {
  /** Performances that are on sale. */
  readonly events: number;
  /** How many seats of each are sold. */
  readonly sold: number;
  /** Orders of past performances. */
  readonly orders: number;
}

/** One performance $1 with $2 orders, which begins in $3 hours. Every twentieth order was cancelled and refunded. */
const PERFORMANCE = `
  WITH times AS (SELECT now() + $3::integer * interval '1 hour' AS starts_at),
  hall AS (
    SELECT n, $1 || ':A-' || n / 50 + 1 || '-' || n % 50 + 1 AS seat_id FROM generate_series(0, ${SEATS_PER_EVENT - 1}) AS n),
  sold AS MATERIALIZED (
    SELECT seat_id, least(starts_at, now() - interval '8 days') - n * interval '10 minutes' AS at,
           gen_random_uuid() AS order_id, gen_random_uuid() AS reservation_id, 'pay_' || gen_random_uuid() AS reference,
           'buyer-' || n AS user_id, 'Jonas Berg' || n AS name, 'jonas' || n || '@' || $1 || '.example' AS email,
           CASE WHEN n % 20 = 19 THEN 'CANCELLED' ELSE 'CONFIRMED' END AS status, CASE WHEN n % 20 = 19 THEN 'BUYER' END AS reason
    FROM times, hall WHERE n < $2::integer),
  event AS (
    INSERT INTO events (id, name, currency, starts_at, sale_ends_at, refundable_until, created_at)
    SELECT $1, $1, 'EUR', starts_at, starts_at, starts_at, least(starts_at, now()) - interval '30 days' FROM times),
  seats AS (
    INSERT INTO seats (id, event_id, section, row_name, number, price)
    SELECT seat_id, $1, 'A', (n / 50 + 1)::text, n % 50 + 1, 4500 FROM hall),
  orders AS (
    INSERT INTO orders (id, event_id, user_id, seats, currency, status, reason, payment_reference, created_at, settled_at)
    SELECT order_id, $1, user_id, jsonb_build_array(jsonb_build_object('seatId', seat_id, 'epoch', 1, 'amount', 4500)),
           'EUR', status, reason, reference, at, at FROM sold),
  payments AS (
    INSERT INTO payments (order_id, reference, event_id, amount, currency, status, due_at, created_at, settled_at)
    SELECT order_id, reference, $1, 4500, 'EUR', replace(status, 'CONFIRMED', 'CAPTURED'), NULL, at, at FROM sold),
  contacts AS (INSERT INTO contacts SELECT order_id, name, email, lower(name) || ' ' || email FROM sold),
  mails AS (
    INSERT INTO mails (message_id, order_id, request, status, attempts, next_attempt_at, created_at)
    SELECT order_id, order_id, '{"kind": "confirmation"}', 'SENT', 1, at, at FROM sold),
  refunds AS (
    INSERT INTO refunds (id, reservation_id, order_id, user_id, seat_id, amount, currency, reason, payment_reference, requested_at)
    SELECT reservation_id, reservation_id, order_id, user_id, seat_id, 4500, 'EUR', reason, reference, at FROM sold
    WHERE reason IS NOT NULL)
  INSERT INTO reservations (id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency, occurred_at,
                            recorded_at, ended_at)
  SELECT reservation_id, order_id, $1, seat_id, user_id, 1, status, reason, 4500, 'EUR', at, at,
         CASE WHEN reason IS NOT NULL THEN at END FROM sold`;

/** Starts a shop on a copy of the database in this folder, which is built first unless an earlier run has left it there. */
export async function startShopWith(history: History, folder: string, options: SaleOptions): Promise<Sale> {
  await using resources = new AsyncDisposableStack();
  const dataDirectory = path.join(folder, `${history.events}-${history.sold}-${history.orders}`);
  const postgres = resources.use(await startPostgres({ dataDirectory }));
  await storeHistory(postgres.url, history);
  await query(postgres.adminUrl, 'DROP DATABASE IF EXISTS shop');
  await query(postgres.adminUrl, 'CREATE DATABASE shop TEMPLATE seatlog STRATEGY file_copy');
  const sale = resources.use(
    await startSale({ ...options, external: { databaseUrl: new URL('shop', postgres.url).href } }),
  );
  const owned = resources.move();
  return {
    ...sale,
    get pids() {
      return new Map(sale.pids).set('postgres', postgres.process.pid);
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

async function storeHistory(url: string, { events, sold, orders }: History): Promise<void> {
  await migrate(url);
  const stored = new Set((await query(url, 'SELECT id FROM events')).rows.map(({ id }) => id));
  const past = Array.from({ length: Math.ceil(orders / SEATS_PER_EVENT) }, (_, index) => ({
    id: `past-${index}`,
    orders: orders - index * SEATS_PER_EVENT,
    hours: -24 * (8 + index),
  }));
  const current = Array.from({ length: events }, (_, index) => ({
    id: `season-${index}`,
    orders: sold,
    hours: 8 * (90 + index),
  }));
  const missing = [...past.toReversed(), ...current].filter(({ id }) => !stored.has(id));
  for (const each of missing) await query(url, PERFORMANCE, [each.id, each.orders, each.hours]);
  // As `events apply` does. The first start would otherwise pack the halls.
  await using database = openDatabase({ url, applicationName: 'old-sales' });
  await readPackedHalls(database, await readEvents(database));
  // PostgreSQL would otherwise do this during the measurement.
  if (missing.length > 0) await query(url, 'VACUUM (ANALYZE)');
}
