/** One sale in a temporary shop, from the opening order to the audit of its stores. */
import { Journal, type JournalEntry, waitUntilIdle } from '@seatlog/audit';
import { eventIdOf } from '@seatlog/booking';
import { query, until } from '@seatlog/local-stack';
import { systemSleep } from '@seatlog/runtime';
import { BookingApi, isTerminal } from '@seatlog/shop-client';
import type { StackEndpoints } from '@seatlog/ticketing-stack';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { CapacityStep, Measurement } from '../../run/run-folder/attempt.ts';
import type { MeasurementListener } from '../../run/runner/subject.ts';
import { sum } from '../../run/statistics/sum.ts';
import { fetchMetrics, metricValue } from '../../faults/checks/metrics.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { profiles } from '../buyers/profiles.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { statusInShop } from '../observers/order-status.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { ShopObserver } from '../observers/shop-observer.ts';
import { storedDecisions, timesAfterTicket } from '../observers/stored-times.ts';
import { PROMPT_MS } from '../outcomes/confirmations.ts';
import { setSwitches } from '../shop/api-switches.ts';
import { placeOpeningOrder } from '../shop/opening-order.ts';
import { FIRST_WARM_UP, type SaleShop } from '../shop/sale-shops.ts';
import { eventIdsOf, hallOf } from '../venue.ts';
import { collectFacts } from '../verdict/full-audit.ts';
import { saleFigures, saleVerdict } from '../verdict/sale-verdict.ts';
import { type Aftermath, type Progress, SaleTrial, type TrialOptions } from './sale-trial.ts';

/** Includes cancelled orders, so that the count never falls. Leaves out the opening order. */
const CONFIRMED_ORDERS = `SELECT count(*)::int - 1 AS count FROM orders
  WHERE event_id = ANY($1) AND status IN ('CONFIRMED', 'CANCELLED')`;
/**
 * A worker rejects an order whose other seats are not in the log after two minutes. No buyer retries after the sale, so
 * the audit lets that time pass at once.
 */
const AGE_PENDING_ORDERS = `UPDATE orders SET created_at = created_at - interval '2 minutes'
  WHERE id IN (SELECT id FROM orders WHERE event_id = ANY($1) AND status = 'PENDING'
    AND created_at BETWEEN now() - interval '2 minutes' AND now() - interval '2 seconds' FOR UPDATE SKIP LOCKED)`;
const AGE_INTERVAL_MS = 1000;
const NOT_COUNTED = 'the database does not respond, so confirmed orders are counted only when it is back';
const POSTPONE_SALE = 'UPDATE events SET sale_starts_at = $2, revision = revision + 1 WHERE id = ANY($1)';
/** The services read the events once a second, and then load the hall of a changed one. */
const CATALOGUE_MS = 3000;
/** A search for the pace opens the queue of each date before the first fan comes. */
const OPEN_QUEUE_MS = 300;
const WORKER_TIMEOUT_MS = 10_000;
const DECISIONS = 'seatlog_reservation_decisions_total';
const SAMPLE_CONNECTIONS = 4;
const MAX_SESSIONS = 2000;
/** Too few to open a queue. Only the warm-up uses them, because each buyer of a crowd creates its own session. */
const CROWD_SESSIONS = 50;

export class ShopTrial extends SaleTrial {
  protected readonly observer: ShopObserver;
  /** Follows a few orders through the API, to see what their buyers see. */
  protected readonly watcher: OrderWatcher;
  protected readonly decisions: DecisionSource;
  readonly #shop: SaleShop;
  readonly #endpoints: StackEndpoints;
  readonly #api: BookingApi;
  /** The records that each worker has read twice. By process id, because the counters of a restarted worker start at 0. */
  readonly #redelivered = new Map<number, number>();
  readonly #openingOrders = new Journal();
  #isWarm = false;
  #wasCounted = true;

  /** Takes the shop over, and disposes of it. */
  constructor(options: TrialOptions, shop: SaleShop) {
    super(options);
    const { resources, settings } = this;
    const { stack, venues } = (this.#shop = resources.use(shop));
    const { bookingApiUrl, databaseUrl, operatorSecret } = (this.#endpoints = stack.endpoints);
    this.sale = { bookingApiUrl, operatorSecret, eventIds: eventIdsOf(venues.measurement) };
    this.faults = resources.use(new FaultInjector(stack, settings));
    this.faults.beforeWorkerDies = () => this.#readWorkers();
    this.#api = resources.adopt(new BookingApi(bookingApiUrl, SAMPLE_CONNECTIONS), (one) => one.destroy());
    this.watcher = resources.use(new OrderWatcher(statusInShop(this.#api)));
    this.observer = resources.use(new ShopObserver(bookingApiUrl, stack.endpoints, settings.crowd === 'on'));
    this.decisions = storedDecisions(databaseUrl, this.sale.eventIds, this.observer.databaseClock);
  }

  async open(): Promise<void> {
    const { settings, seed, context } = this;
    const { venues, sharing } = this.#shop;
    const { bookingApiUrl, databaseUrl } = this.#endpoints;
    if (settings.guards === 'none') await query(databaseUrl, 'DROP INDEX reservations_one_live_per_seat');
    await Promise.all(Object.values(venues).map((one) => placeOpeningOrder(bookingApiUrl, one, this.#openingOrders)));
    for (const eventId of this.sale.eventIds.slice(1))
      await until(`${eventId} is on sale`, async () => (await this.#api.seats(eventId)).status === 200, context);
    // Creating sessions would take much of the time of a cell in a shared shop, so buyers reuse them after a second.
    const rate = Number(settings.rate);
    const buyers = sharing === 'none' ? rate * settings.seconds : Math.max(rate, FIRST_WARM_UP.rate);
    const sessions = profiles[settings.profile].queues ? CROWD_SESSIONS : Math.min(MAX_SESSIONS, Math.ceil(buyers));
    await this.prepare({ bookingApiUrl, venues, sessions, seed });
    this.#isWarm = settings['warm-up'] > 0 || sharing === 'first';
    if (this.#isWarm) context.onProgress('warming up');
    if (sharing === 'first') await this.warmUp(FIRST_WARM_UP.rate, FIRST_WARM_UP.seconds, 1);
    await this.#shop.applySettings();
    this.faults?.supervise();
  }

  offer(rate: number, seconds: number): Promise<CapacityStep> {
    return this.warmUp(rate, seconds);
  }

  override async measure(rate: number, listener: MeasurementListener): Promise<void> {
    const { mode, profile, 'work-per-seat': workPerSeatMs } = this.settings;
    // Orders of the warm-up that still wait would take the workers' time away from the measured ones.
    if (this.#isWarm && workPerSeatMs > 0) await waitUntilIdle(this.#endpoints);
    if (mode === 'sync') await setSwitches(this.#endpoints, { workPerSeatMs });
    else this.#shop.stack.simulate({ workPerSeatMs });
    if (profile === 'fans' && this.earlyMs > 0) await this.#postponeSale();
    await super.measure(rate, listener);
  }

  protected override async progress(): Promise<Progress> {
    const total = await this.observer.count(CONFIRMED_ORDERS, this.sale.eventIds);
    if (total === undefined && this.#wasCounted) this.context.onProgress(NOT_COUNTED);
    this.#wasCounted = total !== undefined;
    return { total };
  }

  protected async check(load: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const { settings, watcher } = this;
    const venue = this.#shop.venues.measurement;
    this.context.onProgress('waiting until all work is done, then auditing', 'checking');
    const waitMs = (await this.#waitUntilIdle(signal)) ? undefined : 0;
    const observed = { decisions: await this.decisions.read(load.orders), observedUntil: steadyNow() };
    await settle(watcher, watcher.orders.length, PROMPT_MS, signal);
    const seen = watcher.orders.flatMap(({ orderId, userId, idempotencyKey, seatIds, status, checkedAt: at = 0 }) => {
      const order = { orderId, userId, idempotencyKey, eventId: eventIdOf(seatIds[0] ?? '') };
      return isTerminal(status) ? ({ ...order, request: 'status', at, status } satisfies JournalEntry) : [];
    });
    await this.#readWorkers();
    const { captureMs, mails } = await timesAfterTicket(this.#endpoints.databaseUrl, load, signal);
    const journal = [...this.#openingOrders.entries, ...(await this.generator.call('journal')), ...seen];
    const facts = await collectFacts(this.#endpoints, { journal, load, settings, signal }, waitMs);
    const checked = saleVerdict(facts, settings);
    const figures = saleFigures(facts, venue);
    return {
      ...observed,
      ...checked,
      captureMs,
      figures: { ...checked.figures, ...figures, ...mails, redeliveredEvents: sum([...this.#redelivered.values()]) },
      violations: [
        ...checked.violations,
        ...(await this.generator.call('wrongRefusals')),
        ...checkProfile(load, settings, venue.seatIds.length - figures.seatsSold),
      ],
    };
  }

  protected describe({ verdict }: Aftermath): Partial<Measurement> {
    const { acks, partitions, mode } = this.settings;
    const { definition, openingSeatId, seatIds } = this.#shop.venues.measurement;
    return {
      shop: { acks: [acks], acksOfLost: verdict.lost?.found && mode === 'async' ? [acks] : [], partitions },
      // The opening order takes a seat of an event file. A generated hall has an extra one.
      hall: hallOf(definition ? [openingSeatId, ...seatIds] : seatIds),
    };
  }

  /** A worker that does not respond is omitted. */
  async #readWorkers(): Promise<void> {
    for (const { name, pid } of this.#shop.stack.processes.values()) {
      if (!name.startsWith('reservation-worker')) continue;
      const metrics = await fetchMetrics(this.#endpoints.apps[name] ?? '', WORKER_TIMEOUT_MS);
      if (metrics !== '') this.#redelivered.set(pid, metricValue(metrics, DECISIONS, 'kind="duplicate"') ?? 0);
    }
  }

  /** Closes the sale again after the opening order, so that fans can come early. */
  async #postponeSale(): Promise<void> {
    const { eventIds } = this.sale;
    const queuesMs = this.plan.findsPace ? OPEN_QUEUE_MS * eventIds.length : 0;
    const opening = new Date(Math.max(Date.now() + CATALOGUE_MS + queuesMs, this.plan.startAt ?? 0) + this.earlyMs);
    this.sale = { ...this.sale, startsAt: opening.getTime() };
    await query(this.#endpoints.databaseUrl, POSTPONE_SALE, [eventIds, opening]);
    await systemSleep(CATALOGUE_MS, this.context.signal);
  }

  /** Waits as long as the workers make progress. After a timeout, the audit reports what is unfinished. */
  async #waitUntilIdle(signal: AbortSignal): Promise<boolean> {
    const age = () => query(this.#endpoints.databaseUrl, AGE_PENDING_ORDERS, [this.sale.eventIds]).catch(() => null);
    using _ageing = this.settings.fault === 'none' ? null : setInterval(() => void age(), AGE_INTERVAL_MS);
    for (;;) {
      const decided = await this.decisions.count();
      if (await waitUntilIdle(this.#endpoints)) return true;
      if (signal.aborted || (await this.decisions.count()) === decided) return false;
    }
  }
}

function checkProfile({ figures, counts }: LoadResult, settings: Settings, unsoldSeats: number): readonly string[] {
  const allowsOne = settings.profile === 'hot-seat' && settings.guards !== 'none' && settings.fault === 'none';
  const sawSoldOut = settings.profile === 'queue' && Boolean(figures['soldOutBuyers']);
  return [
    allowsOne && counts.acked > 1 && `${counts.acked} orders were accepted for one seat.`,
    sawSoldOut && unsoldSeats > 0 && `Buyers saw "sold out", but ${unsoldSeats} seats are not sold.`,
  ].filter((problem) => problem !== false);
}
