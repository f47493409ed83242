/**
 * Finds the free seats that the shop has refused. It replays the requests of all buyers through `SeatClaims` at the end,
 * because the response to a rival can arrive after the refusal. Unlike a driver's service, the shop has a seat list,
 * which shows the seats that are blocked or that people outside the test have. Pure.
 */
import type { ApiRequest, ApiResponse, ListedRow, NoResponse } from '@seatlog/shop-client';
import { SeatClaims } from './seat-claims.ts';

const SEAT_ROUTE = /^\/events\/[^/]+\/(reservations|basket|basket\/best)$/;
/** The start of a request is computed from its duration, and can therefore be a little late. */
const START_ERROR_MS = 100;
/** A hold can be too short for the seat list to show it. So this share of the requests may be refused without a rival. */
const TOLERATED_SHARE = 0.01;

/** A request for seats, with its response. */
interface Exchange {
  /** An order from a basket belongs to the buyer. Other orders of one buyer compete with each other. */
  readonly buyer: string;
  readonly key: string;
  readonly isOrder: boolean;
  readonly seats: readonly string[];
  readonly refused: readonly string[];
  readonly sentAt: number;
  readonly endedAt: number;
}

type Times = Map<string, number>;

const idsOf = (seats: unknown): string[] =>
  Array.isArray(seats) ? seats.map((seat: string | { seatId: string }) => String(Object(seat).seatId ?? seat)) : [];

export class RefusalCheck {
  readonly #exchanges: Exchange[] = [];
  /** When the seat list first showed a seat as held and as sold. It shows a blocked seat as held. */
  readonly #listedAt: Readonly<Record<'held' | 'sold', Times>> = { held: new Map(), sold: new Map() };
  /** The latest states, by the row's first seat. */
  readonly #rows = new Map<string, string>();
  /** The seats that were free in one list and taken in a later one. */
  readonly #changed = new Set<string>();
  /** The seats that the latest list shows as held. */
  readonly #held = new Set<string>();
  #hasBestSeats = false;

  /** Call it for each response of a buyer. Returns the seats that it refuses. */
  observe(userId: string, request: ApiRequest, response: ApiResponse | NoResponse, now: number): readonly string[] {
    const route = request.body === undefined ? undefined : SEAT_ROUTE.exec(request.path)?.[1];
    if (route === undefined) return [];
    const sent = JSON.parse(request.body ?? '') as { readonly seats?: string[]; readonly basketToken?: string };
    const { body } = response;
    const seats = sent.seats ?? idsOf(body['seats']);
    const refused = body['code'] === 'SEAT_TAKEN' ? idsOf(body['seats'] ?? seats) : idsOf(body['refused']);
    const isOrder = route === 'reservations';
    const key = request.headers?.['idempotency-key'] ?? `basket ${this.#exchanges.length}`;
    const buyer = isOrder && sent.basketToken === undefined ? key : userId;
    const tookMs = (response.status === null ? undefined : response.tookMs) ?? Infinity;
    this.#hasBestSeats ||= route === 'basket/best';
    this.#exchanges.push({ buyer, key, isOrder, seats, refused, sentAt: now - tookMs - START_ERROR_MS, endedAt: now });
    return refused;
  }

  listed(eventId: string, rows: readonly ListedRow[], now: number): void {
    for (const { section, row, from, states } of rows) {
      const prefix = `${eventId}:${section}-${row}-`;
      const before = this.#rows.get(prefix + from);
      if (before === states) continue;
      this.#rows.set(prefix + from, states);
      for (const [index, state] of Array.from(states).entries()) {
        if (state === (before?.[index] ?? '.')) continue;
        const seat = prefix + (from + index);
        if (state === 'h') this.#held.add(seat);
        else this.#held.delete(seat);
        if (state !== '.') this.#listedAt[state === 'h' ? 'held' : 'sold'].getOrInsert(seat, now);
        if (before?.[index] === '.') this.#changed.add(seat);
      }
    }
  }

  /** Returns one seat for each wrong refusal. Returns none if so few could also happen in a sound shop. */
  freeSeatsRefused(): string[] {
    const isOfOthers = this.#seatsOfOthers();
    // A seat can be blocked while a buyer of the test holds it. It then stays held after the buyer has let it go.
    const isTaken = (seat: string): boolean => isOfOthers(seat) || this.#held.has(seat);
    const wrong = this.#unexplained().flatMap((seats) => (seats.some(isTaken) ? [] : seats.slice(0, 1)));
    // People who buy during the test also hold seats briefly. So does the shop while it picks the best seats.
    const unseenHolds = [...this.#changed].filter(isOfOthers).length + Number(this.#hasBestSeats);
    return wrong.length > unseenHolds + TOLERATED_SHARE * this.#exchanges.length ? wrong : [];
  }

  /** Returns the seats of each refusal that no other buyer of the test explains. */
  #unexplained(): (readonly string[])[] {
    const claims = new SeatClaims<string>();
    const steps = this.#exchanges.flatMap((exchange) => [
      { at: exchange.sentAt, exchange, hasEnded: false },
      { at: exchange.endedAt, exchange, hasEnded: true },
    ]);
    const unexplained: (readonly string[])[] = [];
    for (const { exchange, hasEnded } of steps.sort((a, b) => a.at - b.at)) {
      const { buyer, key, seats, refused } = exchange;
      if (!hasEnded) for (const seat of seats) claims.asked({ buyer, key, seat });
      // The same key can only return if its order has no final response yet.
      else if (refused.length === 0) for (const seat of seats) claims.failed({ buyer, key, seat });
      else if (refused.map((seat) => claims.refused({ buyer, key, seat })).every((meaning) => meaning === 'free'))
        unexplained.push(refused);
    }
    return unexplained;
  }

  /** A seat belongs to others if the list showed it as taken before a buyer of the test can have taken it. */
  #seatsOfOthers(): (seat: string) => boolean {
    const ownAt: Record<'held' | 'sold', Times> = { held: new Map(), sold: new Map() };
    for (const { seats, refused, isOrder, sentAt } of this.#exchanges) {
      const got = seats.filter((seat) => (isOrder ? refused.length === 0 : !refused.includes(seat)));
      for (const times of isOrder ? [ownAt.held, ownAt.sold] : [ownAt.held])
        for (const seat of got) times.set(seat, Math.min(sentAt, times.get(seat) ?? Infinity));
    }
    return (seat) =>
      (['held', 'sold'] as const).some(
        (state) => (this.#listedAt[state].get(seat) ?? Infinity) < (ownAt[state].get(seat) ?? Infinity),
      );
  }
}
