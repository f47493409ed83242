import { expect, it } from 'vitest';
import { timersOf } from './timers.ts';

it.each([
  { delayMs: 30_000, keepsList: true },
  { delayMs: 3_600_000, keepsList: false },
])('lets Node keep the list of a cancelled timer of $delayMs ms: $keepsList', ({ delayMs, keepsList }) => {
  const cleared: NodeJS.Timeout[] = [];
  const timers = timersOf({
    setTimeout,
    clearTimeout(timer) {
      cleared.push(timer as NodeJS.Timeout);
      clearTimeout(timer);
    },
  });
  timers.schedule(delayMs, () => {})();
  expect(cleared.map((timer) => !timer.hasRef())).toEqual([keepsList]);
});
