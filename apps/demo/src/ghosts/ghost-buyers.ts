/**
 * Simulated people who buy tickets in the demo, with real baskets and orders through the HTTP API. They need a few
 * seconds to decide, some leave without buying, some cards are declined, and some buyers cancel. Once `TARGET_SHARE` of
 * the seats is sold, they return a ticket for each order, so that the hall keeps changing and visitors always find
 * seats.
 */
import { setMaxListeners } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type Random, systemRandom, systemSleep } from '@seatlog/runtime';
import type { Basket, GhostBuyers as Settings, GhostCrowd, Place } from '@seatlog/view-contracts';
import {
  BookingApi,
  chooseSeats,
  type ListedRow,
  type QueueVisit,
  type ReservationRequest,
  takePlace,
  waitForTurn,
} from '@seatlog/shop-client';

const TARGET_SHARE = 0.5;
const DECLINED_CARDS = 0.05;
const MAX_DECISION_MS = 10_000;
/** In a rush, people decide faster. Otherwise, most of the hall would be in baskets. */
const AVERAGE_VISITORS = 150;
/** Maximum number of buyers who are deciding or paying at the same time. */
const MAX_VISITORS = 400;
/** Maximum number of tickets that are kept to be returned later. */
const MAX_TICKETS = 10_000;
/** At least twice the default threshold of the waiting room, because the crowd can arrive across two of its windows. */
const CROWD_SIZE = 1000;
const QUEUE_OPENING_MS = 500;
const ARRIVAL_INTERVAL_MS = 100;
const SEAT_LIST_INTERVAL_MS = 1000;
const CONNECTIONS = 64;
const MAX_ATTEMPTS = 10;
const RETRY_DELAY_MS = 1000;

export interface GhostBuyersOptions {
  readonly bookingApiUrl: string;
  readonly eventId: string;
  /** Keeps the tickets for the next run, which could not return them otherwise. */
  readonly ticketFile: string;
  readonly random?: Random;
}

export class GhostBuyers {
  #settings = { perMinute: 120, pairs: 0.6, abandon: 0.1, cancel: 0.05 };
  readonly #options: GhostBuyersOptions;
  readonly #random: Random;
  readonly #api: BookingApi;
  readonly #stopping = new AbortController();
  /** Status tokens of the orders, oldest first. */
  readonly #tickets: string[];
  readonly #runId = Date.now().toString(36);
  #rows: readonly ListedRow[] = [];
  #visitors = 0;
  #orders = 0;
  #crowd: 'absent' | 'arriving' | 'arrived' = 'absent';

  constructor(options: GhostBuyersOptions) {
    this.#options = options;
    this.#random = options.random ?? systemRandom;
    this.#api = new BookingApi(options.bookingApiUrl, CONNECTIONS);
    this.#tickets = readTickets(options.ticketFile);
    setMaxListeners(0, this.#stopping.signal);
    void this.#admitVisitors();
    void this.#watchSeats();
  }

  get settings(): Settings {
    return this.#settings;
  }

  /** Omitted shares keep their values. */
  configure({ perMinute, ...shares }: Settings): void {
    const { pairs = this.#settings.pairs, abandon = this.#settings.abandon, cancel = this.#settings.cancel } = shares;
    this.#settings = { perMinute, pairs, abandon, cancel };
  }

  /** Sends enough buyers at once to open the waiting room, unless the previous crowd is still there. */
  sendCrowd(): GhostCrowd {
    if (this.#crowd === 'absent') void this.#runCrowd();
    return { eventId: this.#options.eventId, hasArrived: this.#crowd === 'arrived' };
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    writeFileSync(this.#options.ticketFile, JSON.stringify(this.#tickets), { mode: 0o600 });
    await this.#api.destroy();
  }

  async #admitVisitors(): Promise<void> {
    let due = 0;
    let last = performance.now();
    while (await this.#pause(ARRIVAL_INTERVAL_MS)) {
      const now = performance.now();
      due = Math.min(due + (this.#settings.perMinute * (now - last)) / 60_000, MAX_VISITORS - this.#visitors);
      last = now;
      for (; due >= 1; due -= 1) void this.#visit();
    }
  }

  async #watchSeats(): Promise<void> {
    do {
      if (this.#settings.perMinute === 0) continue;
      const response = await this.#api.seats(this.#options.eventId);
      if (response.status === 200) this.#rows = response.body['rows'] as readonly ListedRow[];
    } while (await this.#pause(SEAT_LIST_INTERVAL_MS));
  }

  async #visit(): Promise<void> {
    this.#visitors += 1;
    const visit = await this.#arrive();
    await this.#queueAndShop(visit, await takePlace(visit));
    this.#visitors -= 1;
  }

  /** The buyers ask for a place twice, because the first ones arrive before the queue opens. */
  async #runCrowd(): Promise<void> {
    this.#crowd = 'arriving';
    const visits = await Promise.all(Array.from({ length: CROWD_SIZE }, () => this.#arrive()));
    await Promise.all(visits.map(takePlace));
    await this.#pause(QUEUE_OPENING_MS);
    const places = await Promise.all(visits.map(takePlace));
    this.#crowd = 'arrived';
    await Promise.all(visits.map((visit, index) => this.#queueAndShop(visit, places[index] ?? null)));
    this.#crowd = 'absent';
  }

  async #arrive(): Promise<QueueVisit> {
    const { body } = await this.#api.createSession();
    const { eventId } = this.#options;
    return { api: this.#api, eventId, session: String(body['session']), pause: (ms) => this.#pause(ms) };
  }

  async #queueAndShop(visit: QueueVisit, first: Place | null): Promise<void> {
    const place = await waitForTurn(visit, first);
    if (place === null) return;
    if (place.state !== 'waiting') await this.#shop(visit);
    if (place.state !== 'not-needed') await this.#api.place('DELETE', visit.session, visit.eventId);
  }

  async #shop({ session, eventId }: QueueVisit): Promise<void> {
    const seats = chooseSeats(this.#rows, this.#isChosen(this.#settings.pairs) ? 2 : 1, this.#random) ?? [];
    const basket = await this.#api.putBasket(
      session,
      eventId,
      seats.map((seat) => `${eventId}:${seat}`),
    );
    const hasDecided = basket.status === 200 && (await this.#pause(this.#decisionMs()));
    const { perMinute, abandon } = this.#settings;
    const isBuying = hasDecided && perMinute > 0 && !this.#isChosen(abandon);
    if (!isBuying || !(await this.#buy(session, basket.body as unknown as Basket))) {
      await this.#api.putBasket(session, eventId, []);
    }
  }

  /** Returns false if the seats are still in the basket. */
  async #buy(session: string, { seats, token }: Basket): Promise<boolean> {
    if (seats.length === 0) return false;
    const order = {
      session,
      eventId: this.#options.eventId,
      seatIds: seats.map(({ seatId }) => seatId),
      basketToken: token,
    };
    const ticket =
      (this.#isChosen(DECLINED_CARDS) ? await this.#pay({ ...order, card: 'declined' }) : null) ??
      (await this.#pay({ ...order, card: 'good' }));
    if (ticket === null) return false;
    this.#tickets.push(ticket);
    if (this.#tickets.length > MAX_TICKETS) this.#tickets.shift();
    if (this.#isChosen(this.#settings.cancel) || this.#soldShare() > TARGET_SHARE) await this.#returnTicket();
    return true;
  }

  /** Returns the status token of the order, or null if the visitor bought nothing. */
  async #pay(order: Omit<ReservationRequest, 'userId' | 'idempotencyKey'>): Promise<string | null> {
    this.#orders += 1;
    const userId = `ghost-${this.#runId}-${this.#orders}`;
    const request = { ...order, userId, idempotencyKey: userId };
    for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt += 1) {
      const { status, body } = await this.#api.reserve(request);
      if (status === 202) return String(body['token']);
      const isFinal = status !== null && status < 500 && body['code'] !== 'IDEMPOTENCY_IN_FLIGHT';
      if (isFinal || !(await this.#pause(RETRY_DELAY_MS))) return null;
    }
    return null;
  }

  #decisionMs(): number {
    const averageInRush = (AVERAGE_VISITORS * 60_000) / Math.max(1, this.#settings.perMinute);
    return this.#random.fraction() * Math.min(MAX_DECISION_MS, 2 * averageInRush);
  }

  async #returnTicket(): Promise<void> {
    const [ticket] = this.#tickets.splice(Math.floor(this.#random.fraction() * this.#tickets.length), 1);
    if (ticket !== undefined) await this.#api.cancel(ticket);
  }

  #soldShare(): number {
    const states = this.#rows.map((row) => row.states).join('');
    return states.replaceAll(/[^s]/g, '').length / states.length;
  }

  #isChosen(share: number): boolean {
    return this.#random.fraction() < share;
  }

  /** Returns false if the buyers must stop. */
  async #pause(ms: number): Promise<boolean> {
    const { signal } = this.#stopping;
    await systemSleep(ms, signal).catch(() => undefined);
    return !signal.aborted;
  }
}

function readTickets(file: string): string[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as string[]) : [];
}
