/** The charts of a load test. */
import * as Plot from '@observablehq/plot';
import type { ThresholdResult } from '../../run/run-folder/attempt.ts';
import { NEVER_MS } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { formatMs, formatValue } from '../labels.ts';
import { type Content, html, section } from '../markup.ts';
import { colour, figure, panels, plot } from '../plot.ts';
import { barChart } from './bar-chart.ts';
import { shownTest } from './comparison.ts';
import { decidingLimit } from './deciding-limit.ts';
import { spikeChart } from './spike.ts';
import { waterfalls } from './stages.ts';
import type { LoadResult } from './result.ts';
import type { Second, TestResult } from './test-result.ts';
import { foundText, requirementText } from './verdict.ts';
import { type Line, type Reader, timeChart } from '../time-chart.ts';

/** Names the question and the test of a chart, because their files share a folder. */
export type Scope = readonly string[];

/** What the chart of the tickets shows of a single test: by its line, its gaps or its crosses. */
const IN_TICKET_CHART = /^(confirmP99Ms|noTicketMs|stallMs|failedBuyer(s|Share)|lost)$/;
const BAR_HEIGHT = 18;
const LETTER_WIDTH = 6.8;

const failedRequests: Reader = ({ failures }) => failures && sum(Object.values(failures));
const WITHOUT_TICKET = {
  failed: ({ failedBuyers }: Second) => failedBuyers,
  lost: ({ lostBuyers }: Second) => lostBuyers,
};

/** The runs of earlier releases have only the longest wait of the orders that were confirmed in a second. */
const timeToTicket: Reader = ({ ticketP99Ms, longestTicketMs, longestMs }) =>
  ticketP99Ms === undefined ? longestMs : ticketP99Ms === NEVER_MS ? longestTicketMs : ticketP99Ms;

interface Shown {
  readonly name: string;
  /** Whether it met all limits. Only a value of a list has it. */
  readonly mark?: string;
  readonly test: TestResult;
}

/** One test for each value of a list, or else each test. */
function shownOf(result: LoadResult): Shown[] {
  const { comparison, tests } = result;
  if (comparison)
    return comparison.values.map((row) => ({
      test: shownTest(tests, row) ?? result,
      name: row.label,
      mark: row.met ? ' ✓' : ' ✗',
    }));
  return tests.length > 0
    ? tests.map((test) => ({ test, name: `test ${test.repeat}` }))
    : [{ test: result, name: 'buyers' }];
}

/** The first one shows the course of a spike, or else the figure that has decided. The others are for the details. */
export function mainCharts(result: LoadResult, scope: Scope): Content[] {
  const isSpike = result.spike !== null && result.comparison === null;
  return [...(isSpike ? [spikeChart(result, scope)] : []), ...decidingCharts(result, scope)];
}

function decidingCharts(result: LoadResult, scope: Scope): Content[] {
  const { comparison, rehearsal, steps } = result;
  const shown = shownOf(result);
  const limits = steps.length > 0 ? [] : decidingLimit(shown.map(({ test }) => test));
  const name = limits.find(Boolean)?.name;
  const tickets = ticketChart(shown, scope, comparison !== null);
  if (name === 'confirmP99Ms' || (name !== undefined && comparison === null && IN_TICKET_CHART.test(name)))
    return [tickets ?? limitChart(name, shown, limits, scope)];
  // The time to the ticket of a fan includes the page, which the seconds of a test do not know.
  const others = rehearsal ? [] : [tickets];
  if (name !== undefined) return [limitChart(name, shown, limits, scope), ...others];
  if (comparison && steps.length > 0) return [heldRateChart(shown, scope), ...others];
  return rehearsal && comparison === null ? secondCharts(result, scope).slice(0, 1) : others;
}

function limitChart(
  figureName: string,
  shown: readonly Shown[],
  limits: readonly (ThresholdResult | undefined)[],
  scope: Scope,
): Content {
  const bars = shown.flatMap(({ name }, index) => {
    const one = limits[index];
    const text = one && `${shown.length > 1 ? `${name}: ` : ''}${foundText(one)} ${one.held ? '✓' : '✗'}`;
    return one && text ? { ...one, text, index } : [];
  });
  const required = [...new Set(bars.map(requirementText))].join(', or ');
  return barChart(figureName, bars, scope, `It must be ${required}, which the dashed line marks.`);
}

function heldRateChart(shown: readonly Shown[], scope: Scope): Content {
  const bars = shown.map(({ name, test: { figures } }, index) => {
    const value = figures['limitPerSecond'] ?? 0;
    return { value, index, text: `${name}: ${formatValue('limitPerSecond', value)}` };
  });
  return barChart('limitPerSecond', bars, scope, '');
}

function ticketChart(shown: readonly Shown[], scope: Scope, isList: boolean): Content {
  const hasFigure = (second: Second): boolean =>
    [timeToTicket, ...Object.values(WITHOUT_TICKET)].some((read) => read(second));
  const faults = shown.flatMap(({ test }) => test.faults);
  // The last tickets can come long after the last buyer.
  const end = Math.max(0, ...shown.map(({ test }) => test.seconds.findLastIndex(hasFigure) + 1));
  if (end === 0) return null;
  const lines = shown.map(
    ({ name, mark = '', test }): Line => ({
      name: name + mark,
      seconds: test.seconds.slice(0, end),
      read: timeToTicket,
    }),
  );
  const thresholds = shown.flatMap(({ test }) => test.thresholds.filter(({ name }) => name === 'confirmP99Ms'));
  const values = [...new Set(thresholds.map(({ limit }) => limit))].sort((a, b) => a - b);
  const range = [...new Set([...values.slice(0, 1), ...values.slice(-1)].map(formatMs))].join(' to ');
  const limits = values.length === 0 ? [] : [{ label: `limit for p99: ${range}`, values }];
  const seconds = lines.flatMap((line) => line.seconds);
  const note = [
    seconds.some(({ ticketP99Ms }) => ticketP99Ms !== undefined)
      ? 'The p99 of the buyers who ordered in each second.'
      : 'The longest wait of the orders that were confirmed in each second.',
    isList && 'A value with ✓ met all limits.',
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

function secondCharts({ seconds, faults }: TestResult, scope: Scope): Content[] {
  return CHARTS.flatMap(({ title, isTime = false, series }) => {
    const lines = Object.entries(series).map(([name, read]): Line => ({ name, seconds, read }));
    return lines.some(({ read }) => seconds.some(read))
      ? timeChart({ title, scope, note: '', isTime, lines, faults })
      : [];
  });
}

export function chartsOfTest(test: TestResult, scope: Scope): Content {
  if (test.seconds.length < 2) return null;
  const guide =
    'A line has a gap where nothing was measured. The backlog is counted once a second, so its peak can be higher.';
  return section('Second by second', guide, panels(secondCharts(test, scope)));
}

export function stageCharts({ stages }: TestResult, scope: Scope): Content {
  if (stages.length === 0) return null;
  const charts = waterfalls(stages).map(({ title, total, bars, capture }) => {
    const note = capture ? `The payment was captured ${capture} after the ticket.` : '';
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
        marginLeft: LETTER_WIDTH * Math.max(...bars.map(({ name = '' }) => name.length)) + 8,
        marginRight: 56,
        x: { domain: [0, 1], axis: null },
        y: { type: 'band', domain: bars.map(({ name }) => name), label: null, tickFormat: String, ticks: bars.length },
        marks,
      },
      [],
      `Each bar begins where the one above it ends. In total: ${total} to the ticket. ${note}`,
    );
    return figure(html`<b>${title}: ${total} to the ticket</b>`, chart, note);
  });
  return panels(charts);
}
