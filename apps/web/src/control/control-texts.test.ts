import { expect, it } from 'vitest';
import { effectOf } from './control-texts.ts';

it('L12: compares the seconds before and after a change, once they have passed', () => {
  const seconds = Array.from({ length: 20 }, (_, n) => {
    const figures =
      n < 10 ? { accepted: 30, p99Ms: 20, failures: {} } : { accepted: 12, p99Ms: 800, failures: { TIMEOUT: 2 } };
    return { at: 1000 * (n + 1), offered: 30, p50Ms: 5, ...figures };
  });
  const mark = { id: 1, at: 10_000, type: 'setting', text: 'acks=1', lost: null } as const;
  expect(effectOf(mark, { at: 12_000, seconds: seconds.slice(0, 12), lagSamples: [], marks: [] })).toMatch(
    /^Measuring/,
  );
  expect(effectOf(mark, { at: 20_000, seconds, lagSamples: [], marks: [] })).toBe(
    'Accepted orders went from 30 to 12 per second, the highest p99 went from 20 ms to 800 ms, and failed requests went from 0 to 12.',
  );
  expect(effectOf(mark, { at: 20_000, seconds: [], lagSamples: [], marks: [] })).toMatch(/nothing to compare/);
  const marks = [mark, { ...mark, id: 2, at: 13_000, type: 'kill' as const }];
  expect(effectOf(mark, { at: 20_000, seconds, lagSamples: [], marks })).toMatch(/too soon/);
});
