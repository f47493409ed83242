import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { arrivalSchedule } from './arrival-schedule.ts';
import { OpenArrivals, MAX_START_DELAY_MS } from './open-arrivals.ts';

function scenario(options: { readonly rate: number; readonly seconds: number; readonly maxInFlight: number }) {
  const clock = new ManualClock();
  const started: { readonly index: number; readonly at: number }[] = [];
  const dropped: { readonly index: number; readonly at: number }[] = [];
  const lateness: number[] = [];
  const ends = new Map<number, () => void>();
  const arrivals = new OpenArrivals({
    clock,
    timers: clock,
    schedule: arrivalSchedule('constant', options.rate, options.seconds),
    maxInFlight: options.maxInFlight,
    start: ({ index }) => {
      started.push({ index, at: clock.monotonic() });
      return new Promise((resolve) => ends.set(index, resolve));
    },
    onDue: (_, late) => lateness.push(late),
    onDropped: ({ index }) => dropped.push({ index, at: clock.monotonic() }),
  });
  let hasEnded = false;
  const run = (): void => void arrivals.run().then(() => (hasEnded = true));
  const end = async (index: number): Promise<void> => {
    ends.get(index)?.();
    await settled();
  };
  return { clock, arrivals, started, dropped, lateness, run, end, hasEnded: () => hasEnded };
}

/** Waits until the reactions to settled promises have run. The manual clock does not advance. */
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const indices = (list: readonly { readonly index: number }[]): readonly number[] => list.map(({ index }) => index);

describe('open arrivals', () => {
  it('start at their scheduled times, even if none of them ends', () => {
    const { clock, started, lateness, run } = scenario({ rate: 10, seconds: 1, maxInFlight: 100 });
    run();
    clock.advance(5000);
    expect(started).toEqual(Array.from({ length: 10 }, (_, index) => ({ index, at: index * 100 })));
    expect(lateness).toEqual(Array(10).fill(0));
  });

  it('wait in order for a free slot', async () => {
    const { clock, arrivals, started, run, end } = scenario({ rate: 10, seconds: 1, maxInFlight: 2 });
    run();
    clock.advance(500);
    expect(indices(started)).toEqual([0, 1]);
    expect(arrivals.waiting).toBe(4);
    await end(1);
    expect(started.at(-1)).toEqual({ index: 2, at: 500 });
    expect(arrivals.inFlight).toBe(2);
  });

  it('are dropped a second after their scheduled time, not earlier', async () => {
    const { clock, started, dropped, run, end } = scenario({ rate: 1, seconds: 3, maxInFlight: 1 });
    run();
    clock.advance(2000);
    expect(dropped).toEqual([]);
    clock.advance(1);
    expect(dropped).toEqual([{ index: 1, at: 1000 + MAX_START_DELAY_MS + 1 }]);
    clock.advance(998);
    await end(0);
    expect(indices(started)).toEqual([0, 2]);
    expect(indices(dropped)).toEqual([1]);
  });

  it('report how late the generator noticed them, and are dropped if that was too late', () => {
    // The timers fire late, as on a busy machine.
    const clock = new ManualClock();
    const wakes: (() => void)[] = [];
    const lateness: number[] = [];
    const started: number[] = [];
    const dropped: number[] = [];
    const arrivals = new OpenArrivals({
      clock,
      timers: { schedule: (_, action) => (wakes.push(action), () => undefined) },
      schedule: arrivalSchedule('constant', 2, 2),
      maxInFlight: 10,
      start: ({ index }) => {
        started.push(index);
        return new Promise(() => undefined);
      },
      onDue: (_, late) => lateness.push(late),
      onDropped: ({ index }) => dropped.push(index),
    });
    void arrivals.run();
    clock.advance(1700);
    wakes.at(-1)?.();
    expect(lateness).toEqual([0, 1200, 700, 200]);
    expect(dropped).toEqual([1]);
    expect(started).toEqual([0, 2, 3]);
  });

  it('become due only in the turns of the timer, and only so many in each', async () => {
    const clock = new ManualClock();
    const wakes: (() => void)[] = [];
    const started: number[] = [];
    const arrivals = new OpenArrivals({
      clock,
      timers: { schedule: (_, action) => (wakes.push(action), () => undefined) },
      schedule: arrivalSchedule('constant', 10, 1),
      maxInFlight: 10,
      maxPerTurn: 3,
      start: async ({ index }) => void started.push(index),
      onDropped: () => undefined,
    });
    void arrivals.run();
    clock.advance(500);
    await settled();
    expect(started).toEqual([0]);
    wakes.at(-1)?.();
    await settled();
    expect(started).toEqual([0, 1, 2, 3]);
    wakes.at(-1)?.();
    expect(started).toEqual([0, 1, 2, 3, 4, 5]);
  });

  it('use up a turn only if they can still start', () => {
    const clock = new ManualClock();
    const wakes: (() => void)[] = [];
    const started: number[] = [];
    const arrivals = new OpenArrivals({
      clock,
      timers: { schedule: (_, action) => (wakes.push(action), () => undefined) },
      schedule: arrivalSchedule('constant', 10, 3),
      maxInFlight: 10,
      maxPerTurn: 3,
      start: async ({ index }) => void started.push(index),
      onDropped: () => undefined,
    });
    void arrivals.run();
    clock.advance(MAX_START_DELAY_MS + 950);
    wakes.at(-1)?.();
    expect(started).toEqual([0, 10, 11, 12]);
  });

  it('are complete when each has ended or was dropped', async () => {
    const { clock, run, end, hasEnded } = scenario({ rate: 2, seconds: 1, maxInFlight: 1 });
    run();
    clock.advance(2000);
    await settled();
    expect(hasEnded()).toBe(false);
    await end(0);
    expect(hasEnded()).toBe(true);
    expect(clock.pending).toBe(0);
  });
});
