import { setMaxListeners } from 'node:events';

/**
 * The runs of a handler's method within one attempt. An interceptor can stop waiting for a run, as RxJS's `timeout` does,
 * and can start another, as `retry` does. Neither stops a promise, so this class keeps the runs from overlapping.
 */
export class MethodRuns {
  readonly #signal: AbortSignal;
  /** Belongs to the latest run, until that has ended. */
  #controller: AbortController | undefined;
  #latest: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  /** `signal` aborts every run. */
  constructor(signal: AbortSignal) {
    this.#signal = signal;
    // The partitions of a poll share the signal, and each adds a listener.
    setMaxListeners(0, signal);
  }

  get isRunning(): boolean {
    return this.#controller !== undefined;
  }

  /** Aborts the previous run, and calls `run` when that has ended. Rejects after `close`. */
  start(run: (signal: AbortSignal) => Promise<unknown>): Promise<unknown> {
    if (this.#isClosed)
      return Promise.reject(new Error('an interceptor has called the handler after its call had ended'));
    this.abort(new Error('an interceptor has called the handler again'));
    const controller = new AbortController();
    this.#controller = controller;
    const forward = (): void => controller.abort(this.#signal.reason);
    if (this.#signal.aborted) forward();
    this.#signal.addEventListener('abort', forward);
    this.#latest = this.#ended()
      .then(() => run(controller.signal))
      .finally(() => {
        this.#signal.removeEventListener('abort', forward);
        if (this.#controller === controller) this.#controller = undefined;
      });
    return this.#latest;
  }

  abort(reason: unknown): void {
    this.#controller?.abort(reason);
  }

  /** Refuses further runs, waits for those that have been started, and returns the outcome of the last one. */
  close(): Promise<PromiseSettledResult<unknown>> {
    this.#isClosed = true;
    return this.#ended();
  }

  async #ended(): Promise<PromiseSettledResult<unknown>> {
    const [outcome] = await Promise.allSettled([this.#latest]);
    return outcome;
  }
}
