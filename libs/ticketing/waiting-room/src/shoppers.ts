/** The admitted buyers who are expected to order, and how long shopping takes. Pure. */

/** How long a buyer counts as a shopper after entering the shop, until the sale has shown how long shopping takes. */
export const SHOPPING_MS = 120_000;
const MIN_PATIENCE_MS = 20_000;
export const RATE_WINDOW_MS = 5000;
/** The shopping time is the 95th percentile of the latest orders. */
const SAMPLES = { min: 50, max: 500, share: 0.95 };

/** `until` is for a buyer who has not entered the shop yet, or has left it. */
type Shopper = { readonly until: number } | { readonly enteredAt: number };

export class Shoppers {
  /** By session. */
  readonly #shoppers = new Map<string, Shopper>();
  readonly #orders: { readonly at: number; readonly sessionId: string }[] = [];
  /** From the entry to the order. */
  readonly #durations: number[] = [];
  readonly #entries: number[] = [];
  #shoppingMs: number | null = null;
  #patienceMs = SHOPPING_MS;

  /** The time within which nearly all buyers order; null until the sale has shown it. */
  get shoppingMs(): number | null {
    return this.#shoppingMs;
  }

  /** Includes those who have lapsed since the last round. */
  get size(): number {
    return this.#shoppers.size;
  }

  /** Counts the shoppers, apart from the sessions in `except`. */
  count(now: number, except?: ReadonlySet<string>): number {
    let count = 0;
    for (const [sessionId, shopper] of this.#shoppers) {
      if (!this.#hasLapsed(shopper, now) && !except?.has(sessionId)) count += 1;
    }
    return count;
  }

  /** Counts those who have stopped counting as shoppers since the last round, without an order. */
  lapsed(now: number): number {
    return this.#shoppers.size - this.count(now);
  }

  ordersSince(time: number, except?: ReadonlySet<string>): number {
    const orders = this.#orders.slice(this.#orders.findLastIndex(({ at }) => at <= time) + 1);
    return orders.filter(({ sessionId }) => !except?.has(sessionId)).length;
  }

  ordersPerSecond(now: number): number {
    return (1000 * this.ordersSince(now - RATE_WINDOW_MS)) / RATE_WINDOW_MS;
  }

  entriesPerSecond(now: number): number {
    const earlier = this.#entries.findLastIndex((at) => at <= now - RATE_WINDOW_MS) + 1;
    return (1000 * (this.#entries.length - earlier)) / RATE_WINDOW_MS;
  }

  /** Expects the buyer to enter the shop by `until`. */
  expect(sessionId: string, until: number): void {
    this.#shoppers.set(sessionId, { until });
  }

  enter(sessionId: string, at: number): void {
    this.#shoppers.set(sessionId, { enteredAt: at });
    this.#entries.push(at);
  }

  leave(sessionId: string): void {
    if (this.#shoppers.has(sessionId)) this.expect(sessionId, -Infinity);
  }

  order(sessionId: string, at: number, enteredAt: number | null): void {
    this.#shoppers.delete(sessionId);
    this.#orders.push({ at, sessionId });
    if (enteredAt !== null) this.#durations.push(at - enteredAt);
  }

  beginRound(at: number): void {
    for (const [sessionId, shopper] of this.#shoppers)
      if (this.#hasLapsed(shopper, at)) this.#shoppers.delete(sessionId);
    this.#measure(at);
  }

  clear(): void {
    this.#shoppers.clear();
  }

  /** The first orders come from the quickest buyers. So the time counts only when most of those who have had it have ordered. */
  #measure(now: number): void {
    const latest = this.#durations.slice(-SAMPLES.max).sort((a, b) => a - b);
    if (latest.length < SAMPLES.min) return;
    const ms = latest[Math.floor(latest.length * SAMPLES.share)] ?? 0;
    const due = this.#entries.findLastIndex((at) => at <= now - ms) + 1;
    const isTypical = now - (this.#entries[0] ?? now) >= 1.5 * ms && this.#durations.length >= due / 2;
    this.#shoppingMs = isTypical ? ms : null;
    this.#patienceMs = Math.max(2 * ms, isTypical ? MIN_PATIENCE_MS : SHOPPING_MS);
  }

  #hasLapsed(shopper: Shopper, now: number): boolean {
    return now >= ('until' in shopper ? shopper.until : shopper.enteredAt + this.#patienceMs);
  }
}
