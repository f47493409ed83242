/**
 * Runs a consumer group member for one handler, from the start of the application to its end. The records of each poll
 * are processed, then their offsets are committed, always in this order: after a crash, a rebalance or a failed commit,
 * the handler gets some or all of them again.
 *
 * A failed consumer is replaced after a pause. If replacing does not help, the application ends.
 */
import { Logger } from '@nestjs/common';
import {
  type AnyTopic,
  type Consumer,
  isTransientCommitError,
  type KafkaClient,
  type PartitionLag,
  type PolledBatches,
  type TopicPartitionOffset,
} from '@seatlog/kafka-client';
import { systemSleep, withTimeout } from '@seatlog/runtime';
import { HandlerTransactions } from './handler-transactions.ts';
import type { HandlerConsumerOptions } from './kafka-handler.ts';
import type { ConsumerInterceptor, KafkaModuleOptions } from './kafka-options.ts';
import { type BoundHandler, HandlerCrashError, type RecordProcessor } from './record-processor.ts';

/** One hour. Retries may delay a poll for long, and another group member would fail for the same reason. */
const MAX_POLL_INTERVAL_MS = 60 * 60_000;
const RESTART_PAUSE_MS = 1000;
/** Consecutive failures that a retry does not fix, such as a missing permission. */
const MAX_FAILURES = 3;
const LEAVE_TIMEOUT_MS = 1000;

/** Replaces the consumer, and does not count as one of its failures. */
class PartitionsLostError extends Error {}

export class HandlerSubscription {
  readonly #logger = new Logger('KafkaConsumer');
  readonly #client: KafkaClient;
  readonly #handler: BoundHandler;
  readonly #processor: RecordProcessor;
  readonly #options: HandlerConsumerOptions;
  readonly #intercept: ConsumerInterceptor;
  /** Ends the loop after the current poll. */
  readonly #stopping = new AbortController();
  /** Aborts the handler as well. */
  readonly #aborting = new AbortController();
  #consumer: Consumer<AnyTopic> | null = null;
  #failures = 0;
  #running: Promise<void> = Promise.resolve();

  constructor(
    client: KafkaClient,
    handler: BoundHandler,
    processor: RecordProcessor,
    { consumer: defaults, interceptor = (_step, next) => next() }: KafkaModuleOptions,
  ) {
    this.#client = client;
    this.#handler = handler;
    this.#processor = processor;
    this.#intercept = interceptor;
    // The consumer rejects the options of the handler itself.
    const {
      topic: _,
      retry: __,
      onFailure: ___,
      deadLetterTopic: ____,
      transactional,
      ...consumerOptions
    } = handler.options;
    this.#options = {
      autoOffsetReset: 'earliest',
      maxPollIntervalMs: MAX_POLL_INTERVAL_MS,
      ...defaults,
      ...(transactional === undefined ? {} : { isolationLevel: 'read_committed' }),
      ...consumerOptions,
    };
  }

  start(onFatalError: (error: unknown) => void): void {
    this.#running = this.#run().catch(onFatalError);
  }

  /**
   * Finishes the current poll, commits its offsets and leaves the group. After `timeoutMs` milliseconds the handler is
   * aborted, and its records are consumed again later.
   */
  async stop(timeoutMs: number): Promise<void> {
    this.#stopping.abort();
    const timer = setTimeout(() => this.#aborting.abort(), timeoutMs);
    try {
      await withTimeout(timeoutMs + LEAVE_TIMEOUT_MS, () => this.#running);
    } finally {
      clearTimeout(timer);
    }
  }

  checkHealth(): void {
    const health = this.#consumer?.health();
    if (health?.healthy !== true || health.state !== 'stable') {
      throw new Error(`consumer of ${this.#handler.name} is ${health?.state ?? 'not running'}`);
    }
  }

  lag(): readonly PartitionLag[] {
    return this.#consumer?.lag() ?? [];
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      try {
        await this.#consume();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof PartitionsLostError || isTransientCommitError(error))) this.#failures += 1;
        if (error instanceof HandlerCrashError || this.#failures === MAX_FAILURES) throw error;
        this.#logger.error('consumer failed, restarting', { error, handler: this.#handler.name });
        await systemSleep(RESTART_PAUSE_MS, signal).catch(() => {});
      }
    }
  }

  async #consume(): Promise<void> {
    await using consumer = this.#client.consumer<AnyTopic>({
      ...this.#options,
      topics: [this.#handler.options.topic as AnyTopic],
      onAssigned: async (partitions) => void (await this.#handler.emit('assigned', partitions)),
    });
    const { transactional } = this.#handler.options;
    await using transactions =
      transactional === undefined ? null : new HandlerTransactions(this.#client, consumer, transactional);
    this.#consumer = consumer;
    try {
      for await (const poll of consumer.polls({ signal: this.#stopping.signal }))
        await this.#process(consumer, poll, transactions);
    } finally {
      this.#consumer = null;
    }
  }

  async #process(
    consumer: Consumer<AnyTopic>,
    poll: PolledBatches<AnyTopic>,
    transactions: HandlerTransactions | null,
  ): Promise<void> {
    const signals = poll.batches.map(({ signal }) => signal);
    try {
      const signal = AbortSignal.any([
        ...signals,
        this.#aborting.signal,
        ...(transactions === null ? [] : [transactions.signal]),
      ]);
      const step = { groupId: this.#options.groupId, batches: poll.batches };
      const stops = await this.#intercept({ type: 'process', ...step }, () =>
        this.#processor.process(poll.batches, signal, transactions),
      );
      consumer.pause(stops);
      for (const { topic, partition, offset } of stops) consumer.seek({ topic, partition, offset });
      await this.#intercept({ type: 'commit', ...step }, async () => {
        if (stops.length === 0 && transactions === null) await poll.commit();
        else await (transactions ?? consumer).commit(offsetsAfter(poll, stops));
      });
      this.#failures = 0;
    } catch (error) {
      transactions?.signal.throwIfAborted();
      // If all partitions were lost, their new owners consume the records again. If only some were lost, the consumer
      // must be replaced, because it has to consume the others again.
      const lost = signals.filter(({ aborted }) => aborted).length;
      if (lost === 0 || (lost < signals.length && error instanceof HandlerCrashError)) throw error;
      if (lost < signals.length) throw new PartitionsLostError('some partitions were lost', { cause: error });
      const partitions = poll.batches.map(({ topic, partition, firstOffset, nextOffset }) => ({
        topic,
        partition,
        firstOffset,
        nextOffset,
      }));
      this.#logger.log('partitions moved to other members before the commit', { partitions });
    }
  }
}

/** A paused partition continues at the record at which it has stopped. */
function offsetsAfter(
  { batches }: PolledBatches<AnyTopic>,
  stops: readonly TopicPartitionOffset[],
): TopicPartitionOffset[] {
  return batches.map(
    ({ topic, partition, nextOffset: offset }) =>
      stops.find((stop) => stop.partition === partition) ?? { topic, partition, offset },
  );
}
