import { describe, expect, it } from 'vitest';
import { BatchSizer } from './batch-sizer.ts';
import { SeededRandom } from './testing/seeded-random.ts';

/** Runs calls on an endless backlog. A call that would exceed `timeoutMs` fails then. */
function drain(sizer: BatchSizer, calls: number, cost: (count: number) => number, timeoutMs = Infinity) {
  const sizes: number[] = [];
  const total = { records: 0, ms: 0, longestMs: 0 };
  for (let call = 0; call < calls; call++) {
    const { size } = sizer;
    const ms = Math.min(cost(size), timeoutMs);
    if (ms === timeoutMs) sizer.onTimeout(size, ms);
    else sizer.onFinished(size, ms);
    sizes.push(size);
    total.records += ms === timeoutMs ? 0 : size;
    total.ms += ms;
    total.longestMs = Math.max(total.longestMs, ms);
  }
  return { sizes, ...total };
}

const fast = (count: number) => 2 + count / 20;

describe('BatchSizer', () => {
  it('starts with one record, and gives a fast handler the maximum from the fourth call on', () => {
    const sizer = new BatchSizer(1000, 500);
    expect(drain(sizer, 50, fast).sizes).toEqual([1, 8, 64, ...Array(47).fill(500)]);
    sizer.reset();
    expect(sizer.size).toBe(1);
  });

  it('is ready for a burst after calls of few records that paused for 100 ms', () => {
    const sizer = new BatchSizer(1000, 500);
    drain(sizer, 5, fast);
    for (const count of [3, 1, 9, 2, 30, 30]) sizer.onFinished(count, 100);
    expect(drain(sizer, 2, fast).sizes).toEqual([240, 500]);
  });

  it.each([
    [20, 50],
    [100, 10],
    [2000, 1],
  ])('shrinks after one call when a record begins to take %i ms', (msPerRecord, size) => {
    const sizer = new BatchSizer(1000, 500);
    drain(sizer, 5, fast);
    const { sizes } = drain(sizer, 40, (count) => count * msPerRecord);
    expect(sizes[1]).toBeLessThanOrEqual(size);
    expect(Math.max(...sizes.slice(1))).toBeLessThanOrEqual(2 * size);
    expect(drain(sizer, 5, fast).sizes.at(-1)).toBe(500);
  });

  it.each([1.3, 1.5, 2, 2.5, 2.9, 4])(
    'takes no slowdown by a factor of %d for a fixed time, whenever it begins',
    (factor) => {
      for (const ms of [5, 20, 100]) {
        for (let calls = 20; calls < 40; calls++) {
          const sizer = new BatchSizer(1000, 500);
          const slow = (count: number) => 5 + count * ms * factor;
          drain(sizer, calls, (count) => 5 + count * ms);
          drain(sizer, 1, slow);
          expect(drain(sizer, 24, slow).longestMs, `${ms} ms, after ${calls} calls`).toBeLessThanOrEqual(3000);
        }
      }
    },
  );

  it('rarely takes noise for a fixed time', () => {
    const random = new SeededRandom(1);
    let timeouts = 0;
    const noisy = (count: number) => {
      const ms = (5 + 20 * count) * (0.5 + random.uint32() / 2 ** 32);
      if (ms >= 3000) timeouts += 1;
      return ms;
    };
    drain(new BatchSizer(1000, 500), 5000, noisy, 3000);
    expect(timeouts).toBeLessThan(50);
  });

  describe.each([20, 100, 2000])('with %i ms per record, at least 80 percent of the time go to records', (ms) => {
    it.each<[string, (count: number) => number]>([
      ['a commit of 2 s', (count) => 2000 + count * ms],
      ['a commit as long as the target', (count) => 1000 + count * ms],
      ['a pause up to 100 ms', (count) => Math.max(count * ms, 100)],
    ])('despite %s', (_, cost) => {
      const afterFastCalls = new BatchSizer(1000, 500);
      drain(afterFastCalls, 5, fast);
      for (const sizer of [new BatchSizer(1000, 500), afterFastCalls]) {
        const drained = drain(sizer, 60, cost);
        expect((drained.records * ms) / drained.ms).toBeGreaterThan(0.8);
      }
    });

    it('despite a timeout below the target', () => {
      const drained = drain(new BatchSizer(60_000, 500), 100, (count) => count * ms, 5000);
      expect((drained.records * ms) / drained.ms).toBeGreaterThan(0.8);
    });
  });

  it('finds a fixed cost that begins while the size is 1, and notices when it ends', () => {
    const sizer = new BatchSizer(1000, 500);
    drain(sizer, 5, (count) => count * 2000);
    expect(drain(sizer, 20, () => 2000).sizes.at(-1)).toBeGreaterThanOrEqual(250);
    expect(drain(sizer, 15, (count) => count * 20).sizes.at(-1)).toBeLessThanOrEqual(100);
  });

  it.each([600, 1000, 1400, 2500])('keeps its calls large when a busy machine adds about %i ms to each', (fixedMs) => {
    for (let seed = 1; seed <= 100; seed++) {
      const random = new SeededRandom(seed);
      const sizer = new BatchSizer(1000, 500);
      const noise = () => 0.5 + random.uint32() / 2 ** 32;
      for (const count of [1, 4, 1, 3, 1]) sizer.onFinished(count, 100);
      for (const count of [2, 3, 4]) sizer.onFinished(Math.min(count, sizer.size), (noise() * fixedMs * count) / 4);
      const drained = drain(sizer, 15, (count) => noise() * (fixedMs + 5 * count));
      expect(drained.records, `seed ${seed}`).toBeGreaterThan(100);
    }
  });

  it('stays near the target if durations vary', () => {
    let call = 0;
    const drained = drain(
      new BatchSizer(1000, 500),
      1000,
      (count) => count * 100 * (1 + 0.2 * Math.sin((call++) ** 2)),
    );
    expect(drained.ms / 1000).toBeLessThan(1500);
    expect(drained.longestMs).toBeLessThan(6000);
  });

  it('without a target, shrinks only after a timeout, and recovers', () => {
    const sizer = new BatchSizer(Infinity, 500);
    expect(drain(sizer, 30, (count) => count * 100).sizes).toEqual(Array(30).fill(500));
    expect(drain(sizer, 4, () => Infinity, 5000).sizes).toEqual([500, 62, 7, 1]);
    expect(drain(sizer, 12, fast).sizes.at(-1)).toBe(500);
  });
});
