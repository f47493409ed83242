/** Gives each buyer exactly one outcome, and measures the times of all buyers. It needs nothing but orders and decisions. Pure. */
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Failure, Latency, Measurement } from '../../run/run-folder/attempt.ts';
import { type BuyerCounts, MIN_TICKET_GAP_MS, type TicketPoint } from '../../run/run-folder/sale-facts.ts';
import { NEVER_MS } from '../../run/statistics/numbers.ts';
import { type Decisions, measureConfirmations, type OrderTimes, type Period, secondOf } from './confirmations.ts';
import { GENERATOR_LIMIT, listFailures, NOT_SENT, REJECTED } from './failures.ts';

/** A test keeps its longest gaps between tickets, and more of them if they are long enough for the timeline. */
const KEPT_GAPS = { min: 10, max: 1000 };

export interface FailedBuyer {
  readonly userId: string;
  /** When the buyer ordered. For those who also queue and shop, when they gave up. */
  readonly at: number;
  readonly reason: string;
}

/** What the generator knows about its buyers. */
export interface Visits {
  readonly counts: { readonly offered: number };
  readonly orders: readonly OrderTimes[];
  readonly failedBuyers: readonly FailedBuyer[];
  /** By the id of a buyer who shops, and whom the shop has kept waiting before the order. */
  readonly waitingSince?: Readonly<Record<string, number>> | undefined;
  /** The buyers who ended without an order and without a failure. */
  readonly turnedAway: number;
  /** By the reason of a failure. */
  readonly explanations: Readonly<Record<string, string>>;
  /** To the response, of the accepted orders. */
  readonly fromSchedule: Latency;
}

export interface Ending extends Period {
  readonly decisions: Decisions;
  readonly lostOrderIds?: ReadonlySet<string> | undefined;
}

export interface Outcomes extends Pick<Measurement, 'latencyMs' | 'figures'> {
  /** The longest first, since the first buyer. */
  readonly ticketGaps: readonly { readonly fromMs: number; readonly toMs: number }[];
  readonly buyers: BuyerCounts;
  readonly buyerFailures: readonly Failure[];
  readonly confirmations: NonNullable<Measurement['confirmations']>;
}

/** A buyer who ordered at `at`, or gave up before that. */
type Buyer = { readonly userId: string; readonly at: number } & (
  | { readonly outcome: 'ticket'; readonly ticketAt: number }
  | { readonly outcome: 'failed'; readonly reason: string }
  | { readonly outcome: 'lost' | 'unfinished' }
);

export function measureOutcomes(visits: Visits, ending: Ending): Outcomes {
  const served = visits.orders.filter(({ orderId }) => !ending.decisions.get(orderId)?.isSeatTaken);
  const turnedAway = visits.turnedAway + visits.orders.length - served.length;
  // The limits of the generator are no failures of the shop.
  const failedBuyers = visits.failedBuyers.filter(({ reason }) => reason !== NOT_SENT && reason !== GENERATOR_LIMIT);
  const all = buyersOf({ ...visits, orders: served, failedBuyers }, ending);
  const withOrder = new Set(served.map(({ userId }) => userId));
  const isWithoutOrder = ({ userId }: FailedBuyer): boolean => !withOrder.has(userId);
  const notSent = visits.failedBuyers.filter(isWithoutOrder).length - failedBuyers.filter(isWithoutOrder).length;
  const count = (outcome: Buyer['outcome']): number => all.filter((buyer) => buyer.outcome === outcome).length;
  const [ticket, failed, lost] = [count('ticket'), count('failed'), count('lost')];
  const buyers = {
    ticket,
    turnedAway,
    failed,
    lost,
    unfinished: visits.counts.offered - ticket - turnedAway - failed - lost - notSent,
    ...(notSent > 0 && { notSent }),
  };
  const toTicket = LatencyHistogram.of(ticketTimesOf(all)).summary();
  const toConfirmation = withUnserved(toTicket, ticket, all.length - ticket);
  // An accepted order had its response, whatever became of it later.
  const accepted = new Set(visits.orders.map(({ userId }) => userId));
  const refused = failedBuyers.filter(({ userId }) => !accepted.has(userId)).length;
  const fromSchedule = withUnserved(visits.fromSchedule, accepted.size, refused);
  const kept = visits.orders.filter(({ orderId }) => !ending.lostOrderIds?.has(orderId));
  const { figures, timeline } = measureConfirmations(kept, ending.decisions, ending);
  const { p50: confirmP50Ms, p95: confirmP95Ms, p99: confirmP99Ms, max: confirmMaxMs } = toConfirmation;
  const ticketGaps = ticketGapsOf(all, visits, ending);
  const noTicketMs = (ticketGaps[0]?.toMs ?? 0) - (ticketGaps[0]?.fromMs ?? 0);
  const bySecond = Map.groupBy(all, ({ at }) => secondOf(at, ending.beganAt));
  const length = bySecond.keys().reduce((last, second) => Math.max(last, second), timeline.length);
  return {
    buyers,
    buyerFailures: failuresOf(all, visits),
    ticketGaps,
    latencyMs: { fromSchedule, toConfirmation },
    figures: { ...figures, confirmP50Ms, confirmP95Ms, confirmP99Ms, confirmMaxMs, noTicketMs },
    confirmations: Array.from({ length }, (_, index) => ({
      ...(timeline[index] ?? { second: index + 1, confirmed: 0, backlog: 0 }),
      ...ticketPointOf(bySecond.get(index + 1) ?? []),
    })),
  };
}

/** Leaves out those who were turned away. The worst thing that happened to a buyer decides. */
function buyersOf({ orders, failedBuyers }: Visits, { decisions, lostOrderIds }: Ending): Buyer[] {
  const failures = new Map(failedBuyers.map((buyer) => [buyer.userId, buyer]));
  const byBuyer = Map.groupBy(orders, ({ userId }) => userId);
  const withOrders = [...byBuyer].map(([userId, own]): Buyer => {
    const at = Math.min(...own.map(({ orderedAt }) => orderedAt));
    if (own.some(({ orderId }) => lostOrderIds?.has(orderId))) return { userId, at, outcome: 'lost' };
    // A buyer cannot see a ticket before the response, which a crash can delay long after the confirmation.
    const tickets = own.flatMap(({ orderId, acceptedAt }) => {
      const decision = decisions.get(orderId);
      return decision?.isRejected === false ? Math.max(acceptedAt, decision.at) : [];
    });
    const reason = failures.get(userId)?.reason;
    if (reason !== undefined) return { userId, at, outcome: 'failed', reason };
    if (tickets.length > 0) return { userId, at, outcome: 'ticket', ticketAt: Math.min(...tickets) };
    const isDecided = own.every(({ orderId }) => decisions.has(orderId));
    return isDecided ? { userId, at, outcome: 'failed', reason: REJECTED } : { userId, at, outcome: 'unfinished' };
  });
  const others = failedBuyers.filter(({ userId }) => !byBuyer.has(userId));
  return [...withOrders, ...others.map((buyer): Buyer => ({ ...buyer, outcome: 'failed' }))];
}

const ticketTimesOf = (buyers: readonly Buyer[]): number[] =>
  buyers.flatMap((buyer) => (buyer.outcome === 'ticket' ? buyer.ticketAt - buyer.at : []));

/** Ranks the `unserved` buyers behind the `served` ones, so that refusing buyers cannot improve a percentile. */
function withUnserved(latency: Latency, served: number, unserved: number): Latency {
  if (served > 0 && unserved === 0) return latency;
  const histogram = LatencyHistogram.decode(latency.histogram ?? '');
  const at = (percent: number): number => {
    const rank = Math.ceil((percent * (served + unserved)) / 100);
    return served === 0 || rank > served ? NEVER_MS : histogram.percentile((100 * (rank - 0.5)) / served);
  };
  return { ...latency, p50: at(50), p95: at(95), p99: at(99), p999: at(99.9), max: NEVER_MS };
}

function failuresOf(buyers: readonly Buyer[], { explanations }: Visits): Failure[] {
  const reasons = buyers.flatMap((buyer) => (buyer.outcome === 'failed' ? buyer.reason : []));
  const counts = [...Map.groupBy(reasons, String)].map(([reason, { length }]) => [reason, length] as const);
  return listFailures(Object.fromEntries(counts), explanations);
}

/** The longest times from the start of a buyer's wait, or from a ticket while others still waited, to the next ticket of anybody. */
function ticketGapsOf(buyers: readonly Buyer[], { waitingSince = {} }: Visits, period: Period) {
  const { beganAt, sellingMs, observedUntil } = period;
  const changes = buyers
    .flatMap((buyer) => [
      { at: Math.min(buyer.at, waitingSince[buyer.userId] ?? Infinity), waiting: 1, isTicket: false },
      ...(buyer.outcome === 'unfinished'
        ? []
        : [
            {
              at: buyer.outcome === 'ticket' ? buyer.ticketAt : buyer.at,
              waiting: -1,
              isTicket: buyer.outcome === 'ticket',
            },
          ]),
    ])
    .sort((a, b) => a.at - b.at || b.waiting - a.waiting);
  const gaps: { fromMs: number; toMs: number }[] = [];
  const addGap = (from: number, to: number) =>
    gaps.push({ fromMs: Math.round(from - beganAt), toMs: Math.round(to - beganAt) });
  let waiting = 0;
  let since: number | null = null;
  for (const change of changes) {
    since ??= change.at;
    waiting += change.waiting;
    if (!change.isTicket) continue;
    addGap(since, change.at);
    since = waiting > 0 ? change.at : null;
  }
  if (since !== null)
    addGap(since, Math.max(changes.at(-1)?.at ?? 0, waiting > 0 ? observedUntil : beganAt + sellingMs));
  return gaps
    .sort((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs))
    .filter(({ fromMs, toMs }, index) => index < (toMs - fromMs < MIN_TICKET_GAP_MS ? KEPT_GAPS.min : KEPT_GAPS.max));
}

function ticketPointOf(buyers: readonly Buyer[]): TicketPoint {
  const times = ticketTimesOf(buyers)
    .map(Math.round)
    .sort((a, b) => a - b);
  return {
    ticketP99Ms: buyers.length === 0 ? null : (times[Math.ceil((99 * buyers.length) / 100) - 1] ?? NEVER_MS),
    longestTicketMs: times.at(-1) ?? null,
    failedBuyers: buyers.filter(({ outcome }) => outcome === 'failed').length,
    lostBuyers: buyers.filter(({ outcome }) => outcome === 'lost').length,
  };
}
