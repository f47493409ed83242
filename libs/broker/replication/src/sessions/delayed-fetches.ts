/**
 * The delayed fetches of one partition, like Kafka's fetch purgatory. A fetch is checked again only when its partition
 * changes: its upper bound has moved (the log end for followers, the high watermark for consumers), or the partition
 * can no longer be read as before. There is no polling; the only timer is the deadline of the fetch. The quiet
 * partitions of fetch sessions also watch here between two fetches.
 */
import type { DelayedFetchScope } from '../replica-effects.ts';

export interface PartitionWatcher {
  /** Called when the upper bound for this watcher has moved, or a read may have another result. */
  dataAvailable(): void;
  /** Called when the leader, the epoch, the log start offset or the existence of the partition has changed. */
  changed(): void;
}

export class DelayedFetches {
  readonly #logEndWatchers = new Set<PartitionWatcher>();
  readonly #highWatermarkWatchers = new Set<PartitionWatcher>();

  get count(): number {
    return this.#logEndWatchers.size + this.#highWatermarkWatchers.size;
  }

  watchLogEnd(watcher: PartitionWatcher): void {
    this.#logEndWatchers.add(watcher);
  }

  watchHighWatermark(watcher: PartitionWatcher): void {
    this.#highWatermarkWatchers.add(watcher);
  }

  unwatch(watcher: PartitionWatcher): void {
    this.#logEndWatchers.delete(watcher);
    this.#highWatermarkWatchers.delete(watcher);
  }

  wake(scope: DelayedFetchScope): void {
    if (scope === 'log-end') wake(this.#logEndWatchers);
    else if (scope === 'high-watermark') wake(this.#highWatermarkWatchers);
    else for (const watcher of [...this.#logEndWatchers, ...this.#highWatermarkWatchers]) watcher.changed();
  }
}

/**
 * Iterates over a copy: a watcher that completes leaves the set, and its client's next fetch may join the set
 * meanwhile.
 */
function wake(watchers: Set<PartitionWatcher>): void {
  if (watchers.size === 0) return;
  const current = Array.from(watchers);
  for (const watcher of current) watcher.dataAvailable();
}
