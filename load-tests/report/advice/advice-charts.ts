import * as Plot from '@observablehq/plot';
import { type Content, section, tableSection } from '../markup.ts';
import { colour, legend, MAX_SERIES, plot, symbol } from '../plot.ts';
import type { Advice, AdviceChart } from './advice.ts';

export function adviceSections({ charts, table }: Advice): Content {
  const guide = 'Where the simulated waiting is long, it decides. Where it is short, the figures show this machine.';
  return [charts.map(chartSection), tableSection('Measured and expected', guide, table)];
}

function chartSection({ title, guide, xLabel, yLabel, series: all }: AdviceChart): Content {
  const series = all.slice(0, MAX_SERIES);
  const domain = [...new Set(series.flatMap(({ measured }) => measured.map(([x]) => Number(x))))].sort((a, b) => a - b);
  const marks = series.flatMap(({ measured, theory }, index) => {
    // Side by side, because equal results are the point of these charts.
    const dx = 7 * (index - (series.length - 1) / 2);
    const sorted = theory.toSorted(([a], [b]) => Number(a) - Number(b));
    return [
      Plot.line(sorted, { stroke: colour(index), strokeWidth: 1.25, strokeDasharray: '4 3', dx }),
      Plot.dot(measured, { fill: colour(index), symbol: symbol(index), r: 4, dx }),
    ];
  });
  const x = { type: 'point', domain, label: xLabel, tickFormat: String } as const;
  return section(
    { title, guide },
    legend(series.map(({ name }) => name)),
    plot(title, { height: 250, x, y: { zero: true, label: yLabel }, marks }),
  );
}
