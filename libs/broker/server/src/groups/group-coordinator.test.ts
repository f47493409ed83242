import { partitionForGroup } from '@seatlog/group-coordinator';
import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import { configsOf, GROUP_OFFSETS_TOPIC, ResourceType } from '@seatlog/metadata-quorum';
import { describe, expect, it } from 'vitest';
import type { FindCoordinatorResult } from '../coordination/coordinator-topic.ts';
import { GroupBroker } from './testing/group-broker.ts';

const GROUP = 'db-writer';
const PARTITION = partitionForGroup(GROUP, 5);

const joinRequest = (groupId: string) => ({
  groupId,
  memberId: '',
  groupInstanceId: null,
  clientId: 'ada',
  clientHost: '/127.0.0.1',
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 10_000,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
  reason: null,
  uuid: 'u',
  clusterTopics: new Map(),
  requiresKnownMemberId: false,
  supportsSkippingAssignment: false,
});

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new GroupBroker(overrides);
  broker.createOffsetsTopic();
  broker.createTopic('seats');
  const commit = (partition: number, offset: number, metadata = '', groupId = GROUP) => {
    const responses: number[] = [];
    const topicId = broker.metadata.image.topics.get('seats')?.id ?? ZERO_UUID;
    const partitions = [
      { partitionIndex: partition, committedOffset: offset, committedLeaderEpoch: -1, committedMetadata: metadata },
    ];
    const member = { groupId, memberId: '', generationId: -1, groupInstanceId: null };
    const request = {
      ...member,
      retentionTimeMs: -1,
      supportsGroupIdNotFound: true,
      topics: [{ name: 'seats', topicId, partitions }],
    };
    broker.groups.handleRequest('commit-offsets', request, ({ topics }) =>
      responses.push(topics[0]?.partitions[0]?.errorCode ?? -1),
    );
    return responses;
  };
  const committed = (partition: number): number | string => {
    const topics = [{ name: 'seats', topicId: ZERO_UUID, partitionIndexes: [partition] }];
    const fetched = broker.groups.fetchOffsets(GROUP, topics);
    if (fetched.errorCode !== ErrorCode.NONE) return `error ${fetched.errorCode}`;
    return fetched.topics[0]?.partitions[0]?.committedOffset ?? -1;
  };
  const join = (groupId = GROUP) => {
    const responses: number[] = [];
    broker.groups.handleRequest('join', joinRequest(groupId), ({ errorCode }) => responses.push(errorCode));
    return responses;
  };
  const heartbeat = () => {
    const responses: number[] = [];
    const request = { groupId: GROUP, memberId: 'm', generationId: 1, groupInstanceId: null, clusterTopics: new Map() };
    broker.groups.handleRequest('heartbeat', request, ({ errorCode }) => responses.push(errorCode));
    return responses;
  };
  return { broker, commit, committed, join, heartbeat };
}

const findCoordinator = (broker: GroupBroker, listenerName = 'PLAINTEXT'): FindCoordinatorResult | undefined => {
  const found: FindCoordinatorResult[] = [];
  broker.groups.findCoordinator(GROUP, listenerName, (coordinator) => found.push(coordinator));
  return found[0];
};

describe('finding a coordinator', () => {
  it('creates __consumer_offsets as a compacted topic with the configured partitions and segments', () => {
    const broker = new GroupBroker({ 'offsets.topic.segment.bytes': '1048576' });
    expect(findCoordinator(broker)).toEqual({
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      nodeId: 1,
      host: 'plaintext-1',
      port: 9001,
    });
    const { image } = broker.metadata;
    expect(image.topics.get(GROUP_OFFSETS_TOPIC)?.partitions).toHaveLength(5);
    expect(Object.fromEntries(configsOf(image, ResourceType.TOPIC, GROUP_OFFSETS_TOPIC))).toEqual({
      'cleanup.policy': 'compact',
      'compression.type': 'producer',
      'segment.bytes': '1048576',
    });
  });

  it('returns the address on the listener that received the request', () => {
    expect(findCoordinator(new GroupBroker(), 'DOCKER')).toMatchObject({ host: 'docker-1', port: 9101 });
  });

  it('creates nothing while there are fewer brokers than replicas', () => {
    const broker = new GroupBroker({ 'offsets.topic.replication.factor': '2' });
    expect(findCoordinator(broker)).toMatchObject({
      errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
      nodeId: -1,
      host: '',
      port: -1,
    });
    expect(broker.metadata.image.topics.has(GROUP_OFFSETS_TOPIC)).toBe(false);
    findCoordinator(broker);
    expect(broker.lines.filter(({ level }) => level === 'warn')).toEqual([
      expect.objectContaining({
        msg: 'No coordinator is available',
        reason: 'The target replication factor of 2 cannot be reached because only 1 broker(s) are registered.',
      }),
    ]);
    broker.startBroker(2);
    expect(findCoordinator(broker)?.errorCode).toBe(ErrorCode.NONE);
  });

  it('reports that the controller rejected the change', () => {
    const broker = new GroupBroker();
    broker.metadata.failWith = { errorCode: ErrorCode.NOT_CONTROLLER, message: 'elsewhere' };
    expect(findCoordinator(broker)).toMatchObject({
      errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
      errorMessage: 'elsewhere',
    });
  });

  it('reports that the partition has no leader', () => {
    const { broker } = setUp();
    broker.fenceBroker(1);
    expect(findCoordinator(broker)?.errorCode).toBe(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  });
});

describe('coordinating the groups of a partition', () => {
  it('K11: loads commits after a restart, and logs the number of commits and unique keys', () => {
    const { broker, commit, committed } = setUp();
    commit(0, 1);
    commit(1, 10);
    commit(0, 2);
    commit(0, 3);
    commit(1, 11);
    broker.restart();
    expect(committed(0)).toBe(`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`);
    broker.endTurns();
    expect([committed(0), committed(1)]).toEqual([3, 11]);
    expect(broker.lines).toContainEqual(
      expect.objectContaining({
        level: 'info',
        msg: 'Loaded 5 offset commits (2 unique keys)',
        topic: GROUP_OFFSETS_TOPIC,
        partition: PARTITION,
      }),
    );
  });

  it('K11: responds to a commit once it is replicated', () => {
    const { broker, commit, committed } = setUp();
    broker.replicas.replicates = false;
    const responses = commit(0, 5);
    expect(responses).toEqual([]);
    expect(committed(0)).toBe(-1);
    broker.offsetsPartition(PARTITION).replicate();
    expect(responses).toEqual([ErrorCode.NONE]);
    expect(committed(0)).toBe(5);
  });

  it('K11: fails a commit that is not replicated within offsets.commit.timeout.ms', () => {
    const { broker, commit } = setUp({ 'offsets.commit.timeout.ms': '700' });
    broker.replicas.replicates = false;
    const responses = commit(0, 5);
    broker.clock.advance(699);
    expect(responses).toEqual([]);
    broker.clock.advance(1);
    expect(responses).toEqual([ErrorCode.COORDINATOR_NOT_AVAILABLE]);
  });

  it('rejects a commit whose batch exceeds the limit of the topic', () => {
    const { commit } = setUp({ 'message.max.bytes': '300' });
    expect(commit(0, 5, 'm'.repeat(400))).toEqual([ErrorCode.INVALID_COMMIT_OFFSET_SIZE]);
    expect(commit(0, 5)).toEqual([ErrorCode.NONE]);
  });

  it('returns COORDINATOR_LOAD_IN_PROGRESS while loading, but not to heartbeats, because clients treat it as fatal there', () => {
    const { broker, commit, join, heartbeat } = setUp();
    commit(0, 1);
    broker.restart();
    expect(commit(0, 2)).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);
    expect(join()).toEqual([ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);
    expect(heartbeat()).toEqual([ErrorCode.NONE]);
    expect(broker.groups.list().errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    expect(broker.groups.describe(GROUP).errorCode).toBe(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
    broker.endTurns();
    expect(broker.groups.list().groups).toHaveLength(1);
    expect(heartbeat()).toEqual([ErrorCode.UNKNOWN_MEMBER_ID]);
  });

  it('F28: serves a partition only when everything that it loaded is replicated', () => {
    const { broker, commit, committed } = setUp();
    broker.replicas.replicates = false;
    commit(0, 5);
    broker.offsetsPartition(PARTITION).loseLeadership();
    broker.replicas.elect(GROUP_OFFSETS_TOPIC, PARTITION, 1);
    broker.endTurns();
    expect(committed(0)).toBe(`error ${ErrorCode.COORDINATOR_LOAD_IN_PROGRESS}`);
    broker.offsetsPartition(PARTITION).replicate();
    expect(committed(0)).toBe(5);
  });

  it('F28: loads the partition again after a re-election, because another leader may have written to it', () => {
    const { broker, commit, committed } = setUp();
    commit(0, 5);
    const { batches } = broker.offsetsPartition(PARTITION);
    broker.replicas.resign(GROUP_OFFSETS_TOPIC, PARTITION);
    expect(committed(0)).toBe(`error ${ErrorCode.NOT_COORDINATOR}`);
    batches.length = 0;
    broker.replicas.elect(GROUP_OFFSETS_TOPIC, PARTITION, 2);
    broker.endTurns();
    expect(committed(0)).toBe(-1);
  });

  it('F28: fails waiting requests with NOT_COORDINATOR when it resigns', () => {
    const { broker, commit, join, committed } = setUp();
    const delayed = join();
    broker.replicas.replicates = false;
    const commits = commit(0, 5, '', 'another');
    broker.replicas.resign(GROUP_OFFSETS_TOPIC, PARTITION);
    expect(delayed).toEqual([ErrorCode.NOT_COORDINATOR]);
    expect(commit(0, 7)).toEqual([ErrorCode.NOT_COORDINATOR]);
    expect(committed(0)).toBe(`error ${ErrorCode.NOT_COORDINATOR}`);
    broker.replicas.resign(GROUP_OFFSETS_TOPIC, partitionForGroup('another', 5));
    expect(commits).toEqual([ErrorCode.NOT_COORDINATOR]);
  });

  it('F28: stops responding at the end of its leader epoch, even before it is notified', () => {
    const { broker, commit, committed } = setUp();
    commit(0, 7);
    broker.offsetsPartition(PARTITION).leaderEpoch = 3;
    expect([committed(0), commit(0, 8)]).toEqual([`error ${ErrorCode.NOT_COORDINATOR}`, [ErrorCode.NOT_COORDINATOR]]);
    broker.replicas.elect(GROUP_OFFSETS_TOPIC, PARTITION, 4);
    broker.endTurns();
    expect(committed(0)).toBe(7);
  });

  it('F28: responds only once to a write that completes in a later leader epoch, and loads it', () => {
    const { broker, commit, committed } = setUp();
    broker.replicas.replicates = false;
    const responses = commit(0, 5);
    broker.replicas.elect(GROUP_OFFSETS_TOPIC, PARTITION, 1);
    broker.endTurns();
    broker.offsetsPartition(PARTITION).replicate();
    broker.endTurns();
    broker.clock.advance(5001);
    expect([responses, committed(0)]).toEqual([[ErrorCode.NOT_COORDINATOR], 5]);
  });

  it('accepts a request that is sent from the response callback of a resigning coordinator', () => {
    const { broker, join, commit } = setUp();
    const late: number[][] = [];
    broker.groups.handleRequest('join', joinRequest(GROUP), () => late.push(join(), commit(0, 1)));
    broker.replicas.resign(GROUP_OFFSETS_TOPIC, PARTITION);
    expect(late).toEqual([[ErrorCode.NOT_COORDINATOR], [ErrorCode.NOT_COORDINATOR]]);
  });

  it('stops coordinating when the topic is deleted', () => {
    const { broker, join } = setUp();
    const delayed = join();
    broker.replicas.delete(GROUP_OFFSETS_TOPIC, PARTITION);
    expect(delayed).toEqual([ErrorCode.NOT_COORDINATOR]);
  });

  it('coordinates no groups before the offsets topic exists', () => {
    const broker = new GroupBroker();
    expect(broker.groups.describe(GROUP)).toEqual({ errorCode: ErrorCode.NOT_COORDINATOR, group: null });
    expect(broker.groups.list()).toEqual({ errorCode: ErrorCode.NONE, groups: [] });
  });

  it('F46: validates a request before it checks the coordinator', () => {
    const broker = new GroupBroker();
    const responses: number[] = [];
    const members = [{ memberId: 'm', groupInstanceId: null, reason: null }];
    broker.groups.handleRequest('leave', { groupId: '', members }, ({ errorCode }) => responses.push(errorCode));
    expect(responses).toEqual([ErrorCode.INVALID_GROUP_ID]);
  });

  it('removes the offsets of deleted topics, even while it is loading', () => {
    const { broker, commit, committed } = setUp();
    commit(0, 5);
    broker.restart();
    broker.deleteTopic('seats');
    broker.endTurns();
    expect(committed(0)).toBe(-1);
    broker.createTopic('seats');
    commit(0, 6);
    broker.deleteTopic('seats');
    expect(committed(0)).toBe(-1);
    broker.restart();
    broker.endTurns();
    expect(committed(0)).toBe(-1);
  });

  it('checks for expired offsets every offsets.retention.check.interval.ms', () => {
    const { broker, commit, committed } = setUp({
      'offsets.retention.minutes': '1',
      'offsets.retention.check.interval.ms': '50000',
    });
    commit(0, 5);
    broker.clock.advance(50_000);
    expect(committed(0)).toBe(5);
    broker.clock.advance(50_000);
    expect(committed(0)).toBe(-1);
  });

  it('does not serve a partition that cannot be read, and logs an error', () => {
    const { broker, commit, committed } = setUp();
    commit(0, 5);
    broker.offsetsPartition(PARTITION).isBroken = true;
    broker.restart();
    broker.endTurns();
    expect(committed(0)).toBe(`error ${ErrorCode.NOT_COORDINATOR}`);
    expect(broker.groups.list().errorCode).toBe(ErrorCode.NONE);
    expect(broker.lines).toContainEqual(
      expect.objectContaining({
        level: 'error',
        error: expect.objectContaining({ message: 'the disk has failed' }),
      }),
    );
  });

  it('cancels all timers when it stops', () => {
    const { broker, join, commit } = setUp();
    const delayed = join();
    broker.replicas.replicates = false;
    commit(0, 1, '', 'another');
    expect(broker.clock.pending).toBeGreaterThan(0);
    broker.groups.stop();
    expect(broker.clock.pending).toBe(0);
    expect(delayed).toEqual([ErrorCode.NOT_COORDINATOR]);
  });

  it('describes its groups with members and offsets', () => {
    const { broker, commit, join } = setUp();
    commit(0, 5);
    join('another');
    expect([...broker.groups.summaries()].sort((one, other) => (one.groupId < other.groupId ? -1 : 1))).toEqual([
      { groupId: 'another', state: 'PreparingRebalance', members: 1, committed: [] },
      {
        groupId: GROUP,
        state: 'Empty',
        members: 0,
        committed: [{ topic: 'seats', partition: 0, offset: 5 }],
      },
    ]);
  });
});
