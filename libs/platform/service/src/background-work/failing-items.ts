import { backoffMs, errorMessage } from '@seatlog/runtime';
import { type ProgressSource, RETRY_GRACE_MS, type Stall, STALL_MS, toReason } from './progress.ts';

const FIRST_DELAY_MS = 1000;
const MAX_DELAY_MS = 60_000;
/** If this many items fail, the cause is not in the items. */
const MAX_ITEMS = 1000;

/**
 * Calls `work` with all items, and after an error with each half, until the failing items are alone. Returns them with
 * their errors. `work` must be idempotent. An outage would fail every part, so its error is thrown.
 */
export async function isolateFailures<T>(
  items: readonly T[],
  work: (part: readonly T[]) => Promise<unknown>,
  isOutage: (error: unknown) => boolean,
): Promise<(readonly [T, unknown])[]> {
  try {
    if (items.length > 0) await work(items);
    return [];
  } catch (error) {
    if (isOutage(error)) throw error;
    if (items.length === 1) return items.map((item) => [item, error]);
    const half = Math.ceil(items.length / 2);
    const first = await isolateFailures(items.slice(0, half), work, isOutage);
    return [...first, ...(await isolateFailures(items.slice(half), work, isOutage))];
  }
}

export interface FailingItemsOptions {
  readonly name: string;
  /** Whether an error would fail any item. It then fails the round. */
  readonly isOutage: (error: unknown) => boolean;
  readonly onError: (error: unknown, id: string) => void;
  /** The longest pause between two rounds, if that is more than a few seconds. */
  readonly roundMs?: number;
}

interface Failure {
  readonly since: number;
  readonly failures: number;
  readonly retryAt: number;
  readonly reason: string;
}

/**
 * Keeps the items that fail from holding up the rest of a loop's work. Each is retried alone, less often the longer it
 * fails, and is reported as a stall after a minute. This is for items that have no row to store their error in.
 */
export class FailingItems implements ProgressSource {
  readonly name: string;
  readonly #options: FailingItemsOptions;
  /** By id, oldest first. */
  readonly #failures = new Map<string, Failure>();

  constructor(options: FailingItemsOptions) {
    this.name = options.name;
    this.#options = options;
  }

  /** A query for the next batch adds this to its limit, because it can return the failing items again. */
  get size(): number {
    return this.#failures.size;
  }

  /** Calls `work` for the items that are not waiting for a retry. Returns their number. */
  async run(ids: readonly string[], work: (part: readonly string[]) => Promise<unknown>): Promise<number> {
    this.#forgetGone();
    const now = performance.now();
    const fresh = ids.filter((id) => !this.#failures.has(id));
    const retries = ids.filter((id) => (this.#failures.get(id)?.retryAt ?? Infinity) <= now);
    const attempt = async (part: readonly string[]): Promise<void> => {
      await work(part);
      for (const id of part) this.#failures.delete(id);
    };
    for (const part of [fresh, ...retries.map((id) => [id])]) {
      for (const [id, error] of await isolateFailures(part, attempt, this.#options.isOutage)) this.#fail(id, error);
    }
    return fresh.length + retries.length;
  }

  stall(): Stall | null {
    this.#forgetGone();
    const [oldest] = this.#failures;
    if (oldest === undefined) return null;
    const [id, { since, reason }] = oldest;
    const sinceMs = Math.round(performance.now() - since);
    const subject = this.size === 1 ? `${id} keeps failing` : `${id} and ${this.size - 1} more keep failing`;
    return sinceMs < STALL_MS ? null : { name: this.name, sinceMs, reason: toReason(`${subject}: ${reason}`) };
  }

  #fail(id: string, error: unknown): void {
    const known = this.#failures.get(id);
    const now = performance.now();
    if (known === undefined && this.size >= MAX_ITEMS) throw error;
    const earlier = known?.failures ?? 0;
    const retryAt = now + backoffMs(earlier, FIRST_DELAY_MS, MAX_DELAY_MS);
    const reason = errorMessage(error);
    this.#failures.set(id, { since: known?.since ?? now, failures: earlier + 1, retryAt, reason });
    this.#options.onError(error, id);
  }

  #forgetGone(): void {
    const overdueAt = performance.now() - RETRY_GRACE_MS - (this.#options.roundMs ?? 0);
    for (const [id, { retryAt }] of this.#failures) if (retryAt < overdueAt) this.#failures.delete(id);
  }
}
