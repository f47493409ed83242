/**
 * Commits the offsets after each poll, without letting a slow commit stop the handler. While a commit is retried, later
 * polls start none. The consumer commits their offsets in the background when that commit has ended.
 */
import { isTransientCommitError } from '@seatlog/kafka-client';
import type { ClientTime } from './client-time.ts';

/** The next poll waits this long for a commit, so that a crash usually repeats only one poll. */
const MAX_WAIT_MS = 500;

export class PollCommits {
  readonly #time: ClientTime;
  readonly #onTransientError: (error: unknown) => void;
  readonly #failure = new AbortController();
  #isInFlight = false;

  constructor(time: ClientTime, onTransientError: (error: unknown) => void) {
    this.#time = time;
    this.#onTransientError = onTransientError;
  }

  /** Aborts with the error of a commit that a retry does not fix. */
  get signal(): AbortSignal {
    return this.#failure.signal;
  }

  /** Resolves when the commit has ended, or has become slow. Never rejects. */
  async run(commit: () => Promise<unknown>): Promise<void> {
    if (this.#isInFlight) return;
    this.#isInFlight = true;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancel = this.#time.schedule(MAX_WAIT_MS, resolve);
    void this.#commit(commit).finally(resolve);
    await promise;
    cancel();
  }

  async #commit(commit: () => Promise<unknown>): Promise<void> {
    try {
      await commit();
    } catch (error) {
      if (isTransientCommitError(error)) this.#onTransientError(error);
      else this.#failure.abort(error);
    } finally {
      this.#isInFlight = false;
    }
  }
}
