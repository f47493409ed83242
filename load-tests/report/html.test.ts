import { expect, it } from 'vitest';
import { parseThreshold } from '../run/plan/load-plan.ts';
import type { Attempt, Run } from '../run/run-folder/attempt.ts';
import { NEVER_MS } from '../run/statistics/numbers.ts';
import { syntheticList, withLatency } from '../run/testing/synthetic-run.ts';
import { htmlLoadReport, htmlStudyReport } from './html.ts';
import { loadResultOf } from './load/result.ts';

/** In second 4, seven buyers fail and two are lost if there is one worker. */
function saleOf(workers: number, length = 10): Partial<Attempt> {
  const confirmations = Array.from({ length }, (_, index) => {
    const isHit = workers === 1 && index === 3;
    const tickets = { ticketP99Ms: isHit ? NEVER_MS : 6000 / workers, longestTicketMs: 7000 };
    const others = { failedBuyers: isHit ? 7 : 0, lostBuyers: isHit ? 2 : 0 };
    return { second: index + 1, confirmed: 5, backlog: 3, longestMs: 500, ...tickets, ...others };
  });
  const spans = [{ name: 'kill-leader', fromMs: 3200, toMs: 6000 }];
  const fault = { name: 'kill-leader', atMs: 3200, leaderlessMs: 0, wholeMs: 0, killed: [], spans };
  return { check: 'full', confirmations, fault };
}

function listOf(workers: readonly number[], measure = saleOf): Run {
  const run = syntheticList({ workers }, (settings) => measure(settings.workers));
  const thresholds = [{ name: 'confirmP99Ms', operator: '<', limit: 2000 } as const];
  return { ...run, plan: { ...run.plan, load: { thresholds, settleMs: 0, file: 'rate: 5 # <b>' } } };
}

const textOf = (markup = ''): string => markup.replaceAll(/<[^>]*>/g, '').replaceAll(/\s+/g, ' ');

it('L8 begins with the time to the ticket, whose file names each value, the limit, the fault and the buyers without a ticket', () => {
  const { markup, charts: [first] = [] } = htmlLoadReport(loadResultOf(listOf([1, 2])));
  expect(first?.title).toBe('Time to the ticket');
  for (const text of ['1 worker', '2 workers', 'limit for p99: 2 s', 'Leader killed', 'failed', 'lost'])
    expect(textOf(first?.svg)).toContain(text);
  expect(first?.svg).not.toContain('var(');
  expect(markup.indexOf('Time to the ticket')).toBeLessThan(markup.indexOf('<table'));
  expect(textOf(markup)).toMatch(/3 to 4 s. 1 worker .: 7 s, 7 failed, 2 lost. 2 workers .: 3 sLeader killed/);
  expect(markup.match(/⚠|NaN|undefined|Infinity|<script/g)).toBeNull();
});

it.each([
  ['p50Ms<100ms', 'p50 to the response', /below 100 ms.*1 worker: 160 ms ✗.*2 workers: 80 ms ✓/],
  ['busiestPartitionShare<40%', 'Busiest partition share', /1 worker: 60 % ✗.*2 workers: 30 % ✓/],
  ['confirmP50Ms<1s', 'p50 to the ticket', /1 worker: never ✗.*2 workers: 500 ms ✓/],
])('L8 begins with the figure that decided, which is that of %s', (limit, title, text) => {
  const run = listOf([1, 2], (workers) => ({
    ...saleOf(workers),
    ...withLatency(160 / workers),
    figures: { confirmP99Ms: 900, confirmP50Ms: workers === 1 ? NEVER_MS : 500, busiestPartitionShare: 0.6 / workers },
  }));
  const load = { thresholds: ['confirmP99Ms<2s', limit].map(parseThreshold), settleMs: 0 };
  const { charts: [first, second] = [] } = htmlLoadReport(loadResultOf({ ...run, plan: { ...run.plan, load } }));
  expect([first?.title, second?.title]).toEqual([title, 'Time to the ticket']);
  expect(textOf(first?.svg)).toMatch(text);
  expect(first?.svg).not.toContain('NaN');
});

it('L8 draws the p99 against no limit of another percentile, and explains the band of a fault', () => {
  const run = listOf([1]);
  const load = { thresholds: ['noTicketMs<10s', 'confirmP50Ms<15s'].map(parseThreshold), settleMs: 0 };
  const { charts = [] } = htmlLoadReport(loadResultOf({ ...run, plan: { ...run.plan, load } }));
  const text = textOf(charts.find(({ title }) => title === 'Time to the ticket')?.svg);
  expect(text).toMatch(/red ?band/);
  expect(text).not.toContain('limit for');
});

it('L8 leaves the capture out of the time to the ticket', () => {
  const stages = [
    { id: 'lock', name: 'seat lock', typicalMs: 200, slowMs: 300 },
    { id: 'capture', name: 'capture, after the ticket', typicalMs: 7000, slowMs: 9000 },
  ] as const;
  const text = textOf(htmlLoadReport(loadResultOf(listOf([1], () => ({ ...saleOf(1), stages })))).markup);
  for (const part of ['typical order: 200 ms to the ticket', 'captured 7 s after the ticket', '200 ms of 200 ms'])
    expect(text).toContain(part);
});

it('tells apart the rows of failed buyers of two values', () => {
  const { charts: [first] = [] } = htmlLoadReport(loadResultOf(listOf([1, 2], () => saleOf(1))));
  expect(first?.svg.match(/(?<=>). failed/g)).toEqual(['● failed', '■ failed']);
});

it('draws a list that was interrupted after its first test', () => {
  const run = listOf([1, 2]);
  const { charts: [first] = [] } = htmlLoadReport(loadResultOf({ ...run, attempts: run.attempts.slice(0, 1) }));
  expect([first?.title, textOf(first?.svg)]).toEqual(['Time to the ticket', expect.stringContaining('1 worker')]);
});

it('gives more values than there are colours a line of their own', () => {
  const { charts: [first] = [] } = htmlLoadReport(loadResultOf(listOf([1, 2, 3, 4, 5, 6, 7, 8, 9])));
  expect(new Set(first?.svg.match(/<tspan fill="#\w+">./g)).size).toBe(9);
});

it('keeps the failed buyers of a long test in its fewer moments', () => {
  const { markup } = htmlLoadReport(loadResultOf(listOf([1], (workers) => saleOf(workers, 3600))));
  expect(textOf(markup)).toMatch(/0 to 30 s. buyers: 7 s, 7 failed, 2 lost/);
  expect(Buffer.byteLength(markup)).toBeLessThan(200_000);
});

it('draws the waits that the runs of earlier releases have', () => {
  const confirmations = [1, 2].map((second) => ({ second, confirmed: 5, backlog: 0, longestMs: 500 }));
  const { charts: [first] = [] } = htmlLoadReport(loadResultOf(listOf([1], () => ({ confirmations }))));
  expect(textOf(first?.svg)).toContain('The longest wait of the orders');
});

it('gives each question of a study its own files, and keeps the text of users as text', () => {
  const result = loadResultOf(listOf([1, 2]));
  const questions = [
    { name: 'workers', question: 'How <i>many</i>?', result },
    { name: 'acks', question: 'Which acks?', result },
    { name: 'key', question: 'Which key?', result: null },
  ];
  const { markup, charts = [] } = htmlStudyReport({ ...result, file: 'rate: 5 # <b>!', question: '<u>', questions });
  expect(charts.map(({ title }) => title)).toEqual(
    expect.arrayContaining(['Time to the ticket, workers', 'Time to the ticket, acks', 'Backlog, acks, workers 2']),
  );
  expect(markup).not.toMatch(/<u>|<i>many|<b>!/);
  expect(markup).toContain('rate: 5 # &#60;b&#62;!');
  expect(markup).toContain('The study has not reached this question.');
});
