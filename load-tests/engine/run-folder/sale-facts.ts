/** What an attempt records about the members of a shop, and about the events of its sale. */

/** The mean of the fifth of some times around their median, and that of their slowest 5 %. */
export interface Times {
  readonly typicalMs: number;
  readonly slowMs: number;
}

interface Member {
  readonly name: string;
  /** Its part of the records, or for an API of the orders. */
  readonly share: number;
}

export interface Worker extends Member {
  /** Those that it had at the end of the selling. */
  readonly partitions: readonly number[];
  /** The part of the selling in which it had undecided seats. */
  readonly busyShare: number;
  readonly msPerSeat: number | null;
  /** From the response to the decision. */
  readonly wait: Times | null;
}

export interface Partition extends Member {
  readonly records: number;
  /** At the beginning of the selling. */
  readonly leader: string | null;
  readonly acknowledgement: Times | null;
  readonly wait: Times | null;
}

export interface Broker extends Member {
  /** Of the records whose leader it was. */
  readonly acknowledgement: Times | null;
  /** To requests of the test, which need no other broker. Only one of several brokers is asked. */
  readonly response: Times | null;
  /** The part of those requests at which it was the only replica that lacked records. */
  readonly behindShare: number | null;
}

export interface Api extends Member {
  readonly response: Times | null;
}

/** A list is empty if the shop does not reveal these members. */
export interface Members {
  readonly workers: readonly Worker[];
  readonly partitions: readonly Partition[];
  readonly brokers: readonly Broker[];
  readonly apis: readonly Api[];
}

export interface SaleEvent {
  readonly type: 'fault' | 'change' | 'no-leader' | 'few-replicas' | 'replication' | 'database' | 'stall' | 'failures';
  /** Since the first buyer. */
  readonly fromMs: number;
  /** Null if the event was a moment. */
  readonly toMs: number | null;
  readonly text: string;
  /** The config that applies, as in `min.insync.replicas=2`. */
  readonly setting?: string | undefined;
}
