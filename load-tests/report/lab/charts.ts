/** The charts of the lab. */
import * as Plot from '@observablehq/plot';
import type { Attempt } from '../../run/run-folder/attempt.ts';
import type { Cell } from '../../run/statistics/cell.ts';
import type { RunSummary } from '../../run/statistics/summarize-run.ts';
import { capitalize, cellLabel, faultLabel, figureLabel, formatMs, formatNumber, formatValue } from '../labels.ts';
import { html, type Markup } from '../markup.ts';
import { colour, figure, plot } from '../plot.ts';
import { type Reader, timeChart } from '../time-chart.ts';

/** Keeps the page small. The files of the run have everything. */
const MAX_TIMELINES = 6;
const ROW_HEIGHT = 30;
/** A failover takes a thousand times as long as a request, so figures that far apart get a logarithmic scale. */
const MAX_LINEAR_RATIO = 100;

const TIMELINE_SERIES: Readonly<Record<string, Reader>> = {
  offered: ({ offered }) => offered,
  acknowledged: ({ acked }) => acked,
  delivered: ({ delivered }) => delivered,
  'consumer lag': ({ lag }) => lag,
};

/** The chart that answers the question comes first. */
export function labCharts(summary: RunSummary): Markup[] {
  const { plan, cells, mainFigures } = summary;
  const names = mainFigures.filter((name) => name !== 'offeredPerSecond' || plan.figures.includes(name));
  return [...(cells.length > 1 ? names.map((name) => intervalChart(summary, name)) : []), ...timelines(summary)];
}

/** With `earlierCells`, each cell has a row for an earlier run, and one for this run. */
export function intervalChart(
  { plan, cells, noise }: RunSummary,
  name: string,
  earlierCells?: ReadonlyMap<string, Cell>,
): Markup {
  const rowOf = (cell: Cell | undefined, y: string) => (cell?.figures[name] ? [{ ...cell.figures[name], y }] : []);
  const rows = cells.flatMap((cell) => {
    const label = cellLabel(plan, cell);
    return earlierCells
      ? [...rowOf(earlierCells.get(cell.cell), `${label}, before`), ...rowOf(cell, `${label}, after`)]
      : rowOf(cell, label);
  });
  const [min, max] = [Math.min(...rows.map(({ low }) => low)), Math.max(...rows.map(({ high }) => high))];
  const isLogarithmic = min > 0 && max / min > MAX_LINEAR_RATIO;
  const baseline = rows.filter(({ word }) => word === 'baseline' && !earlierCells).map(({ median }) => median);
  const factor = 1 + (noise[name] ?? 0);
  const format = (value: number): string => formatValue(name, value);
  const marks = [
    Plot.rectX(baseline, { x1: (x) => x / factor, x2: (x) => x * factor, fill: 'currentColor', fillOpacity: 0.15 }),
    Plot.text(rows, { y: 'y', text: 'y', frameAnchor: 'left', dy: -7, lineWidth: 32, textOverflow: 'ellipsis-middle' }),
    Plot.ruleY(rows, { y: 'y', x1: 'low', x2: 'high', dy: 6, stroke: colour(0), strokeWidth: 2 }),
    Plot.dot(rows, { y: 'y', x: 'median', dy: 6, fill: colour(0) }),
    Plot.text(rows, {
      y: 'y',
      text: ({ median }) => format(median),
      frameAnchor: 'right',
      dx: 84,
      dy: 6,
      fill: 'var(--ink)',
    }),
  ];
  const title = capitalize(figureLabel(name));
  const note =
    name === 'capacityPerSecond'
      ? 'The dot is the highest rate that held. The line ends at the first rate that was too high.'
      : `The dot is the median, and the line the range of the attempts.${earlierCells ? '' : ' A grey band is the noise around the baseline.'}`;
  const options: Plot.PlotOptions = {
    height: ROW_HEIGHT * rows.length + 24,
    marginTop: 0,
    marginBottom: 24,
    marginLeft: 14,
    marginRight: 84,
    x: {
      ...(isLogarithmic ? { type: 'log' } : { domain: [0, max || 1] }),
      ticks: 3,
      tickFormat: format,
      grid: true,
      label: null,
    },
    y: { type: 'band', domain: rows.map(({ y }) => y), axis: null, grid: false },
    marks,
  };
  return figure(html`<b>${title}</b>`, plot(title, options, [], note), note);
}

const lostIn = ({ verdict }: Attempt): number => verdict.lost?.found ?? 0;

/** Draws the attempt of each cell that lost the most. Of many cells, it draws some from the worst to the best. */
function timelines({ plan, cells }: RunSummary): Markup[] {
  const all = cells
    .filter(({ settings }) => settings.fault !== 'none' || cells.length === 1)
    .flatMap((cell) => {
      const [attempt] = cell.attempts.filter(({ series }) => series.length > 1).sort((a, b) => lostIn(b) - lostIn(a));
      return attempt === undefined ? [] : [{ cell, attempt }];
    })
    .sort((a, b) => lostIn(b.attempt) - lostIn(a.attempt));
  const step = (all.length - 1) / (MAX_TIMELINES - 1);
  const shown = new Set(Array.from({ length: MAX_TIMELINES }, (_, index) => Math.round(index * step)));
  return all.flatMap(({ cell, attempt }, index) => (shown.has(index) ? timeline(cellLabel(plan, cell), attempt) : []));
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
