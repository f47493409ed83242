import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryOne, type ItemOutcome } from '../cluster/item-retries.ts';
import { EARLIEST_TIMESTAMP, LATEST_TIMESTAMP, lookUpOffsets } from '../cluster/offset-lookup.ts';
import type { TopicPartition } from '../consumer/types.ts';
import { timeLimitOf } from '../options.ts';
import { createAcls, deleteAcls, describeAcls } from './acl-admin.ts';
import { alterConfigs, describeConfigs } from './config-admin.ts';
import { alterUserScramCredentials, describeUserScramCredentials } from './scram-admin.ts';
import { commitOffsets, deleteGroups, deleteOffsets, describeGroups, fetchOffsets, listGroups } from './group-admin.ts';
import { describeFeatures, updateFeatures, upgradeFeatures } from './feature-admin.ts';
import { describeLogDirs } from './log-dir-admin.ts';
import {
  createPartitions,
  createTopics,
  deleteRecords,
  deleteTopics,
  describeTopics,
  listTopics,
} from './topic-admin.ts';
import { fetchBatches, listLogEndOffsets } from './replica-admin.ts';
import type {
  Admin,
  ClusterDescription,
  ListedOffset,
  ListOffsetsOptions,
  OffsetSpec,
  RequestOptions,
} from './types.ts';

export function createAdmin(cluster: Cluster): Admin {
  const close = (): Promise<void> => Promise.resolve();
  return {
    createTopics: (topics, options = {}) => createTopics(cluster, topics, options),
    deleteTopics: (names, options = {}) => deleteTopics(cluster, names, options),
    listTopics: (options = {}) => listTopics(cluster, options),
    describeTopics: (names, options = {}) => describeTopics(cluster, names, options),
    createPartitions: (partitionCounts, options = {}) => createPartitions(cluster, partitionCounts, options),
    listLogEndOffsets: (brokerId, partitions, options = {}) =>
      listLogEndOffsets(cluster, brokerId, partitions, options),
    fetchBatches: (from, options = {}) => fetchBatches(cluster, from, options),
    deleteRecords: (beforeOffsets, options = {}) => deleteRecords(cluster, beforeOffsets, options),
    describeConfigs: (resources, options = {}) => describeConfigs(cluster, resources, options),
    alterConfigs: (alterations, options = {}) => alterConfigs(cluster, alterations, options),
    createAcls: (acls, options = {}) => createAcls(cluster, acls, options),
    describeAcls: (filter = {}, options = {}) => describeAcls(cluster, filter, options),
    deleteAcls: (filters, options = {}) => deleteAcls(cluster, filters, options),
    alterUserScramCredentials: (alterations, options = {}) => alterUserScramCredentials(cluster, alterations, options),
    describeUserScramCredentials: (options = {}) => describeUserScramCredentials(cluster, options),
    listGroups: (options = {}) => listGroups(cluster, options),
    describeGroups: (groupIds, options = {}) => describeGroups(cluster, groupIds, options),
    deleteGroups: (groupIds, options = {}) => deleteGroups(cluster, groupIds, options),
    fetchOffsets: (groupId, options = {}) => fetchOffsets(cluster, groupId, options),
    commitOffsets: (groupId, offsets, options = {}) => commitOffsets(cluster, groupId, offsets, options),
    deleteOffsets: (groupId, partitions, options = {}) => deleteOffsets(cluster, groupId, partitions, options),
    describeLogDirs: (brokerIds, options = {}) => describeLogDirs(cluster, brokerIds, options),
    listOffsets: (partitions, spec, options = {}) => listOffsets(cluster, partitions, spec, options),
    describeCluster: (options = {}) => describeCluster(cluster, options),
    describeFeatures: (options = {}) => describeFeatures(cluster, options),
    updateFeatures: (updates, options = {}) => updateFeatures(cluster, updates, options),
    upgradeFeatures: (options = {}) => upgradeFeatures(cluster, options),
    close,
    [Symbol.asyncDispose]: close,
  };
}

async function listOffsets(
  cluster: Cluster,
  partitions: readonly TopicPartition[],
  spec: OffsetSpec,
  options: ListOffsetsOptions,
): Promise<ListedOffset[]> {
  const limit = timeLimitOf(cluster.settings, options, ['isolationLevel']);
  const timestamp = spec === 'earliest' ? EARLIEST_TIMESTAMP : spec === 'latest' ? LATEST_TIMESTAMP : spec;
  const queries = partitions.map(({ topic, partition }) => ({ topic, partition, timestamp }));
  const results = await lookUpOffsets(cluster, queries, options.isolationLevel === 'read_committed', limit);
  const orNull = (value: number): number | null => (value < 0 ? null : value);
  return results.map((result, index) => ({
    ...(partitions[index] as TopicPartition),
    offset: orNull(result.offset),
    timestamp: orNull(result.timestamp),
    leaderEpoch: orNull(result.leaderEpoch),
  }));
}

async function describeCluster(cluster: Cluster, options: RequestOptions): Promise<ClusterDescription> {
  const limit = timeLimitOf(cluster.settings, options);
  return retryOne(cluster, 'the cluster', limit, async (timeoutMs): Promise<ItemOutcome<ClusterDescription>> => {
    const connection = await cluster.anyConnection();
    if (connection.versions.choose(apis.describeCluster) === null) {
      await cluster.refresh(limit);
      const { clusterId, controllerId, brokers } = cluster.metadata;
      return { result: { clusterId, controller: brokers.get(controllerId) ?? null, brokers: [...brokers.values()] } };
    }
    const body = { includeClusterAuthorizedOperations: false };
    const response = await connection.request(apis.describeCluster, body, { timeoutMs });
    if (response.errorCode !== ErrorCode.NONE) {
      return failure(response.errorCode, 'the cluster cannot be described', response.errorMessage);
    }
    const brokers = response.brokers.map(({ brokerId, host, port, rack }) => ({ id: brokerId, host, port, rack }));
    const controller = brokers.find(({ id }) => id === response.controllerId) ?? null;
    return { result: { clusterId: response.clusterId, controller, brokers } };
  });
}
