/** The pace of a queue over time, beside the rates at which buyers were admitted and their orders confirmed. */
import * as Plot from '@observablehq/plot';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { sum } from '../engine/statistics/sum.ts';
import { MAX_POINTS } from './detail-charts.ts';
import { optional } from './labels.ts';
import { type Content, foldedTable, html, htmlTable, section } from './markup.ts';
import { legend, lines, plot, type Point } from './plot.ts';

/** Rounds and batches do not keep to the seconds of the test, so each point is a mean of at least so many. */
const MIN_SECONDS_PER_POINT = 3;
const SERIES = { pace: 'pace', admitted: 'admitted buyers', confirmed: 'confirmed orders' } as const;
const LIMITS = new Map(
  Object.entries({
    growth: 'the automatic pace',
    setting: 'the pace that was set',
    operator: "the operator's limit or pause",
    api: 'requests waited for the API',
    workers: 'the workers',
    'first-orders': 'waiting for the first orders',
    arrivals: 'a rush of arrivals',
    provider: 'the payment provider',
    seats: 'the free seats',
    shoppers: 'the limit of shoppers',
  }),
);

type Rates = Readonly<Record<keyof typeof SERIES, number | undefined>> & { readonly second: number };

const mean = (values: readonly number[]): number | undefined =>
  values.length === 0 ? undefined : sum(values) / values.length;

function ratesOf({ series, confirmations = [] }: Attempt): Rates[] {
  const size = Math.max(MIN_SECONDS_PER_POINT, Math.ceil(series.length / MAX_POINTS));
  const confirmed = new Map(confirmations.map((point) => [point.second, point.confirmed]));
  return [...Map.groupBy(series, (_, index) => Math.floor(index / size)).values()].map((group) => ({
    second: group.at(-1)?.second ?? 0,
    pace: mean(group.flatMap(({ admission }) => admission?.pace ?? [])),
    admitted: mean(group.flatMap(({ admission }) => admission?.admittedPerSecond ?? [])),
    confirmed: mean(group.map(({ second }) => confirmed.get(second) ?? 0)),
  }));
}

/** Empty if no queue opened, or if the shop's metrics do not have its pace. */
export function paceChart(attempt: Attempt): Content {
  const admissions = attempt.series.flatMap(({ admission }) => admission ?? []);
  if (admissions.length === 0) return null;
  const rates = ratesOf(attempt);
  const names = Object.keys(SERIES) as (keyof typeof SERIES)[];
  const title = 'The pace of the queue';
  const chart = plot(title, {
    x: { domain: [0, attempt.series.length], ticks: 5, tickFormat: (second: number) => `${second} s`, label: null },
    y: { label: 'per second', zero: true },
    marks: [
      attempt.fault && Plot.ruleX([attempt.fault.atMs / 1000], { stroke: 'var(--bad)' }),
      ...lines(names.map((name) => rates.map((point): Point => [point.second, point[name] ?? NaN]))),
    ],
    marginBottom: 24,
  });
  const rows = rates.map((point) => [point.second, ...names.map((name) => point[name])].map(optional));
  const limits = [...Map.groupBy(admissions, ({ limit }) => limit)].map(([limit, seconds]) => [
    limit === null ? 'nothing' : (LIMITS.get(limit) ?? limit),
    optional(seconds.length),
    optional(mean(seconds.map(({ pace }) => pace))),
  ]);
  return html`<div class="wide panels halves">${[
    section(
      {
        title,
        guide:
          'The pace is the orders per second for which buyers may be admitted. Their orders follow a shopping time later.',
      },
      html`<figure>${legend(Object.values(SERIES))}${chart}</figure>`,
      foldedTable('Table of the pace', [['second', ...Object.values(SERIES)], ...rows]),
    ),
    section(
      {
        title: 'What limited the pace',
        guide: 'In each second, the lowest limit decides. They are listed as they first appeared.',
      },
      htmlTable('Limits of the pace', [['Limit', 'seconds', 'mean pace'], ...limits]),
    ),
  ]}</div>`;
}
