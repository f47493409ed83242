import { type FileSystemError, isOutOfSpace } from '@seatlog/runtime';
import { toLogError } from '../log-error-conversion.ts';
import { Fifo } from '../fifo.ts';
import { LogError } from '../log-error.ts';
import type { BatchesAhead, LogSegment } from '../segments/log-segment.ts';
import type { AppendCallback } from '../partition-log.ts';
import type { ProducerStateEntry } from '../producers/producer-state-entry.ts';
import type { TransactionStep } from '../producers/producer-state-manager.ts';
import type { TailBlock } from '../read/tail-block.ts';

/**
 * Maximum size of one write, so that the log end offset advances in steps while a long queue is written. A larger
 * batch is written alone.
 */
const MAX_WRITE_BYTES = 1024 * 1024;

export interface QueuedBatch {
  /** Memory that contains the batch: `size` bytes from `start` on. */
  readonly block: TailBlock;
  readonly start: number;
  readonly size: number;
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly maxTimestamp: number;
  readonly leaderEpoch: number;
  readonly producer: ProducerStateEntry | null;
  readonly transactionStep: TransactionStep | null;
  /** Set only on the last batch of an append. */
  readonly done: AppendCallback | null;
}

export interface LogWriterCallbacks {
  segmentFor(batch: QueuedBatch): LogSegment;
  isSameSegment(batch: QueuedBatch, ahead: BatchesAhead): boolean;
  onWritten(batches: readonly QueuedBatch[], segment: LogSegment): void;
  /** Called with the failed batches and all that were queued behind them. None of them will be written. */
  onWriteFailed(batches: readonly QueuedBatch[], error: LogError): void;
}

/**
 * Writes queued batches to the log file, one vectored write at a time with everything that is queued for the segment.
 * A failed write is undone and fails the whole queue, because offsets must not have gaps.
 */
export class LogWriter {
  readonly #callbacks: LogWriterCallbacks;
  readonly #queue = new Fifo<QueuedBatch>();
  #queuedBytes = 0;
  #inFlight: readonly QueuedBatch[] | null = null;
  #isRunning = false;
  #isStopped = false;
  #idleCallbacks: (() => void)[] = [];

  constructor(callbacks: LogWriterCallbacks) {
    this.#callbacks = callbacks;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  get isIdle(): boolean {
    return this.#inFlight === null && this.#queue.length === 0;
  }

  enqueue(batch: QueuedBatch): void {
    this.#queue.push(batch);
    this.#queuedBytes += batch.size;
  }

  write(): void {
    if (this.#isRunning || this.#isStopped) return;
    this.#isRunning = true;
    while (this.#inFlight === null && this.#queue.length > 0) this.#writeNext();
    this.#isRunning = false;
    this.#runIdleCallbacks();
  }

  whenIdle(action: () => void): void {
    this.#idleCallbacks.push(action);
    this.#runIdleCallbacks();
  }

  /** Fails the queued batches. A write in flight still completes. */
  failQueued(error: LogError): void {
    const batches = this.#queue.drain();
    this.#queuedBytes = this.#inFlight === null ? 0 : totalBytes(this.#inFlight);
    if (batches.length > 0) this.#callbacks.onWriteFailed(batches, error);
    this.#runIdleCallbacks();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #writeNext(): void {
    const first = this.#queue.first;
    if (first === undefined) return;
    let segment: LogSegment;
    try {
      segment = this.#callbacks.segmentFor(first);
    } catch (cause) {
      this.#fail([], toLogError(cause));
      return;
    }
    const batches = this.#takeBatches();
    this.#inFlight = batches;
    segment.pin();
    segment.file.write(chunksOf(batches), segment.sizeBytes, (error) =>
      this.#onWriteCompleted(batches, segment, error),
    );
  }

  #onWriteCompleted(batches: readonly QueuedBatch[], segment: LogSegment, error: FileSystemError | null): void {
    this.#inFlight = null;
    segment.unpin();
    if (error === null) {
      this.#queuedBytes -= totalBytes(batches);
      this.#callbacks.onWritten(batches, segment);
    } else {
      this.#undoWrite(batches, segment, error);
    }
    if (!this.#isRunning) this.write();
  }

  #undoWrite(batches: readonly QueuedBatch[], segment: LogSegment, error: FileSystemError): void {
    try {
      segment.file.truncate(segment.sizeBytes);
    } catch (cause) {
      // The remains of the failed write stay in the file, so nothing may be written after them.
      this.#fail(batches, new LogError('LOG_FENCED', `cannot undo a failed write to ${segment.path}`, { cause }));
      return;
    }
    this.#fail(batches, toAppendError(error));
  }

  #fail(inFlight: readonly QueuedBatch[], error: LogError): void {
    const batches = [...inFlight, ...this.#queue.drain()];
    this.#queuedBytes = 0;
    this.#callbacks.onWriteFailed(batches, error);
  }

  #takeBatches(): QueuedBatch[] {
    const batches: QueuedBatch[] = [];
    let bytes = 0;
    for (let next = this.#queue.first; next !== undefined; next = this.#queue.first) {
      const first = batches[0];
      if (first !== undefined) {
        if (bytes + next.size > MAX_WRITE_BYTES) break;
        if (!this.#callbacks.isSameSegment(next, { bytes, firstTimestamp: first.maxTimestamp })) break;
      }
      this.#queue.shift();
      batches.push(next);
      bytes += next.size;
    }
    return batches;
  }

  #runIdleCallbacks(): void {
    if (this.#isRunning || this.#inFlight !== null || (this.#queue.length > 0 && !this.#isStopped)) return;
    for (const action of this.#idleCallbacks.splice(0)) action();
  }
}

function toAppendError(error: FileSystemError): LogError {
  return isOutOfSpace(error)
    ? new LogError('LOG_OUT_OF_SPACE', `no space left for the append: ${error.message}`, { cause: error })
    : new LogError('LOG_FENCED', `append failed: ${error.message}`, { cause: error });
}

function chunksOf(batches: readonly QueuedBatch[]): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  let block: TailBlock | null = null;
  let from = 0;
  let end = 0;
  for (const batch of batches) {
    if (batch.block !== block || batch.start !== end) {
      if (block !== null) chunks.push(block.view(from, end));
      block = batch.block;
      from = batch.start;
    }
    end = batch.start + batch.size;
  }
  if (block !== null) chunks.push(block.view(from, end));
  return chunks;
}

function totalBytes(batches: readonly QueuedBatch[]): number {
  let total = 0;
  for (const { size } of batches) total += size;
  return total;
}
