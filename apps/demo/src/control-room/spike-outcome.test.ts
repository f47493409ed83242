import { expect, it } from 'vitest';
import { withSaturation } from './spike-outcome.ts';

it.each([
  [[0.95, 0.99, 0.5, 0.5], 'Passed. The cores of this machine were saturated, which slows every process down.'],
  [[1, 0.5, 0.5, 0.5, 0.5], 'Passed.'],
  [[], 'Passed.'],
])('L11: the result of a spike with the busy shares %j is: %s', (busyShares, text) => {
  expect(withSaturation('Passed.', busyShares)).toBe(text);
});
