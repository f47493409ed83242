/** The charts of a load test. */
import * as Plot from '@observablehq/plot';
import { sum } from '../../engine/statistics/sum.ts';
import { MAX_POINTS } from '../detail-charts.ts';
import { formatMs, formatValue, optional } from '../labels.ts';
import { type Content, foldedTable, html, type Markup, section } from '../markup.ts';
import { colour, legend, lines, panels, plot, type Point } from '../plot.ts';
import type { ValueRow } from './comparison.ts';
import type { Second, TestResult } from './test-result.ts';

/** A backlog of one order must not fill its chart. */
const MIN_AXIS_END = 10;
const BAR_HEIGHT = 22;
/** Workers confirm in batches, and a queue admits in rounds, so single seconds cannot be compared. */
const SMOOTHED_SECONDS = 3;

type Reader = (point: Second, all: readonly Second[]) => number | null | undefined;

interface LineChart {
  readonly title: string;
  readonly unit: 'per second' | 'count' | 'time';
  readonly series: Readonly<Record<string, Reader>>;
  /** Whether it is drawn if all its series have a value. Default: if any has. */
  readonly needsAll?: true;
}

const failed: Reader = ({ failures }) => failures && sum(Object.values(failures));

const smoothed =
  (read: Reader): Reader =>
  ({ second }, all) => {
    const values = all.slice(Math.max(0, second - SMOOTHED_SECONDS), second).flatMap((point) => read(point, all) ?? []);
    return values.length === 0 ? undefined : sum(values) / values.length;
  };

const CONFIRMED = { [`confirmed (mean of ${SMOOTHED_SECONDS} s)`]: smoothed(({ confirmed }) => confirmed) };

const CHARTS: readonly LineChart[] = [
  {
    title: 'Where the fans were',
    unit: 'count',
    series: {
      waiting: ({ fans }) => fans?.waiting,
      shopping: ({ fans }) => fans?.shopping,
      'with tickets': ({ fans }) => fans?.bought,
      'gone without': ({ fans }) => fans?.gone,
    },
  },
  {
    title: 'The pace of the queue',
    unit: 'per second',
    needsAll: true,
    series: {
      pace: ({ admission }) => admission?.pace,
      [`admitted (mean of ${SMOOTHED_SECONDS} s)`]: smoothed(({ admission }) => admission?.admittedPerSecond),
    },
  },
  {
    title: 'Buyers and orders',
    unit: 'per second',
    series: {
      buyers: ({ offered }) => offered,
      accepted: ({ acked }) => acked,
      ...CONFIRMED,
      'failed requests': failed,
    },
  },
  { title: 'Time to the response', unit: 'time', series: { p50: ({ p50Ms }) => p50Ms, p99: ({ p99Ms }) => p99Ms } },
  {
    title: 'Time to the confirmation',
    unit: 'time',
    series: { 'longest of the second': ({ longestMs }) => longestMs },
  },
  {
    title: 'Backlog',
    unit: 'count',
    series: { 'orders without a decision': ({ backlog }) => backlog, 'unread records': ({ lag }) => lag },
  },
];

/** The charts of several tests need different names, for their files. */
const titleIn = ({ value, repeat }: TestResult, title: string): string =>
  value === null ? title : `${title}, ${value.replaceAll('--', '')}${repeat > 1 ? `, test ${repeat}` : ''}`;

export function chartsOfTest(test: TestResult): Content {
  const { seconds, timeline } = test;
  if (seconds.length < 2) return null;
  const size = Math.ceil(seconds.length / MAX_POINTS);
  const groups = [...Map.groupBy(seconds, (_, index) => Math.floor(index / size)).values()];
  const faults = timeline.flatMap(({ type, fromMs }) =>
    type === 'fault' && fromMs <= 1000 * seconds.length ? fromMs / 1000 : [],
  );
  const charts = CHARTS.flatMap(({ title, unit, series, needsAll }) => {
    // The highest value stands for several seconds, so that a long run hides no peak.
    const points = Object.values(series).map((read) =>
      groups.map((group): Point => {
        const values = group.flatMap((point) => read(point, seconds) ?? []);
        return [(group[0]?.second ?? 0) - 0.5, values.length === 0 ? NaN : Math.max(...values)];
      }),
    );
    const hasValues = points.map((one) => one.some(([, value]) => value > 0));
    if (needsAll ? hasValues.includes(false) : !hasValues.includes(true)) return [];
    const max = Math.max(MIN_AXIS_END, ...points.flat().map(([, value]) => value || 0));
    const x = {
      domain: [0, seconds.length],
      ticks: Math.min(seconds.length, 6),
      tickFormat: (at: number) => `${at} s`,
      label: null,
    };
    const y = { domain: [0, max], ...(unit === 'time' ? { label: null, tickFormat: formatMs } : { label: unit }) };
    const marks = [Plot.ruleX(faults, { stroke: 'var(--bad)' }), ...lines(points)];
    const names = Object.keys(series);
    const chart = plot(titleIn(test, title), { x, y, marks, height: 170, marginBottom: 24, marginLeft: 52 }, names);
    return [[html`<b>${title}</b>`, [legend(names), chart]] as const];
  });
  const rows = groups
    .flatMap((group) => group.slice(0, 1))
    .map((one) =>
      [
        one.second,
        one.offered,
        one.acked,
        one.confirmed,
        failed(one, seconds),
        one.p50Ms,
        one.p99Ms,
        one.backlog,
        one.lag,
      ].map(optional),
    );
  const guide = `A line has a gap where nothing was measured. The backlog is counted once a second, so its peak can be higher.${faults.length > 0 ? ' The red lines are the steps of the fault.' : ''}`;
  return section(
    { title: 'Second by second', guide, isWide: true },
    html`<div class="seconds">${panels(charts)}</div>`,
    foldedTable('Table of the seconds', [
      ['second', 'buyers', 'accepted', 'confirmed', 'failed', 'p50 in ms', 'p99 in ms', 'backlog', 'lag'],
      ...rows,
    ]),
  );
}

interface Bar {
  readonly label: string;
  readonly value: number;
}

/** `figure` is a name that has the unit of the values. */
function barChart(title: string, figure: string, bars: readonly Bar[]): Markup {
  const max = Math.max(...bars.map(({ value }) => value)) || 1;
  const text = ({ value }: Bar): string => formatValue(figure, value);
  return plot(title, {
    height: BAR_HEIGHT * bars.length + 8,
    marginTop: 4,
    marginBottom: 4,
    marginLeft: Math.min(200, 12 + 6 * Math.max(...bars.map(({ label }) => label.length))),
    marginRight: 56,
    x: { domain: [0, max], axis: null },
    y: {
      type: 'band',
      domain: bars.map(({ label }) => label),
      grid: false,
      label: null,
      tickFormat: String,
      ticks: bars.length,
    },
    marks: [
      Plot.barX(bars, { x: 'value', y: 'label', fill: colour(0) }),
      Plot.text(bars, { x: 'value', y: 'label', text, textAnchor: 'start', dx: 4 }),
    ],
  });
}

/** The page draws the stages as a table, so this chart is only a file. */
export function stageFile(test: TestResult): Markup {
  const bars = test.stages.map(({ name, typicalMs }) => ({ label: name, value: typicalMs }));
  return { ...barChart(titleIn(test, 'Where the time of a typical order went'), 'Ms', bars), markup: '' };
}

const VALUE_CHARTS = {
  lost: 'Lost orders',
  p50Ms: 'Median time to the response',
  confirmP50Ms: 'Median time to the confirmation',
  confirmedPerSecond: 'Confirmed orders per second',
};

export function chartsOfValues(values: readonly ValueRow[]): Content {
  const charts = Object.entries(VALUE_CHARTS).flatMap(([figure, title]) => {
    const bars = values.flatMap(({ label, lost, figures }) => {
      const value = figure === 'lost' ? lost : figures[figure];
      return typeof value === 'number' ? { label, value } : [];
    });
    return bars.some(({ value }) => value > 0) ? [[html`<b>${title}</b>`, barChart(title, figure, bars)] as const] : [];
  });
  return (
    charts.length > 0 &&
    section({ title: 'Charts', guide: 'They show columns of the table.', isWide: true }, panels(charts))
  );
}
