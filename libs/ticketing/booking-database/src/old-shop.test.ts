// @module-tag long
/** Counts the rows that statements read in a database with many old orders. */
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeAll, expect, it } from 'vitest';
import type { BookingDatabase } from './database.ts';
import { databaseFixture } from './testing/database-fixture.ts';
import { LATEST_ORDERS } from './tickets/find-orders.ts';
import { TicketRepository } from './tickets/ticket-repository.ts';

const ORDERS = 4 * LATEST_ORDERS;
/** The id of the oldest order, which is the MD5 of its number. */
const OLDEST = 'c4ca4238-a0b9-2382-0dcc-509a6f75849b';
const FEW_ROWS = ORDERS / 20;

const fixture = fixtureOfSuite(databaseFixture);
beforeAll(async () => {
  const each = `FROM generate_series(1, ${ORDERS}) AS n`;
  await sql
    .raw(`
      INSERT INTO orders (id, event_id, user_id, seats, currency, status, payment_reference, created_at)
      SELECT md5(n::text)::uuid, 'past-' || n / 100, 'user' || n || 'x', '[]', 'EUR', 'CONFIRMED', 'pay_' || n || 'xy', to_timestamp(n) ${each};
      INSERT INTO contacts SELECT md5(n::text)::uuid, 'Søren Berg' || n || 'x', 's_' || n || '@example.org', 's_' || n || '@example.org' ${each};
      INSERT INTO payments (order_id, reference, event_id, amount, currency) SELECT id, payment_reference, event_id, 1, 'EUR' FROM orders;
      ANALYZE`)
    .execute(fixture.database);
});

function countRows<T>(work: (database: BookingDatabase) => Promise<T>): Promise<{ result: T; rows: number }> {
  return fixture.database.transaction().execute(async (transaction) => {
    const statement = sql<{
      count: number;
    }>`SELECT sum(seq_tup_read + idx_tup_fetch)::bigint AS count FROM pg_stat_xact_user_tables`;
    const count = async (): Promise<number> => (await statement.execute(transaction)).rows[0]!.count;
    const before = await count();
    const result = await work(transaction);
    return { result, rows: (await count()) - before };
  });
}

const search = (text: string, eventId?: string) =>
  countRows((database) => new TicketRepository(database).search({ text, eventId, limit: 10 }));

it.each(['S_1@Example.org', 'soren s_1@example.org', '#C4CA4238', OLDEST, 'pay_1xy'])(
  'E12: finds an order by %s without reading the others',
  async (text) => {
    const { result, rows } = await search(text);
    expect(result.orders).toMatchObject([{ orderId: OLDEST }]);
    expect(rows).toBeLessThan(FEW_ROWS);
  },
);

it.each(['soren berg1x', 's_1@example.or', 'berg user1x', 'c4ca42', 'PAY_1x'])(
  'E12: finds the oldest order by the part %s, and within an event reads only that',
  async (text) => {
    const inAll = await search(text);
    const inEvent = await search(text, 'past-0');
    for (const { result } of [inAll, inEvent]) expect(result.orders).toMatchObject([{ orderId: OLDEST }]);
    expect(inAll.rows).toBeGreaterThan(ORDERS);
    expect(inEvent.rows).toBeLessThan(FEW_ROWS);
    expect((await search(text, 'past-1')).result.orders).toEqual([]);
  },
);

it.each(['', 'soren'])('E12: reads only the latest orders if enough of them match "%s"', async (text) => {
  const { result, rows } = await search(text);
  expect([result.orders[0]?.userId, result.hasMore]).toEqual([`user${ORDERS}x`, true]);
  expect(rows).toBeLessThan(FEW_ROWS);
});
