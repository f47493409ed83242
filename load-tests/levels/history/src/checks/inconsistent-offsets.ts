import type { Anomaly } from '../anomaly.ts';
import type { Versions } from '../partition-versions.ts';

export function inconsistentOffsets(versions: Versions): readonly Anomaly[] {
  return [...versions.partitions.values()].flatMap(({ name, values, conflicts }) =>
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
