import { expect, it } from 'vitest';
import { parseRetryAfter, pauseUntilLastTry, pauseWithin, retryDelayMs, withRetries } from './retries.ts';

it('waits for the whole Retry-After, and backs off without one', async () => {
  const responses = [{ retryAfterMs: 25_000 }, { retryAfterMs: null }, { retryAfterMs: 0 }, {}, null];
  const pauses: number[] = [];
  const last = await withRetries(
    async () => responses.shift(),
    (response, attempt) => (response ? retryDelayMs(response, attempt) : null),
    async (ms) => pauses.push(ms) > 0,
  );
  expect([last, pauses]).toEqual([null, [25_000, 500, 1000, 1000]]);
});

it('gives up at once if the moment lies beyond the patience', async () => {
  const pause = pauseWithin(600_000, async () => true);
  expect([await pause(1000), await pause(600_001)]).toEqual([true, false]);
});

it('tries once more at the end of the patience, if the buyer has little of it', async () => {
  const pauses: number[] = [];
  const pause = pauseUntilLastTry(600_000, async (ms) => pauses.push(ms) > 0);
  expect([await pause(1000), await pause(900_000), await pause(1)]).toEqual([true, true, false]);
  expect(pauses).toEqual([1000, expect.toSatisfy((ms) => ms > 0 && ms <= 600_000)]);
});

it.each([
  ['7', 7000],
  [' 7 ', 7000],
  [1.5, 1500],
  ['Thu, 01 Jan 1970 00:00:30 GMT', 20_000],
  ['Thu, 01 Jan 1970 00:00:05 GMT', 0],
  ['-1', null],
  ['', null],
  ['soon 5', null],
  [null, null],
  [undefined, null],
])('reads the Retry-After %j as %j ms', (header, ms) => {
  expect(parseRetryAfter(header, 10_000)).toBe(ms);
});
