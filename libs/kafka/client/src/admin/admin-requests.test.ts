/** The requests and results of the calls for security, features, replicas and groups, and the errors of all calls. */
import { pbkdf2Sync } from 'node:crypto';
import { type AnyApi, apis, ErrorCode } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure } from '../testing/harness.ts';
import type { Admin, RequestOptions } from './types.ts';

type Call = (admin: Admin, options?: RequestOptions) => Promise<unknown>;

const DENIED = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;
const T0 = { topic: 't', partition: 0 };
const ACL = { principal: 'User:a', operation: 'READ', resourceType: 'TOPIC', resourceName: 't' } as const;
const WIRE_ACL = {
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 3,
  resourceType: 2,
  resourceName: 't',
};
const BINDING = { ...ACL, host: '*', patternType: 'LITERAL', permissionType: 'ALLOW' };
const ANY_FILTER = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};
const TOPIC = { type: 'topic', name: 't' } as const;
const NO_GROUP = { groupId: 'g', groupState: 'Dead', protocolType: '', protocolData: '', members: [] };

/** `response` makes the body with an error code, which is 0 for `result`. */
interface Case {
  readonly api: AnyApi;
  readonly call: Call;
  readonly request: object;
  readonly response: (errorCode: number) => object;
  readonly result?: unknown;
}

const cases: Readonly<Record<string, Case>> = {
  createAcls: {
    api: apis.createAcls,
    call: (admin, options) =>
      admin.createAcls([ACL, { ...ACL, patternType: 'PREFIXED', host: 'h', permissionType: 'DENY' }], options),
    request: {
      creations: [
        { ...WIRE_ACL, resourcePatternType: 3 },
        { resourcePatternType: 4, host: 'h', permissionType: 2 },
      ],
    },
    response: (errorCode) => ({ results: [0, 1].map(() => ({ errorCode, errorMessage: null })) }),
  },
  describeAcls: {
    api: apis.describeAcls,
    call: (admin, options) => admin.describeAcls(undefined, options),
    request: ANY_FILTER,
    response: (errorCode) => ({
      errorCode,
      resources: [
        { ...WIRE_ACL, patternType: 3, acls: [WIRE_ACL] },
        {
          resourceType: 99,
          resourceName: 't',
          patternType: 99,
          acls: [{ ...WIRE_ACL, operation: 99, permissionType: 99 }],
        },
      ],
    }),
    result: [
      BINDING,
      { ...BINDING, resourceType: 'UNKNOWN', patternType: 'UNKNOWN', operation: 'UNKNOWN', permissionType: 'UNKNOWN' },
    ],
  },
  deleteAcls: {
    api: apis.deleteAcls,
    call: (admin, options) =>
      admin.deleteAcls([{ ...ACL, host: 'h', patternType: 'LITERAL', permissionType: 'ALLOW' }], options),
    request: {
      filters: [
        {
          resourceTypeFilter: 2,
          resourceNameFilter: 't',
          patternTypeFilter: 3,
          principalFilter: 'User:a',
          hostFilter: 'h',
          operation: 3,
          permissionType: 3,
        },
      ],
    },
    response: (errorCode) => ({
      filterResults: [{ errorCode: 0, matchingAcls: [{ ...WIRE_ACL, patternType: 3, errorCode }] }],
    }),
    result: [BINDING],
  },
  'alterUserScramCredentials without a password': {
    api: apis.alterUserScramCredentials,
    call: (admin, options) =>
      admin.alterUserScramCredentials([{ user: 'a', mechanism: 'scram-sha-512', password: null }], options),
    request: { deletions: [{ name: 'a', mechanism: 2 }], upsertions: [] },
    response: (errorCode) => ({ results: [{ user: 'a', errorCode }] }),
  },
  describeUserScramCredentials: {
    api: apis.describeUserScramCredentials,
    call: (admin, options) => admin.describeUserScramCredentials({ ...options, users: ['a'] }),
    request: { users: [{ name: 'a' }] },
    response: (errorCode) => ({
      errorCode: 0,
      results: [
        { user: 'a', errorCode, credentialInfos: [1, 9].map((mechanism) => ({ mechanism, iterations: 4096 })) },
      ],
    }),
    result: [
      { user: 'a', credentials: ['scram-sha-256', 'unknown'].map((mechanism) => ({ mechanism, iterations: 4096 })) },
    ],
  },
  'describeUserScramCredentials of all users': {
    api: apis.describeUserScramCredentials,
    call: (admin, options) => admin.describeUserScramCredentials(options),
    request: { users: null },
    response: (errorCode) => ({ errorCode, results: [] }),
    result: [],
  },
  updateFeatures: {
    api: apis.updateFeatures,
    call: (admin, options) =>
      admin.updateFeatures(
        [
          { name: 'a', level: 32_767 },
          { name: 'b', level: 0, downgrade: 'safe' },
        ],
        { ...options, validateOnly: true },
      ),
    request: {
      validateOnly: true,
      featureUpdates: [
        { feature: 'a', maxVersionLevel: 32_767, upgradeType: 1 },
        { feature: 'b', maxVersionLevel: 0, upgradeType: 2 },
      ],
    },
    response: (errorCode) => ({ errorCode }),
  },
  'describeLogDirs of some partitions': {
    api: apis.describeLogDirs,
    call: (admin, options) => admin.describeLogDirs([1], { ...options, partitions: [T0, { ...T0, partition: 7 }] }),
    request: { topics: [{ topic: 't', partitions: [0, 7] }] },
    response: (errorCode) => ({ errorCode, results: [] }),
    result: [],
  },
  describeLogDirs: {
    api: apis.describeLogDirs,
    call: (admin, options) => admin.describeLogDirs([1], options),
    request: { topics: null },
    response: (errorCode) => ({
      errorCode,
      results: [
        {
          errorCode: 0,
          logDir: '/a',
          totalBytes: 0,
          usableBytes: 0,
          topics: [
            { name: 't', partitions: [{ partitionIndex: 0, partitionSize: 5, offsetLag: 1, isFutureKey: true }] },
          ],
        },
        { errorCode: ErrorCode.KAFKA_STORAGE_ERROR, logDir: '/b', topics: [] },
      ],
    }),
    result: [
      {
        brokerId: 1,
        path: '/a',
        error: null,
        totalBytes: 0,
        usableBytes: 0,
        replicas: [{ ...T0, sizeBytes: 5, offsetLag: 1, isFuture: true }],
      },
      { brokerId: 1, path: '/b', error: 'KAFKA_STORAGE_ERROR', totalBytes: null, usableBytes: null, replicas: [] },
    ],
  },
  fetchBatches: {
    api: apis.fetch,
    call: (admin, options) => admin.fetchBatches({ ...T0, offset: 3 }, { ...options, maxBytes: 9 }),
    request: {
      maxWaitMs: 0,
      topics: [{ topic: 't', partitions: [{ partition: 0, fetchOffset: 3, partitionMaxBytes: 9 }] }],
    },
    response: (errorCode) => ({
      responses: [{ topic: 't', partitions: [{ partitionIndex: 0, errorCode, highWatermark: 3, records: null }] }],
    }),
    result: [],
  },
  deleteRecords: {
    api: apis.deleteRecords,
    call: (admin, options) => admin.deleteRecords([{ ...T0, offset: 3 }], options),
    request: { topics: [{ name: 't', partitions: [{ partitionIndex: 0, offset: 3 }] }] },
    response: (errorCode) => ({
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, lowWatermark: 3, errorCode }] }],
    }),
    result: [{ ...T0, lowWatermark: 3 }],
  },
  listOffsets: {
    api: apis.listOffsets,
    call: (admin, options) => admin.listOffsets([T0], 'earliest', { ...options, isolationLevel: 'read_committed' }),
    request: {
      replicaId: -1,
      isolationLevel: 1,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, timestamp: -2 }] }],
    },
    response: (errorCode) => ({
      topics: [
        { name: 'other', partitions: [{ partitionIndex: 0, errorCode: 0, offset: 8 }] },
        {
          name: 't',
          partitions: [
            { partitionIndex: 1, errorCode: 0, offset: 9 },
            { partitionIndex: 0, errorCode, offset: 0, timestamp: -1, leaderEpoch: 2 },
          ],
        },
      ],
    }),
    result: [{ ...T0, offset: 0, timestamp: null, leaderEpoch: 2 }],
  },
  'alterConfigs of a broker': {
    api: apis.incrementalAlterConfigs,
    call: (admin, options) =>
      admin.alterConfigs([{ resource: { type: 'broker', name: '1' }, set: { a: null }, subtract: { b: 'x' } }], {
        ...options,
        validateOnly: true,
      }),
    request: {
      validateOnly: true,
      resources: [
        {
          resourceType: 4,
          resourceName: '1',
          configs: [
            { name: 'a', configOperation: 1 },
            { name: 'b', configOperation: 3 },
          ],
        },
      ],
    },
    response: (errorCode) => ({ responses: [{ errorCode, resourceType: 4, resourceName: '1' }] }),
  },
  describeConfigs: {
    api: apis.describeConfigs,
    call: (admin, options) => admin.describeConfigs([TOPIC], options),
    request: { includeSynonyms: true, resources: [{ resourceType: 2, configurationKeys: null }] },
    response: (errorCode) => ({ results: [{ errorCode, resourceType: 2, resourceName: 't', configs: [] }] }),
    result: [{ resource: TOPIC, entries: [] }],
  },
  createPartitions: {
    api: apis.createPartitions,
    call: (admin, options) => admin.createPartitions({ t: 2 }, options),
    request: { validateOnly: false, topics: [{ name: 't', count: 2, assignments: null }] },
    response: (errorCode) => ({
      results: [
        { name: 'other', errorCode: 1 },
        { name: 't', errorCode },
      ],
    }),
  },
  deleteTopics: {
    api: apis.deleteTopics,
    call: (admin, options) => admin.deleteTopics(['t'], options),
    request: { topics: [{ name: 't' }] },
    response: (errorCode) => ({
      responses: [
        { name: 'other', errorCode: 1 },
        { name: 't', errorCode },
      ],
    }),
  },
  describeCluster: {
    api: apis.describeCluster,
    call: (admin, options) => admin.describeCluster(options),
    request: { includeClusterAuthorizedOperations: false },
    response: (errorCode) => ({
      errorCode,
      clusterId: 'c',
      controllerId: 7,
      brokers: [{ brokerId: 1, host: 'h', port: 2, rack: null }],
    }),
    result: { clusterId: 'c', controller: null, brokers: [{ id: 1, host: 'h', port: 2, rack: null }] },
  },
  listGroups: {
    api: apis.listGroups,
    call: (admin, options) => admin.listGroups(options),
    request: {},
    response: (errorCode) => ({
      errorCode,
      groups: [{ groupId: 'a', protocolType: 'p', groupState: '', groupType: 'Consumer' }],
    }),
    result: [{ groupId: 'a', type: 'consumer', protocolType: 'p', state: null }],
  },
  deleteGroups: {
    api: apis.deleteGroups,
    call: (admin, options) => admin.deleteGroups(['g'], options),
    request: { groupsNames: ['g'] },
    response: (errorCode) => ({ results: [{ groupId: 'g', errorCode }] }),
  },
  deleteOffsets: {
    api: apis.offsetDelete,
    call: (admin, options) =>
      admin.deleteOffsets('g', [T0, { topic: 'u', partition: 2 }, { topic: 't', partition: 1 }], options),
    request: {
      groupId: 'g',
      topics: [
        { name: 't', partitions: [{ partitionIndex: 0 }, { partitionIndex: 1 }] },
        { name: 'u', partitions: [{ partitionIndex: 2 }] },
      ],
    },
    response: (errorCode) => ({
      errorCode: 0,
      topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }],
    }),
  },
  fetchOffsets: {
    api: apis.offsetFetch,
    call: (admin, options) => admin.fetchOffsets('g', options),
    request: { requireStable: false, groups: [{ groupId: 'g', topics: null }] },
    response: (errorCode) => {
      const partitions = [0, -1].map((value) => ({
        partitionIndex: 0,
        committedOffset: value,
        committedLeaderEpoch: value,
        metadata: value === 0 ? 'm' : null,
        errorCode,
      }));
      return { groups: [{ groupId: 'g', topics: [{ name: 't', partitions }] }] };
    },
    result: [
      { ...T0, offset: 0, leaderEpoch: 0, metadata: 'm' },
      { ...T0, offset: null, leaderEpoch: null, metadata: '' },
    ],
  },
  commitOffsets: {
    api: apis.offsetCommit,
    call: (admin, options) => admin.commitOffsets('g', [{ ...T0, offset: 4 }], options),
    request: {
      generationIdOrMemberEpoch: -1,
      memberId: '',
      topics: [{ name: 't', partitions: [{ committedOffset: 4, committedLeaderEpoch: -1 }] }],
    },
    response: (errorCode) => ({ topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode }] }] }),
  },
  'describeGroups with the consumer protocol': {
    api: apis.consumerGroupDescribe,
    call: (admin, options) => admin.describeGroups(['g'], options),
    request: { groupIds: ['g'], includeAuthorizedOperations: false },
    response: (errorCode) => {
      const assignment = { topicPartitions: [{ topicName: 't', partitions: [0] }] };
      const members = [
        {
          memberId: 'm',
          instanceId: 'i',
          clientId: 'c',
          clientHost: 'h',
          assignment,
          targetAssignment: { topicPartitions: [] },
        },
      ];
      return { groups: [{ errorCode, groupId: 'g', groupState: 'Stable', assignorName: 'uniform', members }] };
    },
    result: [
      {
        groupId: 'g',
        type: 'consumer',
        state: 'Stable',
        protocolType: 'consumer',
        protocol: 'uniform',
        coordinator: { id: 1, host: 'broker-1', port: 9092, rack: null },
        members: [{ memberId: 'm', groupInstanceId: 'i', clientId: 'c', clientHost: 'h', assignment: [T0] }],
      },
    ],
  },
};

describe.each(Object.entries(cases))('%s', (_, { api, call, request, response, result }) => {
  function setUp(...errorCodes: number[]) {
    const { cluster, client, mockTime } = createHarness();
    cluster.respond(apis.describeGroups, { groups: [{ ...NO_GROUP, errorCode: 0 }] });
    cluster.respond(api, ...errorCodes.map(response));
    return { cluster, outcome: mockTime.until(call(client.admin())) };
  }

  it('sends its request, and returns the result after a transient error', async () => {
    const { cluster, outcome } = setUp(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.NONE);
    expect(await outcome).toEqual(result);
    expect(cluster.bodiesOf(api)).toMatchObject([request, request]);
  });

  it('fails at once with a final error', async () => {
    const { cluster, outcome } = setUp(DENIED);
    expect(await failure(outcome)).toMatchObject({ code: 'CLUSTER_AUTHORIZATION_FAILED', retriable: false });
    expect(cluster.bodiesOf(api)).toHaveLength(1);
  });

  // These requests are shared with the consumer, and wait for requestTimeoutMs.
  const limitMs = [apis.listOffsets, apis.offsetFetch, apis.offsetCommit].includes(api as never) ? 35_000 : 10_000;

  it('waits for its response no longer than its time limit', async () => {
    const { cluster, client, mockTime } = createHarness();
    cluster.respond(apis.describeGroups, { groups: [{ ...NO_GROUP, errorCode: 0 }] });
    cluster.script(api, () => 'drop-request');
    const outcome = mockTime.until(call(client.admin(), { timeoutMs: 2000 }), limitMs);
    expect(await failure(outcome)).toMatchObject({ code: 'REQUEST_TIMEOUT', retriable: true });
  });
});

describe('admin', () => {
  it.each<[AnyApi, Call, object]>([
    [apis.createTopics, (admin) => admin.createTopics([{ name: 'a' }]), { topics: [] }],
    [apis.deleteTopics, (admin) => admin.deleteTopics(['t']), { responses: [] }],
    [apis.createPartitions, (admin) => admin.createPartitions({ t: 2 }), { results: [] }],
    [apis.deleteRecords, (admin) => admin.deleteRecords([{ ...T0, offset: 1 }]), { topics: [] }],
    [apis.fetch, (admin) => admin.fetchBatches({ ...T0, offset: 0 }), { responses: [] }],
    [apis.listOffsets, (admin) => admin.listOffsets([T0], 5), { topics: [] }],
    [apis.describeConfigs, (admin) => admin.describeConfigs([TOPIC]), { results: [] }],
    [apis.incrementalAlterConfigs, (admin) => admin.alterConfigs([{ resource: TOPIC }]), { responses: [] }],
    [apis.describeGroups, (admin) => admin.describeGroups(['g']), { groups: [] }],
    [apis.deleteGroups, (admin) => admin.deleteGroups(['g']), { results: [] }],
    [apis.alterUserScramCredentials, cases['alterUserScramCredentials without a password']!.call, { results: [] }],
  ])('reports a response without a result (%#)', async (api, call, response) => {
    const { cluster, client, mockTime } = createHarness();
    cluster.respond(api, response);
    expect(await failure(mockTime.until(call(client.admin())))).toMatchObject({
      code: 'MALFORMED_RESPONSE',
      retriable: false,
    });
  });

  it('stores a salted password, and never the password', async () => {
    const { cluster, client, mockTime } = createHarness();
    cluster.respond(apis.alterUserScramCredentials, { results: [{ user: 'a', errorCode: 0 }] });
    const altered = client
      .admin()
      .alterUserScramCredentials([{ user: 'a', mechanism: 'scram-sha-256', password: 'secret' }]);
    await expect.poll(() => mockTime.advance(10).then(() => cluster.countOf('AlterUserScramCredentials'))).toBe(1);
    await mockTime.until(altered);
    const [body] = cluster.bodiesOf(apis.alterUserScramCredentials);
    const salt = body?.upsertions[0]?.salt ?? '';
    expect(body).toMatchObject({ deletions: [], upsertions: [{ name: 'a', mechanism: 1, iterations: 4096 }] });
    expect(Buffer.from(body?.upsertions[0]?.saltedPassword ?? [])).toEqual(
      pbkdf2Sync('secret', salt, 4096, 32, 'sha256'),
    );
  });

  it.each<[string, Call]>([
    ...[
      { mechanism: 'plain' },
      { password: '' },
      { iterations: 4095 },
      { iterations: 16_385 },
      { iterations: 4096.5 },
      { other: 1 },
    ].map((change): [string, Call] => [
      JSON.stringify(change),
      (admin) =>
        admin.alterUserScramCredentials([{ user: 'a', mechanism: 'scram-sha-256', password: 'p', ...change } as never]),
    ]),
    ...[{ level: -1 }, { level: 32_768 }, { level: 1.5 }, { downgrade: 'yes' }, { other: 1 }].map(
      (change): [string, Call] => [
        JSON.stringify(change),
        (admin) => admin.updateFeatures([{ name: 'a', level: 1, ...change } as never]),
      ],
    ),
    ['an unknown operation', (admin) => admin.createAcls([{ ...ACL, operation: 'EAT' as never }])],
    ['an unknown field of a filter', (admin) => admin.describeAcls({ user: 'a' } as never)],
  ])('rejects %s before it sends anything', async (_, call) => {
    const { cluster, client, mockTime } = createHarness();
    expect(await failure(mockTime.until(call(client.admin())))).toMatchObject({ code: 'INVALID_CONFIGURATION' });
    expect(cluster.requests.filter(({ api }) => api !== apis.apiVersions && api !== apis.metadata)).toEqual([]);
  });

  it('describes the features in order, and upgrades only those below their maximum', async () => {
    const { cluster, client, mockTime } = createHarness();
    cluster.features.set('c', 2).set('a', 1);
    const supportedFeatures = ['c', 'a', 'b'].map((name) => ({ name, minVersion: 0, maxVersion: 2 }));
    cluster.script(apis.apiVersions, () => ({
      alter: (response) => ({ ...(response as object), supportedFeatures, finalizedFeaturesEpoch: 5 }),
    }));
    cluster.respond(apis.updateFeatures, { errorCode: 0 });
    const admin = client.admin();
    expect(await mockTime.until(admin.describeFeatures())).toEqual(
      Object.entries({ a: 1, b: 0, c: 2 }).map(([name, level]) => ({
        name,
        level,
        minLevel: 0,
        maxLevel: 2,
        epoch: 5,
      })),
    );
    expect(await mockTime.until(admin.upgradeFeatures())).toEqual([
      { name: 'a', level: 2 },
      { name: 'b', level: 2 },
    ]);
    await mockTime.until(admin.updateFeatures([]));
    expect(cluster.bodiesOf(apis.updateFeatures)).toMatchObject([
      { validateOnly: false, featureUpdates: [{ feature: 'a' }, { feature: 'b' }] },
    ]);
  });

  it('asks the named broker for its log ends and its configs, and returns stored batches', async () => {
    const { cluster, client, mockTime, write } = createHarness({ brokerCount: 2, partitions: 2 });
    const admin = client.admin();
    cluster.respond(apis.describeConfigs, cases['describeConfigs']?.response(0));
    await mockTime.until(admin.describeConfigs([{ type: 'broker', name: '2' }]));
    expect(cluster.requests.at(-1)?.brokerId).toBe(2);
    await write(['a', 'b'], 1);
    expect(await mockTime.until(admin.listLogEndOffsets(2, [T0, { topic: 't', partition: 1 }]))).toEqual([
      { topic: 't', partition: 1, offset: 2 },
    ]);
    expect(cluster.bodiesOf(apis.listOffsets)).toMatchObject([{ replicaId: -2 }]);
    const batches = await mockTime.until(admin.fetchBatches({ topic: 't', partition: 1, offset: 0 }));
    expect(batches).toEqual([cluster.partition('t', 1).batches[0]?.bytes]);
  });

  it('describes a cluster without DescribeCluster from its metadata', async () => {
    const { cluster, client, mockTime } = createHarness();
    cluster.maxVersions.set(apis.describeCluster, null);
    const broker = { id: 1, host: 'broker-1', port: 9092, rack: null };
    expect(await mockTime.until(client.admin().describeCluster())).toEqual({
      clusterId: 'scripted',
      controller: broker,
      brokers: [broker],
    });
  });

  it('joins the pages of a topic with its eligible leaders', async () => {
    const { cluster, client, mockTime } = createHarness();
    const page = (partitionIndex: number, elr: number[] | null, nextCursor: object | null) => {
      const partition = {
        errorCode: 0,
        partitionIndex,
        leaderId: 0,
        leaderEpoch: 0,
        replicaNodes: [0],
        isrNodes: [0],
        offlineReplicas: [],
      };
      return {
        topics: [
          { errorCode: 0, name: 't', partitions: [{ ...partition, eligibleLeaderReplicas: elr, lastKnownElr: elr }] },
        ],
        nextCursor,
      };
    };
    const cursor = { topicName: 't', partitionIndex: 1 };
    cluster.respond(apis.describeTopicPartitions, page(1, [2], cursor), page(0, null, null));
    const [topic] = await mockTime.until(client.admin().describeTopics(['t'], { includeEligibleLeaders: true }));
    expect(topic?.partitions).toMatchObject([
      { partition: 0, leader: 0, leaderEpoch: 0, eligibleLeaderReplicas: [], lastKnownElr: [] },
      { partition: 1, eligibleLeaderReplicas: [2], lastKnownElr: [2] },
    ]);
    expect(cluster.bodiesOf(apis.describeTopicPartitions)).toMatchObject([
      { cursor: null, topics: [{ name: 't' }] },
      { cursor },
    ]);
    await mockTime.until(client.admin().describeTopics(['t']));
    expect(cluster.bodiesOf(apis.metadata).at(-1)).toMatchObject({ allowAutoTopicCreation: false });
  });

  it.each<Call>([
    (admin) => admin.fetchBatches({ ...T0, offset: 0 }, { timeoutMs: 500 }),
    (admin) => admin.deleteRecords([{ ...T0, offset: 0 }], { timeoutMs: 500 }),
    (admin) => admin.listOffsets([T0], 'latest', { timeoutMs: 500 }),
  ])('reports a partition without a leader (%#)', async (call) => {
    const { cluster, client, mockTime } = createHarness({ brokerCount: 2 });
    cluster.stop(1);
    expect(await failure(mockTime.until(call(client.admin())))).toMatchObject({
      code: 'LEADER_NOT_AVAILABLE',
      retriable: true,
    });
  });
});
