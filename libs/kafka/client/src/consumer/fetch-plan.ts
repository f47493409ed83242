import { ZERO_UUID, type apis, type RequestInput } from '@seatlog/kafka-protocol';
import type { MetadataCache } from '../cluster/metadata-cache.ts';
import type { ConsumerSettings } from './consumer-options.ts';
import type { PartitionReader } from './partition-reader.ts';

export interface FetchPlan {
  readonly byBroker: ReadonlyMap<number, readonly PartitionReader[]>;
  /** Whether a partition cannot be fetched because it has no leader. */
  readonly hasMissingLeader: boolean;
  /** Earliest time at which a partition's backoff ends; Infinity if there is none. */
  readonly backoffEndsAt: number;
}

/**
 * Selects the partitions to fetch now from each broker. `rotation` increases with each plan, because otherwise the
 * first partition could always fill the response.
 */
export function planFetches(
  readers: readonly PartitionReader[],
  metadata: MetadataCache,
  now: number,
  rotation: number,
): FetchPlan {
  const byBroker = new Map<number, PartitionReader[]>();
  let hasMissingLeader = false;
  let backoffEndsAt = Infinity;
  for (let index = 0; index < readers.length; index++) {
    const reader = readers[(index + rotation) % readers.length] as PartitionReader;
    if (!isFetchable(reader)) continue;
    if (reader.nextFetchAt > now) {
      backoffEndsAt = Math.min(backoffEndsAt, reader.nextFetchAt);
      continue;
    }
    const broker = brokerFor(reader, metadata, now);
    if (broker < 0) {
      hasMissingLeader = true;
      continue;
    }
    const list = byBroker.get(broker);
    if (list === undefined) byBroker.set(broker, [reader]);
    else list.push(reader);
  }
  return { byBroker, hasMissingLeader, backoffEndsAt };
}

/** Returns the preferred read replica until it expires or leaves the cluster, otherwise the leader. */
function brokerFor(reader: PartitionReader, metadata: MetadataCache, now: number): number {
  const { preferredReplica } = reader;
  if (preferredReplica !== null && preferredReplica.expiresAt > now && metadata.brokers.has(preferredReplica.node))
    return preferredReplica.node;
  reader.preferredReplica = null;
  return metadata.leaderOf(reader.topic, reader.partition);
}

/** Buffers about one response per partition ahead of the loop. */
function isFetchable(reader: PartitionReader): boolean {
  return (
    reader.hasPosition &&
    !reader.isPaused &&
    !reader.isClosing &&
    reader.fetchId === 0 &&
    reader.bufferedBytes < reader.fetchBytes
  );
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
  const epoch = metadata.topic(reader.topic)?.partitions[reader.partition]?.leaderEpoch ?? -1;
  return epoch > reader.fetchedEpoch && epoch > reader.validatedEpoch;
}

/** Returns whether the topic was deleted and created again since the reader's first fetch. */
export function isTopicRecreated({ topic, topicId }: PartitionReader, metadata: MetadataCache): boolean {
  return topicId !== null && topicId !== (metadata.topic(topic)?.topicId ?? topicId);
}

export function fetchRequest(
  readers: readonly PartitionReader[],
  metadata: MetadataCache,
  settings: ConsumerSettings,
  { maxBytes, maxWaitMs }: { readonly maxBytes: number; readonly maxWaitMs: number },
  byTopicId: boolean,
): RequestInput<typeof apis.fetch> {
  return {
    maxWaitMs,
    minBytes: settings.fetchMinBytes,
    maxBytes,
    isolationLevel: settings.readCommitted ? 1 : 0,
    rackId: settings.rackId,
    topics: Array.from(
      Map.groupBy(readers, ({ topic }) => topic),
      ([topic, list]) => ({
        ...(byTopicId ? { topicId: metadata.topic(topic)?.topicId ?? ZERO_UUID } : { topic }),
        partitions: list.map(({ partition, fetchOffset, nextFetchBytes }) => ({
          partition,
          fetchOffset,
          currentLeaderEpoch: metadata.topic(topic)?.partitions[partition]?.leaderEpoch ?? -1,
          partitionMaxBytes: nextFetchBytes,
        })),
      }),
    ),
  };
}
