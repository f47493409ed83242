/**
 * The values at each offset of each partition, as acknowledged to producers and read by consumers. Offsets and values
 * are dense, so they index arrays.
 */
import type { HistoryEntry, History, Operation, PartitionName } from './history.ts';

export interface RecordPosition {
  readonly partition: PartitionName;
  readonly offset: number;
}

export class PartitionVersions {
  readonly name: PartitionName;
  /** First value reported for each offset. Sparse. */
  readonly values: number[] = [];
  /** Further values reported for an offset that already has one. */
  readonly conflicts = new Map<number, Set<number>>();
  highestPolled = -1;

  constructor(name: PartitionName) {
    this.name = name;
  }

  add(offset: number, value: number): void {
    const known = this.values[offset];
    if (known === undefined) this.values[offset] = value;
    else if (known !== value) {
      const others = this.conflicts.get(offset);
      if (others === undefined) this.conflicts.set(offset, new Set([value]));
      else others.add(value);
    }
  }

  nextAfter(offset: number): number {
    for (let next = offset + 1; next < this.values.length; next += 1) {
      if (this.values[next] !== undefined) return next;
    }
    return -1;
  }
}

export interface SentValue {
  readonly operation: Operation;
  readonly partition: PartitionName;
  readonly offset: number | null;
}

export class Versions {
  readonly partitions = new Map<PartitionName, PartitionVersions>();
  readonly sends = new Map<number, SentValue>();
  readonly polled = new Set<number>();

  constructor(history: History) {
    for (const entry of history) this.#addEntry(entry);
  }

  of(partition: PartitionName): PartitionVersions {
    const known = this.partitions.get(partition);
    if (known !== undefined) return known;
    const created = new PartitionVersions(partition);
    this.partitions.set(partition, created);
    return created;
  }

  #addEntry(entry: HistoryEntry): void {
    if (entry.type !== 'operation') return;
    for (const action of entry.actions) {
      const versions = this.of(action.partition);
      if (action.type === 'send') {
        const { value, partition } = action;
        const offset = entry.outcome === 'ok' ? action.offset : null;
        this.sends.set(value, { operation: entry, partition, offset });
        if (offset !== null) versions.add(offset, value);
        continue;
      }
      for (const [offset, value] of action.records) {
        versions.add(offset, value);
        this.polled.add(value);
        if (offset > versions.highestPolled) versions.highestPolled = offset;
      }
    }
  }
}
