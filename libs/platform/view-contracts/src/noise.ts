/**
 * Decides whether two series of measurements differ by more than their noise (Welch's t-test). The reports of load tests
 * and the control room share it, so it runs in browsers too and imports nothing.
 */

/** A difference exceeds the noise if it is this many standard errors. */
const MIN_T = 3;

export interface Spread {
  readonly count: number;
  readonly variance: number;
}

/** `minShare` is the smallest standard deviation to assume, as a share of the mean, for series too short to measure it. */
export function spreadOf(values: readonly number[], minShare = 0): Spread {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const measured = values.reduce((sum, value) => sum + (value - mean) ** 2, 0) / Math.max(1, values.length - 1);
  return { count: values.length, variance: Math.max(measured, (minShare * mean) ** 2) };
}

export function exceedsNoise(difference: number, one: Spread, other: Spread): boolean {
  return Math.abs(difference) > MIN_T * Math.sqrt(one.variance / one.count + other.variance / other.count);
}

/** Returns the length of both series at which the difference would exceed the noise. */
export function countToExceedNoise(difference: number, one: Spread, other: Spread): number {
  return Math.ceil((MIN_T ** 2 * (one.variance + other.variance)) / difference ** 2);
}
