import { expect, it } from 'vitest';
import { cancelled, created, databaseFixture, orderOf, seat } from '../testing/database-fixture.ts';
import { readSessionOrders } from './read-session-orders.ts';

it('P16: stores the session of an order, and returns the orders of one session, latest first', async () => {
  await using fixture = await databaseFixture();
  await fixture.reset();
  const [first, second, other, sessionless] = [
    orderOf('a', 1, 1, 2),
    orderOf('b', 1, 3),
    orderOf('c', 1, 4),
    orderOf('d', 1, 5),
  ];
  for (const [order, sessionId] of [
    [first, 'ann'],
    [second, 'ann'],
    [other, 'bob'],
    [sessionless, undefined],
  ] as const) {
    await fixture.apply(...created(order).map((event) => ({ ...event, sessionId })));
  }
  await fixture.apply(...cancelled(second));
  expect(await readSessionOrders(fixture.database, { sessionId: 'ann', orderIds: [], limit: 9 })).toEqual([
    { ...second, status: 'CANCELLED', endedSeatIds: [seat(3)] },
    { ...first, status: 'CONFIRMED', endedSeatIds: [] },
  ]);
});

it('P16: also returns a named order whose row has no session', async () => {
  await using fixture = await databaseFixture();
  const [named, other] = [orderOf('a', 1, 1), orderOf('b', 1, 2)];
  await fixture.apply(...cancelled(named), ...cancelled(other));
  const orders = await readSessionOrders(fixture.database, { sessionId: 'ann', orderIds: [named.orderId], limit: 9 });
  expect(orders).toMatchObject([{ orderId: named.orderId, status: 'CANCELLED' }]);
});
