import {
  AclOperation,
  AclPatternType,
  AclPermissionType,
  AclResourceType,
  type AnyApi,
  apis,
  errorByCode,
  ErrorCode,
} from '@seatlog/kafka-protocol';
import { fixtureOfSuite } from '@seatlog/local-stack/testing';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { handlerTable } from '../handlers/index.ts';
import { fetchRequest, produceRequest, valuesIn } from '../testing/requests.ts';
import { batchOf } from '../testing/test-broker.ts';
import type { WireClient } from '../testing/wire-client.ts';
import { authorizationCases, NAME, type Permission } from './testing/authorization-cases.ts';
import { logIn, startSaslBroker } from './testing/sasl-broker.ts';

const broker = fixtureOfSuite(startSaslBroker);
let admin: WireClient;
let alice: WireClient;

beforeAll(async () => {
  admin = await logIn(await broker.connect(), 'admin');
  alice = await logIn(await broker.connect(), 'alice');
});

/** Replaces all ACLs. */
async function grant(allowed: readonly Permission[], denied: readonly Permission[] = [], name = NAME): Promise<void> {
  const all = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  };
  await admin.request(apis.deleteAcls, 3, { filters: [all] });
  const creations = [...allowed, ...denied].map((permission, index) => {
    const [operation, type] = permission.split(' ') as [keyof typeof AclOperation, keyof typeof AclResourceType];
    return {
      resourceType: AclResourceType[type],
      resourceName: type === 'CLUSTER' ? 'kafka-cluster' : name,
      resourcePatternType: AclPatternType.LITERAL,
      principal: 'User:alice',
      host: '127.0.0.1',
      operation: AclOperation[operation],
      permissionType: index < allowed.length ? AclPermissionType.ALLOW : AclPermissionType.DENY,
    };
  });
  await admin.request(apis.createAcls, 3, { creations });
}

/** Creates the topic if it does not exist. */
async function topicIdOf(name: string): Promise<string> {
  return (await admin.request(apis.metadata, 12, { topics: [{ name }] })).topics[0]!.topicId;
}

function denialsIn(response: unknown): string[] {
  const codes = JSON.stringify(response).matchAll(/"(?:errorCode|partitionErrorCode)":(\d+)/g);
  return Array.from(codes, ([, code]) => errorByCode(Number(code)).name).filter((name) =>
    name.endsWith('AUTHORIZATION_FAILED'),
  );
}

describe('S4: each version of a request', () => {
  const served = handlerTable.map(({ api }) => api);

  it('has a case, unless it is public or a filtered listing', () => {
    const covered: AnyApi[] = authorizationCases.map(({ api }) => api);
    expect(served.filter((api) => !covered.includes(api)).map(({ name }) => name)).toEqual([
      'ListGroups',
      'SaslHandshake',
      'ApiVersions',
      'SaslAuthenticate',
      'DescribeCluster',
      'ListTransactions',
    ]);
  });

  it.each(authorizationCases)('$api.name needs $permissions', async ({ api, permissions, body }) => {
    const topicId = await topicIdOf(NAME);
    const expectDenied = async (isDenied: boolean): Promise<void> => {
      for (let version = api.minVersion; version <= api.maxVersion; version++) {
        const request = body(version, topicId);
        if (request === null) continue;
        const response = await alice.request(api, version, request as never);
        expect(denialsIn(response).length > 0, `version ${version}: ${JSON.stringify(response)}`).toBe(isDenied);
      }
    };
    for (const missing of permissions) {
      // ALTER on the cluster is an alternative for WriteTxnMarkers.
      const cluster: Permission[] = missing.endsWith(' CLUSTER') && api !== apis.writeTxnMarkers ? ['ALL CLUSTER'] : [];
      await grant(['ALL TOPIC', 'ALL GROUP', 'ALL TRANSACTIONAL_ID', ...cluster], [missing]);
      await expectDenied(true);
    }
    expect(await topicIdOf(NAME)).toBe(topicId);
    await grant(permissions);
    await expectDenied(false);
  });
});

describe('a user with access to one topic', () => {
  beforeAll(async () => {
    await topicIdOf('own');
    await topicIdOf('private');
    await grant(['WRITE TOPIC', 'DESCRIBE GROUP', 'DESCRIBE TRANSACTIONAL_ID'], [], 'own');
    await admin.request(apis.findCoordinator, 1, { key: 'own', keyType: 1 });
    await admin.request(apis.findCoordinator, 1, { key: 'own' });
    const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
    for (const groupId of ['own', 'private']) {
      const commit = () =>
        admin.request(apis.offsetCommit, 8, {
          groupId,
          topics: ['own', 'private'].map((name) => ({ name, partitions })),
        });
      const init = () =>
        admin.request(apis.initProducerId, 4, { transactionalId: groupId, transactionTimeoutMs: 1000 });
      await vi.waitUntil(async () => (await init()).errorCode === ErrorCode.NONE, 60_000);
      await vi.waitUntil(async () => (await commit()).topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE, 60_000);
    }
  });

  const produce = (acks: number) => ({
    acks,
    timeoutMs: 60_000,
    topicData: ['private', 'own'].map((name) => ({
      name,
      partitionData: [{ index: 0, records: batchOf({ values: ['a'] }) }],
    })),
  });
  async function endOffsets(): Promise<unknown[]> {
    const topics = ['own', 'private'].map((name) => ({ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }));
    const response = await admin.request(apis.listOffsets, 7, { replicaId: -1, topics });
    return response.topics.map(({ partitions }) => partitions[0]?.offset);
  }

  it('S4: appends only to that topic, and loses the connection for a denial with acks=0', async () => {
    expect(denialsIn(await alice.request(apis.produce, 9, produce(-1)))).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    const client = await logIn(await broker.connect(), 'alice');
    client.send(apis.produce, 9, produce(0));
    await client.closed();
    await expect.poll(endOffsets).toEqual([2, 0]);
  });

  it('S5: finds no other names in listings', async () => {
    const responses = await Promise.all([
      alice.request(apis.metadata, 0, { topics: [] }),
      alice.request(apis.metadata, 12, { topics: null }),
      alice.request(apis.describeTopicPartitions, 0, { topics: [], responsePartitionLimit: 1 }),
      alice.request(apis.listTransactions, 0, { stateFilters: [], producerIdFilters: [] }),
      alice.request(apis.listGroups, 4, {}),
      alice.request(apis.offsetFetch, 7, { groupId: 'own', topics: null }),
      alice.request(apis.offsetFetch, 8, { groups: [{ groupId: 'own', topics: null }] }),
    ]);
    for (const response of responses) {
      expect(JSON.stringify(response)).toContain('"own"');
      expect(JSON.stringify(response)).not.toMatch(/private|__consumer_offsets/);
    }
  });

  it('S5: gets the same error for existing and missing topics, and its own operations', async () => {
    const topics = ['own', 'private', 'missing'].map((name) => ({ name }));
    const response = await alice.request(apis.metadata, 12, { topics, includeTopicAuthorizedOperations: true });
    const [own, existing, missing] = response.topics;
    expect(own?.topicAuthorizedOperations).toBe((1 << AclOperation.WRITE) | (1 << AclOperation.DESCRIBE));
    expect(existing).toEqual({ ...missing, name: 'private' });
  });

  it('M1, S5: matches only its own topics with a regular expression, and sees no group with other topics', async () => {
    await grant(['READ TOPIC', 'READ GROUP'], [], 'own');
    const join = { groupId: 'own', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] };
    const { assignment } = await alice.request(apis.consumerGroupHeartbeat, 1, {
      ...join,
      memberId: 'a',
      subscribedTopicRegex: '.*',
    });
    expect(assignment?.topicPartitions).toEqual([{ topicId: await topicIdOf('own'), partitions: [0] }]);
    const describeGroup = () =>
      alice.request(apis.consumerGroupDescribe, 1, { groupIds: ['own'], includeAuthorizedOperations: false });
    expect((await describeGroup()).groups).toMatchObject([{ members: [{ memberId: 'a' }] }]);
    await admin.request(apis.consumerGroupHeartbeat, 1, { ...join, memberId: 'b', subscribedTopicNames: ['private'] });
    expect((await describeGroup()).groups).toMatchObject([
      { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, members: [] },
    ]);
  });

  it('S4: needs CREATE for automatic topic creation', async () => {
    const request = () => alice.request(apis.metadata, 12, { topics: [{ name: 'automatic' }] });
    await grant(['WRITE TOPIC'], [], 'automatic');
    expect(denialsIn(await request())).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    await grant(['WRITE TOPIC', 'CREATE TOPIC'], [], 'automatic');
    expect((await request()).topics[0]?.partitions).toHaveLength(1);
  });
});

it('S4: a fetch session follows the ACLs of topics that its requests do not list', async () => {
  await topicIdOf('watched');
  await grant(['READ TOPIC'], [], 'watched');
  const { sessionId } = await alice.request(apis.fetch, 12, fetchRequest('watched', {}, { sessionEpoch: 0 }));
  const fetch = async (sessionEpoch: number) => {
    const response = await alice.request(apis.fetch, 12, fetchRequest('', {}, { sessionId, sessionEpoch, topics: [] }));
    const fetched = response.responses[0]?.partitions[0];
    return [denialsIn(fetched), valuesIn(fetched?.records)];
  };
  await grant([]);
  expect(await fetch(1)).toEqual([['TOPIC_AUTHORIZATION_FAILED'], []]);
  await admin.request(apis.produce, 9, produceRequest('watched', batchOf({ values: ['secret'] })));
  expect(await fetch(2)).toEqual([['TOPIC_AUTHORIZATION_FAILED'], []]);
  await grant(['READ TOPIC'], [], 'watched');
  expect(await fetch(3)).toEqual([[], ['secret']]);
});
