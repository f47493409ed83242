import type { Anomaly } from '../anomaly.ts';
import type { RecordPosition, PartitionVersions, Versions } from '../partition-versions.ts';

export function duplicates(versions: Versions): readonly Anomaly[] {
  const firstPositions = new Map<number, RecordPosition>();
  const duplicated = new Map<number, RecordPosition[]>();
  for (const partition of versions.partitions.values()) {
    for (const [offset, value] of reportedValues(partition)) {
      const position = { partition: partition.name, offset };
      const first = firstPositions.get(value);
      if (first === undefined) firstPositions.set(value, position);
      else duplicated.set(value, [...(duplicated.get(value) ?? [first]), position]);
    }
  }
  return [...duplicated].map(([value, all]) => ({
    type: 'duplicate',
    partition: all[0]?.partition ?? null,
    message: `${value} is at ${all.map(({ partition, offset }) => `${partition}@${offset}`).join(' and ')}`,
  }));
}

function* reportedValues({ values, conflicts }: PartitionVersions): Generator<readonly [number, number]> {
  for (const [offset, value] of values.entries()) if (value !== undefined) yield [offset, value];
  for (const [offset, others] of conflicts) for (const value of others) yield [offset, value];
}
