/**
 * What a simulated person does in the shop, through the booking API alone: session, waiting room, seat map, best
 * available or own choice, basket, thinking, and then paying or leaving. Ghost buyers, the smoke sale and the load
 * profile `page` all behave like this. A `Fan` adds what a browser requests.
 */
import type { Random } from '@seatlog/runtime';
import type { Basket, Place } from '@seatlog/contracts';
import { mayShop } from '@seatlog/contracts/queue-progress';
import type { Card } from './booking-api.ts';
import type { Buyer, Order, PurchaseResult } from './buyer.ts';
import type { ApiResponse, NoResponse } from './http-client.ts';
import type { SeatMap } from './seat-map.ts';
import { type QueueVisit, takePlace, waitForTurn } from './wait-for-turn.ts';

/** How often a buyer starts again, because others were faster or a queue has opened. */
const MAX_ROUNDS = 4;
const MAX_WAIT_MS = 300_000;

/** All but `thinkMs` are shares of the buyers. */
export interface Habits {
  readonly pairs: number;
  /** They let the shop choose. */
  readonly best: number;
  /** They leave without paying. */
  readonly leaving: number;
  /** Their first card is declined. */
  readonly declined: number;
  /** Mean time from the basket to the payment. */
  readonly thinkMs: number;
}

export interface Wish {
  readonly count: number;
  readonly choice: 'best' | 'own' | readonly string[];
  readonly thinkMs: number;
  readonly leaves: boolean;
  readonly isDeclined: boolean;
}

export function wishOf({ pairs, best, leaving, declined, thinkMs }: Habits, random: Random): Wish {
  return {
    count: random.fraction() < pairs ? 2 : 1,
    choice: random.fraction() < best ? 'best' : 'own',
    thinkMs: 2 * thinkMs * random.fraction(),
    leaves: random.fraction() < leaving,
    isDeclined: random.fraction() < declined,
  };
}

export interface VisitOptions {
  readonly buyer: Buyer;
  readonly eventId: string;
  /** Unique, because the idempotency keys are derived from it. */
  readonly userId: string;
  readonly email?: string;
  readonly wish: Wish;
  /** Unless the wish says that it is declined. Default: `good`. */
  readonly card?: Card;
  /** For an own choice, and for when the shop has no best seats left. */
  readonly seatMap?: SeatMap;
  /** Returns true if the buyer should leave instead of paying. */
  readonly isCalledOff?: () => boolean;
  /** `tookMs` includes retries. */
  readonly onOrder?: (result: PurchaseResult, tookMs: number) => void;
}

export type VisitEnd =
  | { readonly type: 'bought'; readonly order: Order }
  | { readonly type: 'left' | 'sold-out' }
  | { readonly type: 'failed'; readonly reason: string };

/** Why a visit fails although no request has. */
export const GAVE_UP = {
  seats: 'other buyers kept taking the seats that they chose',
  queue: 'the waiting room did not admit them in time',
  payment: 'the payment provider did not decide their payment in time',
  cards: 'every card that they tried was declined',
  again: 'the shop kept sending them back to the queue or to their basket',
} as const;

export const failed = (reason: unknown): VisitEnd => ({ type: 'failed', reason: String(reason) });
const reasonOf = (response: ApiResponse | NoResponse): unknown =>
  response.status === null ? response.reason : (response.body['code'] ?? `status ${response.status}`);

export class Visit {
  hasQueued = false;
  readonly #options: VisitOptions;
  protected session: string | null = null;
  #orders = 0;
  /** The rounds that another buyer has ended by taking a seat. */
  #lostSeats = 0;

  constructor(options: VisitOptions) {
    this.#options = options;
  }

  /** Creates the session if necessary, and asks for a place. Returns null if the shop fails. */
  async #enter(): Promise<Place | null> {
    const { buyer } = this.#options;
    if (this.session === null) {
      const { status, body } = await buyer.retry(() => buyer.api.createSession());
      if (status !== 201) return null;
      this.session = String(body['session']);
    }
    return takePlace(this.#inQueue(buyer.pauseFor()));
  }

  async run(): Promise<VisitEnd> {
    for (let round = 0; round < MAX_ROUNDS; round += 1) {
      const result = (await this.reachSeats()) ?? (await this.#shop());
      if (result !== 'again') return this.finish(result);
    }
    return this.finish(failed(2 * this.#lostSeats > MAX_ROUNDS ? GAVE_UP.seats : GAVE_UP.again));
  }

  /** Returns null once the buyer may choose seats, and otherwise why the visit has ended. */
  protected async reachSeats(): Promise<VisitEnd | null> {
    const taken = await this.#enter();
    this.hasQueued ||= taken !== null && taken.state !== 'not-needed';
    const place = taken && (await waitForTurn(this.#inQueue(this.#options.buyer.pauseFor(MAX_WAIT_MS)), taken));
    if (place === null) return failed(taken === null ? 'no place in the waiting room' : GAVE_UP.queue);
    return place.queue.phase === 'sold-out' && !mayShop(place) ? { type: 'sold-out' } : null;
  }

  /** Returns false if the buyer must stop. */
  protected think(_basket: Basket): Promise<boolean> {
    return this.#options.buyer.pause(this.#options.wish.thinkMs);
  }

  protected async abandon(_basket: Basket): Promise<void> {
    await this.#options.buyer.api.putBasket(this.session ?? '', this.#options.eventId, []);
  }

  protected async finish(end: VisitEnd): Promise<VisitEnd> {
    const { buyer, eventId } = this.#options;
    if (this.hasQueued && this.session !== null) await buyer.api.place('DELETE', this.session, eventId);
    return end;
  }

  #inQueue(pause: QueueVisit['pause']): QueueVisit {
    const { buyer, eventId } = this.#options;
    return { api: buyer.api, eventId, session: this.session ?? '', pause };
  }

  async #shop(): Promise<VisitEnd | 'again'> {
    const { wish, isCalledOff } = this.#options;
    const response = await this.fillBasket();
    if (response === null || response.body['code'] === 'NO_SEATS_AVAILABLE') return { type: 'sold-out' };
    if (response.status !== 200) return reasonOf(response) === 'PLACE_REQUIRED' ? 'again' : failed(reasonOf(response));
    const basket = response.body as unknown as Basket;
    if (basket.refused.length > 0) return this.#loseSeat();
    const isPaying = (await this.think(basket)) && !wish.leaves && isCalledOff?.() !== true;
    const end = isPaying ? await this.pay(basket) : ({ type: 'left' } as const);
    if (end !== 'again' && end.type !== 'bought') await this.abandon(basket);
    return end;
  }

  #loseSeat(): 'again' {
    this.#lostSeats += 1;
    return 'again';
  }

  /** Returns null if the seat map shows no free seat. */
  protected async fillBasket(): Promise<ApiResponse | NoResponse | null> {
    const { buyer, eventId, wish, seatMap } = this.#options;
    const api = buyer.api;
    const session = this.session ?? '';
    // The buyers share the parsed list, but each causes the load of reading it.
    await Promise.all([api.downloadSeats(eventId), seatMap?.refresh()]);
    const { choice, count } = wish;
    const hasMap = seatMap !== undefined && seatMap.rows.length > 0;
    if (choice === 'best' || (choice === 'own' && !hasMap)) {
      const response = await buyer.retry(() => api.holdBest(session, eventId, count));
      // The best seats leave out some places, such as standing room, so only the map shows that all are sold.
      if (!hasMap || reasonOf(response) !== 'NO_SEATS_AVAILABLE') return response;
    }
    const seatIds = typeof choice === 'string' ? (seatMap?.choose(count) ?? []) : choice;
    return seatIds.length === 0 ? null : buyer.retry(() => api.putBasket(session, eventId, seatIds));
  }

  protected async pay(basket: Basket): Promise<VisitEnd | 'again'> {
    const { buyer, eventId, userId, email, wish, onOrder } = this.#options;
    const seatIds = basket.seats.map(({ seatId }) => seatId);
    const card = wish.isDeclined && this.#orders === 0 ? 'declined' : (this.#options.card ?? 'good');
    this.#orders += 1;
    const order = { userId, eventId, idempotencyKey: `${userId}-${this.#orders}`, seatIds, card } as const;
    const startedAt = performance.now();
    const result = await buyer.order({
      ...order,
      email,
      session: this.session ?? '',
      basketToken: basket.token,
      expectedTotal: basket.total,
    });
    onOrder?.(result, performance.now() - startedAt);
    if (result.type === 'accepted') return { type: 'bought', order: result.order };
    if (result.type === 'gave-up') return failed(result.reason);
    if (result.isUndecided) return failed(GAVE_UP.payment);
    if (result.code === 'PAYMENT_DECLINED') return this.#orders < MAX_ROUNDS ? this.pay(basket) : failed(GAVE_UP.cards);
    if (result.code === 'SEAT_TAKEN') return this.#loseSeat();
    return ['PLACE_REQUIRED', 'BASKET_GONE', 'TOTAL_CHANGED'].includes(result.code) ? 'again' : failed(result.code);
  }
}
