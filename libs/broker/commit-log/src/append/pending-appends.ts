import { Fifo } from '../fifo.ts';
import type { LogError } from '../log-error.ts';
import type { AppendCallback } from '../partition-log.ts';

interface PendingAppend {
  readonly nextOffset: number;
  readonly done: AppendCallback;
}

/**
 * Appends that are not yet as durable as the topic requires. An append completes when it is written and fewer than
 * `flushMessages` messages up to its end are unsynced: with 1 after its sync, with infinity right after its write. The
 * log end offset advances with each completed append.
 */
export class PendingAppends {
  #logEndOffset: number;
  readonly #appends = new Fifo<PendingAppend>();
  /** Retries of batches that are already in the log or in the queue. Each completes with the original batch. */
  #retries: PendingAppend[] = [];

  constructor(logEndOffset: number) {
    this.#logEndOffset = logEndOffset;
  }

  get logEndOffset(): number {
    return this.#logEndOffset;
  }

  /** Adds a written append. Must be called in offset order. */
  add(nextOffset: number, done: AppendCallback): void {
    this.#appends.push({ nextOffset, done });
  }

  addRetry(nextOffset: number, done: AppendCallback): void {
    this.#retries.push({ nextOffset, done });
  }

  /** Removes the appends that are durable enough and advances the log end offset. Returns the callbacks to call. */
  takeCompleted(syncedOffset: number, flushMessages: number): AppendCallback[] {
    const completed: AppendCallback[] = [];
    for (let next = this.#appends.first; next !== undefined; next = this.#appends.first) {
      if (next.nextOffset - syncedOffset >= flushMessages) break;
      this.#appends.shift();
      this.#logEndOffset = next.nextOffset;
      completed.push(next.done);
    }
    completed.push(...this.#takeRetries((retry) => retry.nextOffset <= this.#logEndOffset));
    return completed;
  }

  /**
   * Lowers the log end offset and removes the appends beyond it. Returns their callbacks, which the caller must fail.
   */
  truncate(endOffset: number): AppendCallback[] {
    const appends = this.#appends.drain();
    for (const append of appends) if (append.nextOffset <= endOffset) this.#appends.push(append);
    this.#logEndOffset = Math.min(this.#logEndOffset, endOffset);
    const removedAppends = appends.filter((append) => append.nextOffset > endOffset).map((append) => append.done);
    return [...removedAppends, ...this.#takeRetries((retry) => retry.nextOffset > endOffset)];
  }

  /** Removes all appends. Returns their callbacks, which the caller must fail. */
  takeAll(): AppendCallback[] {
    const appends = this.#appends.drain().map((append) => append.done);
    return [...appends, ...this.#takeRetries(() => true)];
  }

  resetTo(offset: number): void {
    this.#logEndOffset = offset;
  }

  #takeRetries(isSelected: (retry: PendingAppend) => boolean): AppendCallback[] {
    if (this.#retries.length === 0) return [];
    const removed = this.#retries.filter(isSelected);
    this.#retries = this.#retries.filter((retry) => !isSelected(retry));
    return removed.map((retry) => retry.done);
  }
}

export function failAll(completions: readonly AppendCallback[], error: LogError): void {
  for (const done of completions) done(error);
}
