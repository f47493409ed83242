/**
 * Tells a reader when it has reached the end offsets of its partitions. The batches alone cannot tell that: a consumer
 * gets no batch for a transaction marker, an aborted transaction or a deleted record, and a partition can end with those.
 */
import { rejectUnknownOptions } from '../../options.ts';
import type { AnyTopic } from '../../topics/topic.ts';
import { consumerClosed } from '../consumer-errors.ts';
import { asKafkaConsumer } from '../kafka-consumer.ts';
import type { ConsumedBatch, Consumer, TopicPartition } from '../types.ts';

const CHECK_INTERVAL_MS = 10;

/** An entry of the result of `admin.listOffsets(partitions, 'latest')`, or any other offset to read up to. */
export interface EndOffset extends TopicPartition {
  /** Offset after the last record to wait for. With null, there is nothing to wait for. */
  readonly offset: number | null;
}

export interface CatchUpOptions {
  /** If it aborts, the call fails with its reason. */
  readonly signal?: AbortSignal;
}

/**
 * Resolves when the consumer's loop has processed all records before `ends`. The loop continues. Partitions that are not
 * assigned to the consumer do not count. Rejects if the consumer fails or closes first.
 */
export async function whenCaughtUp<T extends string | AnyTopic>(
  consumer: Consumer<T>,
  ends: readonly EndOffset[],
  options: CatchUpOptions = {},
): Promise<void> {
  rejectUnknownOptions('consumer', options, ['signal']);
  const source = asKafkaConsumer(consumer);
  for (;;) {
    options.signal?.throwIfAborted();
    const { state, lastError } = source.health();
    if (state === 'failed') throw lastError ?? consumerClosed();
    if (state === 'closing' || state === 'closed') throw consumerClosed();
    if (ends.every((end) => source.hasProcessed(end, end.offset ?? 0))) return;
    await new Promise<void>((resolve) => void source.timers.schedule(CHECK_INTERVAL_MS, resolve));
  }
}

/**
 * Like `consumer.batches()`, but ends and closes the consumer when it has caught up with `ends`. The batches can also
 * contain later records. Throws if the signal aborts or the consumer closes first, so a loop that ends has missed nothing.
 */
export async function* batchesUntil<T extends string | AnyTopic>(
  consumer: Consumer<T>,
  ends: readonly EndOffset[],
  options: CatchUpOptions = {},
): AsyncIterableIterator<ConsumedBatch<T>> {
  const settled = new AbortController();
  const batches = consumer.batches({ signal: settled.signal });
  const caughtUp = whenCaughtUp(consumer, ends, options).finally(() => settled.abort());
  // Nothing awaits the promise if the caller leaves the loop.
  caughtUp.catch(() => undefined);
  try {
    for await (const batch of batches) {
      options.signal?.throwIfAborted();
      yield batch;
    }
    await caughtUp;
  } finally {
    await consumer.close();
  }
}
