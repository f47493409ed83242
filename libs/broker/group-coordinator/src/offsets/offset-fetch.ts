/** OffsetFetch. Only replicated commits are returned. */
import { ErrorCode, ZERO_UUID } from '@seatlog/kafka-protocol';
import type { OffsetAndMetadata, OffsetKey } from './offset-and-metadata.ts';
import type { CommittedOffsets } from './committed-offsets.ts';

export interface OffsetFetchTopic {
  readonly name: string;
  /** Current id of the topic; `ZERO_UUID` if unknown. */
  readonly topicId: string;
  readonly partitionIndexes: readonly number[];
}

export interface FetchedOffset {
  readonly partitionIndex: number;
  /** Next offset to read; -1 if there is no committed offset. */
  readonly committedOffset: number;
  readonly committedLeaderEpoch: number;
  readonly metadata: string;
  readonly errorCode: number;
}

export interface FetchedTopic {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly FetchedOffset[];
}

export function fetchOffsets(
  offsets: CommittedOffsets,
  groupId: string,
  topics: readonly OffsetFetchTopic[] | null,
): readonly FetchedTopic[] {
  if (topics === null) return fetchAll(offsets, groupId);
  return topics.map(({ name, topicId, partitionIndexes }) => ({
    name,
    topicId,
    partitions: partitionIndexes.map((partition) => {
      const committed = offsets.get(groupId, name, partition);
      return toFetchedOffset(partition, isForTopic(committed, topicId) ? committed : undefined);
    }),
  }));
}

/** Replaces the offsets that an open transaction may change with an error, after which consumers retry (X35). */
export function withoutUnstable(
  topics: readonly FetchedTopic[],
  isUnstable: (key: OffsetKey) => boolean,
): readonly FetchedTopic[] {
  return topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((fetched) =>
      isUnstable({ topic: topic.name, partition: fetched.partitionIndex })
        ? { ...toFetchedOffset(fetched.partitionIndex, undefined), errorCode: ErrorCode.UNSTABLE_OFFSET_COMMIT }
        : fetched,
    ),
  }));
}

/** Offsets that were committed for a deleted topic of the same name do not count. */
function isForTopic(committed: OffsetAndMetadata | undefined, topicId: string): boolean {
  if (committed === undefined) return false;
  return committed.topicId === topicId || committed.topicId === ZERO_UUID || topicId === ZERO_UUID;
}

function fetchAll(offsets: CommittedOffsets, groupId: string): readonly FetchedTopic[] {
  const topics = new Map<string, { topicId: string; partitions: FetchedOffset[] }>();
  for (const { topic, partition, committed } of offsets.of(groupId)) {
    const entry = topics.getOrInsertComputed(topic, () => ({ topicId: committed.topicId, partitions: [] }));
    entry.partitions.push(toFetchedOffset(partition, committed));
  }
  return [...topics].map(([name, { topicId, partitions }]) => ({ name, topicId, partitions }));
}

function toFetchedOffset(partitionIndex: number, committed: OffsetAndMetadata | undefined): FetchedOffset {
  return {
    partitionIndex,
    committedOffset: committed?.offset ?? -1,
    committedLeaderEpoch: committed?.leaderEpoch ?? -1,
    metadata: committed?.metadata ?? '',
    errorCode: ErrorCode.NONE,
  };
}
