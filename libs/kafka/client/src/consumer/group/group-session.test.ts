import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { apis, decodeSubscription, encodeAssignment, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createHarness, failure } from '../../testing/harness.ts';
import type { ConsumerOptions, TopicPartition } from '../types.ts';

const T0 = { topic: 't', partition: 0 };

function setUp(options: ConsumerOptions = {}) {
  const harness = createHarness({ metadataMaxAgeMs: 10_000 });
  const calls: string[] = [];
  const record = (name: string) => (partitions: readonly TopicPartition[]) =>
    void calls.push(`${name} ${partitions.map(({ partition }) => partition).join()}`);
  const callbacks = { onAssigned: record('assigned'), onRevoked: record('revoked'), onLost: record('lost') };
  const consumer = harness.client.consumer({
    groupId: 'g',
    topics: ['t'],
    autoOffsetReset: 'earliest',
    ...callbacks,
    ...options,
  });
  const after = async (ms: number): Promise<string[]> => {
    await harness.mockTime.advance(ms);
    return calls.splice(0);
  };
  const start = (handler: () => void | Promise<void> = () => {}) =>
    consumer.run({ handler }).catch((error: unknown) => error);
  return { ...harness, consumer, after, start };
}

describe('a member of a classic group', () => {
  it('names its instance and its subscription in its requests, and does not leave if it is static', async () => {
    const { cluster, consumer, start, after, mockTime, write } = setUp({ groupInstanceId: 'i', topics: ['u', 't'] });
    void start();
    await write(['a']);
    await after(3500);
    const [join] = cluster.bodiesOf(apis.joinGroup);
    expect(join).toMatchObject({
      groupInstanceId: 'i',
      sessionTimeoutMs: 45_000,
      rebalanceTimeoutMs: 300_000,
      protocolType: 'consumer',
    });
    expect(decodeSubscription(join?.protocols[0]?.metadata ?? new Uint8Array())).toMatchObject({
      topics: ['t', 'u'],
      ownedPartitions: [],
    });
    const member = { groupId: 'g', memberId: 'member-1', groupInstanceId: 'i' };
    expect(cluster.bodiesOf(apis.syncGroup)).toMatchObject([{ ...member, generationId: 1, protocolName: 'range' }]);
    expect(cluster.bodiesOf(apis.heartbeat)).toMatchObject([{ ...member, generationId: 1 }]);
    expect(cluster.bodiesOf(apis.offsetCommit)).toMatchObject([member]);
    expect(cluster.bodiesOf(apis.offsetFetch)).toMatchObject([{ requireStable: true }]);
    await mockTime.until(consumer.close());
    expect(cluster.countOf('LeaveGroup')).toBe(0);
  });

  it('F76: names its liveness port in each heartbeat, except in the last one of a static member', async () => {
    const { cluster, consumer, start, after, mockTime } = setUp({
      groupInstanceId: 'i',
      livenessPort: 8080,
      heartbeatIntervalMs: 2000,
    });
    void start();
    await after(3500);
    await mockTime.until(consumer.close());
    expect(cluster.bodiesOf(apis.heartbeat)).toMatchObject([
      { memberId: 'member-1', livenessPort: 8080, heartbeatIntervalMs: 2000 },
      { memberId: 'member-1', livenessPort: 0 },
    ]);
    expect(cluster.countOf('LeaveGroup')).toBe(0);
  });

  it.each(['oldest', 'newest'])('works with the %s versions of the requests', async (age) => {
    const { cluster, consumer, start, after, mockTime, write } = setUp();
    const {
      findCoordinator,
      joinGroup,
      syncGroup,
      heartbeat,
      leaveGroup,
      offsetCommit,
      offsetFetch,
      listOffsets,
      metadata,
    } = apis;
    for (const api of [
      findCoordinator,
      joinGroup,
      syncGroup,
      heartbeat,
      leaveGroup,
      offsetCommit,
      offsetFetch,
      listOffsets,
      metadata,
    ]) {
      if (age === 'oldest') cluster.maxVersions.set(api, Math.max(api.minVersion, api === metadata ? 1 : 0));
    }
    void start();
    await write(['a']);
    expect(await after(3500)).toEqual(['assigned 0']);
    await mockTime.until(consumer.close());
    expect(cluster.group.offsets.get('t-0')).toBe(1);
    expect(cluster.bodiesOf(leaveGroup)).toMatchObject([
      age === 'oldest' ? { memberId: 'member-1' } : { members: [{ memberId: 'member-1' }] },
    ]);
  });

  it.each([
    ['REBALANCE_IN_PROGRESS', 'revoked', 1],
    ['UNKNOWN_MEMBER_ID', 'lost', -1],
  ] as const)('after %s reports its partitions as %s, and joins again', async (code, event, generation) => {
    const { cluster, start, after } = setUp();
    const messages: unknown[] = [];
    const onMessage = (message: unknown): void => void messages.push(message);
    subscribe('seatlog:kafka:rebalance', onMessage);
    onTestFinished(() => void unsubscribe('seatlog:kafka:rebalance', onMessage));
    cluster.respond(apis.heartbeat, { errorCode: ErrorCode[code] }, { errorCode: 0 });
    void start();
    expect(await after(4000)).toEqual(['assigned 0', `${event} 0`, 'assigned 0']);
    expect(messages).toMatchObject([
      { event: 'joining', partitions: [], clientId: 'seatlog', groupId: 'g' },
      { event: 'assigned', partitions: [T0], generation: 1, memberId: 'member-1' },
      { event, partitions: [T0], generation },
      { event: 'joining' },
      { event: 'assigned', generation: 2 },
    ]);
  });

  it('as the leader, rebalances when partitions or topics are added or deleted, and only then', {
    tags: 'long',
  }, async () => {
    const { cluster, start, after } = setUp({ topics: ['t', 'u'] });
    void start();
    expect(await after(25_000)).toEqual(['assigned 0']);
    cluster.addPartition('t');
    expect(await after(11_000)).toEqual(['revoked 0', 'assigned 0,1']);
    cluster.createTopic('u', 1);
    expect(await after(11_000)).toEqual(['revoked 0,1', 'assigned 0,1,0']);
    cluster.topics.delete('u');
    expect(await after(11_000)).toEqual(['revoked 0,1,0', 'assigned 0,1']);
  });

  it.each([
    [[0], 1],
    [[], 2],
  ])('as a returning leader, keeps the assignment %j with %i joins', async (partitions, joins) => {
    const { cluster, start, after } = setUp({ groupInstanceId: 'i' });
    const assignment = encodeAssignment({ assignedPartitions: [{ topic: 't', partitions }] });
    const member = { memberId: 'member-1', clientId: '', clientHost: '', memberMetadata: new Uint8Array() };
    const members = [new Uint8Array(), assignment].map((memberAssignment) => ({ ...member, memberAssignment }));
    cluster.respond(apis.describeGroups, {
      groups: [
        { errorCode: 0, groupId: 'g', groupState: 'Stable', protocolType: 'consumer', protocolData: 'range', members },
      ],
    });
    cluster.script(apis.joinGroup, () => ({
      alter: (response) => ({ ...(response as object), skipAssignment: cluster.countOf('JoinGroup') === 1 }),
    }));
    cluster.respond(apis.syncGroup, { errorCode: 0, assignment });
    void start();
    await after(8000);
    expect(cluster.countOf('JoinGroup')).toBe(joins);
  });

  it('leaves while a handler exceeds maxPollIntervalMs, and joins again afterwards', async () => {
    const { cluster, consumer, start, after, write } = setUp({ maxPollIntervalMs: 5000 });
    const release = Promise.withResolvers<void>();
    void start(() => release.promise);
    await after(12_000);
    await write(['a']);
    expect([await after(4900), consumer.health().healthy]).toEqual([[], true]);
    expect([await after(200), cluster.countOf('LeaveGroup')]).toEqual([['lost 0'], 1]);
    expect(await after(20_000)).toEqual([]);
    release.resolve();
    expect(await after(1000)).toEqual(['assigned 0']);
  });

  it('is unhealthy while its coordinator has not responded for a session', async () => {
    const { cluster, consumer, start, after } = setUp({ sessionTimeoutMs: 6000, heartbeatIntervalMs: 1000 });
    void start();
    await after(1500);
    expect(consumer.health()).toMatchObject({
      healthy: true,
      assignment: [T0],
      groupId: 'g',
      sinceHeartbeatMs: expect.closeTo(500, -1),
    });
    cluster.respond(apis.heartbeat, { errorCode: ErrorCode.NOT_COORDINATOR });
    await after(5000);
    expect(consumer.health().healthy).toBe(true);
    await after(1000);
    expect(consumer.health()).toMatchObject({ healthy: false, stalled: false });
  });

  it.each([apis.joinGroup, apis.syncGroup])(
    'F74: repeats the same $name after each session timeout, for as long as the group needs',
    async (api) => {
      const { cluster, start, after } = setUp({ sessionTimeoutMs: 10_000, maxPollIntervalMs: 3_600_000 });
      cluster.script(api, () => (cluster.countOf(api.name) <= 3 ? 'drop-request' : 'handle'));
      void start();
      expect(await after(29_000)).toEqual([]);
      expect(await after(2000)).toEqual(['assigned 0']);
      const [first, ...repeated] = cluster.bodiesOf(api);
      expect(repeated.slice(0, 3)).toEqual([first, first, first]);
    },
  );

  it('F74: repeats a commit after one session timeout', async () => {
    const { cluster, start, after, write } = setUp({ sessionTimeoutMs: 10_000 });
    cluster.script(apis.offsetCommit, () => (cluster.countOf('OffsetCommit') === 1 ? 'drop-request' : 'handle'));
    void start();
    await write(['a']);
    await after(11_000);
    expect(cluster.group.offsets.get('t-0')).toBe(1);
  });

  it('F74: leaves and closes after one session timeout if its last commit gets no response', async () => {
    const { cluster, consumer, after, write } = setUp({ sessionTimeoutMs: 10_000, autoCommitIntervalMs: 60_000 });
    cluster.script(apis.offsetCommit, () => 'drop-request');
    void Array.fromAsync(consumer.batches());
    await write(['a']);
    await after(1000);
    void consumer.close();
    await after(11_000);
    expect([cluster.countOf('LeaveGroup'), consumer.health().state]).toEqual([1, 'closed']);
  });

  it('F28: sends its leave again if the coordinator has moved', async () => {
    const { cluster, consumer, start, after, mockTime } = setUp();
    cluster.respond(apis.leaveGroup, { errorCode: ErrorCode.NOT_COORDINATOR }, { errorCode: ErrorCode.NONE });
    void start();
    await after(1000);
    await mockTime.until(consumer.close());
    expect([cluster.countOf('LeaveGroup'), cluster.countOf('FindCoordinator')]).toEqual([2, 2]);
  });

  it('starts where onAssigned has sought, and commits a seek of onRevoked', async () => {
    const { client, cluster, write, mockTime } = createHarness();
    await write(['a', 'b', 'c']);
    const consumer = client.consumer({
      groupId: 'g',
      topics: ['t'],
      onAssigned: async () => {
        await new Promise<void>((resolve) => void mockTime.schedule(1000, resolve));
        consumer.seek({ ...T0, offset: 2 });
      },
      onRevoked: (): void => consumer.seek({ ...T0, offset: 1 }),
    });
    const offsets: number[] = [];
    const running = consumer.run({ handler: ({ offset }) => void offsets.push(offset) });
    await mockTime.advance(2000);
    await mockTime.until(Promise.all([consumer.close(), running]));
    expect([offsets, cluster.group.offsets.get('t-0')]).toEqual([[2], 1]);
  });

  it.each<[string, (harness: ReturnType<typeof createHarness>) => void]>([
    [
      'INVALID_CONFIGURATION',
      ({ cluster }) =>
        cluster.script(apis.joinGroup, () => ({
          alter: (response) => ({ ...(response as object), protocolName: 'other' }),
        })),
    ],
    [
      'MALFORMED_RESPONSE',
      ({ cluster }) => cluster.respond(apis.syncGroup, { errorCode: 0, assignment: Uint8Array.of(0, 1, 9) }),
    ],
    [
      'GROUP_AUTHORIZATION_FAILED',
      ({ cluster }) =>
        cluster.respond(apis.findCoordinator, {
          coordinators: [{ key: 'g', nodeId: -1, host: '', port: 0, errorCode: 30 }],
        }),
    ],
    [
      'GROUP_AUTHORIZATION_FAILED',
      ({ cluster }) => cluster.respond(apis.offsetFetch, { groups: [{ groupId: 'g', topics: [], errorCode: 30 }] }),
    ],
    [
      'TOPIC_AUTHORIZATION_FAILED',
      ({ cluster }) =>
        cluster.script(apis.metadata, () => ({
          alter: (response) => ({ ...(response as object), topics: [{ name: 't', errorCode: 29, partitions: [] }] }),
        })),
    ],
    ['NO_COMMITTED_OFFSET', () => {}],
  ])('fails with %s', async (code, prepare) => {
    const harness = createHarness();
    prepare(harness);
    const consumer = harness.client.consumer({
      groupId: 'g',
      topics: ['t'],
      autoOffsetReset: code === 'NO_COMMITTED_OFFSET' ? 'none' : 'latest',
    });
    expect(await harness.mockTime.until(failure(consumer.run({ handler: () => {} })))).toMatchObject({
      code,
      retriable: false,
    });
  });

  it('reads a topic that was created again from its start, and reports its lag', async () => {
    const { cluster, consumer, start, after, write } = setUp({ groupId: 'g' });
    void start();
    expect(consumer.lag()).toEqual([]);
    await write(['a', 'b']);
    await after(1000);
    expect(consumer.lag()).toEqual([{ ...T0, position: 2, highWatermark: 2, lag: 0 }]);
    cluster.createTopic('t', 1);
    cluster.group.offsets.clear();
    await after(25_000);
    expect(consumer.lag()).toEqual([{ ...T0, position: 0, highWatermark: 0, lag: 0 }]);
  });
});
