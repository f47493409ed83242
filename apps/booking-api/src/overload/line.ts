/**
 * The line in which requests wait until the process has time for them (F70). Pure.
 *
 * Node.js accepts connections and reads requests only between two turns of its event loop. If it started every request at
 * once, a crowd would make the turns long, and would wait in the kernel, where nobody can refuse it. So each turn starts
 * only a few requests, and none while connections wait to be accepted. All waiting then happens in this line, which
 * refuses a request that has waited too long.
 */
import type { Clock, Timers, Turns } from '@seatlog/runtime';

/** The line calls one of the two methods, once. */
export interface WaitingRequest {
  /** When the client began to wait, which can be before its connection was accepted. */
  readonly since: number;
  /** Returns false, and starts nothing, if the client has left. */
  start(): boolean;
  refuse(): void;
}

export interface Patience {
  /** How long a request may wait. A burst that the process can serve in this time loses nobody. */
  readonly burstMs: number;
  /** The same from the first refusal until the line is empty. A longer wait would serve no more requests. */
  readonly overloadMs: number;
}

export interface LineOptions extends Patience {
  /** How many more requests may be in flight. */
  readonly freeSlots: () => number;
  /** How long the oldest connection that is not accepted yet may have waited. */
  readonly acceptDelayMs: () => number;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly timers: Timers;
  readonly turns: Turns;
}

/** The requests of one turn share their round trips to Redis and the brokers. */
export const STARTS_PER_TURN = 12;
/** So many requests are no crowd. If they are late, the machine has stalled, and a refusal would only add their retries. */
export const FEW_REQUESTS = 128;
export const MAX_WAITING = 10_000;
const MAX_ACCEPT_DELAY_MS = 50;
/**
 * While connections wait, requests still start after a pause, so that the shop sells even to a crowd that it cannot refuse
 * in time. The pause grows with their wait, because on a slow machine the requests of one turn can fill a short pause.
 */
const PAUSE = { minMs: 100, maxMs: 500, shareOfAcceptDelay: 0.5 };
/** A line is crowded once so many requests wait and the oldest has waited this long, and stays so for `lastsMs`. */
const CROWDED = { requests: 2 * STARTS_PER_TURN, waitMs: 100, lastsMs: 3000 };
/** How often the line looks for a slot while all are in use. */
const SLOT_POLL_MS = 5;

export class Line {
  readonly #options: LineOptions;
  /** Oldest first. */
  readonly #waiting: { readonly request: WaitingRequest; readonly turn: number }[] = [];
  #turn = 0;
  #startedAt = -Infinity;
  #crowdedAt = -Infinity;
  #isOverloaded = false;
  #isScheduled = false;

  constructor(options: LineOptions) {
    this.#options = options;
  }

  get length(): number {
    return this.#waiting.length;
  }

  get isCrowded(): boolean {
    return this.#options.clock.monotonic() - this.#crowdedAt < CROWDED.lastsMs;
  }

  join(request: WaitingRequest): void {
    if (this.#waiting.length >= MAX_WAITING) return request.refuse();
    this.#waiting.push({ request, turn: this.#turn });
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const { freeSlots, turns, timers } = this.#options;
    if (freeSlots() > 0) turns.defer(this.#serve);
    else timers.schedule(SLOT_POLL_MS, this.#serve);
  }

  readonly #serve = (): void => {
    const now = this.#options.clock.monotonic();
    const waitMs = now - (this.#waiting[0]?.request.since ?? now);
    if (this.#waiting.length > CROWDED.requests && waitMs > CROWDED.waitMs) this.#crowdedAt = now;
    this.#refuseOverdue(now);
    if (now - this.#startedAt >= pauseMs(this.#options.acceptDelayMs())) this.#start(now);
    this.#turn += 1;
    this.#isScheduled = false;
    if (this.#waiting.length > 0) this.#schedule();
    else this.#isOverloaded = false;
  };

  #refuseOverdue(now: number): void {
    const { burstMs, overloadMs, freeSlots } = this.#options;
    const hasSlot = freeSlots() > 0;
    for (let [oldest] = this.#waiting; oldest !== undefined; [oldest] = this.#waiting) {
      const isCrowd = this.#waiting.length > FEW_REQUESTS;
      const maxWaitMs = isCrowd && this.#isOverloaded ? overloadMs : burstMs;
      if (now - oldest.request.since <= maxWaitMs || (hasSlot && !isCrowd)) return;
      this.#waiting.shift();
      this.#isOverloaded = true;
      oldest.request.refuse();
    }
  }

  /** A request of the current turn stays, because only the next turn shows whether its client has closed the connection. */
  #start(now: number): void {
    let count = Math.min(STARTS_PER_TURN, this.#options.freeSlots());
    for (let [oldest] = this.#waiting; count > 0 && oldest && oldest.turn < this.#turn; [oldest] = this.#waiting) {
      this.#waiting.shift();
      this.#startedAt = now;
      if (oldest.request.start()) count -= 1;
    }
  }
}

function pauseMs(acceptDelayMs: number): number {
  if (acceptDelayMs <= MAX_ACCEPT_DELAY_MS) return 0;
  return Math.min(Math.max(PAUSE.shareOfAcceptDelay * acceptDelayMs, PAUSE.minMs), PAUSE.maxMs);
}
