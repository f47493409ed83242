import { sql } from 'kysely';
import { expect, it } from 'vitest';
import { databaseFixture, EVENT } from '../testing/database-fixture.ts';
import { wakeUnsettledCurrentPayments } from './reconcile-payments.ts';

it('P4: each run compares all orders that are new or have lost a seat, and a few runs the others', async () => {
  await using fixture = await databaseFixture();
  const { database } = fixture;
  await sql`
    INSERT INTO orders (id, event_id, user_id, seats, currency, status, payment_reference, created_at)
    SELECT gen_random_uuid(), CASE WHEN n <= 100 THEN ${EVENT} WHEN n <= 200 THEN 'returned' ELSE 'past' END, 'ann',
           '[{"seatId": "any", "epoch": 1, "amount": 100}]', 'EUR', 'CONFIRMED', 'pay-' || n,
           CASE WHEN n <= 100 THEN now() ELSE '2020-01-01' END
    FROM generate_series(1, 7000) AS n`.execute(database);
  await sql`
    INSERT INTO reservations (id, order_id, event_id, seat_id, user_id, epoch, status, reason, price, currency, occurred_at, ended_at)
    SELECT id, id, event_id, 'any', 'ann', 1, 'CANCELLED', 'EVENT_CANCELLED', 100, 'EUR', created_at, now()
    FROM orders WHERE event_id = 'returned'`.execute(database);
  const changedSince = new Date('2021-01-01');
  const due = async (eventId: string) =>
    (await database.selectFrom('payments').select('order_id').where('event_id', '=', eventId).execute()).length;
  const { signal } = new AbortController();

  const { next } = await wakeUnsettledCurrentPayments(
    database,
    { after: '80000000-0000-4000-8000-000000000000', changedSince },
    signal,
  );
  expect([await due(EVENT), await due('returned')]).toEqual([100, 100]);
  expect(await due('past')).toBeLessThanOrEqual(5000);
  await wakeUnsettledCurrentPayments(database, { after: next, changedSince }, signal);
  expect(await due('past')).toBe(6800);
});
