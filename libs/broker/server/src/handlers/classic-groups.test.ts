import { apis, encodeSubscription, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { GroupBroker } from '../groups/testing/group-broker.ts';
import { shareGroupHeartbeat } from './76-share-group-heartbeat.ts';
import { assignmentOf, GROUP, groupClients, joinAlone, SYNC_PROTOCOL } from '../groups/testing/wire-member.ts';

function setUp(overrides: Readonly<Record<string, string>> = {}) {
  const broker = new GroupBroker(overrides);
  broker.createTopic('seats');
  broker.createTopic('refunds');
  broker.createOffsetsTopic();
  return { broker, clients: groupClients(broker) };
}

const versionsOf = ({ minVersion, maxVersion }: { minVersion: number; maxVersion: number }): number[] =>
  Array.from({ length: maxVersion - minVersion + 1 }, (_, index) => minVersion + index);

const joinRequest = {
  groupId: GROUP,
  sessionTimeoutMs: 10_000,
  memberId: '',
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: encodeSubscription({ topics: ['seats'] }) }],
};

describe('FindCoordinator', () => {
  it('version 4 returns one coordinator per key, in order', () => {
    const { clients } = setUp();
    const { coordinators } = clients.findCoordinator.call(4, { coordinatorKeys: ['b', 'a', ''] });
    expect(coordinators.map(({ key, errorCode, nodeId }) => [key, errorCode, nodeId])).toEqual([
      ['b', 0, 1],
      ['a', 0, 1],
      ['', 0, 1],
    ]);
    expect(clients.findCoordinator.call(4, { coordinatorKeys: [] }).coordinators).toEqual([]);
  });

  it('rejects share groups with an error that clients treat as fatal', () => {
    const { clients } = setUp();
    expect(clients.findCoordinator.call(4, { coordinatorKeys: ['share'], keyType: 2 }).coordinators).toMatchObject([
      { key: 'share', errorCode: ErrorCode.INVALID_REQUEST, nodeId: -1, host: '', port: -1 },
    ]);
  });
});

describe('ShareGroupHeartbeat', () => {
  it('reports that share groups are not supported', () => {
    const { broker } = setUp();
    const client = broker.client(apis.shareGroupHeartbeat, shareGroupHeartbeat);
    const request = { groupId: GROUP, memberId: 'm', memberEpoch: 0, subscribedTopicNames: ['seats'] };
    expect(client.call(1, request)).toMatchObject({ errorCode: ErrorCode.UNSUPPORTED_VERSION, assignment: null });
  });
});

describe('JoinGroup', () => {
  it.each(versionsOf(apis.joinGroup))('version %i adds a member', (version) => {
    const { broker, clients } = setUp();
    let responses = clients.joinGroup.send(version, joinRequest);
    expect(responses.map(({ errorCode }) => errorCode)).toEqual(version >= 4 ? [ErrorCode.MEMBER_ID_REQUIRED] : []);
    if (version >= 4) {
      responses = clients.joinGroup.send(version, { ...joinRequest, memberId: responses[0]?.memberId ?? '' });
    }
    broker.clock.advance(3000);
    expect(responses).toMatchObject([
      {
        errorCode: ErrorCode.NONE,
        generationId: 1,
        protocolName: 'range',
        protocolType: version >= 7 ? 'consumer' : null,
        skipAssignment: false,
      },
    ]);
    expect(responses[0]?.memberId).toMatch(/^test-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/);
    expect(responses[0]?.leader).toBe(responses[0]?.memberId);
    expect(responses[0]?.members).toEqual([
      {
        memberId: responses[0]?.memberId,
        groupInstanceId: null,
        metadata: joinRequest.protocols[0]?.metadata,
      },
    ]);
  });

  it.each(versionsOf(apis.joinGroup))('version %i returns errors in a format that its clients can read', (version) => {
    const { clients } = setUp();
    expect(clients.joinGroup.call(version, { ...joinRequest, groupId: '' })).toMatchObject({
      errorCode: ErrorCode.INVALID_GROUP_ID,
      generationId: -1,
      protocolName: version >= 7 ? null : '',
      leader: '',
      members: [],
    });
  });

  it.each([5, 8, 9])('version %i supports static members', (version) => {
    const { broker, clients } = setUp();
    const request = { ...joinRequest, groupInstanceId: 'till-1' };
    const [first] = [clients.joinGroup.send(version, request), broker.clock.advance(3000)];
    const { memberId, generationId } = first[0] ?? { memberId: '', generationId: -1 };
    expect(memberId).toMatch(/^till-1-/);
    const assignments = [{ memberId, assignment: assignmentOf(0) }];
    clients.syncGroup.call(5, { groupId: GROUP, generationId, memberId, ...SYNC_PROTOCOL, assignments });

    const again = clients.joinGroup.call(version, request);
    expect(again).toMatchObject({ errorCode: ErrorCode.NONE, generationId: 1, skipAssignment: version >= 9 });
    expect(
      clients.heartbeat.call(4, { groupId: GROUP, generationId, memberId, groupInstanceId: 'till-1' }),
    ).toMatchObject({
      errorCode: ErrorCode.FENCED_INSTANCE_ID,
    });
  });

  it('enforces the configured limits', () => {
    const { clients } = setUp({
      'group.min.session.timeout.ms': '20000',
      'group.max.session.timeout.ms': '30000',
    });
    const ask = (sessionTimeoutMs: number) => clients.joinGroup.call(9, { ...joinRequest, sessionTimeoutMs }).errorCode;
    expect([ask(19_999), ask(30_001), ask(25_000)]).toEqual([
      ErrorCode.INVALID_SESSION_TIMEOUT,
      ErrorCode.INVALID_SESSION_TIMEOUT,
      ErrorCode.MEMBER_ID_REQUIRED,
    ]);
  });

  it('does not delay the first member if group.initial.rebalance.delay.ms is 0', () => {
    const { broker, clients } = setUp({ 'group.initial.rebalance.delay.ms': '0' });
    const responses = clients.joinGroup.send(3, joinRequest);
    broker.clock.advance(0);
    expect(responses).toHaveLength(1);
  });
});

describe('SyncGroup', () => {
  it.each(versionsOf(apis.syncGroup))('version %i returns a member’s assignment', (version) => {
    const { broker, clients } = setUp();
    const { memberId, generationId } = joinAlone(broker, clients, { join: 9, sync: version });
    const request = { groupId: GROUP, generationId, memberId, ...SYNC_PROTOCOL, assignments: [] };
    expect(clients.syncGroup.call(version, request)).toMatchObject({
      errorCode: ErrorCode.NONE,
      protocolType: version >= 5 ? 'consumer' : null,
      protocolName: version >= 5 ? 'range' : null,
      assignment: assignmentOf(0, 1),
    });
    expect(clients.syncGroup.call(version, { ...request, memberId: 'nobody' })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
      assignment: expect.objectContaining({ length: 0 }),
    });
  });

  it.each([
    [4, ErrorCode.NONE],
    [5, ErrorCode.INCONSISTENT_GROUP_PROTOCOL],
  ])('version %i without a protocol returns error %i', (version, errorCode) => {
    const { broker, clients } = setUp();
    const { memberId, generationId } = joinAlone(broker, clients, { join: 9, sync: 5 });
    const request = { groupId: GROUP, generationId, memberId, assignments: [] };
    expect(clients.syncGroup.call(version, request).errorCode).toBe(errorCode);
  });
});

describe('LeaveGroup', () => {
  it.each([0, 1, 2])('version %i returns the error of its only member', (version) => {
    const { broker, clients } = setUp();
    const { memberId } = joinAlone(broker, clients);
    const leave = (request: { groupId: string; memberId: string }) =>
      clients.leaveGroup.call(version, request).errorCode;
    expect(leave({ groupId: GROUP, memberId: 'nobody' })).toBe(ErrorCode.UNKNOWN_MEMBER_ID);
    expect(leave({ groupId: '', memberId })).toBe(ErrorCode.INVALID_GROUP_ID);
    expect(leave({ groupId: GROUP, memberId })).toBe(ErrorCode.NONE);
    expect(clients.describeGroups.call(5, { groups: [GROUP] }).groups[0]?.groupState).toBe('Empty');
  });
});

/** One partition of one topic, in the format of OffsetCommit. */
const offset = (name: string, partitionIndex: number, committedOffset: number, committedMetadata = '') => ({
  name,
  partitions: [{ partitionIndex, committedOffset, committedMetadata }],
});

describe('OffsetCommit', () => {
  it.each(versionsOf(apis.offsetCommit))('version %i commits, and rejects unknown partitions', (version) => {
    const { broker, clients } = setUp();
    const { memberId, generationId } = joinAlone(broker, clients);
    const request = {
      groupId: GROUP,
      memberId,
      generationIdOrMemberEpoch: generationId,
      topics: [
        offset('nowhere', 0, 5),
        {
          name: 'seats',
          partitions: [
            { partitionIndex: 7, committedOffset: 5, committedMetadata: null },
            { partitionIndex: 1, committedOffset: 6, committedMetadata: null },
          ],
        },
      ],
    };
    expect(clients.offsetCommit.call(version, request).topics).toEqual([
      {
        name: 'nowhere',
        partitions: [{ partitionIndex: 0, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }],
      },
      {
        name: 'seats',
        partitions: [
          { partitionIndex: 7, errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION },
          { partitionIndex: 1, errorCode: ErrorCode.NONE },
        ],
      },
    ]);
  });

  it.each([
    [8, ErrorCode.ILLEGAL_GENERATION],
    [9, ErrorCode.GROUP_ID_NOT_FOUND],
  ])('version %i returns %i for a generation of an unknown group', (version, errorCode) => {
    const { clients } = setUp();
    const { topics } = clients.offsetCommit.call(version, {
      groupId: 'none',
      memberId: 'm',
      generationIdOrMemberEpoch: 3,
      topics: [offset('seats', 0, 5)],
    });
    expect(topics[0]?.partitions[0]?.errorCode).toBe(errorCode);
  });

  it('responds immediately if none of the partitions exists', () => {
    const { clients } = setUp();
    const { topics } = clients.offsetCommit.call(9, { groupId: GROUP, topics: [offset('nowhere', 0, 5)] });
    expect(topics[0]?.partitions[0]?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    expect(clients.listGroups.call(5, {}).groups).toEqual([]);
  });

  it('accepts the retention time of versions 2 to 4, and returns metadata and leader epoch on fetch', () => {
    const { broker, clients } = setUp();
    clients.offsetCommit.call(4, { groupId: GROUP, retentionTimeMs: 1000, topics: [offset('seats', 0, 5)] });
    clients.offsetCommit.call(9, {
      groupId: GROUP,
      topics: [
        {
          name: 'seats',
          partitions: [{ partitionIndex: 1, committedOffset: 6, committedLeaderEpoch: 3, committedMetadata: 'né' }],
        },
      ],
    });
    const groups = [{ groupId: GROUP, topics: [{ name: 'seats', partitionIndexes: [0, 1] }] }];
    const partitions = () => clients.offsetFetch.call(9, { groups }).groups[0]?.topics[0]?.partitions;
    expect(partitions()).toMatchObject([
      { committedOffset: 5, committedLeaderEpoch: -1, metadata: '' },
      { committedOffset: 6, committedLeaderEpoch: 3, metadata: 'né' },
    ]);
    broker.clock.advance(600_000);
    expect(partitions()).toMatchObject([{ committedOffset: -1 }, { committedOffset: 6 }]);
  });
});

describe('OffsetFetch', () => {
  const committed = () => {
    const { broker, clients } = setUp();
    clients.offsetCommit.call(9, {
      groupId: GROUP,
      topics: [offset('seats', 1, 6, 'mine'), offset('refunds', 0, 7)],
    });
    return { broker, clients };
  };

  it.each([2, 5, 7])('version %i returns all offsets for null, and none for an empty list', (version) => {
    const { clients } = committed();
    const names = (topics: null | []) =>
      clients.offsetFetch.call(version, { groupId: GROUP, topics }).topics.map(({ name }) => name);
    expect(names(null)).toEqual(['seats', 'refunds']);
    expect(names([])).toEqual([]);
  });

  it.each([8, 9])('version %i returns the offsets of several groups', (version) => {
    const { clients } = committed();
    const { groups } = clients.offsetFetch.call(version, {
      groups: [
        { groupId: 'none', topics: null },
        { groupId: GROUP, topics: null },
        { groupId: GROUP, topics: [{ name: 'refunds', partitionIndexes: [0] }] },
      ],
      requireStable: true,
    });
    expect(groups.map(({ groupId, errorCode, topics }) => [groupId, errorCode, topics.length])).toEqual([
      ['none', 0, 0],
      [GROUP, 0, 2],
      [GROUP, 0, 1],
    ]);
    expect(groups[2]?.topics[0]?.partitions).toMatchObject([{ partitionIndex: 0, committedOffset: 7 }]);
  });

  it.each([
    [1, { errorCode: ErrorCode.NONE, topics: [{ partitions: [{ errorCode: 14, committedOffset: -1 }] }] }],
    [2, { errorCode: 14, topics: [] }],
    [7, { errorCode: 14, topics: [] }],
  ])('version %i reports the error of a group in its own format', (version, expected) => {
    const { broker, clients } = committed();
    broker.restart();
    const topics = [{ name: 'seats', partitionIndexes: [1] }];
    expect(clients.offsetFetch.call(version, { groupId: GROUP, topics })).toMatchObject(expected);
  });

  it('version 8 reports the error of each group', () => {
    const { broker, clients } = committed();
    broker.restart();
    expect(clients.offsetFetch.call(8, { groups: [{ groupId: GROUP, topics: null }] }).groups).toMatchObject([
      { groupId: GROUP, errorCode: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, topics: [] },
    ]);
  });
});

describe('DescribeGroups', () => {
  it.each(versionsOf(apis.describeGroups))('version %i describes a stable group with its members', (version) => {
    const { broker, clients } = setUp();
    const { memberId } = joinAlone(broker, clients);
    const { groups } = clients.describeGroups.call(version, { groups: [GROUP] });
    expect(groups).toMatchObject([
      {
        errorCode: ErrorCode.NONE,
        groupId: GROUP,
        groupState: 'Stable',
        protocolType: 'consumer',
        protocolData: 'range',
        members: [
          {
            memberId,
            groupInstanceId: null,
            clientId: 'test',
            clientHost: '/127.0.0.1',
            memberMetadata: encodeSubscription({ topics: ['seats'] }),
            memberAssignment: assignmentOf(0, 1),
          },
        ],
        authorizedOperations: -2_147_483_648,
      },
    ]);
  });

  it('describes an unknown group as dead, and returns authorized operations on request', () => {
    const { broker, clients } = setUp();
    joinAlone(broker, clients);
    const request = { groups: ['none', GROUP, ''], includeAuthorizedOperations: true };
    const { groups } = clients.describeGroups.call(5, request);
    expect(groups.map(({ groupState }) => groupState)).toEqual(['Dead', 'Stable', 'Dead']);
    expect(groups[1]?.authorizedOperations).toBe(3400);
  });
});

describe('ListGroups', () => {
  it.each(versionsOf(apis.listGroups))('version %i lists the groups', (version) => {
    const { broker, clients } = setUp();
    joinAlone(broker, clients);
    clients.offsetCommit.call(9, { groupId: 'tool', topics: [offset('seats', 0, 1)] });
    const list = () =>
      clients.listGroups.call(version, {}).groups.sort((one, other) => (one.groupId < other.groupId ? -1 : 1));
    expect(list()).toEqual([
      {
        groupId: GROUP,
        protocolType: 'consumer',
        groupState: version >= 4 ? 'Stable' : '',
        groupType: version >= 5 ? 'classic' : '',
      },
      {
        groupId: 'tool',
        protocolType: '',
        groupState: version >= 4 ? 'Empty' : '',
        groupType: version >= 5 ? 'classic' : '',
      },
    ]);
  });

  it('filters by state and by type, ignoring case', () => {
    const { broker, clients } = setUp();
    joinAlone(broker, clients);
    clients.offsetCommit.call(9, { groupId: 'tool', topics: [offset('seats', 0, 1)] });
    const ids = (version: number, request: { statesFilter?: string[]; typesFilter?: string[] }) =>
      clients.listGroups.call(version, request).groups.map(({ groupId }) => groupId);
    expect(ids(4, { statesFilter: ['empty', 'Dead'] })).toEqual(['tool']);
    expect(ids(5, { typesFilter: ['Consumer'] })).toEqual([]);
    expect(ids(5, { typesFilter: ['CLASSIC'], statesFilter: ['Stable'] })).toEqual([GROUP]);
  });
});

describe('DeleteGroups', () => {
  it.each(versionsOf(apis.deleteGroups))('version %i returns one result per group', (version) => {
    const { broker, clients } = setUp();
    joinAlone(broker, clients);
    clients.offsetCommit.call(9, { groupId: 'tool', topics: [offset('seats', 0, 1)] });
    const { results } = clients.deleteGroups.call(version, { groupsNames: ['tool', GROUP, 'none', 'tool'] });
    expect(results).toEqual([
      { groupId: 'tool', errorCode: ErrorCode.NONE },
      { groupId: GROUP, errorCode: ErrorCode.NON_EMPTY_GROUP },
      { groupId: 'none', errorCode: ErrorCode.GROUP_ID_NOT_FOUND },
    ]);
    expect(clients.deleteGroups.call(version, { groupsNames: [] }).results).toEqual([]);
  });
});

describe('OffsetDelete', () => {
  it('deletes offsets of topics that no member subscribes to', () => {
    const { broker, clients } = setUp();
    const { memberId, generationId } = joinAlone(broker, clients);
    clients.offsetCommit.call(9, {
      groupId: GROUP,
      memberId,
      generationIdOrMemberEpoch: generationId,
      topics: [offset('seats', 0, 5), offset('refunds', 0, 6)],
    });
    const partitions = [{ partitionIndex: 0 }];
    const topics = ['seats', 'refunds', 'nowhere'].map((name) => ({ name, partitions }));
    const response = clients.offsetDelete.call(0, { groupId: GROUP, topics });
    expect(response.errorCode).toBe(ErrorCode.NONE);
    expect(response.topics.map(({ name, partitions }) => [name, partitions[0]?.errorCode])).toEqual([
      ['seats', ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC],
      ['refunds', ErrorCode.NONE],
      ['nowhere', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    ]);
    const fetched = clients.offsetFetch.call(5, { groupId: GROUP, topics: null }).topics;
    expect(fetched.map(({ name }) => name)).toEqual(['seats']);
  });
});
