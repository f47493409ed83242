import { describe, expect, it } from 'vitest';
import { LatencyHistogram } from './latency-histogram.ts';

describe('a latency histogram', () => {
  it('returns percentiles in milliseconds, with three significant digits', () => {
    const { count, p50, p99, max } = LatencyHistogram.of(
      Array.from({ length: 1000 }, (_, index) => (index + 1) / 10),
    ).figures();
    expect(count).toBe(1000);
    expect(p50).toBeCloseTo(50, 0);
    expect(p99).toBeCloseTo(99, 0);
    expect(max).toBeCloseTo(100, 0);
  });

  it('returns 0 without values, and records negative values as 0', () => {
    expect(LatencyHistogram.empty().figures()).toMatchObject({ count: 0, p99: 0, max: 0 });
    expect(LatencyHistogram.of([-3]).figures()).toMatchObject({ count: 1, max: 0 });
  });

  it('is unchanged after encoding and decoding', () => {
    const histogram = LatencyHistogram.of([0.25, 3, 70, 1_500]);
    expect(LatencyHistogram.decode(histogram.summary().histogram).figures()).toEqual(histogram.figures());
    expect(LatencyHistogram.decode(LatencyHistogram.empty().summary().histogram).figures().count).toBe(0);
  });
});
