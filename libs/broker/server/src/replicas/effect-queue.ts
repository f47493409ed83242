/**
 * Orders the events of a broker's replication state machines: all effects of an event are executed before the next
 * event is processed, and callbacks to waiting requests run after that.
 *
 * `run` is for executing the effects of an event; a nested `run` waits until the outer one is complete. `defer` is for
 * what the effects trigger: synchronous completions of the log, responses to requests, and the completion of delayed
 * fetches.
 */
export class EffectQueue {
  #deferred: (() => void)[] = [];
  #isRunning = false;
  #isDraining = false;

  run(action: () => void): void {
    if (this.#isRunning) {
      this.#deferred.push(action);
      return;
    }
    this.#isRunning = true;
    try {
      action();
    } finally {
      this.#isRunning = false;
    }
    this.#drain();
  }

  defer(action: () => void): void {
    this.#deferred.push(action);
    if (!this.#isRunning) this.#drain();
  }

  /** An action may add further ones. If an action throws, the others stay in the queue. */
  #drain(): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    let index = 0;
    try {
      for (;;) {
        const action = this.#deferred[index];
        if (action === undefined) return;
        index += 1;
        action();
      }
    } finally {
      this.#deferred = this.#deferred.slice(index);
      this.#isDraining = false;
    }
  }
}
