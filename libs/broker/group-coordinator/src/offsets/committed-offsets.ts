import type { OffsetAndMetadata, OffsetKey } from './offset-and-metadata.ts';

type PartitionOffsets = Map<number, OffsetAndMetadata>;
type TopicOffsets = Map<string, PartitionOffsets>;

export interface OffsetEntry extends OffsetKey {
  readonly committed: OffsetAndMetadata;
}

export class CommittedOffsets {
  readonly #groups = new Map<string, TopicOffsets>();

  groupIds(): Iterable<string> {
    return this.#groups.keys();
  }

  get(groupId: string, topic: string, partition: number): OffsetAndMetadata | undefined {
    return this.#groups.get(groupId)?.get(topic)?.get(partition);
  }

  put(groupId: string, topic: string, partition: number, committed: OffsetAndMetadata): void {
    const topics = this.#groups.getOrInsertComputed(groupId, () => new Map());
    const partitions = topics.getOrInsertComputed(topic, () => new Map());
    partitions.set(partition, committed);
  }

  remove(groupId: string, topic: string, partition: number): void {
    const topics = this.#groups.get(groupId);
    const partitions = topics?.get(topic);
    if (topics === undefined || partitions === undefined) return;
    partitions.delete(partition);
    if (partitions.size === 0) topics.delete(topic);
    if (topics.size === 0) this.#groups.delete(groupId);
  }

  hasOffsets(groupId: string): boolean {
    return this.#groups.has(groupId);
  }

  *of(groupId: string): Generator<OffsetEntry> {
    for (const [topic, partitions] of this.#groups.get(groupId) ?? []) {
      for (const [partition, committed] of partitions) yield { topic, partition, committed };
    }
  }
}
