/** Exports of earlier releases, which need no NestJS application. They are never removed. */
import type {
  AnyTopic,
  ConsumedBatch,
  Consumer,
  ConsumerOptions,
  KafkaClient,
  PartitionLag,
  PolledBatches,
} from '@seatlog/kafka-client';
import { retry } from '@seatlog/runtime';

/** The methods of a pino logger that are used here. */
type Logger = Readonly<Record<'info' | 'warn' | 'error', (fields: object, message: string) => void>>;
/** Resolves after `ms` milliseconds. Rejects if the signal aborts. */
type Sleep = (ms: number, signal: AbortSignal) => Promise<void>;

/** @deprecated Use `KafkaHandlerOptions`. */
export interface GroupWorkerOptions<T extends AnyTopic> {
  readonly client: Pick<KafkaClient, 'consumer'>;
  readonly consumer: ConsumerOptions<T>;
  /**
   * Must be idempotent, and resolve when the effects of all batches are durable. If it rejects, a new consumer reads
   * them again. The signal aborts when a partition is lost, or when the deadline of `stop` has passed.
   */
  readonly handle: (batches: readonly ConsumedBatch<T>[], signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
  readonly pause: Sleep;
}

const RESTART_PAUSE_MS = 1000;

/**
 * A group member that processes each poll and then commits it. A consumer that fails is replaced after a pause.
 *
 * @deprecated Use `KafkaModule` and a method with `KafkaBatch`.
 */
export class GroupWorker<T extends AnyTopic> {
  readonly #options: GroupWorkerOptions<T>;
  readonly #stopping = new AbortController();
  readonly #deadline = new AbortController();
  #consumer: Consumer<T> | null = null;
  #running: Promise<void> = Promise.resolve();

  constructor(options: GroupWorkerOptions<T>) {
    this.#options = options;
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Finishes the current poll, commits, and leaves the group. Aborts the handler's signal after `deadlineMs`. */
  async stop(deadlineMs: number): Promise<void> {
    this.#stopping.abort();
    const timer = setTimeout(() => this.#deadline.abort(), deadlineMs);
    await this.#running.finally(() => clearTimeout(timer));
  }

  /** Health check. Throws unless this worker is a stable member of its group. */
  check(): void {
    const health = this.#consumer?.health();
    if (health?.healthy !== true || health.state !== 'stable') {
      throw new Error(`consumer is ${health?.state ?? 'not running'}`);
    }
  }

  lag(): readonly PartitionLag[] {
    return this.#consumer?.lag() ?? [];
  }

  async #run(): Promise<void> {
    const { logger, pause } = this.#options;
    const { signal } = this.#stopping;
    while (!signal.aborted) {
      try {
        await this.#consume();
      } catch (error) {
        if (signal.aborted) return;
        logger.error({ error, pauseMs: RESTART_PAUSE_MS }, 'consumer failed, starting another');
        await pause(RESTART_PAUSE_MS, signal).catch(() => undefined);
      }
    }
  }

  async #consume(): Promise<void> {
    await using consumer = this.#options.client.consumer<T>(this.#options.consumer);
    this.#consumer = consumer;
    try {
      for await (const poll of consumer.polls({ signal: this.#stopping.signal })) await this.#process(poll);
    } finally {
      this.#consumer = null;
    }
  }

  async #process(poll: PolledBatches<T>): Promise<void> {
    const { handle, logger } = this.#options;
    const signals = poll.batches.map(({ signal }) => signal);
    try {
      await handle(poll.batches, AbortSignal.any([...signals, this.#deadline.signal]));
      await poll.commit();
    } catch (error) {
      // Partitions that this member still owns must be read again, which a new consumer does.
      if (!signals.every(({ aborted }) => aborted)) throw error;
      const partitions = poll.batches.map(({ topic, partition, firstOffset, nextOffset }) => ({
        topic,
        partition,
        firstOffset,
        nextOffset,
      }));
      logger.info({ partitions }, 'partitions went to other members before the commit');
    }
  }
}

/** @deprecated Use `RetryOptions`. */
export interface RetryingOptions {
  readonly logger: Logger;
  readonly pause: Sleep;
  /** Returns a number in [0, 1) for the jitter. */
  readonly chance: () => number;
  readonly onRetry?: (what: string) => void;
}

/**
 * `what` names the action in the log. `isPassing` returns true for transient errors.
 *
 * @deprecated Use the `retry` option of a handler.
 */
export type Retrying = <T>(
  what: string,
  target: { isPassing(error: unknown): boolean },
  signal: AbortSignal,
  action: () => Promise<T>,
) => Promise<T>;

/** @deprecated Use the `retry` option of a handler. */
export function retrying({ logger, pause, chance, onRetry }: RetryingOptions): Retrying {
  return (what, target, signal, action) =>
    retry(action, {
      isTransient: (error) => target.isPassing(error),
      onRetry: (error, attempt, pauseMs) => {
        onRetry?.(what);
        logger.warn({ error, what, attempt, pauseMs }, 'transient failure, retrying');
      },
      signal,
      sleep: pause,
      random: chance,
    });
}
