/**
 * A history: all operations of the producers and consumers of a log, in the order in which they were recorded.
 *
 * Values are numbers. Each is sent only once, so a value identifies its send. Every operation is one transaction; a
 * plain send or poll is an operation with one action.
 */

/** `topic-partition`. */
export type PartitionName = string;

/** `ok`: it took effect. `failed`: it had no effect. `unknown`: either is possible. */
export type OperationOutcome = 'ok' | 'failed' | 'unknown';

export type PolledRecord = readonly [offset: number, value: number];

export interface SendAction {
  readonly type: 'send';
  readonly partition: PartitionName;
  readonly value: number;
  /** Offset in the produce response; null if there was none. */
  readonly offset: number | null;
}

export interface PollAction {
  readonly type: 'poll';
  readonly partition: PartitionName;
  readonly records: readonly PolledRecord[];
}

export type Action = SendAction | PollAction;

export interface Operation {
  readonly type: 'operation';
  readonly process: string;
  /** Positions in the sequence of all starts and ends, not timestamps. */
  readonly began: number;
  readonly ended: number;
  readonly outcome: OperationOutcome;
  readonly actions: readonly Action[];
}

/** A seek or a rebalance moved the consumer, so its next poll may start at any offset. */
export interface Repositioning {
  readonly type: 'repositioning';
  readonly process: string;
  readonly began: number;
  /** Null means all partitions. */
  readonly partitions: readonly PartitionName[] | null;
}

export type HistoryEntry = Operation | Repositioning;

/** Sorted by `began`, ascending. */
export type History = readonly HistoryEntry[];

export const polledValues = ({ actions }: Operation): number[] =>
  actions.flatMap((action) => (action.type === 'poll' ? action.records.map(([, value]) => value) : []));

export type AnomalyType =
  /** Acknowledged but never read, although a later record of the partition was. */
  | 'lost-write'
  /** Acknowledged but never read, and neither was any later record. An anomaly only if consumers read to the end. */
  | 'unseen'
  /** The same value at two offsets. */
  | 'duplicate'
  /** Two values at one offset. */
  | 'inconsistent-offsets'
  /** Read, although its send failed or its transaction was aborted. */
  | 'aborted-read'
  /** Read, but never sent. */
  | 'unsent-read'
  /** A consumer's position went backwards without a seek or a rebalance. */
  | 'nonmonotonic-poll'
  /** A consumer skipped a record. */
  | 'poll-skip'
  /** A producer's later record has a lower offset. */
  | 'nonmonotonic-send'
  /** Only some records of a transaction were read. */
  | 'torn-transaction'
  /** The committed offsets do not match the output: an input was processed twice, skipped, or not committed. */
  | 'offsets-apart'
  /** A cycle of write-write dependencies between transactions. Kafka's protocol allows it. */
  | 'G0'
  /** A cycle of dependencies between transactions, at least one of them write-read. */
  | 'G1c';

export interface Anomaly {
  readonly type: AnomalyType;
  /** Null for cycles, which span partitions. */
  readonly partition: PartitionName | null;
  readonly message: string;
}
