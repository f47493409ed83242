import { SeededRandom } from '@seatlog/runtime/testing';
import { describe, expect, it } from 'vitest';
import { FAN_THRESHOLDS } from '../../engine/plan/load-plan.ts';
import { defaultSettings } from '../../engine/plan/settings.ts';
import type { Attempt, Run } from '../../engine/run-folder/attempt.ts';
import type { FoundPace } from '../../engine/run-folder/rehearsal.ts';
import { normal } from '../../engine/statistics/difference.ts';
import { summarizeRun } from '../../engine/statistics/summarize-run.ts';
import { disturbed, outcome, syntheticList, syntheticRun, withLatency } from '../../engine/testing/synthetic-run.ts';
import { withEffect } from '../../levels/sale/verdict/sale-verdict.ts';
import { renderReport, reportFormats } from '../render-report.ts';
import { compareLoads } from './gate.ts';
import { loadResultOf, markOf } from './result.ts';
import { terminalLoadReport } from './text.ts';

function loadTest(...repeats: Partial<Attempt>[]): Run {
  const { plan, attempts } = syntheticRun(
    {},
    ({ round }) => ({ check: 'full', ...repeats[round - 1] }),
    repeats.length,
  );
  const own = attempts.filter(({ twin }) => !twin);
  const load = { thresholds: repeats[0]?.rehearsal ? FAN_THRESHOLDS : [], settleMs: 0 };
  return { plan: { ...plan, level: 'ticketing', order: own, load }, attempts: own, capacities: [] };
}

function verdictOf(run: Run): string {
  const result = loadResultOf(run);
  return `${result.exitCode} ${markOf(result)} ${result.verdict.join(' ')}`;
}

const fault = { name: 'kill-leader', atMs: 2000, leaderlessMs: 0, wholeMs: 0, killed: ['broker-1'] };
const lost = {
  verdict: { lost: { ...outcome(2), examples: ['o1'] } },
  shop: { acks: [], acksOfLost: ['all'], partitions: 1 },
};
const rehearsal = { seats: { bought: 100, free: 0, held: 0 }, errors: [], gaveUpBecause: null };
const fans = (figures: Record<string, number>): Partial<Attempt> => ({ figures, rehearsal });

it.each<[Partial<Attempt>, RegExp]>([
  [
    { figures: { backlogGrowthShare: 0.01 } },
    /^0 ✓ 10,000 orders accepted, 0 lost\. 0 of 10,000 buyers failed\. No threshold was missed\. The workers kept up\.$/,
  ],
  [lost, /^1 ✗ 10,000 orders accepted, 2 lost\. 2 accepted orders were lost with acks=all\. For example: o1\./],
  [{ verdict: { lost: outcome(null) } }, /losses unknown/],
  [{ figures: { failedBuyers: 3 } }, /^0 ! .* 3 of 10,000 buyers failed/],
  [{ figures: { backlogGrowthShare: 0.3 } }, /^0 ! .*did not keep up: the backlog grew by 30 %.* the limit is 5 %\.$/],
  [{ figures: { connectionLimit: 512, heldBackBuyers: 900 } }, /^0 ! .*900 of 10,000 buyers found all 512 connections/],
  [{ generatorDelayP99Ms: 100.3 }, /^0 ✓/],
  [{ generatorDelayP99Ms: 101 }, /^0 ! .*The generator was 101 ms late/],
  [disturbed, /^0 ! .*Other programs used 45 % of the machine/],
  [{ fault: { ...fault, noEffect: 'why' } }, /^2 ! .*The test is inconclusive/],
  [fans({ allTakenMs: 30_000, soldOutMs: 30_000 }), /^0 ✓ .*sold out after 30 s/],
  [fans({ pageP99Ms: 2100 }), /^99 ✗ .*Missed threshold: p99 of loading the page 2\.1 s, required at most 2 s/],
])('L8 the verdict hides no failure: %#', (attempt, expected) => {
  expect(verdictOf(loadTest(attempt))).toMatch(expected);
});

it('does not take a stored test without a timeline for one without events', () => {
  const conditionsOf = (attempt: Partial<Attempt>) => loadResultOf(loadTest(attempt)).conditions.join(' ');
  expect(conditionsOf({})).toContain('did not record');
  expect(conditionsOf({ timeline: [] })).not.toContain('did not record');
});

it('the timeline also has the requests that failed after the last second', () => {
  const [point] = loadTest({}).attempts[0]!.series;
  const series = [{ ...point!, failures: { OVERLOADED: 3 } }];
  const failures = [{ reason: 'OVERLOADED', count: 10, explanation: '' }];
  expect(loadResultOf(loadTest({ series, failures })).timeline).toMatchObject([
    { fromMs: 0, text: '3 requests failed with OVERLOADED.' },
    { fromMs: 1000, text: 'From then on, 7 requests failed with OVERLOADED.' },
  ]);
});

it('only a fault that must lose orders can lack an effect', () => {
  const effectOf = (name: string) => withEffect(fault, { ...defaultSettings, fault: name, acks: '1' }, 0).noEffect;
  expect([effectOf('kill-leader'), effectOf('hold-followers+kill-leader')]).toEqual([
    undefined,
    expect.stringContaining('lost none'),
  ]);
});

const larger = { fans: 9, seats: 18, command: 'seatlog load --fans 9' };

it.each<[Partial<FoundPace>, RegExp]>([
  [{}, /^✓ The pace found is 90 orders.*a step was too high/s],
  [{ limit: 'seats', isLowerBound: true, larger }, /at least 90 orders.*load --fans 9/s],
  [{ pace: null, limit: 'fans', larger }, /No pace held.*load --fans 9/s],
])('a search for the pace begins with its answer: %j', (found, expected) => {
  const steps = [{ pace: 115, seconds: 9, enteredPerSecond: 99, outcome: 'too-high', reason: 'brake' }] as const;
  const foundPace: FoundPace = { pace: 90, heldPerSecond: 100, limit: 'shop', isLowerBound: false, steps, ...found };
  expect(terminalLoadReport(loadResultOf(loadTest({ rehearsal: { ...rehearsal, foundPace } })))).toMatch(expected);
});

it('L8 all formats show the same number, and each chart is also a file', async () => {
  const summary = summarizeRun(loadTest({ figures: { sellingMs: 12_970 } }));
  const files = Object.assign(
    {},
    ...(await Promise.all(reportFormats.map((format) => renderReport(summary, format)))),
  ) as Record<string, string>;
  for (const name of ['report.html', 'report.md', 'result.csv', 'result.json']) expect(files[name]).toContain('771');
  expect(terminalLoadReport(loadResultOf(summary))).toContain('771');
  const charts = Object.keys(files).filter((name) => name.endsWith('.svg'));
  expect(charts.length).toBeGreaterThan(0);
  for (const name of charts) expect(files[name]).toMatch(/^<svg[^>]* xmlns=/);
  expect(
    Object.values(files)
      .join()
      .match(/NaN|undefined|Infinity/g),
  ).toBeNull();
  expect(files['result.json']!.length).toBeLessThan(3000);
});

describe('a list', () => {
  const sale = (growth: number, more: Partial<Attempt> = {}): Partial<Attempt> => ({
    check: 'full',
    figures: { backlogGrowthShare: growth },
    ...more,
  });

  it('L8 names the smallest value that kept up', () => {
    const run = syntheticList({ workers: [8, 4, 6] }, ({ workers }) => sale(workers < 6 ? 0.11 : 0.01));
    expect(verdictOf(run)).toMatch(/^0 ✓ --workers 6 is the smallest value that kept up/);
    expect(verdictOf(syntheticList({ workers: [1, 2] }, () => sale(0.5)))).toMatch(/^0 ! No value kept up/);
  });

  it('says that a value must keep up in each of its repeats', () => {
    const { plan, attempts } = syntheticList({ workers: [1, 2] }, () => sale(0));
    const behind = attempts.map((one) => ({ ...one, ...sale(0.5), round: 2 }));
    expect(verdictOf({ plan, attempts: [...attempts, ...behind], capacities: [] })).toMatch(
      /No value kept up in all its tests/,
    );
  });

  it('does not count a value whose shop turned its buyers away', () => {
    const figures = { backlogGrowthShare: 0, failedBuyers: 5000 };
    const run = syntheticList({ partitions: [1, 2] }, ({ partitions }) => sale(0, partitions === 1 ? { figures } : {}));
    expect(loadResultOf(run).comparison?.smallestKeptUp).toBe('--partitions 2');
  });

  it('L20 begins with its losses, and has no interval for single tests', () => {
    const run = syntheticList({ acks: ['all', '1'] }, ({ acks }) =>
      sale(0, acks === '1' ? { ...withLatency(1), verdict: { lost: outcome(7, 'certain') } } : {}),
    );
    expect(verdictOf(run)).toMatch(/In 2 tests: 20,000 orders accepted, 7 lost\./);
    expect(loadResultOf(run).comparison).toMatchObject({ values: [{ lost: 0 }, { lost: 7 }], ratios: [] });
  });

  it('L20 takes its intervals from the bursts', () => {
    const run = syntheticList({ partitions: [6, 1000] }, () => sale(0));
    const turns = Array.from({ length: 10 }, (_, index) =>
      run.plan.cells.map(({ cell }, place) => ({
        ...{
          cell,
          shop: 1 + Math.floor(index / 5),
          round: index + 1,
          startMs: 9000 * index,
          endMs: 9000 * (index + 1),
        },
        figures: { offeredPerSecond: 100, ratePerSecond: 100, p50Ms: place === 0 ? 6 : 413 },
      })),
    );
    expect(verdictOf({ ...run, turns: turns.flat() })).toMatch(
      /--partitions 1000 against --partitions 6, in 10 bursts of each.* 413 ms against 6 ms \(/,
    );
  });
});

describe('L20 load compare', () => {
  const latencies = (...all: number[]) => all.map((ms) => withLatency(ms));
  const thrice = (attempt: Partial<Attempt>) => [attempt, attempt, attempt];
  const withP99 = (p99: number): Partial<Attempt> => ({
    latencyMs: { fromSchedule: { ...withLatency(10).latencyMs.fromSchedule!, p99 } },
  });
  const hall = { seats: 12, freeSeats: 12, checksum: 'a' };

  it.each<[Partial<Attempt>[], Partial<Attempt>[], number, RegExp]>([
    [latencies(12), latencies(60), 2, /^Undecided: an interval needs at least 3 tests/],
    [latencies(10, 30, 50), latencies(55, 60, 140), 2, /^Undecided: .* rule out a worse p50/],
    [latencies(10, 12, 14), latencies(58, 60, 63), 99, /worse: p50/],
    [thrice(withP99(20)), [20, 300, 900].map(withP99), 0, /The interval does not decide the p99 to the response\./],
    [[{}], [lost], 1, /new failure\. 2 accepted orders were lost/],
    [[fans({ pageP99Ms: 1900 })], [fans({ pageP99Ms: 2100 })], 99, /^Only the later test missed a threshold: p99 of/],
    [[{ hall }], [{ hall: { seats: 120, freeSeats: 120, checksum: 'b' } }], 2, /differ: hall 12 seats → 120 seats\.$/],
    [[{ details: { seats: 120 } }], [{ hall }], 2, /hall 120 seats → 12 seats/],
    [[{ hall }], [{ hall: { ...hall, checksum: 'b' } }], 2, /seating plan/],
    [[{ hall }], [{ hall: { ...hall, freeSeats: 5 }, figures: { soldOutBuyers: 3 } }], 2, /free seats 12 → 5/],
    [thrice({ hall }), thrice({ hall: { ...hall, freeSeats: 5 } }), 0, /settings are the same/],
  ])('decides only what the tests show: %#', (before, after, exitCode, text) => {
    const comparison = compareLoads(loadTest(...before), loadTest(...after));
    expect([comparison.exitCode, comparison.verdict.join(' ')]).toEqual([exitCode, expect.stringMatching(text)]);
  });

  /** Five tests whose figures each vary by 5 %. */
  function repeated(random: SeededRandom, { paymentMs = 0, cpuMs = 0 }): Run {
    const vary = (value: number): number => value * Math.exp(0.05 * normal(random));
    const test = (): Partial<Attempt> => {
      const stages = Object.entries({ payment: 0.2 + paymentMs, publish: 3, worker: 20 }).map(([id, ms]) => ({
        id,
        name: id,
        typicalMs: vary(ms),
        slowMs: 3 * ms,
      }));
      const cpuMsPerThousand = { 'booking-api': vary(1000 * (8 + cpuMs)) };
      return {
        ...withLatency(vary(6 + paymentMs + cpuMs)),
        stages: stages as NonNullable<Attempt['stages']>,
        cpuMsPerThousand,
      };
    };
    return loadTest(...Array.from({ length: 5 }, test));
  }

  it.each([
    ['passes unchanged code', {}, 0],
    ['fails for 20 ms more in one stage', { paymentMs: 20 }, 99],
    ['fails for half as much CPU time again', { cpuMs: 4 }, 99],
  ])('%s in at least 19 of 20 comparisons', (_, change, exitCode) => {
    const random = new SeededRandom(1);
    const codes = Array.from(
      { length: 100 },
      () => compareLoads(repeated(random, {}), repeated(random, change)).exitCode,
    );
    expect(codes.filter((code) => code === exitCode).length).toBeGreaterThanOrEqual(95);
  });
});
