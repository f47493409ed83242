/** One sale in a shop that is already running. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { Journal, type JournalEntry } from '@seatlog/audit';
import { systemRandom } from '@seatlog/runtime';
import { BookingApi, type SiteOptions } from '@seatlog/shop-client';
import type { Simulated } from '@seatlog/view-contracts';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { Hall, Measurement } from '../../run/run-folder/attempt.ts';
import { jsonLines } from '../../run/run-folder/run-folder.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { profiles } from '../buyers/profiles.ts';
import { measureSale } from '../measures/measure-sale.ts';
import { settle } from '../observers/decision-source.ts';
import { decisionsOf, statusInShop } from '../observers/order-status.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { type ObserverAccess, ShopObserver } from '../observers/shop-observer.ts';
import { storedDecisions, timesAfterTicket } from '../observers/stored-times.ts';
import { openTestEvents } from '../shop/target-event.ts';
import { hallOf } from '../venue.ts';
import { type Stores, withFullAudit } from '../verdict/full-audit.ts';
import { CHECK_CONNECTIONS, checkSeatMaps, outsideVerdict, readOrders } from '../verdict/outside-check.ts';
import { type Aftermath, type Progress, SaleTrial, type TrialOptions } from './sale-trial.ts';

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

export class TargetTrial extends SaleTrial {
  protected readonly observer: ShopObserver;
  protected readonly watcher: OrderWatcher;
  protected readonly decisions: OrderWatcher;
  readonly #access: ShopAccess;
  readonly #repeat: number;
  readonly #api: BookingApi;
  /** Only if the times of the decisions come from the database. */
  readonly #databaseUrl: string | undefined;
  #hall: Hall | undefined;

  /** `repeat` counts from 1. */
  constructor(options: TrialOptions, repeat: number, access: ShopAccess) {
    super(options);
    const { target = '', event } = this.plan;
    this.sale = { bookingApiUrl: target, eventIds: event?.split(',') ?? [], operatorSecret: access.operatorSecret };
    this.simulated = access.simulated?.();
    this.#access = access;
    this.#repeat = repeat;
    this.#api = this.resources.adopt(new BookingApi(target, CHECK_CONNECTIONS), (one) => one.destroy());
    // A crowd saturates the shop, so each request of the test itself costs it a part of an order.
    const isCrowd = this.settings.crowd === 'on';
    this.#databaseUrl = isCrowd ? access.databaseUrl : undefined;
    const mode = this.#databaseUrl !== undefined && !access.measuresSeconds ? 'rough' : 'exact';
    this.decisions = this.watcher = this.resources.use(new OrderWatcher(statusInShop(this.#api), mode));
    this.observer = this.resources.use(new ShopObserver(target, access, isCrowd));
  }

  override pids(): ReadonlyMap<string, number> {
    return new Map([...Object.entries(this.#access.pids?.() ?? {}), ...super.pids()]);
  }

  async open(): Promise<void> {
    const { bookingApiUrl, eventIds, operatorSecret } = this.sale;
    const [eventId = ''] = eventIds;
    const { shard = { index: 1, count: 1 }, findsLimit, startAt = Date.now() } = this.plan;
    const { profile, seats, rate, seconds } = this.settings;
    const { free, taken, saleStartsAt } = await openTestEvents(this.#api, bookingApiUrl, eventIds);
    if (profile === 'fans') this.sale = { ...this.sale, startsAt: saleStartsAt };
    if ((this.sale.startsAt ?? 0) > startAt + MAX_MINUTES_UNTIL_SALE * 60_000)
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
    await this.prepare(
      {
        bookingApiUrl,
        mapUrl: this.#access.mapUrl,
        venues: { 'warm-up': venue, measurement: venue },
        sessions: queues ? 0 : Math.min(buyers, Math.ceil(free.length / SEATS_PER_SESSION / shard.count)),
        seed: this.seed + shard.index - 1,
        operatorSecret,
        buyerPrefix: `load-${systemRandom.uint32().toString(36)}`,
        reportsOrders: true,
      },
      { sales: this.context.plan.rounds - this.#repeat + 1, freeSeats: (shops ? free : onSale).length },
    );
  }

  protected override onOrders(orders: readonly AcceptedOrder[]): void {
    super.onOrders(orders);
    try {
      appendFileSync(this.#file(ORDERS_FILE), jsonLines(orders), { mode: 0o600 });
    } catch {
      // The sale goes on. The check writes the whole file again, and reports it if that fails too.
    }
  }

  /** The stages include the earlier orders that still waited in the latest seconds. */
  protected override progress(second: number): Progress {
    const progress = super.progress(second) as Progress;
    const seconds = Math.min(second, LIVE_SECONDS);
    if (!this.#access.measuresSeconds || seconds < MIN_LIVE_SECONDS) return progress;
    const now = steadyNow();
    const period = { beganAt: now - 1000 * seconds, sellingMs: 1000 * seconds, observedUntil: now };
    const orders = this.watcher.orders.filter(({ decidedAt = now }) => decidedAt > period.beganAt);
    if (orders.length === 0) return progress;
    const sale = { ...this.observer.signs(period.beganAt, now), ...period, orders, decisions: decisionsOf(orders) };
    return { ...progress, verdict: { stages: measureSale(sale).stages } };
  }

  protected async check(load: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const { watcher, settings, context } = this;
    const { settleMs, findsLimit, shard } = this.plan;
    const { stores, databaseUrl } = this.#access;
    context.onProgress(`checking ${watcher.orders.length} orders`, 'checking');
    // A search has waited after each step.
    if (!findsLimit) await settle(watcher, watcher.orders.length, settleMs, signal);
    watcher[Symbol.dispose]();
    const waits = { waitMs: watcher.backlog > 0 ? 0 : settleMs, silenceMs: settleMs, signal };
    const orders = await readOrders(watcher.orders, statusInShop(this.#api), waits);
    const observedUntil = steadyNow();
    if (this.#databaseUrl !== undefined) {
      const source = storedDecisions(this.#databaseUrl, this.sale.eventIds, this.observer.databaseClock);
      const stored = await Promise.resolve(source.read(orders)).catch(() => undefined);
      for (const order of orders) order.decidedAt &&= stored?.get(order.orderId)?.at ?? order.decidedAt;
    }
    const journal = await this.#writeFiles(orders);
    const seatMapViolations = [
      ...(await checkSeatMaps(orders, this.#api, settleMs, signal)),
      ...(await this.generator.call('wrongRefusals')),
    ];
    if (stores !== undefined) context.onProgress('auditing the stores');
    const outside = outsideVerdict(orders, seatMapViolations);
    const checked = await withFullAudit(outside, stores, { journal, load, settings, signal }, settleMs);
    const { captureMs, mails } = await timesAfterTicket(databaseUrl, load, signal);
    const signs = this.observer.signs(load.beganAt, load.endedAt);
    const details = shard && { load: { ...load, orders: [] }, seatMapViolations, signs };
    const figures = { ...checked.figures, ...mails };
    return { ...checked, figures, decisions: decisionsOf(orders), observedUntil, captureMs, details };
  }

  protected async describe({ check, lostOrderIds }: Aftermath): Promise<Partial<Measurement>> {
    const { orders } = this.watcher;
    // These files may be why the check has failed, and a second failure must not lose the figures.
    if (check === undefined) await this.#writeFiles(orders).catch(() => undefined);
    const { acks, partitions } = this.observer;
    const acksOfLost = this.observer.acksOf(orders.filter(({ orderId }) => lostOrderIds?.has(orderId)));
    return { shop: { acks, partitions, acksOfLost, simulated: this.#access.simulated?.() }, hall: this.#hall };
  }

  async #writeFiles(orders: readonly AcceptedOrder[]): Promise<readonly JournalEntry[]> {
    writeFileSync(this.#file(ORDERS_FILE), jsonLines(orders));
    // Read first, because only `close` notices that the file cannot be opened.
    const entries = await this.generator.call('journal');
    const journal = new Journal(this.#file(JOURNAL_FILE));
    for (const entry of entries) journal.write(entry);
    await journal.close();
    return journal.entries;
  }

  /** Later repeats write `orders-2.jsonl` and so on. */
  #file(name: string): string {
    return join(this.context.runDirectory, this.#repeat === 1 ? name : name.replace('.', `-${this.#repeat}.`));
  }
}
