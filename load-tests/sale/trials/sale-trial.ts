/**
 * One sale: sends the buyers, injects the faults, and measures what comes of them. A subclass provides the seller, which is
 * a temporary shop, a running one, or a user's own service, and checks it at the end.
 */
import { addAbortListener } from 'node:events';
import { abortable, errorMessage, systemSleep } from '@seatlog/runtime';
import type { Simulated } from '@seatlog/view-contracts';
import { curveSchedule } from '../../run/generator/arrival-schedule.ts';
import { CLOCK_ORIGIN, steadyNow } from '../../run/generator/steady-clock.ts';
import { acceptQueueRemedy } from '../../run/machine/network-limits.ts';
import { Standstills } from '../../run/machine/standstills.ts';
import { type LoadPlan, MAX_LATE_START_MS } from '../../run/plan/load-plan.ts';
import type { Settings } from '../../run/plan/settings.ts';
import type { CapacityStep, FaultRecord, LimitStep, Measurement, SeriesPoint } from '../../run/run-folder/attempt.ts';
import type { FoundPace } from '../../run/run-folder/rehearsal.ts';
import { findCapacity } from '../../run/runner/load-steps.ts';
import type { MeasurementListener, SubjectContext, Trial } from '../../run/runner/subject.ts';
import { judgeThresholds, limitOf, limitsOf } from '../../run/statistics/load-figures.ts';
import { sum } from '../../run/statistics/sum.ts';
import type { AcceptedOrder } from '../buyers/buyers.ts';
import type { GeneratorEvent, GeneratorJob, LoadResult } from '../buyers/generator.ts';
import { parseMix, profiles, seatsPerOrder, sellOutWarning } from '../buyers/profiles.ts';
import type { SaleGenerator } from '../buyers/start-generator.ts';
import type { FaultInjector } from '../faults/fault-injector.ts';
import { fanTimeOf } from '../measures/fan-time.ts';
import { addLoads, type LoadMeasurement, measureLoad } from './measure-load.ts';
import { measureSale } from '../measures/measure-sale.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import type { OrderWatcher } from '../observers/order-watcher.ts';
import type { SaleObserver } from '../observers/shop-observer.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import { largerSale } from '../pace/larger-sale.ts';
import { type ControlledSale, PaceControl } from '../pace/pace-control.ts';
import { PaceSearch } from '../pace/pace-search.ts';
import { MAX_BUYERS, WARM_UP_SHARE } from '../shop/sale-stack.ts';
import { defaultLimits } from '../verdict/default-limits.ts';
import { type Checked, withEffect } from '../verdict/sale-verdict.ts';

/** Two bisections bring a search within 12 % of the limit. */
const BISECTIONS = 2;
/** How long an interrupted test waits for the confirmations of its last orders. */
const STOP_SETTLE_MS = 1000;

export interface TrialOptions {
  readonly context: SubjectContext;
  readonly settings: Settings;
  readonly seed: number;
  /** The trial disposes of it. */
  readonly generator: SaleGenerator;
}

/** What is known about a sale after its check. */
export interface Aftermath extends Checked, Pick<Measurement, 'details' | 'isInterrupted' | 'checkError'> {
  readonly decisions: Decisions;
  readonly observedUntil: number;
  readonly captureMs?: ReadonlyMap<string, number>;
}

/** What a second shows of the orders. `total` counts the decided ones so far, if that is known. */
export type Progress = Pick<SeriesPoint, 'backlog' | 'verdict'> & { readonly total: number | undefined };

export abstract class SaleTrial implements Trial {
  protected readonly resources = new AsyncDisposableStack();
  protected readonly context: SubjectContext;
  protected readonly plan: LoadPlan;
  protected readonly settings: Settings;
  protected readonly seed: number;
  protected readonly generator: SaleGenerator;
  protected abstract readonly observer: SaleObserver;
  /** Gets the orders that the generator reports. */
  protected abstract readonly watcher: OrderWatcher;
  protected abstract readonly decisions: DecisionSource;
  /** Only if the test has started the seller. */
  protected faults: FaultInjector | undefined;
  /** Only of a shop. `startsAt` is for a rehearsal whose sale has not opened yet. */
  protected sale: ControlledSale & { readonly startsAt?: number | undefined } = { bookingApiUrl: '', eventIds: [] };
  /** What a running demo simulates. */
  protected simulated: Simulated | undefined;
  readonly #stopSignal: AbortSignal;
  readonly #standstills = this.resources.use(new Standstills());
  readonly #seconds: SeriesPoint[] = [];
  /** The steps of a search, in their order. */
  readonly #tried: { readonly rate: number; readonly load: LoadResult; readonly measured: LoadMeasurement }[] = [];
  #onSecond: (event: GeneratorEvent & { type: 'second' }) => void = () => undefined;
  #seats = 0;
  #foundPace: FoundPace | undefined;
  #steps: readonly LimitStep[] | undefined;
  #measured: readonly [LoadResult, FaultRecord | null | undefined] | null = null;

  constructor({ context, settings, seed, generator }: TrialOptions) {
    this.context = context;
    this.plan = context.plan.load ?? { thresholds: [], settleMs: Infinity };
    this.settings = settings;
    this.seed = seed;
    this.generator = generator;
    this.#stopSignal = context.stopSignal ?? context.signal;
    generator.onEvent = (event) => {
      if (event.type === 'progress') context.onProgress(event.message);
      else if (event.type === 'orders') this.onOrders(event.orders);
      else this.#onSecond(event);
    };
  }

  /** Waits for the orders, and audits them. */
  protected abstract check(load: LoadResult, signal: AbortSignal): Promise<Aftermath>;

  /** Returns what only the subclass knows about the seller. */
  protected abstract describe(aftermath: Aftermath): Promise<Partial<Measurement>> | Partial<Measurement>;

  pids(): ReadonlyMap<string, number> {
    return new Map(this.faults?.pids()).set('generator', this.generator.pid);
  }

  async measure(rate: number, listener: MeasurementListener): Promise<void> {
    const { plan, settings, faults, context } = this;
    const pace = settings.pace || null;
    // A temporary shop has started with its pace.
    const setsPace = plan.findsPace || (pace !== null && plan.target !== undefined);
    await using control = setsPace ? await PaceControl.open(this.sale, pace, context.onProgress) : null;
    await this.#waitForStart();
    await this.observer.start();
    context.onProgress('selling', 'selling');
    using _stop = addAbortListener(this.#stopSignal, () => void this.generator.call('stop').catch(() => undefined));
    let reported = Promise.resolve();
    let decided = 0;
    this.#onSecond = ({ point }) => {
      const admission = this.observer.admissionOf?.(this.sale.eventIds);
      faults?.onBought(point.fans?.bought ?? 0);
      // Waits for the previous second, so that a slow response does not change their order.
      reported = Promise.all([this.progress(point.second), reported]).then(([{ total = decided, ...progress }]) => {
        const second = {
          ...point,
          ...progress,
          admission,
          delivered: total - decided,
          lag: this.observer.lag,
          isr: null,
        };
        decided = total;
        this.#seconds.push(second);
        listener.onSecond(second);
      });
    };
    if (faults) faults.onMessage = (message) => listener.onFault(message);
    const selling =
      control && plan.findsPace
        ? this.#findPace(control, rate)
        : plan.findsLimit
          ? this.#findLimit(rate)
          : this.#offer(rate);
    const injecting = faults && abortable(faults.run(this.seed, selling, this.#seats), this.#stopSignal);
    const unlessStopped = (error: unknown): null => {
      if (this.#stopSignal.aborted) return null;
      throw error;
    };
    this.#measured = await Promise.all([selling, injecting?.catch(unlessStopped)]);
    await reported;
  }

  /** If the user interrupts the test before the check has ended, or if the check fails, returns only what has been measured. */
  async evaluate(_: unknown, peakCores: ReadonlyMap<string, number>): Promise<Measurement> {
    if (this.#measured === null) throw new Error('The sale has not been measured');
    const [load, record] = this.#measured;
    const signal = this.#stopSignal;
    const pids = this.pids();
    const checking = signal.aborted ? Promise.reject(signal.reason as Error) : this.check(load, signal);
    const aftermath = await abortable(checking, signal).catch((error: unknown) => this.#unchecked(load, error));
    const {
      decisions: _decisions,
      observedUntil: _until,
      captureMs: _captures,
      lostOrderIds: _lost,
      ...checked
    } = aftermath;
    const measurement = this.#summarize(load, aftermath, pids);
    const fault = record && { ...record, spans: this.faults?.spansSince(load.beganAt) ?? [] };
    const lost = checked.verdict.lost?.found ?? 0;
    return {
      ...measurement,
      ...checked,
      figures: { ...measurement.figures, ...checked.figures },
      violations: [...checked.violations, ...(this.faults?.problems ?? [])],
      peakCores: Object.fromEntries(peakCores),
      ...(fault && { fault: checked.check ? withEffect(fault, this.settings, lost) : fault }),
      ...(await this.describe(aftermath)),
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.generator[Symbol.asyncDispose]();
    await this.resources.disposeAsync();
  }

  protected onOrders(orders: readonly AcceptedOrder[]): void {
    for (const order of orders) this.watcher.add(order);
  }

  protected progress(_second: number): Promise<Progress> | Progress {
    return { total: this.watcher.count(), backlog: this.watcher.backlog };
  }

  /** `demand` is for a hall that more buyers than those of this job share. */
  protected prepare(
    job: Omit<GeneratorJob, 'settings' | 'curve' | 'shard'>,
    demand?: { sales: number; freeSeats: number },
  ): Promise<void> {
    const { settings, context } = this;
    const { curve, shard, settleMs: patienceMs } = this.plan;
    this.#seats = job.venues.measurement.seatIds.length;
    const buyers = curve === undefined ? Number(settings.rate) * settings.seconds : curveSchedule(curve).count;
    const warning = sellOutWarning(settings, buyers * (demand?.sales ?? 1), demand?.freeSeats ?? this.#seats);
    if (warning) context.onProgress(warning);
    const queue = this.observer.shortAcceptQueue;
    if (queue)
      context.onProgress(`! This machine lets only ${queue.size} new connections wait. ${acceptQueueRemedy(queue)}`);
    // Creating sessions would warm the shop up.
    const sessions = settings.crowd === 'on' ? 0 : job.sessions;
    const whole = { ...job, sessions, settings, curve, shard, patienceMs, clockOrigin: CLOCK_ORIGIN };
    return this.generator.call('prepare', whole);
  }

  /** Offers a `share` of the rate. */
  protected async warmUp(rate: number, seconds: number, share = WARM_UP_SHARE): Promise<CapacityStep> {
    const offeredPerSecond = Math.ceil(rate * share);
    const load = await this.generator.call('offer', 'warm-up', offeredPerSecond, seconds);
    const ackedPerSecond = (1000 * load.counts.acked) / Math.max(seconds * 1000, load.endedAt - load.beganAt);
    return { offeredPerSecond, ackedPerSecond, p99Ms: load.fromSchedule.p99, held: true };
  }

  /** How long before the opening of the sale the first fan arrives. */
  protected get earlyMs(): number {
    return 1000 * this.settings.seconds * parseMix(this.settings.mix).early;
  }

  async #waitForStart(): Promise<void> {
    const firstFanAt = Math.max(Date.now(), (this.sale.startsAt ?? 0) - this.earlyMs);
    const waitMs = (this.plan.startAt ?? firstFanAt) - Date.now();
    if (waitMs < -MAX_LATE_START_MS)
      throw new Error(`It was ready ${Math.round(-waitMs / 1000)} s after --start-at. Choose a later time.`);
    if (waitMs <= 0) return;
    this.context.onProgress(`waiting ${Math.ceil(waitMs / 1000)} s for the start`);
    await systemSleep(waitMs, this.context.signal);
  }

  #offer(rate: number): Promise<LoadResult> {
    return this.generator.call('offer', 'measurement', rate, this.settings.seconds, this.sale.startsAt);
  }

  async #unchecked(load: LoadResult, error: unknown): Promise<Aftermath> {
    const end = this.#stopSignal.aborted ? ({ isInterrupted: true } as const) : { checkError: errorMessage(error) };
    const deadline = AbortSignal.timeout(STOP_SETTLE_MS);
    await settle(this.decisions, load.counts.acked, STOP_SETTLE_MS, deadline).catch(() => undefined);
    // A fault may have stopped the database.
    const decisions = await Promise.resolve(this.decisions.read(load.orders)).catch(() => new Map());
    return { decisions, observedUntil: steadyNow(), verdict: {}, violations: [], ...end };
  }

  /** The stages, the members and the timeline of a search are those of its lowest step that did not hold. */
  #summarize(load: LoadResult, aftermath: Aftermath, pids: ReadonlyMap<string, number>): LoadMeasurement {
    const { settings, plan } = this;
    const steps = this.#steps;
    const { held, broken } = limitOf({ steps });
    const stepAt = (step?: LimitStep) => this.#tried.findLast(({ rate }) => rate === step?.offeredPerSecond);
    const ofAll = measureLoad(load, aftermath);
    const shown = stepAt(broken ?? held) ?? { load, measured: ofAll };
    const { beganAt, sellingMs, endedAt, orders } = shown.load;
    const lastDecisionBy = Math.max(endedAt, beganAt + 1000 * shown.measured.confirmations.length);
    const signs = this.observer.signs(beganAt, beganAt + sellingMs);
    const { figures, ...tables } = measureSale({
      ...signs,
      ...aftermath,
      events: [...(this.faults?.events ?? []), ...(signs.events ?? [])],
      beganAt,
      sellingMs,
      observedUntil: steps ? lastDecisionBy : aftermath.observedUntil,
      orders: orders.filter(({ orderId }) => !aftermath.lostOrderIds?.has(orderId)),
      acks: this.observer.acks?.at(-1) ?? settings.acks,
      pids,
      isWithoutLog: settings.mode === 'sync',
    });
    return {
      ...ofAll,
      ...tables,
      defaultLimits: defaultLimits(settings, plan, this.simulated),
      figures: {
        ...ofAll.figures,
        ...stepAt(held ?? broken)?.measured.figures,
        // The counts of a search are those of all its steps.
        ...load.figures,
        sellingMs: load.sellingMs,
        confirmed: ofAll.figures['confirmed'] ?? 0,
        ...figures,
        standstillMs: this.#standstills.msBetween(beganAt, lastDecisionBy),
        ...(this.#foundPace && { foundPace: this.#foundPace.pace ?? 0 }),
        ...(plan.startAt !== undefined && { lateStartMs: Math.max(0, load.beganAt - plan.startAt) }),
      },
      rehearsal: load.fans && {
        ...load.fans.rehearsal,
        foundPace: this.#foundPace,
        time: fanTimeOf(this.#seconds, load.fans.stepsMs),
      },
      ...(steps && { steps, confirmations: this.#timelineOfSteps() }),
    };
  }

  async #findPace(control: PaceControl, rate: number): Promise<LoadResult> {
    const { plan, onProgress } = this.context;
    const report = this.#onSecond;
    const search = new PaceSearch(this.settings.think);
    this.#onSecond = (event) => {
      report(event);
      if (event.activity === undefined || search.isOver || this.#stopSignal.aborted) return;
      const { offered: arrivals, acked: orders, failures = {} } = event.point;
      const previous = search.pace;
      const failedRequests = sum(Object.values(failures));
      search.observe({ ...event.activity, arrivals, orders, failedRequests, queue: control.queue });
      if (search.pace !== previous) onProgress(`setting the pace to ${search.pace} per second`);
      if (!search.isOver) return control.update(search.pace);
      onProgress('the search has ended, so the waiting fans go home');
      this.generator.call('dismiss').catch(() => undefined);
    };
    const load = await this.#offer(rate);
    if (this.#stopSignal.aborted && !search.isOver) return load;
    this.#foundPace = { ...search.result, larger: largerSale(plan, this.settings, search.result) };
    return load;
  }

  /** Leaves out the time between the steps, like the series. */
  #timelineOfSteps(): LoadMeasurement['confirmations'] {
    return this.#tried.flatMap(({ load: { firstSecond, lastSecond }, measured }) =>
      measured.confirmations
        .map((point) => ({ ...point, second: firstSecond + point.second - 1 }))
        .filter(({ second }) => second <= lastSecond),
    );
  }

  /** Stops before the seats run out, because a shop that is sold out is fast. */
  async #findLimit(firstRate: number): Promise<LoadResult> {
    const { seconds, profile, mix } = this.settings;
    const signal = this.#stopSignal;
    const tried = this.#tried;
    const required = limitsOf(this.plan, { defaultLimits: defaultLimits(this.settings, this.plan, this.simulated) });
    const needsSeats = profiles[profile].seats !== 1;
    let buyersLeft = Math.min(MAX_BUYERS, needsSeats ? this.#seats / seatsPerOrder({ mix }) : Infinity);
    let accepted = 0;
    const offer = async (rate: number): Promise<LimitStep | null> => {
      if (tried.length > 0 && (signal.aborted || rate * seconds > buyersLeft)) return null;
      this.context.onProgress(`trying ${rate} buyers per second`);
      const load = await this.#offer(rate);
      buyersLeft -= load.counts.offered;
      accepted += load.orders.length;
      // The next step must not inherit a backlog.
      await settle(this.decisions, accepted, this.plan.settleMs, signal).catch(() => undefined);
      const measured = measureLoad(load, {
        decisions: await this.decisions.read(load.orders),
        observedUntil: steadyNow(),
      });
      tried.push({ rate, load, measured });
      if (signal.aborted) return null;
      const limits = judgeThresholds(required, measured);
      const missed = limits.filter(({ held }) => !held);
      const { p50, p95, p99, max } = measured.latencyMs.fromSchedule ?? load.fromSchedule;
      const { confirmedPerSecond, maxBacklog } = measured.figures;
      const ackedPerSecond = (1000 * load.counts.acked) / load.sellingMs;
      const speeds = { ackedPerSecond, confirmedPerSecond, maxBacklog, p50Ms: p50, p95Ms: p95, p99Ms: p99, maxMs: max };
      return { offeredPerSecond: rate, ...speeds, held: missed.length === 0, limits, missed };
    };
    this.#steps = (await findCapacity(offer, firstRate, BISECTIONS)).steps;
    return tried.map(({ load }) => load).reduce(addLoads);
  }
}
