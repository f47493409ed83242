/** How many buyers of one queue, or of all queues, enter the shop and order, and how long they take. Pure. */
import type { LogClock } from '../log-clock.ts';

/** How long a buyer counts as a shopper after entering the shop, until the sale has shown how long shopping takes. */
export const SHOPPING_MS = 120_000;
const MIN_PATIENCE_MS = 20_000;
export const RATE_WINDOW_MS = 5000;
/** The shopping time is the 95th percentile of the latest orders. */
const SAMPLES = { min: 50, max: 500, share: 0.95 };

/** All times are those of the log's clock. */
export class Purchases {
  /** The time within which nearly all buyers order; null until the sale has shown it. */
  shoppingMs: number | null = null;
  /** How long a buyer counts as a shopper after entering the shop. */
  patienceMs = SHOPPING_MS;
  readonly clock: LogClock;
  readonly #entries: number[] = [];
  readonly #orders: number[] = [];
  /** From the entry to the order, for the latest orders. */
  readonly #durations: number[] = [];

  constructor(clock: LogClock) {
    this.clock = clock;
  }

  get entriesPerSecond(): number {
    return this.#rateOf(this.#entries);
  }

  get ordersPerSecond(): number {
    return this.#rateOf(this.#orders);
  }

  enter(): void {
    this.#entries.push(this.clock.elapsedMs);
  }

  order(shoppedMs: number | null): void {
    this.#orders.push(this.clock.elapsedMs);
    if (shoppedMs !== null && this.#durations.push(shoppedMs) > SAMPLES.max) this.#durations.shift();
  }

  /** The first orders come from the quickest buyers. So the time counts only when most of those who have had it have ordered. */
  measure(): void {
    if (this.#durations.length < SAMPLES.min) return;
    const now = this.clock.elapsedMs;
    const ms = new Float64Array(this.#durations).sort()[Math.floor(this.#durations.length * SAMPLES.share)] ?? 0;
    const due = countUntil(this.#entries, now - ms);
    const isTypical = now - (this.#entries[0] ?? now) >= 1.5 * ms && this.#orders.length >= due / 2;
    this.shoppingMs = isTypical ? ms : null;
    this.patienceMs = Math.max(2 * ms, isTypical ? MIN_PATIENCE_MS : SHOPPING_MS);
  }

  forgetBefore(time: number): void {
    for (const times of [this.#entries, this.#orders])
      if ((times[0] ?? time) < time) times.splice(0, countUntil(times, time));
  }

  clear(): void {
    this.forgetBefore(Infinity);
    this.#durations.length = 0;
    this.shoppingMs = null;
    this.patienceMs = SHOPPING_MS;
  }

  #rateOf(times: readonly number[]): number {
    return (1000 * (times.length - countUntil(times, this.clock.elapsedMs - RATE_WINDOW_MS))) / RATE_WINDOW_MS;
  }
}

function countUntil(times: readonly number[], time: number): number {
  return times.findLastIndex((at) => at <= time) + 1;
}
