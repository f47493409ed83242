import { expect, it } from 'vitest';
import type { LoadResult } from '../buyers/generator.ts';
import { hasKeptUp } from './sale-load.ts';

it.each([
  ['PAYMENT_UNDECIDED', 6000, true],
  ['PAYMENT_UNDECIDED', 9000, false],
  ['TIMEOUT', 6000, false],
])('a shop whose buyers gave up with %s, and which sold for %d ms, has kept up: %s', (reason, sellingMs, expected) => {
  const load = {
    ...{ seconds: 6, beganAt: 0, endedAt: 16_000, sellingMs },
    counts: { offered: 60, started: 60, acked: 47, undecided: 13, dropped: 0, refused: {} },
    failures: [{ reason, count: 13, explanation: '' }],
  };
  expect(hasKeptUp(load as unknown as LoadResult)).toBe(expected);
});
