/** Builds the Fetch request for all partitions that a fetcher follows from one leader (R1, R2). */
import type { apis, RequestInput } from '@seatlog/kafka-protocol';
import type { TopicIdPartition } from '../topic-id-partition.ts';
import type { FetchPosition } from './follower-events.ts';

/** Version 15 or later. */
export type ReplicaFetchRequest = RequestInput<typeof apis.fetch>;

export interface FetchSettings {
  /** `replica.fetch.wait.max.ms`. */
  readonly waitMaxMs: number;
  /** `replica.fetch.min.bytes`. */
  readonly minBytes: number;
  /** `replica.fetch.max.bytes`, per partition. */
  readonly maxBytes: number;
  /** `replica.fetch.response.max.bytes`, for the whole response. */
  readonly responseMaxBytes: number;
}

export const DEFAULT_FETCH_SETTINGS: FetchSettings = {
  waitMaxMs: 500,
  minBytes: 1,
  maxBytes: 1024 * 1024,
  responseMaxBytes: 10 * 1024 * 1024,
};

export interface FetchRequestPartition {
  readonly identity: TopicIdPartition;
  readonly position: FetchPosition;
}

export function fetchRequest(
  replica: { readonly brokerId: number; readonly brokerEpoch: number },
  partitions: readonly FetchRequestPartition[],
  settings: FetchSettings,
): ReplicaFetchRequest {
  return {
    replicaState: { replicaId: replica.brokerId, replicaEpoch: replica.brokerEpoch },
    maxWaitMs: settings.waitMaxMs,
    minBytes: settings.minBytes,
    maxBytes: settings.responseMaxBytes,
    topics: groupAdjacentByTopic(partitions).map((group) => ({
      topicId: group[0]?.identity.topicId,
      partitions: group.map(({ identity, position }) => ({
        partition: identity.partition,
        currentLeaderEpoch: position.currentLeaderEpoch,
        fetchOffset: position.fetchOffset,
        lastFetchedEpoch: position.lastFetchedEpoch,
        logStartOffset: position.logStartOffset,
        partitionMaxBytes: settings.maxBytes,
      })),
    })),
  };
}

/**
 * Groups adjacent partitions of a topic. A topic can occur more than once in the request, because the order of the
 * partitions must not change.
 */
function groupAdjacentByTopic(partitions: readonly FetchRequestPartition[]): FetchRequestPartition[][] {
  const groups: FetchRequestPartition[][] = [];
  for (const partition of partitions) {
    const group = groups.at(-1);
    if (group?.[0]?.identity.topicId === partition.identity.topicId) group.push(partition);
    else groups.push([partition]);
  }
  return groups;
}
