/**
 * Calls a handler for each record. Records with the same key are processed in order, others concurrently up to a limit.
 * Commits the lowest offset below which all records are processed, so that a crash repeats records but never skips any.
 */
import { murmur2 } from '../../producer/murmur2.ts';
import { rejectUnknownOptions } from '../../options.ts';
import type { Ports } from '../../ports.ts';
import { invalidArgument } from '../consumer-errors.ts';
import type { ConsumedBatch, ConsumedRecord, Consumer, RunOptions } from '../types.ts';

/** A handler that never waits for I/O would block heartbeats and commits. They get a turn after this many milliseconds. */
const TURN_MS = 50;

type Failure = { readonly cause: unknown } | null;

/** `commit` rejects only for errors that end the run. */
export async function runHandler(
  consumer: Consumer,
  options: RunOptions,
  ports: Ports,
  commit: (batch: ConsumedBatch) => Promise<void>,
): Promise<void> {
  rejectUnknownOptions('run', options, ['handler', 'concurrency', 'signal']);
  const { signal } = options;
  const concurrency = options.concurrency ?? 1;
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw invalidArgument(`concurrency is ${JSON.stringify(options.concurrency)}`, 'use an integer of at least 1');
  }
  for await (const batch of consumer.batches({ commitProgress: true, ...(signal === undefined ? {} : { signal }) })) {
    const { processedCount, failure } = await handleBatch(batch, options.handler, concurrency, ports);
    if (processedCount > 0 && !batch.signal.aborted) {
      await commit(batch).catch((error: unknown) => {
        // The error of the handler comes first.
        if (failure === null) throw error;
      });
    }
    if (failure !== null) throw failure.cause;
  }
}

async function handleBatch(
  batch: ConsumedBatch,
  handler: RunOptions['handler'],
  concurrency: number,
  { clock, turns }: Ports,
): Promise<{ readonly processedCount: number; readonly failure: Failure }> {
  const { records, signal } = batch;
  const queue = new KeyOrderQueue(records, concurrency > 1);
  const isFinished = new Uint8Array(records.length);
  let processedCount = 0;
  let failure: Failure = null;
  let turnAt = clock.monotonic() + TURN_MS;
  const work = async (): Promise<void> => {
    for (let index = queue.next(); index !== undefined; index = queue.next(index)) {
      if (failure !== null || batch.isInterrupted) return;
      try {
        await handler(records[index] as ConsumedRecord, { signal });
      } catch (cause) {
        failure ??= { cause };
        return;
      }
      isFinished[index] = 1;
      while (isFinished[processedCount] === 1) processedCount += 1;
      batch.markProcessed(processedCount);
      if (clock.monotonic() < turnAt) continue;
      await new Promise<void>((resolve) => turns.defer(resolve));
      turnAt = clock.monotonic() + TURN_MS;
    }
  };
  batch.markProcessed(0);
  await Promise.all(Array.from({ length: Math.min(concurrency, records.length) }, work));
  return { processedCount, failure };
}

/**
 * Gives the indexes of records to concurrent workers, lowest first, but never two with the same key at a time. The
 * finished records are therefore close together, and few of them lie beyond the offset that can be committed.
 */
class KeyOrderQueue {
  readonly #length: number;
  readonly #keys: readonly (number | null)[];
  /** For each key that a worker has, the records that wait for this worker. */
  readonly #waiting = new Map<number, number[]>();
  #next = 0;

  constructor(records: readonly ConsumedRecord[], isConcurrent: boolean) {
    this.#length = records.length;
    this.#keys = isConcurrent ? records.map(({ keyBytes }) => (keyBytes === null ? null : murmur2(keyBytes))) : [];
  }

  /** `finished` is the worker's previous record. */
  next(finished?: number): number | undefined {
    const finishedKey = finished === undefined ? null : (this.#keys[finished] ?? null);
    if (finishedKey !== null) {
      const successor = this.#waiting.get(finishedKey)?.shift();
      if (successor !== undefined) return successor;
      this.#waiting.delete(finishedKey);
    }
    while (this.#next < this.#length) {
      const index = this.#next++;
      const key = this.#keys[index] ?? null;
      if (key === null) return index;
      const waiting = this.#waiting.get(key);
      if (waiting === undefined) {
        this.#waiting.set(key, []);
        return index;
      }
      waiting.push(index);
    }
    return undefined;
  }
}
