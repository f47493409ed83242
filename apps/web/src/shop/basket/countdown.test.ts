import { expect, it, onTestFinished, vi } from 'vitest';
import { ServerClock } from '../../stream/server-clock.ts';
import { formatCountdown, reachedAnnouncement, secondsUntil } from './countdown.ts';

it('W5: the remaining time depends on the clock of the server, not on that of the device', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const clock = new ServerClock();
  const serverNow = 1_790_000_000_000;
  clock.update(serverNow);
  const heldUntil = serverNow + 240_000;
  expect(secondsUntil(heldUntil, clock.now())).toBe(240);
  vi.advanceTimersByTime(19_000);
  expect(formatCountdown(secondsUntil(heldUntil, clock.now()))).toBe('3:41');
  // The device sleeps for a minute, and later its clock is set back.
  vi.setSystemTime(Date.now() + 60_000);
  expect(formatCountdown(secondsUntil(heldUntil, clock.now()))).toBe('2:41');
  vi.setSystemTime(Date.now() - 3_600_000);
  vi.advanceTimersByTime(500_000);
  expect(secondsUntil(heldUntil, clock.now())).toBe(0);
});

it('W6: announces 2:00, 1:00 and 0:30 once, even if a second is skipped', () => {
  const announced = [240, 121, 119, 118, 61, 60, 59, 31, 28, 1, 0].map((seconds, index, all) =>
    reachedAnnouncement(all[index - 1] ?? seconds, seconds),
  );
  expect(announced).toEqual([null, null, 120, null, null, 60, null, null, 30, null, null]);
});
