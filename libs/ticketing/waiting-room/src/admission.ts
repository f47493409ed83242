/** What a crowd is, how many buyers a queue admits, and when it closes for lack of a crowd. Pure. */
import { type LimitedPace, lowest } from './limited-pace.ts';
import { NOTICEABLE_MS } from './load-report.ts';
import type { PaceLimit, QueueRecordOf } from '@seatlog/booking';
import { OLD_QUEUE_MS, type Queue, ROUND_MS, TURN_MS } from './queue.ts';
import { SHOPPING_MS } from './shoppers.ts';
import { type SeatCounts, type Supply, supplyOf } from './supply.ts';

/** Visitors are counted in windows of this length, but in a single window during `LOBBY_MS` before a sale. */
export const CROWD_WINDOW_MS = 10_000;
const STRAINED_CROWD_SHARE = 0.2;
const LARGE_QUEUE = 300;
const MAX_FAILURES_PER_ORDER = 0.25;
/** The expected pace is an average over about so many rounds, so that a stall does not change everyone's wait. */
const OUTLOOK_ROUNDS = 10;
const MAX_OUTLOOK_EXCESS = 1.5;
/** The first hold of a basket while the seats do not suffice for the queue. */
const SHORT_HOLD_MS = 90_000;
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

export function areOrdersFailing({ accepted, failed }: SaleLoad): boolean {
  return failed > accepted * MAX_FAILURES_PER_ORDER;
}

export function isStrained(load: SaleLoad): boolean {
  return (load.drainMs ?? 0) > NOTICEABLE_MS || areOrdersFailing(load);
}

/** A crowd is more visitors than the shop lets in without a queue. `visitors` are the different sessions of one window. */
export function isCrowd(visitors: number, threshold: number, isSaleStrained: boolean): boolean {
  return visitors >= threshold * (isSaleStrained ? STRAINED_CROWD_SHARE : 1);
}

/** Returns whether so many wait or shop that the shop should save CPU time rather than milliseconds. */
export function isLarge({ phase, uncalled, shoppers }: Queue): boolean {
  return shoppers.size + (phase === 'sold-out' ? 0 : uncalled) >= LARGE_QUEUE;
}

export interface AdmissionFacts extends Pick<Supply, 'shoppers' | 'vacancies'> {
  readonly waiting: number;
  readonly maxShoppers: number;
  /** How many buyers the pace allows in this round. */
  readonly allowance: number;
}

/** Returns how many buyers a round admits unless the queue is paused. There is one round per second. */
export function admissionCount({ waiting, shoppers, maxShoppers, vacancies, allowance }: AdmissionFacts): number {
  return Math.max(0, Math.min(waiting, maxShoppers - shoppers, vacancies, allowance));
}

/**
 * Returns the longest time for which a new basket may hold its seats. Abandoned baskets have the last seats of a sale, and
 * the queue waits for them to expire. The buyer sees the shorter time from the start, and can extend it.
 */
export function maxHoldMs(waiting: number, likelyTurns = Infinity): number {
  return waiting > likelyTurns ? SHORT_HOLD_MS : Infinity;
}

export interface RoundFacts {
  readonly now: number;
  /** null if they cannot be counted. */
  readonly seats: SeatCounts | null;
  readonly areOrdersFailing: boolean;
  /** The configured pace. The operator's pace for this event replaces it. */
  readonly pace: number | null;
  /** The configured limit of buyers per second. The operator's limit for this event replaces it. */
  readonly maxPace?: number | undefined;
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
  const { seats } = facts;
  const { lastRound, admitted, places } = queue;
  const { phase, count, pace, supply } = classify(queue, facts);
  const numbers = queue.line.slice(0, count);
  // Clients that do not check in count as gone, and return when their numbers are called.
  const upTo = Math.min(places, Math.max(admitted + count, numbers.at(-1) ?? 0));
  const hasEmptied = phase === 'admitting' && upTo === places && count >= queue.waiting;
  if (isUnneeded(queue, facts, hasEmptied)) return { type: 'Closed' };
  const seatsLeft = seats?.unsold ?? lastRound?.seatsLeft ?? null;
  const outlook = supply ? outlookOf(queue, facts, supply, numbers.length) : lastRound?.outlook;
  const state = { upTo, phase, seatsLeft, outlook, pace: { ...pace, perSecond: Math.round(10 * pace.perSecond) / 10 } };
  if (lastRound === undefined || numbers.length > 0 || differs(state, lastRound))
    return { type: 'Admitted', round: (lastRound?.round ?? 0) + 1, numbers, ...state };
  // With a setting, those who are waiting would open the next queue at once, and get their numbers in another order.
  const isKept = queue.setting.isSet && queue.waiting > 0 && !isOld(queue, facts.now);
  return phase === 'sold-out' && !isKept && facts.now - lastRound.at >= SOLD_OUT_MS ? { type: 'Closed' } : null;
}

/** `hasEmptied` says that the round would admit all who wait. */
function isUnneeded(queue: Queue, { now, threshold }: RoundFacts, hasEmptied: boolean): boolean {
  const isCalm = queue.admittedSince(now - CALM_MS) < threshold;
  if (isCalm && hasEmptied && queue.admittingMs(now) >= CALM_MS && !queue.setting.isSet) return true;
  // With a setting, the next visitor opens another queue. So this one stays for longer, in any phase.
  const isIdle = queue.uncalled === 0 && queue.admittingMs(now) >= TURN_MS && queue.admittedSince(now - TURN_MS) === 0;
  return isCalm && queue.waiting === 0 && (isIdle || isOld(queue, now));
}

function isOld(queue: Queue, now: number): boolean {
  return now - queue.id > OLD_QUEUE_MS;
}

function differs(next: Omit<Round, 'type' | 'round'>, last: Round): boolean {
  if (last.outlook !== undefined && next.outlook?.possibleTurns !== last.outlook.possibleTurns) return true;
  const isNewPace = next.pace?.limit !== last.pace?.limit || next.pace?.perSecond !== last.pace?.perSecond;
  return isNewPace || next.upTo > last.upTo || next.phase !== last.phase || next.seatsLeft !== last.seatsLeft;
}

/** Returns why the next round leaves buyers waiting, or null if it does not, or if there is nothing to sell. */
export function limitOfRound(queue: Queue, facts: RoundFacts): PaceLimit | null {
  const { phase, count, pace } = classify(queue, facts);
  return count < queue.waiting && phase !== 'sold-out' && facts.seats !== null ? pace.limit : null;
}

interface Decision {
  readonly phase: Round['phase'];
  readonly count: number;
  readonly pace: LimitedPace;
  readonly supply: Supply | null;
}

function classify(queue: Queue, facts: RoundFacts): Decision {
  const { now, seats, maxShoppers } = facts;
  // A paused queue needs it too, because its pages say who can expect a seat.
  const supply = seats && supplyOf(queue.shoppers, seats, now);
  const nobody = (phase: Round['phase'], limit: PaceLimit): Decision => ({
    phase,
    count: 0,
    supply,
    pace: { perSecond: 0, limit },
  });
  if (seats === null ? queue.phase === 'sold-out' : seats.unsold === 0) return nobody('sold-out', 'seats');
  if (queue.control.isPaused) return nobody('paused', 'operator');
  if (facts.areOrdersFailing) return nobody('paused', 'api');
  if (queue.pace.workers.isStalled) return nobody('paused', 'workers');
  if (supply === null) return nobody('paused', 'seats');
  const { shoppers, vacancies } = supply;
  if (vacancies <= 0) return nobody('last-seats', 'seats');
  const waiting = Math.max(queue.waiting, queue.uncalled);
  const ofShop = paceOfShop(queue, facts, shoppers);
  // Those who are in the shop when the queue opens stay there.
  const allowance = Math.max(queue.earlierVisitors, allowanceOf(queue, facts, ofShop.perSecond));
  const pace = lowest(
    { perSecond: maxPaceOf(queue, facts), limit: 'operator' },
    ofShop,
    { perSecond: providerShare(facts) * Math.min(ofShop.perSecond, facts.paymentsPerSecond), limit: 'provider' },
    { perSecond: vacancies, limit: 'seats' },
    { perSecond: Math.max(0, maxShoppers - shoppers), limit: 'shoppers' },
  );
  const count = admissionCount({ waiting, shoppers, maxShoppers, vacancies, allowance });
  return { phase: 'admitting', count, pace, supply };
}

function paceOfShop(queue: Queue, facts: RoundFacts, shoppers: number): LimitedPace {
  const pace = queue.pace.current(queue.control.pace ?? facts.pace, shoppers);
  // Those who hear of the draw late enter together with those who were admitted after them.
  return queue.isDrawKnown(facts.now)
    ? pace
    : { perSecond: pace.perSecond / 2, limit: pace.limit === 'first-orders' ? pace.limit : 'arrivals' };
}

/** What the buyers who are still waiting after this round can expect (Q8). */
function outlookOf(queue: Queue, facts: RoundFacts, supply: Supply, admitted: number): Round['outlook'] {
  const ofShoppers = (1000 * facts.maxShoppers) / (queue.shoppers.shoppingMs ?? SHOPPING_MS);
  const planned = Math.min(queue.pace.lasting(queue.control.pace ?? facts.pace), facts.paymentsPerSecond, ofShoppers);
  // The average does not hide a large fall, such as when the first orders show a slow database.
  const previous = Math.min(queue.lastRound?.outlook?.turnsPerSecond ?? planned, MAX_OUTLOOK_EXCESS * planned);
  return {
    likelyTurns: Math.max(0, supply.likelyTurns - admitted),
    // Nobody is told that a ticket is unlikely because of visitors who may have left the lobby.
    possibleTurns: Math.max(0, supply.possibleTurns + queue.unheard - admitted),
    turnsPerSecond: Math.min(maxPaceOf(queue, facts), previous + (planned - previous) / OUTLOOK_ROUNDS),
  };
}

/** Each admitted buyer gets one order of the pace. If the buyer does not order, it goes to the next one. */
function allowanceOf(queue: Queue, facts: RoundFacts, pace: number): number {
  const { now, paymentsPerSecond } = facts;
  const perSecond = Math.min(paymentsPerSecond, pace);
  // Many buyers can lapse in one round, and their successors must not all come at once.
  const successors = Math.min(queue.shoppers.lapsed(now), Math.ceil(pace));
  const allowance = Math.round(providerShare(facts) * (turnsAt(perSecond, queue, now) + successors));
  return Math.min(allowance, turnsAt(maxPaceOf(queue, facts), queue, now));
}

/** Returns the turns of this round at a rate. Rounds are not exactly a second apart, and the rate has a fraction. */
function turnsAt(perSecond: number, queue: Queue, now: number): number {
  if (perSecond === Infinity) return Infinity;
  const turnsUntil = (time: number): number => Math.floor((perSecond * (time - queue.id)) / 1000);
  const maxGapMs = Math.max(1.5 * ROUND_MS, 1000 / perSecond);
  return turnsUntil(now) - turnsUntil(Math.max(queue.lastRound?.at ?? now - ROUND_MS, now - maxGapMs));
}

function maxPaceOf({ control }: Queue, { maxPace = Infinity }: RoundFacts): number {
  return control.maxPace ?? maxPace;
}

function providerShare({ paymentsPerSecond, paymentDelayMs }: RoundFacts): number {
  const { fullPaceMs, stopMs } = PAYMENT_DELAY;
  // Without a known limit, orders wait only after the provider has responded with 429.
  if (paymentsPerSecond === Infinity) return paymentDelayMs > fullPaceMs ? 0 : 1;
  return Math.min(1, Math.max(0, (stopMs - paymentDelayMs) / (stopMs - fullPaceMs)));
}
