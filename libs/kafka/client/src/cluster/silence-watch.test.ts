import { apis } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import type { Consumer } from '../consumer/types.ts';
import { createHarness } from '../testing/harness.ts';

const T0 = { topic: 't', partition: 0, offset: 0 };
const FAILOVER_MS = 2500;

/** Broker 1 leads `t` and coordinates the group. */
function setUp(brokers = 'bootstrap:9092', partitions = 1) {
  const harness = createHarness({ brokerCount: 3, brokers, partitions });
  const { cluster, mockTime } = harness;
  /** Returns half a second after broker 2 has taken over, which is long before any timeout. */
  const failOver = async ({ isFenced = true } = {}): Promise<void> => {
    cluster.silent.add(1);
    await mockTime.advance(FAILOVER_MS);
    if (isFenced) cluster.down.add(1);
    Object.assign(cluster.partition('t', 0), { leader: 2, leaderEpoch: cluster.partition('t', 0).leaderEpoch + 1 });
    await mockTime.advance(500);
  };
  return { ...harness, failOver };
}

function read(consumer: Consumer): readonly number[] {
  const offsets: number[] = [];
  void (async () => {
    for await (const { records } of consumer.batches()) offsets.push(...records.map(({ offset }) => offset));
  })();
  return offsets;
}

const resultOf = (call: Promise<unknown>): Promise<unknown> => Promise.race([call, Promise.resolve('in flight')]);

describe.each(['bootstrap:9092', 'broker-1:9092'])(
  'after a broker has gone silent, with the bootstrap %s',
  (brokers) => {
    it.each([true, false])('an idle consumer follows the new leader (old one fenced: %s)', async (isFenced) => {
      const { client, cluster, mockTime, write, failOver } = setUp(brokers);
      const consumer = client.consumer();
      consumer.assign([T0]);
      const offsets = read(consumer);
      await write(['a']);
      await mockTime.advance(50);
      await failOver({ isFenced });
      expect(cluster.requests.findLast(({ api }) => api === apis.fetch)?.brokerId).toBe(2);
      await write(['b']);
      await mockTime.advance(50);
      expect(offsets).toEqual([0, 1]);
    });

    it.each([true, false])('a producer sends its batch to the new leader (old one fenced: %s)', async (isFenced) => {
      const { client, mockTime, failOver } = setUp(brokers);
      const producer = client.producer();
      await mockTime.until(producer.send({ topic: 't', value: 'a' }));
      const sent = producer.send({ topic: 't', value: 'b' });
      await failOver({ isFenced });
      expect(await resultOf(sent)).toMatchObject({ offset: 1 });
    });

    it('an admin gives up its request and its attempt to connect', async () => {
      const { client, write, failOver } = setUp(brokers);
      await write(['a']);
      const calls = Promise.all([client.admin().listTopics(), client.admin().listOffsets([T0], 'latest')]);
      await failOver();
      expect(await resultOf(calls)).toMatchObject([[{ name: 't' }], [{ offset: 1 }]]);
    });

    it('a member joins at the new coordinator', async () => {
      const { client, cluster, mockTime, failOver } = setUp(brokers);
      cluster.onRequest = ({ api, brokerId }) => (api === apis.joinGroup && brokerId === 1 ? 'drop-request' : 'handle');
      const consumer = client.consumer({ groupId: 'g', topics: ['t'] });
      read(consumer);
      await mockTime.advance(2000);
      await failOver();
      expect(consumer.assignment).toMatchObject([{ topic: 't', partition: 0 }]);
    });

    it('a commit reaches the new coordinator', async () => {
      const { client, cluster, mockTime, failOver } = setUp(brokers);
      const consumer = client.consumer({ groupId: 'g', topics: ['t'] });
      read(consumer);
      await mockTime.advance(2000);
      void consumer.commit([{ ...T0, offset: 7 }]);
      await failOver();
      expect(cluster.group.offsets.get('t-0')).toBe(7);
    });
  },
);

it.each([1, 2, 3])('finds the new leader although all leaders wait for the silent broker %i', async (silent) => {
  const { client, cluster, mockTime } = setUp(`broker-${silent}:9092`, 3);
  const partitions = [0, 1, 2].map((index) => Object.assign(cluster.partition('t', index), { leader: index + 1 }));
  const producer = client.producer();
  const send = (partition: number) => producer.send({ topic: 't', partition, value: 'a' });
  await mockTime.until(Promise.all([0, 1, 2].map(send)));
  // Opens a control connection to each broker.
  await mockTime.until(
    client.admin().listOffsets(
      [0, 1, 2].map((partition) => ({ topic: 't', partition })),
      'latest',
    ),
  );
  cluster.silent.add(silent);
  cluster.onRequest = ({ api }) => (api === apis.produce ? 'drop-response' : 'handle');
  void Promise.allSettled([0, 1, 2].map(send));
  await mockTime.advance(FAILOVER_MS);
  cluster.down.add(silent);
  Object.assign(partitions[silent - 1] ?? {}, { leader: (silent % 3) + 1, leaderEpoch: 1 });
  const before = cluster.countOf('Produce');
  await mockTime.advance(500);
  expect(cluster.countOf('Produce')).toBeGreaterThan(before);
});

it('repeats no request to brokers that are only slow', async () => {
  const { client, cluster, mockTime } = setUp();
  const producer = client.producer({ enableIdempotence: false });
  await mockTime.until(producer.send({ topic: 't', value: 'a' }));
  cluster.script(apis.produce, () => 'drop-response');
  cluster.script(apis.describeCluster, () => 'drop-request');
  void Promise.allSettled([producer.send({ topic: 't', value: 'b' }), client.admin().describeCluster()]);
  await mockTime.advance(25_000);
  expect([cluster.countOf('Produce'), cluster.countOf('DescribeCluster')]).toEqual([2, 1]);
  expect(cluster.countOf('Metadata')).toBeLessThan(40);
});

it('requests no metadata while all responses come in time', async () => {
  const { client, cluster, mockTime } = setUp();
  read(client.consumer({ groupId: 'g', topics: ['t'] }));
  await mockTime.advance(2000);
  const before = cluster.countOf('Metadata');
  await mockTime.advance(60_000);
  expect(cluster.countOf('Metadata')).toBe(before);
});

it('repeats no request to a slow broker that has several bootstrap addresses', async () => {
  const { client, cluster, mockTime } = createHarness({ brokers: 'bootstrap:9092,bootstrap:9093' });
  cluster.script(apis.describeCluster, () => 'drop-request');
  void Promise.allSettled([client.admin().describeCluster()]);
  await mockTime.advance(25_000);
  expect(cluster.countOf('DescribeCluster')).toBe(1);
});

it.each([650, 1300])('requests no metadata while it is idle on a link that takes %i ms each way', async (latencyMs) => {
  const { client, cluster, mockTime } = setUp('broker-1:9092,broker-2:9092');
  cluster.latencyMs = latencyMs;
  await mockTime.until(client.admin().listTopics());
  await mockTime.advance(30_000);
  const before = cluster.countOf('Metadata');
  await mockTime.advance(60_000);
  expect(cluster.countOf('Metadata')).toBe(before);
});

it('F74: after a timeout, replaces the connections to that broker that were idle meanwhile, and no other', async () => {
  const { client, cluster, mockTime } = setUp('broker-1:9092');
  const [idle, busy] = [client.producer(), client.producer()];
  const connects = async (producer: typeof idle): Promise<number> => {
    const before = cluster.countOf('ApiVersions');
    await mockTime.until(producer.send({ topic: 't', value: 'a' }));
    return cluster.countOf('ApiVersions') - before;
  };
  await connects(idle);
  cluster.script(apis.listOffsets, () => 'drop-request');
  const call = Promise.allSettled([client.admin().listOffsets([T0], 'latest')]);
  await mockTime.advance(5000);
  await connects(busy);
  await mockTime.until(call);
  await mockTime.advance(5000);
  expect([await connects(busy), await connects(idle)]).toEqual([0, 1]);
});
