/**
 * The values at each offset of each partition, as acknowledged to producers and read by consumers. Offsets and values
 * are dense, so they index arrays.
 */
import type { History, Operation, PartitionName } from './history.ts';

export class PartitionVersions {
  /** First value reported for each offset. Sparse. */
  readonly values: number[] = [];
  /** Further values reported for an offset that already has one. */
  readonly conflicts = new Map<number, Set<number>>();
  highestPolled = -1;

  add(offset: number, value: number): void {
    const known = this.values[offset];
    if (known === undefined) this.values[offset] = value;
    else if (known !== value) this.conflicts.getOrInsertComputed(offset, () => new Set()).add(value);
  }

  nextAfter(offset: number): number {
    for (let next = offset + 1; next < this.values.length; next += 1) {
      if (this.values[next] !== undefined) return next;
    }
    return -1;
  }
}

export interface Occurrence {
  readonly operation: Operation;
  readonly partition: PartitionName;
  readonly offset: number | null;
}

export class Versions {
  readonly partitions = new Map<PartitionName, PartitionVersions>();
  readonly sends = new Map<number, Occurrence>();
  /** The last read of each value. */
  readonly polled = new Map<number, Occurrence>();
  readonly operations: readonly Operation[];

  constructor(history: History) {
    this.operations = history.filter((entry) => entry.type === 'operation');
    for (const operation of this.operations) this.#addEntry(operation);
  }

  of(partition: PartitionName): PartitionVersions {
    return this.partitions.getOrInsertComputed(partition, () => new PartitionVersions());
  }

  #addEntry(entry: Operation): void {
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
        this.polled.set(value, { operation: entry, partition: action.partition, offset });
        if (offset > versions.highestPolled) versions.highestPolled = offset;
      }
    }
  }
}
