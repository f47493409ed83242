import type { TopicPartition } from './types.ts';

export function partitionKey({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}

const keysByList = new WeakMap<readonly TopicPartition[], ReadonlySet<string>>();

/** Indexes the list at its first use, because every commit searches the assignment. The list must not change. */
export function includesPartition(list: readonly TopicPartition[], partition: TopicPartition): boolean {
  const keys = keysByList.getOrInsertComputed(list, () => new Set(list.map(partitionKey)));
  return keys.has(partitionKey(partition));
}

export function difference(
  from: readonly TopicPartition[],
  without: readonly TopicPartition[],
): readonly TopicPartition[] {
  const taken = new Set(without.map(partitionKey));
  return from.filter((partition) => !taken.has(partitionKey(partition)));
}
