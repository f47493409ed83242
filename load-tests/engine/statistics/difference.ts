/** Decides whether a cell differs from the baseline by more than the noise. */
import type { Figure, Word } from './cell.ts';
import { median } from './median.ts';

export const MIN_ROUNDS = 3;

/** Returns by how much the larger of two positive values exceeds the smaller one: 0.25 for the ratios 1.25 and 0.8. */
export function distanceFromOne(ratio: number): number {
  return Math.max(ratio, 1 / ratio) - 1;
}

/** A cell must differ in every round. `noise` is the largest distance between the baseline and its twin. */
export function classifyRatios([middle, low, high]: NonNullable<Figure['toBaseline']>, noise: number): Word {
  if (distanceFromOne(middle) > noise) {
    if (low > 1) return 'higher';
    if (high < 1) return 'lower';
  }
  return 'no difference shown';
}

/** The range of five attempts contains the true median in 94 % of all cases. */
export function medianAndRange(values: readonly number[]): readonly [median: number, low: number, high: number] {
  return [median(values), Math.min(...values), Math.max(...values)];
}

/** Returns the highest probability of a failure that this many attempts without one do not rule out at 95 %. */
export function undetectedFailureRate(cleanAttempts: number): number {
  return 1 - 0.05 ** (1 / cleanAttempts);
}
