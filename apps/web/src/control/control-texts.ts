/** The sentences of the control room. Pure. */
import type { ControlMark, ControlRoom, LostOrder, SpikeSecond } from '@seatlog/view-contracts';
import { countOf, formatDuration, formatMoney, formatNumber } from '../page/formats.ts';

/** Seconds that are compared on each side of a change. */
const WINDOW_MS = 6000;
/** After a kill, requests fail until the election has ended. */
const FAILOVER_MS = 10_000;
/** The followers may have been held for this long before a kill. */
const HOLD_MS = 3500;
/** The heading tells what a kill has lost until it is this old. */
const VERDICT_MS = 30_000;
/** Less lag than this is what a busy group always has. */
const NOTABLE_LAG = 100;

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
export const failuresOf = ({ failures }: SpikeSecond): number => sum(Object.values(failures));

type History = Pick<ControlRoom, 'at' | 'seconds' | 'lagSamples' | 'marks'>;

function figuresOf({ seconds, lagSamples }: History, from: number, to: number) {
  // A second is known by its end.
  const within = seconds.filter(({ at }) => at - 1000 >= from && at <= to);
  if (within.length === 0) return null;
  const latencies = within.flatMap(({ p99Ms }) => p99Ms ?? []);
  const lags = lagSamples.filter(({ at }) => at >= from && at <= to).flatMap(({ groups }) => Object.values(groups));
  return {
    accepted: formatNumber(Math.round(sum(within.map(({ accepted }) => accepted)) / within.length)),
    p99: latencies.length === 0 ? null : formatDuration(Math.max(...latencies)),
    failures: sum(within.map(failuresOf)),
    lag: Math.max(0, ...lags),
  };
}

const change = (before: string, after: string): string =>
  before === after ? `stayed at ${after}` : `went from ${before} to ${after}`;

const startOf = ({ type, at }: ControlMark): number => (type === 'kill' ? at - HOLD_MS : at);

/** Compares the seconds before and after a change (L12). */
export function effectOf(mark: ControlMark, history: History): string {
  if (mark.type === 'reset') return 'Their seats are free again, and their money is refunded.';
  const start = startOf(mark);
  const isKill = mark.type === 'kill';
  // The effect of a later fault must not count as that of a setting.
  const faults = history.marks.filter(({ id, type }) => id > mark.id && mark.type === 'setting' && type !== 'setting');
  const end = Math.min(mark.at + (isKill ? FAILOVER_MS : WINDOW_MS), ...faults.map(startOf));
  const before = figuresOf(history, start - WINDOW_MS, start) ?? figuresOf(history, start, mark.at);
  const after = figuresOf(history, isKill ? mark.at - 1000 : mark.at, end);
  if (before !== null && history.at < end) return 'Measuring the seconds after it…';
  if (after === null && end < mark.at + WINDOW_MS) return 'A fault followed too soon for a comparison.';
  if (before === null || after === null) return 'No spike ran on both sides of it, so there is nothing to compare.';
  const clauses = [
    `Accepted orders ${change(before.accepted, after.accepted)} per second`,
    ...(before.p99 === null || after.p99 === null ? [] : [`the highest p99 ${change(before.p99, after.p99)}`]),
    ...(Math.max(before.lag, after.lag) < NOTABLE_LAG
      ? []
      : [`the highest lag ${change(formatNumber(before.lag), formatNumber(after.lag))}`]),
    before.failures + after.failures === 0
      ? 'and no request failed'
      : `and failed requests ${change(formatNumber(before.failures), formatNumber(after.failures))}`,
  ];
  return `${clauses.join(', ')}.`;
}

export function lossOf(lost: number): string {
  return lost === 0
    ? 'No accepted order was lost.'
    : `${countOf(lost, 'accepted order was', 'accepted orders were')} lost.`;
}

export function headingOf(room: ControlRoom): string {
  const { spike, seconds, marks, fault, settings } = room;
  const last = seconds.at(-1);
  const latest = marks.at(-1);
  if (fault === 'holding') return 'The followers are held, so only the leader gets new orders';
  if (latest?.type === 'kill' && latest.lost !== null && room.at < latest.at + VERDICT_MS) {
    const loss = latest.lost === 0 ? 'no accepted order' : countOf(latest.lost, 'accepted order');
    // A change of acks since the kill would be the latest mark.
    return `${settings.acks === undefined ? 'The' : `With acks=${settings.acks}, the`} killed leader lost ${loss}`;
  }
  if (fault === 'recovering') return 'A leader is dead, and its followers are taking over';
  if (spike?.state === 'starting') return 'The buyers are on their way';
  if (spike?.state === 'checking') return 'The spike is over, and its orders are being checked';
  if (spike?.state === 'selling' && last !== undefined) {
    const recent = seconds.filter(({ at }) => at > last.at - 2500);
    const mean = (name: 'offered' | 'accepted') =>
      formatNumber(Math.round(sum(recent.map((one) => one[name])) / recent.length));
    if (last.offered === 0)
      return `All buyers have arrived, and the shop accepts ${mean('accepted')} orders per second`;
    return `${mean('offered')} buyers arrive per second, and the shop accepts ${mean('accepted')} orders`;
  }
  return 'Start a spike, then change the sale while it runs';
}

const MONEY = {
  reserved: 'reserved on the card, not charged',
  released: 'released, never charged',
  charged: 'charged',
} as const;

export const moneyOf = ({ payment }: LostOrder): string =>
  payment === null ? 'asking the provider…' : `${formatMoney(payment)} ${MONEY[payment.status]}`;

/** `RESERVATION_UNKNOWN` is `reservation unknown`. */
export const reasonName = (reason: string): string => reason.toLowerCase().replaceAll('_', ' ');
