import { isDatabaseTimeout } from './database-error.ts';
import { DEFAULT_STATEMENT_TIMEOUT_MS, withStatementTimeout } from './statement-timeout.ts';

const MAX_TIMEOUT_MS = 10 * 60_000;

/**
 * Gives work that cannot be split, such as a single record, as much time as the database needs for it. With a fixed
 * timeout, every retry would fail in the same way.
 */
export class Patience {
  /** Null while the timeout of the connection is sufficient. */
  #timeoutMs: number | null = null;

  /** Repeats `work` with twice the time after each timeout, up to ten minutes per statement. */
  async run<T>(work: () => Promise<T>): Promise<T> {
    for (;;) {
      const timeoutMs = this.#timeoutMs;
      const startedAt = performance.now();
      try {
        const result = await (timeoutMs === null ? work() : withStatementTimeout(timeoutMs, work));
        if (performance.now() - startedAt < DEFAULT_STATEMENT_TIMEOUT_MS / 100) this.#timeoutMs = null;
        return result;
      } catch (error) {
        if (!isDatabaseTimeout(error) || timeoutMs === MAX_TIMEOUT_MS) throw error;
        this.#timeoutMs = Math.min(2 * (timeoutMs ?? DEFAULT_STATEMENT_TIMEOUT_MS / 2), MAX_TIMEOUT_MS);
      }
    }
  }
}
