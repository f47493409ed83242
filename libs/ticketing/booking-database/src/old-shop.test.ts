// @module-tag long
/** Counts the rows that statements read in a database with many old orders. */
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { sql } from 'kysely';
import { beforeAll, expect, it } from 'vitest';
import type { BookingDatabase } from './connection/database.ts';
import { requestMissingRefunds } from './log-loss/request-missing-refunds.ts';
import { auditEvent, findReservedEvents } from './reports/audit-event.ts';
import { databaseFixture } from './testing/database-fixture.ts';
import { ContactRepository } from './tickets/contact-repository.ts';
import { LATEST_ORDERS } from './tickets/find-orders.ts';
import { MailRepository } from './tickets/mail-repository.ts';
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
      INSERT INTO contacts SELECT md5(n::text)::uuid, 'Søren Berg' || n || 'x', 's_' || n || '@example.org',
        'søren berg' || n || 'x s_' || n || '@example.org' ${each};
      INSERT INTO payments (order_id, reference, event_id, amount, currency) SELECT id, payment_reference, event_id, 1, 'EUR' FROM orders;
      INSERT INTO mails (message_id, order_id, request, status) SELECT id, id, '{}', 'SENT' FROM orders;
      INSERT INTO reservations (id, order_id, event_id, seat_id, user_id, epoch, status, price, currency, occurred_at)
      SELECT id, id, event_id, id, user_id, 1, status, 1, currency, created_at FROM orders;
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

it('E12: finds the older orders too, if only a few of the latest ones match', async () => {
  const { orders, hasMore } = (await search('7777x')).result;
  expect([orders.map(({ userId }) => userId), hasMore]).toEqual([['user17777x', 'user7777x'], false]);
});

it.each(['', 'soren'])('E12: reads only the latest orders if enough of them match "%s"', async (text) => {
  const { result, rows } = await search(text);
  expect([result.orders[0]?.userId, result.hasMore]).toEqual([`user${ORDERS}x`, true]);
  expect(rows).toBeLessThan(FEW_ROWS);
});

it.each<[string, (database: BookingDatabase) => Promise<unknown>]>([
  ['the metric of failed mails', (database) => new MailRepository(database).countRecentFailures()],
  ['the list of failed mails', (database) => new MailRepository(database).readFailed()],
  ['the search for missing refunds', (database) => requestMissingRefunds(database, 'seat')],
  ['the audit of one event', (database) => auditEvent(database, 'past-1')],
  ['the list of events to audit', (database) => findReservedEvents(database, 60_000)],
])('%s reads few rows', async (_, work) => {
  expect((await countRows(work)).rows).toBeLessThan(FEW_ROWS);
});

it('E15: the erasure does not read the orders whose contacts are erased', async () => {
  await sql`UPDATE contacts SET name = NULL, email = NULL WHERE order_id <> ${OLDEST}`.execute(fixture.database);
  await sql`ANALYZE contacts`.execute(fixture.database);
  const eventIds = Array.from({ length: ORDERS / 100 }, (_, index) => `past-${index}`);
  const { result, rows } = await countRows((database) =>
    new ContactRepository(database).findOrdersOfEvents(eventIds, 1000),
  );
  expect(result).toEqual([OLDEST]);
  expect(rows).toBeLessThan(FEW_ROWS);
});
