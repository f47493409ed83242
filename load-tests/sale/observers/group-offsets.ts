/** How far a consumer group of a user's own service has read. */
import type { KafkaClient } from '@seatlog/kafka-client';
import { readEndOffsets } from '../../faults/checks/read-to-end.ts';

/** By topic and partition. */
export type Offsets = ReadonlyMap<string, readonly number[]>;

export interface Position {
  readonly topic: string;
  readonly partition: number;
  /** Null if the group has committed nothing in this partition. */
  readonly committed: number | null;
  /** The end of the partition when the sale began. */
  readonly first: number;
  readonly end: number;
}

/** The offset of the next record for the group. A group may skip older records than the sale's, if it joins later. */
export const nextOffsetOf = ({ committed, first }: Position): number => committed ?? first;

export const lagOf = (position: Position): number => Math.max(0, position.end - nextOffsetOf(position));

/** Returns every partition of `topics`, and of the topics in which the group has committed. `ends` caches their ends. */
export async function readPositions(
  client: KafkaClient,
  group: string,
  topics: readonly string[],
  firstOffsets: Offsets,
  ends = new Map<string, readonly number[]>(),
): Promise<Position[]> {
  const commits = (await client.admin().fetchOffsets(group)).filter(({ offset }) => offset !== null);
  const positions: Position[] = [];
  for (const topic of new Set([...topics, ...commits.map((commit) => commit.topic)])) {
    const own = ends.get(topic) ?? (await readEndOffsets(client, topic));
    ends.set(topic, own);
    for (const [partition, end] of own.entries()) {
      const committed = commits.find((one) => one.topic === topic && one.partition === partition)?.offset ?? null;
      positions.push({ topic, partition, committed, first: firstOffsets.get(topic)?.[partition] ?? 0, end });
    }
  }
  return positions;
}
