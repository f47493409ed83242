import { apis, ErrorCode, ZERO_UUID, type ResponseOf } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryEach, retryItems, retryOne, toOutcome, type ItemOutcome } from '../cluster/item-retries.ts';
import { requestTopics } from '../cluster/metadata-refresher.ts';
import { KafkaClientError } from '../errors.ts';
import { partitionKey } from '../consumer/partition-sets.ts';
import type { TopicPartitionOffset } from '../consumer/types.ts';
import type { BrokerConnection } from '../network/broker-connection.ts';
import { rejectUnknownOptions, timeLimitOf } from '../options.ts';
import type {
  CreatedTopic,
  CreateTopicsOptions,
  DeletedRecords,
  RequestOptions,
  TopicDescription,
  TopicListing,
  NewTopic,
} from './types.ts';

type MetadataTopic = ResponseOf<typeof apis.metadata>['topics'][number];
type TopicPage = ResponseOf<typeof apis.describeTopicPartitions>;
const DEFAULT_COUNT = -1;
const TOPIC_OPTIONS = ['name', 'partitions', 'replicationFactor', 'replicaAssignment', 'configs'];

export async function createTopics(
  cluster: Cluster,
  topics: readonly NewTopic[],
  options: CreateTopicsOptions,
): Promise<CreatedTopic[]> {
  const limit = timeLimitOf(cluster.settings, options, ['validateOnly', 'ifNotExists']);
  return retryItems(
    cluster,
    topics,
    limit,
    ({ name }) => name,
    async (pending, timeoutMs) => {
      const connection = await cluster.controllerConnection(limit);
      const response = await connection.request(
        apis.createTopics,
        {
          topics: pending.map(topicToCreate),
          timeoutMs,
          validateOnly: options.validateOnly === true,
        },
        { timeoutMs },
      );
      return pending.map(({ name }) => {
        const result = response.topics.find((topic) => topic.name === name);
        if (result === undefined) return undefined;
        const exists = result.errorCode === ErrorCode.TOPIC_ALREADY_EXISTS && options.ifNotExists === true;
        if (result.errorCode === ErrorCode.NONE || exists) return { result: createdTopic(result, !exists) };
        return failure(result.errorCode, `topic ${name} was not created`, result.errorMessage);
      });
    },
  );
}

function topicToCreate(topic: NewTopic) {
  rejectUnknownOptions('createTopics', topic, TOPIC_OPTIONS);
  const { name, replicaAssignment, configs = {} } = topic;
  return {
    name,
    numPartitions: replicaAssignment === undefined ? (topic.partitions ?? DEFAULT_COUNT) : -1,
    replicationFactor: replicaAssignment === undefined ? (topic.replicationFactor ?? DEFAULT_COUNT) : -1,
    assignments: (replicaAssignment ?? []).map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds,
    })),
    configs: Object.entries(configs).map(([configName, value]) => ({ name: configName, value })),
  };
}

function createdTopic(result: ResponseOf<typeof apis.createTopics>['topics'][number], created: boolean): CreatedTopic {
  const { name, topicId, numPartitions, replicationFactor } = result;
  return {
    name,
    topicId: topicId === ZERO_UUID ? null : topicId,
    partitions: numPartitions < 0 ? null : numPartitions,
    replicationFactor: replicationFactor < 0 ? null : replicationFactor,
    created,
  };
}

export async function deleteTopics(cluster: Cluster, names: readonly string[], options: RequestOptions): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  await retryItems(
    cluster,
    names,
    limit,
    (name) => name,
    async (pending, timeoutMs) => {
      const connection = await cluster.controllerConnection(limit);
      const response = await connection.request(
        apis.deleteTopics,
        (version) => ({
          ...(version >= 6 ? { topics: pending.map((name) => ({ name })) } : { topicNames: [...pending] }),
          timeoutMs,
        }),
        { timeoutMs },
      );
      return pending.map((name): ItemOutcome<null> => {
        const result = response.responses.find((topic) => topic.name === name);
        if (result === undefined) return undefined;
        if (result.errorCode === ErrorCode.NONE) return { result: null };
        // An unknown topic is a final result here, although the error is retriable elsewhere.
        return withoutRetry(failure(result.errorCode, `topic ${name} was not deleted`, result.errorMessage));
      });
    },
  );
}

export async function listTopics(cluster: Cluster, options: RequestOptions): Promise<TopicListing[]> {
  const limit = timeLimitOf(cluster.settings, options);
  const topics = await retryOne(cluster, 'topics', limit, async (timeoutMs) => {
    const connection = await cluster.anyConnection();
    const response = await connection.request(apis.metadata, { topics: null }, { timeoutMs });
    return { result: response.topics };
  });
  return topics
    .map((topic) => ({
      name: topic.name ?? '',
      topicId: topic.topicId === ZERO_UUID ? null : topic.topicId,
      internal: topic.isInternal,
      partitionCount: topic.partitions.length,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

export async function describeTopics(
  cluster: Cluster,
  names: readonly string[],
  options: RequestOptions & { readonly includeEligibleLeaders?: boolean },
): Promise<TopicDescription[]> {
  const limit = timeLimitOf(cluster.settings, options, ['includeEligibleLeaders']);
  return retryItems(
    cluster,
    names,
    limit,
    (name) => name,
    async (pending, timeoutMs) => {
      const connection = await cluster.anyConnection();
      const isPaged =
        options.includeEligibleLeaders && connection.versions.choose(apis.describeTopicPartitions) !== null;
      const topics = isPaged
        ? await requestTopicPages(connection, pending, timeoutMs)
        : (await requestTopics(connection, pending, false, { timeoutMs })).topics;
      return pending.map((name): ItemOutcome<TopicDescription> => {
        const result = topics.find((topic) => topic.name === name);
        if (result === undefined) return undefined;
        if (result.errorCode === ErrorCode.NONE) return { result: topicDescription(name, result) };
        return withoutRetry(failure(result.errorCode, `topic ${name} cannot be described`));
      });
    },
  );
}

/** A page of DescribeTopicPartitions can end in the middle of a topic. */
async function requestTopicPages(connection: BrokerConnection, names: readonly string[], timeoutMs: number) {
  const topics = names.map((name) => ({ name }));
  const merged = new Map<string | null, TopicPage['topics'][number]>();
  let cursor: TopicPage['nextCursor'] = null;
  do {
    const page: TopicPage = await connection.request(apis.describeTopicPartitions, { topics, cursor }, { timeoutMs });
    for (const topic of page.topics) {
      const earlier = merged.get(topic.name)?.partitions ?? [];
      merged.set(topic.name, { ...topic, partitions: [...earlier, ...topic.partitions] });
    }
    cursor = page.nextCursor;
  } while (cursor !== null);
  return [...merged.values()];
}

function topicDescription(name: string, result: MetadataTopic | TopicPage['topics'][number]): TopicDescription {
  return {
    name,
    topicId: result.topicId === ZERO_UUID ? null : result.topicId,
    internal: result.isInternal,
    partitions: result.partitions
      .map((partition) => ({
        partition: partition.partitionIndex,
        leader: partition.leaderId < 0 ? null : partition.leaderId,
        leaderEpoch: partition.leaderEpoch < 0 ? null : partition.leaderEpoch,
        replicas: partition.replicaNodes,
        isr: partition.isrNodes,
        offlineReplicas: partition.offlineReplicas,
        ...('lastKnownElr' in partition && {
          eligibleLeaderReplicas: partition.eligibleLeaderReplicas ?? [],
          lastKnownElr: partition.lastKnownElr ?? [],
        }),
      }))
      .sort((a, b) => a.partition - b.partition),
  };
}

export async function createPartitions(
  cluster: Cluster,
  partitionCounts: Readonly<Record<string, number>>,
  options: RequestOptions,
): Promise<void> {
  const limit = timeLimitOf(cluster.settings, options);
  const items = Object.entries(partitionCounts);
  await retryItems(
    cluster,
    items,
    limit,
    ([name]) => name,
    async (pending, timeoutMs) => {
      const connection = await cluster.controllerConnection(limit);
      const response = await connection.request(
        apis.createPartitions,
        {
          topics: pending.map(([name, count]) => ({ name, count, assignments: null })),
          timeoutMs,
          validateOnly: false,
        },
        { timeoutMs },
      );
      return pending.map(([name]) => {
        const result = response.results.find((topic) => topic.name === name);
        return toOutcome(result, `cannot add partitions to topic ${name}`);
      });
    },
  );
  cluster.requestRefresh();
}

export async function deleteRecords(
  cluster: Cluster,
  beforeOffsets: readonly TopicPartitionOffset[],
  options: RequestOptions,
): Promise<DeletedRecords[]> {
  const limit = timeLimitOf(cluster.settings, options);
  return retryEach(cluster, beforeOffsets, limit, partitionKey, async ({ topic, partition, offset }, timeoutMs) => {
    const summary = `records of ${topic}-${partition} cannot be deleted`;
    await cluster.awaitTopics([topic], limit);
    const leader = cluster.metadata.leaderOf(topic, partition);
    if (leader < 0) return failure(ErrorCode.LEADER_NOT_AVAILABLE, summary);
    const connection = await cluster.controlConnection(leader);
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }];
    const response = await connection.request(apis.deleteRecords, { topics, timeoutMs }, { timeoutMs });
    const result = response.topics[0]?.partitions[0];
    if (result === undefined) return undefined;
    if (result.errorCode !== ErrorCode.NONE) return failure(result.errorCode, summary);
    return { result: { topic, partition, lowWatermark: result.lowWatermark } };
  });
}

function withoutRetry(outcome: { error: KafkaClientError }): { error: KafkaClientError } {
  const { error } = outcome;
  if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') return outcome;
  const { code, message, hint } = error;
  return { error: new KafkaClientError(code, message, { retriable: false, hint }) };
}
