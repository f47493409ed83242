import { expect, it } from 'vitest';
import { StatusPolls } from './status-polls.ts';

/** Returns the times of all polls while the workers confirm none of the orders. */
function pollsOf(orders: number): number[] {
  const [polls, due, times] = [new StatusPolls(), new Map([[0, orders]]), [] as number[]];
  for (let now = 0; now < 120_000; now += 1) {
    for (let left = due.get(now) ?? 0; left > 0; left -= 1) {
      const next = now + polls.nextPollMs(now, now);
      due.set(next, (due.get(next) ?? 0) + 1);
      times.push(now);
    }
  }
  return times;
}

it('Q10: lets a single buyer poll promptly', () => {
  expect(pollsOf(1).slice(0, 6)).toEqual([0, 40, 120, 280, 530, 780]);
});

it('Q10: polls a slow order less often, but at least every two seconds', () => {
  const pauses = [1000, 4000, 8000, 60_000].map((ageMs) => new StatusPolls().nextPollMs(ageMs, 0));
  expect(pauses).toEqual([250, 1000, 2000, 2000]);
});

it.each([500, 5000])('Q10: keeps the polls for %i pending orders within the budget', (orders) => {
  expect(pollsOf(orders).filter((at) => at >= 60_000).length / 60).toBeCloseTo(250, -1);
});
