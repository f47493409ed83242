/** Runs the generator in its own process, against the lab's shop or any other. */
import { availableParallelism } from 'node:os';
import { programFile } from '@seatlog/local-stack';
import { systemSleep } from '@seatlog/runtime';
import { RemoteObject } from '../../engine/generator/remote-object.ts';
import { MAX_LATE_START_MS } from '../../engine/plan/load-plan.ts';
import type { Settings } from '../../engine/plan/settings.ts';
import type { CapacityStep, LimitStep, Measurement } from '../../engine/run-folder/attempt.ts';
import { findCapacity } from '../../engine/runner/load-steps.ts';
import type { SubjectContext } from '../../engine/runner/subject.ts';
import { judgeThresholds, limitOf, loadReaders } from '../../engine/statistics/load-figures.ts';
import { addLoads } from './add-loads.ts';
import { findBottleneck } from './bottleneck.ts';
import { PLACE_TARGET_MS } from './crowd.ts';
import type { GeneratorEvent, GeneratorJob, LoadResult } from './generator.ts';
import type { GeneratorMethods } from './generator-main.ts';
import { parseMix } from './mix.ts';
import { profiles } from './profiles.ts';
import { MAX_BUYERS } from './sale-stack.ts';

/**
 * Waiting buyers survive garbage collections. With the default size of the young generation, copying them pauses the
 * generator for up to 120 ms every two seconds, and the pauses would count as latency of the system.
 */
export const GENERATOR_OPTIONS = ['--max-semi-space-size=4'];
const MIN_SERVED_SHARE = 0.97;
/** If the last response comes later than this after the last arrival, requests have queued up. */
const MAX_OVERRUN_MS = 500;
/** Two bisections bring a search within 12 % of the limit. */
const BISECTIONS = 2;

export type LoadMeasurement = Omit<Measurement, 'verdict' | 'violations'>;

export class SaleLoad implements AsyncDisposable {
  readonly generator = new RemoteObject<GeneratorMethods, GeneratorEvent>(programFile('lab-buyers'), GENERATOR_OPTIONS);
  readonly #context: SubjectContext;
  readonly #settings: Settings;
  #seats = 0;
  #steps: readonly LimitStep[] | undefined;
  /** The latest load of each rate of a search. */
  readonly #stepLoads = new Map<number, LoadResult>();

  constructor(context: SubjectContext, settings: Settings) {
    this.#context = context;
    this.#settings = settings;
  }

  prepare(job: Omit<GeneratorJob, 'settings' | 'curve' | 'shard'>): Promise<void> {
    const { curve, shard } = this.#context.plan.load ?? {};
    this.#seats = job.venues.measurement.seatIds.length;
    return this.generator.call('prepare', { ...job, settings: this.#settings, curve, shard });
  }

  async rehearse(offeredPerSecond: number, seconds: number): Promise<CapacityStep> {
    const load = await this.generator.call('offer', 'warm-up', offeredPerSecond, seconds);
    const ackedPerSecond = (1000 * load.counts.acked) / Math.max(seconds * 1000, load.endedAt - load.beganAt);
    return { offeredPerSecond, ackedPerSecond, p99Ms: load.fromSchedule.p99, held: hasKeptUp(load, this.#settings) };
  }

  async measure(rate: number): Promise<LoadResult> {
    const { plan, signal, onProgress } = this.#context;
    const waitMs = plan.load?.startAt === undefined ? 0 : plan.load.startAt - Date.now();
    if (waitMs < -MAX_LATE_START_MS)
      throw new Error(`It was ready ${Math.round(-waitMs / 1000)} s after --start-at. Choose a later time.`);
    if (waitMs > 0) {
      onProgress(`waiting ${Math.ceil(waitMs / 1000)} s for the start`);
      await systemSleep(waitMs, signal);
    }
    onProgress('selling');
    return plan.load?.findsLimit ? this.#findLimit(rate) : this.#offer(rate);
  }

  /** Returns the part of the measurement that the generator knows. */
  summarize(load: LoadResult, peakCores: ReadonlyMap<string, number>): LoadMeasurement {
    const steps = this.#steps;
    const limiting = this.#stepLoads.get(limitOf({ steps }).broken?.offeredPerSecond ?? 0) ?? load;
    const usage = {
      peakCores,
      cores: availableParallelism(),
      connections: this.#settings.connections,
      providerLimit: this.#settings['provider-limit'],
    };
    const measurement = measurementOf(load);
    const startAt = this.#context.plan.load?.startAt;
    const figures = {
      ...measurement.figures,
      ...(startAt === undefined ? {} : { lateStartMs: Math.max(0, load.beganAt - startAt) }),
    };
    return { ...measurement, figures, bottleneck: findBottleneck(measurementOf(limiting), usage), steps };
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.generator[Symbol.asyncDispose]();
  }

  #offer(rate: number): Promise<LoadResult> {
    return this.generator.call('offer', 'measurement', rate, this.#settings.seconds);
  }

  /** Stops before the seats run out, because a shop that is sold out is fast. */
  async #findLimit(firstRate: number): Promise<LoadResult> {
    const { seconds, profile, mix } = this.#settings;
    const thresholds = this.#context.plan.load?.thresholds ?? [];
    const needsSeats = profiles[profile].seats !== 1;
    let buyersLeft = Math.min(MAX_BUYERS, needsSeats ? this.#seats / (1 + parseMix(mix).pairs) : Infinity);
    const loads: LoadResult[] = [];
    const offer = async (rate: number): Promise<LimitStep | null> => {
      if (loads.length > 0 && rate * seconds > buyersLeft) return null;
      this.#context.onProgress(`trying ${rate} buyers per second`);
      const load = await this.#offer(rate);
      buyersLeft -= load.counts.offered;
      loads.push(load);
      this.#stepLoads.set(rate, load);
      const missed = judgeThresholds(thresholds, measurementOf(load)).filter(({ held }) => !held);
      const { p50, p95, p99, max } = load.fromSchedule;
      const ackedPerSecond = (1000 * load.counts.acked) / load.sellingMs;
      const latencies = { p50Ms: p50, p95Ms: p95, p99Ms: p99, maxMs: max };
      return { offeredPerSecond: rate, ackedPerSecond, ...latencies, held: missed.length === 0, missed };
    };
    this.#steps = (await findCapacity(offer, firstRate, BISECTIONS)).steps;
    return loads.reduce(addLoads);
  }
}

function measurementOf(load: LoadResult): LoadMeasurement {
  const { seconds, counts, fromSchedule, fromSend, failures, generatorDelayP99Ms } = load;
  return {
    seconds,
    counts: { ...counts, delivered: 0 },
    latencyMs: { fromSchedule, fromSend },
    figures: { sellingMs: load.sellingMs, ...load.otherRequests, ...load.crowd, ...load.shoppers },
    failures,
    generatorDelayP99Ms,
  };
}

/** A buyer who learns that the seat is taken has been served. */
export function hasKeptUp(load: LoadResult, settings?: Settings): boolean {
  const { counts, beganAt, endedAt, crowd, seconds } = load;
  if (crowd !== undefined) return counts.dropped === 0 && crowd.placeP99Ms <= PLACE_TARGET_MS;
  if (load.shoppers !== undefined) return loadReaders.failedShare(measurementOf(load)) <= 1 - MIN_SERVED_SHARE;
  const served = counts.started - counts.undecided - (counts.refused['OVERLOADED'] ?? 0);
  const providerMs = Math.max(settings?.['provider-latency'] ?? 0, settings?.['provider-p99'] ?? 0);
  const maxMs = seconds * 1000 + providerMs + MAX_OVERRUN_MS;
  return served >= counts.offered * MIN_SERVED_SHARE && endedAt - beganAt <= maxMs;
}

/** Names the reason if no order was accepted. */
export function checkAccepted({ counts, failures = [], figures }: LoadMeasurement): readonly string[] {
  if (counts.acked > 0) return [];
  const [refusal] = Object.entries(counts.refused).sort(([, a], [, b]) => b - a)[0] ?? [];
  const [main] = failures;
  const reason =
    main !== undefined
      ? `${main.explanation} (${main.reason})`
      : figures['soldOutBuyers']
        ? 'the event is sold out'
        : refusal === undefined
          ? 'no buyer tried to pay'
          : `the shop refused them with ${refusal}`;
  return [`No order was accepted: ${reason}.`];
}
