/** One sale of a user's own service, through its driver. The study starts that service, or names its address. */
import { randomInt, randomUUID } from 'node:crypto';
import { until } from '@seatlog/local-stack';
import { errorMessage, systemRandom, systemSleep } from '@seatlog/runtime';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { CapacityStep, Measurement } from '../../../engine/run-folder/attempt.ts';
import { type MeasurementListener, SetUpError } from '../../../engine/runner/subject.ts';
import { STATUS_TIMEOUT_MS } from '../buyers/driver-calls.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { checkPartitions, groupsOf } from '../shop/order-log.ts';
import { decisionsOf, type ReadStatus, type SeenOrder } from '../observers/order-status.ts';
import { OrderWatcher } from '../observers/order-watcher.ts';
import { ServiceObserver } from '../observers/service-observer.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { createVenues } from '../shop/sale-stack.ts';
import type { ServiceStack } from '../shop/service-stack.ts';
import { StartSteps } from '../shop/start-steps.ts';
import { outsideVerdict, readOrders } from '../verdict/outside-check.ts';
import { expectedLoss } from '../verdict/sale-verdict.ts';
import { type Aftermath, SaleTrial, type TrialOptions } from './sale-trial.ts';

/** With stores that outlive a test, its seats begin at a random number, so that earlier tests have not sold them. */
const MAX_FIRST_SEAT = 500_000;
const POLL_MS = 100;
/** A group that has unread records may be waiting for the session of a killed member to end. */
const REBALANCE_MS = 60_000;
const MAX_BLOCKED_SECONDS = 10;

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

  /** Takes the stack over, and disposes of it. */
  constructor(options: TrialOptions, stack: ServiceStack | null, steps = new StartSteps(options.context)) {
    super(options);
    const { resources, plan } = this;
    this.#stack = resources.use(stack);
    this.#steps = steps;
    this.#mistake.promise.catch(() => undefined);
    if (stack) this.faults = resources.use(new FaultInjector(stack, this.settings, plan.topic ?? null));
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

  /** An order that stays pending is lost, unless the log has records that the group has yet to read. */
  protected async check(load: LoadResult, signal: AbortSignal): Promise<Aftermath> {
    const { settleMs } = this.plan;
    this.context.onProgress(
      `checking ${load.orders.length} orders, with up to ${settleMs / 1000} s for each decision`,
      'checking',
    );
    let unread: number | null = null;
    for (let decided = -1, quietSince = 0; !(await this.#settle(signal)); decided = this.watcher.count()) {
      if (this.watcher.count() > decided) quietSince = performance.now() - settleMs;
      unread = await this.observer.unreadRecords();
      if (!unread || performance.now() - quietSince >= REBALANCE_MS) break;
    }
    this.watcher[Symbol.dispose]();
    const reading = readOrders(this.watcher.orders, this.#readStatus, {
      waitMs: 0,
      silenceMs: STATUS_TIMEOUT_MS,
      signal,
    });
    const orders = await Promise.race([reading, this.#mistake.promise]);
    const quiet = `no order had been decided for ${settleMs / 1000} s`;
    const isWaiting = unread && orders.some(({ status }) => status === 'PENDING');
    const checked = outsideVerdict(orders, isWaiting ? [`The group had not committed ${unread} of the records.`] : [], {
      lostWhen: unread ? undefined : `${quiet}${unread === 0 ? ', and the group had committed every record' : ''}`,
      expectedLoss: expectedLoss(this.settings) === 'none' ? 'none' : 'possible',
    });
    return { ...checked, decisions: await this.#decisionsOf(orders), observedUntil: steadyNow() };
  }

  protected async describe({ verdict }: Aftermath): Promise<Partial<Measurement>> {
    const partitions = await this.observer.partitions();
    const acks = this.#stack ? [this.settings.acks] : [];
    return {
      shop: { acks, acksOfLost: verdict.lost?.found ? acks : [], partitions: partitions.length || null },
      // A driver does not say where an order spends its time, or which member handles it.
      stages: [],
      members: { workers: [], partitions, brokers: [], apis: [] },
      recordsByPartition: partitions.map(({ records }) => records),
    };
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
    const { driver, group, target = this.#stack?.url ?? '' } = this.plan;
    const isFresh = this.#stack !== null && Object.keys(context.external).length === 0;
    const trialSeat = isFresh || settings.seats > 0 ? 1 : randomInt(1, MAX_FIRST_SEAT);
    let lastSeat = trialSeat;
    const numbered = ({ seatIds }: { readonly seatIds: readonly string[] }) => ({
      event: { eventId: '' },
      seatIds: seatIds.map(() => String(++lastSeat)),
    });
    const halls = createVenues('sale', settings, this.plan);
    const venues = { measurement: numbered(halls.measurement), 'warm-up': numbered(halls['warm-up']) };
    const buyerPrefix = `load-${systemRandom.uint32().toString(36)}`;
    await this.#watchGenerator();
    const job = { bookingApiUrl: target, driver, venues, sessions: 0, seed, buyerPrefix, reportsOrders: true };
    await this.#steps.wait('the driver to load', this.prepare(job), [], this.#steps.answerMs);
    await this.#stack?.start(this.#steps);
    // A consumer that begins at the latest offset would miss an order from before it has joined. The workers may need no
    // group, or have one of another name, which the trial order then shows.
    const anyGroupAt = performance.now() + (group === undefined ? 0 : this.#steps.answerMs / 2);
    const joining = this.#waitForWorkers((id) => id === group || performance.now() >= anyGroupAt);
    await (group === undefined ? joining.catch(() => undefined) : joining);
    context.onProgress('placing a trial order');
    await this.#tryOrder(`${buyerPrefix}-trial`, trialSeat);
    await this.#checkNames();
    // A rebalance must not fall into the measurement.
    if (group !== undefined) await this.#waitForWorkers((id) => id === group);
  }

  /** A driver that blocks its process cannot report its own timeout. Counting, unlike a timer, forgives a pause of the test. */
  async #watchGenerator(): Promise<void> {
    let unanswered = 0;
    const ping = () => this.generator.call('ping').then(() => (unanswered = 0));
    await ping();
    const problem = `The driver has blocked its process for ${MAX_BLOCKED_SECONDS} s. Look for an endless loop or a synchronous call.`;
    const watch = (): void => {
      if (++unanswered > MAX_BLOCKED_SECONDS) this.#mistake.reject(new Error(problem));
      ping().catch(this.#mistake.reject);
    };
    this.resources.use(setInterval(watch, 1000));
  }

  async #waitForWorkers(isTheirs: (groupId: string) => boolean): Promise<void> {
    const { group } = this.plan;
    const { client } = this.observer;
    const workers = this.#stack?.running('worker') ?? [];
    if (client === undefined || workers.length === 0) return;
    using waiting = new DisposableStack();
    const haveJoined = async () => (await groupsOf(client, (members) => members >= workers.length)).some(isTheirs);
    const abortReason = (): string | null => (waiting.disposed ? 'the wait has ended' : null);
    const joined = until('the workers have joined', haveJoined, {
      intervalMs: POLL_MS,
      timeoutMs: Infinity,
      abortReason,
    });
    const what = `each worker to join ${group === undefined ? 'a group' : `the group ${group}`}`;
    await this.#steps.wait(what, joined, workers, group === undefined ? this.#steps.answerMs : undefined);
  }

  /** Buys one seat, and then asks for it again as another buyer. */
  async #tryOrder(buyer: string, seat: number): Promise<void> {
    const place = async (name: string, what: string): Promise<string | null> => {
      const id = await this.generator.call('order', { buyer: name, seat, key: randomUUID() }, this.#steps.answerMs);
      if (id === null || typeof id === 'string') return id;
      throw new Error(`${what} failed, because ${id.problem}.`);
    };
    const id = await place(buyer, 'The trial order');
    if (id === null) throw new Error(`Seat ${seat} must be free.`);
    let problem = 'status() did not return';
    const confirm = async (): Promise<void> => {
      for (; ; await systemSleep(POLL_MS, this.context.signal)) {
        const status = await this.generator.call('status', id);
        if (status === 'CONFIRMED') return;
        if (status === 'REJECTED') throw new Error(`The trial order ${id} was rejected. Seat ${seat} must be free.`);
        problem =
          status === 'PENDING'
            ? 'it is pending. Check the route in status(), and that a worker reads the topic from its earliest offset'
            : status.problem;
      }
    };
    const workers = this.#stack?.running('worker') ?? [];
    const quietMs = this.#steps.answerMs + this.settings['work-per-seat'];
    await this.#steps.wait(() => `the trial order ${id}, but ${problem}`, confirm(), workers, quietMs);
    await place(`${buyer}-rival`, 'A second order for the sold seat, for which order() must return null or an id,');
  }

  /** A report must not describe a topic that the service does not use, or values that it has ignored. */
  async #checkNames(): Promise<void> {
    const { topic, group } = this.plan;
    const { client } = this.observer;
    if (topic === undefined || client === undefined) return;
    const refuse = (what: string, problem: string, names: readonly string[]): SetUpError =>
      new SetUpError(
        `The trial order is confirmed, but ${problem}. Correct "${what}" in the study. The brokers have: ${names.slice(0, 10).join(', ') || 'none'}.`,
      );
    const topics = (await client.admin().listTopics()).map(({ name }) => name).filter((name) => !name.startsWith('__'));
    const groups = (await client.admin().listGroups()).map(({ groupId }) => groupId);
    if (!topics.includes(topic)) throw refuse('topic', `there is no topic ${topic}`, topics);
    if ((await this.observer.endOffsets())?.every((end) => end === 0))
      throw refuse('topic', `${topic} has no record`, topics);
    if (group !== undefined && !groups.includes(group)) throw refuse('group', `there is no group ${group}`, groups);
    if (this.#stack === null) return;
    const { partitions, brokers } = this.settings;
    const remedy = this.#stack.cluster ? 'Create it with the variable PARTITIONS' : 'Delete the topic';
    const replicas = await checkPartitions(client, topic, partitions, remedy);
    if (this.#stack.cluster && replicas !== brokers)
      throw new SetUpError(
        `${topic} has a replication factor of ${replicas}, not ${brokers}. Create it with -1, the default of the brokers.`,
      );
  }
}
