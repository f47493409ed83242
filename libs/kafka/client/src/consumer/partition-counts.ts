/**
 * Partition counts of the subscribed topics at the last assignment. Used by the group leader to detect new partitions.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Cluster } from '../cluster/cluster.ts';
import type { TopicPartition } from './types.ts';

/** Errors that mean that the topic does not exist. With any other error the last known count remains valid. */
const MISSING_TOPIC_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.UNKNOWN_TOPIC_ID,
]);
const METADATA_TIMEOUT_MS = 10_000;

export class PartitionCounts {
  readonly #cluster: Cluster;
  #assignedCounts: ReadonlyMap<string, number> = new Map();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /**
   * Fetches and returns the current counts. Topics that do not exist are omitted; creating one later counts as a
   * change.
   */
  async refresh(topics: readonly string[]): Promise<ReadonlyMap<string, number>> {
    const names = [...new Set(topics)];
    const deadline = this.#cluster.settings.ports.clock.monotonic() + METADATA_TIMEOUT_MS;
    for (const name of names) this.#cluster.usableTopic(name);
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
    const state = this.#cluster.metadata.topic(name);
    return state === undefined || MISSING_TOPIC_ERRORS.has(state.errorCode) ? 0 : state.partitions.length;
  }
}
