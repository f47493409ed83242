import type { Anomaly } from '../anomaly.ts';
import type { Versions } from '../partition-versions.ts';

export function lostWrites(versions: Versions): readonly Anomaly[] {
  const found: Anomaly[] = [];
  for (const [value, { operation, partition, offset }] of versions.sends) {
    if (operation.outcome !== 'ok' || versions.polled.has(value)) continue;
    const { highestPolled } = versions.of(partition);
    const isPassed = offset !== null && offset < highestPolled;
    const where = offset === null ? 'without an offset' : `at offset ${offset}`;
    found.push({
      type: isPassed ? 'lost-write' : 'unseen',
      partition,
      message: `${operation.process} got an acknowledgement for ${value} ${where}, but it was never read; ${partition} was read up to ${highestPolled}`,
    });
  }
  return found;
}
