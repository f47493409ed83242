import type { SpikeStatus } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { headingOf } from './control-texts.ts';
import { effectOf } from './effect-texts.ts';

const mark = { id: 1, at: 10_000, type: 'setting', text: '24 partitions', lost: null, acks: [] } as const;

/** 25 seconds with 15 buyers each. */
function historyOf(figures: (second: number) => object) {
  const seconds = Array.from({ length: 25 }, (_, n) => {
    const usual = { offered: 15, accepted: 15, confirmed: 15, waitMs: 100, p50Ms: 9, p99Ms: 20, failures: {} };
    return { at: 1000 * (n + 1), ...usual, ...figures(n) };
  });
  return { at: 25_000, seconds, tickets: seconds, marks: [] };
}

it('L12: names what a change did, once its seconds have passed', () => {
  const history = historyOf((n) => (n < 10 ? {} : { confirmed: 4 + 2 * (n % 2), p50Ms: 95 + n, isSimulated: true }));
  expect(effectOf(mark, { ...history, at: 12_000 })).toMatch(/^Measuring/);
  expect(effectOf(mark, history)).toBe(
    'Confirmed orders went from 15 to 5 per second and the response time went from 9 ms to 112 ms (with simulated waiting).',
  );
  expect(effectOf(mark, { ...history, seconds: [] })).toMatch(/nothing to compare/);
  const marks = [mark, { ...mark, id: 2, at: 15_000, type: 'kill' as const }];
  expect(effectOf(mark, { ...history, marks })).toMatch(/too close/);
});

it.each([
  ['a shop that catches up in bursts', (n: number) => ({ accepted: n < 10 ? 14 : [4, 45, 9, 26][n % 4] })],
  ['single slow seconds', (n: number) => ({ p50Ms: n > 10 && n % 3 === 0 ? 900 : 9, p99Ms: 20 * n })],
  ['a backlog that grows as before', (n: number) => ({ confirmed: 10, waitMs: 400 * n })],
])('L12: sees no clear change in %s', (_, figures) => {
  expect(effectOf(mark, historyOf(figures))).toBe('No clear change in speed.');
});

it('L12: does not judge the rates of a shop that is overloaded on both sides', () => {
  const history = historyOf((n) => ({ accepted: n < 10 ? 5 : 10, failures: { OVERLOADED: 5 } }));
  expect(effectOf(mark, history)).toMatch(/^Undecided/);
});

it('L13: blames a loss on the acks of the lost orders', () => {
  const marks = [{ ...mark, type: 'kill', lost: 57, acks: ['1'] } as const];
  const room = { ...historyOf(() => ({})), marks, spike: null, fault: null, settings: { acks: 'all' } };
  expect(headingOf(room)).toBe('With acks=1, the killed leader lost 57 accepted orders');
});

it('L10: names refusals in the heading until they have ended', () => {
  const history = historyOf((n) => (n === 20 ? { failures: { OVERLOADED: 7 } } : {}));
  const room = { ...history, fault: null, spike: { state: 'selling', rate: 15 } as SpikeStatus };
  expect(headingOf(room)).toMatch(/confirm 15; 7 requests refused$/);
  expect(headingOf({ ...room, at: 40_000 })).toMatch(/confirm 15$/);
});
