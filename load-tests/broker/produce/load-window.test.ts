import { ManualClock } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { type GeneratorSecond, LoadWindow, type WindowOptions, type Workload } from './load-window.ts';

/** Runs a window against a server that takes `responseMs` for each of up to `concurrency` operations. */
async function run(options: Partial<WindowOptions>, responseMs: (atMs: number) => number, concurrency = Infinity) {
  const clock = new ManualClock();
  const startedAt = clock.monotonic();
  const now = (): number => clock.monotonic() - startedAt;
  let inFlight = 0;
  const workload: Workload = {
    tryStart(scheduledAt, completions) {
      if (inFlight === concurrency) return false;
      inFlight += 1;
      clock.schedule(responseMs(now()), () => {
        inFlight -= 1;
        completions.onAcked(scheduledAt, 0);
      });
      return true;
    },
  };
  const series: GeneratorSecond[] = [];
  const window = new LoadWindow(workload, {
    rate: 100,
    perSend: 1,
    seconds: 10,
    maxOperations: Infinity,
    now,
    timers: clock,
    onSecond: (point) => series.push(point),
    ...options,
  });
  const result = window.run();
  while (now() < 11_000) {
    clock.advance(1);
    await Promise.resolve();
  }
  return { ...(await result), latency: window.latency, series };
}

describe('a load window', () => {
  it('charges a pause to every record that was due during it', async () => {
    const { latency, counts, held, maxGapMs, series } = await run({}, (atMs) => (atMs === 3000 ? 2000 : 1), 1);
    expect(counts).toMatchObject({ offered: 1000, acked: 1000, dropped: 0 });
    expect(latency.percentile(50)).toBe(1);
    expect(latency.percentile(90)).toBeCloseTo(1100, -2);
    expect(maxGapMs).toBeCloseTo(2000, -2);
    expect(held).toBe(true);
    expect(series).toHaveLength(10);
    expect(series[3]).toEqual({ second: 4, offered: 100, acked: 0, p99Ms: null });
  });

  it('does not hold if the server is slower than the rate', async () => {
    const { held, counts } = await run({}, () => 20, 1);
    expect(held).toBe(false);
    expect(counts.dropped).toBe(1000 - counts.acked);
  });

  it('holds with a long latency or a stall in a short window, but not if the latency keeps growing', async () => {
    expect(await run({ seconds: 1 }, (atMs) => 200 - (atMs % 100))).toMatchObject({ held: true });
    expect(await run({ seconds: 1 }, (atMs) => (atMs < 900 ? 2 : 1200 - atMs))).toMatchObject({ held: true });
    expect(await run({ seconds: 1 }, (atMs) => 200 + atMs / 10)).toMatchObject({ held: false });
  });

  it('measures no latency at the maximum rate, and ends at the limit of operations', async () => {
    const { counts, seconds, latency } = await run({ rate: 'max', maxOperations: 400 }, () => 10, 2);
    expect([counts.acked, seconds, latency.figures().count]).toEqual([400, 2, 0]);
  });

  it('lasts for its duration without any load', async () => {
    expect(await run({ rate: 0 }, () => 1)).toMatchObject({ seconds: 10, held: true, counts: { offered: 0 } });
  });
});
