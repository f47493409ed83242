import { formatNumber } from '../page/formats.ts';
import { axisTicks } from './axis.ts';

const TOP = 12;
const BASE = 112;
const HEIGHT = 132;
const INTERVALS = 4;
/** Horizontal positions are percentages, so that the chart fits its column and the text keeps its size. */
const LEFT = 10;

interface BarChartProps {
  /** Screen readers get the values after this text. */
  readonly label: string;
  /** `part` is a part of the value that is drawn in ink. */
  readonly bars: readonly { readonly value: number; readonly part?: number }[];
  /** Number of bars that the chart has room for. Default: all of them. */
  readonly slots?: number;
  /** Labels of the two ends of the horizontal axis. */
  readonly from: string;
  readonly to: string;
  /** Position of a red line, in bars. */
  readonly mark?: number | null;
}

/** Counts over time. */
export function BarChart({ label, bars, slots = bars.length, from, to, mark = null }: BarChartProps) {
  const values = bars.map(({ value }) => value);
  const ticks = axisTicks(Math.max(INTERVALS, ...values), INTERVALS);
  const height = (value: number) => (value / (ticks.at(-1) ?? 1)) * (BASE - TOP);
  const width = (count: number) => (count / slots) * (100 - LEFT);
  const x = (position: number) => `${LEFT + width(position)}%`;
  const bar = (index: number, value: number, fill: string) => (
    <rect x={x(index + 0.08)} width={`${width(0.84)}%`} y={BASE - height(value)} height={height(value)} fill={fill} />
  );
  return (
    <svg width="100%" height={HEIGHT} role="img" aria-label={`${label}: ${values.join(', ')}`}>
      {ticks.map((tick) => (
        <g key={tick} transform={`translate(0 ${BASE - height(tick)})`}>
          <line class="hair" x1={x(0)} x2="100%" />
          <text x={x(0)} dx="-4" y="4" text-anchor="end">
            {tick >= 1000 ? `${tick / 1000}k` : tick}
          </text>
        </g>
      ))}
      {bars.map(({ value, part = 0 }, index) => (
        <g key={index}>
          <title>{formatNumber(value)}</title>
          {bar(index, value, 'var(--sold)')}
          {bar(index, part, 'var(--ink)')}
        </g>
      ))}
      {mark !== null && <line x1={x(mark)} x2={x(mark)} y2={BASE} stroke="var(--accent)" stroke-width="2" />}
      <text x={x(0)} y={HEIGHT - 4}>
        {from}
      </text>
      <text x="100%" y={HEIGHT - 4} text-anchor="end">
        {to}
      </text>
    </svg>
  );
}
