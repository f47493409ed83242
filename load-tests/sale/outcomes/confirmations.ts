/** The second speed of a sale: how fast the accepted orders are confirmed, and how many of them wait. Pure. */
import type { ConfirmationPoint } from '../../run/run-folder/attempt.ts';

/** An order that is confirmed within this time is not late, even if the selling has ended in between. */
export const PROMPT_MS = 1000;

/** All times here are from the steady clock of the test, in milliseconds since the epoch. */
export interface OrderTimes {
  readonly orderId: string;
  readonly userId: string;
  readonly orderedAt: number;
  readonly acceptedAt: number;
  readonly seatIds?: readonly string[];
  /** Of each seat, if the shop names them. */
  readonly partitions?: readonly number[] | undefined;
  /** The booking API that accepted it, if that gives its name. */
  readonly api?: string | undefined;
  /** The stages before the response, as far as the generator and the shop have measured them. */
  readonly stepsMs?: Readonly<
    Partial<Record<'generator' | 'arrival' | 'gate' | 'lock' | 'payment' | 'publish', number>>
  >;
}

export interface Decision {
  readonly at: number;
  readonly isRejected: boolean;
  /** It was rejected because another buyer has its seat. Only known with a driver. */
  readonly isSeatTaken?: boolean;
  /** The start of the transaction that confirmed the order, if the database was read. */
  readonly rowAt?: number | undefined;
}

/** By order id. */
export type Decisions = ReadonlyMap<string, Decision>;

export interface Period {
  readonly beganAt: number;
  readonly sellingMs: number;
  /** An order without a decision has waited until this time. */
  readonly observedUntil: number;
  /** The rates then end with the last seat, because buyers who come later can buy nothing. */
  readonly isSoldOut?: boolean;
}

interface Confirmations {
  readonly figures: Readonly<Record<string, number>>;
  readonly timeline: readonly ConfirmationPoint[];
}

/** The time that an order has spent in the backlog. */
interface Wait {
  readonly from: number;
  readonly to: number;
  readonly isDecided: boolean;
  readonly isConfirmed?: boolean;
}

export function waitsOf(orders: readonly OrderTimes[], decisions: Decisions, { observedUntil }: Period): Wait[] {
  return orders.map(({ orderId, acceptedAt }) => {
    const { at = observedUntil, isRejected } = decisions.get(orderId) ?? {};
    const to = Math.max(acceptedAt, at);
    return { from: acceptedAt, to, isDecided: isRejected !== undefined, isConfirmed: isRejected === false };
  });
}

/** `orders` must not contain lost ones, because these do not wait for anything. */
export function measureConfirmations(
  orders: readonly OrderTimes[],
  decisions: Decisions,
  period: Period,
): Confirmations {
  const { beganAt, sellingMs, isSoldOut } = period;
  const waits = waitsOf(orders, decisions, period);
  const confirmed = waits.filter(({ isConfirmed }) => isConfirmed);
  const inTime = confirmed.filter(({ from, to }) => to <= beganAt + sellingMs || to - from <= PROMPT_MS);
  const untilLast = (times: readonly number[]): number => times.reduce((max, at) => Math.max(max, at - beganAt), 1);
  const ofSoldOut = isSoldOut && {
    lastOrderMs: untilLast(waits.map(({ from }) => from)),
    confirmedPerSecond: (1000 * confirmed.length) / untilLast(confirmed.map(({ to }) => to)),
  };
  const peak = peakOf(waits);
  return {
    figures: {
      confirmedPerSecond: (1000 * inTime.length) / sellingMs,
      ...(waits.length > 0 && ofSoldOut),
      confirmed: confirmed.length,
      maxBacklog: peak.backlog,
      ...drainOf(waits, peak.at),
      stallMs: Math.round(stallsOf(waits).reduce((max, { from, to }) => Math.max(max, to - from), 0)),
    },
    timeline: timelineOf(waits, beganAt),
  };
}

/** Each order adds one to the backlog, and later takes it away. */
function backlogChanges(waits: readonly Wait[]): (readonly [at: number, change: number])[] {
  return waits
    .flatMap(({ from, to }) => [[from, 1] as const, [to, -1] as const])
    .sort(([a, aChange], [b, bChange]) => a - b || bChange - aChange);
}

function peakOf(waits: readonly Wait[]): { readonly at: number; readonly backlog: number } {
  let backlog = 0;
  let peak = { at: 0, backlog };
  for (const [at, change] of backlogChanges(waits)) if ((backlog += change) > peak.backlog) peak = { at, backlog };
  return peak;
}

/** The backlog has drained when the orders of its peak are decided, and so are the later ones that were not prompt. */
function drainOf(waits: readonly Wait[], peakAt: number): { readonly drainMs?: number } {
  let end = peakAt;
  for (const { from, to, isDecided } of waits.toSorted((a, b) => a.from - b.from)) {
    if (from > end) break;
    if (!isDecided) return {};
    if (from <= peakAt || to - from > PROMPT_MS) end = Math.max(end, to);
  }
  return waits.length === 0 ? {} : { drainMs: Math.round(end - peakAt) };
}

/** Returns the times in which orders waited and none was decided. */
export function stallsOf(waits: readonly Wait[]): Pick<Wait, 'from' | 'to'>[] {
  const stalls: Pick<Wait, 'from' | 'to'>[] = [];
  let backlog = 0;
  let from = 0;
  for (const [at, change] of backlogChanges(waits)) {
    if (change < 0) stalls.push({ from, to: at });
    if (change < 0 || backlog === 0) from = at;
    backlog += change;
  }
  return stalls;
}

export const secondOf = (at: number, beganAt: number): number => Math.max(1, Math.ceil((at - beganAt) / 1000));

function timelineOf(waits: readonly Wait[], beganAt: number): ConfirmationPoint[] {
  const added = Map.groupBy(waits, ({ from }) => secondOf(from, beganAt));
  const removed = Map.groupBy(waits, ({ to, isDecided }) => (isDecided ? secondOf(to, beganAt) : null));
  const length = waits.reduce((last, { to }) => Math.max(last, secondOf(to, beganAt)), 0);
  let backlog = 0;
  return Array.from({ length }, (_, index) => {
    const decided = removed.get(index + 1) ?? [];
    backlog += (added.get(index + 1)?.length ?? 0) - decided.length;
    return { second: index + 1, confirmed: decided.filter(({ isConfirmed }) => isConfirmed).length, backlog };
  });
}
