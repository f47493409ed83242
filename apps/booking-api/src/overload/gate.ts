/** Limits how many requests are in flight, and closes while the shop cannot take further orders. Pure. */
import { BookingProblem } from '@seatlog/booking';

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
}

/** Shared, because creating an error costs more than the rest of a rejection. */
export const OVERLOADED = new BookingProblem('OVERLOADED');

export class Gate {
  readonly #options: GateOptions;
  readonly #monotonic: () => number;
  #inFlight = 0;
  /** Time since which all slots have been in use; null while there is a free slot. */
  #fullSince: number | null = null;
  #backlogRejection: BookingProblem | null = null;

  constructor(options: GateOptions) {
    this.#options = options;
    this.#monotonic = options.monotonic ?? (() => performance.now());
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get limit(): number {
    return this.#options.limit;
  }

  get freeSlots(): number {
    return this.limit - this.#inFlight;
  }

  /** Returns the problem with which a request is rejected even if a slot is free, if there is one. */
  closure(): BookingProblem | null {
    const { closure, estimatedDrainMs, maxDrainMs = Infinity } = this.#options;
    const closed = closure?.() ?? null;
    if (closed !== null) return closed;
    const drainMs = estimatedDrainMs?.() ?? 0;
    if (drainMs <= maxDrainMs) return null;
    // The estimate is no time to retry, because workers that share their cores with the API speed up when orders stop.
    return (this.#backlogRejection ??= new BookingProblem(
      'OVERLOADED',
      `Too many reservations are waiting to be processed. The workers are more than ${Math.round(maxDrainMs / 1000)} s behind, so a new order could lose its seats before it is confirmed`,
    ));
  }

  /** Takes a slot and returns null, or returns why the request is rejected. */
  tryEnter(): BookingProblem | null {
    const rejection = this.closure() ?? (this.freeSlots > 0 ? null : OVERLOADED);
    if (rejection === null) this.enter();
    return rejection;
  }

  /** Takes a slot even if the gate is full. The request must call `leave()` exactly once. */
  enter(): void {
    this.#inFlight += 1;
    if (this.freeSlots <= 0) this.#fullSince ??= this.#monotonic();
  }

  leave(): void {
    this.#inFlight -= 1;
    this.#fullSince = this.freeSlots > 0 ? null : this.#monotonic();
  }

  /** Gives up a slot during `wait`. The request continues afterwards even if the gate is full, because it may have paid. */
  async outside<T>(wait: () => Promise<T>): Promise<T> {
    this.leave();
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
}
