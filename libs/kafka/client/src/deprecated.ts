/** Names and forms of earlier releases. They forward to their replacements, and are never removed. */
import type { DeletedRecords, MemberDescription, NewTopic } from './admin/types.ts';
import type { BatchesOptions, Consumer, PolledBatches, RunOptions } from './consumer/types.ts';
import type {
  BatchMetadata,
  DeliveryCallback,
  OutgoingRecord,
  Producer,
  ProducerRecord,
  SendOptions,
} from './producer/types.ts';
import type { AnyTopic } from './topics/topic.ts';

/** @deprecated Use `PolledBatches`. */
export type ConsumedRound<T extends string | AnyTopic = string> = PolledBatches<T>;
/** @deprecated Use `MemberDescription`. */
export type GroupMember = MemberDescription;
/** @deprecated Use `DeletedRecords`. */
export type RecordsDeleted = DeletedRecords;
/** @deprecated Use `NewTopic`. */
export type TopicToCreate = NewTopic;

export interface DeprecatedProducerMethods {
  /** @deprecated Use `sendAll`. */
  sendBatch<const T extends string | AnyTopic>(
    topic: T,
    records: readonly OutgoingRecord<T>[],
    options?: SendOptions,
  ): Promise<BatchMetadata>;
  /** @deprecated Use `trySend`. */
  post<const T extends string | AnyTopic>(record: ProducerRecord<T>, callback?: DeliveryCallback): boolean;
  /** @deprecated Use `whenReady`. */
  ready(topic: string | AnyTopic, options?: SendOptions): Promise<void>;
}

export abstract class ProducerAliases implements DeprecatedProducerMethods {
  sendBatch<const T extends string | AnyTopic>(
    this: Producer,
    topic: T,
    records: readonly OutgoingRecord<T>[],
    options?: SendOptions,
  ): Promise<BatchMetadata> {
    return this.sendAll(topic, records, options);
  }

  post<const T extends string | AnyTopic>(
    this: Producer,
    record: ProducerRecord<T>,
    callback?: DeliveryCallback,
  ): boolean {
    return this.trySend(record, callback);
  }

  ready(this: Producer, topic: string | AnyTopic, options?: SendOptions): Promise<void> {
    return this.whenReady(topic, options);
  }
}

export interface DeprecatedConsumerMethods<T extends string | AnyTopic> {
  /** @deprecated Use `polls`. */
  rounds(options?: BatchesOptions): AsyncIterableIterator<PolledBatches<T>>;
}

export abstract class ConsumerAliases implements DeprecatedConsumerMethods<string> {
  rounds(this: Consumer, options?: BatchesOptions): AsyncIterableIterator<PolledBatches> {
    return this.polls(options);
  }
}

/** @deprecated Use a number: `max` for `by: 'key'`, and 1 for `by: 'partition'`. */
export interface ConcurrencyLimit {
  readonly by: 'key' | 'partition';
  readonly max: number;
}

/** `run()` processes one batch at a time, and a batch has one partition. Order by partition is therefore sequential. */
export function concurrencyOf({ concurrency }: RunOptions): number {
  if (typeof concurrency !== 'object' || concurrency === null) return concurrency ?? 1;
  if (concurrency.by === 'key') return Math.max(concurrency.max, 1);
  return concurrency.by === 'partition' ? 1 : Number.NaN;
}

/** The longest delay of a timer, and the largest value of an int32 field. */
const MAX_INT32 = 2 ** 31 - 1;

/** Rounds a duration or a size up, such as `sessionTimeoutMs / 3` or `Infinity`. Returns other values unchanged. */
export function wholeNumberOf(option: string, value: unknown): unknown {
  if (typeof value !== 'number' || !(value > 0) || !/(Ms|Bytes|Size|Memory)$/.test(option)) return value;
  return value === Infinity ? MAX_INT32 : Math.ceil(value);
}
