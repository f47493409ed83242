/** How all simulated buyers repeat a request. They differ only in what they repeat, and in their patience. */
import { backoffMs } from '@seatlog/runtime';

const BACKOFF = { firstMs: 250, maxMs: 1000 };

/** Resolves with false if the buyer gives up instead. */
export type Pause = (ms: number) => Promise<boolean>;

/** Repeats `send` until `delayOf` returns null for its result, or until the buyer gives up. Returns the last result. */
export async function withRetries<Result>(
  send: () => Promise<Result>,
  delayOf: (result: Result, attempt: number) => number | null,
  pause: Pause,
): Promise<Result> {
  for (let attempt = 0; ; attempt += 1) {
    const result = await send();
    const delayMs = delayOf(result, attempt);
    if (delayMs === null || !(await pause(delayMs))) return result;
  }
}

/** No response, an error of the server, or a rate limit. */
export function isTransient({ status }: { readonly status: number | null }): boolean {
  return status === null || status >= 500 || status === 429;
}

/** The whole time of `Retry-After`, or a growing pause if the failed request has none. */
export function retryDelayMs(failure: object, attempt: number): number {
  const { retryAfterMs } = failure as { readonly retryAfterMs?: number | null };
  return retryAfterMs || backoffMs(attempt, BACKOFF.firstMs, BACKOFF.maxMs);
}

/** Returns a `pause` that gives up if it would last beyond `limitMs` from now. */
export function pauseWithin(limitMs: number, pause: Pause): Pause {
  const end = performance.now() + limitMs;
  return async (ms) => performance.now() + ms < end && pause(ms);
}

/** Like `pauseWithin`, but shortens the last pause. It is for a patience that is shorter than `Retry-After` can be. */
export function pauseUntilLastTry(limitMs: number, pause: Pause): Pause {
  const end = performance.now() + limitMs;
  let isOver = false;
  return async (ms) => {
    const leftMs = end - performance.now();
    if (isOver || leftMs <= 0) return false;
    isOver = ms >= leftMs;
    return pause(Math.min(ms, leftMs));
  };
}

/** The header `Retry-After` has seconds or a date. Returns null for anything else. */
export function parseRetryAfter(header: unknown, now = Date.now()): number | null {
  const text = String(header).trim();
  if (/^\d+(\.\d+)?$/.test(text)) return 1000 * Number(text);
  const date = text.endsWith(' GMT') ? Date.parse(text) : Number.NaN;
  return Number.isNaN(date) ? null : Math.max(0, date - now);
}
