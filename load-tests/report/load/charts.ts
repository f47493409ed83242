/** The charts of a load test. */
import * as Plot from '@observablehq/plot';
import { NEVER_MS } from '../../engine/statistics/numbers.ts';
import { sum } from '../../engine/statistics/sum.ts';
import { formatMs } from '../labels.ts';
import { type Content, html, section } from '../markup.ts';
import { colour, figure, panels, plot } from '../plot.ts';
import { waterfalls } from './stages.ts';
import type { LoadResult } from './result.ts';
import type { Second, TestResult } from './test-result.ts';
import { type Line, type Reader, timeChart } from '../time-chart.ts';

/** Names the question and the test of a chart, because their files share a folder. */
export type Scope = readonly string[];

const TICKET_LIMIT = /^confirm(P\d+|Max)Ms$/;
const BAR_HEIGHT = 18;

const failedRequests: Reader = ({ failures }) => failures && sum(Object.values(failures));
const WITHOUT_TICKET = {
  failed: ({ failedBuyers }: Second) => failedBuyers,
  lost: ({ lostBuyers }: Second) => lostBuyers,
};

/** The runs of earlier releases have only the longest wait of the orders that were confirmed in a second. */
const timeToTicket: Reader = ({ ticketP99Ms, longestTicketMs, longestMs }) =>
  ticketP99Ms === undefined ? longestMs : ticketP99Ms === NEVER_MS ? longestTicketMs : ticketP99Ms;

/** One line for each value of a list, or else for each test. */
export function ticketChart(result: LoadResult, scope: Scope): Content {
  const { comparison } = result;
  const tests = result.tests.length > 0 ? result.tests : [result];
  const shown = comparison
    ? comparison.values.flatMap(({ value, repeat, label, met }) =>
        tests
          .filter((test) => test.value === value && test.repeat === repeat)
          .map((test) => ({ test, name: `${label} ${met ? '✓' : '✗'}` })),
      )
    : tests.map((test) => ({ test, name: tests.length > 1 ? `test ${test.repeat}` : 'buyers' }));
  const hasFigure = (second: Second): boolean =>
    [timeToTicket, ...Object.values(WITHOUT_TICKET)].some((read) => read(second));
  const faults = shown.flatMap(({ test }) => test.faults);
  // The last tickets can come long after the last buyer.
  const end = Math.max(0, ...shown.map(({ test }) => test.seconds.findLastIndex(hasFigure) + 1));
  if (end === 0) return null;
  const lines = shown.map(
    ({ name, test }): Line => ({ name, seconds: test.seconds.slice(0, end), read: timeToTicket }),
  );
  const thresholds = shown.flatMap(({ test }) => test.thresholds.filter(({ name }) => TICKET_LIMIT.test(name)));
  const limits = [...Map.groupBy(thresholds, ({ name }) => name)].map(([name, same]) => {
    const values = [...new Set(same.map(({ limit }) => limit))];
    const range = [...new Set([Math.min(...values), Math.max(...values)].map(formatMs))].join(' to ');
    return { label: `limit for ${name.replace(TICKET_LIMIT, '$1').toLowerCase()}: ${range}`, values };
  });
  const seconds = lines.flatMap((line) => line.seconds);
  const note = [
    seconds.some(({ ticketP99Ms }) => ticketP99Ms !== undefined)
      ? 'The p99 of the buyers who ordered in each second.'
      : 'The longest wait of the orders that were confirmed in each second.',
    comparison && 'A value with ✓ met all limits.',
    seconds.some(({ failedBuyers, lostBuyers }) => failedBuyers || lostBuyers) &&
      'At a cross, buyers got no ticket. If the p99 falls on them, the line shows the slowest ticket.',
  ]
    .filter(Boolean)
    .join(' ');
  return timeChart({
    title: 'Time to the ticket',
    scope,
    note,
    isTime: true,
    lines,
    faults,
    limits,
    marked: WITHOUT_TICKET,
  });
}

const CHARTS: readonly { title: string; isTime?: true; series: Readonly<Record<string, Reader>> }[] = [
  {
    title: 'Where the fans were',
    series: {
      waiting: ({ fans }) => fans?.waiting,
      shopping: ({ fans }) => fans?.shopping,
      'with tickets': ({ fans }) => fans?.bought,
      'gone without': ({ fans }) => fans?.gone,
    },
  },
  {
    title: 'The queue, per second',
    series: { pace: ({ admission }) => admission?.pace, admitted: ({ admission }) => admission?.admittedPerSecond },
  },
  {
    title: 'Buyers and orders per second',
    series: {
      buyers: ({ offered }) => offered,
      accepted: ({ acked }) => acked,
      confirmed: ({ confirmed }) => confirmed,
      'failed requests': failedRequests,
    },
  },
  {
    title: 'Time to the response of accepted orders',
    isTime: true,
    series: { p50: ({ p50Ms }) => p50Ms, p99: ({ p99Ms }) => p99Ms },
  },
  { title: 'Backlog', series: { 'orders without a decision': ({ backlog }) => backlog } },
];

export function chartsOfTest({ seconds, faults }: TestResult, scope: Scope): Content {
  if (seconds.length < 2) return null;
  const charts = CHARTS.flatMap(({ title, isTime = false, series }) => {
    const lines = Object.entries(series).map(([name, read]): Line => ({ name, seconds, read }));
    return lines.some(({ read }) => seconds.some(read))
      ? timeChart({ title, scope, note: '', isTime, lines, faults })
      : [];
  });
  const guide =
    'A line has a gap where nothing was measured. The backlog is counted once a second, so its peak can be higher.';
  return section('Second by second', guide, panels(charts));
}

export function stageCharts({ stages }: TestResult, scope: Scope): Content {
  if (stages.length === 0) return null;
  const charts = waterfalls(stages).map(({ title, total, bars }) => {
    const marks = [
      Plot.barX(bars, {
        y: 'name',
        x1: 'from',
        x2: ({ from, width }) => from + Math.max(width, 0.004),
        fill: colour(0),
      }),
      Plot.text(bars, { y: 'name', text: 'time', frameAnchor: 'right', dx: 54, fill: 'var(--ink)' }),
    ];
    const chart = plot(
      [`Phases of the ${title}`, ...scope].join(', '),
      {
        height: BAR_HEIGHT * bars.length,
        marginTop: 0,
        marginBottom: 0,
        marginLeft: 166,
        marginRight: 56,
        x: { domain: [0, 1], axis: null },
        y: { type: 'band', domain: bars.map(({ name }) => name), label: null, tickFormat: String, ticks: bars.length },
        marks,
      },
      [],
      `Each bar begins where the one above it ends. In total: ${total}.`,
    );
    return figure(html`<b>${title}: ${total}</b>`, chart);
  });
  return panels(charts);
}
