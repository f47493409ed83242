/**
 * Sends that are blocked because the metadata of their topic is missing or the buffer is full. Each topic has a queue
 * in FIFO order. A send waits for at most `maxBlockMs`.
 */
import type { KafkaClientError } from '../errors.ts';
import type { Timers } from '../ports.ts';
import { aborted } from '../time-limit.ts';

export interface BlockedSend {
  /** Buffers as many records as possible. Returns true when all are buffered. */
  proceed(): boolean;
  /** Fails the records that are not buffered yet. */
  fail(error: KafkaClientError): void;
}

interface QueuedSend {
  readonly send: BlockedSend;
  /** Cancels the timer and stops listening to the abort signal. */
  readonly release: () => void;
  readonly callbacks: (() => void)[];
}

export class BlockedSends {
  readonly #timers: Timers;
  readonly #maxBlockMs: number;
  readonly #timeoutError: (topic: string) => KafkaClientError;
  readonly #queues = new Map<string, QueuedSend[]>();
  #isResuming = false;

  constructor(timers: Timers, maxBlockMs: number, timeoutError: (topic: string) => KafkaClientError) {
    this.#timers = timers;
    this.#maxBlockMs = maxBlockMs;
    this.#timeoutError = timeoutError;
  }

  get isEmpty(): boolean {
    return this.#queues.size === 0;
  }

  get topics(): readonly string[] {
    return [...this.#queues.keys()];
  }

  hasQueue(topic: string): boolean {
    return this.#queues.has(topic);
  }

  /** Queues a send until it can proceed, `maxBlockMs` have passed or the signal aborts. */
  enqueue(topic: string, send: BlockedSend, signal: AbortSignal | undefined): void {
    const fail = (error: KafkaClientError): void => {
      if (this.#remove(topic, queued)) send.fail(error);
    };
    const onAbort = (): void => fail(aborted(signal, 'not-written'));
    const cancelTimer = this.#timers.schedule(this.#maxBlockMs, () => fail(this.#timeoutError(topic)));
    signal?.addEventListener('abort', onAbort, { once: true });
    const release = (): void => {
      cancelTimer();
      signal?.removeEventListener('abort', onAbort);
    };
    const queued: QueuedSend = { send, release, callbacks: [] };
    this.#queues.getOrInsert(topic, []).push(queued);
  }

  /** Resumes the queued sends. `canAppend` returns whether the next record of a topic can be buffered now. */
  resume(canAppend: (topic: string) => boolean): void {
    if (this.#isResuming) return;
    this.#isResuming = true;
    try {
      for (const [topic, queue] of Array.from(this.#queues)) {
        for (let head = queue[0]; head !== undefined && canAppend(topic); head = queue[0]) {
          if (!head.send.proceed()) break;
          this.#remove(topic, head);
        }
      }
    } finally {
      this.#isResuming = false;
    }
  }

  /** Fails all queued sends of a topic. */
  failTopic(topic: string, error: KafkaClientError): void {
    for (const queued of this.#queues.get(topic)?.slice() ?? []) {
      if (this.#remove(topic, queued)) queued.send.fail(error);
    }
  }

  /** Resolves when all sends that are queued now have been buffered or have failed. */
  async whenUnblocked(): Promise<void> {
    const all = [...this.#queues.values()].flat();
    await Promise.all(all.map((queued) => new Promise<void>((resolve) => queued.callbacks.push(resolve))));
  }

  #remove(topic: string, queued: QueuedSend): boolean {
    const queue = this.#queues.get(topic);
    const index = queue?.indexOf(queued) ?? -1;
    if (queue === undefined || index < 0) return false;
    queue.splice(index, 1);
    if (queue.length === 0) this.#queues.delete(topic);
    queued.release();
    for (const callback of queued.callbacks) callback();
    return true;
  }
}
