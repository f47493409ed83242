/** Draws the measurements and the intervals from which the answer of a list follows. */
import * as Plot from '@observablehq/plot';
import { CONFIDENCE, DEFAULT_TOLERANCE } from '@seatlog/view-contracts/noise';
import type { Plan } from '../engine/plan/plan.ts';
import { distanceFromOne } from '../engine/statistics/difference.ts';
import { hasOnlyParts, measured, measuredParts } from '../engine/statistics/load-changes.ts';
import { changeOf, type Ranking } from '../engine/statistics/rank-values.ts';
import { capitalize, saleLabel, formatInterval, formatNumber, formatPercent, formatValue } from './labels.ts';
import { flagsOf } from './list-answer.ts';
import { type Content, html, type Markup, section } from './markup.ts';
import { colour, legend, lines, MAX_SERIES, panels, plot, type Point } from './plot.ts';

const ROW_HEIGHT = 44;

export function turnSection(plan: Plan, ranking: Ranking): Content {
  const { from, deciding } = ranking.shown;
  if (deciding.interval === null) return null;
  const guide = `Each bar contains the true ratio with ${formatPercent(CONFIDENCE)} confidence. A difference is small if its bar is inside the grey band of ${formatPercent(DEFAULT_TOLERANCE)}, or if no buyer would feel it.`;
  return section(
    { title: 'How sure the answer is', guide, isWide: true },
    panels([
      [html`<b>${capitalize(saleLabel(deciding.name))}</b>`, sampleChart(plan, ranking)],
      [html`<b>Compared with ${flagsOf(plan, from)}</b>`, ratioChart(plan, ranking)],
    ]),
  );
}

function sampleChart(plan: Plan, { values, shown: { from, to, deciding } }: Ranking): Content {
  const drawn = values.length > MAX_SERIES ? [from, to] : values;
  const [read, label] = values.some(hasOnlyParts)
    ? [measuredParts, 'part of the test']
    : [measured, from.turns ? 'turn' : 'test'];
  const series = drawn.map((value) => read(value, deciding.name).map((sample, index): Point => [index + 1, sample]));
  const freshShops = (from.turns ?? []).flatMap(({ shop }, index, all) =>
    index > 0 && shop !== all[index - 1]?.shop ? index + 0.5 : [],
  );
  const chart = plot(`The ${saleLabel(deciding.name)} in each ${label}`, {
    marginLeft: 56,
    x: { label, tickFormat: (tick: number) => (Number.isInteger(tick) ? String(tick) : '') },
    y: { zero: true, label: null, tickFormat: (tick: number) => formatValue(deciding.name, tick) },
    marks: [
      Plot.ruleX(freshShops, { strokeDasharray: '3 3', strokeOpacity: 0.5 }),
      Plot.textX(freshShops.slice(0, 1), {
        text: () => 'fresh shops',
        frameAnchor: 'bottom',
        textAnchor: 'start',
        dx: 6,
        dy: -6,
      }),
      lines(series),
    ],
  });
  return [legend(drawn.map((value) => flagsOf(plan, value))), chart];
}

function ratioChart(plan: Plan, ranking: Ranking): Markup {
  const rows = ranking.values.flatMap((value, index) => {
    const interval = changeOf(ranking, value)?.interval;
    if (!interval) return [];
    const text = `${flagsOf(plan, value)}: ${formatInterval(interval)}`;
    const stroke = ranking.values.length > MAX_SERIES ? 'currentColor' : colour(index);
    return { text, stroke, low: interval[0], high: interval[1] };
  });
  const end = Math.max(
    2,
    ...rows.flatMap(({ low, high }) => [low, high].map((one) => Math.ceil(1 + distanceFromOne(one)))),
  );
  const band = 1 + DEFAULT_TOLERANCE;
  return plot(rows.map(({ text }) => text).join(', '), {
    height: ROW_HEIGHT * (rows.length + 1.5),
    marginLeft: 24,
    x: {
      type: 'log',
      domain: [1 / end, end],
      ticks: [1 / end, 1, end],
      tickFormat: (tick: number) => `×${formatNumber(tick)}`,
      label: null,
    },
    y: { type: 'point', domain: rows.map(({ text }) => text), axis: null, grid: false },
    color: { type: 'identity' },
    marks: [
      Plot.rect([band], { x1: 1 / band, x2: band, fill: 'currentColor', fillOpacity: 0.12 }),
      Plot.ruleX([1], { strokeOpacity: 0.3 }),
      Plot.ruleY(rows, {
        y: 'text',
        x1: 'low',
        x2: 'high',
        stroke: 'stroke',
        strokeWidth: 6,
        strokeLinecap: 'round',
        dy: 8,
      }),
      Plot.text(rows, { y: 'text', text: 'text', frameAnchor: 'left', dy: -8 }),
    ],
  });
}
