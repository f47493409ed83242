/** The sentences of the control room. Pure. */
import type { Acks } from '@seatlog/view-contracts';
import type { ControlMark, ControlRoom, LostOrder, SpikeSecond } from '@seatlog/contracts';
import { countOf, formatMoney, formatNumber } from '../../page/formats.ts';

/** The heading tells what a kill has lost until it is this old. */
const VERDICT_MS = 30_000;
const ALARM_MS = 10_000;
/** Rates are the mean of this many seconds, in the heading and in the chart, because workers confirm in batches. */
export const SMOOTHED_SECONDS = 4;

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
export const mean = (values: readonly number[]): number => sum(values) / Math.max(1, values.length);
export const failuresOf = ({ failures }: SpikeSecond): number => sum(Object.values(failures));

const acksNames = (acks: readonly Acks[]): string => acks.map((value) => `acks=${value}`).join(' or ');

export function lossOf({ lost, acks }: Pick<ControlMark, 'lost' | 'acks'>): string {
  const setting = acks.length === 0 ? '' : ` with ${acksNames(acks)}`;
  if (lost === null || lost === 0) return `No order that was accepted${setting} was lost.`;
  return lost === 1
    ? `1 order that was accepted${setting} was lost.`
    : `${formatNumber(lost)} orders that were accepted${setting} were lost.`;
}

const recentMean = (values: readonly number[]): string =>
  formatNumber(Math.round(mean(values.slice(-SMOOTHED_SECONDS))));

/** An alarm about refusals ends when they have. */
export const recentFailures = ({ at, seconds }: Pick<ControlRoom, 'at' | 'seconds'>): number =>
  sum(seconds.filter((second) => second.at > at - ALARM_MS).map(failuresOf));

export function headingOf(room: Pick<ControlRoom, 'at' | 'spike' | 'seconds' | 'tickets' | 'marks' | 'fault'>): string {
  const { spike, seconds, tickets, marks, fault } = room;
  const last = seconds.at(-1);
  const latest = marks.at(-1);
  if (fault === 'holding') return 'The followers are held, so only the leader gets new orders';
  if (latest?.type === 'kill' && latest.lost !== null && room.at < latest.at + VERDICT_MS) {
    const loss = latest.lost === 0 ? 'no accepted order' : countOf(latest.lost, 'accepted order');
    const isBroken = latest.lost > 0 && latest.acks.includes('all');
    return `${latest.acks.length === 0 ? 'The' : `With ${acksNames(latest.acks)}, the`} killed leader lost ${loss}${isBroken ? ', which breaks its guarantee' : ''}`;
  }
  if (fault === 'recovering') return 'A leader is dead, and its followers are taking over';
  if (spike?.state === 'starting') return 'The buyers are on their way';
  if (spike?.state === 'checking') return 'The spike is over, and its orders are being checked';
  if (spike?.state === 'selling' && last !== undefined) {
    const accepted = recentMean(seconds.map((second) => second.accepted));
    const refusals = recentFailures(room) > 0 ? `; ${countOf(recentFailures(room), 'request')} refused` : '';
    if (last.offered === 0) return `All buyers have arrived: the shop accepts ${accepted} orders per second${refusals}`;
    const confirmed = recentMean(tickets.map((second) => second.confirmed));
    return `${formatNumber(spike.rate)} buyers per second: the shop accepts ${accepted}, the workers confirm ${confirmed}${refusals}`;
  }
  return 'Run a guided experiment, or start a spike and change the sale';
}

/** An experiment can add partitions, and no broker can take them away again. */
export function settingsAfterExperiment({
  group,
  settings,
  spike,
}: Pick<ControlRoom, 'group' | 'settings' | 'spike'>): string {
  // They go back only when its spike has ended.
  if (spike !== null) return 'Restoring your settings…';
  const existing = group?.partitions.length ?? 0;
  const { partitions: used = existing } = settings;
  if (used >= existing) return 'Your settings are back.';
  return `Your settings are back, but the topic keeps its ${existing} partitions, because none can be removed. The shop uses ${used} of them until it restarts.`;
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
