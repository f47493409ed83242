/** The figures of the sale before and after a change (L12). It does not judge them. Pure. */
import type { ControlMark, ControlRoom } from '@seatlog/contracts';
import { formatDuration, formatNumber } from '../../page/formats.ts';
import { failuresOf, mean, sum } from './control-texts.ts';

/** Seconds that are shown on each side of a change. */
const WINDOW_MS = 8000;
/** A change takes effect within this time, which includes a rebalance. */
const SETTLE_MS = 3000;
/** After a fault, requests fail until the election has ended. */
const FAILOVER_MS = 10_000;
/** The followers may have been held for this long before a kill. */
const HOLD_MS = 3500;
const MIN_SECONDS = 4;

type History = Pick<ControlRoom, 'at' | 'seconds' | 'tickets' | 'marks'>;

function sideOf({ seconds, tickets }: History, from: number, to: number) {
  // A second is known by its end.
  const isWithin = ({ at }: { readonly at: number }): boolean => at - 1000 >= from && at <= to;
  return { seconds: seconds.filter((one) => isWithin(one) && one.offered > 0), tickets: tickets.filter(isWithin) };
}

type Side = ReturnType<typeof sideOf>;
type Figure = readonly [name: string, read: (side: Side) => string];

const rate = (values: readonly number[]): string =>
  values.length === 0 ? '–' : formatNumber(Math.round(mean(values)));

function time(values: readonly (number | null)[], quantile: number): string {
  const sorted = values.filter((value) => value !== null).sort((one, other) => one - other);
  const value = sorted[Math.min(sorted.length - 1, Math.floor(quantile * sorted.length))];
  return value === undefined ? '–' : formatDuration(value);
}

const BUYERS: Figure = ['buyers/s', ({ seconds }) => rate(seconds.map(({ offered }) => offered))];
const FAILURES: Figure = ['failed requests', ({ seconds }) => formatNumber(sum(seconds.map(failuresOf)))];

const OF_SETTING: readonly Figure[] = [
  ['accepted/s', ({ seconds }) => rate(seconds.map(({ accepted }) => accepted))],
  ['confirmed/s', ({ tickets }) => rate(tickets.map(({ confirmed }) => confirmed))],
  ['backlog', ({ tickets }) => rate(tickets.map(({ backlog }) => backlog))],
  [
    'response',
    ({ seconds }) =>
      time(
        seconds.map(({ p50Ms }) => p50Ms),
        0.5,
      ),
  ],
  [
    // The confirmed orders alone would hide a backlog that stays in one partition.
    'longest wait for a ticket',
    ({ tickets }) =>
      time(
        tickets.map(({ waitMs, oldestMs }) => Math.max(waitMs ?? 0, oldestMs) || waitMs),
        0.5,
      ),
  ],
];

/** A fault lasts a few seconds, so its extreme is shown. */
const OF_FAULT: readonly Figure[] = [
  [
    'slowest response',
    ({ seconds }) =>
      time(
        seconds.map(({ p99Ms }) => p99Ms),
        1,
      ),
  ],
];

const startOf = ({ type, at }: ControlMark): number => (type === 'kill' ? at - HOLD_MS : at);
const endOf = ({ type, at }: ControlMark): number => at + (type === 'setting' ? SETTLE_MS : FAILOVER_MS);

export function effectOf(mark: ControlMark, history: History): string {
  if (mark.type === 'reset') return 'Their seats are free again, and their money is refunded.';
  const isFault = mark.type !== 'setting';
  const start = startOf(mark);
  const [from, to] = isFault ? [start, endOf(mark)] : [endOf(mark), endOf(mark) + WINDOW_MS];
  if (sideOf(history, start - WINDOW_MS, mark.at).seconds.length === 0)
    return 'No spike ran on both sides of it, so there is nothing to compare.';
  // The seconds of another change must not count as those of this one.
  const others = history.marks.filter(({ type }) => type !== 'reset' && !isFault);
  const earliest = Math.max(start - WINDOW_MS, ...others.filter(({ id }) => id < mark.id).map(endOf));
  const latest = Math.min(to, ...others.filter(({ id }) => id > mark.id).map(startOf));
  // The figures of a second arrive up to two seconds late.
  if (history.at < latest + 2000) return 'Measuring the seconds after it…';
  const before = sideOf(history, earliest, start);
  const after = sideOf(history, from, latest);
  if (Math.min(before.seconds.length, after.seconds.length) < MIN_SECONDS) {
    if (earliest > start - WINDOW_MS || latest < to) return 'Another change was too close for a comparison.';
    return 'The spike did not run long enough on both sides of it for a comparison.';
  }
  const seconds = [...before.seconds, ...after.seconds];
  const figures = [BUYERS, ...(isFault ? OF_FAULT : OF_SETTING), ...(seconds.some(failuresOf) ? [FAILURES] : [])];
  const simulated = seconds.some(({ isSimulated }) => isSimulated) ? ' (with simulated waiting)' : '';
  return `Before → after${simulated}: ${figures.map(([name, read]) => `${name} ${read(before)} → ${read(after)}`).join(', ')}.`;
}
