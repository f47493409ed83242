/**
 * A visit in a browser, from the link of an event to the tickets. A fan requests the pages, their files and the live
 * seat map as Chromium does, which tests/browser/simulated-fan.test.ts checks. It leaves out what the demo's pages
 * request from the console.
 */
import type { Journal } from '@seatlog/audit';
import {
  type Basket,
  type Extension,
  type Place,
  type ReservationStatus,
  type ShopSettings,
  shopSettingsSchema,
} from '@seatlog/contracts';
import { mayShop } from '@seatlog/contracts/queue-progress';
import type { BookingApi } from './booking-api.ts';
import { Browser, type BrowserOptions, type FanStep, type ResponseListener, RETRY_FACTOR } from './browser.ts';
import { Buyer, type Order } from './buyer.ts';
import type { ApiResponse, NoResponse } from './http-client.ts';
import type { Destination } from './own-connections.ts';
import type { SeatMap } from './seat-map.ts';
import { failed, Visit, type VisitEnd, type VisitOptions } from './visit.ts';
import { waitForTurn } from './wait-for-turn.ts';

const FRONT_PAGE = '/';
const COMPRESSED = { 'accept-encoding': 'gzip, br' };
const NAVIGATION = { ...COMPRESSED, accept: 'text/html', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' };
/** Marks the waiting page. Fans read it only as the front page, because thousands of copies would slow the garbage collector. */
const WAITING_HEADER = 'x-seatlog-page';
/** The share of the time to think that a fan spends on the seat map. The rest is for the payment form. */
const CHOOSING_SHARE = 0.25;
/** A fan who is still thinking or paying extends the hold after this share of it. */
const EXTENDING_SHARE = 0.75;
/** After this many choices of seats that others have just taken, a fan lets the shop choose. */
const MAX_CHOICES = 2;
/** Ends the visit if the shop and the waiting page keep sending a fan to each other. */
const MAX_NAVIGATIONS = 8;
/** A page that comes again is loaded later each time. */
const RELOAD_MS = 1000;
/** For a confirmed order whose tickets the shop could not read. */
const TICKETS_POLL_MS = 2000;
const POLL_JITTER = 0.2;
/** While the shop's page waits for the sale, it asks whether a queue has opened. */
const MIN_CHECK_MS = 2000;

export type FanState = 'waiting' | 'shopping' | 'bought' | 'gone';

/** From the click to the place or the seat map, from the place to the turn, and from *Pay* to the tickets. */
export type FanWait = 'firstScreen' | 'turn' | 'payToTicket';

export interface FanObserver {
  readonly onResponse?: ResponseListener;
  /** The time of a step includes its retries. */
  readonly onTime?: (name: FanStep | FanWait, ms: number) => void;
  /** A fan begins as `waiting`. */
  readonly onState?: (state: FanState) => void;
  /** The seats stay held, because the fan only closes the page. */
  readonly onAbandoned?: (basket: Basket) => void;
}

export interface FanOptions extends BrowserOptions, FanObserver, Omit<VisitOptions, 'buyer'> {
  readonly api: BookingApi;
  /** Fans choose from this shared copy, because parsing each fan's stream would cost more CPU time than sending it. */
  readonly seatMap: SeatMap;
  readonly journal?: Pick<Journal, 'write'>;
  /** Milliseconds since the epoch. A page reads it from the seating plan, which a fan does not parse. */
  readonly saleStartsAt?: number | undefined;
  /** Whether the fan finds the event in the list of a shop with several, instead of following a link to it. */
  readonly startsAtFrontPage?: boolean;
}

interface Hold {
  readonly token: string;
  /** By `performance.now()`. */
  readonly extendAt: number;
}

function toHold(token: string, { heldUntil, now, extensionsLeft }: Extension): Hold | null {
  return extensionsLeft === 0 ? null : { token, extendAt: performance.now() + EXTENDING_SHARE * (heldUntil - now) };
}

export class Fan extends Visit {
  readonly #options: FanOptions;
  readonly #browser: Browser;
  readonly #api: BookingApi;
  /** Null once the fan has seen a screen. */
  #clickedAt: number | null = performance.now();
  #paidAt = 0;
  /** Null unless the fan has a hold that it will extend. */
  #hold: Hold | null = null;
  #hasFiles = false;
  #isOnSeatMap = false;
  /** The ETag of the seating plan in the browser's cache. */
  #planTag: string | undefined;

  constructor(options: FanOptions) {
    const { userId, patienceMs, journal = null } = options;
    const browser = new Browser(options, options.onResponse);
    const buyer = new Buyer(options.api.through(browser), journal, {
      pause: (ms) => this.#pauseHolding(ms),
      patienceMs: RETRY_FACTOR * patienceMs,
      retriesProxyErrors: true,
      retryDelayMs: (response) => browser.retryDelayMs(response),
    });
    super({ ...options, buyer, email: `${userId}@example.invalid` });
    this.#options = options;
    this.#browser = browser;
    this.#api = buyer.api;
  }

  /** Closes the browser. */
  close(): void {
    void this.#browser.destroy();
  }

  protected override async reachSeats(): Promise<VisitEnd | null> {
    if (this.#isOnSeatMap) return null;
    const { eventId, site, startsAtFrontPage } = this.#options;
    const hall = `/hall/${eventId}`;
    const firstPath = startsAtFrontPage ? FRONT_PAGE : hall;
    let path = this.#hasFiles ? `${hall}/queue` : firstPath;
    let wasWaitingPage = false;
    for (let navigation = 0; navigation < MAX_NAVIGATIONS; navigation += 1) {
      this.#browser.closeMap();
      const request = {
        method: 'GET',
        path,
        headers: NAVIGATION,
        ...(path !== FRONT_PAGE && { discardsWithHeader: WAITING_HEADER }),
      } as const;
      const page = await this.#step('page', () => this.#browser.send(request));
      if (page.status !== 200) return failed('the page did not load');
      this.session = this.#browser.session;
      const isWaitingPage = path === `${hall}/queue` || page.raw?.headers[WAITING_HEADER] === 'waiting';
      // During a crowd, the front page is the waiting page. Only an event without a queue needs another document.
      if (isWaitingPage && path === FRONT_PAGE && !(page.raw && site.queuesIn(page.raw).has(eventId))) {
        path = hall;
        continue;
      }
      const next = await (isWaitingPage ? this.#queue() : this.#openShop(path, page, wasWaitingPage));
      if (next !== 'navigate') return next;
      if (isWaitingPage && wasWaitingPage) await this.#options.pause(navigation * RELOAD_MS);
      wasWaitingPage = isWaitingPage;
      path = isWaitingPage ? hall : `${hall}/queue`;
    }
    return failed('the shop and the waiting page kept leading to each other');
  }

  protected override async fillBasket(): Promise<ApiResponse | NoResponse | null> {
    const { wish, pause } = this.#options;
    await pause(CHOOSING_SHARE * wish.thinkMs);
    const holdBest = async (count: number): Promise<ApiResponse | NoResponse | null> => {
      const best = await this.#step('basket', () => this.#api.holdBest('', this.#options.eventId, count));
      return best.body['code'] === 'NO_SEATS_AVAILABLE' ? null : best;
    };
    const own = wish.choice === 'best' ? null : await this.#chooseSeats();
    // The best seats leave out some places, such as standing room. The shared map can be too old to show the last seat.
    const response = own ?? (await holdBest(wish.count)) ?? (await this.#chooseSeats()) ?? (await holdBest(1));
    this.#isOnSeatMap = response?.body['code'] !== 'PLACE_REQUIRED';
    return response;
  }

  protected override think(basket: Basket): Promise<boolean> {
    const { wish } = this.#options;
    this.#hold = wish.leaves ? null : toHold(basket.token, basket);
    return this.#pauseHolding((1 - CHOOSING_SHARE) * wish.thinkMs);
  }

  protected override async pay(basket: Basket): Promise<VisitEnd | 'again'> {
    this.#paidAt = performance.now();
    const end = await this.#step('order', () => super.pay(basket));
    this.#hold = null;
    return end;
  }

  /** Pauses, and meanwhile extends the hold whenever it is about to end. The page does so for a buyer who types or pays. */
  async #pauseHolding(ms: number): Promise<boolean> {
    const { eventId, pause } = this.#options;
    const { step } = this.#browser;
    let remainingMs = ms;
    while (this.#hold !== null) {
      const { token, extendAt } = this.#hold;
      const safeMs = Math.max(0, extendAt - performance.now());
      if (remainingMs <= safeMs) break;
      if (!(await pause(safeMs))) return false;
      remainingMs -= safeMs;
      const { status, body } = await this.#step('basket', () => this.#api.extendHold('', eventId, token));
      this.#browser.step = step;
      // A refused extension is tried again in the next pause, because the seats may be in an attempt at the moment.
      if (status !== 200) break;
      this.#hold = toHold(token, body as Extension);
    }
    return pause(remainingMs);
  }

  /** A fan who is called off gives the seats and the turn back, because a whole crowd would otherwise block the hall. */
  protected override async abandon(basket: Basket): Promise<void> {
    if (this.#options.isCalledOff?.() !== true) return this.#options.onAbandoned?.(basket);
    await super.abandon(basket);
    await this.#api.place('DELETE', '', this.#options.eventId);
  }

  protected override async finish(shopped: VisitEnd): Promise<VisitEnd> {
    this.#browser.closeMap();
    const end =
      shopped.type === 'bought' ? await this.#step('ticket', () => this.#openTickets(shopped.order)) : shopped;
    this.close();
    this.#options.onState?.(end.type === 'bought' ? 'bought' : 'gone');
    return end;
  }

  /** The waiting page. */
  async #queue(): Promise<VisitEnd | 'navigate'> {
    const { eventId, pause, random, onState, onTime } = this.#options;
    onState?.('waiting');
    const first = await this.#takePlace();
    if (first === null) return failed('the waiting room gave them no place');
    this.#seeScreen();
    this.hasQueued ||= first.state !== 'not-needed';
    const placedAt = performance.now();
    const jitter = (): number => POLL_JITTER * random.fraction();
    const place = await waitForTurn(
      { api: this.#api, eventId, session: '', pause, jitter, hasOwnConnection: true },
      first,
    );
    if (place === null) return failed('the queue stopped moving');
    if (!mayShop(place))
      return place.queue.phase === 'sold-out' ? { type: 'sold-out' } : failed('their turn had ended');
    if (place.state === 'admitted') onTime?.('turn', performance.now() - placedAt);
    return 'navigate';
  }

  /** The page with the seat map, to which the front page leads without a new document. Returns null when its seats are on sale. */
  async #openShop(path: string, { raw }: ApiResponse, hasTurn: boolean): Promise<VisitEnd | 'navigate' | null> {
    const { site, pause, onState } = this.#options;
    const document = raw && site.read(raw);
    if (!document) return failed('the address showed another page than the shop');
    this.#hasFiles ||= await this.#step('files', () => this.#download(document.files));
    const settings = this.#hasFiles && (document.settings ?? (await this.#readSettings()));
    if (!settings) return failed('the files of the page did not load');
    if (path === FRONT_PAGE && !(await this.#listEvents(settings))) return failed('the list of events did not load');
    let place = settings.waitingRoom && !hasTurn ? await this.#takePlace() : undefined;
    if (place === null || (place && !mayShop(place))) return 'navigate';
    if (!(await this.#step('seatMap', () => this.#openMap(settings)))) return failed('the seat map did not load');
    this.#seeScreen();
    for (let ms = this.#untilSaleMs(); ms > 0; ms = this.#untilSaleMs()) {
      if (!(await pause(Math.min(ms, Math.max(MIN_CHECK_MS, ms / 4))))) return { type: 'left' };
      place &&= await this.#takePlace();
      if (place === null || (place && !mayShop(place))) return 'navigate';
    }
    onState?.('shopping');
    return null;
  }

  /** The list can be used without its numbers of free seats. */
  async #listEvents(settings: ShopSettings): Promise<boolean> {
    const request = { method: 'GET', headers: COMPRESSED, discards: true } as const;
    const { status } = await this.#step('page', () => this.#browser.send({ ...request, path: '/events' }));
    if (status === 200)
      await this.#browser.sendToMap(this.#options.site.mapOf(settings), { ...request, path: '/halls' });
    return status === 200;
  }

  #untilSaleMs(): number {
    return (this.#options.saleStartsAt ?? 0) - Date.now();
  }

  async #download(paths: readonly string[]): Promise<boolean> {
    for (const path of paths) {
      const { status } = await this.#browser.send({ method: 'GET', path, headers: COMPRESSED, discards: true });
      if (status !== 200) return false;
    }
    return true;
  }

  async #readSettings(): Promise<ShopSettings | undefined> {
    return shopSettingsSchema.safeParse((await this.#browser.send({ method: 'GET', path: '/shop.json' })).body).data;
  }

  async #takePlace(): Promise<Place | null> {
    const { status, body } = await this.#step('place', () => this.#api.place('PUT', '', this.#options.eventId));
    return status === 200 ? (body as Place) : null;
  }

  async #openMap(settings: ShopSettings): Promise<boolean> {
    const map = this.#options.site.mapOf(settings);
    const path = `/halls/${this.#options.eventId}`;
    if (!(await this.#loadPlan(map))) return false;
    const stream = await this.#browser.watchMap(map, { method: 'GET', path: `${path}/stream`, headers: COMPRESSED });
    return stream.status === 200;
  }

  async #loadPlan(map: Destination): Promise<boolean> {
    const path = `/halls/${this.#options.eventId}`;
    const headers = this.#planTag === undefined ? COMPRESSED : { ...COMPRESSED, 'if-none-match': this.#planTag };
    const response = await this.#browser.sendToMap(map, { method: 'GET', path, headers, discards: true });
    if (response.status === 200) this.#planTag = response.raw?.headers['etag'];
    return response.status === 200 || response.status === 304;
  }

  /** Clicks on one seat after the other. Returns null if none is free, or if others keep being faster. */
  async #chooseSeats(): Promise<ApiResponse | NoResponse | null> {
    const { eventId, wish, seatMap } = this.#options;
    let held: string[] = [];
    let token: string | undefined;
    let result: ApiResponse | null = null;
    for (let choice = 0; choice < MAX_CHOICES && held.length < wish.count; choice += 1) {
      await seatMap.refresh();
      for (const seatId of seatMap.choose(wish.count - held.length)) {
        const response = await this.#step('basket', () => this.#api.putBasket('', eventId, [...held, seatId], token));
        if (response.status !== 200) return response;
        const basket = response.body as unknown as Basket;
        if (basket.refused.length > 0) continue;
        held = basket.seats.map((seat) => seat.seatId);
        token = basket.token;
        result = response;
      }
    }
    return result;
  }

  /** The ticket page. */
  async #openTickets(order: Order): Promise<VisitEnd> {
    const { pause, onTime } = this.#options;
    for (;;) {
      const response = await this.#api.status(`${order.statusUrl}?with=tickets`);
      if (response.status !== 200) return failed('the status of their order did not load');
      const { status, nextPollMs, tickets } = response.body as unknown as ReservationStatus;
      if (tickets) break;
      if (status !== 'PENDING' && status !== 'CONFIRMED') return failed(`their order was ${status.toLowerCase()}`);
      if (!(await pause(nextPollMs ?? TICKETS_POLL_MS))) return failed('their order got no tickets');
    }
    onTime?.('payToTicket', performance.now() - this.#paidAt);
    return { type: 'bought', order };
  }

  #seeScreen(): void {
    if (this.#clickedAt !== null) this.#options.onTime?.('firstScreen', performance.now() - this.#clickedAt);
    this.#clickedAt = null;
  }

  async #step<Result>(step: FanStep, send: () => Promise<Result>): Promise<Result> {
    const startedAt = performance.now();
    this.#browser.step = step;
    const result = await send();
    this.#options.onTime?.(step, performance.now() - startedAt);
    return result;
  }
}
