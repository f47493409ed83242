/** Decides whether a cell differs from the baseline by more than the noise. */
import { SeededRandom } from '@seatlog/runtime/testing';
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

/** Draws from the standard normal distribution, by the Box-Muller transform. */
export function normal(random: SeededRandom): number {
  return Math.sqrt(-2 * Math.log(1 - random.fraction())) * Math.cos(2 * Math.PI * random.fraction());
}

/**
 * Simulates runs, and returns the share in which a cell is called higher or lower. `difference` is the true one, and
 * `noise` the standard deviation of an attempt, both as fractions.
 */
export function detectionRate(difference: number, noise: number, rounds: number, runs = 1000): number {
  const random = new SeededRandom(1);
  const measure = () => Math.exp(noise * normal(random));
  let detected = 0;
  for (let run = 0; run < runs; run += 1) {
    const twins = Array.from({ length: rounds }, () => [measure(), measure()] as const);
    const ratios = twins.map((pair) => ((1 + difference) * measure()) / median(pair));
    const twinNoise = Math.max(...twins.map(([first, second]) => distanceFromOne(second / first)));
    if (classifyRatios(medianAndRange(ratios), twinNoise) !== 'no difference shown') detected += 1;
  }
  return detected / runs;
}

const DIFFERENCES = [0.02, 0.05, 0.1, 0.15, 0.2, 0.25, 0.3, 0.4, 0.5, 0.75, 1, 1.5, 2, 3, 5, 10];

/** Returns the smallest difference that nine of ten runs find, as a fraction; null if they find none. */
export function detectableDifference(noise: number, rounds: number): number | null {
  if (rounds < MIN_ROUNDS) return null;
  return DIFFERENCES.find((difference) => detectionRate(difference, noise, rounds) >= 0.9) ?? null;
}

/** Returns the highest probability of a failure that this many attempts without one do not rule out at 95 %. */
export function undetectedFailureRate(cleanAttempts: number): number {
  return 1 - 0.05 ** (1 / cleanAttempts);
}
