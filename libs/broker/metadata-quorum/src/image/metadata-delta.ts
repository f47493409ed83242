/**
 * Difference between two metadata images, which a broker applies when it moves from one to the other.
 *
 * A topic that was deleted and recreated with the same name has a new id, so it is in `deletedTopics`, and its new
 * partitions are in `partitions`.
 */
import type { MetadataImage, PartitionImage, TopicImage } from './metadata-image.ts';
import { configResource } from './metadata-image.ts';

export interface PartitionDelta {
  readonly topic: TopicImage;
  readonly before: PartitionImage | undefined;
  readonly after: PartitionImage;
}

export interface ChangedConfig {
  readonly resourceType: number;
  readonly resourceName: string;
}

export interface MetadataDelta {
  readonly deletedTopics: readonly TopicImage[];
  /** All changed partitions, including those of created topics but not those of deleted topics. */
  readonly partitions: readonly PartitionDelta[];
  readonly configs: readonly ChangedConfig[];
}

export function computeDelta(before: MetadataImage, after: MetadataImage): MetadataDelta {
  const deletedTopics: TopicImage[] = [];
  const partitions: PartitionDelta[] = [];
  if (before.topics !== after.topics) {
    for (const topic of before.topics.values()) {
      if (after.topics.get(topic.name)?.id !== topic.id) deletedTopics.push(topic);
    }
    for (const topic of after.topics.values()) {
      const previous = before.topics.get(topic.name);
      if (previous === topic) continue;
      const same = previous?.id === topic.id ? previous : undefined;
      for (const partition of topic.partitions) {
        const old = same?.partitions[partition.index];
        if (old !== partition) partitions.push({ topic, before: old, after: partition });
      }
    }
  }
  return {
    deletedTopics,
    partitions,
    configs: changedKeys(before.configs, after.configs).map(configResource),
  };
}

function changedKeys<Key, Value>(before: ReadonlyMap<Key, Value>, after: ReadonlyMap<Key, Value>): readonly Key[] {
  if (before === after) return [];
  const changed: Key[] = [];
  for (const [key, value] of after) if (before.get(key) !== value) changed.push(key);
  for (const key of before.keys()) if (!after.has(key)) changed.push(key);
  return changed;
}
