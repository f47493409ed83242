/** Runs the generator in its own process, against the lab's shop or any other. */
import { addAbortListener } from 'node:events';
import { abortable, errorMessage, systemSleep } from '@seatlog/runtime';
import type { Simulated } from '@seatlog/view-contracts';
import { curveSchedule } from '../../../engine/generator/arrival-schedule.ts';
import { CLOCK_ORIGIN, steadyNow } from '../../../engine/generator/steady-clock.ts';
import { acceptQueueRemedy } from '../../../engine/machine/network-limits.ts';
import { Standstills } from '../../../engine/machine/standstills.ts';
import { MAX_LATE_START_MS, type Threshold } from '../../../engine/plan/load-plan.ts';
import type { Settings } from '../../../engine/plan/settings.ts';
import type { CapacityStep, LimitStep, Measurement } from '../../../engine/run-folder/attempt.ts';
import type { FoundPace } from '../../../engine/run-folder/rehearsal.ts';
import { findCapacity } from '../../../engine/runner/load-steps.ts';
import type { SubjectContext } from '../../../engine/runner/subject.ts';
import { judgeThresholds, limitOf, limitsOf } from '../../../engine/statistics/load-figures.ts';
import { sum } from '../../../engine/statistics/sum.ts';
import { addLoads } from './add-loads.ts';
import { type FanSecond, fanTimeOf } from '../measures/fan-time.ts';
import { measureSale } from '../measures/measure-sale.ts';
import type { SeenEvent } from '../measures/measured-sale.ts';
import { measureOutcomes, type Outcomes } from '../outcomes/buyer-outcomes.ts';
import type { Decisions } from '../outcomes/confirmations.ts';
import type { GeneratorJob, LoadResult } from '../buyers/generator.ts';
import { type SaleGenerator, startGenerator } from '../buyers/start-generator.ts';
import { type DecisionSource, settle } from '../observers/decision-source.ts';
import { largerSale } from '../pace/larger-sale.ts';
import { type ControlledSale, PaceControl } from '../pace/pace-control.ts';
import { PaceSearch } from '../pace/pace-search.ts';
import { isSpike, parseMix, profiles, sellOutWarning } from '../buyers/profiles.ts';
import { MAX_BUYERS } from '../shop/sale-stack.ts';
import { defaultLimits } from '../verdict/default-limits.ts';
import type { Checked } from '../verdict/sale-verdict.ts';
import type { SaleObserver } from '../observers/shop-observer.ts';
import { eventIdsOf } from '../venue.ts';

/** Two bisections bring a search within 12 % of the limit. */
const BISECTIONS = 2;
/** How long an interrupted test waits for the confirmations of its last orders. */
const STOP_SETTLE_MS = 1000;

export type LoadMeasurement = Omit<Measurement, 'verdict' | 'violations'>;

/** What is known about a sale after its check. */
export interface Aftermath extends Pick<Checked, 'lostOrderIds'> {
  readonly decisions: Decisions;
  readonly observedUntil: number;
  readonly processes: Processes;
  readonly captureMs?: ReadonlyMap<string, number>;
}

/** By name. They contain only the generator if the shop runs elsewhere. */
export interface Processes {
  readonly pids: ReadonlyMap<string, number>;
  readonly peakCores: ReadonlyMap<string, number>;
}

export class SaleLoad implements AsyncDisposable {
  readonly generator: SaleGenerator;
  /** What a running demo simulates. */
  simulated: Simulated | undefined;
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  readonly #decisions: DecisionSource;
  readonly #observer: SaleObserver;
  readonly #stopSignal: AbortSignal;
  readonly #standstills = new Standstills();
  /** Only of a rehearsal. */
  readonly #seconds: FanSecond[] = [];
  readonly #faults: SeenEvent[] = [];
  #seats = 0;
  #sale: ControlledSale = { bookingApiUrl: '', eventIds: [], operatorSecret: undefined };
  #foundPace: FoundPace | undefined;
  #steps: readonly LimitStep[] | undefined;
  /** The steps of a search, in their order. */
  readonly #tried: { readonly rate: number; readonly load: LoadResult; readonly outcomes: Outcomes }[] = [];

  constructor(
    context: SubjectContext,
    settings: Settings,
    decisions: DecisionSource,
    observer: SaleObserver,
    generator = startGenerator(isSpike(settings)),
  ) {
    this.generator = generator;
    this.#context = context;
    this.#settings = settings;
    this.#decisions = decisions;
    this.#observer = observer;
    this.#stopSignal = context.stopSignal ?? context.signal;
  }

  /** `demand` is for a hall that more buyers than those of this job share. */
  prepare(
    job: Omit<GeneratorJob, 'settings' | 'curve' | 'shard'>,
    demand?: { sales: number; freeSeats: number },
  ): Promise<void> {
    const { plan, onProgress } = this.#context;
    const { curve, shard, settleMs: patienceMs } = plan.load ?? {};
    const { rate, seconds } = this.#settings;
    this.#seats = job.venues.measurement.seatIds.length;
    const { bookingApiUrl, operatorSecret, venues } = job;
    this.#sale = { bookingApiUrl, operatorSecret, eventIds: eventIdsOf(venues.measurement) };
    const buyers = (curve === undefined ? Number(rate) * seconds : curveSchedule(curve).count) * (demand?.sales ?? 1);
    const warning = sellOutWarning(this.#settings, buyers, demand?.freeSeats ?? this.#seats);
    if (warning) onProgress(warning);
    const queue = this.#observer.shortAcceptQueue;
    if (queue) onProgress(`! This machine lets only ${queue.size} new connections wait. ${acceptQueueRemedy(queue)}`);
    // Creating sessions would warm the shop up.
    const sessions = this.#settings.crowd === 'on' ? 0 : job.sessions;
    return this.generator.call('prepare', {
      ...job,
      sessions,
      settings: this.#settings,
      curve,
      shard,
      patienceMs,
      clockOrigin: CLOCK_ORIGIN,
    });
  }

  async rehearse(offeredPerSecond: number, seconds: number): Promise<CapacityStep> {
    const load = await this.generator.call('offer', 'warm-up', offeredPerSecond, seconds);
    const ackedPerSecond = (1000 * load.counts.acked) / Math.max(seconds * 1000, load.endedAt - load.beganAt);
    return { offeredPerSecond, ackedPerSecond, p99Ms: load.fromSchedule.p99, held: true };
  }

  /** How long before the opening of the sale the first fan arrives. */
  get earlyMs(): number {
    return 1000 * this.#settings.seconds * parseMix(this.#settings.mix).early;
  }

  /** `saleStartsAt` is for a rehearsal whose sale has not opened yet. `operatorSecret` is for setting the pace. */
  async measure(rate: number, saleStartsAt?: number, operatorSecret = this.#sale.operatorSecret): Promise<LoadResult> {
    const { plan, signal, onProgress } = this.#context;
    const pace = this.#settings.pace || null;
    // A temporary shop has started with its pace.
    const setsPace = plan.load?.findsPace || (pace !== null && plan.load?.target !== undefined);
    await using control = setsPace ? await PaceControl.open({ ...this.#sale, operatorSecret }, pace, onProgress) : null;
    const untilFirstFanMs = Math.max(0, (saleStartsAt ?? 0) - this.earlyMs - Date.now());
    const waitMs = plan.load?.startAt === undefined ? untilFirstFanMs : plan.load.startAt - Date.now();
    if (waitMs < -MAX_LATE_START_MS)
      throw new Error(`It was ready ${Math.round(-waitMs / 1000)} s after --start-at. Choose a later time.`);
    if (waitMs > 0) {
      onProgress(`waiting ${Math.ceil(waitMs / 1000)} s for the start`);
      await systemSleep(waitMs, signal);
    }
    await this.#observer.start();
    onProgress('selling', 'selling');
    using _stop = addAbortListener(this.#stopSignal, () => void this.generator.call('stop').catch(() => undefined));
    this.#addAdmissionToSeconds();
    if (control !== null && plan.load?.findsPace) return await this.#findPace(control, rate, saleStartsAt);
    return await (plan.load?.findsLimit ? this.#findLimit(rate) : this.#offer(rate, saleStartsAt));
  }

  /** Puts a step of a fault on the timeline. */
  noteFault(text: string): void {
    this.#faults.push({ type: 'fault', from: steadyNow(), text });
  }

  /** If the user interrupts the test before the check has ended, or if a load test cannot be checked, returns only what has been measured. */
  async checkUnlessStopped(
    load: LoadResult,
    processes: Processes,
    check: (signal: AbortSignal) => Promise<Measurement>,
  ): Promise<Measurement> {
    const signal = this.#stopSignal;
    try {
      signal.throwIfAborted();
      return await abortable(check(signal), signal);
    } catch (error) {
      const end = signal.aborted ? ({ isInterrupted: true } as const) : { checkError: errorMessage(error) };
      const deadline = AbortSignal.timeout(STOP_SETTLE_MS);
      await settle(this.#decisions, load.counts.acked, STOP_SETTLE_MS, deadline).catch(() => undefined);
      // A fault may have stopped the database.
      const decisions = await Promise.resolve(this.#decisions.read(load.orders)).catch(() => new Map());
      const measurement = this.summarize(load, { decisions, observedUntil: steadyNow(), processes });
      return { ...measurement, verdict: {}, violations: [], ...end };
    }
  }

  /** The stages, the members and the timeline of a search are those of its lowest step that did not hold. */
  summarize(
    load: LoadResult,
    { decisions, observedUntil, lostOrderIds, processes, captureMs }: Aftermath,
  ): LoadMeasurement {
    const steps = this.#steps;
    const { held, broken } = limitOf({ steps });
    const stepAt = (step?: LimitStep) => this.#tried.findLast(({ rate }) => rate === step?.offeredPerSecond);
    const ofAll = measureOutcomes(load, { ...load, decisions, observedUntil, lostOrderIds });
    const measurement = measurementOf(load, { ...ofAll, figures: (stepAt(held ?? broken)?.outcomes ?? ofAll).figures });
    const shown = stepAt(broken ?? held) ?? { load, outcomes: ofAll };
    const { beganAt, sellingMs, endedAt } = shown.load;
    const lastDecisionBy = Math.max(endedAt, beganAt + 1000 * shown.outcomes.confirmations.length);
    const signs = this.#observer.signs(beganAt, beganAt + sellingMs);
    const { figures, ...tables } = measureSale({
      ...signs,
      events: [...this.#faults, ...(signs.events ?? [])],
      beganAt,
      sellingMs,
      observedUntil: steps ? lastDecisionBy : observedUntil,
      orders: shown.load.orders.filter(({ orderId }) => !lostOrderIds?.has(orderId)),
      decisions,
      captureMs,
      acks: this.#observer.acks.at(-1) ?? this.#settings.acks,
      pids: processes.pids,
      isWithoutLog: this.#settings.mode === 'sync',
    });
    const startAt = this.#context.plan.load?.startAt;
    return {
      ...measurement,
      ...tables,
      defaultLimits: this.#defaultLimits,
      figures: {
        ...measurement.figures,
        ...figures,
        confirmed: ofAll.figures['confirmed'] ?? 0,
        standstillMs: this.#standstills.msBetween(beganAt, lastDecisionBy),
        ...(this.#foundPace && { foundPace: this.#foundPace.pace ?? 0 }),
        ...(startAt !== undefined && { lateStartMs: Math.max(0, load.beganAt - startAt) }),
      },
      peakCores: Object.fromEntries(processes.peakCores),
      rehearsal: load.fans && {
        ...load.fans.rehearsal,
        foundPace: this.#foundPace,
        time: fanTimeOf(this.#seconds, load.fans.stepsMs),
      },
      steps,
      confirmations: steps ? this.#timelineOfSteps() : ofAll.confirmations,
    };
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#standstills[Symbol.dispose]();
    return this.generator[Symbol.asyncDispose]();
  }

  get #defaultLimits(): Threshold[] {
    return defaultLimits(this.#settings, this.#context.plan.load, this.simulated);
  }

  #offer(rate: number, saleStartsAt?: number): Promise<LoadResult> {
    return this.generator.call('offer', 'measurement', rate, this.#settings.seconds, saleStartsAt);
  }

  #addAdmissionToSeconds(): void {
    const { onEvent } = this.generator;
    this.generator.onEvent = (event) => {
      if (event.type !== 'second') return onEvent(event);
      const point = { ...event.point, admission: this.#observer.admissionOf(this.#sale.eventIds) };
      if (point.fans) this.#seconds.push(point);
      onEvent({ ...event, point });
    };
  }

  async #findPace(control: PaceControl, rate: number, saleStartsAt?: number): Promise<LoadResult> {
    const { plan, onProgress } = this.#context;
    const { onEvent } = this.generator;
    const search = new PaceSearch(this.#settings.think);
    this.generator.onEvent = (event) => {
      onEvent(event);
      if (event.type !== 'second' || event.activity === undefined || search.isOver || this.#stopSignal.aborted) return;
      const { offered: arrivals, acked: orders, failures = {} } = event.point;
      const previous = search.pace;
      const failedRequests = sum(Object.values(failures));
      search.observe({ ...event.activity, arrivals, orders, failedRequests, queue: control.queue });
      if (search.pace !== previous) onProgress(`setting the pace to ${search.pace} per second`);
      if (!search.isOver) return control.update(search.pace);
      onProgress('the search has ended, so the waiting fans go home');
      this.generator.call('dismiss').catch(() => undefined);
    };
    const load = await this.#offer(rate, saleStartsAt);
    if (this.#stopSignal.aborted && !search.isOver) return load;
    this.#foundPace = { ...search.result, larger: largerSale(plan, this.#settings, search.result) };
    return load;
  }

  /** Leaves out the time between the steps, like the series. */
  #timelineOfSteps(): Outcomes['confirmations'] {
    return this.#tried.flatMap(({ load: { firstSecond, lastSecond }, outcomes }) =>
      outcomes.confirmations
        .map((point) => ({ ...point, second: firstSecond + point.second - 1 }))
        .filter(({ second }) => second <= lastSecond),
    );
  }

  /** Stops before the seats run out, because a shop that is sold out is fast. */
  async #findLimit(firstRate: number): Promise<LoadResult> {
    const { seconds, profile, mix } = this.#settings;
    const { thresholds = [], settleMs = 0 } = this.#context.plan.load ?? {};
    const signal = this.#stopSignal;
    const tried = this.#tried;
    const needsSeats = profiles[profile].seats !== 1;
    let buyersLeft = Math.min(MAX_BUYERS, needsSeats ? this.#seats / (1 + parseMix(mix).pairs) : Infinity);
    let accepted = 0;
    const offer = async (rate: number): Promise<LimitStep | null> => {
      if (tried.length > 0 && (signal.aborted || rate * seconds > buyersLeft)) return null;
      this.#context.onProgress(`trying ${rate} buyers per second`);
      const load = await this.#offer(rate);
      buyersLeft -= load.counts.offered;
      accepted += load.orders.length;
      // The next step must not inherit a backlog.
      await settle(this.#decisions, accepted, settleMs, signal).catch(() => undefined);
      const decisions = await this.#decisions.read(load.orders);
      const outcomes = measureOutcomes(load, { ...load, decisions, observedUntil: steadyNow() });
      tried.push({ rate, load, outcomes });
      if (signal.aborted) return null;
      const required = limitsOf({ thresholds }, { defaultLimits: this.#defaultLimits });
      const limits = judgeThresholds(required, measurementOf(load, outcomes));
      const missed = limits.filter(({ held }) => !held);
      const { p50, p95, p99, max } = outcomes.latencyMs.fromSchedule ?? load.fromSchedule;
      const { confirmedPerSecond, maxBacklog } = outcomes.figures;
      const ackedPerSecond = (1000 * load.counts.acked) / load.sellingMs;
      const speeds = { ackedPerSecond, confirmedPerSecond, maxBacklog, p50Ms: p50, p95Ms: p95, p99Ms: p99, maxMs: max };
      return { offeredPerSecond: rate, ...speeds, held: missed.length === 0, limits, missed };
    };
    this.#steps = (await findCapacity(offer, firstRate, BISECTIONS)).steps;
    return tried.map(({ load }) => load).reduce(addLoads);
  }
}

function measurementOf(load: LoadResult, outcomes: Outcomes): LoadMeasurement {
  const { seconds, counts, fromSend, failures, generatorDelayP99Ms } = load;
  return {
    ...outcomes,
    seconds,
    counts: { ...counts, delivered: 0 },
    latencyMs: { fromSend, ...outcomes.latencyMs },
    figures: {
      sellingMs: load.sellingMs,
      connectionLimit: load.connectionLimit,
      ...load.otherRequests,
      ...load.crowd,
      ...load.shoppers,
      ...load.fans?.figures,
      ...outcomes.figures,
    },
    failures,
    generatorDelayP99Ms,
  };
}
