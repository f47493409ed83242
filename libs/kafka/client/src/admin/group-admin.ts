import { apis, CONSUMER_PROTOCOL_TYPE, ErrorCode, type ResponseOf } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryEach, toOutcome, type ItemOutcome } from '../cluster/item-retries.ts';
import { Coordinator } from '../consumer/group/coordinator.ts';
import { GroupOffsets } from '../consumer/group/group-offsets.ts';
import { decodePartitions } from '../consumer/group/group-requests.ts';
import type { TopicPartition, TopicPartitionOffset } from '../consumer/types.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import { timeLimitOf } from '../options.ts';
import type { TimeLimit } from '../time-limit.ts';
import { groupByTopic } from '../topic-lists.ts';
import type { CommittedOffset, GroupDescription, GroupListing, NodeDescription, RequestOptions } from './types.ts';

const CONTROL = 'control';
const NO_CONSUMER_GROUP: ReadonlySet<number> = new Set([ErrorCode.GROUP_ID_NOT_FOUND, ErrorCode.UNSUPPORTED_VERSION]);
const NO_MEMBER = { memberId: '', generation: -1, groupInstanceId: null };

/** Queries every broker, because each lists only the groups that it coordinates. */
export async function listGroups(cluster: Cluster, options: RequestOptions): Promise<GroupListing[]> {
  const limit = timeLimitOf(cluster.settings, options);
  await cluster.refresh(limit);
  const brokerIds = [...cluster.metadata.brokers.keys()];
  const nameOf = (brokerId: number): string => `broker ${brokerId}`;
  const lists = await retryEach(
    cluster,
    brokerIds,
    limit,
    nameOf,
    async (brokerId, timeoutMs): Promise<ItemOutcome<GroupListing[]>> => {
      const connection = await cluster.controlConnection(brokerId);
      const response = await connection.request(apis.listGroups, {}, { timeoutMs });
      if (response.errorCode !== ErrorCode.NONE) {
        return failure(response.errorCode, `the groups of broker ${brokerId} cannot be listed`);
      }
      return {
        result: response.groups.map(({ groupId, protocolType, groupState, groupType }) => ({
          groupId,
          type: groupType.toLowerCase() || 'classic',
          protocolType,
          state: groupState === '' ? null : groupState,
        })),
      };
    },
  );
  return lists.flat().sort((a, b) => (a.groupId < b.groupId ? -1 : 1));
}

export async function describeGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: RequestOptions,
): Promise<GroupDescription[]> {
  const limit = timeLimitOf(cluster.settings, options);
  return retryGroups(cluster, groupIds, limit, async (groupId, timeoutMs, connection, brokerId) => {
    const response = await connection.request(apis.describeGroups, { groups: [groupId] }, { timeoutMs });
    const group = response.groups[0];
    if (group === undefined) return undefined;
    // DescribeGroups does not find groups with the consumer protocol of KIP-848.
    const isUnknown = group.errorCode === ErrorCode.GROUP_ID_NOT_FOUND || group.groupState === 'Dead';
    if (isUnknown && connection.versions.choose(apis.consumerGroupDescribe) !== null) {
      const { groups } = await connection.request(
        apis.consumerGroupDescribe,
        { groupIds: [groupId], includeAuthorizedOperations: false },
        { timeoutMs },
      );
      const found = groups.find(({ errorCode }) => !NO_CONSUMER_GROUP.has(errorCode));
      if (found?.errorCode === ErrorCode.NONE)
        return { result: consumerGroupDescription(found, nodeOf(cluster, brokerId)) };
      if (found !== undefined) return failure(found.errorCode, `group ${groupId} cannot be described`);
    }
    if (group.errorCode !== ErrorCode.NONE) return failure(group.errorCode, `group ${groupId} cannot be described`);
    return { result: groupDescription(group, nodeOf(cluster, brokerId)) };
  });
}

export async function deleteGroups(
  cluster: Cluster,
  groupIds: readonly string[],
  options: RequestOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  await retryGroups(cluster, groupIds, limit, async (groupId, timeoutMs, connection) => {
    const response = await connection.request(apis.deleteGroups, { groupsNames: [groupId] }, { timeoutMs });
    return toOutcome(response.results[0], `group ${groupId} was not deleted`);
  });
}

export async function deleteOffsets(
  cluster: Cluster,
  groupId: string,
  partitions: readonly TopicPartition[],
  options: RequestOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  const topics = groupByTopic(partitions, ({ partition }) => ({ partitionIndex: partition }));
  await retryGroups(cluster, [groupId], limit, async (_, timeoutMs, connection) => {
    const response = await connection.request(apis.offsetDelete, { groupId, topics }, { timeoutMs });
    const results = [response, ...response.topics.flatMap((topic) => topic.partitions)];
    const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
    return toOutcome(failed ?? response, `not all offsets of group ${groupId} were deleted`);
  });
}

/** Sends a request for each group to its coordinator. Each attempt finds the coordinator again. */
function retryGroups<Result>(
  cluster: Cluster,
  groupIds: readonly string[],
  limit: TimeLimit,
  request: (
    groupId: string,
    timeoutMs: number,
    connection: BrokerConnection,
    brokerId: number,
  ) => Promise<ItemOutcome<Result>>,
): Promise<Result[]> {
  const nameOf = (groupId: string): string => groupId;
  return retryEach(cluster, groupIds, limit, nameOf, async (groupId, timeoutMs) => {
    const coordinator = new Coordinator(cluster, groupId);
    const brokerId = await coordinator.find();
    return request(groupId, timeoutMs, await coordinator.connection(CONTROL), brokerId);
  });
}

export async function fetchOffsets(
  cluster: Cluster,
  groupId: string,
  options: RequestOptions & { readonly partitions?: readonly TopicPartition[] },
): Promise<CommittedOffset[]> {
  const limit = timeLimitOf(cluster.settings, options, ['partitions']);
  const stored = await groupOffsets(cluster, groupId).fetch(options.partitions ?? null, limit);
  return stored.map(({ topic, partition, offset, leaderEpoch, metadata }) => ({
    topic,
    partition,
    offset: offset < 0 ? null : offset,
    leaderEpoch: leaderEpoch < 0 ? null : leaderEpoch,
    metadata,
  }));
}

export async function commitOffsets(
  cluster: Cluster,
  groupId: string,
  offsets: readonly TopicPartitionOffset[],
  options: RequestOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  const toCommit = offsets.map(({ topic, partition, offset }) => ({ topic, partition, offset, leaderEpoch: -1 }));
  await groupOffsets(cluster, groupId).commit(toCommit, () => NO_MEMBER, limit);
}

function groupOffsets(cluster: Cluster, groupId: string): GroupOffsets {
  return new GroupOffsets(new Coordinator(cluster, groupId), groupId, CONTROL);
}

function nodeOf(cluster: Cluster, id: number): NodeDescription {
  return cluster.metadata.brokers.get(id) ?? { id, host: '', port: -1, rack: null };
}

function groupDescription(
  group: ResponseOf<typeof apis.describeGroups>['groups'][number],
  coordinator: NodeDescription,
): GroupDescription {
  const isConsumerGroup = group.protocolType === CONSUMER_PROTOCOL_TYPE;
  return {
    groupId: group.groupId,
    type: 'classic',
    state: group.groupState,
    protocolType: group.protocolType,
    protocol: group.protocolData,
    coordinator,
    members: group.members.map(({ memberId, groupInstanceId, clientId, clientHost, memberAssignment }) => ({
      memberId,
      groupInstanceId,
      clientId,
      clientHost,
      assignment: isConsumerGroup ? readableAssignment(memberAssignment) : [],
    })),
  };
}

function consumerGroupDescription(
  group: ResponseOf<typeof apis.consumerGroupDescribe>['groups'][number],
  coordinator: NodeDescription,
): GroupDescription {
  return {
    groupId: group.groupId,
    type: 'consumer',
    state: group.groupState,
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocol: group.assignorName,
    coordinator,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      memberId,
      groupInstanceId: instanceId,
      clientId,
      clientHost,
      assignment: assignment.topicPartitions.flatMap(({ topicName, partitions }) =>
        partitions.map((partition) => ({ topic: topicName, partition })),
      ),
    })),
  };
}

function readableAssignment(bytes: Uint8Array): readonly TopicPartition[] | null {
  try {
    return decodePartitions(bytes);
  } catch {
    return null;
  }
}
