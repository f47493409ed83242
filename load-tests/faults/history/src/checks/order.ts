import type { Anomaly, History, PartitionName } from '../history.ts';
import type { Versions } from '../partition-versions.ts';

/**
 * Consumers must read the records of a partition in order and without gaps, within a poll and across polls. A seek or
 * a rebalance resets the position.
 */
export function pollOrder(versions: Versions, history: History): readonly Anomaly[] {
  const found: Anomaly[] = [];
  const byProcess = new Map<string, Map<PartitionName, number>>();
  for (const entry of history) {
    const positions = byProcess.getOrInsertComputed(entry.process, () => new Map<PartitionName, number>());
    if (entry.type === 'repositioning') {
      for (const partition of entry.partitions ?? positions.keys()) positions.delete(partition);
      continue;
    }
    for (const action of entry.actions) {
      if (action.type !== 'poll') continue;
      const { partition } = action;
      for (const [offset] of action.records) {
        const last = positions.get(partition);
        positions.set(partition, offset);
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

/** Records that one process sends to one partition must have increasing offsets. */
export function sendOrder({ sends }: Versions): readonly Anomaly[] {
  const found: Anomaly[] = [];
  const last = new Map<string, { readonly value: number; readonly offset: number }>();
  for (const [value, { operation, partition, offset }] of sends) {
    if (offset === null) continue;
    const key = `${operation.process} ${partition}`;
    const previous = last.get(key);
    if (previous !== undefined && offset <= previous.offset) {
      found.push({
        type: 'nonmonotonic-send',
        partition,
        message: `${operation.process} sent ${previous.value} and then ${value} to ${partition}, but their offsets are ${previous.offset} and ${offset}`,
      });
    }
    last.set(key, { value, offset });
  }
  return found;
}
