/**
 * Calls a handler with the records of a poll, retries it, and executes its failure action for the records that it cannot
 * process. It stops between two calls if the poll is interrupted, for example by a rebalance or a shutdown.
 */
import { Logger } from '@nestjs/common';
import { KafkaClientError, type Producer, type TopicPartition, type TopicPartitionOffset } from '@seatlog/kafka-client';
import { abortable, type BatchSizer, errorMessage, retry } from '@seatlog/runtime';
import { realClock, setImmediate } from '@seatlog/runtime/real-time';
import type { ClientTime } from './client-time.ts';
import { deadLetterTopicOf, publishDeadLetter } from './dead-letter-topic.ts';
import type { HandlerTransactions } from './handler-transactions.ts';
import {
  type AnyRecord,
  type FailedRecord,
  type HandlerMetadata,
  type KafkaAssignmentContext,
  type KafkaCallContext,
  type KafkaEvents,
  type KafkaTransactionContext,
  type RetryOptions,
  UnprocessableRecordError,
} from './kafka-handler.ts';
import type { PollProgress } from './poll-progress.ts';

/** A decorated method, and the event listeners of its class. */
export interface BoundHandler extends HandlerMetadata {
  /** For the log: class and method. */
  readonly name: string;
  /** The instance, or the class of a static method. */
  readonly target: object;
  /** What the start logs about its guards, interceptors, pipes and filters, after its name. */
  readonly enhancerWarnings: readonly string[];
  readonly call: (
    records: AnyRecord | readonly AnyRecord[],
    context: KafkaCallContext & Partial<KafkaTransactionContext>,
  ) => unknown;
  readonly emit: <Name extends keyof KafkaEvents>(
    name: Name,
    event: KafkaEvents[Name],
    context?: KafkaAssignmentContext,
  ) => Promise<unknown>;
}

/** The handler failed, and its failure action is `crash`. */
export class HandlerCrashError extends Error {
  override readonly name = 'HandlerCrashError';
}

export interface Poll {
  readonly progress: PollProgress;
  readonly signal: AbortSignal;
  readonly transactions: HandlerTransactions | null;
  readonly sizer: BatchSizer;
}

/** An action that is running or being retried, or a record whose partition is paused. */
interface Wait {
  readonly since: number;
  /** The time of the first failure, while it is being retried. */
  failedAt?: number;
  /** The start of the running attempt. Null in the pause before a retry. */
  attemptSince?: number | null;
  reason: string;
  readonly record?: AnyRecord | undefined;
}

interface LongestWait {
  readonly waitingMs: number;
  readonly reason: string;
  readonly record?: TopicPartitionOffset;
}

interface RetryContext extends Partial<Pick<Wait, 'reason' | 'record'>> {
  readonly isInterrupted?: () => boolean;
}

const DEFAULT_RETRIES = 5;
/** A handler that never waits for I/O would block heartbeats and commits. They get a turn after this many milliseconds. */
const TURN_MS = 50;
/** How often the pause before a retry checks whether the poll is interrupted, in milliseconds. */
const INTERRUPT_CHECK_MS = 100;
/** Pause after a failure during the start or the shutdown, in milliseconds. */
const POSTPONE_MS = 100;

export class RecordProcessor {
  readonly #logger = new Logger('KafkaHandler');
  readonly #handler: BoundHandler;
  readonly #producer: Producer;
  readonly #time: ClientTime;
  readonly #isRunning: () => boolean;
  readonly #actions = new Set<Wait>();
  /** By partition. */
  readonly #paused = new Map<number, Wait>();
  #turnAt = 0;

  /** `isRunning` returns false while the application starts or shuts down. */
  constructor(handler: BoundHandler, producer: Producer, time: ClientTime, isRunning: () => boolean) {
    this.#handler = handler;
    this.#producer = producer;
    this.#time = time;
    this.#isRunning = isRunning;
  }

  /** For how long the oldest current retries have failed, in milliseconds. */
  get retryingMs(): number {
    return Math.max(
      0,
      ...Array.from(this.#actions, ({ failedAt }) => (failedAt === undefined ? 0 : this.#time.now() - failedAt)),
    );
  }

  /** For how long the oldest running attempt has neither finished nor failed, in milliseconds. */
  get attemptMs(): number {
    const now = this.#time.now();
    return Math.max(0, ...Array.from(this.#actions, ({ attemptSince }) => now - (attemptSince ?? now)));
  }

  longestWait(assignment: readonly TopicPartition[]): LongestWait {
    const paused = assignment.flatMap(({ partition }) => this.#paused.get(partition) ?? []);
    const [oldest] = [...this.#actions, ...paused].sort((one, other) => one.since - other.since);
    if (oldest === undefined) return { waitingMs: 0, reason: '' };
    const wait = { waitingMs: this.#time.now() - oldest.since, reason: oldest.reason };
    if (oldest.record === undefined) return wait;
    const { topic, partition, offset } = oldest.record;
    return { ...wait, record: { topic, partition, offset } };
  }

  /** A new assignment ends the pause of a partition. */
  onAssigned(partitions: readonly TopicPartition[]): void {
    for (const { partition } of partitions) this.#paused.delete(partition);
  }

  async process(poll: Poll): Promise<void> {
    const { progress } = poll;
    this.#turnAt = realClock.monotonic() + TURN_MS;
    const groups =
      this.#handler.type === 'batch'
        ? [[progress.batches.flatMap(({ records }) => records)]]
        : progress.batches.map(({ records }) => records.map((record) => [record]));
    const results = await Promise.allSettled(
      groups.map(async (calls) => {
        try {
          for (const records of calls) await this.#process(records, poll);
        } catch (error) {
          progress.end();
          throw error;
        }
      }),
    );
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #process(records: readonly AnyRecord[], poll: Poll): Promise<void> {
    const { progress, signal } = poll;
    const { options } = this.#handler;
    if (realClock.monotonic() > this.#turnAt) {
      await new Promise((resolve) => setImmediate(resolve));
      this.#turnAt = realClock.monotonic() + TURN_MS;
    }
    const wasRunning = this.#isRunning();
    const postponesFailure = (): boolean => !wasRunning || !this.#isRunning();
    let attempts = 0;
    try {
      const attempt = (): Promise<void> => this.#call(progress.open(records), (attempts += 1), poll, postponesFailure);
      await this.#retry(signal, options.retry, attempt, {
        isInterrupted: () => progress.open(records).length === 0,
        record: records[0],
      });
    } catch (error) {
      if (signal.aborted) throw error;
      if (postponesFailure()) return this.#postpone(error, attempts, poll);
      if (options.onFailure === 'crash') throw new HandlerCrashError(errorMessage(error), { cause: error });
      if (records.length === 1) {
        if (progress.isReplaced(records[0] as AnyRecord)) return;
        return this.#giveUp(toFailedRecord(records[0] as AnyRecord, error, attempts), poll);
      }
      const middle = records.length >> 1;
      await this.#process(records.slice(0, middle), poll);
      await this.#process(records.slice(middle), poll);
    }
  }

  async #call(
    records: readonly AnyRecord[],
    attempt: number,
    poll: Poll,
    postponesFailure: () => boolean,
  ): Promise<void> {
    const { progress, signal, transactions, sizer } = poll;
    const { type, call, options } = this.#handler;
    const [first] = records;
    if (first === undefined) return;
    const input = type === 'batch' ? records : first;
    const context = { signal, attempt, postponesFailure, seek: progress.seek };
    const begin = this.#time.now();
    try {
      if (transactions === null) await call(input, context);
      else {
        const offsets = () => progress.offsetsAfter(records);
        await transactions.run(offsets, (transaction) => call(input, { ...context, transaction }));
      }
    } catch (error) {
      if (records.length === 1 || signal.aborted || options.retry?.isTimeout?.(error) !== true) throw error;
      // The next polls return the same records in smaller parts.
      sizer.onTimeout(records.length, this.#time.now() - begin);
      progress.end();
      return this.#reportRetry('timeout, retrying in smaller parts', { error, attempt, backoffMs: 0 });
    }
    if (type === 'batch') sizer.onFinished(records.length, this.#time.now() - begin);
    progress.markProcessed(records);
  }

  /** Leaves the records to a later poll, because a dependency that is not open may have caused the error. */
  async #postpone(error: unknown, attempt: number, { progress, signal }: Poll): Promise<void> {
    progress.end();
    const fields = { error, attempt, handler: this.#handler.name };
    this.#logger.warn('failure during the start or the shutdown, the records will be consumed again', fields);
    await this.#time.sleep(POSTPONE_MS, signal);
  }

  async #giveUp(failed: FailedRecord, { progress, signal }: Poll): Promise<void> {
    const { name, options, emit } = this.#handler;
    const { record, ...cause } = failed;
    const { topic, partition, offset } = record;
    if (options.onFailure === 'dead-letter') {
      const deadLetterTopic = deadLetterTopicOf(options);
      const publish = (): Promise<void> =>
        abortable(publishDeadLetter(this.#producer, deadLetterTopic, failed), signal);
      await this.#retry(signal, { retries: Infinity }, publish, {
        reason: `a dead letter waits for ${deadLetterTopic}`,
        record,
      });
    }
    if (options.onFailure === 'pause') {
      progress.pause(record);
      const reason = `partition ${partition} of ${topic} is paused at offset ${offset}: ${failed.message}`;
      this.#paused.set(partition, { since: this.#time.now(), reason });
    } else {
      await this.#retry(signal, options.retry, () => emit('failed', failed), { record });
      progress.markProcessed([record]);
    }
    const fields = { ...cause, handler: name, topic, partition, offset, onFailure: options.onFailure };
    this.#logger.error('cannot process record', fields);
  }

  /** The pause before a retry ends early if `isInterrupted` returns true. */
  async #retry(
    signal: AbortSignal,
    options: RetryOptions = {},
    action: () => Promise<unknown>,
    { isInterrupted = (): boolean => false, reason = 'its handler does not return', record }: RetryContext = {},
  ): Promise<void> {
    const { isTransient = () => true, isTimeout, retries = DEFAULT_RETRIES, backoffMs, maxBackoffMs } = options;
    const wait: Wait = { since: this.#time.now(), reason, record };
    this.#actions.add(wait);
    let failures = 0;
    const timedAction = (): Promise<unknown> => {
      wait.attemptSince = this.#time.now();
      return action();
    };
    try {
      await retry(timedAction, {
        isTransient: (error) =>
          (failures += 1) <= retries && !isPermanent(error) && (isTimeout?.(error) === true || isTransient(error)),
        onRetry: (error, attempt, pauseMs) => {
          wait.attemptSince = null;
          wait.failedAt ??= this.#time.now();
          wait.reason = errorMessage(error);
          this.#reportRetry('transient failure, retrying', { error, attempt, backoffMs: pauseMs });
        },
        signal,
        sleep: async (pauseMs) => {
          for (let leftMs = pauseMs; leftMs >= 0 && !isInterrupted(); leftMs -= INTERRUPT_CHECK_MS)
            await this.#time.sleep(Math.min(leftMs, INTERRUPT_CHECK_MS), signal);
        },
        random: () => Math.random(),
        backoffMs,
        maxBackoffMs,
      });
    } finally {
      this.#actions.delete(wait);
    }
  }

  #reportRetry(message: string, event: KafkaEvents['retry']): void {
    this.#logger.warn(message, { ...event, handler: this.#handler.name });
    void this.#handler.emit('retry', event);
  }
}

function isPermanent(error: unknown): boolean {
  return error instanceof UnprocessableRecordError || (error instanceof KafkaClientError && !error.retriable);
}

function toFailedRecord(record: AnyRecord, error: unknown, attempts: number): FailedRecord {
  const { name = 'Error', code = name } = error as { readonly name?: string; readonly code?: unknown };
  return { record, error, code: String(code), message: errorMessage(error), attempts };
}
