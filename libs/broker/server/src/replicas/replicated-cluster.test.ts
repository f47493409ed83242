import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, test } from 'vitest';
import { produceRequest } from '../testing/requests.ts';
import { batchOf } from '../testing/test-broker.ts';
import { ReplicatedCluster } from './testing/replicated-cluster.ts';

const LAG_MS = 10_000;
const SETTINGS = { 'replica.lag.time.max.ms': `${LAG_MS}` };

async function threeBrokers(configs: Readonly<Record<string, string>> = {}): Promise<ReplicatedCluster> {
  const cluster = await ReplicatedCluster.start(3, { settings: SETTINGS });
  await cluster.assignTopic('seats', [[1, 2, 3]], configs);
  return cluster;
}

const it = test.extend('cluster', () => threeBrokers());

describe('three brokers', () => {
  it('R3, R4: have the same bytes and epochs, and all learn the high watermark', async ({ cluster }) => {
    const respond = await cluster.produce(1, 'seats', ['a', 'b']);
    expect(respond()).toMatchObject({ errorCode: 0, baseOffset: 0 });
    await cluster.advance(600);
    expect(cluster.highWatermarks('seats')).toEqual([2, 2, 2]);
    for (const id of [2, 3]) {
      expect(cluster.logBytes(id, 'seats')).toEqual(cluster.logBytes(1, 'seats'));
      expect(cluster.replica(id, 'seats').log.leaderEpochs).toEqual([{ epoch: 0, startOffset: 0 }]);
    }
  });

  it('X10: all describe the producers, also as followers', async ({ cluster }) => {
    const timestamp = cluster.clock.now();
    const batch = batchOf({ values: ['a', 'b'], timestamp, producerId: 7, producerEpoch: 0, baseSequence: 0 });
    await cluster.ask(1, apis.produce, 9, produceRequest('seats', batch));
    const partitions = [{ errorCode: 0, activeProducers: [{ producerId: 7, lastSequence: 1 }] }];
    for (const id of [1, 2, 3]) {
      const topics = [{ name: 'seats', partitionIndexes: [0] }];
      const { result } = await cluster.ask(id, apis.describeProducers, 0, { topics });
      expect(result).toMatchObject({ response: { topics: [{ partitions }] } });
    }
  });

  it('F29: write a batch once, even if it arrives again after many later ones', async ({ cluster }) => {
    const producer = { producerId: 7, producerEpoch: 0, timestamp: cluster.clock.now() };
    for (const baseSequence of [0, 1, 2, 3, 4, 5, 6, 7, 0, 8]) {
      const batch = batchOf({ values: [String(baseSequence)], ...producer, baseSequence });
      await cluster.ask(1, apis.produce, 9, produceRequest('seats', batch));
    }
    expect((await cluster.values(1, 'seats')).join('')).toBe('012345678');
  });

  it('R1: have one fetcher per leader, with its name', async ({ cluster }) => {
    await cluster.assignTopic('tickets', [[2, 1]]);
    const names = [1, 2, 3].map((id) => cluster.broker(id).replicas.fetchers.map(({ name }) => name));
    expect(names).toEqual([['ReplicaFetcherThread-0-2'], ['ReplicaFetcherThread-0-1'], ['ReplicaFetcherThread-0-1']]);
  });

  it('R27: respond to DeleteRecords when the logs of all live replicas start there', async ({ cluster }) => {
    await cluster.produce(1, 'seats', ['a', 'b', 'c']);
    await cluster.advance(600);
    const response = await cluster.ask(1, apis.deleteRecords, 2, {
      topics: [{ name: 'seats', partitions: [{ partitionIndex: 0, offset: 2 }] }],
      timeoutMs: 5000,
    });
    expect(response.result).toBeNull();
    await cluster.advance(1100);
    const partition = { partitionIndex: 0, lowWatermark: 2, errorCode: 0 };
    expect(response.result).toMatchObject({ response: { topics: [{ partitions: [partition] }] } });
    expect([1, 2, 3].map((id) => cluster.replica(id, 'seats').logStartOffset)).toEqual([2, 2, 2]);
  });

  it('R27: time out if the log of a replica does not', async ({ cluster }) => {
    await cluster.produce(1, 'seats', ['a', 'b']);
    cluster.kill(3);
    const response = await cluster.ask(1, apis.deleteRecords, 2, {
      topics: [{ name: 'seats', partitions: [{ partitionIndex: 0, offset: 1 }] }],
      timeoutMs: 5000,
    });
    await cluster.advance(5000);
    expect(response.result).toMatchObject({
      response: { topics: [{ partitions: [{ errorCode: ErrorCode.REQUEST_TIMED_OUT }] }] },
    });
  });
});

describe('flush.messages=1', () => {
  it('R6: a follower reports only what it has synced, and acks=all waits for that', async () => {
    const cluster = await threeBrokers({ 'flush.messages': '1' });
    const disk = cluster.disk(3);
    disk.completions = 'held';
    const respond = await cluster.produce(1, 'seats', ['a']);
    const held = (): readonly string[] => disk.heldCompletions.map(({ name }) => name);
    expect([respond(), held()]).toEqual([null, ['write']]);
    disk.deliver();
    await cluster.settle();
    expect(respond()).toBeNull();
    expect(held()).toContain('sync');
    expect(cluster.highWatermarks('seats', [1])).toEqual([0]);
    disk.completions = 'immediate';
    while (disk.heldCompletions.length > 0) disk.deliver();
    await cluster.settle();
    expect([respond()?.errorCode, ...cluster.highWatermarks('seats', [1])]).toEqual([0, 1]);
  });
});

describe('a follower that stops', () => {
  it('R7, R11, R18: holds back the high watermark until it has left the ISR', async ({ cluster }) => {
    await cluster.produce(1, 'seats', ['a']);
    cluster.kill(3);
    await cluster.advance(2 * LAG_MS);
    expect(cluster.isr('seats')).toEqual([1, 2, 3]);
    const one = await cluster.produce(1, 'seats', ['b'], { acks: 1 });
    const all = await cluster.produce(1, 'seats', ['c']);
    expect([one()?.errorCode, all()]).toEqual([0, null]);
    expect(cluster.highWatermarks('seats', [1])).toEqual([1]);
    await cluster.advance(1.5 * LAG_MS);
    expect(cluster.isr('seats')).toEqual([1, 2]);
    expect([all()?.errorCode, cluster.highWatermarks('seats', [1])]).toEqual([0, [3]]);
  });

  it('R30: is logged and counted when it leaves the ISR and when it returns', async ({ cluster }) => {
    cluster.kill(3);
    await cluster.produce(1, 'seats', ['a'], { acks: 1 });
    await cluster.advance(2 * LAG_MS);
    await cluster.restart(3);
    await cluster.advance(1000);
    const { metrics } = cluster.broker(1);
    const lines = cluster.messages(1);
    expect(lines).toContainEqual(
      expect.stringMatching(
        /^Shrinking ISR from 1,2,3 to 1,2\. Leader: \(highWatermark: 0, endOffset: 1\)\. Out of sync replicas: \(brokerId: 3, endOffset: 0, lastCaughtUpTimeMs: \d+\)\.$/,
      ),
    );
    expect(lines).toContain('ISR updated to 1,2 and version updated to 1');
    expect(cluster.isr('seats')).toEqual([1, 2, 3]);
    expect([metrics.isrShrinks, metrics.isrExpands]).toEqual([1, 1]);
  });

  it('R12: returns to the ISR when it has everything that its leader has committed', async ({ cluster }) => {
    cluster.kill(3);
    cluster.fence(3);
    await cluster.settle();
    const respond = await cluster.produce(1, 'seats', ['a', 'b']);
    expect([respond()?.errorCode, cluster.isr('seats')]).toEqual([0, [1, 2]]);
    await cluster.restart(3);
    await cluster.advance(1000);
    expect(cluster.isr('seats')).toEqual([1, 2, 3]);
    expect(cluster.logBytes(3, 'seats')).toEqual(cluster.logBytes(1, 'seats'));
  });
});

describe('min.insync.replicas', () => {
  it('R17, R8: rejects acks=all before writing, holds back the high watermark for acks=1, and takes effect immediately', async () => {
    const cluster = await threeBrokers({ 'min.insync.replicas': '3' });
    await cluster.produce(1, 'seats', ['all-0']);
    await cluster.produce(1, 'seats', ['one-1'], { acks: 1 });
    await cluster.advance(600);
    cluster.beginShutdown(3);
    await cluster.settle();
    expect(cluster.isr('seats')).toEqual([1, 2]);
    const rejected = await cluster.produce(1, 'seats', ['rejected']);
    expect(rejected()).toMatchObject({
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      errorMessage: 'Messages are rejected since there are fewer in-sync replicas than required.',
    });
    const one = await cluster.produce(1, 'seats', ['one-2'], { acks: 1 });
    await cluster.advance(600);
    expect([one()?.baseOffset, ...cluster.highWatermarks('seats', [1])]).toEqual([2, 2]);
    cluster.setTopicConfig('seats', 'min.insync.replicas', '2');
    await cluster.settle();
    const all = await cluster.produce(1, 'seats', ['all-3']);
    await cluster.produce(1, 'seats', ['one-4'], { acks: 1 });
    await cluster.advance(600);
    expect(all()?.baseOffset).toBe(3);
    expect(await cluster.values(1, 'seats')).toEqual(['all-0', 'one-1', 'one-2', 'all-3', 'one-4']);
  });
});

describe('a Produce request with acks=all', () => {
  it('R16, R29: times out, and its record stays in the log', async ({ cluster }) => {
    for (const id of [2, 3]) cluster.kill(id);
    const respond = await cluster.produce(1, 'seats', ['a'], { timeoutMs: 700 });
    await cluster.advance(699);
    expect(respond()).toBeNull();
    await cluster.advance(1);
    expect(respond()?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT);
    expect(cluster.replica(1, 'seats').logEndOffset).toBe(1);
  });

  it('R29: fails with NOT_LEADER_OR_FOLLOWER when the leadership moves', async ({ cluster }) => {
    for (const id of [2, 3]) cluster.kill(id);
    const respond = await cluster.produce(1, 'seats', ['a']);
    const fetch = await cluster.fetch(1, 'seats', {}, { maxWaitMs: 30_000 });
    cluster.fence(1);
    await cluster.settle();
    expect(respond()?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    expect(fetch()?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER);
  });

  it('R15: completes although the controller is slow to respond to the ISR change', async ({ cluster }) => {
    cluster.kill(3);
    const requests = cluster.holdRequests();
    const respond = await cluster.produce(1, 'seats', ['a']);
    await cluster.advance(2 * LAG_MS);
    expect([respond(), ...cluster.highWatermarks('seats', [1])]).toEqual([null, 0]);
    requests.release();
    await cluster.settle();
    expect([respond()?.errorCode, ...cluster.highWatermarks('seats', [1])]).toEqual([0, 1]);
  });
});
