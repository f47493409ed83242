/** One figure of each value of a list, beside its limit. */
import * as Plot from '@observablehq/plot';
import { isNever } from '../../run/statistics/numbers.ts';
import { capitalize, saleLabel } from '../labels.ts';
import { type Content, html } from '../markup.ts';
import { colour, figure, plot } from '../plot.ts';

/** `index` selects the colour. Each bar has its text above it, so that a long name is not cut off. */
export function barChart(
  name: string,
  bars: readonly { value: number | null; limit?: number; text: string; index: number }[],
  scope: readonly string[],
  note: string,
): Content {
  const title = capitalize(saleLabel(name));
  const finite = bars.flatMap(({ value, limit }) => [value ?? 0, limit ?? 0]).filter((one) => !isNever(name, one));
  const max = 1.1 * Math.max(0, ...finite) || 1;
  const marks = bars.flatMap(({ value, limit, text, index }) => {
    const bar = { y1: index + 0.5, y2: index + 0.85 };
    return [
      Plot.text([text], { x: 0, y: index + 0.27, textAnchor: 'start', fill: 'var(--ink)' }),
      Plot.rect([0], { ...bar, x1: 0, x2: max, fill: 'currentColor', fillOpacity: 0.12 }),
      Plot.rect([0], { ...bar, x1: 0, x2: Math.min(max, value ?? 0), fill: colour(index) }),
      Plot.ruleX(limit === undefined ? [] : [limit], {
        ...{ y1: index + 0.42, y2: index + 0.95 },
        ...{ stroke: 'var(--ink)', strokeWidth: 2, strokeDasharray: '4 2' },
      }),
    ];
  });
  const rows = (bars.at(-1)?.index ?? 0) + 1;
  const axes = { x: { domain: [0, max], axis: null }, y: { domain: [rows, 0], axis: null, grid: false, nice: false } };
  const chart = plot([title, ...scope].join(', '), { height: 44 * rows, margin: 2, ...axes, marks }, [], note);
  return figure(html`<b>${title}</b>`, chart, note);
}
