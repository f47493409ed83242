/** One sale in a shop of the lab, from the opening order to the audit. */
import { reservationEvents } from '@seatlog/booking';
import { createClient, securityFromEnvironment } from '@seatlog/kafka-client';
import { query, until } from '@seatlog/local-stack';
import type { Stack } from '@seatlog/ticketing-stack';
import { abortable, CommandError, systemSleep } from '@seatlog/runtime';
import { type AuditFacts, collectWhenIdle, Journal, type JournalEntry, waitUntilIdle } from '@seatlog/audit';
import { BookingApi } from '@seatlog/shop-client';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { CapacityStep, FaultRecord, Measurement, ShopSettings } from '../../../engine/run-folder/attempt.ts';
import type { MeasurementListener, SubjectContext, Trial } from '../../../engine/runner/subject.ts';
import { setSwitches } from '../shop/api-switches.ts';
import { PROMPT_MS } from '../outcomes/confirmations.ts';
import { hasUndecidedPayments } from '../outcomes/failures.ts';
import { saleFigures, saleVerdict, withEffect } from '../verdict/sale-verdict.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { afterReconciliation, withoutLateOrders } from '../verdict/full-audit.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { captureTimes } from '../observers/capture-times.ts';
import { mailFigures } from '../observers/mail-times.ts';
import { profiles } from '../buyers/profiles.ts';
import { placeOpeningOrder } from '../shop/opening-order.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { buyersBeforeFault } from '../faults/sale-faults.ts';
import { type Processes, SaleLoad } from './sale-load.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import type { SaleGenerator } from '../buyers/start-generator.ts';
import { FIRST_WARM_UP, type SaleShop } from '../shop/sale-shops.ts';
import { plannedBuyers, WARM_UP_SHARE } from '../shop/sale-stack.ts';
import { ShopObserver } from '../observers/shop-observer.ts';
import { storedDecisions } from '../observers/stored-decisions.ts';
import { WorkerCounters } from '../observers/worker-counters.ts';
import { eventIdsOf, hallOf, type Venue } from '../venue.ts';

/** Includes cancelled orders, so that the count never falls. */
const CONFIRMED_ORDERS = `SELECT count(*)::int FROM orders WHERE event_id = ANY($1) AND status IN ('CONFIRMED', 'CANCELLED')`;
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
const SAMPLE_CONNECTIONS = 4;
const MAX_SESSIONS = 2000;
/** Too few to open a queue. Only the warm-up uses them, because each buyer of a crowd creates its own session. */
const CROWD_SESSIONS = 50;

export class SaleTrial implements Trial {
  readonly #resources = new AsyncDisposableStack();
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #seed: number;
  readonly #venue: Venue;
  readonly #eventIds: readonly string[];
  readonly #stack: Stack;
  readonly #shop: SaleShop;
  readonly #api: BookingApi;
  readonly #faults: FaultInjector;
  readonly #workers: WorkerCounters;
  readonly #observer: ShopObserver;
  /** Follows a few orders through the API, to see what their buyers see. */
  readonly #samples: OrderWatcher;
  readonly #decisions: DecisionSource;
  readonly #load: SaleLoad;
  readonly #openingOrders = new Journal();
  #hasRehearsed = false;
  #measured: readonly [LoadResult, FaultRecord | null] | null = null;

  /** Takes the shop and the generator over, and disposes of them. */
  constructor(context: SubjectContext, settings: Settings, seed: number, shop: SaleShop, generator: SaleGenerator) {
    const { stack, venues } = this.#resources.use(shop);
    this.#eventIds = eventIdsOf(venues.measurement);
    this.#context = context;
    this.#settings = settings;
    this.#seed = seed;
    this.#venue = venues.measurement;
    this.#stack = stack;
    this.#shop = shop;
    this.#faults = this.#resources.use(new FaultInjector(stack, settings));
    this.#workers = new WorkerCounters(stack);
    const { bookingApiUrl, databaseUrl, brokers } = stack.endpoints;
    this.#api = this.#resources.adopt(new BookingApi(bookingApiUrl, SAMPLE_CONNECTIONS), (one) => one.destroy());
    this.#samples = this.#resources.use(new OrderWatcher(this.#api));
    const access = { databaseUrl, brokers };
    this.#observer = this.#resources.use(new ShopObserver(bookingApiUrl, access, settings.crowd === 'on'));
    this.#decisions = storedDecisions(databaseUrl, this.#eventIds, this.#observer.databaseClock);
    this.#load = this.#resources.use(new SaleLoad(context, settings, this.#decisions, this.#observer, generator));
  }

  pids(): ReadonlyMap<string, number> {
    const running = [...this.#stack.processes].filter(([, { isRunning }]) => isRunning);
    return new Map(running.map(([name, { pid }]) => [name, pid])).set('generator', this.#load.generator.pid);
  }

  offer(rate: number, seconds: number): Promise<CapacityStep> {
    return this.#rehearse(Math.ceil(rate * WARM_UP_SHARE), seconds);
  }

  async measure(rate: number, listener: MeasurementListener): Promise<void> {
    let reported = Promise.resolve();
    // Starts with the opening order.
    let confirmed = 1;
    let wasCounted = true;
    // Orders of the warm-up that still wait would take the workers' time away from the measured ones.
    if (this.#hasRehearsed && this.#settings['work-per-seat'] > 0) await waitUntilIdle(this.#stack.endpoints);
    const work = { workPerSeatMs: this.#settings['work-per-seat'] };
    if (this.#settings.mode === 'sync') await setSwitches(this.#stack.endpoints, work);
    else this.#stack.simulate(work);
    this.#faults.onMessage = (message) => {
      this.#load.noteFault(message);
      listener.onFault(message);
    };
    const middle = Promise.withResolvers<void>();
    const half = buyersBeforeFault(this.#settings, this.#venue.seatIds.length);
    this.#load.generator.onEvent = (event) => {
      if (event.type === 'progress') return this.#context.onProgress(event.message);
      if (event.type === 'orders') return event.orders.forEach((order) => this.#samples.add(order));
      if ((event.point.fans?.bought ?? 0) >= (half ?? 0)) middle.resolve();
      // Waits for the previous second, so that a slow response does not change their order.
      const counting = this.#observer.count(CONFIRMED_ORDERS, this.#eventIds);
      const { lag } = this.#observer;
      reported = Promise.all([counting, reported]).then(([count]) => {
        if (count === null && wasCounted) this.#context.onProgress(NOT_COUNTED);
        wasCounted = count !== null;
        listener.onSecond({ ...event.point, delivered: (count ?? confirmed) - confirmed, lag, isr: null });
        confirmed = count ?? confirmed;
      });
    };
    const { stopSignal } = this.#context;
    const saleStartsAt = await this.#postponeSale();
    const cue = half === undefined ? undefined : abortable(middle.promise, stopSignal);
    const selling = this.#load.measure(rate, saleStartsAt, this.#stack.endpoints.operatorSecret);
    const injecting = this.#faults.run(this.#seed, () => this.#workers.readWorkers(), selling, cue);
    this.#measured = await Promise.all([
      selling.finally(middle.resolve),
      abortable(injecting, stopSignal).catch((error: unknown) => {
        if (stopSignal?.aborted) return null;
        throw error;
      }),
    ]);
    await reported;
  }

  async evaluate(_: unknown, peakCores: ReadonlyMap<string, number>): Promise<Measurement> {
    if (this.#measured === null) throw new Error('The sale has not been measured');
    const [load, record] = this.#measured;
    const fault = record && { ...record, spans: this.#faults.spansSince(load.beganAt) };
    const processes = { pids: this.pids(), peakCores };
    const audit = (signal: AbortSignal): Promise<Measurement> => this.#audit(load, fault, processes, signal);
    const { definition, openingSeatId, seatIds } = this.#venue;
    // The opening order takes a seat of an event file. A generated hall has an extra one.
    const hall = hallOf(definition ? [openingSeatId, ...seatIds] : seatIds);
    const measurement = await this.#load.checkUnlessStopped(load, processes, audit);
    return { shop: this.#shopSettings(false), hall, ...(fault && { fault }), ...measurement };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  #rehearse(rate: number, seconds: number): Promise<CapacityStep> {
    this.#hasRehearsed = true;
    return this.#load.rehearse(rate, seconds);
  }

  /** Closes the sale again after the opening order, so that fans can come early. Returns when it opens. */
  async #postponeSale(): Promise<number | undefined> {
    if (this.#settings.profile !== 'fans' || this.#load.earlyMs === 0) return undefined;
    const queuesMs = this.#context.plan.load?.findsPace ? OPEN_QUEUE_MS * this.#eventIds.length : 0;
    const firstFanAt = Math.max(Date.now() + CATALOGUE_MS + queuesMs, this.#context.plan.load?.startAt ?? 0);
    const opening = new Date(firstFanAt + this.#load.earlyMs);
    await query(this.#stack.endpoints.databaseUrl, POSTPONE_SALE, [this.#eventIds, opening]);
    await systemSleep(CATALOGUE_MS, this.#context.signal);
    return opening.getTime();
  }

  #shopSettings(hasLost: boolean): ShopSettings {
    const { acks, partitions, mode } = this.#settings;
    return { acks: [acks], acksOfLost: hasLost && mode === 'async' ? [acks] : [], partitions };
  }

  /** Waits as long as the workers make progress. After a timeout, the audit reports what is unfinished. */
  async #waitUntilIdle(signal: AbortSignal): Promise<boolean> {
    const age = () => query(this.#stack.endpoints.databaseUrl, AGE_PENDING_ORDERS, [this.#eventIds]).catch(() => null);
    using _ageing = this.#settings.fault === 'none' ? null : setInterval(() => void age(), AGE_INTERVAL_MS);
    for (;;) {
      const decided = await this.#decisions.count();
      if (await waitUntilIdle(this.#stack.endpoints)) return true;
      if (signal.aborted || (await this.#decisions.count()) === decided) return false;
    }
  }

  /** A shop seems idle until its workers have noticed that the log has lost records, so this may wait again. */
  async #collectFacts(
    { failures }: LoadResult,
    journal: readonly JournalEntry[],
    wasIdle: boolean,
    signal: AbortSignal,
  ): Promise<AuditFacts> {
    const { endpoints } = this.#stack;
    const collect = () => collectWhenIdle(endpoints, journal, wasIdle ? undefined : 0);
    const collecting = hasUndecidedPayments(failures)
      ? withoutLateOrders(endpoints.brokers, collect, signal)
      : collect();
    return (await collecting).facts;
  }

  async #audit(
    load: LoadResult,
    fault: FaultRecord | null,
    processes: Processes,
    signal: AbortSignal,
  ): Promise<Measurement> {
    const { endpoints } = this.#stack;
    this.#context.onProgress('waiting until all work is done, then auditing', 'checking');
    const isIdle = await this.#waitUntilIdle(signal);
    const observed = { decisions: await this.#decisions.read(load.orders), observedUntil: steadyNow(), processes };
    await settle(this.#samples, this.#samples.orders, PROMPT_MS, signal);
    const seen = [...this.#samples.seen.values()];
    await this.#workers.readWorkers();
    const mails = load.fans && (await mailFigures(endpoints.databaseUrl, load.orders, signal));
    const journal = await this.#load.generator.call('journal');
    const facts = await this.#collectFacts(load, [...this.#openingOrders.entries, ...journal, ...seen], isIdle, signal);
    const reconciled =
      this.#settings.guards === 'all' && isIdle ? await afterReconciliation(facts, endpoints.redisUrl, signal) : facts;
    const { verdict, violations, unfinished, lostOrderIds, acceptedAfterLeaving } = saleVerdict(
      reconciled,
      this.#settings,
    );
    const captureMs = await captureTimes(endpoints.databaseUrl, load.orders);
    const measurement = this.#load.summarize(load, { ...observed, lostOrderIds, captureMs });
    const { storedOrders, recordsByPartition, figures } = saleFigures(facts, this.#venue);
    return {
      ...measurement,
      check: 'full',
      counts: { ...load.counts, delivered: storedOrders },
      figures: {
        ...figures,
        ...measurement.figures,
        ...mails,
        redeliveredEvents: this.#workers.redeliveredEvents,
        acceptedAfterLeaving: acceptedAfterLeaving ?? 0,
      },
      verdict,
      unfinished,
      shop: this.#shopSettings(Boolean(verdict.lost?.found)),
      violations: [
        ...violations,
        ...this.#faults.problems,
        ...checkProfile(load, this.#settings, this.#venue.seatIds.length - figures.seatsSold),
      ],
      // A shared shop has more partitions than the sale uses.
      recordsByPartition: recordsByPartition.slice(
        0,
        this.#shop.sharing === 'none' ? undefined : this.#settings.partitions,
      ),
      ...(fault === null ? {} : { fault: withEffect(fault, this.#settings, verdict.lost?.found ?? 0) }),
    };
  }

  async open(): Promise<void> {
    const { venues, sharing } = this.#shop;
    const settings = this.#settings;
    const { bookingApiUrl, databaseUrl, brokers } = this.#stack.endpoints;
    if (sharing === 'none') await checkPartitions(brokers, settings.partitions);
    if (settings.guards === 'none') await query(databaseUrl, 'DROP INDEX reservations_one_live_per_seat');
    await Promise.all(
      Object.values(venues).map(({ event: { eventId }, openingSeatId: seatId }) =>
        placeOpeningOrder({ bookingApiUrl, eventId, seatId }, this.#openingOrders),
      ),
    );
    for (const eventId of this.#eventIds.slice(1))
      await until(`${eventId} is on sale`, async () => (await this.#api.seats(eventId)).status === 200, {
        signal: this.#context.signal,
      });
    // Creating sessions would take much of the time of a cell in a shared shop, so buyers reuse them after a second.
    const ofOneSecond = Math.max(plannedBuyers(settings, 1), FIRST_WARM_UP.rate);
    const buyers = sharing === 'none' ? plannedBuyers(settings, settings.seconds) : ofOneSecond;
    const sessions = profiles[settings.profile].queues ? CROWD_SESSIONS : Math.min(MAX_SESSIONS, Math.ceil(buyers));
    await this.#load.prepare({ bookingApiUrl, venues, sessions, seed: this.#seed });
    if (settings['warm-up'] > 0 || sharing === 'first') this.#context.onProgress('warming up');
    if (sharing === 'first') await this.#rehearse(FIRST_WARM_UP.rate, FIRST_WARM_UP.seconds);
    await this.#shop.applySettings();
    this.#faults.supervise();
  }
}

function checkProfile({ crowd, counts }: LoadResult, settings: Settings, unsoldSeats: number): readonly string[] {
  const allowsOne = settings.profile === 'hot-seat' && settings.guards !== 'none' && settings.fault === 'none';
  const { soldOutBuyers = 0 } = crowd ?? {};
  return [
    allowsOne && counts.acked > 1 && `${counts.acked} orders were accepted for one seat.`,
    soldOutBuyers > 0 && unsoldSeats > 0 && `Buyers saw "sold out", but ${unsoldSeats} seats are not sold.`,
  ].filter((problem) => problem !== false);
}

/** External brokers may already have the topic, with another number of partitions than the settings. */
async function checkPartitions(brokers: string, expected: number): Promise<void> {
  await using client = createClient({ brokers, clientId: 'seatlog-lab', ...securityFromEnvironment() });
  const [topic] = await client.admin().describeTopics([reservationEvents.name]);
  const found = topic?.partitions.length ?? 0;
  if (found === expected) return;
  throw new CommandError(
    `${reservationEvents.name} has ${found} partitions on these brokers, not ${expected}. Use --partitions ${found}, or delete the topic.`,
  );
}
