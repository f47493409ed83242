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
  readonly start: (arrival: Arrival) => Promise<void>;
  /** Called when a due arrival is noticed. `latenessMs` is the delay that the generator adds to each latency. */
  readonly onDue?: (arrival: Arrival, latenessMs: number) => void;
  readonly onDropped: (arrival: Arrival) => void;
}

export class OpenArrivals {
  readonly #options: OpenArrivalsOptions;
  readonly #waiting: Arrival[] = [];
  readonly #ended = Promise.withResolvers<void>();
  #startedAt: number | null = null;
  #next = 0;
  #inFlight = 0;
  #cancelTimer: Cancel = () => undefined;

  constructor(options: OpenArrivalsOptions) {
    this.#options = options;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  run(): Promise<void> {
    if (this.#startedAt === null) {
      this.#startedAt = this.#options.clock.monotonic();
      this.#turn();
    }
    return this.#ended.promise;
  }

  #turn(): void {
    this.#cancelTimer();
    const now = this.#options.clock.monotonic();
    this.#collectDue(now);
    this.#dropLate(now);
    while (this.#waiting.length > 0 && this.#inFlight < this.#options.maxInFlight) this.#startFirst();
    this.#scheduleTurn();
  }

  #collectDue(now: number): void {
    const { onDue } = this.#options;
    for (let next = this.#nextArrival(); next !== null && next.scheduledAt <= now; next = this.#nextArrival()) {
      this.#next += 1;
      this.#waiting.push(next);
      onDue?.(next, now - next.scheduledAt);
    }
  }

  #nextArrival(): Arrival | null {
    const { schedule } = this.#options;
    if (this.#startedAt === null || this.#next >= schedule.count) return null;
    return { index: this.#next, scheduledAt: this.#startedAt + schedule.at(this.#next) };
  }

  #dropLate(now: number): void {
    const isLate = ({ scheduledAt }: Arrival): boolean => now - scheduledAt > MAX_START_DELAY_MS;
    for (let [first] = this.#waiting; first !== undefined && isLate(first); [first] = this.#waiting) {
      this.#waiting.shift();
      this.#options.onDropped(first);
    }
  }

  #startFirst(): void {
    const arrival = this.#waiting.shift();
    if (arrival === undefined) return;
    this.#inFlight += 1;
    void this.#options.start(arrival).then(() => {
      this.#inFlight -= 1;
      this.#turn();
    });
  }

  /**
   * Schedules the next turn for the next arrival, or for the time at which the first waiting one must be dropped. The
   * end of an arrival triggers a turn by itself.
   */
  #scheduleTurn(): void {
    const { clock, timers } = this.#options;
    const [first] = this.#waiting;
    const next = this.#nextArrival();
    if (first === undefined && next === null) {
      if (this.#inFlight === 0) this.#ended.resolve();
      return;
    }
    // One millisecond later, because an arrival that has waited for exactly `MAX_START_DELAY_MS` may still start.
    const dropAt = first === undefined ? Infinity : first.scheduledAt + MAX_START_DELAY_MS + 1;
    const wakeAt = Math.min(dropAt, next?.scheduledAt ?? Infinity);
    this.#cancelTimer = timers.schedule(Math.max(0, wakeAt - clock.monotonic()), () => this.#turn());
  }
}
