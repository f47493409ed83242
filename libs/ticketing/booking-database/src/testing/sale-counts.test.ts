import { sql } from 'kysely';
import { expect, it } from 'vitest';
import { created, databaseFixture, orderOf, seat } from './database-fixture.ts';
import { CONSISTENT, countSale } from './sale-counts.ts';

it('negative control: the counts of a sale show each kind of damage', async () => {
  await using fixture = await databaseFixture();
  const { database } = fixture;
  await fixture.apply(...[orderOf('ann', 1, 1, 2), orderOf('bob', 1, 3), orderOf('dan', 2, 3)].flatMap(created));
  expect(await countSale(database)).toEqual({ ...CONSISTENT, sold: 3, confirmedOrders: 2, rejectedOrders: 1 });
  await sql`DROP INDEX reservations_one_live_per_seat`.execute(database);
  for (const [damage, expected] of [
    [sql`UPDATE reservations SET recorded_at = recorded_at + interval '1 s' WHERE epoch = 1`, { staleSales: 1 }],
    [sql`UPDATE reservations SET seat_id = ${seat(3)} WHERE seat_id = ${seat(2)}`, { doubledSeats: 1 }],
    [sql`DELETE FROM reservations WHERE seat_id = ${seat(1)}`, { brokenOrders: 1 }],
    [sql`UPDATE orders SET status = 'PENDING' WHERE user_id = 'ann'`, { pendingOrders: 1 }],
  ] as const) {
    await damage.execute(database);
    expect(await countSale(database)).toMatchObject(expected);
  }
});
