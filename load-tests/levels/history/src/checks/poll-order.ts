/**
 * Consumers must read the records of a partition in order and without gaps, within a poll and across polls. A seek or
 * a rebalance resets the position.
 */
import type { Anomaly } from '../anomaly.ts';
import type { History, PartitionName } from '../history.ts';
import type { Versions } from '../partition-versions.ts';

export function pollOrder(versions: Versions, history: History): readonly Anomaly[] {
  const found: Anomaly[] = [];
  const positions = new Positions();
  for (const entry of history) {
    if (entry.type === 'repositioning') {
      positions.clear(entry.process, entry.partitions);
      continue;
    }
    for (const action of entry.actions) {
      if (action.type !== 'poll') continue;
      const { partition } = action;
      for (const [offset] of action.records) {
        const last = positions.get(entry.process, partition);
        positions.set(entry.process, partition, offset);
        if (last === undefined) continue;
        const description = `${entry.process} read offset ${offset} of ${partition} after ${last}`;
        if (offset <= last) {
          found.push({ type: 'nonmonotonic-poll', partition, message: description });
          continue;
        }
        const next = versions.of(partition).nextAfter(last);
        if (next >= 0 && next < offset) {
          found.push({ type: 'poll-skip', partition, message: `${description}, skipping ${next}` });
        }
      }
    }
  }
  return found;
}

class Positions {
  readonly #byProcess = new Map<string, Map<PartitionName, number>>();

  get(process: string, partition: PartitionName): number | undefined {
    return this.#byProcess.get(process)?.get(partition);
  }

  set(process: string, partition: PartitionName, offset: number): void {
    const offsets = this.#byProcess.get(process);
    if (offsets === undefined) this.#byProcess.set(process, new Map([[partition, offset]]));
    else offsets.set(partition, offset);
  }

  clear(process: string, partitions: readonly PartitionName[] | null): void {
    if (partitions === null) this.#byProcess.delete(process);
    else for (const partition of partitions) this.#byProcess.get(process)?.delete(partition);
  }
}
