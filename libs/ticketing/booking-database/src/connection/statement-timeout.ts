/** Lets one piece of work have another statement timeout than its connection. */
import { AsyncLocalStorage } from 'node:async_hooks';

export const DEFAULT_STATEMENT_TIMEOUT_MS = 10_000;
/** The timeout on the server fires first. The client waits this much longer, for a server that has stopped responding. */
export const CLIENT_GRACE_MS = 2000;

const timeouts = new AsyncLocalStorage<number>();

/** Applies to the statements that `work` runs with `inTransaction` or `executeAlone`. */
export function withStatementTimeout<T>(timeoutMs: number, work: () => Promise<T>): Promise<T> {
  return timeouts.run(timeoutMs, work);
}

export function ownTimeoutMs(): number | undefined {
  return timeouts.getStore();
}
