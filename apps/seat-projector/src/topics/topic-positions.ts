import type { TopicPartition, TopicPartitionOffset } from '@seatlog/kafka-client';
import type { HallProgress } from '@seatlog/contracts';

export interface PartitionRange extends TopicPartition {
  /** Offset of the first record to read. */
  readonly start: number;
  /** End of the partition when reading began. */
  readonly end: number;
}

/** How far each partition has been read. */
export class TopicPositions {
  /** `committed` is null until this reader has committed, because the group may have any offset of an earlier reader. */
  readonly #positions: Map<string, { readonly range: PartitionRange; offset: number; committed: number | null }>;

  constructor(ranges: readonly PartitionRange[]) {
    this.#positions = new Map(ranges.map((range) => [keyOf(range), { range, offset: range.start, committed: null }]));
  }

  /** Adds the partitions that are new, and returns them. They are read from their start. */
  addNew(partitions: readonly TopicPartition[]): readonly TopicPartition[] {
    const added = partitions.filter((partition) => !this.#positions.has(keyOf(partition)));
    for (const partition of added) {
      this.#positions.set(keyOf(partition), { range: { ...partition, start: 0, end: 0 }, offset: 0, committed: null });
    }
    return added;
  }

  /** Makes `uncommitted` return all offsets again. */
  forgetCommits(): void {
    for (const position of this.#positions.values()) position.committed = null;
  }

  /** `offset` is that of the next record to read. */
  advance(partition: TopicPartition, offset: number): void {
    const position = this.#positions.get(keyOf(partition));
    if (position !== undefined) position.offset = offset;
  }

  /** The ends of the partitions when reading began. */
  get ends(): readonly TopicPartitionOffset[] {
    return [...this.#positions.values()].map(({ range: { topic, partition, end } }) => ({
      topic,
      partition,
      offset: end,
    }));
  }

  /** Counts only the records that existed when reading began. */
  get progress(): HallProgress {
    let read = 0;
    let of = 0;
    for (const { range, offset } of this.#positions.values()) {
      read += Math.min(offset, range.end) - range.start;
      of += range.end - range.start;
    }
    return { read, of };
  }

  /** Includes partitions without new records, because reading may have begun after the offset of the last process. */
  get uncommitted(): readonly TopicPartitionOffset[] {
    return [...this.#positions.values()]
      .filter(({ offset, committed }) => offset !== committed)
      .map(({ range: { topic, partition }, offset }) => ({ topic, partition, offset }));
  }

  markCommitted(offsets: readonly TopicPartitionOffset[]): void {
    for (const committed of offsets) {
      const position = this.#positions.get(keyOf(committed));
      if (position !== undefined) position.committed = committed.offset;
    }
  }
}

function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
