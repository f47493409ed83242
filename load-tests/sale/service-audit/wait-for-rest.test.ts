import { expect, it } from 'vitest';
import type { Findings } from './check.ts';
import { type Rest, waitForRest } from './wait-for-rest.ts';

async function secondsOf(findingsAt: (second: number) => Findings, earlier?: Rest) {
  let now = 0;
  const options = { settleMs: 30_000, signal: new AbortController().signal, clock: { monotonic: () => now }, earlier };
  const rest = await waitForRest([() => findingsAt(now / 1000)], options, async (ms) => void (now += ms));
  return { seconds: now / 1000, rest };
}

it.each<[string, (second: number) => Findings, number]>([
  ['no work', () => ({}), 0],
  ['work that does not move', () => ({ open: ['a'] }), 30],
  ['work that moves', (second) => ({ open: second < 20 ? ['a', 'b'] : ['b'] }), 50],
  ['work that only grows', (second) => ({ open: second < 20 ? ['a'] : ['a', 'b'] }), 30],
  ['the session of a killed consumer', (second) => (second < 45 ? { open: ['a'], mayRecover: true } : {}), 45],
  ['a consumer that never comes back', () => ({ open: ['a'], mayRecover: true }), 60],
])('L29 waits as long as it is of use for %s', async (_, findingsAt, seconds) => {
  expect((await secondsOf(findingsAt)).seconds).toBe(seconds);
});

it('L29 waits a second time only for new work', async () => {
  const { rest } = await secondsOf(() => ({ open: ['a'] }));
  expect((await secondsOf((second) => ({ open: second < 5 ? ['a', 'b'] : ['a'] }), rest)).seconds).toBe(5);
});
