/** Follows the accepted orders of spikes into the database: how many get their ticket in each second, and how late. */
import type { TicketSecond } from '@seatlog/contracts';
import type { SpikeOrder } from './spike.ts';

const HISTORY_MS = 600_000;
/** More orders than a step of an experiment has. */
const MAX_TIMED_ORDERS = 2000;

export interface DecidedOrder {
  readonly orderId: string;
  readonly at: number;
  readonly isConfirmed: boolean;
  /** A worker has rejected it because its record was missing. */
  readonly isLost?: boolean;
}

type FollowedOrder = Pick<SpikeOrder, 'orderId' | 'orderedAt' | 'acceptedAt'>;

/** Both durations begin with the order. */
export interface TimedOrder {
  readonly orderedAt: number;
  readonly responseMs: number;
  readonly ticketMs: number;
}

/** Returns those of the orders that the workers have decided. */
export type DecisionReader = (orderIds: readonly string[]) => Promise<readonly DecidedOrder[]>;

const endOfSecond = (at: number): number => Math.ceil(at / 1000) * 1000;

export class Tickets {
  /** The seconds up to this time are complete. */
  countedUntil = 0;
  readonly #read: DecisionReader;
  readonly #undecided = new Map<string, FollowedOrder>();
  /** The wait of each confirmed order, by the end of its second. Seconds in which nothing could happen are missing. */
  readonly #waits = new Map<number, number[]>();
  readonly #timed: TimedOrder[] = [];

  constructor(read: DecisionReader) {
    this.#read = read;
  }

  get undecided(): readonly FollowedOrder[] {
    return [...this.#undecided.values()];
  }

  get seconds(): readonly TicketSecond[] {
    return [...this.#waits]
      .filter(([at]) => at <= this.countedUntil)
      .map(([at, waits]) => ({
        at,
        confirmed: waits.length,
        waitMs: waits.length === 0 ? null : waits.reduce((max, ms) => Math.max(max, ms)),
      }))
      .sort((one, other) => one.at - other.at);
  }

  /** Returns the confirmed orders that were placed in a recent period, or null while one has no decision. */
  placedBetween(from: number, to: number): readonly TimedOrder[] | null {
    const isWithin = ({ orderedAt = 0 }: { readonly orderedAt?: number }): boolean =>
      orderedAt >= from && orderedAt < to;
    return this.undecided.some(isWithin) ? null : this.#timed.filter(isWithin);
  }

  add(orders: readonly FollowedOrder[]): void {
    for (const order of orders) this.#undecided.set(order.orderId, order);
  }

  forget(orderIds: readonly string[]): void {
    for (const orderId of orderIds) this.#undecided.delete(orderId);
  }

  clearSeconds(): void {
    this.#waits.clear();
  }

  /**
   * Returns the orders that were decided since the last call. `add` has all orders up to `knownUntil`. While
   * `expectsTickets`, a second without a ticket counts as 0 and not as a gap.
   */
  async check(knownUntil: number, expectsTickets: boolean): Promise<readonly DecidedOrder[]> {
    const decided = this.#undecided.size === 0 ? [] : await this.#read([...this.#undecided.keys()]);
    for (const { orderId, at, isConfirmed } of decided) {
      const { acceptedAt = at, orderedAt = acceptedAt } = this.#undecided.get(orderId) ?? {};
      this.#undecided.delete(orderId);
      if (!isConfirmed) continue;
      // A fast worker can store an order before its buyer has the response.
      const responseMs = acceptedAt - orderedAt;
      const waitMs = Math.max(0, at - acceptedAt);
      this.#waitsAt(at).push(waitMs);
      this.#timed.push({ orderedAt, responseMs, ticketMs: responseMs + waitMs });
    }
    this.#timed.splice(0, this.#timed.length - MAX_TIMED_ORDERS);
    const from = Math.max(this.countedUntil, knownUntil - HISTORY_MS);
    if (expectsTickets && this.countedUntil > 0) for (let at = from; at <= knownUntil; at += 1000) this.#waitsAt(at);
    this.countedUntil = Math.max(this.countedUntil, knownUntil);
    for (const at of this.#waits.keys()) if (at < knownUntil - HISTORY_MS) this.#waits.delete(at);
    return decided;
  }

  #waitsAt(at: number): number[] {
    const waits = this.#waits.get(endOfSecond(at)) ?? [];
    this.#waits.set(endOfSecond(at), waits);
    return waits;
  }
}
