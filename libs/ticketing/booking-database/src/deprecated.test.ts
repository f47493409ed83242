import { expect, it } from 'vitest';
import { OrderRepository } from './index.ts';
import { created, databaseFixture, EVENT, orderOf } from './testing/database-fixture.ts';

it("lets a fork's consumer cancel, repair and report through OrderRepository", async () => {
  await using fixture = await databaseFixture();
  const order = orderOf('ann', 1, 1);
  await fixture.apply(...created(order));
  const orders = new OrderRepository(fixture.database);

  expect(await orders.findLiveOrders(EVENT)).toEqual([order.orderId]);
  expect(await orders.cancelOrders([order.orderId], 'OPERATOR')).toEqual([order.orderId]);
  expect(await orders.findLiveOrders(EVENT)).toEqual([]);
  expect(Object.keys(orders)).toEqual(expect.arrayContaining(['rejectLostOrders', 'readSale']));
});
