import { expect, it } from 'vitest';
import { measureClockOffset } from './clock-offset.ts';
import { ManualClock } from './testing/manual-clock.ts';

it.each([
  [0, 0],
  [60_000, 55_000],
  [-60_000, -55_000],
])('does not count the time of a slow request as an offset: %i ms', async (offsetMs, measuredMs) => {
  const clock = new ManualClock();
  const readTime = async (): Promise<number> => {
    clock.advance(10_000);
    return clock.now() - 5000 + offsetMs;
  };
  expect(await measureClockOffset(readTime, clock)).toBe(measuredMs);
});
