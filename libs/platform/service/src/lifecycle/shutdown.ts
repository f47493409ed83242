/**
 * Limits the time for each step of a shutdown. The steps run in the order of Nest's shutdown hooks: providers stop
 * before their dependencies. If a step fails or times out, the next one runs, so that the shutdown stays within its
 * budget, and the exit code of the process is 1.
 */
import { withTimeout } from '@seatlog/runtime';
import type { Logger } from '../logging/logger.ts';

/** Docker and Kubernetes kill a process that takes much longer. */
const SHUTDOWN_BUDGET_MS = 10_000;

export class Shutdown {
  readonly #logger: Logger;
  readonly #budgetMs: number;
  #startedAt: number | null = null;

  constructor(logger: Logger, budgetMs = SHUTDOWN_BUDGET_MS) {
    this.#logger = logger;
    this.#budgetMs = budgetMs;
  }

  /** Resolves when the action is done or has failed, at the latest after `timeoutMs` milliseconds. Never rejects. */
  async step(step: string, timeoutMs: number, action: () => unknown): Promise<void> {
    const startedAt = performance.now();
    this.#startedAt ??= startedAt;
    const remainingMs = Math.max(this.#startedAt + this.#budgetMs - startedAt, 0);
    const elapsedMs = () => Math.round(performance.now() - startedAt);
    try {
      await withTimeout(Math.min(timeoutMs, remainingMs), action);
      this.#logger.info({ step, ms: elapsedMs() }, 'shutdown step done');
    } catch (error) {
      process.exitCode = 1;
      this.#logger.error({ step, ms: elapsedMs(), error }, 'shutdown step failed');
    }
  }
}
