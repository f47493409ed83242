/**
 * Limits how many requests are handled concurrently, to the number at which latency stays low.
 *
 * Further requests wait for a slot, at most for a second. The newest goes first, so under lasting overload the admitted
 * requests have hardly waited. The wait also absorbs bursts, and slows down clients that would retry at once.
 *
 * A request is rejected immediately above the fixed limit, while the worker is too far behind, and if more requests wait than
 * can be served in half a second.
 *
 * While few requests arrive, only the fixed limit applies. If those are slow, the cause is elsewhere, such as a busy
 * machine, and refusing them would only add their retries.
 */
import { BookingProblem } from '@seatlog/booking';
import { systemTimers, systemTurns, type Timers, type Turns } from '@seatlog/runtime';
import { LatencyLimit } from './latency-limit.ts';

export interface GateOptions {
  readonly limit: number;
  /** Longer than any request can take. A gate that stays full for longer, without a request leaving, is stuck. */
  readonly stuckAfterMs?: number;
  /** Returns why all requests are rejected at the moment, or null. */
  readonly closure?: () => BookingProblem | null;
  /** Estimated time until the worker has processed everything published so far; null if unknown. */
  readonly estimatedDrainMs?: () => number | null;
  /** Requests are rejected while the estimate is above this limit. */
  readonly maxDrainMs?: number;
  /** Milliseconds of a monotonic clock. */
  readonly monotonic?: () => number;
  readonly timers?: Timers;
  readonly turns?: Turns;
}

/** Called with null if a slot is free. */
export type Decide = (rejection: BookingProblem | null) => void;

export const MAX_WAIT_MS = 1000;
const MAX_WAITING = { requests: 10_000, workMs: 500 };
/** Requests that have waited too long are rejected together, because that is cheaper than a timer for each. */
const SWEEP_INTERVAL_MS = 100;
/** Up to this rate, the requests count as few. It is an average, in which a request fades over `memoryMs`. */
const FEW_REQUESTS = { perSecond: 80, memoryMs: 5000 };
const MAX_RETRY_AFTER_SECONDS = 30;
/** Shared, because creating an error costs more than the rest of a rejection. */
const OVERLOADED = new BookingProblem('OVERLOADED');

export class Gate {
  readonly #options: GateOptions;
  readonly #monotonic: () => number;
  readonly #limit: LatencyLimit;
  /** Oldest first. */
  readonly #waiting: { readonly since: number; readonly decide: Decide }[] = [];
  #inFlight = 0;
  #finished = 0;
  /** The rate of requests that were served or rejected, and the time of the latest one. */
  readonly #demand = { perSecond: 0, at: 0 };
  /** Time since which all slots have been in use; null while there is a free slot. */
  #fullSince: number | null = null;
  #isWakeScheduled = false;
  #isSweepScheduled = false;
  #backlogRejection: BookingProblem | null = null;

  constructor(options: GateOptions) {
    this.#options = options;
    this.#monotonic = options.monotonic ?? (() => performance.now());
    this.#limit = new LatencyLimit(options.limit);
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get limit(): number {
    return this.#demand.perSecond <= FEW_REQUESTS.perSecond ? this.#options.limit : this.#limit.value;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Requests that have left since the start. */
  get finished(): number {
    return this.#finished;
  }

  /** Whether more requests wait than can be served in time. */
  get isLineFull(): boolean {
    if (this.#inFlight < this.limit) return false;
    const servable = Math.max(this.limit, (this.limit * MAX_WAITING.workMs) / this.#limit.latencyMs);
    return this.#waiting.length >= Math.min(servable, MAX_WAITING.requests);
  }

  /** Calls `decide` once, synchronously unless the request has to wait. Takes no slot. */
  request(decide: Decide): void {
    const rejection = this.rejection();
    if (rejection !== null) this.#addDemand(1);
    if (rejection !== null || this.#inFlight < this.limit) return decide(rejection);
    this.#waiting.push({ since: this.#monotonic(), decide });
    this.#scheduleSweep();
  }

  /** Returns the problem with which a new request is rejected without waiting, if there is one. */
  rejection(): BookingProblem | null {
    const { limit, closure, estimatedDrainMs, maxDrainMs = Infinity } = this.#options;
    const closed = closure?.() ?? null;
    if (closed !== null) return closed;
    if (this.#inFlight >= limit || this.isLineFull) return OVERLOADED;
    const drainMs = estimatedDrainMs?.() ?? 0;
    if (drainMs <= maxDrainMs) return null;
    const retryAfterSeconds = Math.min(Math.ceil((drainMs - maxDrainMs) / 1000), MAX_RETRY_AFTER_SECONDS);
    if (this.#backlogRejection?.retryAfterSeconds !== retryAfterSeconds) {
      const detail = `Too many reservations are waiting to be processed. The workers are more than ${Math.round(maxDrainMs / 1000)} s behind, so a new order could lose its seats before it is confirmed`;
      this.#backlogRejection = new BookingProblem('OVERLOADED', detail, { retryAfterSeconds });
    }
    return this.#backlogRejection;
  }

  /** Takes a slot. The request must call `leave()` exactly once. */
  enter(): void {
    this.#change(1, false);
  }

  leave(): void {
    this.#finished += 1;
    this.#addDemand(1);
    this.#change(-1, true);
  }

  /** Gives up a slot during `wait`. The request continues afterwards even if the gate is full, because it may have paid. */
  async outside<T>(wait: () => Promise<T>): Promise<T> {
    this.#change(-1, false);
    try {
      return await wait();
    } finally {
      this.enter();
    }
  }

  /** Health check: throws if the gate is stuck. */
  assertNotStuck(): void {
    const { stuckAfterMs = Infinity } = this.#options;
    const fullForMs = this.#fullSince === null ? 0 : this.#monotonic() - this.#fullSince;
    if (fullForMs <= stuckAfterMs) return;
    const seconds = Math.floor(fullForMs / 1000);
    throw new Error(`all ${this.limit} slots have been in use for ${seconds} s and no request has finished`);
  }

  #addDemand(requests: number): void {
    const [demand, now] = [this.#demand, this.#monotonic()];
    const { memoryMs } = FEW_REQUESTS;
    demand.perSecond = demand.perSecond * Math.exp((demand.at - now) / memoryMs) + (1000 * requests) / memoryMs;
    demand.at = now;
  }

  #change(by: 1 | -1, hasFinished: boolean): void {
    const now = this.#monotonic();
    this.#limit.count(now, this.#inFlight, hasFinished);
    this.#inFlight += by;
    if (hasFinished) this.#fullSince = null;
    if (this.#inFlight >= this.limit) this.#fullSince ??= now;
    else {
      this.#fullSince = null;
      this.#scheduleWake();
    }
  }

  /** Waits for the end of the turn, so that the admitted requests share their batches. */
  #scheduleWake(): void {
    if (this.#isWakeScheduled || this.#waiting.length === 0) return;
    this.#isWakeScheduled = true;
    (this.#options.turns ?? systemTurns).defer(() => {
      this.#isWakeScheduled = false;
      const free = this.limit - this.#inFlight;
      if (free <= 0) return;
      for (const { decide } of this.#waiting.splice(-free)) decide(null);
      // A request whose body has not arrived leaves its slot free.
      this.#scheduleWake();
    });
  }

  #scheduleSweep(): void {
    if (this.#isSweepScheduled || this.#waiting.length === 0) return;
    this.#isSweepScheduled = true;
    (this.#options.timers ?? systemTimers).schedule(SWEEP_INTERVAL_MS, () => {
      this.#isSweepScheduled = false;
      const overdue = this.#monotonic() - (MAX_WAIT_MS - SWEEP_INTERVAL_MS);
      const count = this.#waiting.findLastIndex(({ since }) => since <= overdue) + 1;
      this.#addDemand(count);
      for (const { decide } of this.#waiting.splice(0, count)) decide(OVERLOADED);
      this.#scheduleSweep();
    });
  }
}
