import type { SpikeStatus } from '@seatlog/contracts';
import { expect, it } from 'vitest';
import { backlogOf, headingOf, ordersWait, settingsAfterExperiment } from './control-texts.ts';
import { effectOf } from './effect-texts.ts';

const mark = { id: 1, at: 10_000, type: 'setting', text: '24 partitions', lost: null, acks: [] } as const;

/** 25 seconds with 15 buyers each. */
function historyOf(figures: (second: number) => object) {
  const seconds = Array.from({ length: 25 }, (_, n) => {
    const usual = {
      offered: 15,
      accepted: 15,
      confirmed: 15,
      waitMs: 100,
      backlog: 2,
      oldestMs: 50,
      p50Ms: 9,
      p99Ms: 20,
      failures: {},
    };
    return { at: 1000 * (n + 1), ...usual, ...figures(n) };
  });
  return { at: 25_000, seconds, tickets: seconds, marks: [] };
}

it('L12: gives the figures before and after a change, once its seconds have passed', () => {
  const history = historyOf((n) => (n < 10 ? {} : { confirmed: 4 + 2 * (n % 2), p50Ms: 95 + n, isSimulated: true }));
  expect(effectOf(mark, { ...history, at: 12_000 })).toMatch(/^Measuring/);
  expect(effectOf(mark, history)).toBe(
    'Before → after (with simulated waiting): buyers/s 15 → 15, accepted/s 15 → 15, confirmed/s 15 → 5, backlog 2 → 2, response 9 ms → 112 ms, longest wait for a ticket 100 ms → 100 ms.',
  );
  expect(effectOf(mark, { ...history, seconds: [] })).toMatch(/nothing to compare/);
  const marks = [mark, { ...mark, id: 2, at: 15_000, type: 'kill' as const }];
  expect(effectOf(mark, { ...history, marks })).toMatch(/too close/);
});

it('L12: shows a drop in confirmations, although workers confirm in batches', () => {
  const history = historyOf((n) => (n < 10 ? {} : { confirmed: [10, 10, 0, 20][n % 4] }));
  expect(effectOf(mark, history)).toContain('confirmed/s 15 → 10,');
});

it('L12: gives the slowest response and the failed requests around a fault', () => {
  const history = historyOf((n) => (n === 12 ? { p99Ms: 5000, failures: { OVERLOADED: 5 } } : {}));
  expect(effectOf({ ...mark, type: 'kill' }, history)).toMatch(
    /slowest response 20 ms → 5(\.0)? s, failed requests 0 → 5\.$/,
  );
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

it('L10: says that the buyers are on their way until the first second of this spike', () => {
  const spike = { state: 'selling', rate: 15, startedAt: 25_500 } as SpikeStatus;
  expect(headingOf({ ...historyOf(() => ({})), fault: null, spike })).toBe('The buyers are on their way');
});

it('L13: names the failed requests beside a kill that has lost nothing', () => {
  const history = historyOf((n) => (n === 13 ? { failures: { TIMEOUT: 9 } } : {}));
  const marks = [{ ...mark, type: 'kill', lost: 0, acks: ['all'] } as const];
  expect(headingOf({ ...history, marks, spike: null, fault: null })).toMatch(/no accepted order; 9 requests failed$/);
});

it.each([
  [25, 'The lag is not known. The oldest order has waited 3 s.', true],
  [18, 'Peak backlog: 90 orders. It took 9 s to drain.', false],
  [0, 'Peak backlog: 2 orders. They were the work in progress.', false],
])('L10: gives the peak of a backlog that lasts until second %d, and its time to drain', (end, text, isAlarm) => {
  const history = historyOf((n) => (n < end ? { backlog: 90 - 4 * Math.abs(n - 9), oldestMs: 3000 } : {}));
  const room = { ...history, group: null, spike: { startedAt: 0 } as SpikeStatus };
  expect([backlogOf(room), ordersWait(room)]).toEqual([text, isAlarm]);
});

it('L10: claims no drain while new partitions are fast, and the old backlog stays in the first one', () => {
  // From the change on, only the orders of the new partitions are confirmed in most seconds.
  const history = historyOf((n) => ({
    backlog: 456 - 6 * Math.abs(n - 9),
    oldestMs: 15_000 + 1000 * n,
    waitMs: n < 10 ? 22_000 : 300,
  }));
  const partitions = [365, 1, 0].map((backlog, partition) => ({ partition, backlog, owner: null, perSecond: 7 }));
  const group = { at: 25_000, isRebalancing: false, workers: [], partitions };
  const room = { ...history, group, spike: { startedAt: 0 } as SpikeStatus };
  expect(backlogOf(room)).toBe(
    'Lag: 366 records. The oldest order has waited 39 s. Most are in partition 0, and cannot move to another.',
  );
  expect(ordersWait(room)).toBe(true);
  expect(effectOf(mark, history)).toMatch(/backlog 435 → 411, .* longest wait for a ticket 22 s → 32 s\.$/);
});

it('L10: shows a backlog that has returned after the peak had drained', () => {
  const history = historyOf((n) => (n < 5 || n > 20 ? { backlog: 90 - n, oldestMs: 3000 } : {}));
  expect(backlogOf({ ...history, group: null, spike: { startedAt: 0 } as SpikeStatus })).toMatch(/has waited 3 s\.$/);
});

it('says that the topic keeps the partitions that an experiment has added', () => {
  const after = (partitions: number, spike: SpikeStatus | null = null) =>
    settingsAfterExperiment({
      group: { partitions: Array.from({ length: 12 }) } as never,
      settings: { partitions },
      spike,
    });
  expect(after(3)).toMatch(/keeps its 12 partitions.* uses 3 of them/);
  expect(after(12)).toBe('Your settings are back.');
  expect(after(12, { state: 'checking' } as SpikeStatus)).toBe('Restoring your settings…');
});
