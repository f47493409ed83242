import { createClient } from '@seatlog/kafka-client';
import { expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

it('until gives up after withinMs', async () => {
  await using cluster = await createTestCluster({ clock: 'virtual' });
  const start = cluster.now();
  await expect(cluster.until(new Promise(() => undefined), { withinMs: 5000 })).rejects.toThrow(/5000/);
  expect(cluster.now() - start).toBeLessThan(60_000);
});

it.each([
  ['key', 4],
  ['partition', 1],
] as const)('the client runs a handler with concurrency by %s', async (by, expected) => {
  await using cluster = await createTestCluster({ topics: [{ name: 'jobs' }] });
  await using client = createClient({ ...cluster.clientOptions, metadataMaxAgeMs: Infinity });
  const records = Array.from({ length: 50 }, (_, index) => ({ key: `k${index}`, value: 'job' }));
  await client.producer({ lingerMs: 0.5 }).sendBatch('jobs', records);
  const stop = new AbortController();
  let [running, most] = [0, 0];
  await client
    .consumer({ groupId: 'g', topics: ['jobs'], autoOffsetReset: 'earliest', heartbeatIntervalMs: 1000 / 3 })
    .run({
      signal: stop.signal,
      concurrency: { by, max: 4 },
      async handler() {
        most = Math.max(most, ++running);
        await Promise.resolve();
        running -= 1;
        stop.abort();
      },
    });
  expect(most).toBe(expected);
});

it('the client iterates over rounds', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: 'jobs' }] });
  await using client = createClient(cluster.clientOptions);
  await client.producer().send({ topic: 'jobs', value: 'job' });
  await using consumer = client.consumer();
  consumer.assign([{ topic: 'jobs', partition: 0, offset: 'earliest' }]);
  const rounds = consumer.rounds();
  expect((await rounds.next()).value).toMatchObject({ batches: [{ nextOffset: 1 }] });
  await rounds.return?.();
});
