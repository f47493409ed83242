import type { MetadataCache } from '../../cluster/metadata-cache.ts';
import type { PartitionReader } from './partition-reader.ts';

export interface FetchPlan {
  readonly byBroker: ReadonlyMap<number, readonly PartitionReader[]>;
  /** Whether a partition cannot be fetched because it has no leader. */
  readonly hasMissingLeader: boolean;
  /** Earliest time at which a partition's backoff ends; Infinity if there is none. */
  readonly backoffEndsAt: number;
}

/** Selects the partitions to fetch now from each broker. */
export function planFetches(readers: Iterable<PartitionReader>, metadata: MetadataCache, now: number): FetchPlan {
  const byBroker = new Map<number, PartitionReader[]>();
  let hasMissingLeader = false;
  let backoffEndsAt = Infinity;
  for (const reader of readers) {
    if (!isFetchable(reader) || needsValidation(reader, metadata)) continue;
    if (reader.nextFetchAt > now) {
      backoffEndsAt = Math.min(backoffEndsAt, reader.nextFetchAt);
      continue;
    }
    const broker = brokerFor(reader, metadata, now);
    if (broker < 0) {
      hasMissingLeader = true;
      continue;
    }
    byBroker.getOrInsert(broker, []).push(reader);
  }
  return { byBroker, hasMissingLeader, backoffEndsAt };
}

/** Returns the preferred read replica until it expires or leaves the cluster, otherwise the leader. */
export function brokerFor(reader: PartitionReader, metadata: MetadataCache, now: number): number {
  const { preferredReplica } = reader;
  if (preferredReplica !== null && preferredReplica.expiresAt > now && metadata.brokers.has(preferredReplica.node))
    return preferredReplica.node;
  reader.preferredReplica = null;
  return metadata.leaderOf(reader.topic, reader.partition);
}

/** Buffers about one response per partition ahead of the loop. */
function isFetchable(reader: PartitionReader): boolean {
  if (!reader.hasPosition || reader.aheadOfLeaderSince !== null) return false;
  return !reader.isPaused && !reader.isClosing && reader.bufferedBytes < reader.fetchBytes;
}

/** Whether the reader has fetched everything that the partition's leader had at its last response. */
export function awaitsNewRecords(reader: PartitionReader): boolean {
  return reader.fetchOffset === reader.highWatermark && reader.preferredReplica === null && !reader.isPaused;
}

/**
 * Returns whether the position must be validated, because the partition has a newer leader than the one it was read
 * from.
 */
export function needsValidation(reader: PartitionReader, metadata: MetadataCache): boolean {
  if (!reader.hasPosition || reader.isClosing || reader.fetchedEpoch < 0) return false;
  const epoch = metadata.leaderEpochOf(reader.topic, reader.partition);
  return epoch > reader.fetchedEpoch && epoch > reader.validatedEpoch;
}

/** Returns whether the topic was deleted and created again since the reader's first fetch. */
export function isTopicRecreated({ topic, topicId }: PartitionReader, metadata: MetadataCache): boolean {
  return topicId !== null && topicId !== (metadata.topic(topic)?.topicId ?? topicId);
}
