/** Runs one guided experiment (L25) with the controls that a visitor has, and puts them back afterwards. */
import { setTimeout as sleep } from 'node:timers/promises';
import { sum } from '@seatlog/load-tests/instruments';
import { STALL_MS } from '@seatlog/load-tests';
import { errorMessage } from '@seatlog/runtime';
import { createCpuMeter } from '@seatlog/service/cpu-meter';
import type { Experiment, ExperimentStep, OrderReplicas, SaleSettings, StagedSale } from '@seatlog/contracts';
import {
  conclusionOf,
  type ExperimentPlan,
  hasCaughtUp,
  isAccepting,
  type StepPlan,
  typicalTime,
} from './experiments.ts';
import { SATURATED_SHARE, SATURATION } from './spike-outcome.ts';
import type { TimedOrder } from './tickets.ts';

/** Longer than any experiment. It ends its spike itself. */
export const SPIKE_SECONDS = 150;
/** New connections and code that has not run yet are slow. */
const WARM_UP_MS = 4000;
const SETTLE_MS = 2000;
/** Workers confirm in batches, so a rate needs longer than a response time. */
const WINDOW_MS = { confirmed: 12_000, response: 8000, added: 8000, lost: 0 } as const;
/** After a stall, the orders that have waited need this long at most to get their responses. */
const RECOVERY_MS = 5000;
/** From the hold on, requests can fail for this long: until the election has ended, and their own time is up. */
const FAILOVER_MS = 14_000;
const PATIENCE_MS = 60_000;
const POLL_MS = 200;

export interface ExperimentControls {
  readonly read: () => StagedSale;
  readonly change: (settings: SaleSettings) => Promise<unknown>;
  /** Returns the id of the mark. */
  readonly mark: (text: string) => number;
  readonly openSale: () => Promise<string>;
  readonly startSpike: (eventId: string) => Promise<void>;
  /** The API inserts the orders of this event during the request. Null sends all orders through the log. */
  readonly bypassLog: (eventId: string | null) => Promise<unknown>;
  /** Resolves when the stall has ended. */
  readonly stallDatabase: () => Promise<void>;
  readonly confirmedPerSecond: (from: number, to: number) => number;
  readonly placedBetween: (from: number, to: number) => readonly TimedOrder[] | null;
  /** Returns the replicas at the moment before the kill. */
  readonly holdAndKill: () => Promise<OrderReplicas>;
  /** Ends the spike and the sale, and restores the settings. */
  readonly cleanUp: () => Promise<void>;
}

export class ExperimentRun {
  status: Experiment;
  /** Resolves when the controls are back. */
  readonly ended: Promise<void>;
  readonly #plan: ExperimentPlan;
  readonly #controls: ExperimentControls;
  readonly #stopping = new AbortController();
  /** Returns the busy share of the cores since its previous call. */
  readonly #readBusyShare = createCpuMeter();
  /** Whether the cores were saturated during a step that differs from theory. */
  #wasSaturated = false;

  constructor(plan: ExperimentPlan, controls: ExperimentControls) {
    const { id, question, expectation, rate, settings } = plan;
    const steps = plan.steps.map(({ name, figure, expected }) => ({
      name,
      figure,
      expected,
      markId: null,
      result: null,
    }));
    const times = { startedAt: Date.now(), endedAt: null };
    this.#plan = plan;
    this.#controls = controls;
    this.status = { id, question, expectation, rate, settings, ...times, state: 'running', note: '', steps };
    this.ended = this.#run();
  }

  stop(): Promise<void> {
    this.#stopping.abort();
    return this.ended;
  }

  async #run(): Promise<void> {
    try {
      const eventId = await this.#prepare();
      for (const [index, step] of this.#plan.steps.entries()) {
        if (step.storage !== undefined) await this.#timeOrders(index, { ...step, ...step.storage }, eventId);
        else await (step.figure === 'lost' ? this.#kill(index, step) : this.#measure(index, step));
      }
      this.#end(...conclusionOf(this.#plan, this.status.steps, this.#wasSaturated));
    } catch (error) {
      if (this.#stopping.signal.aborted) this.#end('stopped', 'The experiment was stopped.');
      else {
        const cores = this.#readBusyShare() >= SATURATED_SHARE ? ` ${SATURATION}` : '';
        this.#end('failed', `The experiment could not go on. ${errorMessage(error)}${cores}`);
      }
    }
    await this.#controls.cleanUp();
  }

  /** Returns the id of the event. */
  async #prepare(): Promise<string> {
    const { settings } = this.#plan;
    this.#note('Setting the controls…');
    // Work per seat comes last, so that the workers first finish what is waiting.
    const [eventId] = await Promise.all([
      this.#controls.openSale(),
      this.#controls.change({ ...settings, workPerSeatMs: 0 }),
    ]);
    await this.#untilGroupIsReady(settings);
    await this.#untilNoBacklog();
    await this.#controls.change({ workPerSeatMs: settings.workPerSeatMs });
    if (this.#plan.steps[0]?.storage?.usesLog === false) await this.#controls.bypassLog(eventId);
    this.#note('The buyers are on their way…');
    await this.#controls.startSpike(eventId);
    await this.#until('No buyer has arrived', ({ seconds }) => seconds.some(({ accepted }) => accepted > 0));
    return eventId;
  }

  /** Measures the orders that are placed during a stall, or during some seconds without one. */
  async #timeOrders(
    index: number,
    { name, usesLog, stalls }: StepPlan & NonNullable<StepPlan['storage']>,
    eventId: string,
  ): Promise<void> {
    const { bypassLog, mark, stallDatabase, placedBetween } = this.#controls;
    await bypassLog(usesLog ? null : eventId);
    this.#begin(index, mark(name));
    const way = usesLog ? 'The API writes each order to the log…' : 'The API inserts each order during its request…';
    this.#note(stalls ? `PostgreSQL stores no order for ${STALL_MS / 1000} s…` : way);
    if (stalls) await stallDatabase();
    else await sleep(WARM_UP_MS + WINDOW_MS.response, undefined, { signal: this.#stopping.signal });
    const to = Date.now();
    const from = to - (stalls ? STALL_MS : WINDOW_MS.response);
    if (stalls) this.#note('The stall has ended, and PostgreSQL catches up…');
    const countedAt = to + (stalls ? RECOVERY_MS : 0);
    await this.#until(
      'The orders were not confirmed',
      ({ tickets }) => (tickets.at(-1)?.at ?? 0) >= countedAt && placedBetween(from, to) !== null,
    );
    const orders = placedBetween(from, to) ?? [];
    // A request of this period can fail after it, when those of later buyers fail too.
    const missing = Math.max(0, Math.round((this.#plan.rate * (to - from)) / 1000) - orders.length);
    const failed = Math.min(missing, this.#failedBetween(from, Date.now()));
    if (orders.length === 0) throw new Error(`The shop accepted no order, and ${failed} buyers failed.`);
    const typical = (time: 'responseMs' | 'ticketMs'): number =>
      typicalTime(
        orders.map((order) => order[time]),
        failed,
      );
    this.#setResult(index, typical('responseMs'), {
      endedAt: to,
      failed,
      ticketMs: typical('ticketMs'),
      accepted: (1000 * orders.length) / (to - from),
    });
  }

  async #measure(index: number, { name, figure, change }: StepPlan): Promise<void> {
    if (change !== undefined) {
      this.#note(change.workers === undefined ? 'Changing the controls…' : 'Starting the workers…');
      await this.#controls.change(change);
      if (change.workers !== undefined) await this.#untilGroupIsReady(change);
    }
    if (index > 0 && figure === 'confirmed') {
      this.#note('Clearing the backlog of the previous step…');
      await this.#controls.change({ workPerSeatMs: 0 });
      await this.#untilNoBacklog();
      await this.#controls.change({ workPerSeatMs: this.#plan.settings.workPerSeatMs });
    }
    const beganAt = this.#begin(index, this.#controls.mark(name));
    this.#note(`Measuring with ${name.replace(/^Key: /, 'the key ')}…`);
    const from = Date.now() + (index === 0 || change?.workers !== undefined ? WARM_UP_MS : SETTLE_MS);
    const to = from + WINDOW_MS[figure];
    const sale = await this.#until('The orders could not be counted', ({ tickets }) => (tickets.at(-1)?.at ?? 0) >= to);
    const seconds = sale.seconds.filter(({ at }) => at > from && at <= to);
    // A busy machine can only make a second slower, so this takes the lower quartile of the medians.
    const medians = seconds.flatMap(({ p50Ms }) => p50Ms ?? []).sort((one, other) => one - other);
    const responseMs = medians[(medians.length - 1) >> 2];
    if (responseMs === undefined) throw new Error('The shop accepted no order.');
    const values = {
      confirmed: this.#controls.confirmedPerSecond(from, to),
      response: responseMs,
      added: responseMs - (this.status.steps[0]?.result?.value ?? 0),
      lost: 0,
    };
    this.#setResult(index, values[figure], {
      endedAt: to,
      failed: this.#failedBetween(beganAt, to),
      accepted: mean(seconds.map(({ accepted }) => accepted)),
    });
  }

  async #kill(index: number, { change }: StepPlan): Promise<void> {
    if (this.#controls.read().fault !== null) this.#note('The killed broker starts again, and catches up…');
    await this.#until('The brokers have not recovered', ({ fault }) => fault === null);
    if (change !== undefined) {
      await this.#controls.change(change);
      await sleep(SETTLE_MS, undefined, { signal: this.#stopping.signal });
    }
    // After a failover, the shop can refuse every order for a while. A kill would then have no orders to lose.
    this.#note('Waiting until the shop accepts orders…');
    const since = Date.now();
    await this.#until('The shop has not accepted orders again', (sale) => isAccepting(sale, since, this.#plan.rate));
    this.#note('Holding the followers, then killing the leader…');
    const heldAt = Date.now();
    const replicas = await this.#controls.holdAndKill();
    const markId = this.#controls.read().marks.findLast(({ type }) => type === 'kill')?.id ?? null;
    const lostOf = ({ marks }: StagedSale): number | null => marks.find(({ id }) => id === markId)?.lost ?? null;
    this.#begin(index, markId);
    this.#note('A follower takes over, and the accepted orders are compared with its log…');
    const sale = await this.#until(
      'The log could not be read',
      (current) => lostOf(current) !== null && (current.seconds.at(-1)?.at ?? 0) >= heldAt + FAILOVER_MS,
    );
    const endedAt = Date.now();
    this.#setResult(index, lostOf(sale) ?? 0, { endedAt, failed: this.#failedBetween(heldAt, endedAt), replicas });
  }

  /** Returns the time of the mark. */
  #begin(index: number, markId: number | null): number {
    this.#setStep(index, { markId });
    this.#readBusyShare();
    return this.#controls.read().marks.find(({ id }) => id === markId)?.at ?? Date.now();
  }

  /** The buyers of an experiment do not retry, so each failed request is a failed buyer. */
  #failedBetween(from: number, to: number): number {
    const seconds = this.#controls.read().seconds.filter(({ at }) => at > from && at <= to);
    return sum(seconds.flatMap(({ failures }) => Object.values(failures)));
  }

  async #untilGroupIsReady({ workers, partitions = 1 }: SaleSettings): Promise<void> {
    const since = Date.now();
    await this.#until('The workers have not joined their group', ({ group }) => {
      if (group === null || group.at < since || group.isRebalancing || group.partitions.length < partitions)
        return false;
      const isReady = group.workers.every(({ state, isMember }) => state === 'running' && isMember);
      const hasOwners = group.partitions.every(({ owner }) => owner !== null);
      return isReady && hasOwners && group.workers.length === (workers ?? group.workers.length);
    });
  }

  async #untilNoBacklog(): Promise<void> {
    const since = Date.now();
    await this.#until('The workers have not caught up', (sale) => hasCaughtUp(sale, since, this.#plan.rate));
  }

  async #until(problem: string, holds: (sale: StagedSale) => boolean): Promise<StagedSale> {
    const { signal } = this.#stopping;
    const deadline = performance.now() + PATIENCE_MS;
    for (; performance.now() < deadline; await sleep(POLL_MS, undefined, { signal })) {
      signal.throwIfAborted();
      const sale = this.#controls.read();
      if (holds(sale)) return sale;
      if (sale.spike !== null && !['starting', 'selling'].includes(sale.spike.state))
        throw new Error(`Its spike has ended. ${sale.spike.outcome ?? ''}`);
    }
    throw new Error(`${problem} within ${PATIENCE_MS / 1000} s. Check the services below.`);
  }

  #setResult(
    index: number,
    value: number,
    more: Pick<NonNullable<ExperimentStep['result']>, 'endedAt' | 'failed' | 'ticketMs' | 'accepted' | 'replicas'>,
  ): void {
    const { min = 0, max = 0 } = this.#plan.steps[index]?.expected ?? {};
    const haveMostFailed = more.ticketMs !== undefined && (more.accepted ?? 0) <= this.#plan.rate / 2;
    const { group, settings, spike } = this.#controls.read();
    // The spike does not know when the log is bypassed, and would blame the brokers for the time of an insert.
    const verdict = this.#plan.steps[index]?.storage === undefined ? spike?.verdict : undefined;
    const agrees = value >= min && value <= max && !haveMostFailed;
    this.#wasSaturated ||= !agrees && this.#readBusyShare() >= SATURATED_SHARE;
    this.#setStep(index, { result: { value, agrees, ...more, group, settings, verdict } });
  }

  #setStep(index: number, change: Partial<ExperimentStep>): void {
    const steps = this.status.steps.map((step, other) => (other === index ? { ...step, ...change } : step));
    this.status = { ...this.status, steps };
  }

  #note(note: string): void {
    this.status = { ...this.status, note };
  }

  #end(state: Experiment['state'], note: string): void {
    this.status = { ...this.status, state, note, endedAt: Date.now() };
  }
}

const mean = (values: readonly number[]): number => sum(values) / Math.max(1, values.length);
