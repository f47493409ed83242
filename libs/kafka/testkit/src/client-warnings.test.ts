import { type ClientOptions, type ConsumerOptions, createClient } from '@seatlog/kafka-client';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createTestCluster } from './index.ts';

const SECONDS_MS = 6000;

async function start(clientOptions: Partial<ClientOptions> = {}, brokers: 1 | 3 = 1) {
  const topics = [{ name: 'orders', replicationFactor: 1 }];
  const cluster = await createTestCluster({ clock: 'virtual', brokers, topics });
  const warnings: string[] = [];
  const handled: string[] = [];
  const client = createClient({
    ...cluster.clientOptions,
    allowAutoTopicCreation: false,
    onWarning: ({ message, hint }) => void warnings.push(`${message}; ${hint}`),
    ...clientOptions,
  });
  onTestFinished(async () => {
    await cluster.waitFor(client.close());
    await cluster.close();
  });
  const consume = (options: ConsumerOptions) => {
    const consumer = client.consumer({ autoOffsetReset: 'earliest', ...options });
    void (async () => {
      for await (const { topic } of consumer.batches()) handled.push(topic);
    })();
    return consumer;
  };
  return { cluster, client, warnings, handled, consume };
}

it.each(['classic', 'consumer'] as const)(
  'names a missing topic once a minute, and reads it soon after each creation, with the protocol %s',
  async (groupProtocol) => {
    const { cluster, client, warnings, handled, consume } = await start();
    const createAndWrite = async (): Promise<void> => {
      await cluster.createTopic('late');
      const other = createClient(cluster.clientOptions);
      await cluster.waitFor(other.producer().send({ topic: 'late', value: 'a' }));
      await other.close();
      await cluster.advance(SECONDS_MS);
    };
    consume({ groupId: 'readers', groupProtocol, topics: ['orders', 'late'] });
    await cluster.advance(SECONDS_MS);
    expect(warnings).toEqual([expect.stringMatching(/^topic late does not exist.*seatlog topics create late/)]);
    await cluster.advance(60_000);
    await createAndWrite();
    expect([handled.length, warnings.length]).toEqual([1, 2]);

    await cluster.waitFor(client.admin().deleteTopics(['late']));
    await cluster.advance(2 * SECONDS_MS);
    await createAndWrite();
    expect([handled.length, warnings.length]).toEqual([2, 3]);

    const onMetadata = vi.fn(() => 'pass' as const);
    cluster.onRequest('metadata', onMetadata);
    await cluster.advance(60_000);
    expect(onMetadata).not.toHaveBeenCalled();
  },
);

it.each<[string, (test: Awaited<ReturnType<typeof start>>) => unknown]>([
  [
    'topic typo does not exist',
    ({ client }) =>
      client
        .producer()
        .send({ topic: 'typo', value: 'a' })
        .catch(() => {}),
  ],
  ['topic my orders: INVALID_TOPIC', ({ consume }) => consume({ groupId: 'readers', topics: ['my orders'] })],
  ['has no partition 1', ({ consume }) => consume({ topics: ['orders'] }).assign([{ topic: 'orders', partition: 1 }])],
  ['set groupId, or call assign()', ({ consume }) => consume({ topics: ['orders'] })],
  [
    'cannot find the coordinator of group readers',
    ({ cluster, consume }) => {
      cluster.onRequest('findCoordinator', { fail: 'COORDINATOR_NOT_AVAILABLE' });
      consume({ groupId: 'readers', topics: ['orders'] });
    },
  ],
])('warns: %s', async (text, act) => {
  const test = await start();
  act(test);
  await test.cluster.advance(SECONDS_MS);
  expect(test.warnings).toEqual([expect.stringContaining(text)]);
});

it('names the broker of a partition that has no leader', async () => {
  const { cluster, warnings, consume } = await start({}, 3);
  const killed = await cluster.killLeader('orders');
  consume({}).assign([{ topic: 'orders', partition: 0 }]);
  await cluster.advance(SECONDS_MS);
  expect(warnings).toEqual([expect.stringMatching(`^topic orders has no leader.*replicas: ${killed}$`)]);
});

it('names an unreachable broker once for all consumers, by default as a warning of the process', async () => {
  using emitted = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const { cluster, consume } = await start({ brokers: 'nowhere:1', onWarning: undefined as never });
  for (const groupId of ['one', 'two']) consume({ groupId, topics: ['orders'] });
  await cluster.advance(SECONDS_MS);
  expect(emitted.mock.calls).toEqual([
    [
      expect.stringMatching(/^cannot connect to nowhere:1.*check that the broker is running/),
      { type: 'KafkaClientWarning', code: 'CONNECTION_FAILED' },
    ],
  ]);
});

it('says nothing about a topic that the broker creates, or about a quick restart', async () => {
  const { cluster, warnings, consume } = await start({ allowAutoTopicCreation: true });
  consume({ groupId: 'readers', topics: ['new'] });
  await cluster.advance(SECONDS_MS);
  await cluster.restart();
  await cluster.advance(SECONDS_MS);
  expect(warnings).toEqual([]);
});
