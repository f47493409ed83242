/**
 * Open load: each arrival starts at its scheduled time, even while earlier ones are in progress. An arrival that
 * cannot start within a second is dropped. Pure: clock and timers are arguments.
 *
 * `start` must start the arrival synchronously. Its promise resolves when the arrival has ended, and must not reject.
 * Latencies count from the scheduled time, so that they include delays of the generator and the system.
 */
import type { Cancel, Clock, Timers } from '@seatlog/runtime';
import type { ArrivalSchedule } from './arrival-schedule.ts';

export const MAX_START_DELAY_MS = 1000;
/**
 * The `maxPerTurn` of buyers who each open a connection. A real buyer sends the order at once, but Node.js sends it in the
 * next turn. After a long turn, the shop would wait for the generator, and that would count as the shop's time.
 */
export const CONNECTIONS_PER_TURN = 32;

export interface Arrival {
  readonly index: number;
  /** Monotonic time of the clock. */
  readonly scheduledAt: number;
}

export interface OpenArrivalsOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly schedule: ArrivalSchedule;
  readonly maxInFlight: number;
  /** Default: `MAX_START_DELAY_MS`. */
  readonly maxDelayMs?: number;
  /**
   * Further due arrivals wait for the next turn of the event loop, which counts as lateness. Those that are already too
   * late do not use up a turn, because the generator would never catch up with a high rate. Default: no limit.
   */
  readonly maxPerTurn?: number;
  readonly start: (arrival: Arrival) => Promise<void>;
  /** Called when a due arrival is noticed. `latenessMs` is the delay that the generator adds to each latency. */
  readonly onDue?: (arrival: Arrival, latenessMs: number) => void;
  readonly onDropped: (arrival: Arrival) => void;
}

export class OpenArrivals {
  readonly #options: OpenArrivalsOptions;
  readonly #ended = Promise.withResolvers<void>();
  /** The arrivals before `#first` have started or were dropped. `Array.shift` would be slow for a long queue. */
  #due: Arrival[] = [];
  #first = 0;
  /** The first one that is not due yet; null after the last. */
  #next: Arrival | null = null;
  #startedAt: number | null = null;
  #inFlight = 0;
  #heldBack = 0;
  /** The index after the last arrival that `#heldBack` counts. */
  #heldBackEnd = 0;
  #timer: { readonly at: number; readonly cancel: Cancel } | null = null;

  constructor(options: OpenArrivalsOptions) {
    this.#options = options;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get waiting(): number {
    return this.#due.length - this.#first;
  }

  /** The arrivals that had to wait because of `maxInFlight`, whether they started later or were dropped. */
  get heldBack(): number {
    return this.#heldBack;
  }

  run(): Promise<void> {
    if (this.#startedAt === null) {
      this.#startedAt = this.#options.clock.monotonic();
      this.#next = this.#arrivalAt(0);
      this.#turn();
    }
    return this.#ended.promise;
  }

  /** No further arrival becomes due. */
  stop(): void {
    this.#next = null;
    if (this.#startedAt !== null) this.#scheduleTurn();
  }

  #arrivalAt(index: number): Arrival | null {
    const { schedule } = this.#options;
    return index < schedule.count ? { index, scheduledAt: (this.#startedAt ?? 0) + schedule.at(index) } : null;
  }

  /**
   * Only the timer lets arrivals become due. Node.js sends nothing on a new connection while it keeps reading responses,
   * so a burst of responses would otherwise open thousands of silent connections.
   */
  #turn(): void {
    const { clock, onDue, maxPerTurn = Infinity, maxDelayMs = MAX_START_DELAY_MS } = this.#options;
    const now = clock.monotonic();
    let count = 0;
    for (let next = this.#next; next !== null && count < maxPerTurn && next.scheduledAt <= now; next = this.#next) {
      if (now - next.scheduledAt <= maxDelayMs) count += 1;
      this.#next = this.#arrivalAt(next.index + 1);
      this.#due.push(next);
      onDue?.(next, now - next.scheduledAt);
    }
    this.#startDue(now);
  }

  #startDue(now: number): void {
    const { onDropped, maxInFlight, start, maxDelayMs = MAX_START_DELAY_MS } = this.#options;
    for (let arrival = this.#due[this.#first]; arrival !== undefined; arrival = this.#due[this.#first]) {
      const isLate = now - arrival.scheduledAt > maxDelayMs;
      if (!isLate && this.#inFlight >= maxInFlight) break;
      this.#first += 1;
      if (isLate) onDropped(arrival);
      else {
        this.#inFlight += 1;
        void start(arrival).then(this.#onEnded);
      }
    }
    this.#countHeldBack();
    if (this.#first > this.waiting) {
      this.#due = this.#due.slice(this.#first);
      this.#first = 0;
    }
    this.#scheduleTurn();
  }

  #countHeldBack(): void {
    const first = this.#due[this.#first];
    const last = this.#due.at(-1);
    if (first === undefined || last === undefined) return;
    this.#heldBack += last.index + 1 - Math.max(first.index, this.#heldBackEnd);
    this.#heldBackEnd = last.index + 1;
  }

  readonly #onEnded = (): void => {
    this.#inFlight -= 1;
    this.#startDue(this.#options.clock.monotonic());
  };

  /**
   * Schedules the next turn for the next arrival, or for the time at which the first waiting one must be dropped. The
   * end of an arrival starts a waiting one by itself.
   */
  #scheduleTurn(): void {
    const { clock, timers, maxDelayMs = MAX_START_DELAY_MS } = this.#options;
    // One millisecond later, because an arrival that has waited for exactly `maxDelayMs` may still start.
    const dropAt = (this.#due[this.#first]?.scheduledAt ?? Infinity) + maxDelayMs + 1;
    const at = Math.min(dropAt, this.#next?.scheduledAt ?? Infinity);
    // An earlier timer stays, because a turn without work is cheaper than a new timer for each arrival.
    if (at !== Infinity && this.#timer !== null && this.#timer.at <= at) return;
    this.#timer?.cancel();
    this.#timer = null;
    if (at !== Infinity)
      this.#timer = { at, cancel: timers.schedule(Math.max(0, at - clock.monotonic()), this.#onTimer) };
    else if (this.#inFlight === 0) this.#ended.resolve();
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    this.#turn();
  };
}
