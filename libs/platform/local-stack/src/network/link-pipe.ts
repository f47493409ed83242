/**
 * One direction of a proxied connection. Forwards bytes in order, queues them while the link is cut, and delays them
 * while it is slow. The source is paused when the queue is full, which limits the memory.
 */
import type { Socket } from 'node:net';

export interface LinkState {
  readonly isCut: boolean;
  readonly delayMs: number;
}

/** The source is paused while more bytes than this are queued. */
const MAX_QUEUED_BYTES = 4 * 1024 * 1024;

interface QueuedBytes {
  /** null marks the end of the stream. */
  readonly bytes: Uint8Array | null;
  readonly dueAt: number;
}

export class LinkPipe {
  readonly #source: Socket;
  readonly #target: () => Socket | null;
  readonly #state: () => LinkState;
  readonly #queue: QueuedBytes[] = [];
  #queuedBytes = 0;
  #timer: NodeJS.Timeout | null = null;
  #isClosed = false;

  /** `target` returns null until the target is connected. */
  constructor(source: Socket, target: () => Socket | null, state: () => LinkState) {
    this.#source = source;
    this.#target = target;
    this.#state = state;
  }

  push(bytes: Uint8Array | null): void {
    if (this.#isClosed) return;
    this.#queue.push({ bytes, dueAt: performance.now() + this.#state().delayMs });
    this.#queuedBytes += bytes?.length ?? 0;
    if (this.#queuedBytes > MAX_QUEUED_BYTES) this.#source.pause();
    this.forward();
  }

  /** Forwards everything that is due. Call it again when the link or the target has changed. */
  forward(): void {
    const target = this.#target();
    if (this.#isClosed || target === null || this.#state().isCut) return;
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      const remainingMs = first.dueAt - performance.now();
      if (remainingMs > 0) return this.#scheduleForward(remainingMs);
      this.#queue.shift();
      if (first.bytes === null) {
        this.close();
        target.end();
        return;
      }
      this.#queuedBytes -= first.bytes.length;
      if (!target.destroyed && !target.write(first.bytes)) {
        this.#source.pause();
        target.once('drain', () => this.#resume());
        return;
      }
    }
    if (this.#source.isPaused()) this.#source.resume();
  }

  close(): void {
    this.#isClosed = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#queue.length = 0;
  }

  #resume(): void {
    if (this.#isClosed) return;
    if (this.#queuedBytes <= MAX_QUEUED_BYTES) this.#source.resume();
    this.forward();
  }

  #scheduleForward(ms: number): void {
    if (this.#timer !== null) return;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      this.forward();
    }, ms);
  }
}
