/** One sale in a shop that is already running. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Journal, type JournalEntry } from '@seatlog/audit';
import type { LiveVerdict } from '@seatlog/contracts';
import { systemRandom } from '@seatlog/runtime';
import { BookingApi, type SiteOptions } from '@seatlog/shop-client';
import type { Simulated } from '@seatlog/view-contracts';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { LoadPlan } from '../../../engine/plan/load-plan.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { Hall, Measurement, ShopSettings } from '../../../engine/run-folder/attempt.ts';
import { jsonLines } from '../../../engine/run-folder/run-folder.ts';
import type { MeasurementListener, SubjectContext, Trial } from '../../../engine/runner/subject.ts';
import { measureSale } from '../measures/measure-sale.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { hasUndecidedPayments } from '../outcomes/failures.ts';
import { type Stores, withFullAudit } from '../verdict/full-audit.ts';
import type { AcceptedOrder, LoadResult } from '../buyers/generator.ts';
import { captureTimes } from '../observers/capture-times.ts';
import { mailFigures } from '../observers/mail-times.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import {
  CHECK_CONNECTIONS,
  checkSeatMaps,
  countLateOrders,
  decisionsOf,
  outsideVerdict,
  readOrders,
} from '../verdict/outside-check.ts';
import { profiles } from '../buyers/profiles.ts';
import { type Processes, SaleLoad } from './sale-load.ts';
import { settle } from '../observers/decision-source.ts';
import { type ObserverAccess, ShopObserver } from '../observers/shop-observer.ts';
import { storedDecisions } from '../observers/stored-decisions.ts';
import { openTestEvents } from '../shop/target-event.ts';
import { hallOf } from '../venue.ts';

export const ORDERS_FILE = 'orders.jsonl';
export const JOURNAL_FILE = 'journal.jsonl';
/** A shop may limit the seats per session. */
const SEATS_PER_SESSION = 4;
const MAX_MINUTES_UNTIL_SALE = 30;
const MIN_LIVE_SECONDS = 3;
const LIVE_SECONDS = 8;

/** What the lab may know about a running shop, apart from its URL. None of it is stored with the run. */
export interface ShopAccess extends ObserverAccess, Omit<SiteOptions, 'url'> {
  readonly stores?: Stores | undefined;
  /** Whether each second gets the stages that the control room shows. */
  readonly measuresSeconds?: boolean | undefined;
  readonly simulated?: (() => Simulated) | undefined;
  /** By name, if the shop runs on this machine. */
  readonly pids?: (() => Readonly<Record<string, number>>) | undefined;
}

interface Round {
  readonly seed: number;
  /** From 1. */
  readonly repeat: number;
}

export class TargetTrial implements Trial {
  readonly #context: SubjectContext;
  readonly #plan: LoadPlan;
  readonly #target: string;
  readonly #eventIds: readonly string[];
  readonly #settings: Settings;
  readonly #access: ShopAccess;
  readonly #api: BookingApi;
  readonly #watcher: OrderWatcher;
  readonly #observer: ShopObserver;
  readonly #load: SaleLoad;
  readonly #round: Round;
  /** Whether the times of the decisions come from the database. */
  readonly #readsDecisions: boolean;
  readonly #orders: AcceptedOrder[] = [];
  #saleStartsAt: number | undefined;
  #hall: Hall | undefined;
  #result: LoadResult | null = null;

  constructor(context: SubjectContext, settings: Settings, round: Round, access: ShopAccess) {
    const { load } = context.plan;
    if (load?.target === undefined) throw new Error('The plan has no target');
    this.#context = context;
    this.#plan = load;
    this.#target = load.target;
    this.#eventIds = load.event?.split(',') ?? [];
    this.#settings = settings;
    this.#access = access;
    this.#api = new BookingApi(load.target, CHECK_CONNECTIONS);
    this.#round = round;
    // A crowd saturates the shop, so each request of the test itself costs it a part of an order.
    const isCrowd = settings.crowd === 'on';
    this.#readsDecisions = isCrowd && access.databaseUrl !== undefined;
    this.#watcher = new OrderWatcher(this.#api, this.#readsDecisions && !access.measuresSeconds ? 'rough' : 'exact');
    this.#observer = new ShopObserver(load.target, access, isCrowd);
    this.#load = new SaleLoad(context, settings, this.#watcher, this.#observer);
  }

  pids(): ReadonlyMap<string, number> {
    return new Map(Object.entries({ ...this.#access.pids?.(), generator: this.#load.generator.pid }));
  }

  async measure(rate: number, listener: MeasurementListener): Promise<void> {
    const watcher = this.#watcher;
    let decided = 0;
    this.#load.generator.onEvent = (event) => {
      if (event.type === 'progress') this.#context.onProgress(event.message);
      else if (event.type === 'orders') {
        this.#orders.push(...event.orders);
        for (const order of event.orders) watcher.add(order);
        this.#appendOrders(event.orders);
      } else {
        const delivered = watcher.decisions.size - decided;
        decided += delivered;
        const verdict = this.#access.measuresSeconds ? this.#measureLatest(event.point.second) : undefined;
        const { backlog } = watcher;
        const { lag } = this.#observer;
        listener.onSecond({ ...event.point, delivered, backlog, lag, isr: null, verdict });
      }
    };
    this.#load.simulated = this.#access.simulated?.();
    this.#result = await this.#load.measure(rate, this.#saleStartsAt);
  }

  async evaluate(_: unknown, peakCores: ReadonlyMap<string, number>): Promise<Measurement> {
    const result = this.#result;
    if (result === null) throw new Error('The sale has not been measured');
    const { acks, partitions } = this.#observer;
    const shop = { acks, partitions, acksOfLost: [], simulated: this.#access.simulated?.() };
    const processes = { pids: this.pids(), peakCores };
    const check = (signal: AbortSignal): Promise<Measurement> => this.#check(result, shop, processes, signal);
    const measurement = await this.#load.checkUnlessStopped(result, processes, check);
    if (measurement.isInterrupted) await this.#writeFiles(this.#orders);
    // These files may be why the check has failed, and a second failure must not lose the figures.
    if (measurement.checkError !== undefined) await this.#writeFiles(this.#orders).catch(() => undefined);
    return { shop, hall: this.#hall, ...measurement };
  }

  async #check(
    result: LoadResult,
    shop: ShopSettings,
    processes: Processes,
    signal: AbortSignal,
  ): Promise<Measurement> {
    const { onProgress } = this.#context;
    const { settleMs } = this.#plan;
    const { stores } = this.#access;
    const watcher = this.#watcher;
    onProgress(`checking ${this.#orders.length} orders`, 'checking');
    // A search has waited after each step.
    if (!this.#plan.findsLimit) await settle(watcher, watcher.orders, settleMs, signal);
    watcher[Symbol.dispose]();
    const options = { api: this.#api, settleMs, signal };
    const stored = await this.#storedDecisions();
    const watched = this.#orders.map((order) => ({
      ...order,
      decidedAt: (stored?.get(order.orderId) ?? watcher.decisions.get(order.orderId))?.at,
    }));
    const orders = await readOrders(watched, { ...options, waitMs: watcher.backlog > 0 ? 0 : settleMs });
    const observedUntil = steadyNow();
    const journal = await this.#writeFiles(orders);
    const seatMapViolations = await checkSeatMaps(orders, options);
    const outside = outsideVerdict(orders, seatMapViolations);
    const mails = result.fans && (await mailFigures(this.#access.databaseUrl, orders, signal));
    if (stores !== undefined) onProgress('auditing the stores');
    const expectsLateOrders = hasUndecidedPayments(result.failures);
    const sale = { journal, settings: this.#settings, settleMs, signal, expectsLateOrders };
    const {
      lostOrderIds,
      acceptedAfterLeaving: inStores,
      ...checked
    } = stores === undefined ? outside : await withFullAudit(outside, stores, sale);
    const acceptedAfterLeaving =
      inStores ??
      (result.counts.undecided === 0 ? 0 : await countLateOrders(this.#eventIds, orders, journal, this.#api));
    const observed = { decisions: decisionsOf(orders), observedUntil, processes };
    const captureMs = await captureTimes(this.#access.databaseUrl, orders);
    const load = this.#load.summarize(result, { ...observed, lostOrderIds, captureMs });
    const count = (...statuses: string[]): number => orders.filter(({ status }) => statuses.includes(status)).length;
    const seatsSold = new Set(orders.flatMap(({ soldSeatIds }) => soldSeatIds)).size;
    const acksOfLost = this.#observer.acksOf(orders.filter(({ orderId }) => lostOrderIds?.has(orderId)));
    return {
      ...load,
      ...checked,
      shop: { ...shop, acksOfLost },
      counts: { ...load.counts, delivered: count('CONFIRMED', 'REJECTED', 'CANCELLED') },
      figures: { ...load.figures, ...mails, seatsSold, acceptedAfterLeaving, lateRejections: count('REJECTED') },
      details: {
        beganAt: result.beganAt,
        seatMapViolations,
        ...(this.#plan.shard && { failedBuyers: result.failedBuyers }),
        signs: this.#observer.signs(result.beganAt, result.endedAt),
      },
    };
  }

  async #storedDecisions(): Promise<Decisions | undefined> {
    if (!this.#readsDecisions) return undefined;
    const source = storedDecisions(this.#access.databaseUrl ?? '', this.#eventIds, this.#observer.databaseClock);
    return Promise.resolve(source.read(this.#orders)).catch(() => undefined);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#watcher[Symbol.dispose]();
    await Promise.all([this.#load[Symbol.asyncDispose](), this.#observer[Symbol.asyncDispose](), this.#api.destroy()]);
  }

  /** Includes the earlier orders that still waited in the latest seconds. */
  #measureLatest(second: number): LiveVerdict | undefined {
    const seconds = Math.min(second, LIVE_SECONDS);
    const now = steadyNow();
    const period = { beganAt: now - 1000 * seconds, sellingMs: 1000 * seconds, observedUntil: now };
    const { decisions } = this.#watcher;
    const orders = this.#orders.filter(({ orderId }) => (decisions.get(orderId)?.at ?? now) > period.beganAt);
    if (seconds < MIN_LIVE_SECONDS || orders.length === 0) return undefined;
    const signs = this.#observer.signs(period.beganAt, now);
    return { stages: measureSale({ ...signs, ...period, orders, decisions }).stages };
  }

  async open(): Promise<void> {
    const { seed, repeat } = this.#round;
    const [eventId = ''] = this.#eventIds;
    const { shard = { index: 1, count: 1 }, findsLimit } = this.#plan;
    const { profile, seats, rate, seconds } = this.#settings;
    const { free, taken, saleStartsAt } = await openTestEvents(this.#api, this.#target, this.#eventIds);
    if (profile === 'fans') this.#saleStartsAt = saleStartsAt;
    if ((this.#saleStartsAt ?? 0) > (this.#plan.startAt ?? Date.now()) + MAX_MINUTES_UNTIL_SALE * 60_000)
      throw new Error(
        `The sale of ${eventId} opens in more than ${MAX_MINUTES_UNTIL_SALE} minutes. Give it an earlier saleStartsAt.`,
      );
    const { seats: wanted, choice, queues, shops } = profiles[profile];
    const onSale = free.slice(0, seats || wanted);
    this.#hall = hallOf([...free, ...taken], onSale.length);
    // By the id, because shards may see different seats as free. Buyers who should compete get the same seats.
    const isOwn = (seatId: string): boolean => crc32(seatId) % shard.count === shard.index - 1;
    const seatIds = onSale.length === 1 || choice === 'zipf' ? onSale : onSale.filter(isOwn);
    const buyers = findsLimit ? Infinity : Math.ceil((Number(rate) * seconds) / shard.count);
    const venue = { event: { eventId }, seatIds };
    writeFileSync(this.#file(ORDERS_FILE), '', { mode: 0o600 });
    await this.#load.prepare(
      {
        bookingApiUrl: this.#target,
        mapUrl: this.#access.mapUrl,
        venues: { 'warm-up': venue, measurement: venue },
        sessions: queues ? 0 : Math.min(buyers, Math.ceil(free.length / SEATS_PER_SESSION / shard.count)),
        seed: seed + shard.index - 1,
        operatorSecret: this.#access.operatorSecret,
        buyerPrefix: `load-${systemRandom.uint32().toString(36)}`,
        reportsOrders: true,
      },
      { sales: this.#context.plan.rounds - repeat + 1, freeSeats: (shops ? free : onSale).length },
    );
  }

  #appendOrders(orders: readonly AcceptedOrder[]): void {
    try {
      appendFileSync(this.#file(ORDERS_FILE), jsonLines(orders), { mode: 0o600 });
    } catch {
      // The sale goes on. The check writes the whole file again, and reports it if that fails too.
    }
  }

  async #writeFiles(orders: readonly AcceptedOrder[]): Promise<readonly JournalEntry[]> {
    writeFileSync(this.#file(ORDERS_FILE), jsonLines(orders));
    // Read first, because only `close` notices that the file cannot be opened.
    const entries = await this.#load.generator.call('journal');
    const journal = new Journal(this.#file(JOURNAL_FILE));
    for (const entry of entries) journal.write(entry);
    await journal.close();
    return journal.entries;
  }

  /** Later repeats write `orders-2.jsonl` and so on. */
  #file(name: string): string {
    const { repeat } = this.#round;
    return join(this.#context.runDirectory, repeat === 1 ? name : name.replace('.', `-${repeat}.`));
  }
}
