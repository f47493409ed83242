import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { normal } from '../testing/synthetic-run.ts';
import { classifyRatios, distanceFromOne, medianAndRange, undetectedFailureRate } from './difference.ts';
import { median } from './median.ts';

/**
 * Simulates runs, and returns the share in which a cell is called higher or lower. `difference` is the true one, and
 * `noise` the standard deviation of an attempt, both as fractions.
 */
function detectionRate(difference: number, noise: number, rounds: number, runs: number): number {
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

describe('the rule for differences, with 5 rounds', () => {
  it('calls equal cells different in under 1 of 200 runs', () => {
    expect(detectionRate(0, 0.05, 5, 20_000)).toBeLessThan(1 / 200);
  });

  it.each([
    { difference: 0.2, noise: 0.05, rate: 0.9 },
    { difference: 0.3, noise: 0.05, rate: 0.99 },
    { difference: 0.5, noise: 0.1, rate: 0.96 },
  ])('finds a difference of $difference at a noise of $noise in $rate of the runs', ({ difference, noise, rate }) => {
    expect(Math.abs(detectionRate(difference, noise, 5, 5000) - rate)).toBeLessThan(0.02);
  });
});

it('computes what attempts without a loss cannot rule out', () => {
  expect([5, 10, 30].map((attempts) => Math.round(100 * undetectedFailureRate(attempts)))).toEqual([45, 26, 10]);
});
