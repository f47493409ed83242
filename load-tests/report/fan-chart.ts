/** Where the fans of a rehearsal are over time, as stacked areas for the browser and as stacked bars for a terminal. */
import * as Plot from '@observablehq/plot';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import type { FanCounts } from '../engine/run-folder/rehearsal.ts';
import { MAX_POINTS } from './detail-charts.ts';
import { formatNumber } from './labels.ts';
import { type Content, foldedTable, html, section } from './markup.ts';
import { colour, plot } from './plot.ts';
import type { Table } from './tables.ts';

/** From the bottom of the chart to its top. */
const STATES = [
  { state: 'bought', name: 'have bought', glyph: '█', fill: colour(2) },
  { state: 'shopping', name: 'shop', glyph: '▒', fill: colour(1) },
  { state: 'waiting', name: 'wait', glyph: '░', fill: colour(0) },
  { state: 'gone', name: 'have gone', glyph: '·', fill: 'var(--line-strong)' },
] as const;
const TEXT = { rows: 10, width: 24 };

/** Returns at most `count` evenly spaced seconds, including the last one. */
function sample({ series }: Attempt, count: number): (FanCounts & { readonly second: number })[] {
  const step = Math.ceil(series.length / count);
  return series.flatMap(({ second, fans }) =>
    fans && (second % step === 0 || second === series.length) ? { second, ...fans } : [],
  );
}

export function fanTable(attempt: Attempt): Table {
  const rows = sample(attempt, TEXT.rows).map((point) => {
    let bar = '';
    let fans = 0;
    for (const { state, glyph } of STATES) {
      fans += point[state];
      bar = bar.padEnd(Math.round((TEXT.width * fans) / attempt.counts.offered), glyph);
    }
    return [`${point.second} s`, ...STATES.map(({ state }) => formatNumber(point[state])), bar];
  });
  return rows.length === 0 ? [] : [['Fans', ...STATES.map(({ name, glyph }) => `${glyph} ${name}`), ''], ...rows];
}

export function fanChart(attempt: Attempt): Content {
  const points = sample(attempt, MAX_POINTS);
  const areas = STATES.flatMap(({ state, fill }) => [
    { second: 0, fans: 0, fill },
    ...points.map((point) => ({ second: point.second, fans: point[state], fill })),
  ]);
  const title = 'Where the fans were';
  const chart = plot(title, {
    x: { ticks: Math.min(points.length, 5), tickFormat: (second: number) => `${second} s`, label: null },
    y: { label: null },
    color: { type: 'identity' },
    marks: [Plot.areaY(areas, { x: 'second', y: 'fans', fill: 'fill', stroke: 'var(--paper)', strokeWidth: 0.5 })],
    marginTop: 10,
    marginBottom: 24,
  });
  const names = STATES.map(
    ({ name, fill }) => html`<span><i aria-hidden="true" style="color:${fill}">■</i> ${name}</span>`,
  );
  const rows = points.map((point) => [point.second, ...STATES.map(({ state }) => point[state])].map(formatNumber));
  return section(
    {
      title,
      guide: 'The time counts from the first fan. Those who have gone found no seat, left their basket or gave up.',
    },
    html`<figure><p class="legend">${names}</p>${chart}</figure>`,
    foldedTable('Table of the fans', [['second', ...STATES.map(({ name }) => name)], ...rows]),
  );
}
