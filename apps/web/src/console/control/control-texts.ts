/** The sentences of the control room. Pure. */
import type { Acks } from '@seatlog/view-contracts';
import type { ControlMark, ControlRoom, LostOrder, SpikeSecond, TicketSecond, WorkerGroup } from '@seatlog/contracts';
import { countOf, formatDuration, formatMoney, formatNumber } from '../../page/formats.ts';

/** The heading tells what a kill has lost until it is this old. */
const VERDICT_MS = 30_000;
const ALARM_MS = 10_000;
/** While no order waits longer than this, the backlog is only the work in progress. */
const SHORT_WAIT_MS = 1000;
/** A partition with this share of the lag is named. */
const LOPSIDED_SHARE = 0.75;
/** A kill fails requests until the election has ended, and the hold before it does too. */
const FAULT_REACH_MS = { before: 3500, after: 10_000 };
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

const isQueueing = ({ oldestMs }: TicketSecond): boolean => oldestMs > SHORT_WAIT_MS;

/** A single second without a ticket can lie between two batches. */
export function ordersWait({ at, tickets }: Pick<ControlRoom, 'at' | 'tickets'>): boolean {
  const latest = tickets.filter((second) => second.at > at - ALARM_MS).slice(-2);
  return latest.length === 2 && latest.every(isQueueing);
}

/** What waits at the moment. Once nothing does, the peak backlog of the latest spike, and the time that it took to drain. */
export function backlogOf({ spike, tickets, group }: Pick<ControlRoom, 'spike' | 'tickets' | 'group'>): string {
  if (spike === null) return 'Set a work per seat and start a spike to see what partitions and workers do.';
  const own = tickets.filter(({ at }) => at > spike.startedAt);
  const latest = own.at(-1);
  if (latest !== undefined && isQueueing(latest)) return currentBacklog(latest, group);
  const orders = Math.max(0, ...own.map(({ backlog }) => backlog));
  const [peak, ...later] = own.slice(own.findIndex(({ backlog }) => backlog === orders));
  if (peak === undefined || orders === 0) return 'No backlog so far.';
  const text = `Peak backlog: ${countOf(orders, 'order')}.`;
  // A sudden backlog is still young at its peak.
  const [next] = later;
  if (!isQueueing(peak) && (next === undefined || !isQueueing(next)))
    return next === undefined ? text : `${text} They were the work in progress.`;
  const drained = later.find((second) => !isQueueing(second)) ?? peak;
  return `${text} It took ${formatDuration(drained.at - peak.at)} to drain.`;
}

/** The count is the lag, as in the picture of the partitions. */
function currentBacklog({ oldestMs }: TicketSecond, group: WorkerGroup | null): string {
  const age = `The oldest order has waited ${formatDuration(oldestMs)}.`;
  const [fullest, ...others] = group?.partitions.toSorted((one, other) => other.backlog - one.backlog) ?? [];
  if (fullest === undefined) return `The lag is not known. ${age}`;
  const lag = fullest.backlog + sum(others.map(({ backlog }) => backlog));
  const isLopsided = fullest.backlog > LOPSIDED_SHARE * lag && others.some(({ perSecond }) => perSecond > 0);
  const lesson = isLopsided ? ` Most are in partition ${fullest.partition}, and cannot move to another.` : '';
  return `Lag: ${countOf(lag, 'record')}. ${age}${lesson}`;
}

/** The failed requests of the seconds around a kill. */
const failuresAround = (seconds: readonly SpikeSecond[], kill: ControlMark): number =>
  sum(
    seconds
      .filter(({ at }) => at > kill.at - FAULT_REACH_MS.before && at <= kill.at + FAULT_REACH_MS.after)
      .map(failuresOf),
  );

export function headingOf(room: Pick<ControlRoom, 'at' | 'spike' | 'seconds' | 'tickets' | 'marks' | 'fault'>): string {
  const { spike, tickets, marks, fault } = room;
  const seconds = room.seconds.filter(({ at }) => at > (spike?.startedAt ?? 0));
  const last = seconds.at(-1);
  const latest = marks.at(-1);
  if (fault === 'holding') return 'The followers are held, so only the leader gets new orders';
  if (latest?.type === 'kill' && latest.lost !== null && room.at < latest.at + VERDICT_MS) {
    const loss = latest.lost === 0 ? 'no accepted order' : countOf(latest.lost, 'accepted order');
    const isBroken = latest.lost > 0 && latest.acks.includes('all');
    const failures = failuresAround(seconds, latest);
    const cost = failures > 0 ? `; ${countOf(failures, 'request')} failed` : '';
    return `${latest.acks.length === 0 ? 'The' : `With ${acksNames(latest.acks)}, the`} killed leader lost ${loss}${isBroken ? ', which breaks its guarantee' : ''}${cost}`;
  }
  if (fault === 'recovering') return 'A leader was killed, and the brokers are recovering';
  if (spike?.state === 'starting' || (spike?.state === 'selling' && last === undefined))
    return 'The buyers are on their way';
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
