/** Looks up offsets by timestamp at the partition leaders. */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import type { TimeLimit } from '../time-limit.ts';
import { groupByTopic } from '../topic-lists.ts';
import type { Cluster } from './cluster.ts';
import { failure, outcomesOf, retryItems, toOutcome, type ItemOutcome } from './item-retries.ts';

export const LATEST_TIMESTAMP = -1;
export const EARLIEST_TIMESTAMP = -2;

export interface OffsetQuery {
  readonly topic: string;
  readonly partition: number;
  readonly timestamp: number;
}

export interface OffsetResult {
  /** -1 if no record has this timestamp or a later one. */
  readonly offset: number;
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

/** Returns the results in the order of the queries. */
export function lookUpOffsets(
  cluster: Cluster,
  queries: readonly OffsetQuery[],
  readCommitted: boolean,
  limit: TimeLimit,
): Promise<OffsetResult[]> {
  const nameOf = ({ topic, partition }: OffsetQuery): string => `${topic}-${partition}`;
  return retryItems(cluster, queries, limit, nameOf, async (pending) => {
    await cluster.awaitTopics([...new Set(pending.map(({ topic }) => topic))], limit);
    const byLeader = Map.groupBy(pending, ({ topic, partition }) => cluster.metadata.leaderOf(topic, partition));
    const outcomes = new Map<OffsetQuery, ItemOutcome<OffsetResult>>();
    await Promise.all(
      Array.from(byLeader, async ([leader, group]) => {
        const results = await outcomesOf(group, () => queryLeader(cluster, leader, group, readCommitted));
        group.forEach((query, index) => outcomes.set(query, results[index]));
      }),
    );
    return pending.map((query) => outcomes.get(query));
  });
}

async function queryLeader(
  cluster: Cluster,
  leader: number,
  queries: readonly OffsetQuery[],
  readCommitted: boolean,
): Promise<ItemOutcome<OffsetResult>[]> {
  const summary = 'offsets cannot be looked up';
  if (leader < 0) return queries.map(() => failure(ErrorCode.LEADER_NOT_AVAILABLE, summary));
  const connection = await cluster.controlConnection(leader);
  const response = await connection.request(apis.listOffsets, (version) => ({
    replicaId: -1,
    ...(version >= 2 ? { isolationLevel: readCommitted ? 1 : 0 } : {}),
    topics: groupByTopic(queries, ({ partition, timestamp }) => ({ partitionIndex: partition, timestamp })),
  }));
  const results = new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((result) => [`${name}-${result.partitionIndex}`, result] as const),
    ),
  );
  return queries.map(({ topic, partition }) => {
    const result = results.get(`${topic}-${partition}`);
    return toOutcome(result, `${summary} in ${topic}-${partition}`);
  });
}
