import { describe, expect, it } from 'vitest';
import { disturbed, outcome, quietMachine, syntheticRun, withLatency } from '../testing/synthetic-run.ts';
import { missedThresholds, summarizeRun } from './summarize-run.ts';

type Measure = Parameters<typeof syntheticRun>[1];
const matrix = { acks: ['all', '1'] };
const summarize = (measure: Measure, rounds?: number) => summarizeRun(syntheticRun(matrix, measure, rounds));
const secondCell = (measure: Measure, rounds?: number) => summarize(measure, rounds).cells[1]!;

describe('figures', () => {
  it('are compared within rounds, so that drift does not hide a difference', () => {
    const { figures } = secondCell(({ acks, round }) => withLatency(round * (acks === '1' ? 1 : 2)));
    expect(figures['p50Ms']).toMatchObject({
      median: 3,
      low: 1,
      high: 5,
      toBaseline: [0.5, 0.5, 0.5],
      word: 'lower',
    });
  });

  it('show no difference that the twin had as well, even once', () => {
    const { figures } = secondCell(({ acks, twin, round }) =>
      withLatency(acks === '1' ? 12 : twin && round === 2 ? 13 : 10),
    );
    expect(figures['p50Ms']?.word).toBe('no difference shown');
  });

  it('are not compared with fewer than three rounds', () => {
    const { figures } = secondCell(({ acks }) => withLatency(acks === '1' ? 1 : 100), 2);
    expect(figures['p50Ms']).not.toHaveProperty('word');
  });

  it('omit quantiles with too few samples, and latencies beyond the capacity', () => {
    const quantiles = (measure: Measure) =>
      Object.keys(secondCell(measure).figures).filter((name) => /^p\d/.test(name));
    expect(quantiles(() => withLatency(1, 999))).toEqual(['p50Ms', 'p95Ms']);
    expect(quantiles(() => ({ status: 'saturated' }))).toEqual([]);
    expect(quantiles(() => ({ rate: 'max' }))).toEqual([]);
  });

  it('do not mix speeds from before and after a change of the commit', () => {
    const fingerprint = { ...syntheticRun(matrix).plan.fingerprint, commit: 'b' };
    expect(
      secondCell(({ round }) => (round > 3 ? { ...withLatency(7), fingerprint } : {})).figures['p50Ms']?.values,
    ).toEqual([7, 7]);
  });
});

describe('verdicts', () => {
  it('count the loss of a noisy attempt, but not its speed', () => {
    const cell = secondCell(({ round }) =>
      round === 1 ? { ...disturbed, ...withLatency(99), verdict: { lost: outcome(3) } } : {},
    );
    expect(cell.verdict.lost).toMatchObject({ found: 3, attemptsWithAny: 1, asExpected: false });
    expect(cell.figures['p50Ms']).toMatchObject({ high: 2, repeats: 4 });
  });

  it('are not 0 if one attempt could not be checked', () => {
    const cell = secondCell(({ round }) => ({ verdict: { lost: outcome(round === 1 ? null : 0) } }));
    expect(cell.verdict.lost).toMatchObject({ found: null, asExpected: null });
  });
});

describe('the grade', () => {
  it.each([
    [10.5, 'quotable'],
    [12, 'comparable'],
    [14, 'worthless'],
  ])('of 10 ms with a twin of %s ms is %s', (twinMs, grade) => {
    expect(summarize(({ twin }) => withLatency(twin ? twinMs : 10)).grade.name).toBe(grade);
  });

  it('is not quotable with stolen CPU time, or with many attempts set aside', () => {
    expect(summarize(() => ({ machine: { ...quietMachine, stealShare: 0.03 } })).grade.name).toBe('comparable');
    expect(summarize(({ round }) => (round === 1 ? disturbed : {})).grade.name).toBe('comparable');
  });

  it('names the cause of a worthless run, whose speeds are only shown on request', () => {
    const run = syntheticRun(matrix, ({ round }) => (round > 1 ? disturbed : {}));
    const { grade, mainFigures } = summarizeRun(run);
    expect(grade).toMatchObject({
      name: 'worthless',
      reason: 'Processes outside the lab used 0.9 of 2 cores during 12 of 15 attempts.',
    });
    expect(mainFigures).toEqual([]);
    expect(summarizeRun(run, { showAnyway: true }).mainFigures).toContain('p99Ms');
  });
});

it('treats thresholds as upper limits, except for rates', () => {
  const run = syntheticRun({ acks: ['all'] });
  const missed = (thresholds: Record<string, number>) =>
    missedThresholds(summarizeRun({ ...run, plan: { ...run.plan, thresholds } }));
  expect(missed({ lost: 0, p99Ms: 8, ratePerSecond: 900 })).toEqual([]);
  expect(missed({ p99Ms: 7, ratePerSecond: 1001, leaderlessMs: 1 })).toEqual([
    'p99Ms is 8, but the threshold is 7.',
    'ratePerSecond is 1000, but the threshold is 1001.',
    'leaderlessMs has a threshold, but was not measured.',
  ]);
});
