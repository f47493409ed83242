/** A chart over the time of a test. Pointing at a moment shows its figures, which needs only CSS. */
import * as Plot from '@observablehq/plot';
import { sum } from '../run/statistics/sum.ts';
import { formatMs, formatNumber } from './labels.ts';
import { html, type Markup } from './markup.ts';
import { colour, figure, formatTick, glyph, glyphText, legend, lines, plot, WIDTH } from './plot.ts';
import type { Second, TestResult } from './load/test-result.ts';

const MAX_MOMENTS = 120;
/** In the units of the chart. The rows above its frame hold the labels of the faults, and the marked seconds. */
const FRAME = { height: 150, left: 50, right: 14, bottom: 24, row: 13 };
const LETTER_WIDTH = 6.8;
const MAX_LABEL_LENGTH = Math.floor(WIDTH / LETTER_WIDTH);
const BAD = 'var(--bad)';
/** Keeps a label readable where it crosses a line. */
const HALO = { stroke: 'var(--paper)', strokeWidth: 4 };

export type Reader = (second: Second) => number | null | undefined;

export interface Line {
  readonly name: string;
  readonly seconds: readonly Second[];
  readonly read: Reader;
}

export interface TimeChart {
  readonly title: string;
  /** Tells its file from those of the other questions and tests. */
  readonly scope: readonly string[];
  /** How to read it. */
  readonly note: string;
  readonly isTime: boolean;
  readonly lines: readonly Line[];
  readonly faults: TestResult['faults'];
  readonly limits?: readonly { readonly label: string; readonly values: readonly number[] }[];
  /** A moment that is no fault. */
  readonly milestone?: { readonly label: string; readonly atMs: number } | undefined;
  /** Counts that have no place on the axis, by their labels. Each gets a row of crosses above the frame. */
  readonly marked?: Readonly<Record<string, Reader>>;
}

/** A line by moment. A moment is a second, or `size` seconds in a long test. */
interface Series {
  readonly name: string;
  /** The highest of each moment, so that a long test hides no peak. NaN if nothing was measured. */
  readonly values: readonly number[];
  readonly marked: readonly { readonly label: string; readonly counts: readonly number[] }[];
}

function seriesOf({ lines: all, marked = {} }: TimeChart, moments: number, size: number): Series[] {
  return all.map(({ name, seconds, read }) => {
    const byMoment = (reader: Reader): number[][] =>
      Array.from({ length: moments }, (_, index) =>
        seconds.slice(index * size, (index + 1) * size).flatMap((second) => reader(second) ?? []),
      );
    return {
      name,
      values: byMoment(read).map((values) => (values.length === 0 ? NaN : Math.max(...values))),
      marked: Object.entries(marked).map(([label, count]) => ({ label, counts: byMoment(count).map(sum) })),
    };
  });
}

const BANDS = 'A red line marks the start of a fault, and the red band shows how long the fault lasted.';

export function timeChart(own: TimeChart): Markup {
  const hasBands = own.faults.some(({ fromMs, toMs }) => (toMs ?? fromMs) > fromMs);
  const chart = hasBands ? { ...own, note: `${own.note} ${BANDS}`.trim() } : own;
  const length = Math.max(...chart.lines.map(({ seconds }) => seconds.length));
  const size = Math.ceil(length / MAX_MOMENTS);
  const moments = Math.ceil(length / size);
  const series = seriesOf(chart, moments, size);
  const format = (value = NaN): string => (Number.isNaN(value) ? '–' : (chart.isTime ? formatMs : formatNumber)(value));
  const columns = Array.from({ length: moments }, (_, moment) => {
    const [from, to] = [moment * size, (moment + 1) * size];
    const figures = series.map(({ name, values, marked }, index) => {
      const others = marked.map(({ label, counts }) => (counts[moment] ? `, ${counts[moment]} ${label}` : ''));
      return html`<br>${glyph(index)} ${name}: <b>${format(values[moment])}</b><b class="bad">${others}</b>`;
    });
    const now = chart.faults.filter(({ fromMs, toMs }) => fromMs < 1000 * to && (toMs ?? fromMs) >= 1000 * from);
    const faults = [...new Set(now.map(({ label }) => label))].map(
      (text) => html`<br><span class="bad">${text}</span>`,
    );
    return html`<div tabindex="-1"><p class="${moment < moments / 2 && 'right'}">${from} to ${to} s${figures}${faults}</p></div>`;
  });
  const percent = (margin: number): string => `${((100 * margin) / WIDTH).toFixed(1)}%`;
  const picture = html`<div class="pointable">${pictureOf(chart, series, moments * size, size)}
    <div class="moments" style="inset:0 ${percent(FRAME.right)} 0 ${percent(FRAME.left)}">${columns}</div></div>`;
  return figure(html`<b>${chart.title}</b>${legend(series.map(({ name }) => name))}`, picture, chart.note);
}

function pictureOf(chart: TimeChart, series: readonly Series[], end: number, size: number): Markup {
  const { title, scope, note, isTime, limits = [], milestone } = chart;
  const middleOf = (moment: number): number => (moment + 0.5) * size;
  const crosses = series.flatMap(({ marked }, index) =>
    marked.flatMap(({ label, counts }) => (sum(counts) > 0 ? { label, counts, index } : [])),
  );
  const faults = chart.faults.filter(({ fromMs }) => fromMs <= 1000 * end);
  const labels = [...Map.groupBy(faults, ({ label }) => label).values()];
  const rows = labels.length + crosses.length + (milestone ? 1 : 0);
  const above = (row: number): number => FRAME.row * (row - rows) - (rows > 0 ? 7 : 0);
  const marks = [
    ...labels.flatMap((same, row) => periodMarks(same, end, above(row), BAD)),
    ...(milestone
      ? periodMarks([{ ...milestone, fromMs: milestone.atMs, toMs: null }], end, above(rows - 1), 'var(--ink)')
      : []),
    ...crosses.flatMap(({ label, index, counts }, row) => {
      const dy = above(labels.length + row);
      const seconds = counts.flatMap((count, moment) => (count > 0 ? middleOf(moment) : []));
      // Several lines can each have such a row, so its label is like the line's entry in the legend.
      const [text, fill] = series.length > 1 ? [`${glyphText(index)} ${label}`, colour(index)] : [label, BAD];
      return [
        Plot.text([text], { frameAnchor: 'top-left', textAnchor: 'end', dx: -2, dy, fill, fontWeight: 700 }),
        Plot.dotX(seconds, { frameAnchor: 'top', dy: dy + 4, symbol: 'times', r: 3, stroke: colour(index) }),
      ];
    }),
    ...lines(series.map(({ values }) => values.map((value, moment) => [middleOf(moment), value]))),
    ...limits.flatMap(({ label, values }) => [
      Plot.ruleY(values, { stroke: 'var(--ink)', strokeDasharray: '5 3' }),
      Plot.textY([Math.max(...values)], {
        text: () => label,
        frameAnchor: 'right',
        dy: -7,
        fill: 'var(--ink)',
        ...HALO,
      }),
    ]),
  ];
  // A backlog of one order must not fill its chart, and the label of a limit needs room above it.
  const max = Math.max(
    10,
    ...series.flatMap(({ values }) => values.filter(Boolean)),
    ...limits.flatMap(({ values }) => values.map((value) => 1.15 * value)),
  );
  const marginTop = 8 - above(0);
  return plot(
    [title, ...scope].join(', '),
    {
      height: marginTop + FRAME.height + FRAME.bottom,
      marginTop,
      marginLeft: FRAME.left,
      marginRight: FRAME.right,
      marginBottom: FRAME.bottom,
      x: { domain: [0, end], ticks: Math.min(end, 6), tickFormat: (at: number) => `${at} s`, label: null },
      y: { domain: [0, max], tickFormat: isTime ? formatMs : formatTick, label: null },
      marks,
    },
    series.map(({ name }) => name),
    note,
  );
}

/** The periods with one label, which is drawn `dy` above the frame. The tests of a list each have such a fault. */
function periodMarks(faults: TestResult['faults'], end: number, dy: number, ink: string): Plot.Markish[] {
  const periods = faults.map(({ fromMs, toMs }) => ({
    from: Math.min(end, fromMs / 1000),
    to: Math.min(end, (toMs ?? fromMs) / 1000),
  }));
  const { label = '' } = faults[0] ?? {};
  const x = Math.min(...periods.map(({ from }) => from));
  const text = label.length > MAX_LABEL_LENGTH ? `${label.slice(0, MAX_LABEL_LENGTH - 1)}…` : label;
  // The label is centred on its line, unless it would then leave the chart.
  const position = FRAME.left + ((WIDTH - FRAME.left - FRAME.right) * x) / end;
  const half = (LETTER_WIDTH * text.length) / 2;
  const dx = Math.min(Math.max(position, half), WIDTH - half) - position;
  return [
    Plot.rectX(periods, { x1: 'from', x2: 'to', fill: ink, fillOpacity: 0.1 / periods.length }),
    Plot.ruleX(periods, { x: 'from', stroke: ink, insetTop: dy + FRAME.row - 2 }),
    Plot.textX([x], { text: () => text, frameAnchor: 'top', dx, dy, fill: ink, ...HALO }),
  ];
}
