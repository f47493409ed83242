/** Records that one process sends to one partition must have increasing offsets. */
import type { Anomaly } from '../anomaly.ts';
import type { History } from '../history.ts';
import type { Versions } from '../partition-versions.ts';

export function sendOrder(_versions: Versions, history: History): readonly Anomaly[] {
  const found: Anomaly[] = [];
  const last = new Map<string, { readonly value: number; readonly offset: number }>();
  for (const entry of history) {
    if (entry.type !== 'operation' || entry.outcome !== 'ok') continue;
    for (const action of entry.actions) {
      if (action.type !== 'send' || action.offset === null) continue;
      const { partition, value, offset } = action;
      const key = `${entry.process} ${partition}`;
      const previous = last.get(key);
      if (previous !== undefined && offset <= previous.offset) {
        found.push({
          type: 'nonmonotonic-send',
          partition,
          message: `${entry.process} sent ${previous.value} and then ${value} to ${partition}, but their offsets are ${previous.offset} and ${offset}`,
        });
      }
      last.set(key, { value, offset });
    }
  }
  return found;
}
