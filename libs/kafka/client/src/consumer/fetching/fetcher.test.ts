import { apis, ErrorCode, type ResponseInput } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure, numbered } from '../../testing/harness.ts';
import type { ConsumedBatch, ConsumerOptions } from '../types.ts';

const T0 = { topic: 't', partition: 0 };

/** `t-0` has the offsets 0 to 5. */
async function setUp(options: ConsumerOptions = {}) {
  const harness = createHarness({ brokerCount: 2, partitions: 2 });
  const { client, cluster, mockTime, write } = harness;
  await write(numbered(0, 6));
  const consumer = client.consumer({ autoOffsetReset: 'earliest', ...options });
  const batches = consumer.batches.bind(consumer);
  let loop: AsyncIterableIterator<ConsumedBatch> | undefined;
  const poll = () => (loop ??= batches()).next();
  const next = async () => (await mockTime.until(poll())).value as ConsumedBatch;
  /** Replaces the data of the partition in the next response to a fetch. */
  const alterFetch = (changes: object, times = 1): void => {
    let count = 0;
    const alter = (response: unknown) => ({
      responses: (response as ResponseInput<typeof apis.fetch>).responses.map((topic) => ({
        ...topic,
        partitions: topic.partitions.map((partition) => ({ ...partition, records: new Uint8Array(), ...changes })),
      })),
    });
    cluster.script(apis.fetch, () => (++count <= times ? { alter } : 'handle'));
  };
  return { ...harness, consumer, poll, next, alterFetch };
}

describe('a fetch', () => {
  it('has the limits and the isolation level of its consumer', async () => {
    const limits = { fetchMinBytes: 2, fetchMaxWaitMs: 70, fetchMaxBytes: 9000, maxPartitionFetchBytes: 4000 };
    for (const [options, isolationLevel, maxBytes] of [
      [{ isolationLevel: 'read_uncommitted' }, 0, 9000],
      [{ maxBufferedBytes: 5000 }, 1, 5000],
    ] as const) {
      const { cluster, consumer, next } = await setUp({ ...limits, ...options });
      consumer.assign([T0]);
      await next();
      const topics = [{ partitions: [{ fetchOffset: 0, partitionMaxBytes: 4000 }] }];
      expect(cluster.bodiesOf(apis.fetch)[0]).toMatchObject({
        minBytes: 2,
        maxWaitMs: 70,
        maxBytes,
        isolationLevel,
        topics,
      });
      expect(cluster.bodiesOf(apis.listOffsets)).toMatchObject([{ replicaId: -1, isolationLevel }]);
    }
  });

  it('is not sent while maxBufferedBytes are buffered', async () => {
    const { cluster, consumer, mockTime, next, write } = await setUp({ maxBufferedBytes: 10 });
    consumer.assign([T0]);
    await mockTime.advance(30_000);
    await write(['a']);
    expect(cluster.countOf('Fetch')).toBe(1);
    expect([(await next()).lastOffset, (await next()).lastOffset]).toEqual([5, 6]);
  });

  it.each([apis.fetch, apis.metadata])('names its topic if $name has no topic ids', async (api) => {
    const { cluster, client, mockTime, write } = createHarness();
    cluster.maxVersions.set(api, 9);
    await write(['a']);
    const consumer = client.consumer();
    consumer.assign([{ ...T0, offset: 0 }]);
    expect((await mockTime.until(consumer.batches().next())).value).toMatchObject({ nextOffset: 1 });
    expect(cluster.bodiesOf(apis.fetch)[0]).toMatchObject({ topics: [{ topic: 't' }] });
  });

  it.each(['UNKNOWN_SERVER_ERROR', 'KAFKA_STORAGE_ERROR'] as const)(
    'is repeated after a backoff for %s',
    async (code) => {
      const { cluster, consumer, mockTime, next, alterFetch } = await setUp();
      alterFetch({ errorCode: ErrorCode[code] }, 3);
      consumer.assign([{ ...T0, offset: 0 }]);
      const [begin, refreshes] = [mockTime.monotonic(), cluster.countOf('Metadata')];
      expect(await next()).toMatchObject({ lastOffset: 5 });
      expect(mockTime.monotonic() - begin).toSatisfy((ms: number) => ms > 240 && ms < 500);
      expect(cluster.countOf('Metadata')).toBeGreaterThan(refreshes);
    },
  );

  it('goes to the leader that an error names, without waiting for metadata', async () => {
    const { cluster, consumer, next, alterFetch } = await setUp();
    cluster.script(apis.metadata, () => 'drop-request');
    cluster.partition('t', 0).moveTo(2);
    alterFetch({ currentLeader: { leaderId: 2, leaderEpoch: 1 } });
    consumer.assign([{ ...T0, offset: 0 }]);
    expect(await next()).toMatchObject({ lastOffset: 5 });
  });

  it('fails with data that is no batch, after three further attempts', async () => {
    const { cluster, consumer, next, alterFetch } = await setUp();
    alterFetch({ records: new Uint8Array(100) }, Infinity);
    consumer.assign([{ ...T0, offset: 2 }]);
    const message = expect.stringContaining('t-0 at 2');
    expect(await failure(next())).toMatchObject({ code: 'CORRUPT_MESSAGE', retriable: false, message });
    expect(cluster.countOf('Fetch')).toBe(4);
  });

  it('fails if the broker does not offer it', async () => {
    const { cluster, consumer, next } = await setUp();
    cluster.maxVersions.set(apis.fetch, null);
    consumer.assign([T0]);
    expect(await failure(next())).toMatchObject({ code: 'API_NOT_SUPPORTED', retriable: false });
  });
});

describe('the position', () => {
  it('is not guessed if autoOffsetReset is none', async () => {
    const { consumer, next } = await setUp({ groupId: 'g', autoOffsetReset: 'none' });
    consumer.assign([T0]);
    expect(await failure(next())).toMatchObject({ code: 'NO_COMMITTED_OFFSET', retriable: false });
  });

  it.each([
    ['OffsetFetch', { groupId: 'g' }],
    ['ListOffsets', {}],
  ])('of a seek is kept although %s was in flight', async (api, options) => {
    const { cluster, consumer, mockTime, next } = await setUp(options);
    cluster.group.offsets.set('t-0', 1);
    consumer.assign([T0]);
    await mockTime.untilTrue(() => cluster.countOf(api) === 1);
    consumer.seek({ ...T0, offset: 4 });
    await mockTime.advance(1000);
    expect(await next()).toMatchObject({ firstOffset: 4 });
  });

  it('is that of its own partition among the committed offsets, also if it is 0', async () => {
    const { cluster, consumer, mockTime, write } = await setUp({ groupId: 'g', autoOffsetReset: 'latest' });
    await write(numbered(0, 6), 1);
    cluster.createTopic('u', 1);
    cluster.group.offsets.set('t-0', 2).set('t-1', 3).set('u-0', 0);
    consumer.assign([T0, { ...T0, partition: 1 }, { ...T0, topic: 'u' }]);
    await mockTime.advance(1000);
    expect([consumer.lag().map(({ position }) => position), cluster.countOf('ListOffsets')]).toEqual([[2, 3, 0], 0]);
  });

  it('of a partition that does not exist yet is found later, and delays no other', async () => {
    const { cluster, consumer, mockTime, next, write } = await setUp();
    consumer.assign([{ ...T0, partition: 2 }, T0]);
    const begin = mockTime.monotonic();
    expect(await next()).toMatchObject({ partition: 0 });
    expect(mockTime.monotonic() - begin).toBeLessThan(100);
    cluster.addPartition('t');
    await write(['a'], 2);
    expect(await next()).toMatchObject({ partition: 2, firstOffset: 0 });
  });

  it('stays at the next record if a new leader has lost only later ones, which were buffered', async () => {
    const { cluster, consumer, mockTime, next, write } = await setUp({ maxPollRecords: 4 });
    await write(['lost']);
    consumer.assign([T0]);
    await next();
    cluster.partition('t', 0).batches.pop();
    cluster.partition('t', 0).moveTo(2);
    await write(['new']);
    await mockTime.advance(20_000);
    expect((await next()).records.map(({ value }) => Buffer.from(value!).toString())).toEqual(['4', '5', 'new']);
    const topics = [{ topic: 't', partitions: [{ partition: 0, currentLeaderEpoch: 1, leaderEpoch: 0 }] }];
    expect(cluster.bodiesOf(apis.offsetForLeaderEpoch)).toMatchObject([{ replicaId: -1, topics }]);
  });

  it.each(['is not offered', 'fails at first', 'knows no end'])('is kept if its validation %s', async (problem) => {
    const { cluster, consumer, next, write } = await setUp();
    const responseWith = (errorCode: number, endOffset: number) => ({
      topics: [{ topic: 't', partitions: [{ partition: 0, errorCode, leaderEpoch: 0, endOffset }] }],
    });
    const api = apis.offsetForLeaderEpoch;
    if (problem === 'is not offered') cluster.maxVersions.set(api, null);
    else if (problem === 'knows no end') cluster.respond(api, responseWith(ErrorCode.NONE, -1));
    else cluster.respond(api, responseWith(ErrorCode.UNKNOWN_LEADER_EPOCH, 0), responseWith(ErrorCode.NONE, 6));
    consumer.assign([T0]);
    await next();
    cluster.partition('t', 0).moveTo(2);
    await write(['a']);
    expect(await next()).toMatchObject({ firstOffset: 6 });
  });
});
