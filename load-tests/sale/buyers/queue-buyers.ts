/**
 * Buyers who go through the waiting room. Each one stays until it has bought seats or the event is sold out. They write
 * their places to the journal, and some cheat, so that the audit can check the queue.
 */
import type { Place } from '@seatlog/contracts';
import { SeededRandom } from '@seatlog/runtime/testing';
import {
  type BookingApi,
  Buyer,
  type Card,
  GAVE_UP,
  type PurchaseResult,
  type QueueVisit,
  SeatMap,
  sessionIdOf,
  takePlace,
  waitForTurn,
} from '@seatlog/shop-client';
import { type Buyers, type BuyersOptions, withClients } from './buyers.ts';
import type { SeatRequest } from './seat-requests.ts';
import { countVisit } from './shoppers.ts';

/** Of this many buyers, one orders before its turn, one places two orders at once, and one reloads at the end. */
const HABITS = 20;
const JUMPS_QUEUE = 3;
const ORDERS_TWICE = 7;
const RELOADS = 11;
const PATIENCE_MS = 300_000;
const SEAT_MAP_INTERVAL_MS = 1000;

interface QueueBuyer extends QueueVisit {
  readonly userId: string;
  readonly client: Buyer;
  hasQueued?: true;
}

/** `error`: an unexpected response, or none within the buyer's patience. `undecided`: the same for the bank. */
type End = 'bought' | 'sold-out' | 'left' | 'error' | 'undecided';

const FAILURES: Partial<Record<End, string>> = { error: 'they were never served', undecided: GAVE_UP.payment };

export class QueueBuyers implements Buyers {
  readonly visit: Buyers['visit'];
  readonly #options: BuyersOptions;
  readonly #seatMap: SeatMap;
  #orders = 0;

  constructor(options: BuyersOptions) {
    this.#options = options;
    this.#seatMap = new SeatMap(options.api, options.eventId, new SeededRandom(options.seed));
    // The request of a buyer only determines the number of seats and the first card.
    this.visit = withClients(options, async ({ api }, { userId, index, number }) => {
      const request = options.requests[index] as SeatRequest;
      options.tally.ready(userId, options.now());
      const buyer = await this.#arrive(api, userId);
      const end = buyer ? await this.#queueAndBuy(buyer, number % HABITS, request) : 'error';
      countVisit(options.tally, buyer?.hasQueued ?? false, end);
      return FAILURES[end] ?? null;
    }).visit;
  }

  async #arrive(api: BookingApi, userId: string): Promise<QueueBuyer | null> {
    const { clock, eventId, journal } = this.#options;
    const arrivedAt = clock.now();
    const client = new Buyer(api, journal, { patienceMs: PATIENCE_MS });
    const { status, body } = await client.retry(() => api.createSession());
    if (status !== 201) return null;
    const session = String(body['session']);
    const entry = { request: 'place', userId, eventId, sessionId: sessionIdOf(session), arrivedAt } as const;
    let visitedAt: number | undefined;
    const onPlace = ({ number, state, queue: { queueId } }: Place): void => {
      if (queueId === null) visitedAt ??= clock.now();
      else journal.write({ ...entry, at: clock.now(), visitedAt, queueId, number, state });
    };
    return { api, client, eventId, session, userId, pause: client.pauseFor(), onPlace };
  }

  async #queueAndBuy(buyer: QueueBuyer, habit: number, request: SeatRequest): Promise<End> {
    let place = await takePlace(buyer);
    while (place?.state === 'not-needed') {
      const end = await this.#buy(buyer, request);
      if (end !== 'needs-place') return end;
      place = await takePlace(buyer);
    }
    if (place === null) return 'error';
    buyer.hasQueued = true;
    // Each step of the warm-up should take a second.
    if (this.#options.isWarmUp) return buyer.api.place('DELETE', buyer.session, buyer.eventId).then(() => 'left');
    if (habit === JUMPS_QUEUE && (await this.#cheat(buyer))) return 'bought';

    place = await waitForTurn(buyer, place);
    this.#options.tally.ready(buyer.userId, this.#options.now());
    if (place === null) return 'error';
    const [end, hasCheated] =
      place.state === 'waiting'
        ? (['sold-out', false] as const)
        : await Promise.all([this.#buy(buyer, request), habit === ORDERS_TWICE && this.#cheat(buyer)]);
    if (habit === RELOADS) await takePlace(buyer);
    if (end !== 'needs-place') return hasCheated && end === 'sold-out' ? 'bought' : end;
    return hasCheated ? 'bought' : 'error';
  }

  async #buy(buyer: QueueBuyer, request: SeatRequest): Promise<End | 'needs-place'> {
    for (let card = request.card === 'good' ? this.#options.card : request.card; ; card = this.#options.card) {
      const result = await this.#order(buyer, request.seatIds.length, card);
      if (result === null) {
        const { rows } = this.#seatMap;
        if (rows.length > 0 && rows.every(({ states }) => !/[.h]/.test(states))) return 'sold-out';
        if (!(await buyer.pause(SEAT_MAP_INTERVAL_MS))) return 'error';
      } else if (result.type !== 'refused') return result.type === 'accepted' ? 'bought' : 'error';
      else if (result.isUndecided) return 'undecided';
      else if (result.code === 'PLACE_REQUIRED') return 'needs-place';
      else if (result.code !== 'SEAT_TAKEN' && result.code !== 'PAYMENT_DECLINED') return 'error';
    }
  }

  /** Returns whether the order was accepted. The audit decides whether that was correct. */
  async #cheat(buyer: QueueBuyer): Promise<boolean> {
    return (await this.#order(buyer, 1, 'good'))?.type === 'accepted';
  }

  /** Returns null if no seat is free. */
  async #order({ client, userId, session }: QueueBuyer, count: number, card: Card): Promise<PurchaseResult | null> {
    const { clock, eventId } = this.#options;
    await this.#seatMap.refresh();
    const seatIds = this.#seatMap.choose(count);
    if (seatIds.length === 0) return null;
    this.#orders += 1;
    const sentAt = clock.monotonic();
    const idempotencyKey = `${userId}-${this.#orders}`;
    const result = await client.order({ userId, eventId, idempotencyKey, seatIds, session, card });
    this.#options.onOrder(result, clock.monotonic() - sentAt);
    return result;
  }
}
