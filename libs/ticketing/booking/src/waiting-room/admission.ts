/** When a queue opens and closes, and how many buyers it admits. */
import type { QueueRecordOf } from './queue-record.ts';
import { type Queue, ROUND_MS } from './queue.ts';

/** Visitors are counted in windows of this length, but in a single window during `LOBBY_MS` before a sale. */
export const CROWD_WINDOW_MS = 10_000;
export const LOBBY_MS = 30 * 60_000;
const STRAINED_CROWD_SHARE = 0.2;
const MAX_DRAIN_MS = 2000;
const MAX_FAILURES_PER_ORDER = 0.25;
const SEATS_PER_SHOPPER = 2;
/** Buyers per round while there are few orders, such as at the start. */
export const START_RATE = 50;
const MIN_RATE = 5;
const MAX_GROWTH = 1.5;
const MIN_GROWTH = 0.5;
/** For the 95th percentile in the API. Buyers also wait for the network and the event loop, and their p99 is higher. */
const TARGET_LATENCY_MS = 125;
/**
 * Admission slows down while orders wait this long for a known limit of the provider. A sudden stop would leave the provider
 * idle afterwards, because admitted buyers take seconds to order.
 */
const PAYMENT_DELAY = { fullPaceMs: ROUND_MS, stopMs: 2500 };
/** A queue closes when nobody has to wait, and it has admitted fewer buyers than the threshold in this time. */
const CALM_MS = 60_000;
/** For this long, returned tickets go to the buyers in the queue. */
const SOLD_OUT_MS = 15 * 60_000;

export interface SaleLoad {
  /** Estimated time until the workers have processed their backlog; null if unknown. */
  readonly drainMs: number | null;
  /** Recent orders that were accepted, and that failed because of overload, Redis, payments or the brokers. */
  readonly accepted: number;
  readonly failed: number;
}

export function isStrained({ drainMs, accepted, failed }: SaleLoad): boolean {
  return (drainMs ?? 0) > MAX_DRAIN_MS || failed > accepted * MAX_FAILURES_PER_ORDER;
}

/** `visitors` are the different sessions of one window. */
export function isCrowd(visitors: number, threshold: number, isSaleStrained: boolean): boolean {
  return visitors >= threshold * (isSaleStrained ? STRAINED_CROWD_SHARE : 1);
}

export interface AdmissionFacts {
  readonly waiting: number;
  /** Admitted buyers who are expected to order. */
  readonly shoppers: number;
  readonly maxShoppers: number;
  /** Neither sold nor held. */
  readonly freeSeats: number;
  /** Paid orders. */
  readonly ordersPerSecond: number;
  /** Of recent orders, without the provider's time; null if unknown. */
  readonly latencyMs?: number | null;
  /** How many more buyers the payment provider can serve. Default: any number. */
  readonly payments?: number;
}

/** Returns how many buyers a round admits if the sale is not strained. There is one round per second. */
export function admissionCount(facts: AdmissionFacts): number {
  const { waiting, shoppers, maxShoppers, freeSeats, ordersPerSecond, latencyMs, payments = Infinity } = facts;
  const vacancies = Math.min(maxShoppers, Math.ceil(freeSeats / SEATS_PER_SHOPPER)) - shoppers;
  const headroom = TARGET_LATENCY_MS / (latencyMs ?? 0);
  const growth = Math.min(MAX_GROWTH, Math.max(MIN_GROWTH, headroom));
  const rate = Math.floor(Math.max(MIN_RATE, START_RATE * Math.min(1, headroom), ordersPerSecond * growth));
  return Math.max(0, Math.min(waiting, vacancies, rate, payments));
}

export interface SeatCounts {
  readonly free: number;
  readonly unsold: number;
  /** When they were counted. */
  readonly at: number;
}

export interface RoundFacts {
  readonly now: number;
  /** null if they cannot be counted. */
  readonly seats: SeatCounts | null;
  readonly isStrained: boolean;
  readonly latencyMs: number | null;
  /** This queue's share of the provider's rate limit; Infinity if the limit is unknown. */
  readonly paymentsPerSecond: number;
  /** How long orders wait for the provider's rate limit. */
  readonly paymentDelayMs: number;
  readonly maxShoppers: number;
  readonly threshold: number;
}

type Round = Omit<QueueRecordOf<'Admitted'>, 'eventId' | 'queueId' | 'at'>;

/** Returns the next step of a queue after its draw, or null if nothing has changed. */
export function nextRound(queue: Queue, facts: RoundFacts): Round | { readonly type: 'Closed' } | null {
  const { now, seats, threshold } = facts;
  const { lastRound, admitted, places } = queue;
  const { phase, count } = classify(queue, facts);
  const numbers = queue.line.slice(0, count);
  // Clients that do not check in count as gone, and return when their numbers are called.
  const upTo = Math.min(places, Math.max(admitted + count, numbers.at(-1) ?? 0));
  const isCalm = queue.admittingMs(now) >= CALM_MS && queue.admittedSince(now - CALM_MS) < threshold;
  if (isCalm && phase === 'admitting' && upTo === places && count >= queue.waiting) return { type: 'Closed' };
  const seatsLeft = seats?.unsold ?? lastRound?.seatsLeft ?? null;
  if (numbers.length > 0 || upTo > admitted || phase !== lastRound?.phase || seatsLeft !== lastRound.seatsLeft) {
    return { type: 'Admitted', round: (lastRound?.round ?? 0) + 1, upTo, numbers, phase, seatsLeft };
  }
  return phase === 'sold-out' && now - lastRound.at >= SOLD_OUT_MS ? { type: 'Closed' } : null;
}

function classify(queue: Queue, facts: RoundFacts): { readonly phase: Round['phase']; readonly count: number } {
  const { now, seats, maxShoppers, latencyMs } = facts;
  if (seats === null ? queue.phase === 'sold-out' : seats.unsold === 0) return { phase: 'sold-out', count: 0 };
  if (seats === null || facts.isStrained) return { phase: 'paused', count: 0 };
  const freeSeats = seats.free - SEATS_PER_SHOPPER * queue.ordersSince(seats.at);
  const shoppers = queue.shoppers(now);
  if (freeSeats <= shoppers * SEATS_PER_SHOPPER) return { phase: 'last-seats', count: 0 };
  const waiting = Math.max(queue.waiting, queue.places - queue.admitted);
  const ordersPerSecond = queue.ordersPerSecond(now);
  const payments = paymentAllowance(queue, facts);
  const count = admissionCount({ waiting, shoppers, maxShoppers, freeSeats, ordersPerSecond, latencyMs, payments });
  return { phase: 'admitting', count };
}

/** Each admitted buyer gets one payment of the limit. If the buyer does not order, it goes to the next one. */
function paymentAllowance(queue: Queue, { now, paymentsPerSecond, paymentDelayMs }: RoundFacts): number {
  // Without a known limit, orders wait only after the provider has responded with 429.
  if (paymentsPerSecond === Infinity) return paymentDelayMs > PAYMENT_DELAY.fullPaceMs ? 0 : Infinity;
  // Rounds are not exactly a second apart, and the rate has a fraction.
  const paymentsUntil = (time: number): number => Math.floor((paymentsPerSecond * (time - queue.id)) / 1000);
  const maxGapMs = Math.max(1.5 * ROUND_MS, 1000 / paymentsPerSecond);
  const since = Math.max(queue.lastRound?.at ?? now - ROUND_MS, now - maxGapMs);
  const { fullPaceMs, stopMs } = PAYMENT_DELAY;
  const share = Math.min(1, Math.max(0, (stopMs - paymentDelayMs) / (stopMs - fullPaceMs)));
  return Math.round(share * (paymentsUntil(now) - paymentsUntil(since) + queue.lapsedShoppers(now)));
}
