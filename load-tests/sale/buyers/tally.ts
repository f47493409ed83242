import { type ApiResponse, GAVE_UP, type NoResponse } from '@seatlog/shop-client';
import { LatencyHistogram } from '../../run/generator/latency-histogram.ts';
import type { Counts, SeriesPoint } from '../../run/run-folder/attempt.ts';
import type { FailedBuyer, Visits } from '../outcomes/buyer-outcomes.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { explain, type Failed, NOT_SENT, PAYMENT_UNDECIDED, reasonOf } from '../outcomes/failures.ts';

/** Maximum number of distinct codes, in case a broken server returns arbitrary ones. */
const MAX_CODES = 40;
/** Every buyer who shops waits a moment before the order. */
const MIN_WAIT_MS = 100;
const OWN_REASONS: ReadonlySet<string> = new Set([GAVE_UP.seats, GAVE_UP.cards]);

type Ending = ApiResponse | NoResponse | Failed;

/** Why a buyer gave up, and the last of their requests that failed. */
export interface GaveUp {
  readonly why: string;
  readonly lastFailure: Ending | undefined;
}

export type TallySecond = Pick<
  SeriesPoint,
  'second' | 'offered' | 'acked' | 'p50Ms' | 'p99Ms' | 'failures' | 'fans' | 'firstScreens' | 'retries'
>;

type Numbers = Readonly<Record<string, number>>;

export interface TallyResult extends Visits {
  readonly counts: Omit<Counts, 'delivered'>;
  /** The failed requests by reason. */
  readonly failures: Numbers;
  readonly figures: Numbers;
  readonly generatorDelayP99Ms: number;
}

function add(numbers: Map<string, number>, name: string, count = 1): void {
  numbers.set(name, (numbers.get(name) ?? 0) + count);
}

const isFailed = (ending: Ending | undefined): ending is Failed => ending !== undefined && 'cause' in ending;
const lacksResponse = (ending: Ending | undefined): boolean =>
  isFailed(ending) ? !ending.hasResponse : ending?.status === null;
const codeOf = (ending: Ending, queues = false): string | null =>
  isFailed(ending) ? ending.cause.reason : reasonOf(ending, queues);

/** Counts the arrivals and responses of one period of load. */
export class Tally {
  readonly counts = { offered: 0, started: 0, acked: 0, undecided: 0, dropped: 0 };
  /** From the arrival, of the buyers who were turned away. */
  readonly toRefusal = LatencyHistogram.empty();
  readonly #figures = new Map(['requests', 'noResponseBuyers', 'soldOutBuyers'].map((name) => [name, 0]));
  readonly #refused = new Map<string, number>();
  readonly #failures = new Map<string, number>();
  readonly #explanations = new Map<string, string>();
  readonly #fromSchedule = LatencyHistogram.empty();
  readonly #generatorDelay = LatencyHistogram.empty();
  readonly #orders: OrderTimes[] = [];
  readonly #failedBuyers: FailedBuyer[] = [];
  /** The buyers who have an accepted order, and have not ended. */
  readonly #withOrder = new Set<string>();
  readonly #readyAt = new Map<string, number>();
  readonly #waitingSince = new Map<string, number>();
  readonly #ofSecond = { offered: 0, latency: LatencyHistogram.empty(), failures: new Map<string, number>() };

  due(delayMs: number): void {
    this.counts.offered += 1;
    this.#ofSecond.offered += 1;
    this.#generatorDelay.record(delayMs);
  }

  dropped(buyer: Omit<FailedBuyer, 'reason'>): void {
    this.counts.dropped += 1;
    this.#failedBuyers.push({ ...buyer, reason: NOT_SENT });
  }

  /** Call it for every request, including retries. Without a response, it has succeeded. Returns whether it has failed. */
  request(response?: Ending, queues = false): boolean {
    this.count('requests');
    const reason = response && codeOf(response, queues);
    if (reason) this.#failed(reason, response);
    return Boolean(reason);
  }

  /** Call it for the last response to each order. */
  responded(outcome: { type: 'accepted' | 'unknown' } | { type: 'refused'; code: string }, tookMs: number): void {
    if (outcome.type === 'refused') {
      const isKnown = this.#refused.has(outcome.code) || this.#refused.size < MAX_CODES;
      add(this.#refused, isKnown ? outcome.code : 'others');
    } else if (outcome.type === 'unknown') this.counts.undecided += 1;
    else {
      this.counts.acked += 1;
      this.#fromSchedule.record(tookMs);
      this.#ofSecond.latency.record(tookMs);
    }
  }

  /** Call it with the time at which a buyer who shops would order, if the shop responded to everything at once. */
  ready(userId: string, at: number): void {
    this.#readyAt.set(userId, at);
  }

  ordered(order: OrderTimes): void {
    this.#noteWait(order.userId, order.orderedAt);
    this.#orders.push(order);
    this.#withOrder.add(order.userId);
  }

  /** Call it once for each buyer who has started. A failure has a reason of `GAVE_UP`, or else that of the last request. */
  ended(buyer: Omit<FailedBuyer, 'reason'>, gaveUp: GaveUp | null, tookMs: number): void {
    const hasOrder = this.#withOrder.delete(buyer.userId);
    if (gaveUp !== null) this.#noteWait(buyer.userId, buyer.at);
    this.#readyAt.delete(buyer.userId);
    if (gaveUp !== null && (!OWN_REASONS.has(gaveUp.why) || gaveUp.lastFailure !== undefined))
      this.#failedBuyers.push({ ...buyer, reason: this.#reasonOfBuyer(gaveUp) });
    else if (!hasOrder) this.toRefusal.record(tookMs);
  }

  count(
    name: `${'noResponse' | 'heldBack' | 'queued' | 'left' | 'soldOut' | 'retryAfter'}Buyers` | 'requests',
    count = 1,
  ): void {
    add(this.#figures, name, count);
  }

  /** Returns what has happened since the previous call. */
  endSecond(second: number): TallySecond {
    const { offered, latency, failures } = this.#ofSecond;
    const { count: acked, p50, p99 } = latency.figures();
    const times = acked === 0 ? { p50Ms: null, p99Ms: null } : { p50Ms: p50, p99Ms: p99 };
    const point = { second, offered, acked, ...times, failures: Object.fromEntries(failures) };
    this.#ofSecond.offered = 0;
    latency.clear();
    failures.clear();
    return point;
  }

  result(): TallyResult {
    return {
      counts: { ...this.counts, refused: Object.fromEntries(this.#refused) },
      failures: Object.fromEntries(this.#failures),
      explanations: Object.fromEntries(this.#explanations),
      figures: Object.fromEntries(this.#figures),
      orders: this.#orders,
      failedBuyers: this.#failedBuyers,
      waitingSince: Object.fromEntries(this.#waitingSince),
      turnedAway: this.toRefusal.figures().count,
      fromSchedule: this.#fromSchedule.summary(),
      generatorDelayP99Ms: this.#generatorDelay.percentile(99),
    };
  }

  #noteWait(userId: string, until: number): void {
    const readyAt = this.#readyAt.get(userId) ?? Infinity;
    if (until - readyAt >= MIN_WAIT_MS) this.#waitingSince.set(userId, readyAt);
  }

  #reasonOfBuyer({ why, lastFailure }: GaveUp): string {
    if (why === GAVE_UP.payment) return this.#failed(PAYMENT_UNDECIDED);
    const code = lastFailure && codeOf(lastFailure);
    // A buyer also leaves the queue if its requests keep failing.
    if (why === GAVE_UP.again || !code) return this.#explained(why);
    if (lacksResponse(lastFailure)) this.count('noResponseBuyers');
    else if (!OWN_REASONS.has(why) && 'retryAfterMs' in lastFailure && lastFailure.retryAfterMs)
      this.count('retryAfterBuyers');
    return this.#explained(code, lastFailure);
  }

  /** Counts a failed request, and returns its reason. */
  #failed(code: string, response?: Ending): string {
    const reason = this.#explained(code, response);
    add(this.#failures, reason);
    add(this.#ofSecond.failures, reason);
    return reason;
  }

  /** Returns the reason under which a code is counted. Its first response explains it. */
  #explained(code: string, response?: Ending): string {
    const reason = this.#explanations.has(code) || this.#explanations.size < MAX_CODES ? code : 'others';
    this.#explanations.getOrInsertComputed(reason, () =>
      isFailed(response) ? response.cause.explanation : explain(reason, response),
    );
    return reason;
  }
}
