/**
 * Lowers the pace while requests wait, and for a while after an overload (L18). Pure.
 *
 * | state      | the shop                        | the pace                   | its ceiling |
 * | ---------- | ------------------------------- | -------------------------- | ----------- |
 * | quick      | keeps up                        | returns to the ceiling     | rises       |
 * | stalled    | has been slow for a few seconds | is below what it can serve | stays       |
 * | overloaded | has been slow for longer        | is below what it can serve | falls       |
 *
 * A slow shop does not show whether it has reached its capacity or has a fault. So the ceiling never jumps to the served
 * rate. It falls step by step, and rises the sooner the shorter the overload was.
 */
import type { PaceLimit } from '@seatlog/booking';
import type { LimitedPace } from './limited-pace.ts';

/** In its first slow second, the shop gets this share of what it serves. Each further one applies it again. */
const CATCH_UP_SHARE = 0.8;
/** So many slow seconds are an overload. A shorter time is a stall, which says nothing about the capacity. */
const OVERLOAD_SECONDS = 5;
/**
 * Each second of an overload takes this share of the served rate off the ceiling. An outage therefore hardly lowers it,
 * and neither does a fault while the queue lets in few buyers anyway.
 */
const DECREASE = 0.15;
/** The ceiling doubles in this multiple of the time for which the shop has been slow. */
const DOUBLING_TIME = 4;
/** An overloaded shop can look quick for a moment. So in each quick second, the brake lets go only by this factor. */
const RELEASE_FACTOR = 2;
/**
 * The ceiling starts at the pace that was wanted during the overload, which may be the low setting of a small event. It says
 * nothing about a sale that wants more than this multiple of that pace.
 */
const MAX_GROWTH_OF_WANTED = 2;
/** An overloaded API reports late. One report counts for at most so many seconds, because a gap can also be an idle time. */
const MAX_SECONDS_PER_REPORT = 2;
const RELEASED: LimitedPace = { perSecond: Infinity, limit: 'api' };

interface Report {
  /** Since the previous report. */
  readonly seconds: number;
  /** Purchases per second. */
  readonly served: number;
  /** The pace without the brake. */
  readonly wanted: number;
  readonly slowPart: PaceLimit | null;
}

export class Brake {
  /** The highest pace in this second. */
  current = RELEASED;
  /** The highest pace for a shop that is quick again. */
  ceiling = RELEASED;
  /** How long the shop has been slow. It fades within a few quick seconds. */
  #slowSeconds = 0;
  /** The length of all overloads since the ceiling was last released. */
  #overloadedSeconds = 0;
  /** The wanted pace from which the ceiling has fallen. */
  #startOfCeiling = Infinity;

  adjust(report: Report): void {
    if (report.wanted > MAX_GROWTH_OF_WANTED * this.#startOfCeiling) this.forgetOverload();
    const counted = { ...report, seconds: Math.min(report.seconds, MAX_SECONDS_PER_REPORT) };
    const cap = report.slowPart === null ? this.#whileQuick(counted) : this.#whileSlow(counted, report.slowPart);
    this.current = cap.perSecond < this.ceiling.perSecond ? cap : this.ceiling;
  }

  /** The brake still acts for as long as requests wait. */
  forgetOverload(): void {
    this.ceiling = RELEASED;
    this.#overloadedSeconds = 0;
    this.#startOfCeiling = Infinity;
  }

  #whileQuick({ seconds, served, wanted }: Report): LimitedPace {
    this.#slowSeconds /= RELEASE_FACTOR;
    const doublingSeconds = DOUBLING_TIME * (OVERLOAD_SECONDS + this.#overloadedSeconds);
    this.ceiling = { ...this.ceiling, perSecond: this.ceiling.perSecond * 2 ** (seconds / doublingSeconds) };
    if (this.ceiling.perSecond > RELEASE_FACTOR * wanted) this.forgetOverload();
    return { ...this.current, perSecond: RELEASE_FACTOR * Math.max(1, served, this.current.perSecond) };
  }

  #whileSlow({ seconds, served, wanted }: Report, limit: PaceLimit): LimitedPace {
    this.#slowSeconds += seconds;
    if (this.#slowSeconds >= OVERLOAD_SECONDS) {
      this.#overloadedSeconds += seconds;
      if (wanted < this.ceiling.perSecond) this.#startOfCeiling = wanted;
      const lowered = Math.min(wanted, this.ceiling.perSecond) - DECREASE * served * seconds;
      this.ceiling = { perSecond: Math.max(CATCH_UP_SHARE * served, lowered), limit };
    }
    return { perSecond: served * CATCH_UP_SHARE ** this.#slowSeconds, limit };
  }
}
