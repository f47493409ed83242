import { describe, expect, it } from 'vitest';
import { detectableDifference, detectionRate, undetectedFailureRate } from './difference.ts';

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

it('predicts the smallest difference that a run finds', () => {
  expect(detectableDifference(0.1, 5)).toBe(0.5);
  expect(detectableDifference(0.01, 2)).toBeNull();
});

it('computes what attempts without a loss cannot rule out', () => {
  expect([5, 10, 30].map((attempts) => Math.round(100 * undetectedFailureRate(attempts)))).toEqual([45, 26, 10]);
});
