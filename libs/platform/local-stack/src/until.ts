import { setTimeout as sleep } from 'node:timers/promises';

/** Longer than any timeout of the system under test. */
const DEFAULT_TIMEOUT_MS = 120_000;
const DEFAULT_INTERVAL_MS = 20;

export interface UntilOptions {
  /** Default 120 s. */
  readonly timeoutMs?: number;
  /** Time between two polls, which can depend on the time waited so far. Default 20 ms. */
  readonly intervalMs?: number | ((waitedMs: number) => number);
  /** If it aborts, the call rejects with its reason. */
  readonly signal?: AbortSignal;
  /** Returns a reason if the condition can no longer become true, otherwise null. */
  readonly abortReason?: () => string | null;
  /** Returns text that is added to the error for a timeout, such as the latest state of the system. */
  readonly describeState?: () => string;
}

/**
 * Polls until `poll` returns a value other than null, undefined and false, and returns that value. If `poll` throws,
 * polling continues, because the server that it calls may be down.
 */
export async function until<T>(
  description: string,
  poll: () => T | Promise<T>,
  options: UntilOptions = {},
): Promise<Exclude<T, null | undefined | false>> {
  const { timeoutMs = DEFAULT_TIMEOUT_MS, intervalMs = DEFAULT_INTERVAL_MS, signal, abortReason } = options;
  const started = performance.now();
  for (;;) {
    signal?.throwIfAborted();
    let failure = '';
    try {
      const value = await poll();
      if (value !== null && value !== undefined && value !== false) {
        return value as Exclude<T, null | undefined | false>;
      }
    } catch (error) {
      failure = `: ${String(error)}`;
    }
    const waitedMs = performance.now() - started;
    const reason = abortReason?.() ?? (waitedMs > timeoutMs ? `timed out after ${timeoutMs} ms${failure}` : null);
    if (reason !== null) {
      const state = options.describeState === undefined ? '' : `\n${options.describeState()}`;
      throw new Error(`Condition not met: ${description} (${reason})${state}`);
    }
    await sleep(typeof intervalMs === 'number' ? intervalMs : intervalMs(waitedMs));
  }
}

/** Longer than a healthy service needs to respond. */
const PROBE_TIMEOUT_MS = 5_000;
/** More frequent probes would take much CPU time from the processes that are starting. */
const PROBE_INTERVAL_MS = 100;

/** Waits until a GET request succeeds, or the signal aborts. */
export async function untilHttpOk(url: string, signal: AbortSignal): Promise<void> {
  const probe = async (): Promise<boolean> => {
    const response = await fetch(url, {
      headers: { connection: 'close' },
      signal: AbortSignal.any([signal, AbortSignal.timeout(PROBE_TIMEOUT_MS)]),
    });
    await response.body?.cancel();
    return response.ok;
  };
  await until(`${url} responds`, probe, { signal, intervalMs: PROBE_INTERVAL_MS, timeoutMs: Infinity });
}
