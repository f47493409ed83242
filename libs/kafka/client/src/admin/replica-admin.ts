import { apis, batchesIn, ErrorCode } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import { failure, retryOne } from '../cluster/item-retries.ts';
import { LATEST_TIMESTAMP } from '../cluster/offset-lookup.ts';
import { partitionKey } from '../consumer/partition-sets.ts';
import type { TopicPartition, TopicPartitionOffset } from '../consumer/types.ts';
import { timeLimitOf } from '../options.ts';
import { groupByTopic } from '../topic-lists.ts';
import type { FetchBatchesOptions, RequestOptions } from './types.ts';

/** With this replica id, followers respond too, and the latest offset is the log end offset. */
const DEBUGGING_REPLICA_ID = -2;
/** The last version that identifies topics by name. */
const FETCH_VERSION = 12;
const DEFAULT_MAX_BYTES = 1_048_576;

export async function listLogEndOffsets(
  cluster: Cluster,
  brokerId: number,
  partitions: readonly TopicPartition[],
  options: RequestOptions,
): Promise<TopicPartitionOffset[]> {
  const limit = timeLimitOf(cluster.settings, options);
  const topics = groupByTopic(partitions, ({ partition }) => ({
    partitionIndex: partition,
    timestamp: LATEST_TIMESTAMP,
  }));
  const results = await retryOne(cluster, `broker ${brokerId}`, limit, async (timeoutMs) => {
    if (!cluster.metadata.brokers.has(brokerId)) await cluster.refresh(limit);
    const connection = await cluster.controlConnection(brokerId);
    const response = await connection.request(
      apis.listOffsets,
      { replicaId: DEBUGGING_REPLICA_ID, topics },
      { timeoutMs },
    );
    return { result: response.topics };
  });
  return results.flatMap(({ name, partitions: listed }) =>
    listed
      .filter(({ errorCode }) => errorCode === ErrorCode.NONE)
      .map(({ partitionIndex, offset }) => ({ topic: name, partition: partitionIndex, offset })),
  );
}

export async function fetchBatches(
  cluster: Cluster,
  from: TopicPartitionOffset,
  options: FetchBatchesOptions,
): Promise<Uint8Array[]> {
  const limit = timeLimitOf(cluster.settings, options, ['maxBytes']);
  const { maxBytes = DEFAULT_MAX_BYTES } = options;
  const { topic, partition, offset } = from;
  return retryOne(cluster, partitionKey(from), limit, async (timeoutMs) => {
    const summary = `offset ${offset} of ${topic}-${partition} cannot be fetched`;
    await cluster.awaitTopics([topic], limit);
    const leader = cluster.metadata.leaderOf(topic, partition);
    if (leader < 0) return failure(ErrorCode.LEADER_NOT_AVAILABLE, summary);
    const connection = await cluster.controlConnection(leader);
    const topics = [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: maxBytes }] }];
    const response = await connection.request(
      apis.fetch,
      { maxWaitMs: 0, minBytes: 0, topics },
      { timeoutMs, cap: FETCH_VERSION },
    );
    const result = response.responses[0]?.partitions[0];
    if (result === undefined) return undefined;
    if (result.errorCode !== ErrorCode.NONE) return failure(result.errorCode, summary);
    return { result: [...batchesIn(new Uint8Array(result.records ?? []))] };
  });
}
