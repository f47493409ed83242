/** Requests list their partitions by topic. The topics are in the order of their first partitions. */
import type { TopicPartition } from './consumer/types.ts';

export interface TopicPartitions {
  readonly topic: string;
  readonly partitions: readonly number[];
}

/** `toEntry` returns what the request contains for one partition. */
export function groupByTopic<Partition extends TopicPartition, Entry>(
  partitions: readonly Partition[],
  toEntry: (partition: Partition) => Entry,
): { name: string; partitions: Entry[] }[] {
  const byTopic = Map.groupBy(partitions, ({ topic }) => topic);
  return Array.from(byTopic, ([name, list]) => ({ name, partitions: list.map(toEntry) }));
}

/** Like `groupByTopic`, for the messages that call the name `topic` and list only the numbers of the partitions. */
export function partitionsByTopic(all: readonly TopicPartition[]): TopicPartitions[] {
  return groupByTopic(all, ({ partition }) => partition).map(({ name, partitions }) => ({ topic: name, partitions }));
}
