/**
 * Decides whether a position that a leader has called out of range must be reset.
 *
 * A committed offset can come from a newer leader than the one that this client knows. An isolated former leader lacks
 * those records and knows nothing of its successor, so every broker is asked. If none knows a successor, the topic was
 * recreated or has lost data. A broker that does not respond is asked again, until the request timeout has passed.
 */
import { backOff } from '../../backoff.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { PartitionReader } from './partition-reader.ts';

export interface OutOfRangeListener {
  onOutOfRange(reader: PartitionReader): void;
  /** A partition can be fetched again, from its newer leader. */
  onLeaderFound(): void;
}

export class OutOfRangeCheck {
  readonly #cluster: Cluster;
  readonly #listener: OutOfRangeListener;
  readonly #waiting = new Set<PartitionReader>();
  #isRunning = false;

  constructor(cluster: Cluster, listener: OutOfRangeListener) {
    this.#cluster = cluster;
    this.#listener = listener;
  }

  add(reader: PartitionReader): void {
    const epoch = this.#cluster.metadata.leaderEpochOf(reader.topic, reader.partition);
    if (epoch < 0 || epoch >= reader.fetchedEpoch) return this.#listener.onOutOfRange(reader);
    reader.aheadOfLeaderSince = this.#cluster.settings.ports.clock.monotonic();
    this.#waiting.add(reader);
    if (!this.#isRunning) void this.#run();
  }

  remove(reader: PartitionReader): void {
    this.#waiting.delete(reader);
  }

  clear(): void {
    this.#waiting.clear();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    for (let round = 1; this.#waiting.size > 0; round++) {
      const readers = [...this.#waiting];
      const topics = new Set(readers.map(({ topic }) => topic));
      const haveAllResponded = await this.#cluster.findNewerLeaders([...topics]);
      for (const reader of readers) if (this.#waiting.delete(reader)) this.#decide(reader, haveAllResponded);
      if (this.#waiting.size > 0) await backOff(this.#cluster.settings, round, { deadline: Infinity });
    }
    this.#isRunning = false;
  }

  #decide(reader: PartitionReader, haveAllResponded: boolean): void {
    // A seek has replaced the position in the meantime.
    if (reader.aheadOfLeaderSince === null) return;
    const { ports, requestTimeoutMs } = this.#cluster.settings;
    if (this.#cluster.metadata.leaderEpochOf(reader.topic, reader.partition) >= reader.fetchedEpoch) {
      reader.aheadOfLeaderSince = null;
      this.#listener.onLeaderFound();
    } else if (haveAllResponded || ports.clock.monotonic() - reader.aheadOfLeaderSince >= requestTimeoutMs) {
      this.#listener.onOutOfRange(reader);
    } else this.#waiting.add(reader);
  }
}
