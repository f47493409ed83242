/** Everything about the sale on one time axis (L10). */
import type { ControlRoom, Experiment, ExperimentStep } from '@seatlog/contracts';
import { useState } from 'preact/hooks';
import { axisTicks } from '../axis.ts';
import { formatDuration, formatNumber, formatTime } from '../../page/formats.ts';
import { useWidth } from '../../page/use-width.ts';
import { mean, reasonName, SMOOTHED_SECONDS, sum } from './control-texts.ts';
import styles from './control.module.css';

const [MIN_SPAN_MS, MAX_SPAN_MS] = [60_000, 300_000];
/** The chart stands still this long after the last thing that happened. */
const TAIL_MS = 8000;
/** A line is broken where points are further apart. */
const MAX_GAP_MS = 2500;
const TICK_SECONDS = [10, 20, 30, 60, 120];
const COLOURS = 8;
/** Pixels. */
const [LEFT, RIGHT, TOP, BADGE] = [48, 10, 7, 9];

type Point = readonly [at: number, value: number];

interface Series {
  readonly name: string;
  readonly hint?: string | undefined;
  readonly colour: string;
  /** Default: a line. Bars are stacked. */
  readonly shape?: 'line' | 'dashed' | 'area' | 'bars';
  readonly points: readonly Point[];
}

interface Lane {
  readonly title: string;
  readonly height: number;
  readonly series: readonly Series[];
  /** Latencies have a logarithmic scale, because a failover takes a thousand times as long as an order. */
  readonly unit?: 'latency' | 'duration';
  readonly isSimulated?: boolean;
}

interface Axis {
  readonly from: number;
  readonly to: number;
  /** Later points are not drawn. */
  readonly end: number;
  readonly width: number;
  readonly x: (at: number) => number;
  readonly marks: ControlRoom['marks'];
  /** The time under the pointer. */
  readonly pointed: number | null;
}

const smoothed = (points: readonly Point[]): readonly Point[] =>
  runsOf(points).flatMap((run) =>
    run.map(
      ([at], index): Point => [
        at,
        Math.round(mean(run.slice(Math.max(0, index + 1 - SMOOTHED_SECONDS), index + 1).map(([, value]) => value))),
      ],
    ),
  );

/** Returns the step that contains the second up to `at`. Between two steps, the workers clear their backlog at full speed. */
function stepAt({ marks }: ControlRoom, { steps }: Experiment, at: number): ExperimentStep | undefined {
  const step = steps.findLast(({ markId }) => marks.some((mark) => mark.id === markId && mark.at <= at - 1000));
  return at <= (step?.result?.group?.at ?? Infinity) ? step : undefined;
}

/** The confirmed rate that theory gives for each step. */
function expectedOf(room: ControlRoom, experiment: Experiment): Series {
  const points = room.seconds.flatMap(({ at }): readonly Point[] => {
    const step = stepAt(room, experiment, at);
    return step === undefined ? [] : [[at, Math.round((step.expected.min + step.expected.max) / 2)]];
  });
  return { name: 'expected (dashed)', colour: 'price-1', shape: 'dashed', points };
}

function pointsOf<Name extends string>(
  all: readonly ({ readonly at: number } & Partial<Record<Name, number | null>>)[],
  name: Name,
): Point[] {
  return all.flatMap(({ at, [name]: value }): Point[] => (typeof value === 'number' ? [[at, value]] : []));
}

/** A guided experiment has only the lanes that answer its question. */
function lanesOf(room: ControlRoom): readonly Lane[] {
  const { seconds, lagSamples, explanations, experiment } = room;
  const isAboutRates = experiment !== null && experiment.steps.some(({ figure }) => figure === 'confirmed');
  // A mean would blur the few seconds of a stall.
  const smooth = experiment?.id === 'log' ? (points: readonly Point[]) => points : smoothed;
  const tickets = room.tickets.filter(({ at }) => !isAboutRates || stepAt(room, experiment, at));
  const colour = (index: number) => `price-${(index % COLOURS) + 1}`;
  const rates: Lane = {
    title: 'Orders per second',
    height: 96,
    series: [
      { name: 'buyers arriving', colour: 'line', shape: 'area', points: pointsOf(seconds, 'offered') },
      {
        name: 'accepted',
        colour: isAboutRates ? 'line-strong' : 'ink',
        points: smooth(pointsOf(seconds, 'accepted')),
      },
      { name: 'confirmed', colour: 'price-2', points: smooth(pointsOf(tickets, 'confirmed')) },
    ],
  };
  const wait: Lane = {
    title: 'Wait for a ticket',
    height: 64,
    unit: 'duration',
    series: [{ name: 'longest, from accepted to confirmed', colour: 'price-2', points: pointsOf(tickets, 'waitMs') }],
  };
  const response: Lane = {
    title: 'Response time',
    height: 84,
    unit: 'latency',
    series: [
      { name: 'median', colour: 'price-1', points: pointsOf(seconds, 'p50Ms') },
      { name: 'slowest 1 % (p99)', colour: 'price-4', points: pointsOf(seconds, 'p99Ms') },
    ],
  };
  const lost: Lane = {
    title: 'Orders lost',
    height: 52,
    series: [{ name: 'accepted, but in no log', colour: 'accent', shape: 'bars', points: pointsOf(seconds, 'lost') }],
  };
  if (experiment?.id === 'log')
    return [
      { ...rates, height: 108 },
      { ...response, unit: 'duration', height: 96 },
      { ...wait, height: 96 },
    ];
  if (experiment?.id === 'acks')
    return [
      { ...rates, height: 84 },
      { ...response, height: 116 },
      { ...lost, height: 64 },
    ];
  if (experiment !== null)
    return [
      { ...rates, height: 168, series: [...rates.series, expectedOf(room, experiment)] },
      { ...wait, height: 124 },
    ];
  const failures: Lane = {
    title: 'Failed requests',
    height: 52,
    series: Object.entries(explanations).map(([reason, hint], index) => ({
      name: reasonName(reason),
      hint,
      colour: colour(index + 1),
      shape: 'bars',
      points: seconds.map((second) => [second.at, second.failures[reason] ?? 0]),
    })),
  };
  const lag: Lane = {
    title: 'Lag (unread records)',
    height: 64,
    series: Object.keys(lagSamples.at(-1)?.groups ?? {}).map((group, index) => ({
      name: group,
      colour: colour(index),
      points: lagSamples.map(({ at, groups }) => [at, groups[group] ?? 0]),
    })),
  };
  return [rates, wait, response, lost, lag].toSpliced(failures.series.length > 0 ? 1 : 4, 0, failures);
}

function rangeOf({ at, seconds, tickets, marks, experiment }: ControlRoom): Pick<Axis, 'from' | 'to' | 'end'> {
  const [first, last] = [seconds[0], seconds.at(-1)];
  if (first === undefined || last === undefined) return { from: at - MIN_SPAN_MS, to: at, end: at };
  if (typeof experiment?.endedAt === 'number') {
    // The backlog is cleared afterwards, which is not a part of the experiment.
    const end = experiment.endedAt - 500;
    return { from: first.at - 1000, to: Math.max(end + 1000, first.at + 10_000), end };
  }
  const end = Math.min(at, Math.max(last.at, tickets.at(-1)?.at ?? 0, marks.at(-1)?.at ?? 0) + TAIL_MS);
  const from = Math.max(first.at - 2000, end - MAX_SPAN_MS);
  return { from, to: Math.max(end, from + MIN_SPAN_MS), end };
}

export function SaleChart({ room }: { readonly room: ControlRoom }) {
  const [element, width] = useWidth<HTMLDivElement>();
  const [pointer, setPointer] = useState<number | null>(null);
  const { from, to, end } = rangeOf(room);
  const pixelsPerMs = Math.max(1, width - LEFT - RIGHT) / (to - from);
  const x = (at: number) => Math.round(10 * (LEFT + (at - from) * pixelsPerMs)) / 10;
  const marks = room.marks.filter(({ at }) => at >= from);
  const pointed = pointer === null || pointer < LEFT ? null : from + (pointer - LEFT) / pixelsPerMs;
  const axis = { from, to, end, width, x, marks, pointed };
  const stepMs = 1000 * (TICK_SECONDS.find((seconds) => seconds * 1000 * pixelsPerMs > 80) ?? 150);
  const firstTick = Math.ceil(from / stepMs) * stepMs;
  const ticks = Array.from({ length: Math.ceil((to - firstTick) / stepMs) }, (_, index) => firstTick + index * stepMs);
  const isSimulated = room.seconds.some((second) => second.at >= from && second.isSimulated);
  let badge = -Infinity;
  return (
    <div
      ref={element}
      class={styles['chart']}
      onPointerMove={({ clientX, currentTarget }) => setPointer(clientX - currentTarget.getBoundingClientRect().left)}
      onPointerLeave={() => setPointer(null)}
    >
      {lanesOf(room).map((lane, index) => (
        <LaneChart key={lane.title} lane={index === 0 ? { ...lane, isSimulated } : lane} axis={axis} />
      ))}
      <svg width="100%" height="40" aria-hidden="true">
        {ticks
          .filter((at) => x(at) < width - 28)
          .map((at) => (
            <text key={at} x={x(at)} y="36" text-anchor="middle">
              {formatTime(at)}
            </text>
          ))}
        {marks.map(({ id, at, type }) => {
          badge = Math.max(x(at), badge + 2 * BADGE);
          return (
            <g key={id} class={styles['badge']} data-type={type}>
              <circle cx={badge} cy={BADGE} r={BADGE} />
              <text x={badge} y={BADGE + 4} text-anchor="middle">
                {id}
              </text>
            </g>
          );
        })}
      </svg>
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
          const runs = runsOf(points).map((run) => run.map(([at, value]) => [x(at), y(value)] as const));
          const paths = {
            line: () => runs.map((run) => `M${run.join('L')}h0`),
            dashed: () => runs.map((run) => `M${run.join('L')}`),
            area: () => runs.map((run) => `M${run[0]?.[0]} ${base}L${run.join('L')}V${base}Z`),
            bars: () =>
              points.flatMap(([at, value], point) => {
                const [bottom, top] = [y(below(index, point)), y(below(index, point) + value)];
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

function runsOf(points: readonly Point[]): readonly (readonly Point[])[] {
  const runs: Point[][] = [];
  for (const [index, point] of points.entries()) {
    if (point[0] - (points[index - 1]?.[0] ?? -Infinity) > MAX_GAP_MS) runs.push([]);
    runs.at(-1)?.push(point);
  }
  return runs;
}
