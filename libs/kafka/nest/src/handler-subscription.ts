/**
 * Runs a consumer group member for one handler, from the start of the application to its end. The records of each poll
 * are processed, then their offsets are committed, always in this order: after a crash, a rebalance or a failed commit,
 * the handler gets some or all of them again.
 *
 * A failed consumer is replaced after a pause. If replacing does not help, the application ends. A consumer that cannot
 * reach its stores leaves its group for as long as `HandOver` says.
 */
import { Logger } from '@nestjs/common';
import {
  type AnyTopic,
  type Consumer,
  isTransientCommitError,
  type KafkaClient,
  type PartitionLag,
  type PolledBatches,
} from '@seatlog/kafka-client';
import { abortable, BatchSizer, withTimeout } from '@seatlog/runtime';
import { clearTimeout, setTimeout } from '@seatlog/runtime/real-time';
import type { ClientTime } from './client-time.ts';
import { deadLetterTopicOf, isMissing } from './dead-letter-topic.ts';
import { HandOver } from './hand-over.ts';
import { HandlerTransactions } from './handler-transactions.ts';
import type { HandlerConsumerOptions } from './kafka-handler.ts';
import type { ConsumerInterceptor, KafkaModuleOptions } from './kafka-options.ts';
import { PollCommits } from './poll-commits.ts';
import { PollProgress } from './poll-progress.ts';
import { type BoundHandler, HandlerCrashError, type RecordProcessor } from './record-processor.ts';

/** One hour. Retries may delay a poll for long, and another group member would fail for the same reason. */
const MAX_POLL_INTERVAL_MS = 60 * 60_000;
/** Five minutes without a finished call, or one minute of failed retries, make a consumer unhealthy. */
const STALL_TIMEOUT_MS = 5 * 60_000;
const RETRY_STALL_TIMEOUT_MS = 60_000;
/** The default of the client. */
const MAX_POLL_RECORDS = 500;
const RESTART_PAUSE_MS = 1000;
/** Consecutive failures that a retry does not fix, such as a missing permission. */
const MAX_FAILURES = 3;
const LEAVE_TIMEOUT_MS = 1000;
/** Longer than the default session timeout, after which every request to the coordinator is sent again. */
const NO_CONTACT_MS = 60_000;
const DESCRIBE_TIMEOUT_MS = 5000;

export interface HandlerProgress {
  /** Class and method. */
  readonly handler: string;
  readonly groupId: string | null;
  /** For how long its oldest work has been running, retried or paused, in milliseconds. 0 if it has none. */
  readonly waitingMs: number;
  /** Why that work is not finished. Empty if it has none. */
  readonly reason: string;
  /** The first record of that work, while it is running or being retried. */
  readonly record?: { readonly topic: string; readonly partition: number; readonly offset: number };
}

/** Replaces the consumer, and does not count as one of its failures. */
class PartitionsLostError extends Error {}

export class HandlerSubscription {
  readonly #logger = new Logger('KafkaConsumer');
  readonly #client: KafkaClient;
  readonly #handler: BoundHandler;
  readonly #processor: RecordProcessor;
  readonly #time: ClientTime;
  readonly #options: HandlerConsumerOptions;
  readonly #intercept: ConsumerInterceptor;
  readonly #sizer: BatchSizer;
  readonly #mayCreateTopics: boolean;
  /** Ends the loop after the running calls of the handler. */
  readonly #stopping = new AbortController();
  /** Aborts the handler as well. */
  readonly #aborting = new AbortController();
  #consumer: Consumer<AnyTopic> | null = null;
  #consumerSince = 0;
  /** The start of the listeners of `assigned`, while they run. */
  #assigningSince: number | null = null;
  /** The poll in progress, which must know of all seeks. */
  #progress: PollProgress | null = null;
  /** Settles when the calls of the latest poll have ended. */
  #processing: Promise<unknown> = Promise.resolve();
  /** Resolves when hand-overs are enabled, which can be after the start. */
  readonly #handOver = Promise.withResolvers<HandOver>();
  /** Set from a hand-over until the consumer joins again. */
  #absence: { readonly since: number; readonly reason: string } | null = null;
  #wasAssigned = false;
  #failures = 0;
  #running: Promise<void> = Promise.resolve();

  constructor(
    client: KafkaClient,
    handler: BoundHandler,
    processor: RecordProcessor,
    time: ClientTime,
    {
      client: { allowAutoTopicCreation = true },
      consumer: defaults,
      targetBatchMs: defaultTargetMs = Infinity,
      interceptor = (_step, next) => next(),
    }: KafkaModuleOptions,
  ) {
    this.#client = client;
    this.#handler = handler;
    this.#processor = processor;
    this.#time = time;
    this.#intercept = interceptor;
    this.#mayCreateTopics = allowAutoTopicCreation;
    // The consumer rejects the options of the handler itself.
    const {
      topic: _,
      retry: __,
      onFailure: ___,
      deadLetterTopic: ____,
      transactional,
      targetBatchMs = defaultTargetMs,
      ...consumerOptions
    } = handler.options;
    const options: HandlerConsumerOptions = {
      autoOffsetReset: 'earliest',
      maxPollIntervalMs: MAX_POLL_INTERVAL_MS,
      ...defaults,
      ...(transactional === undefined ? {} : { isolationLevel: 'read_committed' }),
      ...consumerOptions,
    };
    this.#options = { stallTimeoutMs: Math.min(options.maxPollIntervalMs ?? Infinity, STALL_TIMEOUT_MS), ...options };
    if (typeof targetBatchMs !== 'number' || !(targetBatchMs > 0)) {
      throw new RangeError(`targetBatchMs of ${handler.name} is ${targetBatchMs}: use a number above 0`);
    }
    const targetMs = handler.type === 'batch' ? targetBatchMs : Infinity;
    this.#sizer = new BatchSizer(targetMs, options.maxPollRecords ?? MAX_POLL_RECORDS);
  }

  start(onFatalError: (error: unknown) => void, checkStores?: () => Promise<void>): void {
    if (checkStores !== undefined) this.enableHandOver(checkStores);
    this.#running = this.#run().catch(onFatalError);
  }

  enableHandOver(checkStores: () => Promise<void>): void {
    const { groupId } = this.#options;
    if (groupId === undefined) return;
    this.#handOver.resolve(new HandOver({ admin: this.#client.admin(), time: this.#time, groupId, checkStores }));
  }

  /**
   * Finishes the running calls, commits their offsets and leaves the group. After `timeoutMs` milliseconds the handler is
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
    if (this.#absence !== null) throw new Error(`consumer of ${this.#handler.name} is absent: ${this.#absence.reason}`);
    const health = this.#consumer?.health();
    const retryLimitMs = Math.min(this.#options.stallTimeoutMs ?? Infinity, RETRY_STALL_TIMEOUT_MS);
    if (health?.stalled === true || this.#processor.retryingMs > retryLimitMs) {
      throw new Error(`consumer of ${this.#handler.name} is stalled: it makes no progress with its records`);
    }
    if (health?.healthy !== true || health.state !== 'stable') {
      throw new Error(`consumer of ${this.#handler.name} is ${health?.state ?? 'not running'}`);
    }
  }

  progress(): HandlerProgress {
    const { stallTimeoutMs = STALL_TIMEOUT_MS, groupId = null } = this.#options;
    if (this.#absence !== null) {
      const { since, reason } = this.#absence;
      return { handler: this.#handler.name, groupId, waitingMs: this.#time.now() - since, reason };
    }
    const isStalled = this.#consumer?.health().stalled === true;
    const wait = this.#processor.longestWait(this.#consumer?.assignment ?? []);
    const repeats = { waitingMs: stallTimeoutMs, reason: 'it repeats the same records, or its rebalances do not end' };
    const isRepeating = isStalled && wait.waitingMs < Math.min(stallTimeoutMs, RETRY_STALL_TIMEOUT_MS);
    return { handler: this.#handler.name, groupId, ...(isRepeating ? repeats : wait) };
  }

  async findHang(): Promise<string | null> {
    const { stallTimeoutMs = STALL_TIMEOUT_MS, sessionTimeoutMs = 0, groupId } = this.#options;
    if (groupId === undefined) return null;
    const now = this.#time.now();
    const isCallHanging = Math.max(this.#processor.attemptMs, now - (this.#assigningSince ?? now)) >= stallTimeoutMs;
    const health = this.#consumer?.health();
    const silentMs = health === undefined ? 0 : (health.sinceHeartbeatMs ?? now - this.#consumerSince);
    if (!isCallHanging && silentMs < Math.max(NO_CONTACT_MS, 2 * sessionTimeoutMs)) return null;
    const [group] = await this.#client.admin().describeGroups([groupId], { timeoutMs: DESCRIBE_TIMEOUT_MS });
    if (isCallHanging) return `a call of ${this.#handler.name} does not end`;
    // A join waits for the other members.
    const isRebalancing = group?.state.endsWith('Rebalance') === true;
    return isRebalancing ? null : `the consumer of ${this.#handler.name} does not reach its group`;
  }

  lag(): readonly PartitionLag[] {
    return this.#consumer?.lag() ?? [];
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      try {
        await this.#consumeOrHandOver();
      } catch (error) {
        if (signal.aborted) return;
        if (!(error instanceof PartitionsLostError || isTransientCommitError(error))) this.#failures += 1;
        if (error instanceof HandlerCrashError || this.#failures === MAX_FAILURES) throw error;
        this.#logger.error('consumer failed, restarting', { error, handler: this.#handler.name });
        await this.#time.sleep(RESTART_PAUSE_MS, signal).catch(() => {});
      }
    }
  }

  /** After a hand-over, it resolves when a consumer should join again. */
  async #consumeOrHandOver(): Promise<void> {
    const { name: handler } = this.#handler;
    const leaving = new AbortController();
    const member = {
      memberId: () => this.#consumer?.health().memberId ?? null,
      // Without an assignment, paused partitions do not count. They wait for an operator, and not for a store.
      waitingMs: () => this.#processor.longestWait([]).waitingMs,
    };
    const leave = (cause: string): void => {
      this.#absence = { since: this.#time.now(), reason: `it has handed its partitions to other members (${cause})` };
      this.#logger.warn('cannot reach a store, handing the partitions to other members', { handler, cause });
      leaving.abort();
    };
    this.#handOver.promise.then((handOver) => handOver.whenDue(member, leaving.signal)).then(leave, () => {});
    try {
      await this.#consume(leaving.signal);
    } catch (error) {
      if (this.#absence === null) throw error;
    } finally {
      leaving.abort();
    }
    if (this.#absence === null) return;
    // A call that ignores its signal must not overlap with those of the next consumer.
    await this.#processing.catch(() => {});
    const handOver = await this.#handOver.promise;
    await handOver.whenOver(this.#stopping.signal);
    this.#absence = null;
    this.#logger.log('joining the group again', { handler });
  }

  /** `leaving` closes the consumer without waiting for the running calls. */
  async #consume(leaving: AbortSignal): Promise<void> {
    await using consumer: Consumer<AnyTopic> = this.#client.consumer<AnyTopic>({
      ...this.#options,
      topics: [this.#handler.options.topic as AnyTopic],
      onAssigned: async (partitions) => {
        if (!this.#wasAssigned) void this.#checkDeadLetterTopic();
        this.#wasAssigned = true;
        this.#sizer.reset();
        this.#processor.onAssigned(partitions);
        this.#assigningSince = this.#time.now();
        try {
          await this.#handler.emit('assigned', partitions, {
            seek: (target) => (this.#progress ?? consumer).seek(target),
          });
        } finally {
          this.#assigningSince = null;
        }
      },
    });
    const { transactional } = this.#handler.options;
    await using transactions =
      transactional === undefined ? null : new HandlerTransactions(this.#client, consumer, transactional);
    this.#consumer = consumer;
    this.#consumerSince = this.#time.now();
    const commits = new PollCommits(this.#time, (error) =>
      this.#logger.warn('cannot commit offsets, continuing', { error, handler: this.#handler.name }),
    );
    try {
      const signal = AbortSignal.any([this.#stopping.signal, leaving, commits.signal]);
      const options = { signal, maxRecords: () => this.#sizer.size, commitProgress: true };
      for await (const poll of consumer.polls(options)) {
        this.#processing = this.#process(consumer, poll, transactions, commits, leaving);
        await abortable(this.#processing, leaving);
        if (commits.signal.aborted) break;
      }
      commits.signal.throwIfAborted();
    } finally {
      this.#consumer = null;
    }
  }

  /** Runs at the first assignment, when the brokers are known to respond. The first dead letter may come months later. */
  async #checkDeadLetterTopic(): Promise<void> {
    const { name, options } = this.#handler;
    if (options.onFailure !== 'dead-letter') return;
    const { signal } = this.#stopping;
    const topic = deadLetterTopicOf(options);
    if (!(await isMissing(this.#client.admin(), topic, this.#mayCreateTopics, signal)) || signal.aborted) return;
    this.#logger.warn(
      `${name} will stop at its first failed record, because the dead letter topic ${topic} does not exist: create it with admin.createTopics() or \`seatlog topics create ${topic}\``,
    );
  }

  async #process(
    consumer: Consumer<AnyTopic>,
    poll: PolledBatches<AnyTopic>,
    transactions: HandlerTransactions | null,
    commits: PollCommits,
    leaving: AbortSignal,
  ): Promise<void> {
    const progress = new PollProgress(consumer, poll.batches);
    this.#progress = progress;
    const signals = poll.batches.map(({ signal }) => signal);
    try {
      const signal = AbortSignal.any([
        ...signals,
        this.#aborting.signal,
        leaving,
        ...(transactions === null ? [] : [transactions.signal]),
      ]);
      const step = { groupId: this.#options.groupId, batches: poll.batches };
      await this.#intercept({ type: 'process', ...step }, () =>
        this.#processor.process({ progress, signal, transactions, sizer: this.#sizer }),
      );
      const commit = async (): Promise<void> => {
        await this.#intercept(
          { type: 'commit', ...step },
          () => transactions?.commit(progress.offsets) ?? poll.commit(),
        );
        this.#failures = 0;
      };
      // The next transaction cannot begin before this one has ended.
      await (transactions === null ? commits.run(commit) : commit());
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
    } finally {
      this.#progress = null;
    }
  }
}
