/** Everything about the sale on one time axis (L10). */
import type { ControlRoom, Experiment, ExperimentStep } from '@seatlog/contracts';
import { mean, reasonName, SMOOTHED_SECONDS } from './control-texts.ts';
import { type Lane, LaneCharts, type Point, type Range, runsOf, type Series } from './lane-charts.tsx';

const MIN_SPAN_MS = 60_000;
const MAX_SPAN_MS = 300_000;
/** The chart stands still this long after the last thing that happened. */
const TAIL_MS = 8000;
const COLOURS = 8;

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
  return at <= (step?.result?.endedAt ?? Infinity) ? step : undefined;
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

/** A guided experiment has only the lanes that answer its question, and the failures if there are any. */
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
    series: [
      { name: 'oldest unconfirmed order', colour: 'price-4', points: pointsOf(tickets, 'oldestMs') },
      { name: 'slowest confirmed order', colour: 'price-2', points: pointsOf(tickets, 'waitMs') },
    ],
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
  const anyFailures = failures.series.length > 0 ? [failures] : [];
  if (experiment?.id === 'log')
    return [
      { ...rates, height: 108 },
      { ...response, unit: 'duration', height: 96 },
      { ...wait, height: 96 },
      ...anyFailures,
    ];
  if (experiment?.id === 'acks')
    return [{ ...rates, height: 84 }, { ...response, height: 116 }, { ...lost, height: 64 }, ...anyFailures];
  if (experiment !== null)
    return [
      { ...rates, height: 168, series: [...rates.series, expectedOf(room, experiment)] },
      { ...wait, height: 124 },
      ...anyFailures,
    ];
  const lag: Lane = {
    title: 'Lag (unread offsets)',
    height: 64,
    series: Object.keys(lagSamples.at(-1)?.groups ?? {}).map((group, index) => ({
      name: group,
      colour: colour(index),
      points: lagSamples.map(({ at, groups }) => [at, groups[group] ?? 0]),
    })),
  };
  return [rates, wait, response, lost, lag].toSpliced(failures.series.length > 0 ? 1 : 4, 0, failures);
}

function rangeOf({ at, seconds, tickets, marks, experiment }: ControlRoom): Range {
  const first = seconds[0];
  const last = seconds.at(-1);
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
  const range = rangeOf(room);
  const isSimulated = room.seconds.some((second) => second.at >= range.from && second.isSimulated);
  const lanes = lanesOf(room).map((lane, index) => (index === 0 ? { ...lane, isSimulated } : lane));
  return <LaneCharts lanes={lanes} marks={room.marks.filter(({ at }) => at >= range.from)} {...range} />;
}
