/** One sale of a user's own service, through its driver. The study starts that service, or names its address. */
import { randomInt } from 'node:crypto';
import { until } from '@seatlog/local-stack';
import { abortable, errorMessage, systemRandom } from '@seatlog/runtime';
import { steadyNow } from '../../run/generator/steady-clock.ts';
import type { CapacityStep, Measurement } from '../../run/run-folder/attempt.ts';
import type { Partition } from '../../run/run-folder/sale-facts.ts';
import { type MeasurementListener, SetUpError } from '../../run/runner/subject.ts';
import { STATUS_TIMEOUT_MS } from '../buyers/driver-calls.ts';
import type { LoadResult } from '../buyers/generator.ts';
import type { Claim } from '../buyers/seat-claims.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type SaleFault, saleFaults, victimOf } from '../faults/sale-faults.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { UNSEEN_LOG } from '../observers/log-audit.ts';
import { decisionsOf, type ReadStatus, type SeenOrder } from '../observers/order-status.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { ServiceObserver } from '../observers/service-observer.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { createVenues, seatsFor } from '../shop/sale-stack.ts';
import type { ServiceStack } from '../shop/service-stack.ts';
import { StartSteps } from '../shop/start-steps.ts';
import { type Answers, askAgain, type NewOrders } from '../verdict/ask-again.ts';
import { readOrders } from '../verdict/outside-check.ts';
import { raceOrders } from '../verdict/race-orders.ts';
import { expectedLoss } from '../verdict/sale-verdict.ts';
import { serviceVerdict } from '../verdict/service-verdict.ts';
import { RECOVERY_MS, type Rest, waitForRest, type Work } from '../verdict/wait-for-rest.ts';
import { checkService, watchDriver } from './check-service.ts';
import { type Aftermath, SaleTrial, type TrialOptions } from './sale-trial.ts';

/** With stores that outlive a test, its seats begin at a random number, so that earlier tests have not sold them. */
const MAX_FIRST_SEAT = 500_000;
const POLL_MS = 100;
/** After a worker was killed, the workers read up to this many records of each partition again. */
const RECORDS_READ_AGAIN = 20;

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
    this.watcher = resources.use(new OrderWatcher(this.#readStatus, 'unordered'));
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
    this.watcher[Symbol.dispose]();
    this.watcher = this.resources.use(new OrderWatcher(this.#readStatus, 'unordered'));
    // During a fault, a process may exit and be restarted, as in a deployment.
    await this.#explaining(super.measure(rate, listener), this.settings.fault === 'none');
  }

  protected check(load: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const time = `${this.plan.settleMs / 1000} s`;
    this.context.onProgress(`checking ${load.orders.length} orders, with up to ${time} for each decision`, 'checking');
    return Promise.race([this.#check(load, signal), this.#mistake.promise]);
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

  async #check({ failures, counts }: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const { plan, settings, watcher } = this;
    const hadFault = settings.fault !== 'none';
    const audit = this.observer.audit(watcher.orders, Boolean(this.#stack?.cluster));
    const readLog = () => audit && until('the log can be read', () => audit.look(), { timeoutMs: RECOVERY_MS, signal });
    const look = async (): Promise<Work> => ({ undecided: watcher.backlog, ...((await readLog()) ?? UNSEEN_LOG) });
    const untilRest = () => waitForRest(look, { settleMs: plan.settleMs, hadFault, signal });
    const rest = await untilRest();
    const observedUntil = steadyNow();
    // Further work would only delay the verdict on a service that is stuck.
    const isStuck = Boolean(rest.unread) || (rest.undecided > 0 && expectedLoss(settings) === 'none');
    const hasReadAgain = isStuck ? null : await this.#readAgain(rest, untilRest, signal);
    watcher[Symbol.dispose]();
    const silenceMs = hadFault ? RECOVERY_MS : STATUS_TIMEOUT_MS;
    const orders = await readOrders(watcher.orders, this.#readStatus, { waitMs: 0, silenceMs, signal });
    const decisions = await this.#decisionsOf(orders);
    this.#partitions = await this.observer.partitions();
    const checked = serviceVerdict({
      ...{ topic: plan.topic, group: plan.group, orders, rest, failures, hasReadAgain },
      unanswered: counts.undecided,
      afterFaults: hadFault ? await this.#askAgain(orders, signal) : null,
      races: isStuck ? { orders: [], failures: [] } : await this.#race(orders, signal),
      knowsAllBuyers: this.#stack !== null,
      expectedLoss: expectedLoss(settings) === 'none' ? 'none' : 'possible',
    });
    return { ...checked, decisions, observedUntil };
  }

  async #askAgain(sold: readonly SeenOrder[], signal: AbortSignal): Promise<Answers> {
    // A service may keep its idempotency keys in Redis.
    const keepsKeys = !saleFaults(this.settings).some((fault) => victimOf(fault) === 'redis' && fault.type !== 'pause');
    return this.#withStatus(await askAgain(sold, this.#place, keepsKeys), signal);
  }

  /** A kill seldom falls between a worker's write and its commit, so the test takes the last commits back. */
  async #readAgain(rest: Rest, untilRest: () => Promise<Rest>, signal: AbortSignal): Promise<boolean | null> {
    const workers = this.#stack?.running('worker').map(({ name }) => name) ?? [];
    const isKilled = (fault: SaleFault): boolean => fault.type === 'kill' && workers.includes(fault.process);
    if (!saleFaults(this.settings).some(isKilled)) return null;
    if (rest.unread === null) return false;
    const rewind = () => this.observer.rewind(RECORDS_READ_AGAIN).then(() => true);
    const untilRewound = () => until('the workers have left their group', rewind, { timeoutMs: RECOVERY_MS, signal });
    const isRewound = await this.faults?.whileStopped(workers, untilRewound).catch(() => false);
    return isRewound === true && (await untilRest()).unread === 0;
  }

  /** The seats of a target may belong to other buyers. */
  async #race(orders: readonly SeenOrder[], signal: AbortSignal): Promise<NewOrders | null> {
    const unanswered = await this.generator.call('unanswered');
    const asked = new Set([...orders.map(({ seatIds }) => Number(seatIds[0])), ...unanswered.map(({ seat }) => seat)]);
    const freeSeats = this.#hall.map(Number).filter((seat) => !asked.has(seat));
    if (this.#stack === null || freeSeats.length < 2) return null;
    return this.#withStatus(await raceOrders(freeSeats, this.#buyerPrefix, this.#place), signal);
  }

  readonly #place = (claim: Claim) => this.generator.call('order', claim, RECOVERY_MS);

  async #withStatus<Found extends NewOrders>(answers: Found, signal: AbortSignal): Promise<Found> {
    const limits = { waitMs: RECOVERY_MS, silenceMs: RECOVERY_MS, signal };
    return { ...answers, orders: await readOrders(answers.orders, this.#readStatus, limits) };
  }

  readonly #readStatus: ReadStatus = async ({ orderId, seatIds }) => {
    const status = await this.generator.call('status', orderId).catch(this.#mistake.reject);
    if (typeof status !== 'string') return status ?? { problem: 'the driver has failed' };
    return { status, seats: seatIds.map((seatId) => ({ seatId, status })) };
  };

  /** A service without a filter accepts every competitor, and turns the losers away later. */
  async #decisionsOf(orders: readonly SeenOrder[]): Promise<Decisions> {
    const unanswered = await Promise.race([this.generator.call('unanswered'), this.#mistake.promise]);
    const kept = orders.flatMap(({ status, userId, seatIds }) =>
      status === 'REJECTED' ? [] : { buyer: userId, seat: Number(seatIds[0]) },
    );
    const holders = Map.groupBy([...unanswered, ...kept], ({ seat }) => seat);
    return decisionsOf(orders, ({ userId, seatIds }) =>
      (holders.get(Number(seatIds[0])) ?? []).some(({ buyer }) => buyer !== userId),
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
    const { driver, findsLimit, target = this.#stack?.url ?? '' } = this.plan;
    const isFresh = this.#stack !== null && context.external.brokers === undefined;
    const trialSeat = isFresh || settings.seats > 0 ? 1 : randomInt(1, MAX_FIRST_SEAT);
    let lastSeat = trialSeat;
    const numbered = ({ seatIds }: { readonly seatIds: readonly string[] }) => ({
      event: { eventId: '' },
      seatIds: seatIds.map(() => String(++lastSeat)),
    });
    // The fewer seats a test of a target spans, the less likely it meets those that another test has sold.
    const seats = settings.seats || (this.#stack || findsLimit ? 0 : 2 * seatsFor(settings, settings.seconds));
    const halls = createVenues('sale', { ...settings, seats }, this.plan);
    const venues = { measurement: numbered(halls.measurement), 'warm-up': numbered(halls['warm-up']) };
    const buyerPrefix = this.#buyerPrefix;
    this.#hall = venues.measurement.seatIds;
    this.resources.use(await watchDriver(this.generator, this.#mistake.reject));
    if (this.#stack) await this.generator.call('setEnvironment', this.#stack.environment);
    const job = { bookingApiUrl: target, driver, venues, sessions: 0, seed, buyerPrefix, reportsOrders: true };
    await this.#steps.wait('the driver to load', this.prepare(job), [], this.#steps.answerMs);
    await this.#stack?.start(this.#steps);
    const service = { context, settings, generator: this.generator, observer: this.observer };
    await checkService({ ...service, stack: this.#stack, steps: this.#steps }, `${buyerPrefix}-trial`, trialSeat);
  }

  /** A command may start its program elsewhere, for example in a container, which no signal reaches. */
  async #isAlive(name: string, signal: AbortSignal): Promise<boolean> {
    if (name === 'worker') return abortable(this.observer.untilOnlyMemberReads(signal), signal).catch(() => false);
    if (name !== 'api') return false;
    const response = fetch(this.#stack?.url ?? '', { method: 'HEAD', redirect: 'manual', signal });
    return (await response.catch(() => null)) !== null;
  }
}
