import { expect, it } from 'vitest';
import { OrderReads } from './order-reads.ts';

it.each([
  [false, [['a'], ['unknown'], ['b']]],
  // The first batch has one item, because the speed of the database is unknown.
  [true, [['a'], ['unknown', 'b']]],
])('gives each buyer their own order from a slow database (under pressure: %s)', async (isUnderPressure, expected) => {
  const [statements, database] = [[] as (readonly string[])[], Promise.withResolvers<void>()];
  const reads = new OrderReads({ isUnderPressure }, async (ids) => {
    statements.push(ids);
    await database.promise;
    return ids.toReversed().flatMap((orderId) => (orderId === 'unknown' ? [] : { orderId }));
  });
  const orders = Promise.all(['a', 'unknown', 'b'].map((id) => reads.read(id)));
  await expect.poll(() => statements).not.toEqual([]);
  database.resolve();
  expect(await orders).toEqual([{ orderId: 'a' }, null, { orderId: 'b' }]);
  expect(statements).toEqual(expected);
});
