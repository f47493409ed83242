import type { TopicImage } from '@seatlog/metadata-quorum';

/**
 * Selects a partition with Java's `Arrays.hashCode` of a batch's first key, or round-robin without a key (H2). Kafka's
 * clients use another hash function, so a key that is written through both ports can end up in two partitions.
 */
export class ClassicPartitioner {
  /** An entry disappears when the metadata of its topic changes. */
  readonly #nextPartitions = new WeakMap<TopicImage, number>();

  partitionFor(topic: TopicImage, key: Uint8Array | null): number {
    const count = topic.partitions.length;
    if (key === null) {
      const partition = this.#nextPartitions.get(topic) ?? 0;
      this.#nextPartitions.set(topic, (partition + 1) % count);
      return partition;
    }
    const signedBytes = new Int8Array(key.buffer, key.byteOffset, key.length);
    const hash = signedBytes.reduce((sum, byte) => (31 * sum + byte) | 0, 1);
    return ((hash % count) + count) % count;
  }
}
