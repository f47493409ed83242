/** The charts that explain the figures of the lab: timelines, quantiles and capacity steps. */
import type { ScaleOptions } from '@observablehq/plot';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { hasLatency, type Quantile, quantileOf } from '../engine/statistics/attempt-figures.ts';
import type { Cell } from '../engine/statistics/cell.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { typicalAttempt } from './data-reports.ts';
import { cellLabel, faultLabel, formatMs, formatNumber, optional } from './labels.ts';
import { type Reader, timeChart } from './load/time-chart.ts';
import { type Content, foldedTable, html, type Markup, section } from './markup.ts';
import { formatTick, legend, lines, MAX_SERIES, panels, plot, type Point } from './plot.ts';
import { isTooNoisy } from './sentences.ts';

/** Limits that keep the page small. The files of the run have everything. */
const MAX_PANELS = 6;
const MAX_ROWS = 120;

const TIMELINE_SERIES: Readonly<Record<string, Reader>> = {
  offered: ({ offered }) => offered,
  acknowledged: ({ acked }) => acked,
  delivered: ({ delivered }) => delivered,
  'consumer lag': ({ lag }) => lag,
};

/** Returns at most `count` items at equal distances, including the first and the last. */
function spread<T>(items: readonly T[], count: number): readonly T[] {
  if (items.length <= count) return items;
  const chosen = new Set(
    Array.from({ length: count }, (_, index) => Math.round((index * (items.length - 1)) / (count - 1))),
  );
  return items.filter((_, index) => chosen.has(index));
}

const selection = (shown: number, all: number): string => (shown < all ? ` ${shown} of ${all} cells are drawn.` : '');
const lostIn = ({ verdict }: Attempt): number => verdict.lost?.found ?? 0;

function caption({ plan }: RunSummary, cell: Cell): Markup {
  const { fault } = cell.settings;
  const names = plan.dimensions.map(({ name }) => name);
  const settings = names.some((name) => name !== 'fault') && cellLabel(plan, cell, ['fault']);
  const showsFault = fault !== 'none' || names.includes('fault');
  return html`<b>${settings}</b>${showsFault && html`<em>${faultLabel(fault)}</em>`}`;
}

function logScale(series: readonly (readonly Point[])[], label: string): ScaleOptions {
  const exponents = series.flat().flatMap(([, value]) => (value > 0 ? Math.log10(value) : []));
  const first = Math.floor(Math.min(...exponents));
  const last = Math.max(first + 1, Math.ceil(Math.max(...exponents)));
  const ticks = Array.from({ length: last - first + 1 }, (_, index) => 10 ** (first + index));
  return { type: 'log', domain: [10 ** first, 10 ** last], ticks, tickFormat: formatTick, label };
}

export function timelines(summary: RunSummary): Content {
  const { plan, cells } = summary;
  const all = cells
    .filter(({ settings }) => settings.fault !== 'none' || cells.length === 1)
    .flatMap((cell) => {
      const [attempt] = cell.attempts.filter(({ series }) => series.length > 1).sort((a, b) => lostIn(b) - lostIn(a));
      return attempt === undefined ? [] : [{ cell, attempt }];
    })
    .sort((a, b) => lostIn(b.attempt) - lostIn(a.attempt));
  if (all.length === 0) return null;
  const shown = spread(all, MAX_PANELS);
  const charts = shown.map(({ cell, attempt }) => timeline(cellLabel(plan, cell), attempt));
  const rows = shown.flatMap(({ attempt }) =>
    spread(attempt.series, MAX_ROWS).map(({ second, offered, acked, delivered, lag, isr }) => [
      attempt.cell,
      ...[second, offered, acked, delivered, lag, isr].map(optional),
    ]),
  );
  const guide = shown.some(({ attempt }) => attempt.fault !== undefined)
    ? 'The attempt of each cell that lost the most. The shade lasts from the fault until the repair. ISR is the number of in-sync replicas.'
    : 'While the system keeps up and refuses nothing, the rates are on top of each other and the lag stays near 0.';
  return section(
    { title: 'Second by second', guide: guide + selection(shown.length, all.length), isWide: shown.length > 1 },
    html`<div class="panels">${charts}</div>`,
    foldedTable('Table of the seconds', [
      ['cell', 'second', 'offered', 'acknowledged', 'delivered', 'lag', 'ISR'],
      ...rows,
    ]),
  );
}

function timeline(title: string, attempt: Attempt): Markup {
  const { fault, series } = attempt;
  const isrs = series.flatMap(({ isr }) => isr ?? []).filter((isr, index, known) => isr !== known[index - 1]);
  const facts = [
    lostIn(attempt) > 0 && `Lost: ${formatNumber(lostIn(attempt))}.`,
    fault?.leaderlessMs && `No leader for ${formatMs(fault.leaderlessMs)}.`,
    isrs.length > 0 && `ISR: ${isrs.join(' → ')}.`,
  ];
  const repairedMs = (fault?.atMs ?? 0) + (fault?.wholeMs ?? Infinity);
  return timeChart({
    title: `Timeline of ${title}`,
    scope: [],
    note: facts.filter(Boolean).join(' '),
    isTime: false,
    lines: Object.entries(TIMELINE_SERIES).map(([name, read]) => ({ name, seconds: series, read })),
    faults: fault ? [{ label: faultLabel(fault.name), fromMs: fault.atMs, toMs: repairedMs }] : [],
  });
}

const QUANTILES: readonly (readonly [Quantile, string])[] = [
  ['p50', 'p50'],
  ['p95', 'p95'],
  ['p99', 'p99'],
  ['p999', 'p99.9'],
  ['max', 'max'],
];

export function latencyByQuantile(summary: RunSummary): Content {
  const origins = ['from schedule', 'from send'];
  const all = summary.cells.flatMap((cell) => {
    const attempt = typicalAttempt(summary, cell.cell);
    if (attempt === undefined || !hasLatency(attempt) || !attempt.latencyMs.fromSchedule?.max) return [];
    const series = [attempt.latencyMs.fromSchedule, attempt.latencyMs.fromSend].map((latency) =>
      QUANTILES.map(([quantile, label]): Point => [label, quantileOf(latency, quantile) ?? 0]).filter(
        ([, ms]) => ms > 0,
      ),
    );
    return [{ cell, series }];
  });
  if (all.length === 0) return null;
  const shown = spread(all, MAX_PANELS);
  const labels = QUANTILES.map(([, label]) => label);
  const y = logScale(
    shown.flatMap(({ series }) => series),
    'ms',
  );
  const charts = shown.map(({ cell, series }) => {
    const chart = plot(
      `Latency of ${cellLabel(summary.plan, cell)}`,
      {
        height: 180,
        marginBottom: 24,
        x: { type: 'point', domain: labels },
        y,
        marks: lines(series),
      },
      origins,
    );
    return [caption(summary, cell), chart] as const;
  });
  const rows = all.flatMap(({ cell, series }) =>
    series.map((points, index) => [
      cell.cell,
      origins[index] ?? '',
      ...labels.map((label) => optional(new Map(points).get(label))),
    ]),
  );
  const guide = `Users experience the time from the schedule. Where the time from the send is lower, requests had to wait before they were sent.${selection(shown.length, all.length)}`;
  return section(
    { title: 'Latency by quantile', guide, isWide: shown.length > 1, isWorthless: isTooNoisy(summary) },
    legend(origins),
    panels(charts),
    foldedTable('Table of the quantiles, in ms', [['cell', 'measured', ...labels], ...rows]),
  );
}

export function capacitySteps(summary: RunSummary): Content {
  const { capacities, timedAttempts } = summary;
  const shown = spread(capacities, MAX_SERIES);
  const series = shown.map(({ steps }) =>
    steps
      .filter(({ held, p99Ms }) => held && p99Ms > 0)
      .map(({ ackedPerSecond, p99Ms }) => [ackedPerSecond, p99Ms] as const),
  );
  if (timedAttempts.length === 0 || series.flat().length === 0) return null;
  const names = shown.map(({ cell }) => cell.replaceAll(',', ' '));
  const title = 'Latency as the rate increases';
  const guide = `Each line ends at the highest rate that its cell kept up with.${selection(shown.length, capacities.length)}`;
  const rows = capacities.flatMap(({ cell, steps }) =>
    steps.map((step) => [
      cell,
      optional(step.offeredPerSecond),
      optional(step.ackedPerSecond),
      step.held ? optional(step.p99Ms) : 'saturated',
    ]),
  );
  return section(
    { title, guide, isWorthless: isTooNoisy(summary) },
    legend(names),
    plot(
      title,
      {
        x: { zero: true, ticks: 5, tickFormat: formatTick, label: 'acknowledged per second' },
        y: logScale(series, 'p99 in ms'),
        marks: lines(series),
      },
      names,
    ),
    foldedTable('Table of the steps', [['cell', 'offered/s', 'acknowledged/s', 'p99 in ms'], ...rows]),
  );
}
