/** Follows the accepted orders of spikes into the database: how many get their ticket in each second, and how late. */
import type { TicketSecond } from '@seatlog/contracts';
import { sum } from '@seatlog/load-tests/instruments';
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

/** Orders that wait at the same time. */
interface Backlog {
  readonly count: number;
  /** When the oldest of them was accepted. */
  readonly since: number;
}

const NO_BACKLOG: Backlog = { count: 0, since: Infinity };

const merge = (one: Backlog, other: Backlog): Backlog => ({
  count: one.count + other.count,
  since: Math.min(one.since, other.since),
});

const backlogOf = (orders: readonly FollowedOrder[]): Backlog =>
  orders.reduce((all, { acceptedAt }) => merge(all, { count: 1, since: acceptedAt }), NO_BACKLOG);

const endOfSecond = (at: number): number => Math.ceil(at / 1000) * 1000;

export class Tickets {
  /** The seconds up to this time are complete. */
  countedUntil = 0;
  readonly #read: DecisionReader;
  readonly #isLost: (orderId: string) => boolean;
  readonly #undecided = new Map<string, FollowedOrder>();
  /** The wait of each confirmed order, by the end of its second. Seconds in which nothing could happen are missing. */
  readonly #waits = new Map<number, number[]>();
  /** By the end of a second: the orders that waited then, and have been decided since. */
  readonly #formerBacklog = new Map<number, Backlog>();
  readonly #timed: (TimedOrder & { readonly confirmedAt: number })[] = [];

  constructor(read: DecisionReader, isLost: (orderId: string) => boolean) {
    this.#read = read;
    this.#isLost = isLost;
  }

  get undecided(): readonly FollowedOrder[] {
    return [...this.#undecided.values()];
  }

  get seconds(): readonly TicketSecond[] {
    const waiting = this.undecided.filter(({ orderId }) => !this.#isLost(orderId));
    const bySecond = Map.groupBy(waiting, ({ acceptedAt }) => endOfSecond(acceptedAt));
    const arrivals = Array.from(bySecond.values(), backlogOf);
    return [...this.#waits]
      .filter(([at]) => at <= this.countedUntil)
      .map(([at, waits]) => {
        const stillWaiting = arrivals.filter(({ since }) => since <= at);
        const { count, since } = stillWaiting.reduce(merge, this.#formerBacklog.get(at) ?? NO_BACKLOG);
        const waitMs = waits.length === 0 ? null : waits.reduce((max, ms) => Math.max(max, ms));
        return { at, confirmed: waits.length, waitMs, backlog: count, oldestMs: Math.max(0, at - since) };
      })
      .sort((one, other) => one.at - other.at);
  }

  /** Returns the confirmed orders that were placed in a recent period, or null while one has no decision. */
  placedBetween(from: number, to: number): readonly TimedOrder[] | null {
    const isWithin = ({ orderedAt = 0 }: { readonly orderedAt?: number }): boolean =>
      orderedAt >= from && orderedAt < to;
    return this.undecided.some(isWithin) ? null : this.#timed.filter(isWithin);
  }

  /**
   * Returns the rate of a recent period. Workers confirm in batches, which can take seconds, so a count would depend on the
   * batches that end near the edges. This is the slope of a line through the running total at the end of each batch.
   */
  confirmedPerSecond(from: number, to: number): number {
    const times = this.#timed.flatMap(({ confirmedAt: at }) => (at > from && at <= to ? (at - from) / 1000 : []));
    const totals = [...new Map(times.sort((one, other) => one - other).map((time, index) => [time, index + 1]))];
    if (totals.length < 2) return (1000 * times.length) / (to - from);
    const middle = sum(totals.map(([time]) => time)) / totals.length;
    return (
      sum(totals.map(([time, total]) => (time - middle) * total)) / sum(totals.map(([time]) => (time - middle) ** 2))
    );
  }

  add(orders: readonly FollowedOrder[]): void {
    for (const order of orders) this.#undecided.set(order.orderId, order);
  }

  forget(orderIds: readonly string[]): void {
    for (const orderId of orderIds) this.#undecided.delete(orderId);
  }

  clearSeconds(): void {
    this.#waits.clear();
    this.#formerBacklog.clear();
  }

  /**
   * Returns the orders that were decided since the last call. `add` has all orders up to `knownUntil`. While
   * `expectsTickets`, a second without a ticket counts as 0 and not as a gap.
   */
  async check(knownUntil: number, expectsTickets: boolean): Promise<readonly DecidedOrder[]> {
    const decided = this.#undecided.size === 0 ? [] : await this.#read([...this.#undecided.keys()]);
    for (const { orderId, at, isConfirmed, isLost } of decided) {
      const { acceptedAt = at, orderedAt = acceptedAt } = this.#undecided.get(orderId) ?? {};
      this.#undecided.delete(orderId);
      if (isLost) continue;
      for (let second = endOfSecond(acceptedAt); second < at; second += 1000)
        this.#formerBacklog.set(
          second,
          merge(this.#formerBacklog.get(second) ?? NO_BACKLOG, { count: 1, since: acceptedAt }),
        );
      if (!isConfirmed) continue;
      // A fast worker can store an order before its buyer has the response.
      const responseMs = acceptedAt - orderedAt;
      const waitMs = Math.max(0, at - acceptedAt);
      this.#waitsAt(at).push(waitMs);
      this.#timed.push({ orderedAt, responseMs, ticketMs: responseMs + waitMs, confirmedAt: at });
    }
    this.#timed.splice(0, this.#timed.length - MAX_TIMED_ORDERS);
    const from = Math.max(this.countedUntil, knownUntil - HISTORY_MS);
    if (expectsTickets && this.countedUntil > 0) for (let at = from; at <= knownUntil; at += 1000) this.#waitsAt(at);
    this.countedUntil = Math.max(this.countedUntil, knownUntil);
    for (const bySecond of [this.#waits, this.#formerBacklog])
      for (const at of bySecond.keys()) if (at < knownUntil - HISTORY_MS) bySecond.delete(at);
    return decided;
  }

  #waitsAt(at: number): number[] {
    return this.#waits.getOrInsert(endOfSecond(at), []);
  }
}
