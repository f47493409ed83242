/**
 * Partition counts of the subscribed topics at the last assignment. Used by the group leader to detect new partitions.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { TopicPartition } from '../types.ts';

const METADATA_TIMEOUT_MS = 10_000;

export class PartitionCounts {
  readonly #cluster: Cluster;
  #assignedCounts: ReadonlyMap<string, number> = new Map();
  #topics: readonly string[] = [];

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The topics of all members, as of the last refresh. */
  get topics(): readonly string[] {
    return this.#topics;
  }

  /**
   * Fetches and returns the current counts. Topics that do not exist are omitted; creating one later counts as a
   * change.
   */
  async refresh(topics: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const names = [...new Set(topics)];
    const deadline = this.#cluster.settings.ports.clock.monotonic() + METADATA_TIMEOUT_MS;
    this.#topics = names;
    for (const name of names) this.#cluster.trackTopic(name);
    await this.#cluster.refresh({ deadline });
    const counts = new Map<string, number>();
    for (const name of names) {
      const count = this.#countOf(name);
      if (count > 0) counts.set(name, count);
    }
    this.#assignedCounts = new Map(names.map((name) => [name, counts.get(name) ?? 0]));
    return counts;
  }

  /** Takes the counts from the assignment of an earlier leader. `assigned` has the partitions of all members. */
  async adopt(topics: readonly string[], assigned: readonly TopicPartition[]): Promise<void> {
    const byTopic = Map.groupBy(assigned, ({ topic }) => topic);
    const names = [...topics, ...byTopic.keys()];
    await this.refresh(names);
    this.#assignedCounts = new Map(names.map((name) => [name, byTopic.get(name)?.length ?? 0]));
  }

  /** Returns whether the metadata differs from the counts at the last assignment. */
  hasChanged(): boolean {
    for (const [name, count] of this.#assignedCounts) if (this.#countOf(name) !== count) return true;
    return false;
  }

  #countOf(name: string): number {
    const { metadata } = this.#cluster;
    return metadata.exists(name) ? (metadata.topic(name)?.partitions.length ?? 0) : 0;
  }
}
