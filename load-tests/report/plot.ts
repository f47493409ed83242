/** Renders charts as SVG with Observable Plot. Colours are CSS variables, so that they follow the theme of the page. */
import * as Plot from '@observablehq/plot';
import { terminalText } from '@seatlog/runtime';
import { parseHTML } from 'linkedom';
import { formatNumber } from './labels.ts';
import { type Content, html, type Markup } from './markup.ts';

const SYMBOLS = ['circle', 'square', 'triangle', 'diamond', 'cross', 'star'] as const;
const GLYPHS = ['●', '■', '▲', '◆', '✚', '★'];
const MAX_SERIES = SYMBOLS.length;
const MAX_SYMBOLS_PER_LINE = 8;
export const WIDTH = 380;
/** A file has no style sheet, so it gets the light colours of report.css. */
const FILE_COLOURS: Readonly<Record<string, string>> = {
  ...{ paper: '#fff', bad: '#b3201b', 'series-1': '#0072b2', 'series-2': '#c98500', 'series-3': '#009e73' },
  ...{ 'series-4': '#b85c90', 'series-5': '#d55e00', 'series-6': '#5d5952' },
};
const FILE_MARGIN = 12;
const LINE_HEIGHT = 14;
/** Matches as many words as fit into a line of a file. */
const FILE_LINE = /\S.{0,64}(?=\s|$)|\S{1,65}/g;

export const colour = (index: number): string => `var(--series-${(index % MAX_SERIES) + 1})`;

/** When the colours repeat, each comes with another symbol. */
const shapeOf = (index: number): number => (index + Math.floor(index / MAX_SERIES)) % MAX_SERIES;

const symbol = (index: number): (typeof SYMBOLS)[number] => SYMBOLS[shapeOf(index)] ?? 'circle';

export const glyphText = (index: number): string => GLYPHS[shapeOf(index)] ?? '';

export const glyph = (index: number): Markup =>
  html`<i aria-hidden="true" style="color:${colour(index)}">${glyphText(index)}</i>`;

/** A line has a gap where y is NaN. */
type Point = readonly [x: number, y: number];

/** Returns a line for each series, with the colour and the symbol that `legend` shows for its index. */
export function lines(series: readonly (readonly Point[])[]): Plot.Markish[] {
  return series.flatMap((points, index) => {
    const step = Math.ceil(points.length / MAX_SYMBOLS_PER_LINE);
    // Staggered, so that lines on top of each other remain visible.
    const isGap = (position: number): boolean => Number.isNaN(points[position]?.[1] ?? NaN);
    // A point between two gaps has no line, so it needs its symbol.
    const marked = points.filter(
      (_, position) =>
        !isGap(position) && (position % step === index % step || (isGap(position - 1) && isGap(position + 1))),
    );
    return [
      Plot.line(points, { stroke: colour(index), strokeWidth: 1.75 }),
      Plot.dot(marked, { fill: colour(index), symbol: symbol(index), r: 3.2 }),
    ];
  });
}

export function legend(names: readonly string[]): Markup {
  return html`<p class="legend">${names.map((name, index) => html`<span>${glyph(index)} ${name}</span>`)}</p>`;
}

export function formatTick(value: number): string {
  return value >= 1000 ? `${formatNumber(value / 1000)}k` : formatNumber(value);
}

/** The chart is as wide as a phone. Wider pages show several side by side. `names` and `note` explain its file. */
export function plot(label: string, options: Plot.PlotOptions, names: readonly string[] = [], note = ''): Markup {
  const svg = Plot.plot({
    document: parseHTML('<html></html>').document,
    width: WIDTH,
    className: 'plot',
    ...options,
    x: { tickSize: 0, tickPadding: 7, labelArrow: 'none', ...options.x },
    y: { grid: true, ticks: 4, tickSize: 0, nice: 4, tickFormat: formatTick, labelArrow: 'none', ...options.y },
  });
  svg.querySelector('style')?.remove();
  // Plot labels groups that have no role, which ARIA forbids.
  for (const group of svg.querySelectorAll('[aria-label]')) group.removeAttribute('aria-label');
  svg.setAttribute('role', 'img');
  svg.setAttribute('aria-label', label);
  const roundCoordinates = (attribute: string): string => attribute.replace(/(\.\d)\d+/g, '$1');
  const markup = String(svg.outerHTML).replace(/ (d|transform|[xy][12]?|width|height)="[^"]*"/g, roundCoordinates);
  return {
    markup,
    charts: [{ title: label, svg: svgFile(label, names, note, markup, Number(svg.getAttribute('height'))) }],
  };
}

/** Puts the title, the note and the legend above a chart, on white. */
function svgFile(title: string, names: readonly string[], note: string, markup: string, chartHeight: number): string {
  const wrapped = (text: string): string[] => terminalText(text).match(FILE_LINE) ?? [];
  const texts = [
    ...wrapped(title).map((line) => html`<tspan font-weight="bold">${line}</tspan>`),
    ...wrapped(note),
    ...names.map(
      (name, index) => html`<tspan fill="${colour(index)}">${glyphText(index)}</tspan> ${terminalText(name)}`,
    ),
  ].map((text, line) => html`<text y="${LINE_HEIGHT * (line + 0.5)}">${text}</text>`);
  const top = LINE_HEIGHT * texts.length;
  const [width, height] = [WIDTH + 2 * FILE_MARGIN, top + chartHeight + 2 * FILE_MARGIN];
  const chart = markup.replace('<svg ', `<svg overflow="visible" y="${top}" `);
  const file = html`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${2 * width}" height="${2 * height}" font-family="sans-serif" font-size="10" color="#1b1a18">
    <rect width="100%" height="100%" fill="#fff"/>
    <g transform="translate(${FILE_MARGIN} ${FILE_MARGIN})">${texts}${{ markup: chart }}</g></svg>
  `;
  return file.markup.replace(/var\(--([\w-]+)\)/g, (_, name: string) => FILE_COLOURS[name] ?? 'currentColor');
}

export function figure(caption: Content, chart: Content, note = ''): Markup {
  return html`<figure><figcaption>${caption}</figcaption>${chart}<small>${note}</small></figure>`;
}

export const panels = (figures: Content): Markup => html`<div class="panels">${figures}</div>`;
