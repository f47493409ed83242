import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure } from '../../testing/harness.ts';
import type { RequestAction } from '../../testing/scripted-cluster.ts';
import type { ConsumerOptions, TopicPartition } from '../types.ts';

/** A consumer whose heartbeats and callbacks are recorded. The coordinator assigns `group.partitions`. */
function setUp(options: ConsumerOptions = {}) {
  const harness = createHarness({ partitions: 2 });
  const { cluster, client, mockTime } = harness;
  const events: string[] = [];
  const group = { epoch: 1, partitions: [0, 1], faults: [] as (number | RequestAction)[] };
  const topicId = cluster.topics.get('t')?.topicId;
  let sentEpoch = 0;
  cluster.script(apis.consumerGroupHeartbeat, ({ memberEpoch, topicPartitions }) => {
    events.push(
      `heartbeat ${memberEpoch} ${topicPartitions?.flatMap(({ partitions }) => partitions).join() ?? ''}`.trim(),
    );
    const fault = group.faults.shift();
    if (fault !== undefined)
      return typeof fault === 'number' ? { response: { errorCode: fault, assignment: null } } : fault;
    const isNews = memberEpoch === 0 || sentEpoch !== group.epoch;
    const assignment = isNews ? { topicPartitions: [{ topicId, partitions: group.partitions }] } : null;
    sentEpoch = group.epoch;
    return { response: { errorCode: 0, memberEpoch: group.epoch, heartbeatIntervalMs: 1000, assignment } };
  });
  const record = (name: string) => (partitions: readonly TopicPartition[]) =>
    void events.push(`${name} ${partitions.map(({ partition }) => partition).join()}`);
  const consumer = client.consumer({
    groupId: 'g',
    topics: ['t'],
    groupProtocol: 'consumer',
    autoOffsetReset: 'earliest',
    onAssigned: record('assigned'),
    onRevoked: record('revoked'),
    onLost: record('lost'),
    ...options,
  });
  const after = async (ms: number): Promise<string[]> => {
    await mockTime.advance(ms);
    return events.splice(0);
  };
  /** Resolves when the member is stable. `ended` has the error of the loop, if any. */
  const join = async (handler: () => void | Promise<void> = () => {}) => {
    const ended = consumer.run({ handler }).catch((error: unknown) => error);
    expect(await after(100)).toEqual(['heartbeat 0', 'assigned 0,1', 'heartbeat 1 0,1']);
    return { ended };
  };
  return { ...harness, consumer, group, after, join };
}

describe('a member with the consumer protocol', () => {
  it.each([
    [{}, -1, { instanceId: null, rackId: null, serverAssignor: null }],
    [
      { groupInstanceId: 'i', rackId: 'r', remoteAssignor: 'range' },
      -2,
      { instanceId: 'i', rackId: 'r', serverAssignor: 'range' },
    ],
  ] as const)('with %o joins, sends heartbeats, and leaves with epoch %i', async (options, leaveEpoch, fields) => {
    const { consumer, cluster, after, join, mockTime } = setUp(options);
    expect(consumer.health()).toMatchObject({
      state: 'idle',
      healthy: false,
      memberId: null,
      generation: null,
      sinceHeartbeatMs: null,
    });
    await join();
    expect(await after(2000)).toEqual(['heartbeat 1 0,1', 'heartbeat 1 0,1']);
    const [first] = cluster.bodiesOf(apis.consumerGroupHeartbeat);
    expect(first).toMatchObject({ ...fields, groupId: 'g', subscribedTopicNames: ['t'], rebalanceTimeoutMs: 300_000 });
    expect(new Set(first?.memberId).size).toBeGreaterThan(8);
    expect(consumer.health()).toMatchObject({
      state: 'stable',
      healthy: true,
      memberId: first?.memberId,
      generation: 1,
    });
    await mockTime.until(consumer.close());
    expect(await after(5000)).toEqual(['revoked 0,1', `heartbeat ${leaveEpoch}`]);
    expect(consumer.health()).toMatchObject({ state: 'closed', healthy: false, generation: null, lastError: null });
  });

  it('revokes a partition before it acknowledges its loss, and takes another one at once', async () => {
    const { consumer, group, after, join } = setUp();
    await join();
    Object.assign(group, { epoch: 2, partitions: [1] });
    expect(await after(1000)).toEqual(['heartbeat 1 0,1', 'revoked 0', 'heartbeat 2 1']);
    expect(consumer.assignment).toEqual([{ topic: 't', partition: 1 }]);
    await expect(consumer.commit([{ topic: 't', partition: 0, offset: 1 }])).rejects.toMatchObject({
      code: 'NOT_ASSIGNED',
    });
    Object.assign(group, { epoch: 3, partitions: [0] });
    expect(new Set(await after(1000))).toEqual(new Set(['heartbeat 2 1', 'revoked 1', 'assigned 0', 'heartbeat 3 0']));
  });

  it('refreshes the metadata for a partition that it does not know', async () => {
    const { cluster, group, after, join } = setUp();
    await join();
    cluster.addPartition('t');
    Object.assign(group, { epoch: 2, partitions: [0, 1, 2] });
    expect(await after(1000)).toEqual(['heartbeat 1 0,1', 'assigned 2', 'heartbeat 2 0,1,2']);
  });

  it.each(['FENCED_MEMBER_EPOCH', 'UNKNOWN_MEMBER_ID', 'GROUP_ID_NOT_FOUND'] as const)(
    'loses its partitions after %s, and joins again',
    async (code) => {
      const { group, after, join } = setUp();
      await join();
      group.faults.push(ErrorCode[code]);
      expect(await after(1000)).toEqual([
        'heartbeat 1 0,1',
        'lost 0,1',
        'heartbeat 0',
        'assigned 0,1',
        'heartbeat 1 0,1',
      ]);
    },
  );

  it('leaves only after onRevoked has returned, also if it is fenced meanwhile', async () => {
    const revoked = Promise.withResolvers<void>();
    const { consumer, group, after, join } = setUp({ onRevoked: () => revoked.promise });
    await join();
    group.faults.push(ErrorCode.FENCED_MEMBER_EPOCH);
    const closed = consumer.close();
    expect(await after(3000)).toEqual(['heartbeat 1 0,1']);
    revoked.resolve();
    expect(await after(100)).toEqual(['heartbeat -1']);
    await closed;
  });

  it('keeps its partitions while it looks for the coordinator, with a growing backoff', async () => {
    const { group, after, join, cluster } = setUp();
    await join();
    group.faults.push(ErrorCode.NOT_COORDINATOR, 'close-before', ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    expect([await after(950), await after(400), await after(700)].map(({ length }) => length)).toEqual([1, 2, 1]);
    expect(cluster.countOf('FindCoordinator')).toBe(4);
  });

  it('fails with an error that no retry can cure', async () => {
    const { consumer, group, after, join, mockTime } = setUp();
    const { ended } = await join();
    group.faults.push(ErrorCode.GROUP_AUTHORIZATION_FAILED);
    expect(await mockTime.until(ended)).toMatchObject({ code: 'GROUP_AUTHORIZATION_FAILED' });
    expect(await after(5000)).toEqual(['heartbeat 1 0,1', 'lost 0,1']);
    expect(consumer.health()).toMatchObject({ state: 'failed', lastError: { code: 'GROUP_AUTHORIZATION_FAILED' } });
  });

  it('fails and leaves if a callback throws', async () => {
    const cause = new Error('own');
    const { consumer, mockTime, after } = setUp({ onAssigned: () => Promise.reject(cause) });
    const error = await mockTime.until(failure(consumer.run({ handler: () => {} })));
    expect(error).toMatchObject({ code: 'REBALANCE_CALLBACK_FAILED', retriable: false, cause });
    expect((await after(1000)).at(-1)).toBe('heartbeat -1');
  });

  it('leaves while a handler exceeds maxPollIntervalMs, and joins again afterwards', async () => {
    const { consumer, after, join, write } = setUp({ maxPollIntervalMs: 2500 });
    const release = Promise.withResolvers<void>();
    await join(() => release.promise);
    await write(['a']);
    expect(await after(2400)).toEqual(['heartbeat 1 0,1', 'heartbeat 1 0,1']);
    expect(await after(5000)).toEqual(['lost 0,1', 'heartbeat -1']);
    expect(consumer.health()).toMatchObject({ state: 'joining', stalled: true, healthy: false });
    release.resolve();
    expect(await after(100)).toEqual(['heartbeat 0', 'assigned 0,1', 'heartbeat 1 0,1']);
  });

  it('learns its epoch and repeats a commit that was stale, but not one that was fenced', async () => {
    const { consumer, cluster, group, join, mockTime } = setUp();
    await join();
    const errors: number[] = [ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.NONE, ErrorCode.UNKNOWN_MEMBER_ID];
    cluster.script(apis.offsetCommit, () => ({
      response: { topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: errors.shift() }] }] },
    }));
    group.epoch = 2;
    const commit = () => mockTime.until(consumer.commit([{ topic: 't', partition: 0, offset: 1 }]));
    await commit();
    expect(cluster.bodiesOf(apis.offsetCommit).map((body) => body.generationIdOrMemberEpoch)).toEqual([1, 2]);
    expect(await failure(commit())).toMatchObject({ code: 'UNKNOWN_MEMBER_ID' });
  });

  it.each([
    ['UNKNOWN_MEMBER_ID', null],
    ['NOT_COORDINATOR', { code: 'NOT_COORDINATOR' }],
  ] as const)('closes although leaving fails with %s', async (code, lastError) => {
    const { consumer, group, join, mockTime } = setUp();
    await join();
    group.faults.push(...Array.from({ length: 50 }, () => ErrorCode[code]));
    await mockTime.until(consumer.close(), 3000);
    expect(consumer.health()).toMatchObject({ state: 'closed', lastError });
  });
});
