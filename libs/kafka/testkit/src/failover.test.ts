import { createClient } from '@seatlog/kafka-client';
import { Kafka, logLevel } from 'kafkajs';
import { expect, it } from 'vitest';
import { createTestCluster } from './index.ts';

const topics = [{ name: 'orders' }];

it.each([
  [1, ['before', 'after']],
  ['all', ['before', 'during', 'after']],
] as const)('with acks=%s, a failover leaves %j', async (acks, expected) => {
  await using cluster = await createTestCluster({ brokers: 3, clock: 'virtual', topics });
  const client = createClient(cluster.clientOptions);
  const producer = client.producer({ acks });
  const send = (value: string) => producer.send({ topic: 'orders', value });
  await cluster.waitFor(send('before'));
  await cluster.advance(1000);
  cluster.holdReplication();
  const during = send('during');
  await cluster.advance(100);
  const killed = await cluster.killLeader('orders');
  await cluster.waitFor(during.then(() => send('after')));
  expect(cluster.leaderOf('orders')).not.toBe(killed);
  expect(cluster.records('orders').map(({ value }) => value)).toEqual(expected);
  await expect(cluster.killLeader('orders')).rejects.toThrow('restartKilled');
  await cluster.restartKilled();
  await cluster.killLeader('orders');
  await cluster.restart();
  expect(cluster.records('orders').map(({ value }) => value)).toEqual(expected);
  await cluster.waitFor(client.close());
});

it('replicates again after a hold, and hides replication from hooks', async () => {
  await using cluster = await createTestCluster({ brokers: 3, clock: 'virtual', topics });
  const client = createClient(cluster.clientOptions);
  cluster.onRequest('fetch', { fail: 'UNKNOWN_SERVER_ERROR' });
  const release = cluster.holdReplication();
  let isAcknowledged = false;
  void client
    .producer()
    .send({ topic: 'orders', value: 'a' })
    .then(() => (isAcknowledged = true));
  await cluster.advance(2000);
  expect(isAcknowledged).toBe(false);
  release();
  await cluster.advance(1000);
  expect(isAcknowledged).toBe(true);
  await cluster.waitFor(client.close());
});

it('fails over for a client on sockets, in real time', { tags: 'long' }, async () => {
  await using cluster = await createTestCluster({ brokers: 3, listen: true, topics });
  const producer = new Kafka({ brokers: cluster.bootstrapServers.split(','), logLevel: logLevel.NOTHING }).producer();
  await cluster.killLeader('orders');
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await producer.disconnect();
  expect(cluster.records('orders')).toMatchObject([{ value: 'a' }]);
});

it('names what it cannot do', async () => {
  await using cluster = await createTestCluster({ topics });
  await expect(cluster.killLeader('orders')).rejects.toThrow('brokers: 3');
  expect(() => cluster.leaderOf('orders', 1)).toThrow('orders-1 does not exist');
  await expect(createTestCluster({ brokers: 2 as 3 })).rejects.toThrow('1 or 3');
});
