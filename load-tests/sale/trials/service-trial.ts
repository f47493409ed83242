/** One sale of a user's own service, through its driver. The study starts that service, or names its address. */
import { randomInt } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { readBooks } from '@seatlog/payments';
import { abortable, errorMessage, systemRandom } from '@seatlog/runtime';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { CapacityStep, Measurement } from '../../run/run-folder/attempt.ts';
import type { Partition } from '../../run/run-folder/sale-facts.ts';
import { type MeasurementListener, SetUpError } from '../../run/runner/subject.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { mayHaveUnknownOrder, type SentPurchase } from '../buyers/purchases.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { DriverStatus } from '../observers/driver-status.ts';
import { decisionsOf, type SeenOrder } from '../observers/order-status.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { ServiceObserver } from '../observers/service-observer.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { auditService } from '../service-audit/audit-service.ts';
import { RECOVERY_MS, type Service } from '../service-audit/check.ts';
import { isBuyerOfCheck, Sale } from '../service-audit/sale.ts';
import { createVenues, seatsFor } from '../shop/sale-stack.ts';
import type { ServiceStack } from '../shop/service-stack.ts';
import { StartSteps } from '../shop/start-steps.ts';
import { checkService, watchDriver } from './check-service.ts';
import { writeAuditedOrders } from './driver-shards.ts';
import { type Aftermath, SaleTrial, type TrialOptions } from './sale-trial.ts';

/** With stores that outlive a test, its seats begin at a random number, so that earlier tests have not sold them. */
const MAX_FIRST_SEAT = 500_000;
const POLL_MS = 100;

/** Shards must begin at the same seat, so they derive it from their common start. */
function randomFirstSeat({ shard, startAt }: LoadPlan): number {
  return shard === undefined ? randomInt(1, MAX_FIRST_SEAT) : 1 + (crc32(String(startAt)) % (MAX_FIRST_SEAT - 1));
}

export class ServiceTrial extends SaleTrial {
  protected readonly observer: ServiceObserver;
  protected watcher: OrderWatcher;
  protected readonly decisions: DecisionSource = {
    count: () => this.watcher.count(),
    read: () => this.#decisionsOf(this.watcher.orders),
  };
  /** Null with a target. */
  readonly #stack: ServiceStack | null;
  readonly #steps: StartSteps;
  /** Rejects if the driver blocks its process, or returns what it must not. */
  readonly #mistake = Promise.withResolvers<never>();
  readonly #status = new DriverStatus((id) =>
    this.generator.call('status', id).catch((error: unknown) => {
      this.#mistake.reject(error);
      return 'PENDING' as const;
    }),
  );

  /** Of the sale, without the requests that follow its check. */
  #partitions: Partition[] | undefined;
  #hall: readonly string[] = [];
  readonly #buyerPrefix = `load-${systemRandom.uint32().toString(36)}`;

  /** Takes the stack over, and disposes of it. */
  constructor(options: TrialOptions, stack: ServiceStack | null, steps = new StartSteps(options.context)) {
    super(options);
    const { resources, plan } = this;
    this.#stack = resources.use(stack);
    this.#steps = steps;
    this.#mistake.promise.catch(() => undefined);
    if (stack) this.faults = resources.use(new FaultInjector(stack, this.settings, plan.topic ?? null));
    if (this.faults) this.faults.isAlive = (name, signal) => this.#isAlive(name, signal);
    this.observer = resources.use(new ServiceObserver(stack?.endpoints.brokers ?? this.context.external.brokers, plan));
    this.watcher = resources.use(new OrderWatcher(this.#status.read, 'unordered'));
  }

  async open(): Promise<void> {
    await this.#explaining(this.#start(), true);
    this.faults?.supervise();
  }

  offer(rate: number, seconds: number): Promise<CapacityStep> {
    return this.#explaining(this.warmUp(rate, seconds), true);
  }

  override async measure(rate: number, listener: MeasurementListener): Promise<void> {
    // Orders of the warm-up that still wait would take the workers' time away from the measured ones.
    await this.#settle(this.context.signal);
    await this.#explaining(this.generator.call('forgetPurchases'), false);
    this.watcher[Symbol.dispose]();
    this.watcher = this.resources.use(new OrderWatcher(this.#status.read, 'unordered'));
    // During a fault, a process may exit and be restarted, as in a deployment.
    await this.#explaining(super.measure(rate, listener), this.settings.fault === 'none');
  }

  protected async check(load: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const time = `${this.plan.settleMs / 1000} s`;
    this.context.onProgress(`checking ${load.orders.length} orders, with up to ${time} for each decision`, 'checking');
    const aftermath = await Promise.race([this.#check(signal), this.#mistake.promise]);
    if (this.plan.shard === undefined) return aftermath;
    writeAuditedOrders(this.context.runDirectory, load.orders, aftermath);
    const signs = this.observer.signs(load.beganAt, load.endedAt);
    return { ...aftermath, details: { load: { ...load, orders: [] }, observedUntil: aftermath.observedUntil, signs } };
  }

  protected async describe({ verdict }: Aftermath): Promise<Partial<Measurement>> {
    const partitions = this.#partitions ?? (await this.observer.partitions());
    const acks = this.#stack ? [this.settings.acks] : [];
    // The acks explain a loss only if they permit one.
    const acksOfLost = verdict.lost?.found && verdict.lost.expected !== 'none' ? acks : [];
    return {
      shop: { acks, acksOfLost, partitions: partitions.length || null },
      // A driver does not say where an order spends its time, or which member handles it.
      stages: [],
      members: { workers: [], partitions, brokers: [], apis: [] },
      recordsByPartition: partitions.map(({ records }) => records),
    };
  }

  async #check(signal: AbortSignal): Promise<Aftermath> {
    const { plan, settings, generator, watcher, observer } = this;
    const [stack, status] = [this.#stack, this.#status];
    const sale = new Sale(watcher.orders, this.#hall.map(Number), this.#buyerPrefix, {
      order: (purchase) => generator.call('order', purchase, RECOVERY_MS),
      purchases: () => generator.call('purchases'),
      readStatus: status.read,
      clock: status,
      signal,
    });
    const workers = this.faults?.processes(stack?.running('worker').map(({ name }) => name) ?? []) ?? [];
    const providerUrl = stack?.endpoints.paymentSimulatorUrl;
    const service: Service = {
      ...{ ...plan, settings, sale, signal },
      log: observer.client ? { client: observer.client, firstOffsets: observer.firstOffsets } : null,
      started: stack && { databaseUrl: stack.endpoints.databaseUrl, workers },
      readBooks: providerUrl === undefined ? null : () => readBooks(providerUrl),
    };
    this.#partitions = await observer.partitions();
    const checked = await auditService(service, status, () => watcher[Symbol.dispose]());
    return { ...checked, decisions: await this.#decisionsOf(sale.orders) };
  }

  /**
   * A service without a filter accepts every competitor, and turns the losers away later. A bad card turns its buyer away
   * too, and the audit of the money judges whether the card was bad.
   */
  async #decisionsOf(orders: readonly SeenOrder[]): Promise<Decisions> {
    const purchases = await Promise.race([this.generator.call('purchases'), this.#mistake.promise]);
    const rejected = new Set(
      orders.flatMap(({ status, idempotencyKey }) => (status === 'REJECTED' ? idempotencyKey : [])),
    );
    const mayHaveHeld = (purchase: SentPurchase): boolean =>
      purchase.response === 'accepted'
        ? !rejected.has(purchase.key) || purchase.seats.length > 1
        : mayHaveUnknownOrder(purchase);
    const holders = Map.groupBy(
      purchases.filter(mayHaveHeld).flatMap(({ buyer, seats }) => seats.map((seat) => ({ buyer, seat }))),
      ({ seat }) => String(seat),
    );
    return decisionsOf(
      orders,
      ({ status, userId, seatIds }) =>
        status !== 'REJECTED' ||
        seatIds.some((seatId) => holders.get(seatId)?.some(({ buyer }) => buyer !== userId && !isBuyerOfCheck(buyer))),
    );
  }

  #settle(signal: AbortSignal): Promise<boolean> {
    const settling = settle(this.watcher, this.watcher.orders.length, Math.max(POLL_MS, this.plan.settleMs), signal);
    return this.#explaining(settling, false);
  }

  /** Turns a failure into the end of the study, because each further test would meet the same mistake. */
  async #explaining<Result>(work: Promise<Result>, endsAtCrash: boolean): Promise<Result> {
    try {
      return await Promise.race([
        work,
        this.#mistake.promise,
        ...(this.#stack && endsAtCrash ? [this.#stack.crash] : []),
      ]);
    } catch (error) {
      if (error instanceof SetUpError || this.context.signal.aborted) throw error;
      throw new SetUpError([errorMessage(error), ...(this.#stack?.logs() ?? [])].join('\n'));
    }
  }

  async #start(): Promise<void> {
    const { context, settings, seed } = this;
    const apiUrls = this.#stack?.apiUrls.values().toArray();
    const { driver, findsLimit, target = apiUrls?.[0] ?? '' } = this.plan;
    const isFresh = this.#stack !== null && context.external.brokers === undefined;
    const firstSeat = isFresh || settings.seats > 0 ? 1 : randomFirstSeat(this.plan);
    // Each shard has one trial seat, and then every n-th seat.
    const { index, count } = this.plan.shard ?? { index: 1, count: 1 };
    const trialSeat = firstSeat + index - 1;
    const isOwn = (seat: number): boolean => (seat - trialSeat) % count === 0;
    let lastSeat = firstSeat + count - 1;
    const numbered = ({ seatIds }: { readonly seatIds: readonly string[] }) => ({
      event: { eventId: '' },
      seatIds: seatIds
        .map(() => ++lastSeat)
        .filter(isOwn)
        .map(String),
    });
    // The fewer seats a test of a target spans, the less likely it meets those that another test has sold.
    const seats = settings.seats || (this.#stack || findsLimit ? 0 : 2 * seatsFor(settings, settings.seconds));
    const halls = createVenues('sale', { ...settings, seats }, this.plan);
    const venues = { measurement: numbered(halls.measurement), 'warm-up': numbered(halls['warm-up']) };
    if (venues.measurement.seatIds.length === 0) throw new Error(`The sale has fewer seats than its ${count} shards.`);
    const buyerPrefix = this.#buyerPrefix;
    this.#hall = venues.measurement.seatIds;
    this.resources.use(await watchDriver(this.generator, this.#mistake.reject));
    if (this.#stack) await this.generator.call('setEnvironment', this.#stack.environment);
    const job = { bookingApiUrl: target, apiUrls, driver, venues, sessions: 0, seed, buyerPrefix, reportsOrders: true };
    await this.#steps.wait('the driver to load', this.prepare(job), [], this.#steps.answerMs);
    await this.#stack?.start(this.#steps);
    const service = { context, settings, generator: this.generator, observer: this.observer };
    await checkService({ ...service, stack: this.#stack, steps: this.#steps }, `${buyerPrefix}-trial`, trialSeat);
  }

  /** A command may start its program elsewhere, for example in a container, which no signal reaches. */
  async #isAlive(name: string, signal: AbortSignal): Promise<boolean> {
    // Of several workers, another one may be the only member of the group by now.
    if (name === 'worker' && this.settings.workers === 1)
      return abortable(this.observer.untilOnlyMemberReads(signal), signal).catch(() => false);
    const url = this.#stack?.apiUrls.get(name);
    if (url === undefined) return false;
    const response = fetch(url, { method: 'HEAD', redirect: 'manual', signal });
    return (await response.catch(() => null)) !== null;
  }
}
