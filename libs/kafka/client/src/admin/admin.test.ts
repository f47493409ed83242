import { apis, encodeAssignment, ErrorCode, ZERO_UUID, type AnyApi } from '@seatlog/kafka-protocol';
import { describe, expect, it } from 'vitest';
import { createHarness, failure } from '../testing/harness.ts';
import type { Admin } from './types.ts';

const { NOT_CONTROLLER, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION, INVALID_PARTITIONS } = ErrorCode;
const ID = 'AAAAAAAAAAAAAAAAAAAAAQ';

interface Case {
  readonly name: string;
  readonly api: AnyApi;
  readonly call: (admin: Admin) => Promise<unknown>;
  readonly request: object;
  readonly response: unknown;
  readonly result: unknown;
}

const cases: readonly Case[] = [
  {
    name: 'createTopics',
    api: apis.createTopics,
    call: (admin) =>
      admin.createTopics(
        [
          { name: 'a', configs: { 'retention.ms': '5' } },
          { name: 'b', partitions: 3, replicationFactor: 2 },
          { name: 'c', partitions: 9, replicationFactor: 9, replicaAssignment: [[1, 2], [2]] },
        ],
        { ifNotExists: true },
      ),
    request: {
      topics: [
        { name: 'a', numPartitions: -1, replicationFactor: -1, configs: [{ name: 'retention.ms', value: '5' }] },
        { name: 'b', numPartitions: 3, replicationFactor: 2, assignments: [], configs: [] },
        {
          name: 'c',
          numPartitions: -1,
          replicationFactor: -1,
          assignments: [
            { partitionIndex: 0, brokerIds: [1, 2] },
            { partitionIndex: 1, brokerIds: [2] },
          ],
        },
      ],
      validateOnly: false,
    },
    response: {
      topics: [
        { name: 'c', topicId: ID, errorCode: 0, numPartitions: 2, replicationFactor: 1 },
        { name: 'b', topicId: ID, errorCode: 0, numPartitions: 3, replicationFactor: 2 },
        { name: 'a', topicId: ZERO_UUID, errorCode: TOPIC_ALREADY_EXISTS, numPartitions: -1, replicationFactor: -1 },
      ],
    },
    result: [
      { name: 'a', topicId: null, partitions: null, replicationFactor: null, created: false },
      { name: 'b', topicId: ID, partitions: 3, replicationFactor: 2, created: true },
      { name: 'c', topicId: ID, partitions: 2, replicationFactor: 1, created: true },
    ],
  },
  {
    name: 'deleteRecords',
    api: apis.deleteRecords,
    call: (admin) => admin.deleteRecords([{ topic: 't', partition: 1, offset: 7 }]),
    request: { topics: [{ name: 't', partitions: [{ partitionIndex: 1, offset: 7 }] }] },
    response: { topics: [{ name: 't', partitions: [{ partitionIndex: 1, lowWatermark: 7, errorCode: 0 }] }] },
    result: [{ topic: 't', partition: 1, lowWatermark: 7 }],
  },
  {
    name: 'describeConfigs',
    api: apis.describeConfigs,
    call: (admin) => admin.describeConfigs([{ type: 'topic', name: 't', names: ['x'] }]),
    request: { resources: [{ resourceType: 2, resourceName: 't', configurationKeys: ['x'] }], includeSynonyms: true },
    response: {
      results: [
        {
          errorCode: 0,
          resourceType: 2,
          resourceName: 't',
          configs: [
            { name: 'x', value: '1', configSource: 1, synonyms: [{ name: 'log.x', value: '2', source: 5 }] },
            { name: 'y', value: null, isSensitive: true, readOnly: true, configSource: 99 },
          ],
        },
      ],
    },
    result: [
      {
        resource: { type: 'topic', name: 't' },
        entries: [
          {
            name: 'x',
            value: '1',
            source: 'DYNAMIC_TOPIC_CONFIG',
            readOnly: false,
            sensitive: false,
            synonyms: [{ name: 'log.x', value: '2', source: 'DEFAULT_CONFIG' }],
          },
          { name: 'y', value: null, source: 'UNKNOWN', readOnly: true, sensitive: true, synonyms: [] },
        ],
      },
    ],
  },
  {
    name: 'alterConfigs',
    api: apis.incrementalAlterConfigs,
    call: (admin) =>
      admin.alterConfigs([
        { resource: { type: 'broker', name: '2' }, set: { a: '1', b: null }, append: { c: '2' }, subtract: { d: '3' } },
      ]),
    request: {
      resources: [
        {
          resourceType: 4,
          resourceName: '2',
          configs: [
            { name: 'a', configOperation: 0, value: '1' },
            { name: 'b', configOperation: 1, value: null },
            { name: 'c', configOperation: 2, value: '2' },
            { name: 'd', configOperation: 3, value: '3' },
          ],
        },
      ],
      validateOnly: false,
    },
    response: { responses: [{ errorCode: 0, resourceType: 4, resourceName: '2' }] },
    result: undefined,
  },
  {
    name: 'describeCluster',
    api: apis.describeCluster,
    call: (admin) => admin.describeCluster(),
    request: { includeClusterAuthorizedOperations: false },
    response: {
      errorCode: 0,
      clusterId: 'c',
      controllerId: 2,
      brokers: [1, 2].map((brokerId) => ({ brokerId, host: `h${brokerId}`, port: 9, rack: null })),
    },
    result: {
      clusterId: 'c',
      controller: { id: 2, host: 'h2', port: 9, rack: null },
      brokers: [
        { id: 1, host: 'h1', port: 9, rack: null },
        { id: 2, host: 'h2', port: 9, rack: null },
      ],
    },
  },
];

describe('admin', () => {
  it.each(cases)(
    '$name sends its arguments and returns the result',
    async ({ api, call, request, response, result }) => {
      const harness = createHarness({ brokerCount: 2, partitions: 2 });
      harness.cluster.respond(api, response);
      expect(await harness.mockTime.until(call(harness.client.admin()))).toEqual(result);
      expect(harness.cluster.bodiesOf(api)).toMatchObject([request]);
      const isForBrokerTwo = api === apis.deleteRecords || api === apis.incrementalAlterConfigs;
      if (isForBrokerTwo) expect(harness.cluster.requests.at(-1)?.brokerId).toBe(2);
    },
  );

  it('lists the groups of all brokers, sorted by id', async () => {
    const harness = createHarness({ brokerCount: 2 });
    const group = (groupId: string, groupState: string) => ({ groupId, protocolType: 'consumer', groupState });
    harness.cluster.respond(
      apis.listGroups,
      { errorCode: 0, groups: [group('b', 'Stable'), group('c', '')] },
      { errorCode: 0, groups: [group('a', 'Empty')] },
    );
    expect(await harness.mockTime.until(harness.client.admin().listGroups())).toEqual([
      { groupId: 'a', type: 'classic', protocolType: 'consumer', state: 'Empty' },
      { groupId: 'b', type: 'classic', protocolType: 'consumer', state: 'Stable' },
      { groupId: 'c', type: 'classic', protocolType: 'consumer', state: null },
    ]);
  });

  it.each([9, apis.metadata.maxVersion])('lists the topics by name, with Metadata version %i', async (version) => {
    const { mockTime, cluster, client } = createHarness();
    cluster.maxVersions.set(apis.metadata, version);
    const [z, a] = [cluster.createTopic('z', 2), cluster.createTopic('a', 3)];
    z.internal = true;
    expect(await mockTime.until(client.admin().listTopics())).toEqual(
      [a, cluster.topics.get('t')!, z].map(({ name, topicId, internal, partitions }) => ({
        name,
        topicId: version === 9 ? null : topicId,
        internal,
        partitionCount: partitions.length,
      })),
    );
  });

  it.each<[AnyApi, (admin: Admin) => Promise<unknown>]>([
    [apis.metadata, (admin) => admin.listTopics({ timeoutMs: 2000 })],
    [apis.metadata, (admin) => admin.describeTopics(['t'], { timeoutMs: 2000 })],
    [
      apis.describeTopicPartitions,
      (admin) => admin.describeTopics(['t'], { timeoutMs: 2000, includeEligibleLeaders: true }),
    ],
    [apis.createTopics, (admin) => admin.createTopics([{ name: 'a' }], { timeoutMs: 2000 })],
    [apis.describeGroups, (admin) => admin.describeGroups(['g'], { timeoutMs: 2000 })],
  ])('waits for a response no longer than its time limit (%#)', async (api, call) => {
    const { mockTime, cluster, client } = createHarness();
    cluster.script(api, () => 'drop-request');
    expect(await failure(mockTime.until(call(client.admin()), 2500))).toMatchObject({ code: 'REQUEST_TIMEOUT' });
  });

  const RESOURCE = { type: 'topic', name: 'a' } as const;
  it.each<[AnyApi, (admin: Admin) => Promise<unknown>, string]>([
    [apis.createTopics, (admin) => admin.createTopics([{ name: 'a' }]), 'a'],
    [apis.deleteTopics, (admin) => admin.deleteTopics(['a']), 'a'],
    [apis.createPartitions, (admin) => admin.createPartitions({ a: 2 }), 'a'],
    [apis.incrementalAlterConfigs, (admin) => admin.alterConfigs([{ resource: RESOURCE }]), 'topic a'],
  ])('sends a change to the controller, and names the item that fails (%#)', async (api, call, item) => {
    const { mockTime, cluster, client } = createHarness({ brokerCount: 3 });
    cluster.script(apis.metadata, () => ({ alter: (response) => ({ ...(response as object), controllerId: 3 }) }));
    const results = [{ name: 'a', resourceType: 2, resourceName: 'a', errorCode: TOPIC_ALREADY_EXISTS }];
    cluster.respond(api, { topics: results, responses: results, results });
    expect(await failure(mockTime.until(call(client.admin())))).toMatchObject({ failures: [{ item }] });
    expect(cluster.requests.at(-1)).toMatchObject({ api, brokerId: 3 });
  });

  it('finds the broker whose configs it describes, and fails with the message of a single item', async () => {
    const { mockTime, cluster, client } = createHarness({ brokerCount: 2 });
    const result = { errorCode: ErrorCode.INVALID_CONFIG, resourceType: 4, resourceName: '2', configs: [] };
    cluster.respond(apis.describeConfigs, { results: [result] });
    const described = client.admin().describeConfigs([{ type: 'broker', name: '2' }], { timeoutMs: 50 });
    const error = await failure(mockTime.until(described));
    expect(error).toMatchObject({ code: 'INVALID_CONFIG', message: (error.cause as Error).message });
    expect(cluster.requests.at(-1)?.brokerId).toBe(2);
  });

  it('reports each failed item, and can be retried only if all of them can', async () => {
    const { mockTime, cluster, client } = createHarness();
    const topics = [{ name: 'b', errorCode: ErrorCode.LEADER_NOT_AVAILABLE, partitions: [] }];
    const unknown = { name: 'a', errorCode: UNKNOWN_TOPIC_OR_PARTITION, partitions: [] };
    cluster.respond(apis.metadata, { brokers: [], topics: [...topics, unknown] });
    const describeTopics = (...names: string[]) =>
      failure(mockTime.until(client.admin().describeTopics(names, { timeoutMs: 500 })));
    expect(await describeTopics('a', 'b')).toMatchObject({
      code: 'PARTIAL_FAILURE',
      message: expect.stringMatching(/^a, b: topic a/),
      retriable: false,
      failures: [
        { item: 'a', error: { code: 'UNKNOWN_TOPIC_OR_PARTITION', retriable: false } },
        { item: 'b', error: { code: 'LEADER_NOT_AVAILABLE', retriable: true } },
      ],
    });
    expect(await describeTopics('b')).toMatchObject({ code: 'LEADER_NOT_AVAILABLE', retriable: true });
  });

  it('describes a partition without a leader', async () => {
    const { mockTime, cluster, client } = createHarness({ brokerCount: 2 });
    const { topicId } = cluster.createTopic('t', 2);
    cluster.stop(1);
    const [leaderless, led] = [null, 2].map((leader, partition) => ({
      partition,
      leader,
      leaderEpoch: 0,
      replicas: [1, 2],
      isr: [1, 2],
      offlineReplicas: [],
    }));
    expect(await mockTime.until(client.admin().describeTopics(['t']))).toEqual([
      { name: 't', topicId, internal: false, partitions: [leaderless, led] },
    ]);
  });

  it('retries only items with a transient error, and reports which of them failed', async () => {
    const harness = createHarness();
    const result = (name: string, errorCode: number) => ({ name, errorCode });
    harness.cluster.respond(
      apis.createPartitions,
      { results: [result('t', 0), result('u', NOT_CONTROLLER), result('v', INVALID_PARTITIONS)] },
      { results: [result('u', 0)] },
    );
    const call = harness.client.admin().createPartitions({ t: 2, u: 3, v: 1 });
    await expect(harness.mockTime.until(call)).rejects.toMatchObject({
      code: 'INVALID_PARTITIONS',
      failures: [{ item: 'v', error: { code: 'INVALID_PARTITIONS', message: expect.stringContaining('topic v') } }],
    });
    expect(harness.cluster.bodiesOf(apis.createPartitions)).toMatchObject([
      { topics: [{ name: 't' }, { name: 'u' }, { name: 'v' }] },
      { topics: [{ name: 'u', count: 3 }] },
    ]);
  });

  it('does not wait for a topic that is to be deleted', async () => {
    const harness = createHarness();
    harness.cluster.respond(apis.deleteTopics, { responses: [{ name: 'x', errorCode: UNKNOWN_TOPIC_OR_PARTITION }] });
    await expect(harness.mockTime.until(harness.client.admin().deleteTopics(['x']))).rejects.toMatchObject({
      code: 'UNKNOWN_TOPIC_OR_PARTITION',
      retriable: false,
    });
    expect(harness.cluster.bodiesOf(apis.deleteTopics)).toHaveLength(1);
  });

  it('describes the members of a group although one assignment cannot be decoded', async () => {
    const { mockTime, cluster, client } = createHarness();
    const assignment = encodeAssignment({ assignedPartitions: [{ topic: 't', partitions: [3] }] });
    const members = [assignment, Uint8Array.of(0, 1, 0xff)].map((memberAssignment, index) => ({
      memberId: `m${index}`,
      clientId: 'c',
      clientHost: 'h',
      memberMetadata: new Uint8Array(),
      memberAssignment,
    }));
    const group = { errorCode: 0, groupId: 'g', groupState: 'Stable', protocolType: 'consumer', protocolData: '' };
    cluster.onRequest = ({ api }) =>
      api.key === apis.describeGroups.key ? { response: { groups: [{ ...group, members }] } } : 'handle';
    const [description] = await mockTime.until(client.admin().describeGroups(['g']));
    expect(cluster.requests.at(-1)?.body).toMatchObject({ groups: ['g'] });
    expect(description?.members.map((member) => member.assignment)).toEqual([[{ topic: 't', partition: 3 }], null]);
  });
});
