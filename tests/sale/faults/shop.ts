/** Buyers of one event, for scenarios with individual buyers. The journal contains all responses for the audit. */
import { until } from '@seatlog/local-stack';
import { onTestFinished } from 'vitest';
import { type JournalEntry, Journal } from '@seatlog/audit';
import { BookingApi, type PurchaseResult, Buyer, type Order, Visit, type VisitEnd } from '@seatlog/shop-client';
import type { SaleStack } from './sale-stack.ts';

const CONNECTIONS = 32;

export class Shop {
  readonly eventId: string;
  readonly #journal = new Journal();
  readonly #buyer: Buyer;

  private constructor(eventId: string, api: BookingApi) {
    this.eventId = eventId;
    this.#buyer = new Buyer(api, this.#journal);
  }

  static async open(stack: SaleStack, bookingApiUrl = stack.endpoints.bookingApiUrl): Promise<Shop> {
    const eventId = await stack.putOnSale();
    await until(`${eventId} on sale at ${bookingApiUrl}`, () => stack.isOnSale(eventId, bookingApiUrl));
    const api = new BookingApi(bookingApiUrl, CONNECTIONS);
    onTestFinished(() => api.close());
    return new Shop(eventId, api);
  }

  get journal(): readonly JournalEntry[] {
    return this.#journal.entries;
  }

  /** Counts through the rows of section A, which have 20 seats each. */
  seat(number: number): string {
    const place = number - 1;
    return `${this.eventId}:A-${Math.floor(place / 20) + 1}-${(place % 20) + 1}`;
  }

  /** Retries until the response is final. The same user and key repeat the same request. */
  reserve(userId: string, seats: readonly number[], key = 'key'): Promise<PurchaseResult> {
    const seatIds = seats.map((number) => this.seat(number));
    const buyer = `${this.eventId}-${userId}`;
    const request = { userId: buyer, eventId: this.eventId, idempotencyKey: key, seatIds };
    return this.#buyer.reserve({ ...request, card: 'good' });
  }

  /** Like `reserve`, but throws if the request is not accepted. */
  async buy(userId: string, seats: readonly number[], key = 'key'): Promise<Order> {
    const result = await this.reserve(userId, seats, key);
    if (result.type !== 'accepted')
      throw new Error(`the reservation of ${userId} was not accepted: ${JSON.stringify(result)}`);
    return result.order;
  }

  /** Waits in the queue, fills a basket and pays, through this instance of the API. */
  async visit(userId: string, seat: number, bookingApiUrl: string): Promise<VisitEnd> {
    const api = new BookingApi(bookingApiUrl, 1);
    const wish = { count: 1, choice: [this.seat(seat)], thinkMs: 0, leaves: false, isDeclined: false };
    const visit = new Visit({
      buyer: new Buyer(api, this.#journal),
      eventId: this.eventId,
      userId,
      wish,
      email: `${userId}@example.invalid`,
    });
    return visit.run().finally(() => void api.destroy());
  }

  waitForOutcome(order: Order, isComplete?: (status: string) => boolean): Promise<string> {
    return this.#buyer.follow(order, isComplete);
  }

  async buyAndCancel(seat: number, times: number): Promise<void> {
    for (let turn = 1; turn <= times; turn += 1) {
      const user = `guest-${seat}-${turn}`;
      let result: PurchaseResult | undefined;
      // The lock of the previous buyer may exist slightly longer than the order.
      await until(`seat ${seat} free for ${user}`, async () => {
        result = await this.reserve(user, [seat]);
        return result.type === 'accepted';
      });
      if (result?.type !== 'accepted') return;
      await this.waitForOutcome(result.order);
      await this.#buyer.cancel(result.order);
      await this.waitForOutcome(result.order, (status) => status === 'CANCELLED');
    }
  }
}
