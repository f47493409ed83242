import { type Anomaly, type Operation, type PartitionName, polledValues } from '../history.ts';
import type { Versions } from '../partition-versions.ts';

/** Finds transactions of which only some records were read, whatever outcome their producer saw. */
export function tornTransactions(versions: Versions): readonly Anomaly[] {
  return versions.operations.flatMap((entry): Anomaly[] => {
    if (entry.actions.length < 2 || !hasVisibleOutput(versions, entry)) return [];
    const missing = sendsOf(entry).find(({ value }) => !versions.polled.has(value));
    if (missing === undefined) return [];
    const message = `a transaction of ${entry.process} was read without its value ${missing.value}`;
    return [{ type: 'torn-transaction', partition: missing.partition, message }];
  });
}

/** Each input below the committed offset must have the output of exactly one transaction, and the others of none. */
export function offsetsApart(
  versions: Versions,
  committedOffsets: ReadonlyMap<PartitionName, number>,
): readonly Anomaly[] {
  if (committedOffsets.size === 0) return [];
  const outputs = new Map<number, number>();
  for (const entry of versions.operations) {
    if (!hasVisibleOutput(versions, entry)) continue;
    for (const value of polledValues(entry)) outputs.set(value, (outputs.get(value) ?? 0) + 1);
  }
  return [...committedOffsets].flatMap(([partition, committed]) =>
    versions.of(partition).values.flatMap((value, offset): Anomaly[] => {
      const count = outputs.get(value) ?? 0;
      if (count === (offset < committed ? 1 : 0)) return [];
      const message = `offset ${offset} of ${partition} has ${count} outputs, and the committed offset is ${committed}`;
      return [{ type: 'offsets-apart', partition, message }];
    }),
  );
}

function sendsOf({ actions }: Operation) {
  return actions.filter((action) => action.type === 'send');
}

function hasVisibleOutput(versions: Versions, operation: Operation): boolean {
  return sendsOf(operation).some(({ value }) => versions.polled.has(value));
}
