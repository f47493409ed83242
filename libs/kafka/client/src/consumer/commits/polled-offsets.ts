import { notAssigned } from '../consumer-errors.ts';
import type { OffsetToCommit } from '../group/group-offsets.ts';
import { partitionKey } from '../partition-sets.ts';
import type { TopicPartition } from '../types.ts';

interface PolledOffset extends OffsetToCommit {
  /** Aborts when the consumer loses the partition. */
  readonly signal: AbortSignal;
}

/**
 * Offsets after the records that the loop has received and not yet committed, for transactions. The entry of a lost
 * partition stays even if the partition returns, because another member may have processed the same records meanwhile.
 */
export class PolledOffsets {
  readonly #byPartition = new Map<string, PolledOffset>();

  get all(): readonly OffsetToCommit[] {
    return [...this.#byPartition.values()];
  }

  onPolled({ topic, partition, offset, leaderEpoch }: OffsetToCommit, signal: AbortSignal): void {
    const polled = { topic, partition, offset, leaderEpoch, signal };
    const key = partitionKey(polled);
    if (this.#byPartition.get(key)?.signal.aborted !== true) this.#byPartition.set(key, polled);
  }

  onSeek(position: TopicPartition & { readonly offset: number }): void {
    const polled = this.#byPartition.get(partitionKey(position));
    if (polled !== undefined) this.onPolled({ ...polled, offset: position.offset, leaderEpoch: -1 }, polled.signal);
  }

  onCommitted(offsets: readonly OffsetToCommit[]): void {
    for (const committed of offsets) {
      const key = partitionKey(committed);
      if (committed.offset >= (this.#byPartition.get(key)?.offset ?? 0)) this.#byPartition.delete(key);
    }
  }

  /** Throws NOT_ASSIGNED if one of the partitions was lost after its records were polled. */
  assertOwned(partitions: readonly TopicPartition[]): void {
    const lost = partitions.find((partition) => this.#byPartition.get(partitionKey(partition))?.signal.aborted);
    if (lost !== undefined) throw notAssigned(lost);
  }

  clear(): void {
    this.#byPartition.clear();
  }
}
