/**
 * Simulated people who buy tickets in the demo, with real baskets and orders through the HTTP API. They need a few
 * seconds to decide, some leave without buying, some cards are declined, and some buyers cancel. Once `TARGET_SHARE` of
 * the seats is sold, they return a ticket for each order, so that the hall keeps changing and visitors always find
 * seats.
 */
import { addAbortListener, setMaxListeners } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type Random, systemRandom, systemSleep } from '@seatlog/runtime';
import type { GhostBuyers as Settings, GhostCrowd, Place } from '@seatlog/contracts';
import { BookingApi, Buyer, SeatMap, Visit, wishOf } from '@seatlog/shop-client';

const TARGET_SHARE = 0.5;
const DECLINED_CARDS = 0.05;
const BEST_AVAILABLE = 0.2;
const MEAN_DECISION_MS = 5000;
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
const MAX_ARRIVAL_INTERVAL_MS = 500;
const CONNECTIONS = 64;
const PATIENCE_MS = 10_000;

export interface GhostBuyersOptions {
  readonly bookingApiUrl: string;
  /** Lifts the limits per address, in a shop that does not trust the header with their addresses. */
  readonly operatorSecret?: string;
  /** The event that they visit first. */
  readonly eventId: string;
  /** Keeps the tickets for the next run, which could not return them otherwise. Other events get files beside it. */
  readonly ticketFile: string;
  readonly random?: Random;
}

interface Hall {
  readonly eventId: string;
  readonly seatMap: SeatMap;
  /** Status tokens of the orders, oldest first. */
  readonly tickets: string[];
  readonly ticketFile: string;
}

export class GhostBuyers {
  #settings = { perMinute: 120, pairs: 0.6, abandon: 0.1, cancel: 0.05 };
  readonly #options: GhostBuyersOptions;
  readonly #random: Random;
  readonly #api: BookingApi;
  readonly #stopping = new AbortController();
  readonly #halls = new Map<string, Hall>();
  readonly #runId = Date.now().toString(36);
  #hall: Hall;
  #visitors = 0;
  #arrivals = 0;
  #crowd: 'absent' | 'arriving' | 'arrived' = 'absent';

  constructor(options: GhostBuyersOptions) {
    this.#options = options;
    this.#random = options.random ?? systemRandom;
    this.#api = new BookingApi(options.bookingApiUrl, CONNECTIONS, { operatorSecret: options.operatorSecret });
    this.#hall = this.#hallOf(options.eventId);
    setMaxListeners(0, this.#stopping.signal);
    void this.#admitVisitors();
  }

  get settings(): Settings {
    return this.#settings;
  }

  get eventId(): string {
    return this.#hall.eventId;
  }

  /** Sends all later buyers to an event. Returns false, and changes nothing, unless the shop calls it a test event. */
  async moveTo(eventId: string): Promise<boolean> {
    const events: unknown = (await this.#api.events()).body;
    const isTest = (event: { readonly eventId: string; readonly test?: boolean }) =>
      event.eventId === eventId && event.test;
    if (!Array.isArray(events) || !events.some(isTest)) return false;
    this.#hall = this.#hallOf(eventId);
    return true;
  }

  /** Omitted shares keep their values. */
  configure({ perMinute, ...shares }: Settings): void {
    const { pairs = this.#settings.pairs, abandon = this.#settings.abandon, cancel = this.#settings.cancel } = shares;
    this.#settings = { perMinute, pairs, abandon, cancel };
  }

  /** Sends enough buyers at once to open the waiting room, unless the previous crowd is still there. */
  sendCrowd(): GhostCrowd {
    if (this.#crowd === 'absent') void this.#runCrowd();
    return { eventId: this.eventId, hasArrived: this.#crowd === 'arrived' };
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { ticketFile, tickets } of this.#halls.values())
      writeFileSync(ticketFile, JSON.stringify(tickets), { mode: 0o600 });
    await this.#api.destroy();
  }

  #hallOf(eventId: string): Hall {
    const { ticketFile: firstFile, eventId: firstId } = this.#options;
    const ticketFile = eventId === firstId ? firstFile : firstFile.replace(/(\.json)?$/, `-${eventId}.json`);
    const hall = this.#halls.get(eventId) ?? {
      eventId,
      seatMap: new SeatMap(this.#api, eventId, this.#random),
      tickets: readTickets(ticketFile),
      ticketFile,
    };
    this.#halls.set(eventId, hall);
    return hall;
  }

  async #admitVisitors(): Promise<void> {
    let due = 0;
    let last = performance.now();
    const gapMs = (): number => Math.min(60_000 / this.#settings.perMinute, MAX_ARRIVAL_INTERVAL_MS);
    while (await this.#pause(Math.max(gapMs(), ARRIVAL_INTERVAL_MS))) {
      const now = performance.now();
      due = Math.min(due + (this.#settings.perMinute * (now - last)) / 60_000, MAX_VISITORS - this.#visitors);
      last = now;
      for (; due >= 1; due -= 1) void this.#visit();
    }
  }

  async #visit(): Promise<void> {
    this.#visitors += 1;
    await this.#shop(this.#arrive(), null);
    this.#visitors -= 1;
  }

  /**
   * Each buyer has a connection of their own, as in a real crowd. They ask for a place twice, because the first ones
   * arrive before the queue opens.
   */
  async #runCrowd(): Promise<void> {
    this.#crowd = 'arriving';
    const clients = Array.from({ length: CROWD_SIZE }, () => this.#api.forBuyer(PATIENCE_MS));
    const leave = (): void => clients.forEach((api) => void api.destroy());
    using _stop = addAbortListener(this.#stopping.signal, leave);
    const visits = clients.map((api) => this.#arrive(api));
    await Promise.all(visits.map((visit) => visit.enter()));
    await this.#pause(QUEUE_OPENING_MS);
    const places = await Promise.all(visits.map((visit) => visit.enter()));
    this.#crowd = 'arrived';
    await Promise.all(visits.map((visit, index) => this.#shop(visit, places[index] ?? null)));
    leave();
    this.#crowd = 'absent';
  }

  #arrive(api = this.#api): Visit {
    const { perMinute, pairs, abandon } = this.#settings;
    const thinkMs = Math.min(MEAN_DECISION_MS, (AVERAGE_VISITORS * 60_000) / Math.max(1, perMinute));
    const habits = { pairs, best: BEST_AVAILABLE, leaving: abandon, declined: DECLINED_CARDS, thinkMs };
    this.#arrivals += 1;
    return new Visit({
      buyer: new Buyer(api, null, { patienceMs: PATIENCE_MS, pause: (ms) => this.#pause(ms) }),
      eventId: this.eventId,
      userId: `ghost-${this.#runId}-${this.#arrivals}`,
      wish: wishOf(habits, this.#random),
      seatMap: this.#hall.seatMap,
      isCalledOff: () => this.#settings.perMinute === 0,
    });
  }

  async #shop(visit: Visit, place: Place | null): Promise<void> {
    const end = await visit.run(place);
    if (end.type !== 'bought') return;
    const { tickets, seatMap } = this.#hallOf(end.order.request.eventId);
    tickets.push(end.order.token);
    if (tickets.length > MAX_TICKETS) tickets.shift();
    if (this.#random.fraction() >= this.#settings.cancel && soldShare(seatMap) <= TARGET_SHARE) return;
    const [ticket] = tickets.splice(Math.floor(this.#random.fraction() * tickets.length), 1);
    if (ticket !== undefined) await this.#api.cancel(ticket);
  }

  /** Returns false if the buyers must stop. */
  async #pause(ms: number): Promise<boolean> {
    const { signal } = this.#stopping;
    await systemSleep(ms, signal).catch(() => undefined);
    return !signal.aborted;
  }
}

function soldShare({ rows }: SeatMap): number {
  const states = rows.map((row) => row.states).join('');
  return states.replaceAll(/[^s]/g, '').length / states.length;
}

function readTickets(file: string): string[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as string[]) : [];
}
