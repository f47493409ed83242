/** Each acknowledged value must be read at exactly one offset of its own, and no failed one at any. */
import type { Anomaly } from '../history.ts';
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

export function inconsistentOffsets(versions: Versions): readonly Anomaly[] {
  return [...versions.partitions].flatMap(([name, { values, conflicts }]) =>
    [...conflicts].map(([offset, otherValues]): Anomaly => {
      const all = [values[offset], ...otherValues].join(', ');
      return {
        type: 'inconsistent-offsets',
        partition: name,
        message: `offset ${offset} of ${name} was reported with several values: ${all}`,
      };
    }),
  );
}

export function duplicates({ partitions }: Versions): readonly Anomaly[] {
  const reports = [...partitions].flatMap(([partition, { values, conflicts }]) =>
    values.flatMap((first, offset) =>
      [first, ...(conflicts.get(offset) ?? [])].map((value) => ({ partition, offset, value })),
    ),
  );
  const repeated = [...Map.groupBy(reports, ({ value }) => value)].filter(([, all]) => all.length > 1);
  return repeated.map(([value, all]) => ({
    type: 'duplicate',
    partition: all[0]?.partition ?? null,
    message: `${value} is at ${all.map(({ partition, offset }) => `${partition}@${offset}`).join(' and ')}`,
  }));
}

export function invalidReads({ polled, sends }: Versions): readonly Anomaly[] {
  return [...polled].flatMap(([value, { operation, partition, offset }]): Anomaly[] => {
    const sender = sends.get(value)?.operation;
    if (sender !== undefined && sender.outcome !== 'failed') return [];
    const reason = sender === undefined ? 'which was never sent' : `whose send by ${sender.process} failed`;
    const message = `${operation.process} read ${value} at offset ${offset} of ${partition}, ${reason}`;
    return [{ type: sender === undefined ? 'unsent-read' : 'aborted-read', partition, message }];
  });
}
