import { describe, expect, it } from 'vitest';
import { withoutOwnLag } from './peer-timeouts.ts';

/** An event loop whose turns the test times. */
function timeoutOf(delayMs: number) {
  let now = 0;
  let next: { at: number; action: () => void } | null = null;
  let firedAt: number | null = null;
  const cancel = withoutOwnLag({
    schedule(ms, action) {
      next = { at: now + ms, action };
      return () => (next = null);
    },
  }).schedule(delayMs, () => (firedAt = now));
  const turns = (count: number, ms: number) => {
    for (let turn = 0; turn < count; turn += 1) {
      now += ms;
      const due = next;
      if (due === null || due.at > now) continue;
      next = null;
      due.action();
    }
    return firedAt;
  };
  return { turns, cancel };
}

describe('a timeout for a peer', () => {
  it.each([1, 5, 400, 901])('fires after %i ms in a process that keeps up', (ms) => {
    expect(timeoutOf(ms).turns(2000, 1)).toBe(ms);
  });

  it('counts a stall of any length as one eighth', () => {
    const { turns } = timeoutOf(400);
    expect(turns(1, 60_000)).toBeNull();
    expect(turns(2000, 1)).toBe(60_350);
  });

  it('still fires in a process that always lags', () => {
    expect(timeoutOf(400).turns(100, 1000)).toBe(8000);
  });

  it('can be cancelled in a later step', () => {
    const { turns, cancel } = timeoutOf(400);
    turns(399, 1);
    cancel();
    expect(turns(100, 1)).toBeNull();
  });
});
