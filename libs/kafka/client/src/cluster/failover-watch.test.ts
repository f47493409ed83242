import { describe, expect, it } from 'vitest';
import { createHarness } from '../testing/harness.ts';

const T0 = { topic: 't', partition: 0, offset: 0 };
/** What the client may add to the cluster's failover, in virtual time. */
const CATCH_UP_MS = 350;

describe.each(['refuses', 'is silent'])('after the crash of a broker whose address %s', (address) => {
  /** Broker 1 leads `t` and coordinates the group, until broker 2 takes over after `failoverMs`. */
  function setUp(failoverMs: number) {
    const harness = createHarness({ brokerCount: 3, brokers: 'broker-1:9092,broker-2:9092,broker-3:9092' });
    const { cluster, mockTime } = harness;
    const crash = (): void => {
      cluster.disconnect(1);
      (address === 'refuses' ? cluster.refusing : cluster.silent).add(1);
    };
    const failOver = async (): Promise<void> => {
      await mockTime.advance(failoverMs);
      cluster.down.add(1);
      Object.assign(cluster.partition('t', 0), { leader: 2, leaderEpoch: cluster.partition('t', 0).leaderEpoch + 1 });
      await mockTime.advance(CATCH_UP_MS);
    };
    return { ...harness, crash, failOver };
  }

  it.each([30, 200, 350, 800, 1600])('a producer, a consumer and a commit follow a failover of %i ms', async (ms) => {
    const { client, cluster, mockTime, crash, failOver } = setUp(ms);
    const producer = client.producer();
    const consumer = client.consumer({ groupId: 'g', topics: ['t'], autoOffsetReset: 'earliest' });
    const offsets: number[] = [];
    void (async () => {
      for await (const { records } of consumer.batches()) offsets.push(...records.map(({ offset }) => offset));
    })();
    await mockTime.until(producer.send({ topic: 't', value: 'a' }));
    await mockTime.advance(2000);
    crash();
    const done: string[] = [];
    void producer.send({ topic: 't', value: 'b' }).then(() => done.push('send'));
    void consumer.commit([{ ...T0, offset: 1 }]).then(() => done.push('commit'));
    await failOver();
    expect(done).toEqual(expect.arrayContaining(['send', 'commit']));
    expect(offsets).toEqual([0, 1]);
    expect(cluster.group.offsets.get('t-0')).toBe(1);
  });

  it('a client that was idle does not wait for the crashed broker', async () => {
    const { client, mockTime, crash, failOver } = setUp(300);
    const producer = client.producer();
    await mockTime.until(producer.send({ topic: 't', value: 'a' }));
    crash();
    await failOver();
    const sent = producer.send({ topic: 't', value: 'b' });
    await mockTime.advance(50);
    expect(await Promise.race([sent, Promise.resolve('in flight')])).toMatchObject({ offset: 1 });
  });
});

it('stops refreshing soon if a broker has only closed an idle connection', async () => {
  const { client, cluster, mockTime } = createHarness({ brokerCount: 3 });
  await mockTime.until(client.producer().send({ topic: 't', value: 'a' }));
  cluster.disconnect(1);
  await mockTime.advance(3000);
  const count = cluster.countOf('Metadata');
  await mockTime.advance(60_000);
  expect(cluster.countOf('Metadata')).toBe(count);
  expect(count).toBeLessThan(30);
});
