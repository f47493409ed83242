/** One sale of a user's own service, through its driver. The study starts that service, or names its address. */
import { randomInt } from 'node:crypto';
import { until } from '@seatlog/local-stack';
import { abortable, errorMessage, systemRandom } from '@seatlog/runtime';
import { steadyNow } from '../../../engine/generator/steady-clock.ts';
import type { LoadPlan } from '../../../engine/plan/load-plan.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { CapacityStep, FaultRecord, Measurement } from '../../../engine/run-folder/attempt.ts';
import {
  type MeasurementListener,
  SetUpError,
  type SubjectContext,
  type Trial,
} from '../../../engine/runner/subject.ts';
import type { LoadResult } from '../buyers/generator.ts';
import { type SaleGenerator, startGenerator } from '../buyers/start-generator.ts';
import { FaultInjector } from '../faults/fault-injector.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { ServiceObserver } from '../observers/service-observer.ts';
import { createVenues, WARM_UP_SHARE } from '../shop/sale-stack.ts';
import { type ServiceStack, startLimitMs, startStep } from '../shop/service-stack.ts';
import { auditDriven } from '../verdict/driver-audit.ts';
import { expectedLoss, withEffect } from '../verdict/sale-verdict.ts';
import { type Processes, SaleLoad } from './sale-load.ts';

/** With stores that outlive a test, its seats begin at a random number, so that earlier tests have not sold them. */
const MAX_FIRST_SEAT = 500_000;
/** After this time, the trial order shows whether the workers need a group at all, and what it is called. */
const GROUP_PATIENCE_MS = 15_000;
/** A group that has unread records may be waiting for the session of a killed member to end. */
const REBALANCE_MS = 60_000;
/** A driver that blocks its event loop cannot report its own timeout. */
const BLOCKED_MS = 30_000;

export class ServiceTrial implements Trial {
  readonly #resources = new AsyncDisposableStack();
  readonly #context: SubjectContext;
  readonly #plan: LoadPlan;
  readonly #settings: Settings;
  readonly #seed: number;
  /** Null with a target. */
  readonly #stack: ServiceStack | null;
  readonly #faults: FaultInjector | null;
  readonly #observer: ServiceObserver;
  readonly #generator: SaleGenerator = startGenerator();
  readonly #decisions: DecisionSource = {
    count: async () => (await this.#generator.call('progress')).decided,
    read: () => this.#generator.call('decisions'),
  };
  readonly #load: SaleLoad;
  #measured: readonly [LoadResult, FaultRecord | null] | null = null;

  /** Takes the stack over, and disposes of it. */
  constructor(context: SubjectContext, settings: Settings, seed: number, stack: ServiceStack | null) {
    const resources = this.#resources;
    this.#context = context;
    this.#plan = context.plan.load as LoadPlan;
    this.#settings = settings;
    this.#seed = seed;
    this.#stack = resources.use(stack);
    this.#faults = stack && resources.use(new FaultInjector(stack, settings, this.#plan.topic ?? null));
    this.#observer = resources.use(
      new ServiceObserver(stack?.endpoints.brokers ?? context.external.brokers, this.#plan),
    );
    this.#load = resources.use(new SaleLoad(context, settings, this.#decisions, this.#observer, this.#generator));
  }

  pids(): ReadonlyMap<string, number> {
    const running = [...(this.#stack?.processes ?? [])].filter(([, { isRunning }]) => isRunning);
    return new Map(running.map(([name, { pid }]) => [name, pid])).set('generator', this.#generator.pid);
  }

  async open(): Promise<void> {
    await this.#explaining(this.#start(), true);
    this.#faults?.supervise();
  }

  offer(rate: number, seconds: number): Promise<CapacityStep> {
    return this.#explaining(this.#load.rehearse(Math.ceil(rate * WARM_UP_SHARE), seconds), true);
  }

  async measure(rate: number, listener: MeasurementListener): Promise<void> {
    const { signal, stopSignal, onProgress } = this.#context;
    // Orders of the warm-up that still wait would take the workers' time away from the measured ones.
    await this.#settle(this.#plan.settleMs, signal);
    await this.#generator.call('forgetWarmUp');
    if (this.#faults)
      this.#faults.onMessage = (message) => {
        this.#load.noteFault(message);
        listener.onFault(message);
      };
    this.#generator.onEvent = (event) => {
      if (event.type === 'progress') onProgress(event.message);
      if (event.type === 'second')
        listener.onSecond({ delivered: 0, ...event.point, lag: this.#observer.lag, isr: null });
    };
    // During a fault, a process may exit and be restarted, as in a deployment.
    const selling = this.#explaining(this.#load.measure(rate), this.#settings.fault === 'none');
    const injecting = Promise.resolve(this.#faults?.run(this.#seed, () => Promise.resolve(), selling) ?? null);
    this.#measured = await Promise.all([
      selling,
      abortable(injecting, stopSignal).catch((error: unknown) => {
        if (stopSignal?.aborted) return null;
        throw error;
      }),
    ]);
  }

  async evaluate(_: unknown, peakCores: ReadonlyMap<string, number>): Promise<Measurement> {
    if (this.#measured === null) throw new Error('The sale has not been measured');
    const [load, record] = this.#measured;
    const processes = { pids: this.pids(), peakCores };
    const audit = (signal: AbortSignal): Promise<Measurement> => this.#audit(load, processes, signal);
    const measurement = await this.#load.checkUnlessStopped(load, processes, audit);
    const lost = measurement.verdict.lost?.found ?? 0;
    const partitions = await this.#observer.partitions();
    const acks = this.#stack ? [this.#settings.acks] : [];
    const fault = record && { ...record, spans: this.#faults?.spansSince(load.beganAt) ?? [] };
    return {
      ...measurement,
      shop: { acks, acksOfLost: lost > 0 ? acks : [], partitions: partitions.length || null },
      // A driver does not say where an order spends its time, or which member handles it.
      stages: [],
      members: { workers: [], partitions, brokers: [], apis: [] },
      ...(fault && { fault: measurement.check ? withEffect(fault, this.#settings, lost) : fault }),
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }

  /** Turns a failure into the end of the study, because each further test would meet the same mistake. */
  async #explaining<Result>(work: Promise<Result>, endsAtCrash: boolean): Promise<Result> {
    try {
      return await Promise.race([work, ...(this.#stack && endsAtCrash ? [this.#stack.crash] : [])]);
    } catch (error) {
      if (error instanceof SetUpError || this.#context.signal.aborted) throw error;
      throw new SetUpError([errorMessage(error), ...(this.#stack?.logs() ?? [])].join('\n'));
    }
  }

  async #start(): Promise<void> {
    const context = this.#context;
    const { driver, target = this.#stack?.url ?? '' } = this.#plan;
    const { seats } = this.#settings;
    const isFresh = this.#stack !== null && Object.keys(context.external).length === 0;
    const trialSeat = isFresh || seats > 0 ? 1 : randomInt(1, MAX_FIRST_SEAT);
    let lastSeat = trialSeat;
    const numbered = ({ seatIds }: { readonly seatIds: readonly string[] }) => ({
      event: { eventId: '' },
      seatIds: seatIds.map(() => `:${++lastSeat}`),
    });
    const halls = createVenues('sale', this.#settings, this.#plan);
    const venues = { measurement: numbered(halls.measurement), 'warm-up': numbered(halls['warm-up']) };
    const buyerPrefix = `load-${systemRandom.uint32().toString(36)}`;
    const job = { bookingApiUrl: target, driver, venues, sessions: 0, seed: this.#seed, buyerPrefix };
    await startStep(context, 'the driver to load', this.#load.prepare(job));
    await this.#stack?.start();
    // A consumer that begins at the latest offset would miss an order from before it has joined.
    await this.#waitForWorkers(GROUP_PATIENCE_MS);
    context.onProgress('placing a trial order');
    const limitMs = startLimitMs(context);
    const trial = this.#generator.call('tryOrder', `${buyerPrefix}-trial`, trialSeat, limitMs);
    await startStep(context, 'the trial order', trial, limitMs + BLOCKED_MS);
    await this.#checkNames();
    // A rebalance must not fall into the measurement.
    if (this.#plan.group !== undefined) await this.#waitForWorkers(Infinity);
  }

  /** Gives up after `patienceMs`, unless the study names a group and the workers have not formed any yet. */
  async #waitForWorkers(patienceMs: number): Promise<void> {
    const { group, service } = this.#plan;
    const { workers } = this.#settings;
    if (service?.commands['worker'] === undefined) return;
    const beganAt = performance.now();
    const haveJoined = async (): Promise<boolean> => {
      const ready = (await this.#observer.groups()).filter(
        ({ state, members }) => state === 'Stable' && members.length >= workers,
      );
      const isLate = performance.now() - beganAt > patienceMs;
      return group === undefined
        ? isLate || ready.length > 0
        : ready.some(({ groupId }) => isLate || groupId === group);
    };
    const abortReason = (): string | null => (this.#resources.disposed ? 'the test has ended' : null);
    const joined = until('the workers have joined', haveJoined, { intervalMs: 200, timeoutMs: Infinity, abortReason });
    await startStep(
      this.#context,
      `each worker to join ${group === undefined ? 'a group' : `the group ${group}`}`,
      joined,
    );
  }

  /** A report must not describe a topic that the service does not use, or values that it has ignored. */
  async #checkNames(): Promise<void> {
    const { topic, group } = this.#plan;
    const { partitions, brokers } = this.#settings;
    const mustExist = (what: string, name: string, names: readonly string[]): void => {
      if (!names.includes(name))
        throw new SetUpError(
          `The trial order is confirmed, but there is no ${what} ${name}. Correct "${what}" in the study. The brokers have: ${names.slice(0, 10).join(', ') || 'none'}.`,
        );
    };
    if (topic === undefined) return;
    mustExist('topic', topic, await this.#observer.topicNames());
    if (group !== undefined)
      mustExist(
        'group',
        group,
        (await this.#observer.groups()).map(({ groupId }) => groupId),
      );
    if (this.#stack === null) return;
    const replicas = await this.#observer.replicas();
    const remedy = this.#stack.cluster ? 'Create it with the variable PARTITIONS' : 'Delete the topic';
    if (replicas.length !== partitions)
      throw new SetUpError(
        `${topic} has ${replicas.length} partitions, not ${partitions}. ${remedy}, or use --partitions ${replicas.length}.`,
      );
    if (this.#stack.cluster && replicas[0] !== brokers)
      throw new SetUpError(
        `${topic} has a replication factor of ${replicas[0]}, not ${brokers}. Create it with -1, the default of the brokers.`,
      );
  }

  /** Resolves when all orders are decided, or none has been for `quietMs`. Returns whether they all are. */
  async #settle(quietMs: number, signal: AbortSignal): Promise<boolean> {
    const { accepted } = await this.#generator.call('progress');
    await settle(this.#decisions, accepted, quietMs, signal);
    return (await this.#decisions.count()) >= accepted;
  }

  async #audit(load: LoadResult, processes: Processes, signal: AbortSignal): Promise<Measurement> {
    this.#context.onProgress(`checking ${load.orders.length} orders`, 'checking');
    let quietMs = this.#plan.settleMs;
    let unreadRecords: number | null = null;
    for (let quietSince = performance.now(), decided = -1; !(await this.#settle(this.#plan.settleMs, signal));) {
      const before = decided;
      [decided, unreadRecords] = await Promise.all([this.#decisions.count(), this.#observer.unreadRecords()]);
      if (decided > before) quietSince = performance.now() - this.#plan.settleMs;
      quietMs = 1000 * Math.floor((performance.now() - quietSince) / 1000);
      if (!unreadRecords || quietMs >= REBALANCE_MS) break;
    }
    const orders = await this.#generator.call('lastStatuses');
    const { lostOrderIds, ...checked } = auditDriven({
      orders,
      quietMs,
      unreadRecords,
      expectedLoss: expectedLoss(this.#settings),
    });
    const decisions = await this.#decisions.read(load.orders);
    const measurement = this.#load.summarize(load, { decisions, observedUntil: steadyNow(), processes, lostOrderIds });
    const confirmed = orders.filter(({ last }) => last === 'CONFIRMED');
    const lateRejections = orders.filter(({ last }) => last === 'REJECTED').length;
    return {
      ...measurement,
      ...checked,
      counts: { ...measurement.counts, delivered: decisions.size },
      figures: { ...measurement.figures, seatsSold: new Set(confirmed.map(({ seat }) => seat)).size, lateRejections },
      violations: [...checked.violations, ...(this.#faults?.problems ?? [])],
    };
  }
}
