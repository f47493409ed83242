import { expect, it } from 'vitest';
import { parseMatrix } from '../../engine/plan/matrix.ts';
import type { Run } from '../../engine/run-folder/attempt.ts';
import { priceOfAcksAll } from '../../engine/statistics/acks-theory.ts';
import { summarizeRun } from '../../engine/statistics/summarize-run.ts';
import { disturbed, outcome, syntheticRun } from '../../engine/testing/synthetic-run.ts';
import { planRun } from '../../lab.ts';
import { theoryPerSecond } from '../../engine/statistics/worker-theory.ts';
import { renderReport } from '../render-report.ts';
import { headline } from '../sentences.ts';

const ofSale = (run: Run) => summarizeRun({ ...run, plan: { ...run.plan, level: 'ticketing' } });

it.each([
  [{ partitions: 8, workers: 8 }, 160],
  [{ partitions: 1, workers: 8 }, 20],
  [{ partitions: 12, workers: 8, key: 'event' }, 20],
  [{ partitions: 48, workers: 48 }, 240],
  [{ partitions: 13, workers: 12 }, 20 + (11 * 240) / 13],
] as const)('L22 of 240 orders per second at 50 ms, %j confirms %d in theory', (change, expected) => {
  expect(theoryPerSecond({ key: 'seat', ...change }, 240, 20)).toBeCloseTo(expected);
});

it('L22 recommends workers and partitions, marked as simulated, although every attempt was noisy', async () => {
  const matrix = { partitions: [1, 4], workers: [1, 4], 'work-per-seat': [50], mix: ['pairs=0'] };
  const summary = ofSale(
    syntheticRun(matrix, ({ partitions, workers }) => {
      return {
        ...disturbed,
        rate: 110,
        figures: { confirmedPerSecond: 19 * Math.min(partitions, workers), oneWorkerPerSecond: 20 },
      };
    }),
  );
  expect(headline(summary)).toMatchObject({
    text: 'For 110 orders per second at 50 ms per seat you need 6 workers and at least 6 partitions.',
    detail: expect.stringMatching(/95 % of this theory.*plan 7 workers.*Simulated: 50 ms of work per seat\.$/),
  });
  expect((await renderReport(summary, 'html'))['report.html']).toContain('Confirmed rate by workers');
  expect((await renderReport(summary, 'md'))['report.md']).toMatch(/^\| 1 \| 4 \|.* 19\/s \| 20\/s \|/m);
  expect((await renderReport(summary, 'csv'))['cells.csv']).toContain(',50 ms of work per seat');
});

it.each([
  [5, 30, 60, true],
  [20, 30, 102.4, false],
  [100, 30, 102.4, true],
  [20, 1, 2, true],
])(
  'L23 at %d orders per second and %d ms of distance, acks=all adds %d ms in theory',
  (rate, distance, ms, isMinimum) => {
    expect(priceOfAcksAll(rate, distance)).toMatchObject({ ms: expect.closeTo(ms, 1), isMinimum });
  },
);

it('L23 sets the price of acks=all beside the orders that the others lose', () => {
  const matrix = { acks: ['all', '1'], 'replica-distance': [0, 30], fault: ['kill-leader'] };
  const run = syntheticRun(
    matrix,
    ({ acks, 'replica-distance': distance }) => ({
      ...disturbed,
      figures: { beforeFaultP50Ms: acks === 'all' ? 6 + 3 * distance : 5 },
      verdict: { lost: acks === 'all' ? outcome(0) : outcome(7, 'possible') },
    }),
    1,
  );
  expect(headline(ofSale(run))).toMatchObject({
    text: expect.stringContaining('with 30 ms between the brokers, a buyer waits 91 ms longer'),
    detail: expect.stringContaining('acks=all lost none and acks=1 lost 14'),
  });
});

it('the command line overrides what the cells of a file set', () => {
  const cells = [1, 8].map((count) => ({ partitions: count, workers: count }));
  const matrix = parseMatrix({ level: 'ticketing', 'work-per-seat': '50ms', cells }, { workers: ['3'], repeats: 1 });
  const plan = planRun(matrix, { name: 'example', command: '' });
  expect(plan.cells.map(({ settings }) => `${settings.partitions} ${settings.workers}`)).toEqual(['1 3', '8 3']);
  expect(plan.order).toHaveLength(2);
});

it('a cell that overrides the lists is measured once, without a note', () => {
  const cells = [{}, { key: 'event', partitions: 12, workers: 2 }];
  const matrix = parseMatrix({ level: 'ticketing', partitions: [1, 2], workers: [1, 2], cells, repeats: 1 });
  const plan = planRun(matrix, { name: 'example', command: '' });
  expect(plan.cells).toHaveLength(5);
  expect(plan.notes).toEqual([]);
});

it('cells that share a shop begin with the most workers, and a load of another kind gets a shop per cell', () => {
  const matrix = {
    level: 'ticketing',
    'work-per-seat': 50,
    partitions: [1, 4],
    workers: [1, 2, 4],
    rate: 100,
    repeats: 1,
  };
  const plan = (change: object) => planRun(parseMatrix(matrix, change), { name: 'example', command: '' });
  expect(
    plan({})
      .order.map(({ cell }) => cell.at(-1))
      .join(''),
  ).toBe('442211');
  expect([{}, { fault: 'kill-worker' }].map((change) => plan(change).notes.join().includes('one shop'))).toEqual([
    true,
    false,
  ]);
});
