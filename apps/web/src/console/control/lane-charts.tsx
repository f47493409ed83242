/** Charts that share one time axis. */
import type { ControlRoom } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { axisTicks } from '../axis.ts';
import { formatDuration, formatNumber, formatTime } from '../../page/formats.ts';
import { useWidth } from '../../page/use-width.ts';
import { sum } from './control-texts.ts';
import styles from './control.module.css';

/** A line is broken where points are further apart. */
const MAX_GAP_MS = 2500;
const TICK_SECONDS = [10, 20, 30, 60, 120, 150];
// Sizes in pixels.
const LEFT = 48;
const RIGHT = 10;
const TOP = 7;
const AXIS_HEIGHT = 34;
const BADGE = 9;

export type Point = readonly [at: number, value: number];

export interface Series {
  readonly name: string;
  readonly hint?: string | undefined;
  readonly colour: string;
  /** Default: a line. Bars are stacked. */
  readonly shape?: 'line' | 'dashed' | 'area' | 'bars';
  readonly points: readonly Point[];
}

export interface Lane {
  readonly title: string;
  readonly height: number;
  readonly series: readonly Series[];
  /** Latencies have a logarithmic scale, because a failover takes a thousand times as long as an order. */
  readonly unit?: 'latency' | 'duration';
  readonly isSimulated?: boolean;
  /** Replaces `MAX_GAP_MS`. */
  readonly maxGapMs?: number;
}

export interface Range {
  readonly from: number;
  readonly to: number;
  /** Later points are not drawn. */
  readonly end: number;
}

interface Axis extends Range {
  readonly width: number;
  readonly x: (at: number) => number;
  readonly marks: ControlRoom['marks'];
  /** The time under the pointer. */
  readonly pointed: number | null;
}

interface LaneChartsProps extends Range {
  readonly lanes: readonly Lane[];
  readonly marks?: ControlRoom['marks'];
}

export function LaneCharts({ lanes, from, to, end, marks = [] }: LaneChartsProps) {
  const [element, width] = useWidth<HTMLDivElement>();
  const [pointer, setPointer] = useState<number | null>(null);
  const pixelsPerMs = Math.max(1, width - LEFT - RIGHT) / (to - from);
  const x = (at: number) => Math.round(10 * (LEFT + (at - from) * pixelsPerMs)) / 10;
  const pointed = pointer === null || pointer < LEFT ? null : from + (pointer - LEFT) / pixelsPerMs;
  const axis = { from, to, end, width, x, marks, pointed };
  const stepMs = 1000 * (TICK_SECONDS.find((seconds) => seconds * 1000 * pixelsPerMs > 120) ?? 300);
  const firstTick = Math.ceil(from / stepMs) * stepMs;
  const ticks = Array.from({ length: Math.ceil((to - firstTick) / stepMs) }, (_, index) => firstTick + index * stepMs);
  let badge = -Infinity;
  return (
    <div
      ref={element}
      class={styles['chart']}
      onPointerMove={({ clientX, currentTarget }) => setPointer(clientX - currentTarget.getBoundingClientRect().left)}
      onPointerLeave={() => setPointer(null)}
    >
      {/* Above the lanes, because the last ones are out of view on a laptop. */}
      <svg width="100%" height={AXIS_HEIGHT} aria-hidden="true">
        {ticks
          .filter((at) => x(at) < width - 52)
          .map((at) => (
            <text key={at} x={x(at)} y="11" text-anchor="middle">
              {formatTime(at)}
            </text>
          ))}
        {marks.map(({ id, at, type }) => {
          badge = Math.max(x(at), badge + 2 * BADGE);
          return (
            <g key={id} class={styles['badge']} data-type={type}>
              <circle cx={badge} cy={AXIS_HEIGHT - BADGE} r={BADGE} />
              <text x={badge} y={AXIS_HEIGHT - BADGE + 4} text-anchor="middle">
                {id}
              </text>
            </g>
          );
        })}
      </svg>
      {lanes.map((lane) => (
        <LaneChart key={lane.title} lane={lane} axis={axis} />
      ))}
    </div>
  );
}

function LaneChart({ lane, axis }: { readonly lane: Lane; readonly axis: Axis }) {
  const { title, height, unit, isSimulated } = lane;
  const isLatency = unit === 'latency';
  const { from, end, width, x, marks, pointed } = axis;
  const series = lane.series.map((one) => ({ ...one, points: one.points.filter(([at]) => at >= from && at <= end) }));
  const below = (index: number, point: number) =>
    sum(series.slice(0, index).map(({ points }) => points[point]?.[1] ?? 0));
  const max = Math.max(
    0,
    ...series.flatMap(({ shape, points }, index) =>
      points.map(([, value], point) => value + (shape === 'bars' ? below(index, point) : 0)),
    ),
  );
  const ticks = isLatency
    ? Array.from({ length: Math.max(2, Math.ceil(Math.log10(max))) + 1 }, (_, power) => 10 ** power)
    : axisTicks(Math.max(unit === 'duration' ? 1000 : 10, max), height > 120 ? 5 : height > 80 ? 4 : 2);
  const scale = (value: number) => (isLatency ? Math.log10(Math.max(1, value)) : value);
  const base = height - TOP;
  const y = (value: number) => Math.round(10 * (base - (scale(value) / scale(ticks.at(-1) ?? 1)) * (base - TOP))) / 10;
  const format = unit === undefined ? formatNumber : formatDuration;
  const barWidth = Math.max(1.5, x(from + 800) - x(from));
  return (
    <figure aria-label={title}>
      <figcaption>
        <b>{title}</b>
        {series.length === 0 && <span class="quiet">none</span>}
        {series.map((one) => {
          const value = valueOf(one, pointed);
          return (
            <span key={one.name} class={styles['key']} style={`--colour:var(--${one.colour})`} title={one.hint}>
              {one.name} <b>{value === undefined ? '–' : format(value)}</b>
            </span>
          );
        })}
        {isSimulated && <span class="simulated">With simulated waiting</span>}
      </figcaption>
      <svg width="100%" height={height} aria-hidden="true">
        {ticks.map((tick) => (
          <g key={tick}>
            <path class="hair" d={`M${LEFT} ${y(tick)}H${width}`} />
            <text x={LEFT - 6} y={y(tick) + 4} text-anchor="end">
              {format(tick)}
            </text>
          </g>
        ))}
        {series.map(({ name, colour, shape = 'line', points }, index) => {
          const runs = runsOf(points, lane.maxGapMs).map((run) => run.map(([at, value]) => [x(at), y(value)] as const));
          const paths = {
            line: () => runs.map((run) => `M${run.join('L')}h0`),
            dashed: () => runs.map((run) => `M${run.join('L')}`),
            area: () => runs.map((run) => `M${run[0]?.[0]} ${base}L${run.join('L')}V${base}Z`),
            bars: () =>
              points.flatMap(([at, value], point) => {
                const bottom = y(below(index, point));
                const top = y(below(index, point) + value);
                return value === 0
                  ? []
                  : `M${x(at - 900)} ${bottom}V${Math.min(top, bottom - 1)}h${barWidth}V${bottom}Z`;
              }),
          };
          return (
            <path key={name} class={styles[shape]} style={`--colour:var(--${colour})`} d={paths[shape]().join('')} />
          );
        })}
        {marks.map(({ id, at, type }) => (
          <path key={id} class={styles['mark']} data-type={type} d={`M${x(at)} 0V${height}`} />
        ))}
        {pointed !== null && <path class="rule" d={`M${x(pointed)} 0V${height}`} />}
      </svg>
    </figure>
  );
}

/** The value under the pointer. Without one, the latest value of a line, and the total of bars. */
function valueOf({ shape, points }: Series, pointed: number | null): number | undefined {
  if (pointed !== null) return points.find(([at]) => at >= pointed && at < pointed + MAX_GAP_MS)?.[1];
  return shape === 'bars' ? sum(points.map(([, value]) => value)) : points.at(-1)?.[1];
}

export function runsOf(points: readonly Point[], maxGapMs = MAX_GAP_MS): readonly (readonly Point[])[] {
  const runs: Point[][] = [];
  for (const [index, point] of points.entries()) {
    if (point[0] - (points[index - 1]?.[0] ?? -Infinity) > maxGapMs) runs.push([]);
    runs.at(-1)?.push(point);
  }
  return runs;
}
