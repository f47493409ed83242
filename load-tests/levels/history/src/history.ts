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
