/** Buyers who go through the waiting room. Each one stays until it has bought seats or the event is sold out. */
import type { Clock, Timers } from '@seatlog/runtime';
import type { Place } from '@seatlog/contracts';
import type { ReservationOutcome } from '@seatlog/audit';
import {
  type BookingApi,
  type Card,
  GAVE_UP,
  interpretResponse,
  type ListedRow,
  outcomeOf,
  type QueueVisit,
  reserveEntry,
  retryTransient,
  seatIdsIn,
  sessionIdOf,
  takePlace,
  waitForTurn,
} from '@seatlog/shop-client';
import { LatencyHistogram } from '../../../engine/generator/latency-histogram.ts';
import type { DirectBuyer } from './direct-buyers.ts';
import type { SeatRequest } from './seat-requests.ts';
import type { VisitOptions } from './shoppers.ts';
import type { SeatsOnSale } from '../venue.ts';

/** Of this many buyers, one orders before its turn, one places two orders at once, and one reloads at the end. */
const HABITS = 20;
const JUMPS_QUEUE = 3;
const ORDERS_TWICE = 7;
const RELOADS = 11;
const PATIENCE_MS = 300_000;
const SEAT_MAP_INTERVAL_MS = 1000;

export interface CrowdOptions extends VisitOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly seats: FreeSeats;
  /** Buyers of the warm-up leave instead of waiting, because each of its steps should take a second. */
  readonly isPatient: boolean;
}

interface Buyer extends QueueVisit {
  readonly userId: string;
}

/** `error`: an unexpected response, or none within the buyer's patience. `undecided`: the same for the bank. */
type End = 'bought' | 'sold-out' | 'left' | 'error' | 'undecided';

const FAILURES: Partial<Record<End, string>> = { error: 'they were never served', undecided: GAVE_UP.payment };

export class Crowd {
  readonly #options: CrowdOptions;
  readonly #placeMs = LatencyHistogram.empty();
  readonly #waitMs = LatencyHistogram.empty();
  readonly #counts = { queuedBuyers: 0, soldOutBuyers: 0 };
  #orders = 0;

  constructor(options: CrowdOptions) {
    this.#options = options;
  }

  figures() {
    const { p50, p99 } = this.#placeMs.figures();
    return {
      ...this.#counts,
      placeP50Ms: p50,
      placeP99Ms: p99,
      waitP99Ms: this.#waitMs.percentile(99),
    };
  }

  /** The request only determines the number of seats and the first card. Returns why the buyer has failed, or null. */
  async visit(api: BookingApi, request: DirectBuyer & { readonly number: number }): Promise<string | null> {
    const { userId, number, scheduledAt } = request;
    const buyer = await this.#arrive(api, userId);
    const end = buyer === null ? 'error' : await this.#queueAndBuy(buyer, number % HABITS, scheduledAt, request);
    if (end === 'sold-out') this.#counts.soldOutBuyers += 1;
    return FAILURES[end] ?? null;
  }

  async #arrive(api: BookingApi, userId: string): Promise<Buyer | null> {
    const { clock, timers, eventId, journal } = this.#options;
    const arrivedAt = clock.now();
    const leavesAt = clock.monotonic() + PATIENCE_MS;
    const pause = (ms: number) =>
      new Promise<boolean>((resolve) => timers.schedule(ms, () => resolve(clock.monotonic() < leavesAt)));
    const { status, body } = await retryTransient(() => api.createSession(), pause);
    if (status !== 201) return null;
    const session = String(body['session']);
    const entry = { request: 'place', userId, eventId, sessionId: sessionIdOf(session), arrivedAt } as const;
    let visitedAt: number | undefined;
    const onPlace = ({ number, state, queue: { queueId } }: Place): void => {
      if (queueId === null) visitedAt ??= clock.now();
      else journal.push({ ...entry, at: clock.now(), visitedAt, queueId, number, state });
    };
    return { api, eventId, session, userId, pause, onPlace };
  }

  async #queueAndBuy(buyer: Buyer, habit: number, scheduledAt: number, request: SeatRequest): Promise<End> {
    const { clock, isPatient } = this.#options;
    let place = await takePlace(buyer);
    this.#placeMs.record(clock.monotonic() - scheduledAt);
    while (place?.state === 'not-needed') {
      const end = await this.#buy(buyer, request);
      if (end !== 'needs-place') return end;
      place = await takePlace(buyer);
    }
    if (place === null) return 'error';
    this.#counts.queuedBuyers += 1;
    if (!isPatient) return buyer.api.place('DELETE', buyer.session, buyer.eventId).then(() => 'left');
    if (habit === JUMPS_QUEUE && (await this.#cheat(buyer))) return 'bought';

    place = await waitForTurn(buyer, place);
    this.#waitMs.record(clock.monotonic() - scheduledAt);
    if (place === null) return 'error';
    const [end, hasCheated] =
      place.state === 'waiting'
        ? (['sold-out', false] as const)
        : await Promise.all([this.#buy(buyer, request), habit === ORDERS_TWICE && this.#cheat(buyer)]);
    if (habit === RELOADS) await takePlace(buyer);
    if (end !== 'needs-place') return hasCheated && end === 'sold-out' ? 'bought' : end;
    return hasCheated ? 'bought' : 'error';
  }

  async #buy(buyer: Buyer, request: SeatRequest): Promise<End | 'needs-place'> {
    const { seats } = this.#options;
    for (let { card } = request; ; card = 'good') {
      const outcome = await this.#order(buyer, request.seatIds.length, card);
      if (outcome === null) {
        if (seats.isSoldOut) return 'sold-out';
        if (!(await buyer.pause(SEAT_MAP_INTERVAL_MS))) return 'error';
        await seats.refresh();
      } else if (outcome.type === 'undecided') return 'undecided';
      else if (outcome.type !== 'refused') return outcome.type === 'accepted' ? 'bought' : 'error';
      else if (outcome.code === 'PLACE_REQUIRED') return 'needs-place';
      else if (outcome.code !== 'SEAT_TAKEN' && outcome.code !== 'PAYMENT_DECLINED') return 'error';
    }
  }

  /** Returns whether the order was accepted. The audit decides whether that was correct. */
  async #cheat(buyer: Buyer): Promise<boolean> {
    const outcome = await this.#order(buyer, 1, 'good');
    return outcome?.type === 'accepted';
  }

  /** Returns null if no seat is free. */
  async #order(
    buyer: Buyer,
    count: number,
    card: Card,
  ): Promise<ReservationOutcome | { readonly type: 'undecided' } | null> {
    const { api, userId, session, pause } = buyer;
    const { clock, eventId, seats, journal, onOrder } = this.#options;
    const seatIds = seats.take(count);
    if (seatIds.length === 0) return null;
    this.#orders += 1;
    const request = { userId, eventId, idempotencyKey: `${userId}-${this.#orders}`, seatIds, session, card };
    const sentAt = clock.monotonic();
    const bank = api.waitForBank();
    let hasGivenUp = false;
    const send = async () => {
      const response = await api.reserve(request);
      hasGivenUp = bank.observe(response) === 'given-up';
      const outcome = outcomeOf(interpretResponse(request, response, clock.monotonic()));
      journal.push(reserveEntry(request, outcome, clock.now()));
      return response;
    };
    const last = await retryTransient(send, async (ms) => !hasGivenUp && pause(ms));
    const result = interpretResponse(request, bank.withBankTime(last), clock.monotonic());
    const outcome = outcomeOf(result);
    const tookMs = clock.monotonic() - sentAt;
    onOrder(result, tookMs);
    if (bank.undecided) return { type: 'undecided' };
    if (outcome.type === 'refused' && outcome.code !== 'SEAT_TAKEN') seats.putBack(seatIds);
    return outcome;
  }
}

/** The seats that buyers would see as free on a live seat map. Each one is offered to one buyer at a time. */
export class FreeSeats {
  isSoldOut = false;
  readonly #api: BookingApi;
  readonly #eventId: string;
  #seatIds: string[];
  #reading: Promise<void> | null = null;

  constructor(api: BookingApi, venue: SeatsOnSale) {
    this.#api = api;
    this.#eventId = venue.event.eventId;
    this.#seatIds = [...venue.seatIds];
  }

  /** Returns up to `count` seats. */
  take(count: number): readonly string[] {
    return this.#seatIds.splice(-count).toSorted();
  }

  putBack(seatIds: readonly string[]): void {
    this.#seatIds.push(...seatIds);
  }

  /** Finds seats that have become free again. */
  refresh(): Promise<void> {
    return (this.#reading ??= this.#read().finally(() => (this.#reading = null)));
  }

  async #read(): Promise<void> {
    const { status, body } = await this.#api.seats(this.#eventId);
    if (status !== 200) return;
    const rows = body['rows'] as readonly ListedRow[];
    this.isSoldOut = rows.every(({ states }) => !/[.h]/.test(states));
    this.#seatIds = seatIdsIn(this.#eventId, rows, '.');
  }
}
