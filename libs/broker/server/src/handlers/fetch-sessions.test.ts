import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it, vi } from 'vitest';
import { type FetchRequest, produceRequest, valuesIn } from '../testing/requests.ts';
import { batchOf } from '../testing/test-broker.ts';
import { BROKERS, TransactionCluster } from '../transactions/testing/transaction-cluster.ts';

/** Broker 1 leads the three partitions of `seats`. The client fetches by topic id, and has opened a session. */
async function openSession() {
  const cluster = await TransactionCluster.create();
  const createTopic = async (): Promise<void> => {
    await cluster.createTopic(1, 'seats', [BROKERS, BROKERS, BROKERS]);
    await cluster.advance(2000);
  };
  await createTopic();
  const { topicId } = cluster.replica('seats');
  let sessionId = 0;
  let sessionEpoch = 0;
  /** `offsets` has the partitions to list. */
  const fetch = async (offsets: Record<number, number> = {}, more: Partial<FetchRequest> = {}) => {
    const partitions = Object.entries(offsets).map(([index, fetchOffset]) => ({
      partition: Number(index),
      fetchOffset,
      partitionMaxBytes: 10_000,
    }));
    const request = {
      maxWaitMs: 0,
      minBytes: 1,
      sessionId,
      sessionEpoch: sessionEpoch++,
      topics: [{ topicId, partitions }],
      ...more,
    };
    const response = await cluster.request(1, apis.fetch, 17, request);
    expect(response.errorCode).toBe(ErrorCode.NONE);
    sessionId = response.sessionId;
    return response.responses.flatMap((topic) =>
      topic.partitions.map((fetched) => ({ ...fetched, values: valuesIn(fetched.records) })),
    );
  };
  const write = (partition: number, value: string) =>
    cluster.request(
      1,
      apis.produce,
      9,
      produceRequest('seats', batchOf({ values: [value], timestamp: cluster.clock.now() }), { partition }),
    );
  expect(await fetch({ 0: 0, 1: 0, 2: 0 })).toHaveLength(3);
  return { cluster, topicId, fetch, write, createTopic, [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose]() };
}

describe('R31: an incremental fetch', () => {
  it('does not read a quiet partition, for a consumer or for a follower', async () => {
    await using session = await openSession();
    const validate = vi.spyOn(session.cluster.replica('seats', 0), 'validateFetch');
    await session.write(1, 'a');
    expect(await session.fetch()).toMatchObject([{ partitionIndex: 1, highWatermark: 1, values: ['a'] }]);
    expect(await session.fetch({ 1: 1 }, { maxWaitMs: 2000 })).toEqual([]);
    expect(validate).not.toHaveBeenCalled();
  });

  it('repeats records until the client advances or forgets the partition', async () => {
    await using session = await openSession();
    await session.write(1, 'a');
    await session.fetch();
    expect(await session.fetch()).toMatchObject([{ values: ['a'] }]);
    const forgottenTopicsData = [{ topicId: session.topicId, partitions: [1] }];
    expect(await session.fetch({}, { forgottenTopicsData })).toEqual([]);
    await session.write(1, 'b');
    expect(await session.fetch()).toEqual([]);
  });

  it.each(['closes its session', 'opens none', 'forgets all'] as const)(
    'without partitions does not wait if it %s',
    async (kind) => {
      await using session = await openSession();
      const fields = {
        'closes its session': { sessionEpoch: -1 },
        'opens none': { sessionId: 0, sessionEpoch: 0 },
        'forgets all': { forgottenTopicsData: [{ topicId: session.topicId, partitions: [0, 1, 2] }] },
      }[kind];
      const deadline = session.cluster.clock.now() + 5000;
      expect(await session.fetch({}, { ...fields, maxWaitMs: 5000 })).toEqual([]);
      expect(session.cluster.clock.now()).toBeLessThan(deadline);
    },
  );

  it('KAFKA-12330: serves the partitions in turn if only one batch fits', async () => {
    await using session = await openSession();
    for (const value of ['a', 'b'])
      for (const partition of [0, 1, 2]) await session.write(partition, value + partition);
    const values: string[] = [];
    for (const offsets of [{}, { 0: 1 }, { 1: 1 }, { 2: 1 }, { 0: 2 }, { 1: 2 }]) {
      values.push(...(await session.fetch(offsets, { maxBytes: 1 })).flatMap((fetched) => fetched.values));
    }
    expect(values).toEqual(['a0', 'a1', 'a2', 'b0', 'b1', 'b2']);
  });

  it('waits until quiet partitions have minBytes together', async () => {
    await using session = await openSession();
    const { clock } = session.cluster;
    const batches = (partition: number) => [
      { topic: 'seats', partition, batch: batchOf({ values: ['x'.repeat(100)], timestamp: clock.now() }) },
    ];
    for (const [step, partition] of [0, 1, 1, 2].entries()) {
      const request = {
        acks: 1,
        timeoutMs: 0,
        origin: 'client',
        allowZstd: true,
        batches: batches(partition),
      } as const;
      clock.schedule(100 * (step + 1), () => session.cluster.services(1)?.replicas.produce(request, () => {}));
    }
    const fetched = await session.fetch({}, { minBytes: 400, maxWaitMs: 20_000 });
    expect(fetched.map(({ values }) => values.length)).toEqual([1, 2]);
  });

  it('reports a new log start once', async () => {
    await using session = await openSession();
    await session.write(2, 'a');
    await session.fetch({ 2: 1 });
    const topics = [{ name: 'seats', partitions: [{ partitionIndex: 2, offset: 1 }] }];
    const deleted = await session.cluster.request(1, apis.deleteRecords, 2, { topics, timeoutMs: 5000 });
    expect(deleted.topics[0]?.partitions).toMatchObject([{ errorCode: ErrorCode.NONE, lowWatermark: 1 }]);
    expect(await session.fetch()).toMatchObject([{ partitionIndex: 2, logStartOffset: 1 }]);
    expect(await session.fetch()).toEqual([]);
  });

  it('KAFKA-9338: checks the leader epoch of the last listing, and reports an error until it ends', async () => {
    await using session = await openSession();
    const listing = (currentLeaderEpoch: number) => ({
      topics: [
        {
          topicId: session.topicId,
          partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1, currentLeaderEpoch }],
        },
      ],
    });
    const refused = [{ errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH }];
    expect(await session.fetch({}, listing(5))).toMatchObject(refused);
    expect(await session.fetch()).toMatchObject(refused);
    expect(await session.fetch({}, listing(0))).toMatchObject([{ errorCode: ErrorCode.NONE, highWatermark: 0 }]);
  });

  it('returns no records of a new topic with the same name', async () => {
    await using session = await openSession();
    await session.cluster.request(1, apis.deleteTopics, 5, { topicNames: ['seats'], timeoutMs: 5000 });
    await session.createTopic();
    await session.write(0, 'new');
    const unknown = { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, values: [] };
    expect(await session.fetch()).toMatchObject([unknown, unknown, unknown]);
  });
});

it('R32: a follower of a quiet partition is caught up as of the last request of its session', async () => {
  await using cluster = await TransactionCluster.create();
  await cluster.advance(10_000);
  cluster.cuts.cut(3, 1);
  await cluster.advance(5000);
  const { followers } = cluster.replica('in').describeReplication();
  const secondsBehind = followers.map(({ brokerId, lastCaughtUpTimeMs }) => [
    brokerId,
    Math.floor((cluster.clock.now() - (lastCaughtUpTimeMs ?? 0)) / 1000),
  ]);
  expect(Object.fromEntries(secondsBehind)).toEqual({ 2: 0, 3: 5 });
});
