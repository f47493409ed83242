/** Callbacks of requests that wait on this partition, keyed by the leader's token. */

/** `lowWatermark` is only meaningful for record deletions. */
export type CompletionCallback = (errorCode: number, lowWatermark: number) => void;

export class DelayedOperations {
  readonly #callbacks = new Map<number, CompletionCallback>();
  #lastToken = 0;

  add(onComplete: CompletionCallback): number {
    this.#lastToken += 1;
    this.#callbacks.set(this.#lastToken, onComplete);
    return this.#lastToken;
  }

  has(token: number): boolean {
    return this.#callbacks.has(token);
  }

  remove(token: number): CompletionCallback | undefined {
    const onComplete = this.#callbacks.get(token);
    this.#callbacks.delete(token);
    return onComplete;
  }
}
