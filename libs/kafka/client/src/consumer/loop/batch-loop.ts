/**
 * The consuming side of a consumer. Returns buffered batches to the loop, tracks the batches in progress, and wakes
 * the loop when records arrive or the consumer closes. There is one loop at a time.
 */
import type { Ports } from '../../ports.ts';
import type { PartitionReader, TakenRecords } from '../fetching/partition-reader.ts';
import { TakenBatch } from './taken-batch.ts';

/**
 * Maximum time in milliseconds without yielding to the event loop. After it, the next poll is deferred so that sockets
 * and timers can run.
 */
const TURN_MS = 5;

export interface LoopListener {
  /** The loop has processed the batches of a poll. */
  onProcessed(batches: readonly TakenBatch[]): void;
  /** The reader had only markers or aborted records. */
  onSkipped(reader: PartitionReader): void;
  /** The loop has polled. `isBusy` is true when it receives records, and false when it requests them. */
  onPolled(isBusy: boolean): void;
  /** Buffered bytes were consumed, so more can be fetched. */
  onBufferSpace(): void;
}

interface PendingPoll {
  readonly resolve: (batches: readonly TakenBatch[] | null) => void;
  readonly reject: (error: Error) => void;
}

export class BatchLoop {
  readonly #ports: Ports;
  /** The readers that may have records, in the order of their turns. The fetcher adds them. */
  readonly #buffered: Set<PartitionReader>;
  readonly #listener: LoopListener;
  #isActive = false;
  #isEnded = false;
  #failure: Error | null = null;
  #maxBatches = 1;
  #maxRecords: () => number = () => 1;
  #inProgress: readonly TakenBatch[] = [];
  #pendingPoll: PendingPoll | null = null;
  #releaseCallbacks: (() => void)[] = [];
  #lastTurnAt = 0;

  constructor(ports: Ports, buffered: Set<PartitionReader>, listener: LoopListener) {
    this.#ports = ports;
    this.#buffered = buffered;
    this.#listener = listener;
  }

  get isActive(): boolean {
    return this.#isActive;
  }

  get isEnded(): boolean {
    return this.#isEnded;
  }

  get inProgress(): readonly TakenBatch[] {
    return this.#inProgress;
  }

  /** A revocation waits for the whole poll, so it interrupts the batches of other partitions too. */
  isInterrupted(batch: TakenBatch): boolean {
    const { reader } = batch;
    if (this.#isEnded || reader.isClosing || reader.isPaused || batch.seek !== null) return true;
    return this.#releaseCallbacks.length > 0;
  }

  /** `maxBatches` is the maximum number of batches per poll, each from a different partition. */
  begin(maxBatches: number, maxRecords: () => number): void {
    this.#maxRecords = maxRecords;
    this.#isActive = true;
    this.#maxBatches = maxBatches;
    this.#lastTurnAt = this.#ports.clock.monotonic();
  }

  /**
   * Returns the next batches, at least one, or null when the loop has ended. Marks the previous batches as processed.
   */
  next(): Promise<readonly TakenBatch[] | null> {
    this.#release(true);
    this.#listener.onPolled(false);
    if (this.#failure !== null) return Promise.reject(this.#failure);
    if (this.#isEnded) return Promise.resolve(null);
    if (this.#ports.clock.monotonic() - this.#lastTurnAt > TURN_MS) {
      return this.#wait(() => this.#ports.turns.defer(() => this.wake()));
    }
    const batches = this.#take();
    if (batches !== null) return Promise.resolve(batches);
    // If `#take` failed, `wake` rejects immediately.
    return this.#wait(() => this.wake());
  }

  /** Ends the loop early. The batches in progress do not count as processed. */
  leave(): void {
    this.#release(false);
    this.#isActive = false;
  }

  /** Resolves a pending `next()` if there are records, an error or the end of the loop. */
  wake(): void {
    const pendingPoll = this.#pendingPoll;
    if (pendingPoll === null) return;
    this.#lastTurnAt = this.#ports.clock.monotonic();
    const batches = this.#isEnded ? null : this.#take();
    if (batches === null && !this.#isEnded && this.#failure === null) return;
    this.#pendingPoll = null;
    // Return the batches that were read before the failure; the next call throws it.
    if (batches === null && this.#failure !== null) pendingPoll.reject(this.#failure);
    else pendingPoll.resolve(batches);
  }

  end(): void {
    this.#isEnded = true;
    this.wake();
  }

  fail(error: Error): void {
    this.#failure ??= error;
    this.wake();
  }

  /** Resolves when the loop has no batches of these readers in progress. */
  whenReleased(readers: readonly PartitionReader[]): Promise<void> {
    if (!this.#inProgress.some(({ reader }) => readers.includes(reader))) return Promise.resolve();
    return new Promise((resolve) => {
      this.#releaseCallbacks.push(resolve);
    });
  }

  #wait(start: () => void): Promise<readonly TakenBatch[] | null> {
    return new Promise((resolve, reject) => {
      this.#pendingPoll = { resolve, reject };
      start();
    });
  }

  #take(): readonly TakenBatch[] | null {
    const batches: TakenBatch[] = [];
    let remaining = this.#maxRecords();
    for (const reader of this.#buffered) {
      if (batches.length >= this.#maxBatches || remaining <= 0) break;
      if (!reader.hasRecords) this.#buffered.delete(reader);
      const taken = this.#takeFrom(reader, remaining);
      if (this.#failure !== null) break;
      if (taken === null) continue;
      remaining -= taken.records.length;
      reader.isInProgress = true;
      batches.push(new TakenBatch(reader, taken));
    }
    if (batches.length === 0) return null;
    this.#inProgress = batches;
    this.#listener.onPolled(true);
    return batches;
  }

  #takeFrom(reader: PartitionReader, maxRecords: number): TakenRecords | null {
    if (!reader.hasRecords || reader.isPaused || reader.isClosing) return null;
    const buffered = reader.bufferedBytes;
    let taken: TakenRecords | null = null;
    try {
      taken = reader.take(maxRecords);
    } catch (error) {
      this.#failure ??= error as Error;
    }
    if (reader.bufferedBytes < buffered) this.#listener.onBufferSpace();
    if (taken === null) this.#listener.onSkipped(reader);
    return taken;
  }

  #release(isProcessed: boolean): void {
    const batches = this.#inProgress;
    if (batches.length === 0) return;
    this.#inProgress = [];
    for (const batch of batches) {
      batch.reader.isInProgress = false;
      batch.putBackRest();
      if (this.#buffered.delete(batch.reader) && batch.reader.hasRecords) this.#buffered.add(batch.reader);
    }
    if (isProcessed) this.#listener.onProcessed(batches);
    for (const callback of this.#releaseCallbacks.splice(0)) callback();
  }
}
