import type { Admin, OffsetSpec, TopicPartition } from '@seatlog/kafka-client';
import { trimSpaces } from '@seatlog/runtime';
import { OperationError, UsageError } from './failures.ts';

export const partitionName = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

export function byPartition(a: TopicPartition, b: TopicPartition): number {
  return a.topic.localeCompare(b.topic, 'en') || a.partition - b.partition;
}

/** Returns the partitions of `topic` or `topic:0,1,2`. Rejects if one of them does not exist. */
export async function selectPartitions(admin: Admin, selectors: readonly string[]): Promise<TopicPartition[]> {
  const selected = selectors.map(async (selector) => {
    const [, topic, list] =
      /^([^:]+)(?::(\d+(?:,\d+)*))?$/.exec(
        selector
          .split(/([:,])/)
          .map(trimSpaces)
          .join(''),
      ) ?? [];
    if (topic === undefined) throw new UsageError(`invalid topic "${selector}"`, 'use topic or topic:0,1,2');
    const [description] = await admin.describeTopics([topic]);
    const existing = description?.partitions.map(({ partition }) => partition) ?? [];
    return (list?.split(',').map(Number) ?? existing).map((partition) => {
      if (existing.includes(partition)) return { topic, partition };
      throw new OperationError(`topic ${topic} has no partition ${partition}`, `use 0 to ${existing.length - 1}`);
    });
  });
  return (await Promise.all(selected)).flat();
}

/** Returns the topics that match a name or a regular expression. */
export function matchTopics(pattern: string, topics: readonly string[]): readonly string[] {
  // A dot in a valid name is not a wildcard.
  if (/^[\w.-]+$/.test(pattern)) return topics.filter((topic) => topic === pattern);
  try {
    const expression = new RegExp(`^(?:${pattern.replaceAll(',', '|')})$`);
    return topics.filter((topic) => expression.test(topic));
  } catch {
    throw new UsageError(`${pattern} is not a valid regular expression`, "use a name, or a pattern like 'orders-.*'");
  }
}

export type OffsetLookup = (partition: TopicPartition) => number | null;

export function offsetLookup(offsets: readonly (TopicPartition & { readonly offset: number | null })[]): OffsetLookup {
  const byName = new Map(offsets.map((entry) => [partitionName(entry), entry.offset]));
  return (partition) => byName.get(partitionName(partition)) ?? null;
}

export async function listOffsets(
  admin: Admin,
  partitions: readonly TopicPartition[],
  spec: OffsetSpec,
): Promise<OffsetLookup> {
  return offsetLookup(await admin.listOffsets(partitions, spec));
}
