/**
 * Generates the load: each buyer sends its request at its scheduled time, and the response is written to the journal.
 * The same settings and seed produce the same requests. Output and the audit run in another process.
 */
import type { JournalEntry } from '@seatlog/audit';
import type { Clock, Timers } from '@seatlog/runtime';
import { BookingApi, createSession, outcomeOf, type SiteOptions } from '@seatlog/shop-client';
import { arrivalSchedule, type Curve, curveSchedule, shardOf } from '../../run/generator/arrival-schedule.ts';
import {
  type Arrival,
  CONNECTIONS_PER_TURN,
  MAX_START_DELAY_MS,
  OpenArrivals,
} from '../../run/generator/open-arrivals.ts';
import { crowdConnectionLimit } from '../../run/machine/network-limits.ts';
import type { Shard } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { FanActivity } from '../../run/run-folder/rehearsal.ts';
import type { SpikeLoad } from '../outcomes/spike.ts';
import type { SeatsOnSale } from '../venue.ts';
import { type AcceptedOrder, acceptedOrderOf, type Buyers, type BuyersOptions } from './buyers.ts';
import { directBuyers } from './direct-buyers.ts';
import { drivenBuyers } from './driven-buyers.ts';
import { DriverCalls } from './driver-calls.ts';
import { Fans, type FansResult } from './fans.ts';
import { KnownSeats } from './known-seats.ts';
import { isSpike, parseMix, profiles } from './profiles.ts';
import { QueueBuyers } from './queue-buyers.ts';
import { RefusalWatch } from './refusal-watch.ts';
import { SeatOrders } from './seat-orders.ts';
import { SeatRequests } from './seat-requests.ts';
import { shoppers } from './shoppers.ts';
import { Tally, type TallyResult, type TallySecond } from './tally.ts';

/** Samples at most one order in this interval, so that polling does not add significant load. */
const SAMPLE_INTERVAL_MS = 200;

const ORDERS_INTERVAL_MS = 25;
/** After `stop`, requests in flight get this long for their responses. */
const STOP_GRACE_MS = 1000;

/** The first retries of a spike come while the generator is still cold. Its delay counts in the time of a buyer. */
const SPIKE_START_DELAY_MS = 3000;

/** A queue lets few orders through, so the warm-up of a crowd orders without one for this share of its time. */
const ORDERING_SHARE = 0.7;

/** The warm-up sells the seats of another event, so that the measurement starts with an empty hall. */
export type Phase = 'warm-up' | 'measurement';

export interface GeneratorJob extends Omit<SiteOptions, 'url'> {
  readonly settings: Pick<
    Settings,
    'profile' | 'mix' | 'connections' | 'keep-alive' | 'crowd' | 'patience' | 'warm-up' | 'think' | 'provider'
  >;
  readonly bookingApiUrl: string;
  /** Path of the driver, if that address is not a shop's. The ids of the seats are then numbers. */
  readonly driver?: string | undefined;
  /** The addresses of all APIs of a service, if it has several. */
  readonly apiUrls?: readonly string[] | undefined;
  readonly venues: Readonly<Record<Phase, SeatsOnSale>>;
  /** Without any, a buyer who needs one creates it. */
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
  /** Emits all accepted orders instead of samples of the measurement. */
  readonly reportsOrders?: boolean;
  /** The buyers of a crowd leave after their first response. A benchmark compares such buyers with those who retry. */
  readonly withoutRetries?: boolean | undefined;
}

export type GeneratorEvent =
  | { readonly type: 'second'; readonly point: TallySecond; readonly activity?: FanActivity | undefined }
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
  /** The numbers of its first and last `second` event. They continue through the steps of a search. */
  readonly firstSecond: number;
  readonly lastSecond: number;
  /** Until the last accepted order, without the time to think, and at least as planned. */
  readonly sellingMs: number;
  /** Milliseconds since the epoch. `endedAt` is the time of the last response. */
  readonly beganAt: number;
  readonly endedAt: number;
  readonly fans?: FansResult | undefined;
  readonly spike?: SpikeLoad | undefined;
}

export class Generator {
  readonly journal: JournalEntry[] = [];
  readonly driver: DriverCalls | undefined;
  readonly refusals: RefusalWatch;
  readonly #job: GeneratorJob;
  readonly #ports: GeneratorPorts;
  readonly #api: BookingApi;
  readonly #requests: Readonly<Record<Phase, SeatRequests>>;
  readonly #seats: Readonly<Record<Phase, KnownSeats>>;
  readonly #sessions: readonly string[];
  readonly #connectionLimit: number;
  readonly #stopped = Promise.withResolvers<void>();
  /** Rejects if the target turns out not to be a shop, or the driver returns what it must not. */
  readonly #mistake = Promise.withResolvers<never>();
  #stoppedAt: number | null = null;
  #arrivals: OpenArrivals | null = null;
  #buyers: Buyers | null = null;
  #dismissedAt: number | null = null;
  #tally = new Tally();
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
      return new Generator(job, ports, [], await DriverCalls.load(job.driver, job.apiUrls ?? [job.bookingApiUrl]));
    const api = new BookingApi(job.bookingApiUrl, job.settings.connections);
    const sessions = await Promise.all(Array.from({ length: job.sessions }, () => createSession(api)));
    await api.close();
    return new Generator(job, ports, sessions);
  }

  private constructor(job: GeneratorJob, ports: GeneratorPorts, sessions: readonly string[], driver?: DriverCalls) {
    const { settings, venues, seed } = job;
    const behaviour = { ...parseMix(settings.mix), ...profiles[settings.profile] };
    this.driver = driver;
    this.#mistake.promise.catch(() => undefined);
    this.#job = job;
    this.#ports = ports;
    this.#sessions = sessions;
    this.#connectionLimit = settings.crowd === 'on' ? crowdConnectionLimit() : settings.connections;
    this.#api = new BookingApi(job.bookingApiUrl, settings.connections, {
      keepAlive: settings['keep-alive'] === 'on',
      operatorSecret: job.operatorSecret,
      bankPatienceMs: 1000 * settings.patience,
      onResponse: (response) => void this.#tally.request(response, behaviour.queues),
    });
    const uncounted = this.#api.forBuyer(undefined, () => undefined);
    this.refusals = new RefusalWatch(uncounted, ports);
    this.#requests = {
      'warm-up': new SeatRequests(venues['warm-up'].seatIds, behaviour, seed),
      measurement: new SeatRequests(venues.measurement.seatIds, behaviour, seed),
    };
    this.#seats = {
      'warm-up': new KnownSeats(venues['warm-up'].seatIds),
      measurement: new KnownSeats(venues.measurement.seatIds),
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
    const options = this.#buyersOptions(phase, schedule.count, rate / (shard?.count ?? 1));
    const buyers = this.#createBuyers(options, saleStartsAt);
    // Those who send many requests through the shared connections need one only during each request.
    const sharesConnections =
      settings.crowd === 'off' && (settings.profile === 'page' || buyers instanceof QueueBuyers);
    const prefix = this.#job.buyerPrefix ?? options.eventId;
    const buyerOf = ({ index, scheduledAt }: Arrival) => ({
      userId: `${prefix}-${this.#earlierBuyers + index}`,
      at: now() - (queues ? 0 : clock.monotonic() - scheduledAt),
    });
    const arrivals = new OpenArrivals({
      clock,
      timers,
      schedule,
      maxInFlight: sharesConnections || buyers instanceof Fans ? schedule.count : this.#connectionLimit,
      maxDelayMs: this.#maxStartDelayMs(options),
      ...(settings.crowd === 'on' && { maxPerTurn: CONNECTIONS_PER_TURN }),
      onDue: (_, delayMs) => tally.due(delayMs),
      onDropped: (arrival) => tally.dropped(buyerOf(arrival)),
      start: async (arrival) => {
        const waiting = sharesConnections ? this.#api.waitingRequests : 0;
        if (waiting > 0) tally.count('heldBackBuyers');
        if (shops && waiting > settings.connections) return tally.dropped(buyerOf(arrival));
        tally.counts.started += 1;
        const visitor = { ...arrival, userId: buyerOf(arrival).userId, number: this.#earlierBuyers + arrival.index };
        const gaveUp = await buyers.visit(visitor).catch(this.#mistake.reject);
        // A buyer whom an interruption has called off counts as still waiting, because the shop has not failed them.
        if (this.#stoppedAt !== null && gaveUp && (options.isSpike || gaveUp.lastFailure === undefined)) return;
        tally.ended(buyerOf(arrival), gaveUp ?? null, clock.monotonic() - arrival.scheduledAt);
      },
    });
    const beganAt = now();
    const firstSecond = this.#reportedSeconds + 1;
    this.#arrivals = arrivals;
    this.#buyers = buyers;
    this.#lastArrivalAt = beganAt + plannedSeconds * 1000;
    const running = arrivals.run();
    const isShopping = (): boolean => (shops === true || options.isSpike) && arrivals.inFlight > 0;
    const reporting = phase === 'measurement' && this.#reportSeconds(plannedSeconds, isShopping, buyers, options);
    await Promise.race([Promise.all([running, reporting]), this.#stopped.promise, this.#mistake.promise]);
    this.#reportOrders();
    tally.count('heldBackBuyers', arrivals.heldBack);
    const seconds = Math.min(
      plannedSeconds,
      Math.max(1, (this.#dismissedAt ?? this.#stoppedAt ?? Infinity) - beganAt) / 1000,
    );
    this.#earlierBuyers += schedule.count;
    this.#earlierSeconds += seconds;
    const fans = await buyers.result?.(this.#stoppedAt !== null);
    const sellingMs = Math.max(
      seconds * 1000,
      this.#acceptedAt - beganAt - (settings.profile === 'page' ? 2 * settings.think : 0),
    );
    const times = { seconds, sellingMs, beganAt, endedAt: now(), firstSecond, lastSecond: this.#reportedSeconds };
    return { ...times, ...(await this.#countsOf(options, buyers, fans)), fans, connectionLimit: this.#connectionLimit };
  }

  #maxStartDelayMs({ isSpike: hasRetries }: BuyersOptions): number {
    const { profile, patience } = this.#job.settings;
    if (profile === 'fans') return Infinity;
    if (hasRetries) return SPIKE_START_DELAY_MS;
    return this.driver ? 1000 * patience : MAX_START_DELAY_MS;
  }

  async #countsOf(
    { tally, seatOrders, isSpike: hasRetries }: BuyersOptions,
    buyers: Buyers,
    fans: FansResult | undefined,
  ): Promise<TallyResult & Pick<LoadResult, 'spike'>> {
    tally.count('soldOutBuyers', seatOrders.soldOutBuyers);
    const { figures, ...counted } = tally.result();
    // Buyers who shop also find no seat while the last ones are in baskets, which may then be given back.
    const mayAsk = figures['soldOutBuyers'] !== 0 && this.#stoppedAt === null;
    const hasFreeSeat = Boolean(fans?.rehearsal.seats.free) || (mayAsk && (await buyers.hasFreeSeat?.()));
    return {
      ...counted,
      figures: hasFreeSeat ? { ...figures, soldOutBuyers: 0 } : figures,
      ...(hasRetries && { spike: { ...seatOrders.result(), toRefusal: tally.toRefusal.summary() } }),
    };
  }

  #createBuyers(options: BuyersOptions, saleStartsAt: number | undefined): Buyers {
    const { profile, 'warm-up': warmUpSeconds } = this.#job.settings;
    if (this.driver) return drivenBuyers(options, this.driver);
    if (profile === 'fans') return new Fans(options, saleStartsAt);
    if (profile === 'page') return shoppers(options);
    const skipsQueue = options.isWarmUp && this.#earlierSeconds < ORDERING_SHARE * warmUpSeconds;
    return profile === 'queue' && !skipsQueue ? new QueueBuyers(options) : directBuyers(options);
  }

  #buyersOptions(phase: Phase, count: number, rate: number): BuyersOptions {
    const { settings, venues, seed, withoutRetries } = this.#job;
    const retries = isSpike(settings) && withoutRetries !== true;
    return {
      ...this.#ports,
      job: this.#job,
      isWarmUp: phase === 'warm-up',
      isSpike: retries,
      venue: venues[phase],
      eventId: venues[phase].event.eventId,
      // The faults of the provider are meant for the measurement. In the warm-up, they would only keep it waiting.
      card: phase === 'warm-up' ? 'reliable' : 'good',
      seed: seed + this.#earlierBuyers,
      // Generated in advance, so that they use no CPU time during the measurement.
      requests: profiles[settings.profile].shops ? [] : this.#requests[phase].take(count, rate),
      seatOrders: new SeatOrders({
        ...this.#ports,
        seats: this.#seats[phase],
        patienceMs: 1000 * settings.patience,
        triesOtherSeats: retries,
        mayRejectLater: this.driver !== undefined,
        isCalledOff: () => this.#stoppedAt !== null,
      }),
      sessions: this.#sessions,
      api: this.#api,
      journal: { write: (entry) => void this.journal.push(entry) },
      tally: this.#tally,
      refusals: this.refusals,
      isCalledOff: () => this.#stoppedAt !== null || this.#hasSaleStalled(),
      onAccepted: (order) => this.#accepted(phase, order),
      onOrder: (result, tookMs, waitedMs, isCancelled) => {
        this.#tally.responded(outcomeOf(result), tookMs);
        if (result.type !== 'accepted') return;
        // A cancellation lies between the response and this call.
        const acceptedAt =
          this.#ports.now() - (isCancelled === undefined ? 0 : this.#ports.clock.monotonic() - result.order.acceptedAt);
        this.#accepted(phase, { ...acceptedOrderOf(result.order, acceptedAt, tookMs, waitedMs), isCancelled });
      },
      onSeatsBlocked: (ms) => (this.#seatsBlockedUntil = Math.max(this.#seatsBlockedUntil, this.#ports.now() + ms)),
      onNoShop: (error) => this.#acceptedAt === 0 && this.#mistake.reject(error),
    };
  }

  #hasSaleStalled(): boolean {
    const { patienceMs = Infinity, settings } = this.#job;
    const progressAt = Math.max(this.#lastArrivalAt, this.#acceptedAt, this.#seatsBlockedUntil);
    return this.#ports.now() - progressAt > patienceMs + 2 * settings.think;
  }

  async #reportSeconds(
    seconds: number,
    isShopping: () => boolean,
    buyers: Buyers,
    options: BuyersOptions,
  ): Promise<void> {
    const { clock, timers, emit } = this.#ports;
    const beganAt = clock.monotonic();
    const areArriving = (second: number): boolean => second <= seconds && this.#dismissedAt === null;
    for (let second = 1; this.#stoppedAt === null && (areArriving(second) || isShopping()); second += 1) {
      const remainingMs = beganAt + second * 1000 - clock.monotonic();
      if (remainingMs > 0) await new Promise<void>((resolve) => timers.schedule(remainingMs, resolve));
      this.#reportOrders();
      this.#reportedSeconds += 1;
      const { activity, ...ofFans } = buyers.endSecond?.() ?? {};
      const retries = options.isSpike ? options.seatOrders.endSecond() : undefined;
      emit({
        type: 'second',
        point: { ...this.#tally.endSecond(this.#reportedSeconds), ...ofFans, retries },
        activity,
      });
    }
  }

  #reportOrders(): void {
    if (this.#orders.length > 0) this.#ports.emit({ type: 'orders', orders: this.#orders });
    this.#orders = [];
  }

  #accepted(phase: Phase, order: AcceptedOrder): void {
    const { statusUrl: _url, idempotencyKey: _key, isCancelled, isOfRepeat, ...times } = order;
    this.#acceptedAt = Math.max(this.#acceptedAt, order.acceptedAt);
    if (!isOfRepeat) this.#tally.ordered(times);
    const isSample = isCancelled === undefined && order.acceptedAt - this.#sampledAt >= SAMPLE_INTERVAL_MS;
    if (!this.#job.reportsOrders && (phase === 'warm-up' || !isSample)) return;
    this.#sampledAt = order.acceptedAt;
    if (this.#orders.push(order) === 1) this.#ports.timers.schedule(ORDERS_INTERVAL_MS, () => this.#reportOrders());
  }
}
