/** One request per API, with the ACLs that Apache Kafka requires for it. The topic, group and id are all `NAME`. */
import { type AclOperation, type AclResourceType, type AnyApi, apis, ZERO_UUID } from '@seatlog/kafka-protocol';
import { batchOf } from '../../testing/test-broker.ts';

export const NAME = 'seats';

export type Permission = `${keyof typeof AclOperation} ${keyof typeof AclResourceType}`;

export interface AuthorizationCase {
  readonly api: AnyApi;
  readonly permissions: readonly Permission[];
  /** Omitted fields have their defaults. Null skips the version. */
  readonly body: (version: number, topicId: string) => object | null;
}

function needs(api: AnyApi, permissions: readonly Permission[], body: AuthorizationCase['body']): AuthorizationCase {
  return { api, permissions, body };
}

const groupId = NAME;
const transactionalId = NAME;
const topics = [{ name: NAME, partitions: [{ partitionIndex: 0 }], partitionIndexes: [0] }];
const topicConfig = { resources: [{ resourceType: 2, resourceName: NAME }], validateOnly: true };
const brokerConfig = { resources: [{ resourceType: 4, resourceName: '' }], validateOnly: true };
const aclFilter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'none',
  patternTypeFilter: 3,
  operation: 1,
  permissionType: 1,
};
const acl = {
  resourceType: 2,
  resourceName: 'none',
  resourcePatternType: 3,
  principal: 'User:none',
  host: '*',
  operation: 3,
  permissionType: 3,
};
const fetched = (topicId: string) => [{ topic: NAME, topicId, partitions: [{ partition: 0 }] }];
const produced = (records: Uint8Array) => ({
  acks: 1,
  topicData: [{ name: NAME, partitionData: [{ index: 0, records }] }],
});
const transactionalBatch = () =>
  batchOf({ values: ['a'], isTransactional: true, producerId: 7, producerEpoch: 0, baseSequence: 0 });
const coordinatorKey = (version: number) => (version < 4 ? { key: NAME } : { coordinatorKeys: [NAME] });

export const authorizationCases: readonly AuthorizationCase[] = [
  needs(apis.produce, ['WRITE TOPIC'], () => produced(batchOf({ values: ['a'] }))),
  needs(apis.produce, ['WRITE TOPIC', 'WRITE TRANSACTIONAL_ID'], () => ({
    ...produced(transactionalBatch()),
    transactionalId,
  })),
  needs(apis.fetch, ['READ TOPIC'], (_, topicId) => ({ topics: fetched(topicId) })),
  needs(apis.fetch, ['CLUSTER_ACTION CLUSTER'], (version, topicId) => ({
    topics: fetched(topicId),
    ...(version < 15 ? { replicaId: 9 } : { replicaState: { replicaId: 9 } }),
  })),
  needs(apis.listOffsets, ['DESCRIBE TOPIC'], () => ({ replicaId: -1, topics })),
  needs(apis.metadata, ['DESCRIBE TOPIC'], () => ({ topics })),
  needs(apis.metadata, ['DESCRIBE TOPIC'], (version, topicId) =>
    version < 12 ? null : { topics: [{ name: null, topicId }] },
  ),
  needs(apis.describeTopicPartitions, ['DESCRIBE TOPIC'], () => ({ topics })),
  needs(apis.offsetForLeaderEpoch, ['DESCRIBE TOPIC'], () => ({ topics: fetched(ZERO_UUID) })),
  needs(apis.describeProducers, ['READ TOPIC'], () => ({ topics })),
  needs(apis.deleteRecords, ['DELETE TOPIC'], () => ({ topics })),
  needs(apis.createTopics, ['CREATE TOPIC'], () => ({ topics })),
  needs(apis.createPartitions, ['ALTER TOPIC'], () => ({ topics, timeoutMs: 60_000 })),
  needs(apis.deleteTopics, ['DELETE TOPIC'], (version) => ({
    ...(version < 6 ? { topicNames: [NAME] } : { topics }),
    timeoutMs: 60_000,
  })),
  needs(apis.deleteTopics, ['DELETE TOPIC'], (version, topicId) =>
    version < 6 ? null : { topics: [{ topicId }], timeoutMs: 60_000 },
  ),
  needs(apis.describeConfigs, ['DESCRIBE_CONFIGS TOPIC'], () => topicConfig),
  needs(apis.describeConfigs, ['DESCRIBE_CONFIGS CLUSTER'], () => brokerConfig),
  needs(apis.alterConfigs, ['ALTER_CONFIGS TOPIC'], () => topicConfig),
  needs(apis.incrementalAlterConfigs, ['ALTER_CONFIGS TOPIC'], () => topicConfig),
  needs(apis.incrementalAlterConfigs, ['ALTER_CONFIGS CLUSTER'], () => brokerConfig),

  needs(apis.findCoordinator, ['DESCRIBE GROUP'], coordinatorKey),
  ...[apis.joinGroup, apis.syncGroup, apis.heartbeat, apis.leaveGroup, apis.shareGroupHeartbeat].map((api) =>
    needs(api, ['READ GROUP'], () => ({ groupId })),
  ),
  needs(apis.consumerGroupHeartbeat, ['READ GROUP', 'DESCRIBE TOPIC'], () => ({
    groupId,
    subscribedTopicNames: [NAME],
  })),
  needs(apis.consumerGroupDescribe, ['DESCRIBE GROUP'], () => ({ groupIds: [groupId] })),
  needs(apis.offsetCommit, ['READ GROUP', 'READ TOPIC'], () => ({ groupId, topics })),
  needs(apis.offsetFetch, ['DESCRIBE GROUP', 'DESCRIBE TOPIC'], (version) =>
    version < 8 ? { groupId, topics } : { groups: [{ groupId, topics }] },
  ),
  needs(apis.offsetDelete, ['DELETE GROUP', 'READ TOPIC'], () => ({ groupId, topics })),
  needs(apis.describeGroups, ['DESCRIBE GROUP'], () => ({ groups: [groupId] })),
  needs(apis.deleteGroups, ['DELETE GROUP'], () => ({ groupsNames: [groupId] })),

  needs(apis.findCoordinator, ['DESCRIBE TRANSACTIONAL_ID'], (version) =>
    version < 1 ? null : { ...coordinatorKey(version), keyType: 1 },
  ),
  needs(apis.initProducerId, ['WRITE TOPIC'], () => ({ transactionalId: null })),
  needs(apis.initProducerId, ['WRITE TRANSACTIONAL_ID'], () => ({ transactionalId })),
  needs(apis.addPartitionsToTxn, ['WRITE TRANSACTIONAL_ID', 'WRITE TOPIC'], (version) =>
    version > 3 ? null : { v3AndBelowTransactionalId: NAME, v3AndBelowTopics: [{ name: NAME, partitions: [0] }] },
  ),
  needs(apis.addPartitionsToTxn, ['CLUSTER_ACTION CLUSTER'], (version) =>
    version < 4 ? null : { transactions: [{ transactionalId }] },
  ),
  needs(apis.addOffsetsToTxn, ['WRITE TRANSACTIONAL_ID', 'READ GROUP'], () => ({ transactionalId, groupId })),
  needs(apis.txnOffsetCommit, ['WRITE TRANSACTIONAL_ID', 'READ GROUP', 'READ TOPIC'], () => ({
    transactionalId,
    groupId,
    topics,
  })),
  needs(apis.endTxn, ['WRITE TRANSACTIONAL_ID'], () => ({ transactionalId })),
  needs(apis.describeTransactions, ['DESCRIBE TRANSACTIONAL_ID'], () => ({ transactionalIds: [NAME] })),
  needs(apis.writeTxnMarkers, ['CLUSTER_ACTION CLUSTER'], () => ({ markers: [{ producerId: 7, topics }] })),

  needs(apis.describeLogDirs, ['DESCRIBE CLUSTER'], (version) => (version < 3 ? null : {})),
  needs(apis.describeQuorum, ['DESCRIBE CLUSTER'], () => ({})),
  needs(apis.listPartitionReassignments, ['DESCRIBE CLUSTER'], () => ({})),
  needs(apis.describeAcls, ['DESCRIBE CLUSTER'], () => aclFilter),
  needs(apis.describeClientQuotas, ['DESCRIBE_CONFIGS CLUSTER'], () => ({ components: [], strict: false })),
  needs(apis.describeUserScramCredentials, ['DESCRIBE CLUSTER'], () => ({})),
  needs(apis.alterPartitionReassignments, ['ALTER CLUSTER'], () => ({})),
  needs(apis.electLeaders, ['ALTER CLUSTER'], () => ({ topicPartitions: [{ topic: NAME, partitions: [0] }] })),
  needs(apis.updateFeatures, ['ALTER CLUSTER'], () => ({ featureUpdates: [] })),
  needs(apis.unregisterBroker, ['ALTER CLUSTER'], () => ({ brokerId: 9 })),
  needs(apis.createAcls, ['ALTER CLUSTER'], () => ({ creations: [acl] })),
  needs(apis.deleteAcls, ['ALTER CLUSTER'], () => ({ filters: [aclFilter] })),
  needs(apis.alterUserScramCredentials, ['ALTER CLUSTER'], () => ({ deletions: [{ name: 'none', mechanism: 1 }] })),
];
