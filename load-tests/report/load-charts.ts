/** The parts of the HTML report that only a load test has. */
import * as Plot from '@observablehq/plot';
import type { LoadPlan } from '../engine/plan/load-plan.ts';
import type { Settings } from '../engine/plan/settings.ts';
import type { Attempt, ConfirmationPoint, SeriesPoint } from '../engine/run-folder/attempt.ts';
import { rankValues } from '../engine/statistics/rank-values.ts';
import { sum } from '../engine/statistics/sum.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { MAX_POINTS } from './detail-charts.ts';
import { fanChart } from './fan-chart.ts';
import { capitalize, formatMs, optional } from './labels.ts';
import { failureTable, loadFacts, loadFindings, stepTable } from './load-answer.ts';
import { attemptTable, roundTable, valuesOf } from './load-values.ts';
import {
  type Content,
  foldedTable,
  html,
  htmlTable,
  type Markup,
  section,
  tableSection,
  unbrokenUnits,
} from './markup.ts';
import { paceStepTable } from './pace-answer.ts';
import { paceChart } from './pace-chart.ts';
import { legend, lines, panels, plot, type Point } from './plot.ts';
import { dateTable, fanStepTable } from './rehearsal-answer.ts';
import { stageSection } from './stage-charts.ts';
import type { Table } from './tables.ts';
import { turnSection } from './turn-charts.ts';

const MIN_AXIS_END = 10;

/** Confirmations can go on after the last buyer, and buyers can come after the last confirmation. */
type Second = Partial<SeriesPoint & ConfirmationPoint> & { readonly second: number };
type Reader = (point: Second) => number | null | undefined;

export function loadSummary(load: LoadPlan, settings: Settings, attempt: Attempt): Markup {
  const facts = loadFacts(load, settings, attempt).map(
    ({ label, value, remark }) =>
      html`<p><span>${label}</span><b>${value}</b><span>${unbrokenUnits(remark)}</span></p>`,
  );
  const findings = loadFindings(load, settings, attempt).map(
    ([label, text]) =>
      html`<dt>${label}<dd class="${text.startsWith('✗') && 'bad'}">${text.startsWith('acks') ? text : capitalize(text)}`,
  );
  if (attempt.rehearsal !== undefined) {
    const guide = 'p99 is the time within which 99 of 100 fans finished a step, including their retries.';
    const steps = section({ title: 'The steps of a fan', guide }, tableWithUnits('Steps', fanStepTable(attempt)));
    const dates =
      attempt.rehearsal.dates &&
      section(
        {
          title: 'The dates',
          guide: 'The first date is the most popular. A fan whose date is sold out does not try another one.',
        },
        html`<div class="wide">${tableWithUnits('Dates', dateTable(attempt))}</div>`,
      );
    return html`<div class="facts">${facts}</div><div class="panels halves">${fanChart(attempt)}${steps}</div>${dates && html`<div class="dates">${dates}</div>`}<dl class="findings">${findings}</dl>`;
  }
  return html`${attempt.stages?.[0] && stageSection(attempt.stages)}<div class="facts">${facts}</div><dl class="findings">${findings}</dl>`;
}

function tableWithUnits(label: string, table: Table): Markup {
  const rows = table.map((row) => row.map(unbrokenUnits));
  return htmlTable(label, rows);
}

export function loadSections(load: LoadPlan, summary: RunSummary, attempt: Attempt): Content {
  if (summary.cells.length > 1) {
    const ranking = rankValues(summary);
    const tables = Object.entries({ Rounds: roundTable(summary), Values: attemptTable(load, summary) });
    return [
      ranking && turnSection(summary.plan, ranking),
      tables.map(([label, table]) => table.length > 0 && html`<div class="wide">${htmlTable(label, table)}</div>`),
      valuesOf(load, summary).map(({ flags, attempt: { stages = [] } }) =>
        stageSection(stages, flags, 'Where the time went in one test of this value.'),
      ),
    ];
  }
  const ofRepeats = 'The report shows the repeat with the worst result, and among equals the one with the median p99.';
  const ofFailures = 'Each retry counts. A seat that is taken or a declined card is not a failure.';
  return [
    paceChart(attempt),
    tableSection(
      'Steps of the pace',
      'After a step that was too high, the shop had a rest.',
      paceStepTable(attempt),
      'reasons',
    ),
    tableSection('Repeats', ofRepeats, attemptTable(load, summary)),
    tableSection('Failed requests', ofFailures, failureTable(attempt), 'reasons'),
    attempt.rehearsal && attempt.stages?.[0] && stageSection(attempt.stages),
    attempt.series.length > 1 && seconds(attempt),
    tableSection('Steps of the search', 'A step that missed a threshold was tried twice.', stepTable(attempt)),
  ];
}

function secondsOf({ series, confirmations = [] }: Attempt): Second[] {
  const bySecond = Map.groupBy([...series, ...confirmations], ({ second }) => second);
  const end = Math.max(series.at(-1)?.second ?? 0, confirmations.at(-1)?.second ?? 0);
  // After the last decision, nothing is confirmed and nothing waits.
  const idle = confirmations.length > 0 ? { confirmed: 0, backlog: 0 } : {};
  return Array.from({ length: end }, (_, index) => {
    const [first, second] = bySecond.get(index + 1) ?? [];
    return { ...idle, ...first, ...second, second: index + 1 };
  });
}

function seconds(attempt: Attempt): Markup {
  const series = secondsOf(attempt);
  const { fault } = attempt;
  const size = Math.ceil(series.length / MAX_POINTS);
  const groups = [...Map.groupBy(series, (_, index) => Math.floor(index / size)).values()];
  const end = series.at(-1)?.second ?? 0;
  const chart = (label: string, readers: Readonly<Record<string, Reader>>): Content => {
    // The highest value stands for several seconds, so that a long run hides no peak.
    const points = Object.values(readers).map((read) =>
      groups.map((group): Point => {
        const values = group.flatMap((point) => read(point) ?? []);
        return [(group[0]?.second ?? 0) - 0.5, values.length === 0 ? NaN : Math.max(...values)];
      }),
    );
    if (points.flat().every(([, value]) => !value)) return null;
    const x = { domain: [0, end], ticks: Math.min(end, 6), tickFormat: (second: number) => `${second} s`, label: null };
    const marks = [fault && Plot.ruleX([fault.atMs / 1000], { stroke: 'var(--bad)' }), ...lines(points)];
    // A backlog of one order must not fill its chart.
    const max = Math.max(MIN_AXIS_END, ...points.flat().map(([, value]) => value || 0));
    const y = { domain: [0, max], ...(label === 'time' ? { label: null, tickFormat: formatMs } : { label }) };
    return [legend(Object.keys(readers)), plot(label, { x, y, marks, height: 170, marginBottom: 24, marginLeft: 52 })];
  };
  const failed: Reader = ({ failures }) => failures && sum(Object.values(failures));
  // Workers confirm in batches, so single seconds cannot be compared.
  const smoothed: Reader = ({ second, confirmed }) => {
    const around = series.slice(Math.max(0, second - 2), second + 1);
    return confirmed === undefined ? undefined : sum(around.map((point) => point.confirmed ?? 0)) / around.length;
  };
  const charts = [
    [
      'Rates',
      chart('per second', {
        buyers: ({ offered }) => offered,
        'accepted orders': ({ acked }) => acked,
        'failed requests': failed,
        'confirmed orders (mean of 3 s)': smoothed,
      }),
    ],
    ['Latency of accepted orders', chart('time', { p50: ({ p50Ms }) => p50Ms, p99: ({ p99Ms }) => p99Ms })],
    [
      'Backlog',
      chart('count', {
        'orders without a decision': ({ backlog }) => backlog,
        'records that no worker has read': ({ lag }) => lag,
      }),
    ],
    ['From the order to its confirmation', chart('time', { 'longest of the second': ({ longestMs }) => longestMs })],
  ] as const;
  const rows = groups
    .flatMap((group) => group.slice(0, 1))
    .map((one) =>
      [one.second, one.offered, one.acked, one.confirmed, failed(one), one.p50Ms, one.p99Ms, one.backlog, one.lag].map(
        optional,
      ),
    );
  const guide = `p99 is the time within which 99 of 100 orders were accepted, and p50 the time for half of them. A line has a gap where nothing was measured.${fault ? ' The red line is the fault.' : ''}`;
  return section(
    { title: 'Second by second', guide, isWide: true },
    html`<div class="seconds">${panels(charts.flatMap(([title, content]) => (content === null ? [] : [[html`<b>${title}</b>`, content] as const])))}</div>`,
    foldedTable('Table of the seconds', [
      ['second', 'buyers', 'accepted', 'confirmed', 'failed', 'p50 in ms', 'p99 in ms', 'backlog', 'lag'],
      ...rows,
    ]),
  );
}
