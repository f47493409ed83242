/**
 * Decorators for methods that process records. `KafkaModule` finds them on the singletons of the application and starts
 * a consumer group member for each.
 */
// This import also loads the metadata functions of `Reflect`.
import { Body } from '@nestjs/common';
import type {
  AnyTopic,
  ConsumedRecord,
  ConsumerOptions,
  ProducerOptions,
  TopicPartition,
  TopicPartitionOffset,
  Transaction,
} from '@seatlog/kafka-client';

/** Options of the consumer. `KafkaModule` sets defaults for all handlers. */
export type HandlerConsumerOptions = Omit<
  ConsumerOptions,
  'topics' | 'autoCommitIntervalMs' | 'onAssigned' | 'onRevoked' | 'onLost'
>;

/** Thrown by a handler for a record that can never be processed. Never retried. */
export class UnprocessableRecordError extends Error {
  override readonly name = 'UnprocessableRecordError';
  /** Stable code of the reason. */
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

export interface RetryOptions {
  /**
   * Whether a retry can help, for example after a timeout. Called for all errors except those that are never transient:
   * `UnprocessableRecordError`, and errors of the client that are not retriable, such as DECODE_FAILED. Default: true.
   */
  readonly isTransient?: (error: unknown) => boolean;
  /**
   * Whether the error says that the call took too long, such as a statement timeout. Several records are then retried
   * in much smaller parts, and later calls get fewer records. For a single record, the error is transient. Default: false.
   */
  readonly isTimeout?: (error: unknown) => boolean;
  /** Maximum number of retries. `Infinity` preserves all records during an outage. Default 5. */
  readonly retries?: number;
  /** Maximum pause before the first retry in milliseconds. Doubles with each retry. Default 100. */
  readonly backoffMs?: number;
  /** Maximum pause between retries in milliseconds. Default 5000. */
  readonly maxBackoffMs?: number;
}

/**
 * What happens to a record that cannot be processed:
 *
 * - `dead-letter`: It is sent to `deadLetterTopic`, and its partition continues.
 * - `skip`: It is logged, and its partition continues.
 * - `pause`: Its partition stops at this record until it is assigned again. Other partitions continue.
 * - `crash`: The application ends.
 */
export type FailureAction = 'dead-letter' | 'skip' | 'pause' | 'crash';

export interface KafkaHandlerOptions<T extends string | AnyTopic = string | AnyTopic> extends HandlerConsumerOptions {
  readonly topic: T;
  /** Errors are retried in place, because continuing with later records would change their order. */
  readonly retry?: RetryOptions;
  readonly onFailure: FailureAction;
  /** Default: the name of the topic, followed by `.dlq`. */
  readonly deadLetterTopic?: string;
  /**
   * Runs each call in a transaction: what it sends through `context.transaction` is committed together with the offsets
   * of its records, exactly once. The consumer reads with `read_committed`. Dead letters are sent outside the
   * transaction. An object sets options of the producer; by default, its `transactionalId` is the group id with a
   * random suffix, and its `transactionTimeoutMs` is 10000.
   */
  readonly transactional?: true | ProducerOptions;
  /**
   * For `@KafkaBatch`: the method gets as many records as are expected to take this long, in milliseconds, judged by its
   * last calls. It gets one record after an assignment, and at most `maxPollRecords`. If a call has a large fixed cost,
   * it may take up to eight times that cost, because smaller calls would only lose throughput. Default: no target.
   */
  readonly targetBatchMs?: number;
  /**
   * `true` applies the guards, interceptors, pipes and filters of the method and its class. `'all'` also applies the
   * global ones, and `false` applies none. Without the option, the start fails if the handler has any of its own, or if
   * the application has a global guard or pipe.
   */
  readonly enhancers?: boolean | 'all';
}

export interface KafkaAssignmentContext {
  /**
   * Continues an assigned partition at this offset, which is committed even if it is below the committed offset. In a
   * handler, it ends the partition's current batch, and nothing past the offset is committed. Throws `NOT_ASSIGNED` for
   * other partitions.
   */
  readonly seek: (target: TopicPartitionOffset) => void;
}

export interface KafkaContext {
  /**
   * Aborts when the consumer loses the partition, when the application does not wait for the handler any longer, or when
   * an interceptor fails or repeats the running call.
   */
  readonly signal: AbortSignal;
}

/** The whole context of a call. A transactional handler also gets the members of `KafkaTransactionContext`. */
export interface KafkaCallContext extends KafkaContext, KafkaAssignmentContext {
  /** 1 for the first call with these records, 2 for the first retry, and so on. A smaller part starts at 1 again. */
  readonly attempt: number;
  /**
   * Returns true if the call overlaps the start or the shutdown, when a failure only leaves the records to a later poll. A
   * handler that gives up on records by itself should throw instead then. Optional, so that a test need not provide it.
   */
  readonly postponesFailure?: () => boolean;
}

export interface KafkaTransactionContext extends KafkaContext {
  readonly transaction: Pick<Transaction, 'send' | 'sendAll'>;
}

type TransactionalOption = KafkaHandlerOptions['transactional'];
type ContextOf<Option extends TransactionalOption> = undefined extends Option
  ? KafkaCallContext
  : KafkaCallContext & KafkaTransactionContext;

export type AnyRecord = ConsumedRecord<AnyTopic>;

/** A record that cannot be processed, with the last error. */
export interface FailedRecord {
  readonly record: AnyRecord;
  readonly error: unknown;
  /** `error.code` or `error.name`. */
  readonly code: string;
  readonly message: string;
  readonly attempts: number;
}

export interface KafkaEvents {
  /** Before the first records of newly assigned partitions. The second parameter is a `KafkaAssignmentContext`. */
  readonly assigned: readonly TopicPartition[];
  /** Before each retry. */
  readonly retry: { readonly error: unknown; readonly attempt: number; readonly backoffMs: number };
  /**
   * After a record was sent to the dead letter topic or skipped, and before its offset is committed. Errors are retried
   * as those of the handler.
   */
  readonly failed: FailedRecord;
}

export interface HandlerMetadata {
  readonly type: 'record' | 'batch';
  readonly options: KafkaHandlerOptions;
}

export function topicNameOf({ topic }: KafkaHandlerOptions): string {
  return typeof topic === 'string' ? topic : topic.name;
}

export const HANDLER_METADATA = 'kafka:handler';
export const EVENT_METADATA = 'kafka:event';

type Decorator<Method> = <M extends Method>(
  target: object,
  name: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;

/**
 * Stores the value with the method's name, because another decorator may replace the function. It is also stored with the
 * function, because a mixin may copy that to another class.
 */
function addMethodMetadata(key: string, value: unknown): Decorator<unknown> {
  return (target, name, descriptor) => {
    const values = [value, ...(Reflect.getOwnMetadata(key, target, name) ?? [])];
    Reflect.defineMetadata(key, values, target, name);
    Reflect.defineMetadata(key, values, descriptor.value as object);
  };
}

/** Returns one value for each decorator of the method. A method that overrides another does not inherit its values. */
export function readMethodMetadata(key: string, holder: object, name: string): readonly unknown[] {
  if (!Object.hasOwn(holder, name)) return readMethodMetadata(key, Object.getPrototypeOf(holder), name);
  return Reflect.getOwnMetadata(key, holder, name) ?? Reflect.getMetadata(key, Reflect.get(holder, name)) ?? [];
}

/** With `enhancers`, pipes and the decorators of parameters decide what the method gets, so its types are not checked. */
export function KafkaHandler(options: KafkaHandlerOptions & { readonly enhancers: true | 'all' }): MethodDecorator;
/**
 * The method is called for each record: in order within a partition, and concurrently for different partitions. The
 * offsets are committed afterwards, so it may get a record again.
 */
export function KafkaHandler<const T extends string | AnyTopic, const Option extends TransactionalOption = undefined>(
  options: KafkaHandlerOptions<T> & { readonly transactional?: Option },
): Decorator<(record: ConsumedRecord<T>, context: ContextOf<NoInfer<Option>>) => void | Promise<void>>;
export function KafkaHandler(options: KafkaHandlerOptions): Decorator<unknown> {
  return addMethodMetadata(HANDLER_METADATA, { type: 'record', options } satisfies HandlerMetadata);
}

/** With `enhancers`, pipes and the decorators of parameters decide what the method gets, so its types are not checked. */
export function KafkaBatch(options: KafkaHandlerOptions & { readonly enhancers: true | 'all' }): MethodDecorator;
/**
 * The method is called for all records of a poll, over all partitions, so that one transaction can cover them. The
 * records of a partition are in order. The offsets are committed afterwards, so it may get records again.
 * `targetBatchMs` limits the records of a poll by time.
 *
 * If it throws an error that is not transient, it is called for each half of the records, until the record that causes
 * the error is found.
 */
export function KafkaBatch<const T extends string | AnyTopic, const Option extends TransactionalOption = undefined>(
  options: KafkaHandlerOptions<T> & { readonly transactional?: Option },
): Decorator<(records: readonly ConsumedRecord<T>[], context: ContextOf<NoInfer<Option>>) => void | Promise<void>>;
export function KafkaBatch(options: KafkaHandlerOptions): Decorator<unknown> {
  return addMethodMetadata(HANDLER_METADATA, { type: 'batch', options } satisfies HandlerMetadata);
}

/**
 * Gives a parameter the value of the record, or in a `@KafkaBatch` method an array of the values. It needs `enhancers`.
 * It is Nest's `@Body` under another name, so it takes the same arguments, and validation pipes treat it alike.
 */
export const KafkaPayload: typeof Body = Body;

/** The method is called for events of the handlers in the same class. */
export function OnKafkaEvent<const Name extends keyof KafkaEvents>(
  name: Name,
): Decorator<
  (event: KafkaEvents[Name], context: Name extends 'assigned' ? KafkaAssignmentContext : never) => void | Promise<void>
> {
  return addMethodMetadata(EVENT_METADATA, name);
}
