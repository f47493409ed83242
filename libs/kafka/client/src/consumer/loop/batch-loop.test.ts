import { apis } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure, numbered } from '../../testing/harness.ts';
import type { BatchesOptions, ConsumedBatch, ConsumerOptions, PolledBatches } from '../types.ts';

const [T0, T1] = [0, 1].map((partition) => ({ topic: 't', partition })) as [Place, Place];
type Place = { topic: string; partition: number };
const MEMBER = { groupId: 'g', topics: ['t'] };
const invalid = expect.objectContaining({ code: 'INVALID_ARGUMENT', retriable: false });
const offsetsOf = ({ records }: ConsumedBatch): number[] => records.map(({ offset }) => offset);

/** Each partition has the offsets 0 to 5. A consumer without a subscription is assigned the first one. */
async function setUp(options: ConsumerOptions = {}, loopOptions: BatchesOptions = {}, partitions = 1) {
  const harness = createHarness({ partitions });
  for (let partition = 0; partition < partitions; partition++) await harness.write(numbered(0, 6), partition);
  const consumer = harness.client.consumer({ autoOffsetReset: 'earliest', ...options });
  if (options.topics === undefined) consumer.assign([T0]);
  let batches: AsyncIterableIterator<ConsumedBatch> | undefined;
  const poll = () => (batches ??= consumer.batches(loopOptions)).next();
  const next = async () => (await harness.mockTime.until(poll())).value as ConsumedBatch;
  return { ...harness, consumer, poll, next, committed: () => harness.cluster.group.offsets.get('t-0') };
}

describe('a batch', () => {
  it('returns its unprocessed records in the next ones, within the limit of each poll', async () => {
    const limits = [5, 1, 2, 9, 9];
    let limit = limits.shift()!;
    const { consumer, next } = await setUp({}, { maxRecords: () => limit });
    const seen = [];
    for (const processed of [1, 1, 0, 3, 1]) {
      const batch = await next();
      seen.push([offsetsOf(batch), batch.nextOffset, consumer.lag()[0]?.lag]);
      batch.markProcessed(processed);
      limit = limits.shift()!;
    }
    expect(seen).toEqual([
      [[0, 1, 2, 3, 4], 5, 1],
      [[1], 2, 4],
      [[2, 3], 4, 2],
      [[2, 3, 4], 5, 1],
      [[5], 6, 0],
    ]);
  });

  it.each([
    [0, 1],
    [Number.NaN, 1],
    [2.9, 2],
    [100, 4],
  ])('has, if maxRecords returns %d, %i of at most four records', async (limit, count) => {
    const { next } = await setUp({ maxPollRecords: 4 }, { maxRecords: () => limit });
    expect((await next()).records).toHaveLength(count);
  });

  it('accepts only a count of processed records that does not go back, and ignores it after the next poll', async () => {
    const { next, mockTime, committed } = await setUp({ ...MEMBER, maxPollRecords: 4, autoCommitIntervalMs: 100 });
    const batch = await next();
    for (const count of [2, 2]) batch.markProcessed(count);
    for (const count of [1, 2.5, 5]) expect(() => batch.markProcessed(count)).toThrow(invalid);
    expect(offsetsOf(await next())).toEqual([2, 3]);
    batch.markProcessed(4);
    await mockTime.advance(1000);
    expect(committed()).toBe(2);
  });

  it.each<[string, (test: Awaited<ReturnType<typeof setUp>>) => unknown]>([
    ['a pause', ({ consumer }) => consumer.pause([T0])],
    ['a seek', ({ consumer }) => consumer.seek({ ...T0, offset: 0 })],
    ['another assignment', ({ consumer }) => consumer.assign([])],
    ['close()', ({ consumer }) => consumer.close()],
  ])('is interrupted by %s', async (_, interrupt) => {
    const test = await setUp();
    const batch = await test.next();
    expect(batch.isInterrupted).toBe(false);
    void interrupt(test);
    expect(batch.isInterrupted).toBe(true);
  });

  it('has an aborted signal as soon as its partition is lost, before onLost has finished', async () => {
    const release = Promise.withResolvers<void>();
    const { next, mockTime } = await setUp({ ...MEMBER, maxPollIntervalMs: 1000, onLost: () => release.promise });
    const { signal } = await next();
    await mockTime.advance(2500);
    expect(signal.aborted).toBe(true);
    release.resolve();
  });

  it('has an aborted signal if its topic is created again', async () => {
    const { next, mockTime, cluster } = await setUp();
    const { signal } = await next();
    cluster.createTopic('t', 1);
    await mockTime.advance(15_000);
    expect(signal.aborted).toBe(true);
  });

  it('keeps its member in the group while it reports progress', async () => {
    const { next, mockTime, cluster } = await setUp({ ...MEMBER, maxPollIntervalMs: 1000 });
    const batch = await next();
    for (const count of [1, 2, 3, 4]) {
      await mockTime.advance(700);
      batch.markProcessed(count);
    }
    expect([cluster.countOf('LeaveGroup'), batch.signal.aborted]).toEqual([0, false]);
    await mockTime.advance(1100);
    expect([cluster.countOf('LeaveGroup'), batch.signal.aborted]).toEqual([1, true]);
  });
});

describe('the loop', () => {
  it('takes turns between the partitions', async () => {
    const { consumer, next, mockTime } = await setUp({ maxPollRecords: 1 }, {}, 3);
    consumer.assign([0, 1, 2].map((partition) => ({ topic: 't', partition })));
    await next();
    await mockTime.advance(1000);
    const partitions = [];
    while (partitions.length < 6) partitions.push((await next()).partition);
    expect(new Set(partitions.slice(0, 3)).size).toBe(3);
    expect(partitions.slice(3)).toEqual(partitions.slice(0, 3));
  });

  it('commits all batches of a poll together', async () => {
    const { consumer, cluster, mockTime } = await setUp({ groupId: 'g' }, {}, 2);
    consumer.assign([T0, T1]);
    await mockTime.advance(1000);
    const { value } = await mockTime.until(consumer.polls().next());
    await mockTime.until((value as PolledBatches).commit());
    expect([cluster.countOf('OffsetCommit'), ...cluster.group.offsets.values()]).toEqual([1, 6, 6]);
  });

  it('returns nothing if its signal is already aborted', async () => {
    const { consumer, poll, mockTime } = await setUp({}, { signal: AbortSignal.abort() });
    expect([(await mockTime.until(poll())).done, consumer.health().state]).toEqual([true, 'closed']);
  });

  it.each([
    [false, 2],
    [true, 4],
  ])('commits at its end a batch that it has finished: %s', async (isFinished, offset) => {
    const { consumer, mockTime, committed } = await setUp({ ...MEMBER, maxPollRecords: 2, autoCommitIntervalMs: 5000 });
    const read = async () => {
      for await (const { firstOffset } of consumer.batches()) {
        if (firstOffset === 0) continue;
        if (!isFinished) break;
        await consumer.close();
      }
    };
    await mockTime.until(read());
    expect(committed()).toBe(offset);
  });

  it('gets the time limit of close() for its batch, whose processed records are committed meanwhile', async () => {
    const { consumer, next, mockTime, committed } = await setUp({ ...MEMBER, autoCommitIntervalMs: 60_000 });
    const batch = await next();
    batch.markProcessed(2);
    const begin = mockTime.monotonic();
    const closed = new Promise((resolve) => mockTime.schedule(0, () => resolve(consumer.close({ timeoutMs: 3000 }))));
    await mockTime.until(closed);
    expect([mockTime.monotonic() - begin, committed(), batch.signal.aborted]).toEqual([3000, 2, true]);
  });

  it('needs something to consume, and a valid concurrency', async () => {
    const { client, consumer } = await setUp();
    expect(() => client.consumer({ groupId: 'g' }).batches()).toThrow(invalid);
    for (const concurrency of [0, 1.5]) {
      expect(await failure(consumer.run({ concurrency, handler: () => {} }))).toEqual(invalid);
    }
  });
});

describe('assign', () => {
  it('keeps the position of a partition unless it names an offset, and drops the other partitions', async () => {
    const { consumer, next } = await setUp({ maxPollRecords: 2 }, {}, 2);
    const first = await next();
    consumer.assign([T0]);
    expect(offsetsOf(await next())).toEqual([2, 3]);
    consumer.assign([{ ...T0, offset: 1 }]);
    expect([offsetsOf(await next()), first.signal.aborted]).toEqual([[1, 2], false]);
    consumer.assign([{ ...T1, offset: 4 }]);
    expect([consumer.assignment, first.signal.aborted]).toEqual([[T1], true]);
    expect(await next()).toMatchObject({ partition: 1, firstOffset: 4, lastOffset: 5, highWatermark: 6 });
  });

  it('starts at the offset of its group, which it commits without being a member', async () => {
    const { client, cluster, mockTime } = await setUp();
    cluster.group.offsets.set('t-0', 4);
    const consumer = client.consumer({ groupId: 'g' });
    consumer.assign([T0]);
    expect(consumer.lag()).toEqual([{ ...T0, position: null, highWatermark: null, lag: null }]);
    expect((await mockTime.until(consumer.batches().next())).value).toMatchObject({ firstOffset: 4 });
    await mockTime.until(consumer.commit([{ ...T0, offset: 5 }]));
    const partitions = [{ committedOffset: 5, committedLeaderEpoch: -1 }];
    expect(cluster.bodiesOf(apis.offsetCommit)).toMatchObject([
      { memberId: '', generationIdOrMemberEpoch: -1, topics: [{ partitions }] },
    ]);
  });

  it('is refused with a subscription, with an invalid offset, and after close()', async () => {
    const { client, consumer, mockTime } = await setUp();
    expect(() => client.consumer(MEMBER).assign([T0])).toThrow(invalid);
    for (const offset of [-1, 0.5]) expect(() => consumer.assign([{ ...T0, offset }])).toThrow(invalid);
    const closed = consumer.close();
    const refusal = expect.objectContaining({ code: 'CLIENT_CLOSED', retriable: false });
    expect(() => consumer.assign([T0])).toThrow(refusal);
    await mockTime.until(closed);
    expect(() => consumer.assign([T0])).toThrow(refusal);
  });
});

describe('health', () => {
  const NO_MEMBER = { memberId: null, generation: null, sinceHeartbeatMs: null, stalled: false, lastError: null };

  it('follows a member from its start to its end', async () => {
    const { consumer, poll, mockTime } = await setUp(MEMBER);
    expect(consumer.health()).toEqual({ ...NO_MEMBER, state: 'idle', healthy: false, groupId: 'g', assignment: [] });
    const polled = poll();
    expect(consumer.health()).toMatchObject({ ...NO_MEMBER, state: 'joining', healthy: false });
    await mockTime.until(polled);
    const member = { memberId: 'member-1', generation: 1, assignment: [T0] };
    expect(consumer.health()).toMatchObject({ ...member, state: 'stable', healthy: true });
    void poll();
    await mockTime.until(consumer.close());
    expect(consumer.health()).toMatchObject({ state: 'closed', healthy: false, assignment: [] });
  });

  it('needs no heartbeat without a group, and reports a batch that exceeds stallTimeoutMs', async () => {
    const { consumer, next, poll, mockTime } = await setUp({ stallTimeoutMs: 1000 });
    await next();
    expect(consumer.health()).toEqual({
      ...NO_MEMBER,
      state: 'assigned',
      healthy: true,
      groupId: null,
      assignment: [T0],
    });
    await mockTime.advance(1500);
    expect(consumer.health()).toMatchObject({ healthy: false, stalled: true });
    void poll();
    for (const idleMs of [0, 1500]) {
      await mockTime.advance(idleMs);
      expect(consumer.health()).toMatchObject({ healthy: true, stalled: false });
    }
  });
});
