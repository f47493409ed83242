import { createClient, defineTopic, string } from '@seatlog/kafka-client';
import { createTestCluster } from '@seatlog/kafka-testkit';
import { expect, it, vi } from 'vitest';
import { GroupWorker, retrying } from './index.ts';

const jobs = defineTopic({ name: 'jobs', key: string, value: string });
const createLogger = () => ({ info: vi.fn(), warn: vi.fn(), error: vi.fn() });
const pause = () => Promise.resolve();

it('GroupWorker commits a poll only after its handler has succeeded', async () => {
  await using cluster = await createTestCluster({ topics: [{ name: 'jobs' }] });
  await using client = createClient(cluster.clientOptions);
  await client.producer().send({ topic: jobs, key: 'k', value: 'job' });
  const seen: string[] = [];
  const logger = createLogger();
  const worker = new GroupWorker({
    client,
    consumer: { groupId: 'workers', topics: [jobs], autoOffsetReset: 'earliest' },
    handle: async (batches) => {
      seen.push(...batches.flatMap(({ records }) => records.map(({ value }) => value)));
      if (seen.length === 1) throw new Error('database is down');
    },
    logger,
    pause,
  });
  expect(() => worker.check()).toThrow('consumer is not running');
  worker.start();
  await expect.poll(() => seen).toEqual(['job', 'job']);
  worker.check();
  expect(worker.lag()).toMatchObject([{ topic: 'jobs', lag: 0 }]);
  await worker.stop(60_000);
  expect(logger.error).toHaveBeenCalledOnce();
  expect(await client.admin().fetchOffsets('workers')).toMatchObject([{ offset: 1 }]);
});

it('retrying repeats an action after transient errors only', async () => {
  const onRetry = vi.fn();
  const run = retrying({ logger: createLogger(), pause, chance: () => 0, onRetry });
  const action = vi.fn().mockRejectedValueOnce('busy').mockRejectedValueOnce('broken');
  const target = { isPassing: (error: unknown) => error === 'busy' };
  await expect(run('insert', target, new AbortController().signal, action)).rejects.toBe('broken');
  expect(onRetry.mock.calls).toEqual([['insert']]);
});
