import { createClient } from '@seatlog/kafka-client';
import { afterEach, expect, it, vi } from 'vitest';
import { createTestCluster, type TestClusterOptions } from './index.ts';

const NOW = Date.UTC(2020, 0, 1);

afterEach(() => void vi.useRealTimers());

it.each<TestClusterOptions>([{}, { listen: true }, { clock: 'virtual', brokers: 3 }])(
  'a cluster with %j retries, restarts and serves a group under fake timers',
  async (options) => {
    vi.useFakeTimers({ now: NOW });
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
    expect(vi.getTimerCount()).toBe(0);
  },
);
