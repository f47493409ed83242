/**
 * Chooses the number of records for the next call of a handler or a database, from the durations of its last calls.
 *
 * A call is assumed to take a fixed time plus a time per record. Two calls of different sizes tell these apart. Smaller
 * calls cannot save the fixed time, so if it is large, throughput takes precedence over the target.
 */

/** Maximum factor between the sizes of two calls, below and above the target time. */
const FAST_GROWTH = 8;
const SLOW_GROWTH = 4;
/** The records of a call may take this many times its fixed time, which then costs an eighth of the throughput. */
const FIXED_TIME_FACTOR = 7;
/** Two calls show the fixed time if their sizes differ by this factor. */
const MIN_SIZE_RATIO = 1.8;
/** So many calls are remembered. If all have a similar size, the next has twice or half that size, to show the fixed time. */
const RECENT_CALLS = 10;
/** All calls are forgotten if the latest differs from one of them by this many times more than their sizes explain. */
const CHANGE_FACTOR = 3;
/** Calls of up to this size can hardly shrink, so a fixed time that is underestimated would keep them that small. */
const TINY_SIZE = 2;
const TIMEOUT_DIVISOR = 8;
/** After a timeout, calls grow quickly up to half its duration, and then by this factor per call. */
const CAUTIOUS_GROWTH = 1.05;

interface Call {
  readonly count: number;
  readonly durationMs: number;
}

export class BatchSizer {
  readonly #targetMs: number;
  readonly #maxSize: number;
  #size = 1;
  /** The latest is first. */
  #recent: readonly Call[] = [];
  #limit = Infinity;
  #timeoutMs = 0;

  /** With a `targetMs` of `Infinity`, only timeouts reduce the size. */
  constructor(targetMs: number, maxSize: number) {
    this.#targetMs = targetMs;
    this.#maxSize = maxSize;
    this.reset();
  }

  get size(): number {
    return this.#size;
  }

  reset(): void {
    this.#size = this.#targetMs === Infinity ? this.#maxSize : 1;
    this.#recent = [];
    this.#limit = Infinity;
  }

  onFinished(count: number, durationMs: number): void {
    const targetMs = this.#targetMs;
    const call = { count, durationMs };
    const hasChanged = this.#recent.some((other) => isMuchSlower(call, other) || isMuchSlower(other, call));
    this.#recent = hasChanged ? [call] : [call, ...this.#recent].slice(0, RECENT_CALLS);
    const estimate = estimateFixedMs(this.#recent);
    const fixedMs = Math.min(estimate ?? 0, durationMs);
    const budgetMs = Math.max(targetMs - fixedMs, FIXED_TIME_FACTOR * fixedMs);
    const fitting = durationMs > fixedMs ? (count * budgetMs) / (durationMs - fixedMs) : Infinity;
    // One lucky call can look like a large fixed time, so a slow call grows only as far as the recent sizes differ.
    const { min, max } = sizesOf(this.#recent);
    const growth = durationMs < targetMs ? FAST_GROWTH : Math.min(SLOW_GROWTH, max / min);
    const isFull = count >= this.#size;
    if (isFull && this.#limit !== Infinity) {
      const safeCount = Math.min((count * this.#timeoutMs) / 2 / Math.max(durationMs, 1), this.#maxSize);
      this.#limit = Math.max(safeCount, Math.min(this.#limit, count + 1) * CAUTIOUS_GROWTH);
    }
    let size = Math.min(fitting, Math.max(this.#size, count * growth));
    if (isFull && estimate === null && !differInSize(count, this.#clamp(size))) {
      if (this.#clamp(count * 2) === count * 2) size = count * 2;
      else if (durationMs > targetMs) size = count / 2;
    }
    this.#size = this.#clamp(size);
  }

  onTimeout(count: number, durationMs: number): void {
    this.#limit = Math.max(count / 2, 1);
    this.#timeoutMs = durationMs;
    this.#size = this.#clamp(count / TIMEOUT_DIVISOR);
    this.#recent = [];
  }

  #clamp(size: number): number {
    return Math.max(Math.floor(Math.min(size, this.#limit, this.#maxSize)), 1);
  }
}

/**
 * Compares the smallest calls with the latest larger one, or returns null without one. Consecutive calls would not do:
 * on a busy machine, they shrink in small steps down to one record, although none of those steps saves any time.
 *
 * A slowdown between a large call and a later small one looks like a fixed time, and would make the calls grow. So the
 * lowest result counts, which includes the small calls from before the large one.
 */
function estimateFixedMs(calls: readonly Call[]): number | null {
  const { min } = sizesOf(calls);
  // The oldest call that can be remembered is left out, because those before it are forgotten.
  const large = calls.slice(0, RECENT_CALLS - 1).find(({ count }) => differInSize(count, min));
  if (large === undefined) return null;
  const small = calls.filter(({ count }) => !differInSize(count, min));
  if (min <= TINY_SIZE) return fixedMsOf(meanOf(small), large);
  return Math.min(...small.map((call) => fixedMsOf(call, large)));
}

function fixedMsOf(small: Call, large: Call): number {
  const msPerRecord = Math.max(0, large.durationMs - small.durationMs) / (large.count - small.count);
  return Math.max(0, small.durationMs - msPerRecord * small.count);
}

function sizesOf(calls: readonly Call[]): { readonly min: number; readonly max: number } {
  const counts = calls.map(({ count }) => count);
  return { min: Math.min(...counts), max: Math.max(...counts) };
}

function meanOf(calls: readonly Call[]): Call {
  const mean = (key: keyof Call): number => calls.reduce((sum, call) => sum + call[key], 0) / calls.length;
  return { count: mean('count'), durationMs: mean('durationMs') };
}

function isMuchSlower(call: Call, other: Call): boolean {
  return call.durationMs > CHANGE_FACTOR * other.durationMs * Math.max(1, call.count / other.count);
}

function differInSize(one: number, other: number): boolean {
  return Math.max(one, other) >= MIN_SIZE_RATIO * Math.min(one, other);
}
