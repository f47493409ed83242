/** What a change did to the sale (L12). It names only differences that exceed the noise. Pure. */
import type { ControlMark, ControlRoom, SpikeSecond } from '@seatlog/contracts';
import { differenceOf, differs } from '@seatlog/view-contracts/noise';
import { countOf, formatDuration, formatNumber } from '../../page/formats.ts';
import { failuresOf, mean, sum } from './control-texts.ts';

/** Seconds that are compared on each side of a change. */
const WINDOW_MS = 8000;
/** A change takes effect within this time, which includes a rebalance. */
const SETTLE_MS = 3000;
/** After a fault, requests fail until the election has ended. */
const FAILOVER_MS = 10_000;
/** The followers may have been held for this long before a kill. */
const HOLD_MS = 3500;
const MIN_SECONDS = 4;
/** The number of figures that a change of a setting is judged by. */
const QUESTIONS = 5;
/** With a larger change in the number of buyers, the shop had another task. */
const MAX_BUYERS_FACTOR = 1.25;
const MIN_FAULT_FACTOR = 2;
const MIN_TREND_MS = 500;

type History = Pick<ControlRoom, 'at' | 'seconds' | 'tickets' | 'marks'>;
type Samples = readonly number[];

function samplesOf({ seconds: all, tickets: allTickets }: History, from: number, to: number) {
  // A second is known by its end.
  const isWithin = ({ at }: { readonly at: number }): boolean => at - 1000 >= from && at <= to;
  const seconds = all.filter((second) => isWithin(second) && second.offered > 0);
  const tickets = allTickets.filter(isWithin);
  return {
    seconds,
    offered: seconds.map(({ offered }) => offered),
    accepted: seconds.map(({ accepted }) => accepted),
    failures: seconds.map(failuresOf),
    responseMs: seconds.flatMap(({ p50Ms }) => p50Ms ?? []),
    confirmed: tickets.map(({ confirmed }) => confirmed),
    waitMs: tickets.flatMap(({ waitMs }) => waitMs ?? []),
  };
}

type Side = ReturnType<typeof samplesOf>;

const hasChanged = (figure: string, before: Samples, after: Samples): boolean =>
  differs(differenceOf(figure, before, after, { samples: 'parts', questions: QUESTIONS }));

const differsBy = (factor: number, one: number, other: number): boolean =>
  Math.max(one, other) > factor * Math.min(one, other);
const median = (values: Samples): number => values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0;
const whole = (value: number): string => formatNumber(Math.round(value));

function rateClause(name: string, before: Samples, after: Samples): string | false {
  return (
    hasChanged('ratePerSecond', before, after) &&
    `${name} went from ${whole(mean(before))} to ${whole(mean(after))} per second`
  );
}

function timeClause(name: string, figure: string, before: Samples, after: Samples): string | false {
  return (
    hasChanged(figure, before, after) &&
    `${name} went from ${formatDuration(median(before))} to ${formatDuration(median(after))}`
  );
}

/** While a backlog grows or shrinks, the wait changes by itself. */
function continuesTrend(before: Samples, after: Samples): boolean {
  const trend = (before.at(-1) ?? 0) - (before[0] ?? 0);
  return Math.abs(trend) >= MIN_TREND_MS && Math.sign(trend) === Math.sign(median(after) - median(before));
}

const settingClauses = (before: Side, after: Side): readonly (string | false)[] => [
  rateClause('accepted orders', before.accepted, after.accepted),
  rateClause('confirmed orders', before.confirmed, after.confirmed),
  timeClause('the response time', 'p50Ms', before.responseMs, after.responseMs),
  !continuesTrend(before.waitMs, after.waitMs) &&
    timeClause('the wait for a ticket', 'waitMs', before.waitMs, after.waitMs),
  rateClause('failed requests', before.failures, after.failures),
];

/** A fault lasts a few seconds, so its extremes are compared. */
function faultClauses(before: Side, after: Side): readonly (string | false)[] {
  const slowest = (seconds: readonly SpikeSecond[]): number => Math.max(0, ...seconds.map(({ p99Ms }) => p99Ms ?? 0));
  const from = slowest(before.seconds);
  const to = slowest(after.seconds);
  const failures = sum(after.failures);
  return [
    to > Math.max(1000, MIN_FAULT_FACTOR * from) &&
      `the slowest response went from ${formatDuration(from)} to ${formatDuration(to)}`,
    failures > MIN_FAULT_FACTOR * sum(before.failures) && `${countOf(failures, 'request')} failed`,
  ];
}

/** The speed of a saturated machine drifts for many seconds, so its seconds do not measure its noise. */
const isSaturated = ({ seconds }: Side): boolean =>
  seconds.some(({ failures, isSimulated }) => !isSimulated && 'OVERLOADED' in failures);

const startOf = ({ type, at }: ControlMark): number => (type === 'kill' ? at - HOLD_MS : at);
const endOf = ({ type, at }: ControlMark): number => at + (type === 'setting' ? SETTLE_MS : FAILOVER_MS);

export function effectOf(mark: ControlMark, history: History): string {
  if (mark.type === 'reset') return 'Their seats are free again, and their money is refunded.';
  const isFault = mark.type !== 'setting';
  const start = startOf(mark);
  const [from, to] = isFault ? [start, endOf(mark)] : [endOf(mark), endOf(mark) + WINDOW_MS];
  const nothing = 'No spike ran on both sides of it, so there is nothing to compare.';
  if (samplesOf(history, start - WINDOW_MS, mark.at).seconds.length === 0) return nothing;
  // The effect of another change must not count as that of this one.
  const others = history.marks.filter(({ type }) => type !== 'reset' && !isFault);
  const earliest = Math.max(start - WINDOW_MS, ...others.filter(({ id }) => id < mark.id).map(endOf));
  const latest = Math.min(to, ...others.filter(({ id }) => id > mark.id).map(startOf));
  // The figures of a second arrive up to two seconds late.
  if (history.at < latest + 2000) return 'Measuring the seconds after it…';
  const before = samplesOf(history, earliest, start);
  const after = samplesOf(history, from, latest);
  if (Math.min(before.seconds.length, after.seconds.length) < MIN_SECONDS) {
    if (earliest > start - WINDOW_MS || latest < to) return 'Another change was too close for a comparison.';
    return 'The spike did not run long enough on both sides of it for a comparison.';
  }
  if (differsBy(MAX_BUYERS_FACTOR, mean(before.offered), mean(after.offered)))
    return 'The number of buyers changed too, so there is nothing to compare.';
  if (!isFault && [before, after].every(isSaturated))
    return 'Undecided, because the speed of an overloaded shop varies by itself. A list in seatlog load can decide it.';
  const clauses = (isFault ? faultClauses : settingClauses)(before, after).filter((clause) => clause !== false);
  if (clauses.length === 0) return 'No clear change in speed.';
  const sentence = new Intl.ListFormat('en').format(clauses);
  const isSimulated = [...before.seconds, ...after.seconds].some((second) => second.isSimulated);
  return `${sentence[0]?.toUpperCase()}${sentence.slice(1)}${isSimulated ? ' (with simulated waiting)' : ''}.`;
}
