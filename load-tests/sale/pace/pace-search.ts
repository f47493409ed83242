/**
 * Searches for the highest pace that fans do not feel, within one sale. Pure: the caller passes in each second, sets
 * `pace` in the shop, and calls the sale off once the search `isOver`.
 *
 * The shop keeps its own pace during the rush of arrivals. The pace then rises in steps. After a step that was too high,
 * the shop gets a rest, and the next step is between that one and the highest one that held.
 */
import type { FoundPace, PaceStep } from '../../run/run-folder/rehearsal.ts';
import { sum } from '../../run/statistics/sum.ts';
import { FELT_SHARE, isTroubled, judgeStep, type SaleSecond, stepSeconds, sustainedRate } from './pace-step.ts';

/** The share by which the answer is below the highest rate that held. A short step can hold at a pace that a whole sale cannot. */
const MARGIN = 0.2;
/** The queue keeps to the limit of the workers or the provider by itself, so that needs less of a margin. */
const MARGIN_OF_LIMIT = 0.1;
/** A shop that responds at once is far from its limit, and small steps would use up the seats before they reach it. */
const GROWTH = { usual: 1.3, instant: 1.6 };
/** The search ends when the pace that was too high is at most this multiple of one that held. */
const RESOLUTION = 1.2;
/** One step can fail because the machine stalled. */
const MIN_FAILED_STEPS = 2;
const MAX_STEPS = 20;
/** A rush is more arrivals than `factor` times the pace. After it, the shop has `maxSeconds` to become calm. */
const RUSH = { factor: 2, maxSeconds: 30 };
/** During a rest, the pace is `share` of the next step. A rest lasts at most as long as `maxSteps` steps. */
const REST = { share: 0.75, maxSteps: 3 };
/** A state of the sale counts once it has lasted this long. */
const LASTING_SECONDS = 3;

export class PaceSearch {
  readonly #steps: PaceStep[] = [];
  readonly #thinkMs: number;
  #phase: 'rush' | 'step' | 'rest' = 'rush';
  /** The seconds of the present phase. */
  #seconds: SaleSecond[] = [];
  /** The pace of the present step, or of the one after the rest. */
  #stepPace = 0;
  #hasOrders = false;
  /** The highest rate that lasted as long as a step, even below the pace. It is the answer if no step has held. */
  #sustained = 0;
  #endedBy: FoundPace['limit'] | null = null;

  /** `thinkMs` is the mean shopping time. */
  constructor(thinkMs: number) {
    this.#thinkMs = thinkMs;
  }

  /** Null leaves the pace to the shop. */
  get pace(): number | null {
    if (this.#phase === 'rush') return null;
    return this.#phase === 'rest' ? Math.ceil(REST.share * this.#stepPace) : this.#stepPace;
  }

  get isOver(): boolean {
    return this.#endedBy !== null;
  }

  /** If the sale ends before the search does, the fans have run out. */
  get result(): FoundPace {
    const endedBy = this.#endedBy ?? 'fans';
    const hasRunOut = endedBy === 'fans' || endedBy === 'seats';
    const limit = hasRunOut && this.#held > 0 && this.#tooHigh.length >= MIN_FAILED_STEPS ? 'shop' : endedBy;
    const last = this.#steps.at(-1);
    const heldPerSecond = last?.outcome === 'limited' ? last.enteredPerSecond : this.#held || this.#sustained;
    const margin = last?.outcome === 'limited' ? MARGIN_OF_LIMIT : MARGIN;
    return {
      pace: heldPerSecond === 0 ? null : Math.max(1, Math.round((1 - margin) * heldPerSecond)),
      heldPerSecond,
      limit,
      isLowerBound: !['shop', 'workers', 'provider'].includes(limit),
      steps: this.#steps,
    };
  }

  observe(second: SaleSecond): void {
    if (this.isOver) return;
    this.#seconds.push(second);
    this.#sustained = Math.max(this.#sustained, sustainedRate(this.#seconds, stepSeconds(this.#thinkMs)));
    this.#hasOrders ||= second.orders > 0;
    if (this.#hasOrders && this.#lasts(({ queue }) => queue?.limit === 'seats')) this.#endedBy = 'seats';
    else if (this.#phase === 'rush') this.#observeRush();
    else if (this.#phase === 'rest') this.#observeRest();
    else this.#observeStep();
  }

  /** The highest pace that held, or 0. */
  get #held(): number {
    return Math.max(0, ...this.#steps.flatMap(({ outcome, pace }) => (outcome === 'held' ? pace : [])));
  }

  /** The paces of the failed steps that no later step has disproved. */
  get #tooHigh(): number[] {
    return this.#steps.flatMap(({ outcome, pace }) => (outcome === 'too-high' && pace > this.#held ? pace : []));
  }

  #observeRush(): void {
    const queues = this.#seconds.filter(showsOwnPace).map(({ queue }) => queue);
    const { pace, limit } = queues.at(-1) ?? {};
    if (pace === undefined || !this.#hasOrders) return;
    const isCalm = this.#lasts((second) => second.arrivals <= RUSH.factor * pace && !isTroubled(second));
    const isLowered = limit !== 'growth' && limit !== 'setting';
    if ((!isCalm || isLowered) && queues.length < RUSH.maxSeconds) return;
    // The automatic pace is cautious, so a step at that pace would only use up seats.
    this.#begin('step', Math.ceil(limit === 'setting' ? pace : GROWTH.usual * pace));
  }

  /** The fans of the failed step keep ordering for a shopping time. */
  #observeRest(): void {
    const { length } = this.#seconds;
    const hasRecovered = 1000 * length >= this.#thinkMs && this.#lasts((second) => !isTroubled(second));
    if (hasRecovered || length >= REST.maxSteps * stepSeconds(this.#thinkMs)) this.#begin('step', this.#stepPace);
  }

  #observeStep(): void {
    const step = judgeStep(this.#stepPace, this.#seconds, stepSeconds(this.#thinkMs));
    if (step === null) return;
    this.#steps.push(step);
    const next = this.#nextPace();
    if (step.outcome === 'limited') this.#endedBy = step.reason;
    else if (next === null || this.#steps.length >= MAX_STEPS) this.#endedBy = 'shop';
    else this.#begin(step.outcome === 'held' ? 'step' : 'rest', next);
  }

  /** Returns null if the answer is known. */
  #nextPace(): number | null {
    const low = this.#held;
    const high = Math.min(...this.#tooHigh);
    if (high === Infinity) {
      const count = (name: 'steps' | 'delayedSteps'): number => sum(this.#seconds.map((second) => second[name]));
      return Math.ceil(low * (count('delayedSteps') <= FELT_SHARE * count('steps') ? GROWTH.instant : GROWTH.usual));
    }
    if (high <= Math.max(RESOLUTION * low, low + 1)) return this.#tooHigh.length < MIN_FAILED_STEPS ? high : null;
    return low === 0 ? Math.floor(high / GROWTH.usual ** this.#tooHigh.length) || 1 : Math.round(Math.sqrt(low * high));
  }

  #begin(phase: 'step' | 'rest', pace: number): void {
    this.#phase = phase;
    this.#stepPace = pace;
    this.#seconds = [];
  }

  #lasts(condition: (second: SaleSecond) => boolean): boolean {
    return this.#seconds.length >= LASTING_SECONDS && this.#seconds.slice(-LASTING_SECONDS).every(condition);
  }
}

/** Before the first orders and during a rush, the queue stays far below its own pace, and no step could hold. */
function showsOwnPace({ queue, arrivals }: SaleSecond): boolean {
  if (!queue?.pace || queue.limit === 'first-orders') return false;
  return arrivals <= RUSH.factor * queue.pace || (queue.limit !== 'arrivals' && queue.limit !== 'api');
}
