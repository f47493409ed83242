import { AsyncLocalStorage } from 'node:async_hooks';
import { createClient } from '@seatlog/kafka-client';
import { afterEach, expect, it, vi } from 'vitest';
import { createTestCluster, type TestClusterOptions } from './index.ts';

const NOW = Date.UTC(2020, 0, 1);

afterEach(() => void vi.unstubAllGlobals().useRealTimers());

/** Collects where the running test sets global timers. Other test files share the process, and their timers do not count. */
function watchTimers(): Error[] {
  const calls: Error[] = [];
  const ofTest = new AsyncLocalStorage<Error[]>();
  ofTest.enterWith(calls);
  for (const name of ['setTimeout', 'setInterval', 'setImmediate'] as const) {
    const setTimer = globalThis[name];
    vi.stubGlobal(name, (...args: unknown[]) => {
      ofTest.getStore()?.push(new Error(name));
      return Reflect.apply(setTimer, globalThis, args);
    });
  }
  return calls;
}

it.each<TestClusterOptions>([{}, { listen: true }, { clock: 'virtual', brokers: 3 }])(
  'a cluster with %j retries, restarts and serves a group under fake timers',
  async (options) => {
    vi.useFakeTimers({ now: NOW });
    const timers = watchTimers();
    await using cluster = await createTestCluster({ topics: [{ name: 'orders' }], ...options });
    await using client = createClient(options.listen ? { brokers: cluster.bootstrapServers } : cluster.clientOptions);
    cluster.onRequest('produce', { fail: 'NOT_LEADER_OR_FOLLOWER', times: 1 });
    await cluster.waitFor(client.producer().send({ topic: 'orders', value: 'one' }));
    await cluster.restart();

    const consumer = client.consumer({ groupId: 'readers', topics: ['orders'], autoOffsetReset: 'earliest' });
    const timestamps: number[] = [];
    await cluster.waitFor(
      consumer.run({
        handler: async ({ timestamp }) => {
          timestamps.push(timestamp);
          await consumer.close();
        },
      }),
    );
    expect(timestamps).toEqual([options.clock === 'virtual' ? expect.any(Number) : NOW]);
    expect(timers.map(({ stack }) => stack)).toEqual([]);
  },
);
