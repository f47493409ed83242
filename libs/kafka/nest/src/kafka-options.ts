import { Inject } from '@nestjs/common';
import type { AnyTopic, ClientOptions, ConsumedBatch, ProducerOptions } from '@seatlog/kafka-client';
import type { HandlerConsumerOptions } from './kafka-handler.ts';

/** One of the two steps of a poll. `process` includes retries and the failure action. */
export interface ConsumerStep {
  readonly type: 'process' | 'commit';
  readonly groupId: string | undefined;
  readonly batches: readonly ConsumedBatch<AnyTopic>[];
}

/** Must call `next` once, and pass on its result or error. */
export type ConsumerInterceptor = <T>(step: ConsumerStep, next: () => Promise<T>) => Promise<T>;

export interface KafkaModuleOptions {
  /** Its warnings go to Nest's logger, unless it has an `onWarning`. */
  readonly client: ClientOptions;
  /** For the injectable producer, which also publishes dead letters. */
  readonly producer?: ProducerOptions;
  /**
   * Defaults for all handlers. Those of the client apply, except that `autoOffsetReset` is `earliest`,
   * `maxPollIntervalMs` is one hour, and `stallTimeoutMs` is at most five minutes.
   */
  readonly consumer?: HandlerConsumerOptions;
  /**
   * Whether this module starts consumers for the handlers of the whole application. Set it to false in a second module,
   * which only sends to another cluster. Default true.
   */
  readonly runHandlers?: boolean;
  /** Default of `enhancers` for all handlers. */
  readonly enhancers?: boolean | 'all';
  /** Default of `targetBatchMs` for all `@KafkaBatch` methods. */
  readonly targetBatchMs?: number;
  /** Wraps the steps of all handlers, for traces or metrics. Default: none. */
  readonly interceptor?: ConsumerInterceptor;
  /** How long handlers may finish their records when the application shuts down, in milliseconds. Default 5000. */
  readonly drainTimeoutMs?: number;
  /** How long the producer may finish its deliveries afterwards, in milliseconds. Default 1000. */
  readonly closeTimeoutMs?: number;
  /**
   * Called if a consumer fails permanently. Default: an unhandled promise rejection, which ends the process unless
   * something handles it.
   */
  readonly onFatalError?: (error: unknown) => void;
}

export const KAFKA_OPTIONS = Symbol('KAFKA_OPTIONS');
export const KAFKA_CLIENT = Symbol('KAFKA_CLIENT');
export const KAFKA_PRODUCER = Symbol('KAFKA_PRODUCER');

/** Injects the `KafkaClient`, for example to get its `admin()`. */
export const InjectKafkaClient = () => Inject(KAFKA_CLIENT);
/** Injects the `Producer`. */
export const InjectKafkaProducer = () => Inject(KAFKA_PRODUCER);
