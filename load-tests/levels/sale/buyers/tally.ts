import type { ReservationOutcome } from '@seatlog/audit';
import { type ApiResponse, GAVE_UP, type NoResponse } from '@seatlog/shop-client';
import { LatencyHistogram } from '../../../engine/generator/latency-histogram.ts';
import type { Counts, Failure, Latency, SeriesPoint } from '../../../engine/run-folder/attempt.ts';
import type { FailedBuyer, Visits } from '../outcomes/buyer-outcomes.ts';
import { addFailures, explain, NOT_SENT, PAYMENT_UNDECIDED, reasonOf } from '../outcomes/failures.ts';

/** Maximum number of distinct codes, in case a broken server returns arbitrary ones. */
const MAX_CODES = 40;
const OWN_REASONS: ReadonlySet<string> = new Set([GAVE_UP.seats, GAVE_UP.cards]);

/** Why a buyer gave up, and the last of their requests that failed. */
export interface GaveUp {
  readonly why: string;
  readonly lastFailure: ApiResponse | NoResponse | undefined;
}

export type TallySecond = Pick<
  SeriesPoint,
  'second' | 'offered' | 'acked' | 'p50Ms' | 'p99Ms' | 'failures' | 'fans' | 'admission'
>;

/** `startDelay` lasts from the scheduled time to the request. */
const LATENCIES = ['fromSchedule', 'fromSend', 'generatorDelay', 'startDelay'] as const;
type Latencies<Value> = Readonly<Record<(typeof LATENCIES)[number], Value>>;

export const byLatency = <Value>(valueOf: (name: keyof Latencies<Value>) => Value): Latencies<Value> =>
  Object.fromEntries(LATENCIES.map((name) => [name, valueOf(name)])) as Latencies<Value>;

export interface TallyResult extends Latencies<Latency>, Pick<Visits, 'failedBuyers' | 'turnedAway'> {
  readonly counts: Omit<Counts, 'delivered'>;
  readonly failures: readonly Failure[];
  readonly buyerFailures: readonly Failure[];
  readonly generatorDelayP99Ms: number;
  readonly otherRequests: Tally['otherRequests'];
}

/** Counts the arrivals and responses of one period of load. */
export class Tally {
  readonly counts = { offered: 0, started: 0, acked: 0, undecided: 0, dropped: 0 };
  readonly otherRequests = {
    requests: 0,
    cancellations: 0,
    abandonedHolds: 0,
    seatListReads: 0,
    queuePolls: 0,
    otherFailures: 0,
    /** They failed, and their last failure was a request without a response. */
    noResponseBuyers: 0,
    /** They found all connections in use. */
    heldBackBuyers: 0,
    // Only for buyers who send a single order. The others count this themselves.
    soldOutBuyers: 0,
  };
  readonly #refused = new Map<string, number>();
  readonly #latencies = byLatency(() => LatencyHistogram.empty());
  readonly #ofSecond = LatencyHistogram.empty();
  readonly #failures = new Map<string, { reason: string; count: number; explanation: string }>();
  readonly #buyerFailures = new Map<string, { reason: string; count: number; explanation: string }>();
  readonly #failedBuyers: FailedBuyer[] = [];
  /** The buyers who have an accepted order, and have not ended. */
  readonly #withOrder = new Set<string>();
  #turnedAway = 0;
  #failuresOfSecond = new Map<string, number>();
  #previous = { offered: 0, acked: 0 };

  dropped(buyer: Omit<FailedBuyer, 'reason'>): void {
    this.counts.dropped += 1;
    this.#failed(NOT_SENT);
    this.#failedBuyer(buyer, NOT_SENT, () => explain(NOT_SENT));
  }

  ordered(userId: string): void {
    this.#withOrder.add(userId);
  }

  /** Call it once for each buyer who has started. A failure has a reason of `GAVE_UP`, or else that of the last request. */
  ended(buyer: Omit<FailedBuyer, 'reason'>, gaveUp: GaveUp | null): void {
    const hasOrder = this.#withOrder.delete(buyer.userId);
    if (gaveUp === null || (OWN_REASONS.has(gaveUp.why) && gaveUp.lastFailure === undefined)) {
      if (!hasOrder) this.#turnedAway += 1;
      return;
    }
    const { why, lastFailure } = gaveUp;
    const code = lastFailure && reasonOf(lastFailure);
    if (why === GAVE_UP.payment) {
      this.#failed(PAYMENT_UNDECIDED);
      return this.#failedBuyer(buyer, PAYMENT_UNDECIDED, () => why);
    }
    // A buyer also leaves the queue if its requests keep failing.
    if (why === GAVE_UP.again || !code) return this.#failedBuyer(buyer, why, () => why);
    if (lastFailure.status === null) this.count('noResponseBuyers');
    this.#failedBuyer(buyer, code, () => explain(code, lastFailure));
  }

  /** Call it for every request, including retries. Returns whether it has failed. */
  request(response: ApiResponse | NoResponse, queues: boolean): boolean {
    this.otherRequests.requests += 1;
    const reason = reasonOf(response, queues);
    if (reason !== null) this.#failed(reason, response);
    return reason !== null;
  }

  due(delayMs: number): void {
    this.counts.offered += 1;
    this.#latencies.generatorDelay.record(delayMs);
  }

  started(delayMs: number): void {
    this.counts.started += 1;
    this.#latencies.startDelay.record(delayMs);
  }

  responded(outcome: ReservationOutcome, fromScheduleMs: number, fromSendMs: number): void {
    if (outcome.type === 'accepted') {
      this.counts.acked += 1;
      this.#latencies.fromSchedule.record(fromScheduleMs);
      this.#ofSecond.record(fromScheduleMs);
      this.#latencies.fromSend.record(fromSendMs);
    } else if (outcome.type === 'refused') {
      const code = this.#refused.has(outcome.code) || this.#refused.size < MAX_CODES ? outcome.code : 'others';
      this.#refused.set(code, (this.#refused.get(code) ?? 0) + 1);
    } else {
      this.counts.undecided += 1;
    }
  }

  count(name: keyof Tally['otherRequests'], count = 1): void {
    this.otherRequests[name] += count;
  }

  otherResponse(name: keyof Tally['otherRequests'], hasSucceeded: boolean): void {
    this.count(hasSucceeded ? name : 'otherFailures');
  }

  /** Returns what has happened since the previous call. */
  endSecond(second: number): TallySecond {
    const { offered, acked } = this.counts;
    const previous = this.#previous;
    const latency = (percent: number) => (acked === previous.acked ? null : this.#ofSecond.percentile(percent));
    const point = {
      second,
      offered: offered - previous.offered,
      acked: acked - previous.acked,
      p50Ms: latency(50),
      p99Ms: latency(99),
      failures: Object.fromEntries(this.#failuresOfSecond),
    };
    this.#ofSecond.clear();
    this.#failuresOfSecond = new Map();
    this.#previous = { offered, acked };
    return point;
  }

  result(): TallyResult {
    return {
      counts: { ...this.counts, refused: Object.fromEntries(this.#refused) },
      failures: addFailures([...this.#failures.values()]),
      buyerFailures: addFailures([...this.#buyerFailures.values()]),
      failedBuyers: this.#failedBuyers,
      turnedAway: this.#turnedAway,
      ...byLatency((name) => this.#latencies[name].summary()),
      generatorDelayP99Ms: this.#latencies.generatorDelay.percentile(99),
      otherRequests: this.otherRequests,
    };
  }

  #failedBuyer(buyer: Omit<FailedBuyer, 'reason'>, code: string, explainIt: () => string): void {
    const reason = this.#buyerFailures.has(code) || this.#buyerFailures.size < MAX_CODES ? code : 'others';
    const failure = this.#buyerFailures.get(reason) ?? { reason, count: 0, explanation: explainIt() };
    failure.count += 1;
    this.#buyerFailures.set(reason, failure);
    this.#failedBuyers.push({ ...buyer, reason });
  }

  #failed(code: string, response?: ApiResponse | NoResponse): void {
    const reason = this.#failures.has(code) || this.#failures.size < MAX_CODES ? code : 'others';
    const failure = this.#failures.get(reason) ?? { reason, count: 0, explanation: explain(reason, response) };
    failure.count += 1;
    this.#failures.set(reason, failure);
    this.#failuresOfSecond.set(reason, (this.#failuresOfSecond.get(reason) ?? 0) + 1);
  }
}
