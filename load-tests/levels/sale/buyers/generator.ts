/**
 * Generates the load: each buyer sends its request at its scheduled time, and the response is written to the journal.
 * The same settings and seed produce the same requests. Output and the audit run in another process.
 */
import { seatLabelOf } from '@seatlog/booking';
import type { Clock, Timers } from '@seatlog/runtime';
import type { JournalEntry } from '@seatlog/audit';
import {
  type ApiResponse,
  BookingApi,
  type Card,
  createSession,
  type NoResponse,
  type Order,
  outcomeOf,
  Site,
  type SiteOptions,
} from '@seatlog/shop-client';
import { arrivalSchedule, type Curve, curveSchedule, shardOf } from '../../../engine/generator/arrival-schedule.ts';
import { type Arrival, CONNECTIONS_PER_TURN, OpenArrivals } from '../../../engine/generator/open-arrivals.ts';
import { crowdConnectionLimit } from '../../../engine/machine/network-limits.ts';
import type { Shard } from '../../../engine/plan/load-plan.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { SeriesPoint } from '../../../engine/run-folder/attempt.ts';
import type { FanActivity } from '../../../engine/run-folder/rehearsal.ts';
import { allTakenText } from '../../../engine/statistics/numbers.ts';
import { parseApiName, parseSteps } from '../measures/order-stages.ts';
import type { Visits } from '../outcomes/buyer-outcomes.ts';
import type { OrderTimes } from '../outcomes/confirmations.ts';
import { reasonOf } from '../outcomes/failures.ts';
import { Crowd, FreeSeats } from './queue-buyers.ts';
import { DirectBuyers } from './direct-buyers.ts';
import { DrivenBuyers, seatOwnerOf } from './driven-buyers.ts';
import { DriverCalls } from './driver-calls.ts';
import { Fans } from './fans.ts';
import { parseMix, profiles } from './profiles.ts';
import { type SeatRequest, SeatRequests } from './seat-requests.ts';
import { Shoppers, type ShoppersOptions, type VisitOptions } from './shoppers.ts';
import { type GaveUp, Tally, type TallyResult, type TallySecond } from './tally.ts';
import { eventIdsOf, type SeatsOnSale } from '../venue.ts';

/** Samples at most one order in this interval, so that polling does not add significant load. */
const SAMPLE_INTERVAL_MS = 200;

const ORDERS_INTERVAL_MS = 25;
/** After `stop`, requests in flight get this long for their responses. */
const STOP_GRACE_MS = 1000;

/** A queue lets few orders through, so the warm-up of a crowd orders without one for this share of its time. */
const ORDERING_SHARE = 0.7;

/** The warm-up sells the seats of another event, so that the measurement starts with an empty hall. */
export type Phase = 'warm-up' | 'measurement';

/** The faults of the provider are meant for the measurement. In the warm-up, they would only keep it waiting. */
const cardOf = (phase: Phase): Card => (phase === 'warm-up' ? 'reliable' : 'good');

export interface GeneratorJob extends Omit<SiteOptions, 'url'> {
  readonly settings: Pick<
    Settings,
    'profile' | 'mix' | 'connections' | 'keep-alive' | 'crowd' | 'patience' | 'warm-up' | 'think'
  >;
  readonly bookingApiUrl: string;
  /** Path of the driver, if that address is not a shop's. The labels of the seats are then numbers. */
  readonly driver?: string | undefined;
  readonly venues: Readonly<Record<Phase, SeatsOnSale>>;
  /** Later buyers reuse the sessions in the same order. Without any, a buyer who needs one creates it. */
  readonly sessions: number;
  readonly seed: number;
  /** Replaces the rate of the measurement. */
  readonly curve?: Curve | undefined;
  readonly shard?: Shard | undefined;
  /** Keeps the buyers apart from those of other runs for the same event. Default: the id of the event. */
  readonly buyerPrefix?: string;
  /** After the last arrival, buyers in the waiting room give up if the shop accepts no order for this long. */
  readonly patienceMs?: number | undefined;
  /** Of the steady clock. Default: the generator has its own. */
  readonly clockOrigin?: number;
  /** Emits all accepted orders instead of samples. */
  readonly reportsOrders?: boolean;
}

/** `statusUrl` is a path, and allows anyone to cancel the order. */
export interface AcceptedOrder extends OrderTimes {
  readonly statusUrl: string;
  readonly userId: string;
  readonly idempotencyKey: string;
  readonly seatIds: readonly string[];
  /** Whether the shop has accepted its cancellation. */
  readonly isCancelled?: boolean;
}

/** Only emitted during the measurement. */
export type GeneratorEvent =
  | { readonly type: 'second'; readonly point: TallySecond & BuyersSecond; readonly activity?: FanActivity | undefined }
  | { readonly type: 'progress'; readonly message: string }
  | { readonly type: 'orders'; readonly orders: readonly AcceptedOrder[] };

export interface GeneratorPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** The steady clock of the test, for all times but those of the journal, which the audit compares with the shop's. */
  readonly now: () => number;
  readonly emit: (event: GeneratorEvent) => void;
}

export interface LoadResult extends TallyResult {
  /** As planned, unless the load was stopped. */
  readonly seconds: number;
  readonly connectionLimit: number;
  readonly orders: Visits['orders'];
  /** The numbers of its first and last `second` event. They continue through the steps of a search. */
  readonly firstSecond: number;
  readonly lastSecond: number;
  /** Until the last accepted order, without the time to think, and at least as planned. */
  readonly sellingMs: number;
  /** Milliseconds since the epoch. `endedAt` is the time of the last response. */
  readonly beganAt: number;
  readonly lastStartAt: number;
  readonly endedAt: number;
  /** Only if the buyers went through the waiting room. */
  readonly crowd?: ReturnType<Crowd['figures']> | undefined;
  readonly shoppers?: Shoppers['figures'] | undefined;
  readonly fans?: Awaited<ReturnType<Fans['result']>> | undefined;
}

type BuyersSecond = Partial<Pick<SeriesPoint, 'fans' | 'delivered' | 'backlog'>>;

/** One kind of buyers, of the shop or of a driver. The generator knows only when they arrive. */
interface Buyers {
  visit(userId: string, arrival: Arrival): Promise<GaveUp | null>;
  /** `request`: a buyer needs a connection only during each request. `browser`: each has connections of their own. */
  readonly connection: 'visit' | 'request' | 'browser';
  /** Adds to the figures of each second. */
  second?(): BuyersSecond;
  activity?(): FanActivity;
  dismiss?(): void;
  result?(): BuyersResult | Promise<BuyersResult>;
}

type BuyersResult = Pick<LoadResult, 'crowd' | 'shoppers' | 'fans'>;

export class Generator {
  readonly journal: JournalEntry[] = [];
  readonly driven: DrivenBuyers | undefined;
  readonly #job: GeneratorJob;
  readonly #ports: GeneratorPorts;
  readonly #api: BookingApi;
  readonly #requests: Readonly<Record<Phase, SeatRequests>>;
  readonly #sessions: readonly string[];
  readonly #connectionLimit: number;
  readonly #freeSeats: Partial<Record<Phase, FreeSeats>> = {};
  readonly #stopped = Promise.withResolvers<void>();
  /** Rejects if the target turns out not to be a shop. */
  readonly #noShop = Promise.withResolvers<never>();
  #stoppedAt: number | null = null;
  #arrivals: OpenArrivals | null = null;
  #buyers: Buyers | null = null;
  #dismissedAt: number | null = null;
  #tally = new Tally();
  #times: Visits['orders'][number][] = [];
  #orders: AcceptedOrder[] = [];
  #reportedSeconds = 0;
  #earlierBuyers = 0;
  #earlierSeconds = 0;
  #acceptedAt = 0;
  #lastArrivalAt = Infinity;
  /** When the last abandoned basket expires. */
  #seatsBlockedUntil = 0;
  #sampledAt = -Infinity;

  /** Creates the sessions of the buyers in advance, like visitors who open the shop before the sale. */
  static async prepare(job: GeneratorJob, ports: GeneratorPorts): Promise<Generator> {
    if (job.driver !== undefined)
      return new Generator(job, ports, [], await DriverCalls.load(job.driver, job.bookingApiUrl));
    const api = new BookingApi(job.bookingApiUrl, job.settings.connections);
    const sessions = await Promise.all(Array.from({ length: job.sessions }, () => createSession(api)));
    await api.close();
    return new Generator(job, ports, sessions);
  }

  private constructor(job: GeneratorJob, ports: GeneratorPorts, sessions: readonly string[], driver?: DriverCalls) {
    const { settings, venues, seed } = job;
    const behaviour = { ...parseMix(settings.mix), ...profiles[settings.profile] };
    this.driven = driver && new DrivenBuyers(driver, 1000 * settings.patience, ports.now);
    this.#noShop.promise.catch(() => undefined);
    this.#job = job;
    this.#ports = ports;
    this.#sessions = sessions;
    this.#connectionLimit = settings.crowd === 'on' ? crowdConnectionLimit() : settings.connections;
    this.#api = new BookingApi(job.bookingApiUrl, settings.connections, {
      keepAlive: settings['keep-alive'] === 'on',
      operatorSecret: job.operatorSecret,
      bankPatienceMs: 1000 * settings.patience,
      onResponse: (response) => void this.#tally.request(response, behaviour.queues === true),
    });
    this.#requests = {
      'warm-up': new SeatRequests(venues['warm-up'].seatIds, behaviour, seed),
      measurement: new SeatRequests(venues.measurement.seatIds, behaviour, seed),
    };
  }

  /** Ends the current load early. */
  stop(): void {
    this.#stoppedAt ??= this.#ports.now();
    this.#arrivals?.stop();
    this.#ports.timers.schedule(STOP_GRACE_MS, this.#stopped.resolve);
  }

  /** Ends a rehearsal in good order: no more fans arrive, and those who wait go home. */
  dismiss(): void {
    this.#dismissedAt ??= this.#ports.now();
    this.#arrivals?.stop();
    this.#buyers?.dismiss?.();
  }

  /** Resolves when all requests have ended. Only fans wait for `saleStartsAt`. */
  async offer(phase: Phase, rate: number, plannedSeconds: number, saleStartsAt?: number): Promise<LoadResult> {
    const { clock, timers, now } = this.#ports;
    const { settings, curve, shard } = this.#job;
    const { ramp, shops, queues } = profiles[settings.profile];
    const schedule =
      phase === 'warm-up'
        ? arrivalSchedule('constant', rate, plannedSeconds)
        : shardOf(curve === undefined ? arrivalSchedule(ramp, rate, plannedSeconds) : curveSchedule(curve), shard);
    const tally = (this.#tally = new Tally());
    const buyers = this.#createBuyers(phase, schedule.count, rate / (shard?.count ?? 1), saleStartsAt);
    const { connection } = buyers;
    let lastStartAt = now();
    const buyerOf = ({ index, scheduledAt }: Arrival) => ({
      userId: this.#buyerName(phase, index),
      at: now() - (queues ? 0 : clock.monotonic() - scheduledAt),
    });
    const arrivals = new OpenArrivals({
      clock,
      timers,
      schedule,
      maxInFlight: connection === 'visit' ? this.#connectionLimit : schedule.count,
      ...(connection === 'browser' && { maxDelayMs: Infinity }),
      ...(settings.crowd === 'on' && { maxPerTurn: CONNECTIONS_PER_TURN }),
      onDue: (_, delayMs) => tally.due(delayMs),
      onDropped: (arrival) => tally.dropped(buyerOf(arrival)),
      start: async (arrival) => {
        const waiting = connection === 'request' ? this.#api.waitingRequests : 0;
        if (waiting > 0) tally.count('heldBackBuyers');
        if (shops && waiting > settings.connections) return tally.dropped(buyerOf(arrival));
        tally.started(clock.monotonic() - arrival.scheduledAt);
        lastStartAt = now();
        const gaveUp = await buyers.visit(this.#buyerName(phase, arrival.index), arrival);
        tally.ended(buyerOf(arrival), gaveUp);
      },
    });
    const beganAt = now();
    const firstSecond = this.#reportedSeconds + 1;
    this.#arrivals = arrivals;
    this.#buyers = buyers;
    this.#times = [];
    this.#lastArrivalAt = beganAt + plannedSeconds * 1000;
    const running = arrivals.run();
    const isShopping = (): boolean => shops === true && arrivals.inFlight > 0;
    const reporting = phase === 'measurement' && this.#reportSeconds(plannedSeconds, isShopping, buyers);
    await Promise.race([
      Promise.all([running, reporting]),
      this.#stopped.promise,
      this.driven?.mistake ?? this.#noShop.promise,
    ]);
    this.#reportOrders();
    tally.count('heldBackBuyers', arrivals.heldBack);
    const seconds = Math.min(
      plannedSeconds,
      Math.max(1, (this.#dismissedAt ?? this.#stoppedAt ?? Infinity) - beganAt) / 1000,
    );
    this.#earlierBuyers += schedule.count;
    this.#earlierSeconds += seconds;
    const figures = await buyers.result?.();
    const sellingMs = Math.max(
      seconds * 1000,
      this.#acceptedAt - beganAt - (settings.profile === 'page' ? 2 * settings.think : 0),
    );
    const times = { seconds, sellingMs, beganAt, lastStartAt, endedAt: now() };
    const reported = { orders: this.#times, firstSecond, lastSecond: this.#reportedSeconds };
    return { ...times, ...reported, ...figures, ...tally.result(), connectionLimit: this.#connectionLimit };
  }

  #createBuyers(phase: Phase, count: number, rate: number, saleStartsAt: number | undefined): Buyers {
    const { settings } = this.#job;
    const tally = this.#tally;
    if (this.driven) return this.#drivenBuyers(this.driven, this.#requests[phase].take(count, rate));
    if (settings.profile === 'fans') {
      const fans = this.#createFans(phase, saleStartsAt);
      return {
        connection: 'browser',
        visit: (userId, { scheduledAt }) => fans.visit(userId, this.#ports.clock.monotonic() - scheduledAt),
        second: () => ({ fans: { ...fans.counts } }),
        activity: () => fans.takeActivity(),
        dismiss: () => fans.dismiss(),
        result: async () => ({ shoppers: fans.figures, fans: await fans.result(this.#stoppedAt !== null) }),
      };
    }
    const connection = settings.crowd === 'off' ? 'request' : 'visit';
    if (settings.profile === 'page') {
      const shoppers = new Shoppers(this.#shoppersOptions(phase));
      const visit: Buyers['visit'] = (userId) => this.#withClient(tally, (api) => shoppers.visit(api, userId));
      return { connection, visit, result: () => ({ shoppers: shoppers.figures }) };
    }
    // Generated in advance, so that they use no CPU time during the measurement.
    const requests = this.#requests[phase].take(count, rate);
    const crowd = profiles[settings.profile].queues && this.#createCrowd(phase);
    const ordering = crowd ?? this.#createDirectBuyers(phase);
    const visit: Buyers['visit'] = (userId, { index, scheduledAt }) => {
      const number = this.#earlierBuyers + index;
      const session = this.#sessions[number % this.#sessions.length] ?? '';
      const request = requests[index] as SeatRequest;
      const buyer = {
        userId,
        number,
        session,
        scheduledAt,
        ...request,
        card: request.card === 'good' ? cardOf(phase) : request.card,
      };
      return this.#withClient(tally, (api) => ordering.visit(api, buyer));
    };
    return crowd ? { connection, visit, result: () => ({ crowd: crowd.figures() }) } : { connection: 'visit', visit };
  }

  #drivenBuyers(driven: DrivenBuyers, requests: readonly SeatRequest[]): Buyers {
    const { clock, now } = this.#ports;
    const tally = this.#tally;
    const onAccepted = (order: Visits['orders'][number]): void => {
      this.#acceptedAt = order.acceptedAt;
      tally.ordered(order.userId);
      this.#times.push(order);
    };
    const visit: Buyers['visit'] = (userId, { index, scheduledAt }) => {
      const seat = Number(seatLabelOf(requests[seatOwnerOf(index)]?.seatIds[0] ?? ''));
      const orderedAt = now() - (clock.monotonic() - scheduledAt);
      return driven.visit({ userId, index, seat, orderedAt, tally, onAccepted });
    };
    return { connection: 'visit', visit, second: () => driven.endSecond() };
  }

  /** `visit` returns why its buyer has failed, or null. */
  async #withClient(tally: Tally, visit: (api: BookingApi) => Promise<string | null>): Promise<GaveUp | null> {
    const { crowd, patience, profile } = this.#job.settings;
    const queues = profiles[profile].queues === true;
    let lastFailure: ApiResponse | NoResponse | undefined;
    const api = this.#api.forBuyer(crowd === 'on' ? 1000 * patience : undefined, (response, request) => {
      // The shop names the problem of each refusal.
      if (this.#acceptedAt === 0 && /^HTTP_40[45]$/.test(reasonOf(response) ?? '')) {
        const problem = `${request.method} ${request.path} returned status ${response.status}`;
        this.#noShop.reject(new Error(`There is no shop at this URL: ${problem}. Use a --driver for another service.`));
      }
      // That is how a buyer without a session learns that this shop needs one.
      if (!queues && this.#sessions.length === 0 && response.body['code'] === 'SESSION_REQUIRED') return;
      if (tally.request(response, queues)) lastFailure = response;
    });
    const why = await visit(api);
    if (crowd === 'on') void api.destroy();
    return why === null ? null : { why, lastFailure };
  }

  #createDirectBuyers(phase: Phase): DirectBuyers {
    const { venues, settings } = this.#job;
    return new DirectBuyers({
      clock: this.#ports.clock,
      eventId: venues[phase].event.eventId,
      readEventId: venues.measurement.event.eventId,
      profile: profiles[settings.profile],
      journal: this.journal,
      tally: this.#tally,
      onAccepted: (...accepted) => this.#accepted(phase, ...accepted),
    });
  }

  #buyerName(phase: Phase, index: number): string {
    return `${this.#job.buyerPrefix ?? this.#job.venues[phase].event.eventId}-${this.#earlierBuyers + index}`;
  }

  #visitOptions(phase: Phase): VisitOptions {
    const onOrder: VisitOptions['onOrder'] = (result, tookMs) => {
      this.#tally.responded(outcomeOf(result), tookMs, tookMs);
      if (result.type === 'accepted') this.#accepted(phase, result.order, tookMs);
    };
    return { eventId: this.#job.venues[phase].event.eventId, journal: this.journal, onOrder };
  }

  /** Buyers of the warm-up do not think, because each of its steps should take a second. */
  #shoppersOptions(phase: Phase): ShoppersOptions {
    const { settings, seed } = this.#job;
    return {
      ...this.#visitOptions(phase),
      api: this.#api,
      habits: { ...parseMix(settings.mix), thinkMs: phase === 'warm-up' ? 0 : settings.think },
      card: cardOf(phase),
      seed: seed + this.#earlierBuyers,
      isCalledOff: () => this.#stoppedAt !== null || this.#hasSaleStalled(),
    };
  }

  #createFans(phase: Phase, saleStartsAt: number | undefined): Fans {
    const { bookingApiUrl: url, mapUrl, operatorSecret, settings } = this.#job;
    const eventIds = eventIdsOf(this.#job.venues[phase]);
    return new Fans({
      ...this.#shoppersOptions(phase),
      eventIds,
      frontPageShare: parseMix(settings.mix, eventIds.length).front,
      // No fan sees the responses for the shared seat list, so they are not counted.
      api: this.#api.forBuyer(undefined, () => undefined),
      site: new Site({ url, mapUrl, operatorSecret }),
      tally: this.#tally,
      patienceMs: 1000 * settings.patience,
      saleStartsAt,
      seatIds: this.#job.venues[phase].seatIds,
      onAllTaken: (ms) => this.#ports.emit({ type: 'progress', message: `${allTakenText(ms)}.` }),
      onSeatsBlocked: (ms) => (this.#seatsBlockedUntil = Math.max(this.#seatsBlockedUntil, this.#ports.now() + ms)),
    });
  }

  #hasSaleStalled(): boolean {
    const { patienceMs = Infinity, settings } = this.#job;
    const progressAt = Math.max(this.#lastArrivalAt, this.#acceptedAt, this.#seatsBlockedUntil);
    return this.#ports.now() - progressAt > patienceMs + 2 * settings.think;
  }

  #createCrowd(phase: Phase): Crowd | undefined {
    if (phase === 'warm-up' && this.#earlierSeconds < ORDERING_SHARE * this.#job.settings['warm-up']) return undefined;
    const seats = (this.#freeSeats[phase] ??= new FreeSeats(this.#api, this.#job.venues[phase]));
    return new Crowd({ ...this.#ports, ...this.#visitOptions(phase), seats, isPatient: phase === 'measurement' });
  }

  async #reportSeconds(seconds: number, isShopping: () => boolean, buyers: Buyers): Promise<void> {
    const { clock, timers, emit } = this.#ports;
    const beganAt = clock.monotonic();
    const areArriving = (second: number): boolean => second <= seconds && this.#dismissedAt === null;
    for (let second = 1; this.#stoppedAt === null && (areArriving(second) || isShopping()); second += 1) {
      const remainingMs = beganAt + second * 1000 - clock.monotonic();
      if (remainingMs > 0) await new Promise<void>((resolve) => timers.schedule(remainingMs, resolve));
      this.#reportOrders();
      this.#reportedSeconds += 1;
      const point = this.#tally.endSecond(this.#reportedSeconds);
      emit({ type: 'second', point: { ...point, ...buyers.second?.() }, activity: buyers.activity?.() });
    }
  }

  #reportOrders(): void {
    if (this.#orders.length > 0) this.#ports.emit({ type: 'orders', orders: this.#orders });
    this.#orders = [];
  }

  /** `tookMs` is the time since the buyer ordered, and `waitedMs` its part before the request was sent. */
  #accepted(phase: Phase, order: Order, tookMs: number, waitedMs?: number, isCancelled?: boolean): void {
    if (phase === 'warm-up') return;
    const { now, timers, emit } = this.#ports;
    const { orderId, statusUrl, partitions, request } = order;
    const { userId, idempotencyKey, seatIds } = request;
    this.#acceptedAt = now();
    this.#tally.ordered(userId);
    const times = {
      orderId,
      userId,
      orderedAt: this.#acceptedAt - Math.round(tookMs * 100) / 100,
      acceptedAt: this.#acceptedAt,
      seatIds,
      partitions,
      api: parseApiName(order.timing),
      stepsMs: Object.assign(
        parseSteps(order.timing, order.requestMs, order.bankMs),
        waitedMs === undefined ? {} : { generator: Math.round(waitedMs * 10) / 10 },
      ),
    };
    this.#times.push(times);
    const accepted = { ...times, statusUrl, idempotencyKey };
    if (this.#job.reportsOrders) {
      if (this.#orders.length === 0) timers.schedule(ORDERS_INTERVAL_MS, () => this.#reportOrders());
      this.#orders.push(isCancelled ? { ...accepted, isCancelled } : accepted);
    } else if (isCancelled === undefined && order.acceptedAt - this.#sampledAt >= SAMPLE_INTERVAL_MS) {
      this.#sampledAt = order.acceptedAt;
      emit({ type: 'orders', orders: [accepted] });
    }
  }
}
