import { expect, it } from 'vitest';
import type { RunOptions } from './consumer/types.ts';
import { concurrencyOf, wholeNumberOf } from './deprecated.ts';
import { createHarness } from './testing/harness.ts';

it('the former names of methods still work', async () => {
  const { client, cluster, mockTime } = createHarness();
  const producer = client.producer();
  await mockTime.until(producer.ready('t'));
  expect(producer.post({ topic: 't', value: 'a' })).toBe(true);
  await mockTime.until(producer.sendBatch('t', [{ value: 'b' }]));
  expect(cluster.partition('t', 0).values).toEqual(['a', 'b']);
  const consumer = client.consumer();
  consumer.assign([{ topic: 't', partition: 0, offset: 1 }]);
  const rounds = consumer.rounds();
  expect((await mockTime.until(rounds.next())).value).toMatchObject({ batches: [{ firstOffset: 1 }] });
  await mockTime.until(Promise.resolve(rounds.return?.()));
});

it.each([
  [undefined, 1],
  [null, 1],
  [4, 4],
  [{ by: 'key', max: 3 }, 3],
  [{ by: 'key', max: 0 }, 1],
  [{ by: 'partition', max: 3 }, 1],
  [{ by: 'other', max: 3 }, Number.NaN],
])('the concurrency %j means %d', (concurrency, expected) => {
  expect(concurrencyOf({ concurrency } as RunOptions)).toBe(expected);
});

it.each([
  ['lingerMs', 0.2, 1],
  ['batchSize', Infinity, 2 ** 31 - 1],
  ['lingerMs', -0.2, -0.2],
  ['lingerMs', '1.5', '1.5'],
  ['retries', 1.5, 1.5],
  ['maxBytesPerTurn', 1.5, 1.5],
])('%s: %s is read as %s', (option, value, expected) => {
  expect(wholeNumberOf(option, value)).toBe(expected);
});
