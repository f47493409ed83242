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

it('Q11: shares the reads that would wait for the database, also without pressure', async () => {
  let statements = 0;
  const reads = new OrderReads({ isUnderPressure: false }, async (ids) => {
    statements += 1;
    return ids.map((orderId) => ({ orderId }));
  });
  const ids = Array.from({ length: 200 }, (_, index) => `${index}`);
  expect(await Promise.all(ids.map((id) => reads.read(id)))).toEqual(ids.map((orderId) => ({ orderId })));
  expect(statements).toBeLessThan(30);
});
