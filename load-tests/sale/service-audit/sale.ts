/** The buyers and the orders of a sale as its audit knows them, including those that the checks add. */
import type { Clock } from '@seatlog/runtime';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { OrderResult } from '../buyers/driver-calls.ts';
import { type Purchase, purchaseOf, type SentPurchase } from '../buyers/purchases.ts';
import { readInto, type ReadStatus, type SeenOrder } from '../observers/order-status.ts';
import { type Failed, WRONG_REFUSALS } from '../outcomes/failures.ts';
import { CHECK_CONNECTIONS, hasEnded, nameOf, readOrders, sentence } from '../verdict/outside-check.ts';

const OF_CHECK = '-audit-';
const MIN_REFRESH_INTERVAL_MS = 500;
const REFUSALS = new Set<unknown>(Object.values(WRONG_REFUSALS).map(({ reason }) => reason));

export interface SalePorts {
  order(purchase: Purchase): Promise<OrderResult>;
  purchases(): Promise<readonly SentPurchase[]>;
  readonly readStatus: ReadStatus;
  readonly clock: Pick<Clock, 'monotonic'>;
  readonly signal: AbortSignal;
}

export interface Buyer {
  readonly name: string;
  readonly card: string;
  /** A buyer of a spike has one for each seat that they have tried. */
  readonly purchases: readonly SentPurchase[];
  readonly orders: readonly SeenOrder[];
}

/** What a request of a check has led to. */
export interface Placed {
  readonly purchase: Purchase;
  readonly result: OrderResult;
  /** Missing if the request got no id, or one that its key already had. */
  readonly order?: SeenOrder;
}

export const isBuyerOfCheck = (buyer: string): boolean => buyer.includes(OF_CHECK);

export const isWrongRefusal = ({ cause }: Failed): boolean => REFUSALS.has(cause.reason);

/** A clause about what the service has told this buyer. */
export function storyOf({ name, purchases, orders: [order] }: Buyer): string {
  if (order) return `${nameOf(order)} of ${name} is ${order.status.toLowerCase()}`;
  const { seats = [], response = 'none' } = purchases.at(-1) ?? {};
  const endings = { accepted: 'an id', taken: 'a refusal', declined: 'a decline', none: 'only errors' };
  return `${name} ordered seat ${seats.join(' and ')} and got ${endings[response]}`;
}

export class Sale {
  /** Of the measured buyers. */
  orders: readonly SeenOrder[];
  /** Of the checks. */
  readonly ownOrders: SeenOrder[] = [];
  /** Of both, as of the last `sync`. */
  purchases: readonly SentPurchase[] = [];
  readonly #ports: SalePorts;
  readonly #hall: readonly number[];
  readonly #prefix: string;
  readonly #usedSeats = new Set<number>();
  #ownBuyers = 0;

  constructor(orders: readonly SeenOrder[], hall: readonly number[], buyerPrefix: string, ports: SalePorts) {
    this.orders = orders;
    this.#hall = hall;
    this.#prefix = `${buyerPrefix}${OF_CHECK}`;
    this.#ports = ports;
  }

  get allOrders(): SeenOrder[] {
    return [...this.orders, ...this.ownOrders];
  }

  get buyers(): Buyer[] {
    const orders = Map.groupBy(this.allOrders, ({ userId }) => userId);
    return Array.from(
      Map.groupBy(this.purchases, ({ buyer }) => buyer),
      ([name, purchases]) => ({ name, card: purchases[0]?.card ?? '', purchases, orders: orders.get(name) ?? [] }),
    );
  }

  async sync(): Promise<void> {
    this.purchases = await this.#ports.purchases();
    for (const { seats } of this.purchases) for (const seat of seats) this.#usedSeats.add(seat);
  }

  /** Returns seats that nobody has asked for, or none if there are too few. */
  takeFreeSeats(count: number): number[] {
    const free = this.#hall.values().filter((seat) => !this.#usedSeats.has(seat));
    const seats = free.take(count).toArray();
    if (seats.length < count) return [];
    for (const seat of seats) this.#usedSeats.add(seat);
    return seats;
  }

  /** Of a new buyer, whose authorization is spared the random faults of the provider. */
  newPurchase(seats: readonly number[]): Purchase {
    return purchaseOf(`${this.#prefix}${++this.#ownBuyers}`, seats, 'reliable');
  }

  /** All watches audit the order that results. */
  async place(purchase: Purchase): Promise<Placed> {
    const { buyer, seats, key } = purchase;
    const orderedAt = steadyNow();
    const result = await this.#ports.order(purchase);
    if (result.type !== 'accepted') return { purchase, result };
    const earlier = this.allOrders.filter(({ idempotencyKey }) => idempotencyKey === key);
    if (earlier.some(({ orderId }) => orderId === result.id)) return { purchase, result };
    const order: SeenOrder = {
      ...{ orderId: result.id, userId: buyer, seatIds: seats.map(String), idempotencyKey: key, statusUrl: '' },
      ...{ orderedAt, acceptedAt: steadyNow(), status: 'PENDING', soldSeatIds: [] },
      ...(earlier.length > 0 && { isOfRepeat: true }),
    };
    this.ownOrders.push(order);
    return { purchase, result, order };
  }

  /** Waits for the decisions. Returns the violations: the requests that have failed, and the orders without a decision. */
  async decide(placed: readonly Placed[], when: string, waitMs: number): Promise<string[]> {
    const orders = placed.flatMap(({ order }) => order ?? []);
    await this.readAll(orders, waitMs, waitMs);
    const failures = placed.flatMap(({ purchase, result }) =>
      result.type === 'failed' && !isWrongRefusal(result) ? `${purchase.buyer} gave up, because ${result.problem}` : [],
    );
    const undecided = orders.filter((order) => !order.isOfRepeat && !hasEnded(order));
    return [
      ...(failures[0]
        ? [`${failures.length} of the requests that came ${when} failed. For example: ${failures[0]}.`]
        : []),
      ...sentence(undecided, `came ${when}, and got no decision`),
    ];
  }

  /** Brings these orders up to date. An order whose status cannot be read becomes `UNKNOWN`. */
  async readAll(orders: readonly SeenOrder[], waitMs: number, silenceMs: number): Promise<void> {
    const read = await readOrders(orders, this.#ports.readStatus, { ...this.#ports, waitMs, silenceMs });
    for (const [index, order] of orders.entries()) Object.assign(order, read[index]);
  }

  /** Reads some of these orders again, because another store contradicts their status. The oldest readings come first. */
  async refresh(orders: readonly SeenOrder[], minAgeMs = MIN_REFRESH_INTERVAL_MS): Promise<void> {
    const due = orders
      .filter(({ checkedAt = 0 }) => checkedAt <= steadyNow() - minAgeMs)
      .sort((a, b) => (a.checkedAt ?? 0) - (b.checkedAt ?? 0));
    await Promise.all(due.slice(0, CHECK_CONNECTIONS).map((order) => readInto(order, this.#ports.readStatus)));
  }
}
