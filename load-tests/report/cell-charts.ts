/** The charts with one row or field per cell. They are HTML tables, so they fit any width and screen readers can read them. */
import { waitingFiguresOf } from '../engine/plan/simulated-waiting.ts';
import { isSpeed } from '../engine/statistics/attempt-figures.ts';
import type { Cell, Figure } from '../engine/statistics/cell.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import type { VerdictName } from '../engine/verdict.ts';
import {
  capitalize,
  cellLabel,
  faultLabel,
  figureLabel,
  formatComparison,
  formatNumber,
  formatOutcome,
  formatRange,
  formatValue,
} from './labels.ts';
import { type Content, html, type Markup, scrollable, section } from './markup.ts';
import { checkedAttempts, outcomeText, shownVerdicts, whyMissing } from './tables.ts';

const MAX_DOTS = 12;

function groupedByFault({ cells }: RunSummary, columns: number, rowsOf: (group: readonly Cell[]) => Content): Content {
  const hasFaults = cells.some(({ settings }) => settings.fault !== 'none');
  return [...Map.groupBy(cells, ({ settings }) => settings.fault)].map(([fault, group]) => {
    const heading = html`<tr><th scope="rowgroup" colspan="${columns}">${faultLabel(fault)}`;
    return html`<tbody>${hasFaults && heading}${rowsOf(group)}`;
  });
}

function rowHeading({ plan }: RunSummary, cell: Cell): Markup {
  const settings = cellLabel(plan, cell, ['fault']).split(' ');
  return html`<th scope="row">${settings.map((setting) => html`<span>${setting}</span> `)}`;
}

export function verdictGrid(summary: RunSummary): Content {
  const names = shownVerdicts(summary.cells);
  if (names.length === 0) return null;
  const row = (cell: Cell) => html`<tr>${rowHeading(summary, cell)}
    <td class="optional quiet">${formatNumber(cell.verdict.lost?.examined ?? 0)}${names.map((name) => outcomeField(cell, name))}`;
  const table = html`<table class="verdicts">
    <thead><tr><th>settings<th class="optional">records${names.map((name) => html`<th>${name}`)}
    ${groupedByFault(summary, names.length + 2, (group) => group.map(row))}</table>`;
  const undecided = names.includes('undecided') ? ' Undecided ones got no definite response.' : '';
  const guide = `Totals of all attempts. A lost record was reported as written, but is missing afterwards.${undecided}`;
  return section({ title: `What happened to the records`, guide }, scrollable('Verdicts', table));
}

function outcomeField(cell: Cell, name: VerdictName): Markup {
  const outcome = cell.verdict[name];
  if (name === 'undecided' || outcome === undefined || outcome.found === null)
    return html`<td class="quiet">${outcomeText(cell, name)}`;
  if (outcome.found === 0 && outcome.asExpected) return html`<td class="good">${formatOutcome(outcome)}`;
  const attempts = checkedAttempts(cell, name);
  const frequency = attempts === 1 ? 'expected' : `in ${outcome.attemptsWithAny} of ${attempts} attempts`;
  return html`<td><small>${outcome.asExpected ? frequency : 'unexpected'}</small> <b class="damage">${formatOutcome(outcome)}</b>`;
}

/** With `earlierCells`, each row also shows the same cell of an earlier run instead of the baseline. */
export function intervalChart(summary: RunSummary, name: string, earlierCells?: ReadonlyMap<string, Cell>): Markup {
  const baseline = summary.cells.find(({ cell }) => cell === summary.plan.baseline)?.figures[name];
  const earlierOf = ({ cell }: Cell) => earlierCells?.get(cell)?.figures[name];
  // Each fault has its own scale, because a failover takes a thousand times as long as a request.
  const rowsOf = (group: readonly Cell[]): Content => {
    const max = axisEnd(
      Math.max(...group.flatMap((cell) => [cell.figures[name]?.high ?? 0, earlierOf(cell)?.high ?? 0])),
    );
    const rows = group.map((cell) => {
      const figure = cell.figures[name];
      if (figure === undefined) return html`<tr>${rowHeading(summary, cell)}<td><td class="quiet">${whyMissing(cell)}`;
      const earlier = earlierOf(cell);
      const offered = name === 'ratePerSecond' && cell.figures['offeredPerSecond'];
      const marks = [
        noiseBand(earlier ?? baseline, summary.noise[name] ?? 0, max),
        earlier && html`<g class="earlier">${interval(earlier, max)}</g>`,
        interval(figure, max),
      ];
      const numbers = [
        earlier && `${formatValue(name, earlier.median)} → `,
        html`<b>${formatValue(name, figure.median)}</b> <small>${formatRange(name, figure)}</small>`,
        offered && html`<em>of ${formatValue(name, offered.median)} offered</em>`,
        (summary.cells.length > 1 || earlier) && html`<em>${formatComparison(figure)}</em>`,
      ];
      return html`<tr>${rowHeading(summary, cell)}
        <td class="track"><svg aria-hidden="true"><svg y="50%">${marks}</svg></svg><td>${numbers}`;
    });
    return html`${rows}<tr class="axis" aria-hidden="true"><td><td><span>0</span>${formatValue(name, max)}<td>`;
  };
  const title = capitalize(figureLabel(name));
  const faults = new Set(summary.cells.filter(({ figures }) => name in figures).map(({ settings }) => settings.fault));
  const cells = summary.cells.filter(({ settings }) => faults.has(settings.fault));
  const table = html`<table class="intervals"><thead><tr><th>settings<th colspan="2">median (lowest–highest)
    ${groupedByFault({ ...summary, cells }, 3, rowsOf)}</table>`;
  const reference =
    earlierCells === undefined
      ? 'The grey band is the baseline with its noise.'
      : 'The hollow dot is the earlier run, and the grey band its noise.';
  const guide =
    name === 'capacityPerSecond'
      ? 'The dot is the highest rate that the system kept up with. The line ends at the first rate that was too high.'
      : `${quantileGuide(name)}The dot is the median, and each tick is one attempt. ${reference}`;
  return section({ title, guide, isWorthless: isWorthless(summary, name) }, scrollable(title, table));
}

function quantileGuide(name: string): string {
  const [, percent] = /p(\d\d)Ms$/i.exec(name) ?? [];
  return percent === undefined ? '' : `${percent} of 100 took at most this long. `;
}

function isWorthless({ plan, grade, timedAttempts }: RunSummary, name: string): boolean {
  const isWaiting = waitingFiguresOf(plan).includes(name);
  return grade.name === 'worthless' && timedAttempts.length > 0 && isSpeed(name) && !isWaiting;
}

function axisEnd(max: number): number {
  if (max <= 0) return 1;
  const magnitude = 10 ** Math.floor(Math.log10(max));
  return magnitude * ([1, 1.2, 1.6, 2, 3, 4, 6, 8].find((step) => step * magnitude >= max) ?? 10);
}

const position = (value: number, max: number): string => `${Number(((100 * value) / max).toFixed(1))}%`;

function interval({ median, low, high, values }: Figure, max: number): Markup {
  const ticks = new Set(values.slice(0, MAX_DOTS).map((value) => position(value, max)));
  return html`<line x1="${position(low, max)}" x2="${position(high, max)}"/>
    ${[...ticks].map((x) => html`<rect x="${x}" y="-4" width="1" height="8"/>`)}
    <circle cx="${position(median, max)}" r="4.5"/>`;
}

function noiseBand(reference: Figure | undefined, noise: number, max: number): Content {
  if (reference === undefined || reference.median > max) return null;
  const from = reference.median / (1 + noise);
  const width = Math.min(max, reference.median * (1 + noise)) - from;
  return html`<g class="band"><rect x="${position(from, max)}" y="-50%" width="${position(width, max)}" height="100%"/>
    <rect x="${position(reference.median, max)}" y="-50%" width="1" height="100%"/></g>`;
}
