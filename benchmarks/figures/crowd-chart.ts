/** The README's chart, as a file of its own that follows the reader's theme. */
import { colour, lines, plot } from '@seatlog/load-tests/report/plot';
import type { CrowdResult, CrowdsReport } from '../sale/crowds.ts';

const PANEL = { width: 380, height: 210 };
const LEGEND_HEIGHT = 26;
const STYLE = `svg { font: 12px system-ui, sans-serif; color: #1f2328; --series-1: #0072b2; --series-2: #c98500 }
@media (prefers-color-scheme: dark) { svg { color: #e6edf3; --series-1: #56b4e9; --series-2: #e69f00 } }`;

export function crowdChart({ shop, minimal }: CrowdsReport): string {
  const panel = (label: string, read: (crowd: CrowdResult) => number): string =>
    plot(label, {
      ...PANEL,
      marginRight: 24,
      x: { label: 'buyers per second', zero: true, ticks: shop.map(({ offeredPerSecond }) => offeredPerSecond) },
      y: { label, zero: true },
      marks: lines([shop, minimal].map((crowds) => crowds.map((one) => [one.offeredPerSecond, read(one)] as const))),
    }).markup;
  const panels = [
    panel('accepted orders per second', ({ acceptedPerSecond }) => acceptedPerSecond),
    panel('seconds within which 99 % have a response', ({ waitMs }) => waitMs.p99 / 1000),
  ];
  const legend = ['● the whole shop', '■ the minimal sale'].map(
    (text, index) => `<text x="${4 + 130 * index}" y="14" fill="${colour(index)}">${text}</text>`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${2 * PANEL.width}" height="${PANEL.height + LEGEND_HEIGHT}" viewBox="0 0 ${2 * PANEL.width} ${PANEL.height + LEGEND_HEIGHT}">`,
    `<style>${STYLE}</style>`,
    ...legend,
    ...panels.map((markup, index) => `<g transform="translate(${index * PANEL.width},${LEGEND_HEIGHT})">${markup}</g>`),
    '</svg>\n',
  ].join('\n');
}
