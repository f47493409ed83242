/** A round: how many buyers the shop admits in one second, and from which queues (Q5, Q14). Pure. */
import type { PaceLimit, QueueRecordOf } from '@seatlog/booking';
import { type LimitedPace, lowest } from '../pace/limited-pace.ts';
import { ROUND_MS } from '../pace/pace.ts';
import { SHOPPING_MS } from '../pace/purchases.ts';
import type { Queue } from '../queue/queue.ts';
import { divideTurns, fairShare, sumOf } from './shares.ts';
import { type PaceDefaults, allowedPaceOf, type ShopCapacity } from './shop-capacity.ts';
import { type SeatCounts, type Supply, supplyOf } from './seat-supply.ts';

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

export interface AdmissionFacts extends Pick<Supply, 'shoppers' | 'vacancies'> {
  readonly waiting: number;
  readonly maxShoppers: number;
  /** How many buyers the pace allows in this round. */
  readonly allowance: number;
}

/** Returns how many buyers a queue can admit in a round unless it is paused. */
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

export interface RoundFacts extends PaceDefaults {
  readonly now: number;
  /** The queues that take part, with their seats, or with null if those cannot be counted. */
  readonly seats: ReadonlyMap<Queue, SeatCounts | null>;
  readonly areOrdersFailing: boolean;
  /** The provider's rate limit; Infinity if it is unknown. */
  readonly paymentsPerSecond: number;
  /** How long orders wait for the provider's rate limit. */
  readonly paymentDelayMs: number;
  /** Of each event. */
  readonly maxShoppers: number;
}

type Admitted = QueueRecordOf<'Admitted'>;

interface Round {
  /** One for each queue in which something changes. */
  readonly records: readonly Admitted[];
  /** One for each queue that leaves buyers waiting, although it has seats to sell. */
  readonly limits: readonly PaceLimit[];
}

/** What one queue would do in a round if it had a shop without limits. */
interface Demand {
  readonly queue: Queue;
  readonly seats: SeatCounts | null;
  readonly supply: Supply | null;
  readonly phase: Admitted['phase'];
  readonly pace: LimitedPace;
  /** How many numbers it could call, and how many buyers are present to use that. */
  readonly calls: number;
  readonly buyers: number;
  /** So many of these buyers were in the shop when the queue opened. They stay there, whatever the pace. */
  readonly earlier: number;
  /** The shoppers who have left without an order since the queue's last round. */
  readonly lapsed: number;
}

/** What the shop can take in a round. */
interface Offer {
  readonly pace: LimitedPace;
  readonly turns: number;
  /** The highest pace of one queue. */
  readonly share: number;
  /** False if the pace only follows from the settings of some events, which say nothing about the others. */
  readonly isCapacity: boolean;
}

export function nextRound(capacity: ShopCapacity, facts: RoundFacts): Round {
  const pause = pauseOf(capacity, facts);
  // If there are fewer turns than queues, those go first that have had none for the longest time.
  const demands = [...facts.seats]
    .toSorted(([a], [b]) => a.servedAt - b.servedAt)
    .map(([queue, seats]) => demandOf(queue, seats, pause, facts));
  const offer = offerOf(capacity, demands, pause, facts);
  const turns = divideTurns(
    Math.max(0, offer.turns - sumOf(demands, ({ earlier }) => earlier)),
    demands.map(({ buyers, earlier }) => buyers - earlier),
  );
  const records: Admitted[] = [];
  const limits: PaceLimit[] = [];
  for (const [index, demand] of demands.entries()) {
    const { queue, seats, phase } = demand;
    const count = demand.earlier + (turns[index] ?? 0);
    const pace = lowest(demand.pace, { ...offer.pace, perSecond: offer.share });
    const outlook = outlookOf(capacity, demand, facts, count);
    const record = { ...recordOf(demand, offer, count, facts.now), pace: rounded(pace), outlook };
    if (count > 0 || demand.lapsed > 0 || isNews(record, queue)) records.push(record);
    if (count < queue.waiting && phase !== 'sold-out' && seats !== null) limits.push(pace.limit);
  }
  return { records, limits };
}

/** Returns why the whole shop admits nobody, or null. */
function pauseOf({ setting, pace }: ShopCapacity, { areOrdersFailing }: RoundFacts): PaceLimit | null {
  if (setting.control.isPaused) return 'operator';
  if (areOrdersFailing) return 'api';
  return pace.workers.isStalled ? 'workers' : null;
}

function demandOf(queue: Queue, seats: SeatCounts | null, pause: PaceLimit | null, facts: RoundFacts): Demand {
  const { now, maxShoppers } = facts;
  const { control, waiting, lastRound } = queue;
  // A paused queue needs it too, because its pages say who can expect a seat.
  const supply = seats && supplyOf(queue.shoppers, seats, now);
  const lapsed = queue.shoppers.lapsed(now);
  const idle = { queue, seats, supply, lapsed, calls: 0, buyers: 0, earlier: 0 };
  const nobody = (phase: Demand['phase'], limit: PaceLimit): Demand => ({
    ...idle,
    phase,
    pace: { perSecond: 0, limit },
  });
  if (seats === null ? queue.phase === 'sold-out' : seats.unsold === 0) return nobody('sold-out', 'seats');
  if (control.isPaused) return nobody('paused', 'operator');
  if (pause !== null || supply === null) return nobody('paused', pause ?? 'seats');
  const { shoppers, vacancies } = supply;
  if (vacancies <= 0) return nobody('last-seats', 'seats');

  const paceSetting = control.pace ?? facts.pace ?? Infinity;
  const maxPace = control.maxPace ?? facts.maxPace ?? Infinity;
  const { earlierVisitors } = queue;
  const paced = Math.min(
    turnsAt(paceSetting, lastRound?.at, now) + successors(lapsed, paceSetting),
    turnsAt(maxPace, lastRound?.at, now),
  );
  const allowance = Math.max(earlierVisitors, paced);
  const calls = admissionCount({
    waiting: Math.max(waiting, queue.uncalled),
    shoppers,
    maxShoppers,
    vacancies,
    allowance,
  });
  const pace = lowest(
    { perSecond: maxPace, limit: 'operator' },
    { perSecond: paceSetting, limit: 'setting' },
    { perSecond: vacancies, limit: 'seats' },
    { perSecond: Math.max(0, maxShoppers - shoppers), limit: 'shoppers' },
  );
  const buyers = Math.min(calls, waiting);
  return { ...idle, phase: 'admitting', pace, calls, buyers, earlier: Math.min(buyers, earlierVisitors) };
}

function offerOf(
  capacity: ShopCapacity,
  demands: readonly Demand[],
  pause: PaceLimit | null,
  facts: RoundFacts,
): Offer {
  const { now, paymentsPerSecond } = facts;
  const paceSetting = capacity.paceSetting(facts);
  if (pause !== null) return { pace: { perSecond: 0, limit: pause }, turns: 0, share: 0, isCapacity: true };
  const shoppers = sumOf(demands, ({ supply }) => supply?.shoppers ?? 0);
  const wanting = demands.filter(({ phase, queue }) => phase === 'admitting' && queue.waiting + queue.uncalled > 0);
  const own = afterDraws(capacity.pace.current(paceSetting, shoppers), wanting, now);
  const payable = Math.min(own.perSecond, paymentsPerSecond);
  const pace = lowest(own, { perSecond: providerShare(facts) * payable, limit: 'provider' });
  const lapsed = sumOf(demands, (demand) => demand.lapsed);
  const turns = turnsAt(payable, capacity.roundAt, now) + successors(lapsed, own.perSecond);
  // Paces that fit into the shop's are kept exactly. A second rounding to whole turns would lose some.
  const doAllFit = sumOf(wanting, ({ queue }) => allowedPaceOf(queue, facts)) <= pace.perSecond;
  const isSumOfSettings = paceSetting !== (capacity.setting.control.pace ?? facts.shopPace);
  const usable = wanting.map((demand) => Math.min(demand.pace.perSecond, demand.queue.waiting));
  return {
    pace,
    turns: doAllFit ? Infinity : Math.round(providerShare(facts) * turns),
    share: fairShare(pace.perSecond, usable),
    isCapacity: !isSumOfSettings || (pace.limit !== 'setting' && pace.limit !== 'arrivals'),
  };
}

/** Those who hear of a draw late enter together with those who were admitted after them, so they get half the pace. */
function afterDraws(pace: LimitedPace, demands: readonly Demand[], now: number): LimitedPace {
  const drawn = sumOf(demands, ({ queue }) => (queue.isDrawKnown(now) ? 0 : queue.waiting));
  if (drawn === 0 || pace.limit === 'first-orders') return pace;
  const perSecond = pace.perSecond * (1 - drawn / sumOf(demands, ({ queue }) => queue.waiting) / 2);
  return { perSecond, limit: 'arrivals' };
}

function recordOf({ queue, seats, phase, calls, buyers }: Demand, offer: Offer, count: number, now: number): Admitted {
  const { eventId, lastRound, admitted, places } = queue;
  const numbers = queue.line.slice(0, count);
  // Clients that do not check in count as gone, and return when their numbers are called. That costs the shop no turn.
  const called = count < queue.waiting ? count : Math.max(count, Math.min(calls, offer.turns));
  return {
    type: 'Admitted',
    eventId,
    queueId: queue.id,
    at: now,
    round: (lastRound?.round ?? 0) + 1,
    numbers,
    upTo: Math.min(places, Math.max(admitted + called, numbers.at(-1) ?? 0)),
    phase,
    seatsLeft: seats?.unsold ?? lastRound?.seatsLeft ?? null,
    shopPace: rounded(offer.pace),
    ...(count < buyers && offer.isCapacity && { isShopFull: true }),
  };
}

/** Whether a round that admits nobody is worth a record. */
function isNews(next: Admitted, { lastRound: last, waiting }: Queue): boolean {
  if (last === undefined || next.upTo > last.upTo || next.phase !== last.phase) return true;
  if (next.seatsLeft !== last.seatsLeft || next.isShopFull !== last.isShopFull) return true;
  if (last.outlook !== undefined && next.outlook?.possibleTurns !== last.outlook.possibleTurns) return true;
  // The shop's pace changes in every round, which matters only to a queue in which somebody waits.
  const isOfInterest = waiting > 0 || next.pace?.limit === 'setting' || next.pace?.limit === 'operator';
  return next.pace?.limit !== last.pace?.limit || (isOfInterest && next.pace?.perSecond !== last.pace?.perSecond);
}

/** What the buyers who are still waiting after this round can expect (Q8). */
function outlookOf(capacity: ShopCapacity, demand: Demand, facts: RoundFacts, admitted: number): Admitted['outlook'] {
  const { queue, supply } = demand;
  const last = queue.lastRound?.outlook;
  if (supply === null) return last;
  const ofShoppers = (1000 * facts.maxShoppers) / (capacity.purchases.shoppingMs ?? SHOPPING_MS);
  const lasting = Math.min(capacity.pace.lasting(capacity.paceSetting(facts, queue)), facts.paymentsPerSecond);
  const planned = Math.min(lasting * capacity.expectedPartOf(queue, lasting, facts), ofShoppers);
  // The average does not hide a large fall, such as when the first orders show a slow database.
  const previous = Math.min(last?.turnsPerSecond ?? planned, MAX_OUTLOOK_EXCESS * planned);
  return {
    likelyTurns: Math.max(0, supply.likelyTurns - admitted),
    // Nobody is told that a ticket is unlikely because of visitors who may have left the lobby.
    possibleTurns: Math.max(0, supply.possibleTurns + queue.unheard - admitted),
    turnsPerSecond: Math.min(allowedPaceOf(queue, facts), previous + (planned - previous) / OUTLOOK_ROUNDS),
  };
}

/**
 * Each admitted buyer gets one order of the pace. If the buyer does not order, it goes to a successor. Many buyers can
 * lapse in one round, and their successors must not all come at once.
 */
function successors(lapsed: number, pace: number): number {
  return Math.min(lapsed, Math.ceil(pace));
}

/** Returns the turns of this round at a rate. Rounds are not exactly a second apart, and the rate has a fraction. */
function turnsAt(perSecond: number, lastRoundAt: number | null | undefined, now: number): number {
  if (perSecond === Infinity) return Infinity;
  const turnsUntil = (time: number): number => Math.floor((perSecond * time) / 1000);
  const maxGapMs = Math.max(1.5 * ROUND_MS, 1000 / perSecond);
  return turnsUntil(now) - turnsUntil(Math.max(lastRoundAt ?? now - ROUND_MS, now - maxGapMs));
}

function providerShare({ paymentsPerSecond, paymentDelayMs }: RoundFacts): number {
  const { fullPaceMs, stopMs } = PAYMENT_DELAY;
  // Without a known limit, orders wait only after the provider has responded with 429.
  if (paymentsPerSecond === Infinity) return paymentDelayMs > fullPaceMs ? 0 : 1;
  return Math.min(1, Math.max(0, (stopMs - paymentDelayMs) / (stopMs - fullPaceMs)));
}

/** The share of one queue can be a small fraction, which must not look like a pause. */
function rounded({ perSecond, limit }: LimitedPace): LimitedPace {
  return { perSecond: Number(perSecond < 1 ? perSecond.toPrecision(1) : perSecond.toFixed(1)), limit };
}
