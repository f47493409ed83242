// @module-tag long
import { createClient } from '@seatlog/kafka-client';
import { startBroker } from '@seatlog/local-stack';
import { folderOfTest } from '@seatlog/local-stack/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { borrowCluster, borrowedServices } from './borrowed-cluster.ts';
import { startServers } from './start-servers.ts';
import { startTicketing } from './start-ticketing.ts';

async function startOwnCluster() {
  const properties = { 'group.min.session.timeout.ms': '1000', 'group.initial.rebalance.delay.ms': '0' };
  const broker = await startBroker({ dataDirectory: folderOfTest(), properties });
  const client = createClient({ brokers: broker.address });
  onTestFinished(async () => {
    await client.close();
    await broker.stop();
  });
  const admin = client.admin();
  /** Leaves a topic with a record, and a group whose static member has not expired yet. */
  async function use(topic: string, groupId: string) {
    await admin.createTopics([{ name: topic }]);
    await client.producer().send({ topic, value: 'record' });
    const options = { groupId, groupInstanceId: 'static', sessionTimeoutMs: 2000, heartbeatIntervalMs: 200 };
    await using consumer = client.consumer({ ...options, topics: [topic], autoOffsetReset: 'earliest' });
    for await (const batch of consumer.batches()) return await batch.commit();
  }
  const contents = async () => [
    (await admin.listTopics()).flatMap(({ name, internal }) => (internal ? [] : name)),
    (await admin.listGroups()).map(({ groupId }) => groupId),
  ];
  return { brokers: broker.address, admin, use, contents };
}

it('L27: a test takes no database and no Redis from the shell', () => {
  const stores = { DATABASE_URL: 'postgres://shop', REDIS_URL: 'redis://shop' };
  expect(borrowedServices(stores)).toEqual({});
  expect(borrowedServices({ ...stores, BROKERS: 'a:1' })).toEqual({ brokers: 'a:1', isBorrowed: true });
});

it("L27: a temporary shop refuses a cluster with a shop's topics, and deletes only its own", async () => {
  const { brokers, use, contents } = await startOwnCluster();
  await use('other', 'other-readers');
  const report = vi.fn();
  {
    await using _borrowed = await borrowCluster(brokers, 'shop', report);
    await use('reservation-events', 'db-writer');
    const second = startTicketing({ dataDirectory: folderOfTest(), external: borrowedServices({ BROKERS: brokers }) });
    await expect(second).rejects.toThrow('which has the topics reservation-events.');
    expect((await contents())[0]).toEqual(['other', 'reservation-events']);
  }
  expect(report).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(brokers));
  expect(await contents()).toEqual([['other'], ['other-readers']]);
});

it("L27: a user's service needs a cluster without topics and groups, and leaves it so", async () => {
  const { brokers, admin, use, contents } = await startOwnCluster();
  const options = { durable: false, temporary: true, external: borrowedServices({ BROKERS: brokers }) };
  {
    await using _servers = await startServers({ ...options, dataDirectory: folderOfTest() });
    await use('orders', 'workers');
    await use('tickets', 'mailers');
  }
  expect(await contents()).toEqual([[], []]);
  await admin.createTopics([{ name: 'real' }]);
  await expect(startServers({ ...options, dataDirectory: folderOfTest() })).rejects.toThrow('has the topics real.');
  expect(await contents()).toEqual([['real'], []]);
});
