import { type CoordinatorRecord, ErrorCode } from '@seatlog/kafka-protocol';
import { beforeEach, describe, expect, it } from 'vitest';
import type { CommitOffsetsEvent, ConsumerHeartbeatEvent } from '../events.ts';
import { assignmentOf, commitTo, stabilize } from '../testing/group-actor.ts';
import { GroupHarness } from '../testing/group-harness.ts';
import type { ClusterTopics } from './consumer-group-snapshot.ts';

type Fields = Partial<ConsumerHeartbeatEvent>;

const groupId = 'db-writer';
const topicId = 'BBBBBBBBBBBBBBBBBBBBBA';
const JOIN = { rebalanceTimeoutMs: 10_000, subscribedTopicNames: ['seats'], topicPartitions: [] };
const seats = (length: number): ClusterTopics =>
  new Map([['seats', { id: topicId, partitions: Array.from({ length }) }]]);
const owning = (...partitions: number[]) => ({
  topicPartitions: partitions.length === 0 ? [] : [{ topicId, partitions }],
});

let harness: GroupHarness;
let clusterTopics: ClusterTopics;
beforeEach(() => {
  harness = new GroupHarness({ consumerMaxSize: 3 });
  clusterTopics = seats(2);
});

function send(memberId: string, memberEpoch: number, fields: Fields = {}) {
  return harness.sendRequest({
    type: 'consumer-heartbeat',
    groupId,
    memberId,
    memberEpoch,
    clusterTopics,
    clientId: 'test',
    clientHost: '/127.0.0.1',
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: -1,
    subscribedTopicNames: null,
    subscribedTopicRegex: null,
    serverAssignor: null,
    topicPartitions: null,
    resolvedRegex: null,
    ...fields,
  });
}

const heartbeat = (memberId: string, epoch: number, fields: Fields = {}) => send(memberId, epoch, fields).response;
const join = (memberId: string, fields: Fields = {}) => heartbeat(memberId, 0, { ...JOIN, ...fields });
const described = () => harness.shard.describeConsumerGroup(groupId);
const memberIds = () => described()?.members.map(({ memberId }) => memberId);
const deleteGroup = () => harness.sendRequest({ type: 'delete-group', groupId }).response?.errorCode;
const compacted = (log: readonly CoordinatorRecord[]) => [
  ...new Map(log.map((record) => [record.key.join(), record])).values(),
];

function commit(memberId: string, generationId: number, partition: number, fields: Partial<CommitOffsetsEvent> = {}) {
  const topics = [{ ...commitTo('seats', partition, 7), topicId }];
  return harness.member('').commit(partition, 7, { memberId, generationId, topics, ...fields }).errorCode;
}

/** Afterwards `a` is in epoch 1 and must revoke partition 1, for which `b` waits in epoch 2. */
function startHandover(): void {
  expect(join('a')).toMatchObject({ memberEpoch: 1, assignment: owning(0, 1) });
  expect(join('b')).toMatchObject({ memberEpoch: 2, assignment: owning() });
  expect(heartbeat('a', 1)).toMatchObject({ memberEpoch: 1, assignment: owning(0) });
}

describe('membership', () => {
  it.each<Fields>([
    { groupId: '' },
    { memberId: 'm'.repeat(40_000) },
    { subscribedTopicNames: null },
    { rebalanceTimeoutMs: -1 },
    { topicPartitions: null },
    owning(0),
    { memberEpoch: -2 },
    { memberEpoch: -3 },
  ])('M2: rejects invalid join %#', (fields) => {
    expect(join('a', fields)?.errorCode).toBe(ErrorCode.INVALID_REQUEST);
  });

  it('M2: rejects unknown members and those beyond the maximum size', () => {
    expect(heartbeat('a', 1)?.errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(harness.shard.list()).toEqual([]);
    expect(['a', 'b', 'c', 'd', 'a'].map((id) => join(id)?.errorCode)).toEqual([
      0,
      0,
      0,
      ErrorCode.GROUP_MAX_SIZE_REACHED,
      0,
    ]);
  });

  it('M2: a member that joins again remains the same member, and has nothing to revoke', () => {
    startHandover();
    expect(join('a')).toMatchObject({ memberEpoch: 2, assignment: owning(0) });
    expect(heartbeat('b', 2)?.assignment).toEqual(owning(1));
  });

  it('M2: a member that leaves frees its partitions', () => {
    startHandover();
    expect(heartbeat('a', -1)?.memberEpoch).toBe(-1);
    expect(described()?.groupState).toBe('Assigning');
    expect(heartbeat('b', 2)).toMatchObject({ memberEpoch: 3, assignment: owning(0, 1) });
  });

  it('M2: a static member keeps its partitions for one session timeout, and fences its former id', () => {
    const instance = { instanceId: 'i' };
    join('a', instance);
    heartbeat('a', -2, instance);
    harness.failOver();
    expect(join('b', instance)).toMatchObject({ memberEpoch: 1, assignment: owning(0, 1) });
    expect(heartbeat('a', 1, instance)?.errorCode).toBe(ErrorCode.FENCED_INSTANCE_ID);
    heartbeat('b', -2, instance);
    harness.advance(44_999);
    expect(memberIds()).toEqual(['b']);
    harness.advance(1);
    expect([memberIds(), harness.armedTimers]).toEqual([[], 0]);
  });
});

describe('reconciliation', () => {
  it('M3: assigns a partition only after its owner has confirmed the revocation', () => {
    startHandover();
    for (const fields of [{}, owning(0, 1)]) {
      expect(heartbeat('a', 1, fields)?.memberEpoch).toBe(1);
      expect(heartbeat('b', 2)?.assignment).toBeNull();
      harness.failOver();
    }
    expect(heartbeat('a', 1, owning(0))?.memberEpoch).toBe(2);
    expect(described()?.groupState).toBe('Reconciling');
    expect(heartbeat('b', 2)?.assignment).toEqual(owning(1));
    expect(described()?.groupState).toBe('Stable');
  });

  it('M3: bumps the epoch for new partitions, deleted topics and changed subscriptions', () => {
    join('a');
    clusterTopics = seats(3);
    expect(heartbeat('a', 1)).toMatchObject({ memberEpoch: 2, assignment: owning(0, 1, 2) });
    expect(heartbeat('a', 2, { subscribedTopicNames: ['seats', 'missing'] })?.memberEpoch).toBe(3);
    clusterTopics = new Map();
    expect(heartbeat('a', 3)?.assignment).toEqual(owning());
    expect(described()?.groupEpoch).toBe(4);
  });

  it('M4: accepts the previous epoch only from a member that owns nothing beyond its assignment', () => {
    startHandover();
    heartbeat('a', 1, owning(0));
    for (const response of [heartbeat('a', 1, owning(0, 1)), heartbeat('a', 1), heartbeat('a', 3, owning(0))]) {
      expect(response?.errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH);
    }
    expect(heartbeat('a', 1, owning(0))).toMatchObject({ memberEpoch: 2, assignment: owning(0) });
  });

  it('M5: repeats an assignment only for a full request, and writes nothing for either', () => {
    join('a');
    const { length } = harness.log;
    harness.failOver();
    harness.advance(40_000);
    expect(heartbeat('a', 1)?.assignment).toBeNull();
    harness.advance(40_000);
    expect(heartbeat('a', 1, { ...JOIN, ...owning(0, 1) })?.assignment).toEqual(owning(0, 1));
    expect(harness.log).toHaveLength(length);
  });

  it('M5: removes a member that does not revoke in time, even if the first write fails', () => {
    startHandover();
    harness.advance(9999);
    expect(heartbeat('a', 1, owning(0, 1))?.errorCode).toBe(ErrorCode.NONE);
    harness.holdAppends();
    harness.advance(1);
    expect(commit('a', 1, 1)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(memberIds()).toEqual(['a', 'b']);
    harness.advance(5000);
    expect(heartbeat('b', 2)?.assignment).toEqual(owning(0, 1));
  });
});

describe('offsets', () => {
  it.each([
    [{}, ErrorCode.STALE_MEMBER_EPOCH],
    [{ transaction: { producerId: 1, producerEpoch: 0 } }, ErrorCode.ILLEGAL_GENERATION],
  ])(
    'M1, X32: a commit with %j may have an old epoch only for partitions that the member has kept',
    (fields, stale) => {
      startHandover();
      expect(commit('a', 1, 1, fields)).toBe(ErrorCode.NONE);
      heartbeat('a', 1, owning(0));
      expect([commit('a', 1, 0, fields), commit('a', 1, 1, fields), commit('a', 3, 0, fields)]).toEqual([
        0,
        stale,
        stale,
      ]);
      heartbeat('b', -1);
      heartbeat('a', 2);
      harness.failOver();
      expect([commit('a', 1, 0, fields), commit('a', 1, 1, fields), commit('b', 2, 1, fields)]).toEqual([
        0,
        stale,
        ErrorCode.UNKNOWN_MEMBER_ID,
      ]);
    },
  );

  it('M1: of an active group are protected from tools, old versions and expiration', () => {
    harness = new GroupHarness({ offsetsRetentionMs: 0 });
    join('a');
    commit('a', 1, 0);
    const tool = harness.member('tool');
    expect(commit('', -1, 0)).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(commit('a', 1, 0, { supportsGroupIdNotFound: false })).toBe(ErrorCode.UNSUPPORTED_VERSION);
    expect(tool.deleteOffsets('seats', 0).response?.topics[0]?.partitions[0]?.errorCode).toBe(
      ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
    );
    expect(deleteGroup()).toBe(ErrorCode.NON_EMPTY_GROUP);
    harness.send({ type: 'expire-offsets' });
    expect(tool.committed(0)).toBe(7);
    heartbeat('a', -1);
    expect(commit('', -1, 0)).toBe(ErrorCode.NONE);
    harness.send({ type: 'expire-offsets' });
    expect([tool.committed(0), harness.shard.list()]).toEqual([-1, []]);
  });

  it('M7: survive changes of the protocol, which require an empty group if migration is disabled', () => {
    harness = new GroupHarness({ consumerMigrationPolicy: 'disabled' });
    join('a');
    commit('a', 1, 0);
    expect(harness.member('early').join().response?.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    heartbeat('a', -1);
    expect(harness.member('first').join().response?.errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    const classic = harness.member('classic');
    stabilize(harness, classic);
    harness.failOver();
    expect(join('a')?.errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND);
    classic.leave();
    join('a');
    harness.failOver();
    expect(harness.shard.list()).toMatchObject([{ groupType: 'consumer' }]);
    expect(classic.committed(0)).toBe(7);
  });
});

describe('M7: a classic group that a member with the consumer protocol joins', () => {
  function startClassic() {
    harness.clusterTopics = clusterTopics;
    const classic = harness.member('classic');
    classic.join();
    harness.advance(3000);
    classic.acceptGeneration();
    classic.sync({ [classic.memberId]: assignmentOf(0, 1) });
    return classic;
  }

  it('hands over a partition only when its owner has joined again, also after a failover', () => {
    const classic = startClassic();
    expect(join('b')).toMatchObject({ memberEpoch: 2, assignment: owning() });
    harness.failOver();
    expect(classic.heartbeat()).toBe(ErrorCode.REBALANCE_IN_PROGRESS);
    expect(classic.commit(1, 7).errorCode).toBe(ErrorCode.NONE);
    expect(heartbeat('b', 2)?.assignment).toBeNull();
    classic.join();
    expect(classic.acceptGeneration()).toMatchObject({ generationId: 2, leader: '' });
    expect([...(classic.sync().response?.assignment ?? [])]).toEqual([...assignmentOf(0)]);
    expect(heartbeat('b', 2)?.assignment).toEqual(owning(1));
    expect(classic.heartbeat()).toBe(ErrorCode.NONE);
  });

  it('stays as it is if the conversion cannot be stored, and its sessions still expire', () => {
    const classic = startClassic();
    harness.holdAppends();
    const joined = send('b', 0, JOIN);
    harness.advance(11_000);
    harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS);
    expect(joined.response?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    expect(harness.shard.list()).toMatchObject([{ groupType: 'classic', groupState: 'Stable' }]);
    harness.advance(5000);
    expect(classic.heartbeat()).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
  });

  it('removes a classic member after its own session timeout', () => {
    startClassic();
    join('b');
    harness.advance(10_000);
    expect(memberIds()).toEqual(['b']);
  });
});

describe('records', () => {
  const byRegex = {
    subscribedTopicRegex: 's.*',
    resolvedRegex: { regex: 's.*', topics: new Set(['seats']), version: 1 },
  };

  it('M6: load in any order after compaction, with or without their tombstones', () => {
    startHandover();
    join('gone');
    heartbeat('gone', -1);
    join('c', byRegex);
    const load = (log: readonly CoordinatorRecord[]) =>
      new GroupHarness({}, log).contents().consumerGroups.snapshot(groupId);
    for (let round = 0; round < 30; round += 1) {
      const log = harness.random
        .shuffled(compacted(harness.log))
        .filter(({ value }) => value !== null || harness.random.oneIn(2));
      expect(load(log)).toEqual(load(harness.log));
      expect(new GroupHarness({}, log).shard.describeConsumerGroup(groupId)).toEqual(described());
    }
    expect([...load(harness.log).regexes.keys()]).toEqual(['s.*']);
  });

  it('M6: all have a tombstone when the group is deleted', () => {
    join('a', byRegex);
    commit('a', 1, 0);
    heartbeat('a', -1);
    expect(deleteGroup()).toBe(ErrorCode.NONE);
    expect(new Set(harness.log.map(({ key }) => key[1]))).toEqual(new Set([1, 2, 3, 4, 5, 6, 7, 8, 16]));
    expect(compacted(harness.log).filter(({ value }) => value !== null)).toEqual([]);
  });

  it.each([
    ['succeeds', () => harness.releaseAppends(), ErrorCode.NONE, ['a', 'b']],
    [
      'fails',
      () => harness.releaseAppends(ErrorCode.NOT_ENOUGH_REPLICAS),
      ErrorCode.COORDINATOR_NOT_AVAILABLE,
      undefined,
    ],
    ['is late', () => harness.advance(5000), ErrorCode.COORDINATOR_NOT_AVAILABLE, ['a']],
  ])('M6: delay responses until their write %s', (_, complete, errorCode, members) => {
    harness.holdAppends();
    const requests = [send('a', 0, JOIN), send('b', 0, JOIN)];
    expect(requests.map(({ response }) => response)).toEqual([undefined, undefined]);
    complete();
    expect(requests.map(({ response }) => response?.errorCode)).toEqual([errorCode, errorCode]);
    harness.releaseAppends();
    expect(memberIds()).toEqual(members);
  });

  it('M6: in flight fail their requests when the coordinator resigns', () => {
    harness.holdAppends();
    const request = send('a', 0, JOIN);
    harness.send({ type: 'resigned' });
    expect(request.response?.errorCode).toBe(ErrorCode.NOT_COORDINATOR);
  });
});
