import { expect, it } from 'vitest';
import { parseThreshold } from '../../run/plan/load-plan.ts';
import { defaultSettings } from '../../run/plan/settings.ts';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import { outcome, syntheticRun } from '../../run/testing/synthetic-run.ts';
import { defaultLimits } from '../../sale/verdict/default-limits.ts';
import { mainCharts } from './charts.ts';
import { loadResultOf, markOf } from './result.ts';
import { loadReport } from './sections.ts';

const buyers = { ticket: 4000, turnedAway: 6000, failed: 0, lost: 0, unfinished: 0 };
const waits = { confirmP50Ms: 9000, confirmP99Ms: 21_000, turnedAwayP50Ms: 15_000, turnedAwayP99Ms: 30_000 };
const SPIKE: Partial<Attempt> = {
  check: 'full',
  buyers,
  spike: { seats: 4000, unsoldSeats: 0, buyersByRequests: { 1: 2000, 2: 5000, 4: 2000, 5: 990, 25: 10 } },
  figures: { ...waits, soldOutMs: 24_000, requestsPerBuyer: 2.52 },
  series: [1, 2].map((second) => ({
    second,
    offered: 9,
    retries: 5,
    acked: 3,
    delivered: 3,
    lag: 0,
    p99Ms: 1,
    isr: 1,
  })),
  verdict: { lost: outcome(0), oversold: outcome(0) },
  defaultLimits: defaultLimits({ ...defaultSettings, crowd: 'on', patience: 60 }),
};

function resultOf(change: Partial<Attempt> = {}, ...limits: string[]) {
  const { plan, attempts } = syntheticRun({}, () => ({ ...SPIKE, ...change }), 1);
  const own = attempts.filter(({ twin }) => !twin);
  const load = { thresholds: limits.map((limit) => parseThreshold(limit)), settleMs: 0 };
  const run: Run = { plan: { ...plan, level: 'ticketing', order: own, load }, attempts: own, capacities: [] };
  return loadResultOf(run);
}

it('says when the hall sold out, how long buyers waited, and how many requests they needed', () => {
  const result = resultOf();
  expect(result.verdict).toEqual([
    'All limits were met. The hall of 4,000 seats was sold out after 24 s. Of 10,000 buyers, 4,000 got a ticket, 6,000 were turned away, 0 failed and 0 were lost.',
    'The wait for a ticket was 9 s in the median, and its p99 was 21 s.',
    'The wait for a no was 15 s in the median, and its p99 was 30 s.',
    'A buyer needed 2.52 requests on average, and at most 25.',
  ]);
  expect(loadReport(result).sections.find(({ title }) => title === 'Requests of a buyer')?.table).toEqual([
    ['requests', 'buyers'],
    ['1', '2,000'],
    ['2', '5,000'],
    ['4 to 5', '2,990'],
    ['21 or more', '10'],
  ]);
  expect(JSON.stringify(mainCharts(result, [])[0])).toMatch(/The spike.*arrivals.*retries.*accepted.*backlog/);
});

it('misses a limit on the time until sold out if seats stay unsold', () => {
  const spike = { seats: 4000, unsoldSeats: 1345, buyersByRequests: {} };
  const { exitCode, verdict } = resultOf({ spike, figures: waits }, 'soldOutMs<1m');
  expect([exitCode, verdict[0]]).toEqual([99, expect.stringContaining('1,345 of 4,000 seats stayed unsold.')]);
});

it.each([
  [100, [], '0 ! All limits were met'],
  [101, [], '2 ! The test is inconclusive, because the generator could not send all buyers'],
  [101, ['dropped<=200'], '0 ! All limits were met'],
])('neither blames the shop for %d buyers who were not sent, nor hides them (%j)', (notSent, limits, expected) => {
  const result = resultOf({ buyers: { ...buyers, turnedAway: 6000 - notSent, notSent } }, ...limits);
  expect(`${result.exitCode} ${markOf(result)} ${result.verdict[0]}`).toContain(expected);
  expect(result.verdict.at(-1)).toContain(`The generator could not send ${notSent} of 10,000 buyers.`);
  expect(result.figures).toMatchObject({ failedBuyers: 0, dropped: notSent });
});

it('says that buyers gave up because Retry-After lay beyond their patience', () => {
  const { verdict } = resultOf({ figures: { retryAfterBuyers: 30 } });
  expect(verdict.join(' ')).toMatch(/30 buyers gave up because Retry-After lay beyond their patience of \d+ s\./);
});
