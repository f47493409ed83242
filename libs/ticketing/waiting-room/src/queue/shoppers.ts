/** The admitted buyers of one queue who are expected to order. Pure. */
import { Purchases } from '../pace/purchases.ts';

/** `until` is for a buyer who has not entered the shop yet, or has left it. */
type Shopper = { readonly until: number } | { readonly enteredAt: number };

export class Shoppers {
  /** By session. */
  readonly #shoppers = new Map<string, Shopper>();
  readonly #orders: { at: number; readonly sessionId: string }[] = [];
  readonly #ofShop: Purchases;
  /** They decide how long a shopper is expected, because the buyers of another event may be much quicker. */
  readonly #purchases: Purchases;

  constructor(ofShop: Purchases) {
    this.#ofShop = ofShop;
    this.#purchases = new Purchases(ofShop.clock);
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

  /** Expects the buyer to enter the shop by `until`. */
  expect(sessionId: string, until: number): void {
    this.#shoppers.set(sessionId, { until });
  }

  enter(sessionId: string, at: number): void {
    this.#shoppers.set(sessionId, { enteredAt: at });
    this.#purchases.enter();
    this.#ofShop.enter();
  }

  leave(sessionId: string): void {
    if (this.#shoppers.has(sessionId)) this.expect(sessionId, -Infinity);
  }

  order(sessionId: string, at: number, shoppedMs: number | null): void {
    this.#shoppers.delete(sessionId);
    this.#orders.push({ at, sessionId });
    this.#purchases.order(shoppedMs);
    this.#ofShop.order(shoppedMs);
  }

  beginRound(at: number): void {
    for (const [sessionId, shopper] of this.#shoppers)
      if (this.#hasLapsed(shopper, at)) this.#shoppers.delete(sessionId);
    this.#purchases.measure();
  }

  clear(): void {
    this.#shoppers.clear();
  }

  /** Nobody has entered or ordered after `now`, and nobody is expected after `until`. */
  rewind(now: number, until: number): void {
    for (const order of this.#orders) order.at = Math.min(order.at, now);
    for (const [sessionId, shopper] of this.#shoppers) {
      if ('until' in shopper) this.expect(sessionId, Math.min(shopper.until, until));
      else this.#shoppers.set(sessionId, { enteredAt: Math.min(shopper.enteredAt, now) });
    }
  }

  #hasLapsed(shopper: Shopper, now: number): boolean {
    return now >= ('until' in shopper ? shopper.until : shopper.enteredAt + this.#purchases.patienceMs);
  }
}
