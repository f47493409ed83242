import { expect, it } from 'vitest';
import { SharedBatches } from './shared-batches.ts';

const failure = (code: string) => Object.assign(new Error(code), { code });

function doubling(before: (items: readonly number[]) => unknown = () => {}) {
  const seen: (readonly number[])[] = [];
  const batches = new SharedBatches(50, async (items: readonly number[]) => {
    seen.push(items);
    await before(items);
    return items.map((item) => 2 * item);
  });
  const run = (...items: number[]) => Promise.all(items.map((item) => batches.run(item).catch(({ code }) => code)));
  return { seen, run };
}

it('serves the calls that arrive during a slow batch with the next one', async () => {
  const slow = Promise.withResolvers<void>();
  const { seen, run } = doubling(() => slow.promise);
  const results = [run(1)];
  for (const item of [2, 3]) {
    await new Promise(setImmediate);
    results.push(run(item));
  }
  expect(seen).toEqual([[1]]);
  slow.resolve();
  expect([await Promise.all(results), seen]).toEqual([
    [[2], [4], [6]],
    [[1], [2, 3]],
  ]);
});

it('T21: fails only the item that the database refuses', async () => {
  const { run } = doubling((items) => items.includes(3) && Promise.reject(failure('22P02')));
  expect(await run(1, 2, 3, 4, 5)).toEqual([2, 4, '22P02', 8, 10]);
});

it('fails the open calls in an outage, and serves later ones', async () => {
  let isDown = true;
  const { seen, run } = doubling(() => isDown && Promise.reject(failure('ECONNREFUSED')));
  expect([await run(1, 2), seen.length]).toEqual([['ECONNREFUSED', 'ECONNREFUSED'], 1]);
  isDown = false;
  expect(await run(3)).toEqual([6]);
});

it('T16: splits a batch that exceeds the statement timeout', async () => {
  const timeout = Object.assign(failure('57014'), { message: 'canceling statement due to statement timeout' });
  const { run } = doubling((items) => items.length > 1 && Promise.reject(timeout));
  expect(await run(1, 2, 3, 4, 5)).toEqual([2, 4, 6, 8, 10]);
});
