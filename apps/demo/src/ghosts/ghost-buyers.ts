/**
 * Simulated people who buy tickets in the demo, with real baskets and orders through the HTTP API. They need a few
 * seconds to decide, some leave without buying, some cards are declined, and some buyers cancel. Once `TARGET_SHARE` of
 * the seats is sold, they return a ticket for each order, so that the hall keeps changing and visitors always find
 * seats.
 */
import { addAbortListener, setMaxListeners } from 'node:events';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { demoEvent } from '@seatlog/provisioning';
import { type Random, systemRandom, systemSleep } from '@seatlog/runtime';
import type { GhostBuyers as Settings, GhostCrowd } from '@seatlog/contracts';
import { BookingApi, Buyer, Fan, SeatMap, Site, type SiteOptions, Visit, wishOf } from '@seatlog/shop-client';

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
const CROWD_ARRIVAL_MS = 2000;
/** After this time, the fans of a crowd who still wait go home. */
const MAX_CROWD_MS = 300_000;
/** Orders are never deleted, and a demo that is left running would add 150,000 a day. So the buyers stop after this time. */
const SHOPPING_MS = 60 * 60_000;
const ARRIVAL_INTERVAL_MS = 100;
const MAX_ARRIVAL_INTERVAL_MS = 500;
const CONNECTIONS = 64;
const PATIENCE_MS = 10_000;

export interface GhostBuyersOptions extends Omit<SiteOptions, 'url'> {
  readonly bookingApiUrl: string;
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
  #configuredAt = performance.now();
  #crowd: 'absent' | 'arriving' | 'arrived' = 'absent';

  constructor(options: GhostBuyersOptions) {
    this.#options = options;
    this.#random = options.random ?? systemRandom;
    this.#api = new BookingApi(options.bookingApiUrl, CONNECTIONS, { operatorSecret: options.operatorSecret });
    this.#hall = this.#hallOf(options.eventId);
    setMaxListeners(0, this.#stopping.signal);
    void this.#admitVisitors();
  }

  /** Those of the demo and of Compose. They visit the demo's event first, and keep their tickets with its data. */
  static ofDemo(dataDirectory: string, shop: Omit<GhostBuyersOptions, 'eventId' | 'ticketFile'>): GhostBuyers {
    const ticketFile = join(dataDirectory, 'ghost-tickets.json');
    return new GhostBuyers({ ...shop, eventId: demoEvent.eventId, ticketFile });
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

  /** The rate applies for an hour. Omitted shares keep their values. */
  configure({ perMinute, ...shares }: Settings): void {
    const { pairs = this.#settings.pairs, abandon = this.#settings.abandon, cancel = this.#settings.cancel } = shares;
    this.#settings = { perMinute, pairs, abandon, cancel };
    this.#configuredAt = performance.now();
  }

  /** Sends enough buyers at once to open the waiting room, unless the previous crowd is still there. */
  sendCrowd(): GhostCrowd {
    if (this.#crowd === 'absent') void this.#runCrowd();
    return { eventId: this.eventId, hasArrived: this.#crowd === 'arrived' };
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    for (const { ticketFile, tickets } of this.#halls.values()) {
      try {
        writeFileSync(`${ticketFile}.written`, JSON.stringify(tickets), { mode: 0o600 });
        renameSync(`${ticketFile}.written`, ticketFile);
      } catch {
        // The demo must stop in order on a full disk too. The ghosts then keep these seats.
      }
    }
    await this.#api.destroy();
  }

  #hallOf(eventId: string): Hall {
    const { ticketFile: firstFile, eventId: firstId } = this.#options;
    const ticketFile = eventId === firstId ? firstFile : firstFile.replace(/(\.json)?$/, `-${eventId}.json`);
    return this.#halls.getOrInsertComputed(eventId, () => ({
      eventId,
      seatMap: new SeatMap(this.#api, eventId, this.#random),
      tickets: readTickets(ticketFile),
      ticketFile,
    }));
  }

  async #admitVisitors(): Promise<void> {
    let due = 0;
    let last = performance.now();
    const gapMs = (): number => Math.min(60_000 / this.#settings.perMinute, MAX_ARRIVAL_INTERVAL_MS);
    while (await this.#pause(Math.max(gapMs(), ARRIVAL_INTERVAL_MS))) {
      const now = performance.now();
      if (now - this.#configuredAt >= SHOPPING_MS) this.configure({ perMinute: 0 });
      due = Math.min(due + (this.#settings.perMinute * (now - last)) / 60_000, MAX_VISITORS - this.#visitors);
      last = now;
      for (; due >= 1; due -= 1) void this.#visit();
    }
  }

  async #visit(): Promise<void> {
    this.#visitors += 1;
    const buyer = new Buyer(this.#api, null, { patienceMs: PATIENCE_MS, pause: (ms) => this.#pause(ms) });
    await this.#shop(new Visit({ ...this.#nextVisitor(), buyer }));
    this.#visitors -= 1;
  }

  /**
   * The fans of a rehearsal. The crowd has arrived when each of them has asked for a place or has given up. Their seat
   * maps can take much longer, and the queue could be gone by then.
   */
  async #runCrowd(): Promise<void> {
    const { bookingApiUrl: url, mapUrl, operatorSecret } = this.#options;
    const browser = {
      site: new Site({ url, mapUrl, operatorSecret }),
      api: this.#api,
      random: this.#random,
      patienceMs: PATIENCE_MS,
    };
    const pause = async (ms: number): Promise<boolean> => (await this.#pause(ms)) && performance.now() < leavesAt;
    const leavesAt = performance.now() + MAX_CROWD_MS;
    this.#crowd = 'arriving';
    const visits = Array.from({ length: CROWD_SIZE }, (_, index) => {
      const place = Promise.withResolvers<void>();
      const onTime = (name: string): void => (name === 'place' ? place.resolve() : undefined);
      const fan = new Fan({ ...this.#nextVisitor(), ...browser, pause, onTime });
      const end = this.#pause((index * CROWD_ARRIVAL_MS) / CROWD_SIZE).then(() => this.#shop(fan));
      return { fan, end, arrival: Promise.race([place.promise, end]) };
    });
    using _stop = addAbortListener(this.#stopping.signal, () => visits.forEach(({ fan }) => fan.close()));
    await Promise.all(visits.map(({ arrival }) => arrival));
    this.#crowd = 'arrived';
    await Promise.all(visits.map(({ end }) => end));
    this.#crowd = 'absent';
  }

  #nextVisitor() {
    const { perMinute, pairs, abandon } = this.#settings;
    const thinkMs = Math.min(MEAN_DECISION_MS, (AVERAGE_VISITORS * 60_000) / Math.max(1, perMinute));
    const habits = { pairs, best: BEST_AVAILABLE, leaving: abandon, declined: DECLINED_CARDS, thinkMs };
    this.#arrivals += 1;
    return {
      eventId: this.eventId,
      userId: `ghost-${this.#runId}-${this.#arrivals}`,
      wish: wishOf(habits, this.#random),
      seatMap: this.#hall.seatMap,
      isCalledOff: () => this.#settings.perMinute === 0,
    };
  }

  async #shop(visit: Visit): Promise<void> {
    const end = await visit.run();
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
