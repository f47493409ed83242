/** The charts that explain the figures: timelines, quantiles, capacity steps, CPU time, partitions and noise. */
import * as Plot from '@observablehq/plot';
import type { Attempt, SeriesPoint } from '../engine/run-folder/attempt.ts';
import { hasLatency, type Quantile, quantileOf } from '../engine/statistics/attempt-figures.ts';
import type { Cell } from '../engine/statistics/cell.ts';
import { sum } from '../engine/statistics/sum.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { typicalAttempt } from './data-reports.ts';
import { cellLabel, faultLabel, formatNumber, formatPercent, formatValue, optional } from './labels.ts';
import { type Content, foldedTable, html, type Markup, section } from './markup.ts';
import { colour, formatTick, legend, lines, MAX_SERIES, panels, plot, type Point } from './plot.ts';
import { isTooNoisy } from './sentences.ts';
import { cpuByProcess } from './tables.ts';

/** Limits that keep the page small. The files of the run have everything. */
const MAX_PANELS = 6;
export const MAX_POINTS = 120;
const MAX_PARTITION_BARS = 48;
const TIMELINE_SERIES = ['offered', 'acknowledged', 'delivered', 'consumer lag'];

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

function caption({ plan }: RunSummary, cell: Cell, remark?: Content): Markup {
  const { fault } = cell.settings;
  const names = plan.dimensions.map(({ name }) => name);
  const settings = names.some((name) => name !== 'fault') && cellLabel(plan, cell, ['fault']);
  const showsFault = fault !== 'none' || names.includes('fault');
  return html`<b>${settings}</b> ${remark}${showsFault && html`<em>${faultLabel(fault)}</em>`}`;
}

function logScale(series: readonly (readonly Point[])[], label: string): Plot.ScaleOptions {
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
      return attempt === undefined ? [] : [{ cell, attempt, series: spread(attempt.series, MAX_POINTS) }];
    })
    .sort((a, b) => lostIn(b.attempt) - lostIn(a.attempt));
  if (all.length === 0) return null;
  const shown = spread(all, MAX_PANELS);
  const charts = shown.map(({ cell, attempt, series }) => {
    const loss = lostIn(attempt) > 0 && html` <b class="bad">${formatNumber(lostIn(attempt))} lost</b>`;
    return [caption(summary, cell, loss), timeline(`Timeline of ${cellLabel(plan, cell)}`, attempt, series)] as const;
  });
  const rows = shown.flatMap(({ attempt, series }) =>
    series.map(({ second, offered, acked, delivered, lag, isr }) => [
      attempt.cell,
      ...[second, offered, acked, delivered, lag, isr].map(optional),
    ]),
  );
  const guide = shown.some(({ attempt }) => attempt.fault !== undefined)
    ? 'The attempt of each cell that lost the most. The shade lasts from the fault until the repair. ISR is the number of in-sync replicas.'
    : 'While the system keeps up and refuses nothing, the rates are on top of each other and the lag stays near 0.';
  return section(
    { title: 'Second by second', guide: guide + selection(shown.length, all.length), isWide: shown.length > 1 },
    legend(TIMELINE_SERIES),
    panels(charts),
    foldedTable('Table of the seconds', [
      ['cell', 'second', 'offered', 'acknowledged', 'delivered', 'lag', 'ISR'],
      ...rows,
    ]),
  );
}

function timeline(label: string, { fault }: Attempt, series: readonly SeriesPoint[]): Markup {
  const end = series.at(-1)?.second ?? 0;
  const points = (['offered', 'acked', 'delivered', 'lag'] as const).map((name) =>
    series.map((point): Point => [point.second - 0.5, point[name] ?? NaN]),
  );
  const isrChanges = series
    .filter(({ isr }) => isr !== null)
    .filter(({ isr }, index, known) => isr !== known[index - 1]?.isr);
  const marks = lines(points);
  if (fault !== undefined) {
    const from = Math.min(end, fault.atMs / 1000);
    const to = Math.min(end, from + (fault.wholeMs ?? Infinity) / 1000);
    marks.unshift(
      Plot.rectX([0], { x1: from, x2: to, fillOpacity: 0.08 }),
      Plot.ruleX([from], { stroke: 'var(--bad)' }),
    );
    if (fault.leaderlessMs) {
      const text = `no leader for ${formatValue('leaderlessMs', fault.leaderlessMs)}`;
      marks.push(Plot.text([text], { frameAnchor: 'top-right', dy: -23 }));
    }
  }
  if (isrChanges.length > 0) {
    const x = ({ second }: SeriesPoint): number => second - 0.5;
    marks.push(
      Plot.text(['ISR'], { frameAnchor: 'bottom-left', dx: -30, dy: 35 }),
      Plot.text(isrChanges, { x, text: 'isr', frameAnchor: 'bottom', dy: 35 }),
    );
  }
  return plot(
    label,
    {
      x: { domain: [0, end], ticks: Math.min(end, 6), tickFormat: (second: number) => `${second} s`, label: null },
      y: { zero: true, label: 'per second' },
      marks,
    },
    TIMELINE_SERIES,
  );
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

export function cpuTimes(summary: RunSummary): Content {
  const { plan, cells, timedAttempts } = summary;
  const processes = cpuByProcess(timedAttempts).map(([process]) => process);
  if (processes.length === 0) return null;
  const roleOf = (process: string): string => process.replace(/-\d+$/, '');
  const roles = [...new Set(processes.map(roleOf))];
  const names = roles.length > MAX_SERIES ? [...roles.slice(0, MAX_SERIES - 1), 'others'] : roles;
  const seriesOf = (process: string): number => Math.min(roles.indexOf(roleOf(process)), MAX_SERIES - 1);
  const rows = cells
    .map((cell) => {
      const times = cpuByProcess(timedAttempts.filter((attempt) => attempt.cell === cell.cell));
      const parts = names.map((_, index) =>
        sum(times.filter(([process]) => seriesOf(process) === index).map(([, ms]) => ms)),
      );
      return { label: cellLabel(plan, cell), times: new Map(times), parts };
    })
    .filter(({ parts }) => sum(parts) > 0);
  const max = Math.max(...rows.map(({ parts }) => sum(parts)));
  const bars = rows.map(({ label, parts }) => {
    const segments = parts.map(
      (ms, index) =>
        html`<i title="${names[index]}: ${formatNumber(ms)} ms" style="width:${((100 * ms) / max).toFixed(1)}%;background:${colour(index)}"></i>`,
    );
    return html`<p class="bar-label"><span>${label}</span><b>${formatNumber(sum(parts))} ms</b></p><div class="bar" aria-hidden="true">${segments}</div>`;
  });
  const guide = `CPU time per 1,000 acknowledged records, in the order of the legend. It depends less on the number of cores than a rate does.`;
  return section(
    { title: 'CPU time by process', guide, isWorthless: isTooNoisy(summary) },
    legend(names),
    bars,
    foldedTable('Table of the processes, in ms', [
      ['cell', ...processes],
      ...rows.map(({ label, times }) => [label, ...processes.map((process) => optional(times.get(process)))]),
    ]),
  );
}

export function partitionShares({ cells }: RunSummary): Content {
  // Only keys and partitions determine the distribution, so one cell represents all with the same ones.
  const distributions = new Map<string, readonly number[]>();
  for (const { settings, attempts } of cells) {
    const counts =
      attempts.find(({ recordsByPartition = [] }) => sum(recordsByPartition) > 0)?.recordsByPartition ?? [];
    const total = sum(counts);
    const label = `key=${settings.key}, ${counts.length} partitions`;
    if (counts.length > 1 && !distributions.has(label))
      distributions.set(
        label,
        counts.map((count) => count / total).sort((a, b) => b - a),
      );
  }
  if (distributions.size === 0) return null;
  const max = Math.max(...[...distributions.values()].map(([busiest = 0]) => busiest));
  const charts = spread([...distributions], MAX_PANELS).map(([label, shares]) => {
    const chart = plot(`Shares of the partitions with ${label}`, {
      height: 130,
      marginTop: 12,
      marginBottom: 10,
      x: { type: 'band', axis: null },
      y: { domain: [0, max], tickFormat: (share: number) => formatValue('Share', share) },
      marks: [
        Plot.barY(spread(shares, MAX_PARTITION_BARS), { fill: colour(0) }),
        Plot.ruleY([1 / shares.length], { strokeDasharray: '4 3' }),
      ],
    });
    return [html`<b>${label}</b>`, chart] as const;
  });
  const rows = [...distributions].map(([label, shares]) => [
    label,
    ...[Math.max(...shares), Math.min(...shares)].map((share) => formatValue('Share', share)),
  ]);
  const guide = 'Each bar is the share of one partition, the busiest first. The dashed line is an even distribution.';
  return section(
    { title: 'Records by partition', guide, isWide: charts.length > 1 },
    panels(charts),
    foldedTable('Table of the shares', [['settings', 'busiest partition', 'least busy partition'], ...rows]),
  );
}

export function machineNoise({ attempts }: RunSummary): Content {
  const known = spread(
    attempts.filter(({ machine }) => typeof machine?.othersShare === 'number'),
    MAX_POINTS,
  );
  if (known.length < 2) return null;
  const signs = ['othersShare', 'stealShare'] as const;
  const names = ['other processes', 'taken by the host'];
  const series = signs.map((sign) => known.map(({ number, machine }): Point => [number, machine?.[sign] ?? 0]));
  const rows = known.map(({ number, machine }) => [
    String(number),
    ...signs.map((sign) => formatPercent(machine?.[sign] ?? 0)),
  ]);
  const title = 'Noise during the run';
  return section(
    {
      title,
      guide:
        'CPU time that the lab could not use. If other processes are above the dashed line, the attempt is set aside.',
    },
    legend(names),
    plot(
      title,
      {
        marginTop: 12,
        x: { label: 'attempt', ticks: Math.min(known.length - 1, 6), tickFormat: 'd' },
        y: { zero: true, tickFormat: formatPercent },
        marks: [Plot.ruleY([0.1], { strokeDasharray: '4 3' }), ...lines(series)],
      },
      names,
    ),
    foldedTable('Table of the noise', [['attempt', ...names], ...rows]),
  );
}
