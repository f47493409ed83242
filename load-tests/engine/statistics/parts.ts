import { median } from './median.ts';

const MAX_PARTS = 10;

/**
 * Divides the values of a run into successive parts, and returns a figure of each. Their spread is the noise within the run.
 * The first part is left out, because the shop begins cold and without a backlog.
 */
export function partsOf(values: readonly number[], figure: (part: readonly number[]) => number = median): number[] {
  const parts = Map.groupBy(values, (_, index) => Math.floor((MAX_PARTS * index) / values.length));
  return [...parts.values()].slice(1).map((part) => figure(part));
}
