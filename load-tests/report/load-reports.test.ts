import { expect, it } from 'vitest';
import { defaultSettings } from '../engine/plan/settings.ts';
import type { Attempt, Run } from '../engine/run-folder/attempt.ts';
import { exitCodeOf } from '../engine/runner/exit-code.ts';
import { summarizeRun } from '../engine/statistics/summarize-run.ts';
import { outcome, syntheticRun, withLatency } from '../engine/testing/synthetic-run.ts';
import { withEffect } from '../levels/sale/sale-verdict.ts';
import { compareLoads } from './compare-loads.ts';
import { headline } from './sentences.ts';
import { terminalReport } from './text-reports.ts';

function loadTest(...repeats: Partial<Attempt>[]): Run {
  const { plan, attempts } = syntheticRun({}, ({ round }) => repeats[round - 1]!, repeats.length);
  const own = attempts.filter(({ twin }) => !twin);
  const load = { thresholds: [], settleMs: 0 };
  return { plan: { ...plan, level: 'ticketing', order: own, load }, attempts: own, capacities: [] };
}

const fault = { name: 'kill-leader', atMs: 2000, leaderlessMs: 0, wholeMs: 0, killed: ['broker-1'] };
const failures = [{ reason: 'OVERLOADED', count: 3, explanation: 'it is full' }];
const bottleneck = { type: 'cpu', text: 'this machine', isBehind: true } as const;
const lost = {
  verdict: { lost: { ...outcome(2), examples: ['o1'] } },
  shop: { acks: [], acksOfLost: ['all'], partitions: 1 },
};

it.each<[Partial<Attempt>, number, RegExp]>([
  [{ ...lost, bottleneck }, 1, /^2 accepted orders were lost with acks=all\.\nThat is a broken guarantee[^.]*\.$/],
  [
    { failures, figures: { requests: 9000, failedBuyers: 3 } },
    0,
    /^The shop accepted.* 3 of 10,000 buyers .* it is full\.\n/,
  ],
  [{ failures, bottleneck }, 0, /^Orders waited.* 3 requests failed: it is full\.\n/],
  [
    { figures: { connectionLimit: 512, heldBackBuyers: 900 } },
    0,
    /^The limit of 512 connections held back 900 of 10,000 buyers, so they reached the shop late \(`--crowd` removes/,
  ],
  [{ figures: { connectionLimit: 512, heldBackBuyers: 9 } }, 0, /^The shop accepted/],
  [
    {
      failures: [{ reason: 'TIMEOUT', count: 6000, explanation: '' }, ...failures],
      figures: { failedBuyers: 6003, noResponseBuyers: 6000 },
    },
    0,
    /^6,000 of 10,000 buyers \(60 %\) got no response in time\. Another 3 failed: it is full\.\n/,
  ],
  [{ failures, bottleneck, figures: { failedBuyers: 5000 } }, 0, /^5,000 of 10,000 buyers .* full\. Orders waited/],
  [{ fault: { ...fault, noEffect: 'why' } }, 2, /^The test is inconclusive/],
])('L8 the headline hides no failure: %#', (attempt, exitCode, expected) => {
  const summary = summarizeRun(loadTest(attempt));
  const { text, detail } = headline(summary);
  expect([exitCodeOf(summary), `${text}\n${detail}`]).toEqual([exitCode, expect.stringMatching(expected)]);
});

it.each([
  ['kill-leader', 'all', 10, 'no order failed'],
  ['kill-leader', 'all', 900, undefined],
  ['kill-relay', 'all', 10, undefined],
  ['hold-followers+kill-leader', '1', 900, 'lost none'],
] as const)('the fault %s with acks=%s, after which orders take %d ms, lacks an effect: %s', (name, acks, ms, why) => {
  const orders = [1000, 3000].map((at) => ({ orderId: `${at}`, orderedAt: at, acceptedAt: at }));
  const decisions = new Map([1010, 3000 + ms].map((at, index) => [orders[index]!.orderId, { at, isRejected: false }]));
  const sale = { beganAt: 0, orders, decisions, failedRequests: 0, lost: 0 };
  const { noEffect } = withEffect(fault, { ...defaultSettings, fault: name, acks }, sale);
  expect(noEffect).toEqual(why && expect.stringContaining(why));
});

const figures = (name: string, ...values: number[]) => values.map((value) => ({ figures: { [name]: value } }));

it.each([
  [[withLatency(12)], [withLatency(60)], 0, /--repeats 3 would decide/],
  [[10, 30, 50].map((ms) => withLatency(ms)), [55, 60, 140].map((ms) => withLatency(ms)), 0, /--repeats \d\d would/],
  [[10, 12, 14].map((ms) => withLatency(ms)), [28, 30, 33].map((ms) => withLatency(ms)), 99, /worse: p50/],
  [figures('confirmedPerSecond', 20), figures('confirmedPerSecond', 10), 99, /worse: confirmed rate/],
  [figures('confirmMinMs', 28), figures('confirmMinMs', 48), 99, /worse: shortest time/],
])('L20 a difference is a regression only if it exceeds the noise: %#', (before, after, exitCode, text) => {
  expect(compareLoads(loadTest(...before), loadTest(...after))).toMatchObject({
    exitCode,
    headline: expect.stringMatching(text),
  });
});

it.each([
  [
    { partitions: [1, 2, 4, 8] },
    /^--partitions 4 is fastest: the confirmed rate is 30\/s, against 10\/s with --partitions 1\.$/,
  ],
  [{ acks: ['1', 'all'] }, /^--acks 1 is fastest: the p50 latency is 12 ms, against 99 ms.*can then lose/],
  [{ workers: [1, 2] }, /^No value is faster/],
])('L8 a load test with the list %j ends with one sentence', (list, sentence) => {
  const { plan, attempts } = syntheticRun(
    list,
    ({ partitions, acks }) => ({
      ...withLatency(acks === '1' ? 12 : 99),
      figures: {
        confirmedPerSecond: Math.min(30, 10 * partitions),
        minMs: acks === '1' ? 4 : 65,
        confirmMinMs: acks === '1' ? 170 : 120,
        confirmP50Ms: acks === '1' ? 240 : 190,
      },
    }),
    1,
  );
  const run = { plan: { ...plan, load: { thresholds: [], settleMs: 0 } }, attempts, capacities: [] };
  expect(terminalReport(summarizeRun(run)).split('\n').at(-1)?.slice(2)).toMatch(sentence);
});
