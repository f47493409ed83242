/**
 * Calls a handler for each record. Records with the same key are processed in order, others concurrently up to a limit.
 * Commits the lowest offset below which all records are processed, so that a crash repeats records but never skips any.
 */
import { concurrencyOf } from '../deprecated.ts';
import { murmur2 } from '../producer/murmur2.ts';
import { rejectUnknownOptions } from '../options.ts';
import { invalidArgument } from './consumer-errors.ts';
import { type HandlerContext, handlerContext } from './handler-context.ts';
import type { ConsumedBatch, ConsumedRecord, Consumer, RunOptions, TopicPartitionOffset } from './types.ts';

/** `commit` rejects only for errors that end the run. */
export async function runHandler(
  consumer: Consumer,
  options: RunOptions,
  commit: (offset: TopicPartitionOffset) => Promise<void>,
): Promise<void> {
  rejectUnknownOptions('run', options, ['handler', 'concurrency', 'signal']);
  const { signal } = options;
  const concurrency = concurrencyOf(options);
  if (!Number.isInteger(concurrency) || concurrency < 1) {
    throw invalidArgument(`concurrency is ${JSON.stringify(options.concurrency)}`, 'use an integer of at least 1');
  }
  for await (const batch of consumer.batches(signal === undefined ? {} : { signal })) {
    const context: HandlerContext = { consumer, isActive: true, isClosed: false };
    const outcome = await handlerContext.run(context, () => handleBatch(batch, options, context));
    context.isActive = false;
    if (outcome.finishedUpTo > batch.firstOffset && !batch.signal.aborted) {
      const { topic, partition } = batch;
      await commit({ topic, partition, offset: outcome.finishedUpTo }).catch((error: unknown) => {
        // The error of the handler comes first.
        if (outcome.failure === null) throw error;
      });
    }
    if (outcome.failure !== null) throw outcome.failure.cause;
    // Another poll would mark the whole batch as processed.
    if (context.isClosed) return;
  }
}

interface BatchOutcome {
  /** Offset below which all records are processed. */
  readonly finishedUpTo: number;
  readonly failure: { readonly cause: unknown } | null;
}

async function handleBatch(batch: ConsumedBatch, options: RunOptions, context: HandlerContext): Promise<BatchOutcome> {
  const concurrency = concurrencyOf(options);
  const sequences = concurrency > 1 ? sequencesByKey(batch.records, concurrency) : [batch.records];
  const finished = new Set<number>();
  let failure: { readonly cause: unknown } | null = null;
  const processSequence = async (sequence: readonly ConsumedRecord[]): Promise<void> => {
    for (const record of sequence) {
      if (failure !== null || context.isClosed || batch.signal.aborted) return;
      try {
        await options.handler(record, { signal: batch.signal });
        finished.add(record.offset);
      } catch (cause) {
        failure ??= { cause };
        return;
      }
    }
  };
  await Promise.all(sequences.map(processSequence));
  const firstUnfinished = batch.records.find(({ offset }) => !finished.has(offset));
  return { finishedUpTo: firstUnfinished?.offset ?? batch.nextOffset, failure };
}

/**
 * Splits records into `count` sequences that can run concurrently. Records with the same key are in the same sequence;
 * records without a key are spread over all of them.
 */
function sequencesByKey(records: readonly ConsumedRecord[], count: number): ConsumedRecord[][] {
  const sequences: ConsumedRecord[][] = Array.from({ length: count }, () => []);
  for (const record of records) {
    const key = record.keyBytes;
    const sequence = key === null ? record.offset % count : (murmur2(key) >>> 0) % count;
    sequences[sequence]?.push(record);
  }
  return sequences;
}
