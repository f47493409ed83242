import type { Anomaly } from '../anomaly.ts';
import type { History } from '../history.ts';
import type { Versions } from '../partition-versions.ts';

export function invalidReads(versions: Versions, history: History): readonly Anomaly[] {
  const found = new Map<number, Anomaly>();
  for (const entry of history) {
    if (entry.type !== 'operation') continue;
    for (const action of entry.actions) {
      if (action.type !== 'poll') continue;
      for (const [offset, value] of action.records) {
        const sent = versions.sends.get(value);
        if (sent !== undefined && sent.operation.outcome !== 'failed') continue;
        const reason = sent === undefined ? 'which was never sent' : `whose send by ${sent.operation.process} failed`;
        found.set(value, {
          type: sent === undefined ? 'unsent-read' : 'aborted-read',
          partition: action.partition,
          message: `${entry.process} read ${value} at offset ${offset} of ${action.partition}, ${reason}`,
        });
      }
    }
  }
  return [...found.values()];
}
