/**
 * This broker's replicas: a `ReadablePartition` for each replica that the metadata assigns to it. Also runs the operations
 * that involve several partitions or a wait: appends that wait for the high watermark, and record deletion.
 */
import type { AppendOptions, PartitionLog, ProducerSequence } from '@seatlog/commit-log';
import type { ProduceOutcome } from '@seatlog/replication';
import type { PartitionObserver } from './partition-observer.ts';
import type { ReadablePartition } from './readable-partition.ts';

/** Only coordinators may write to internal topics and write control batches. */
export type AppendOrigin = 'client' | 'coordinator';

export type LeaderPartition =
  | { readonly partition: ReadablePartition; readonly errorCode: 0 }
  /** `partition` is the local replica, if there is one. It knows the current leader. */
  | { readonly partition: ReadablePartition | undefined; readonly errorCode: number };

export interface ProduceRequest {
  /**
   * -1: wait for the high watermark. 1: wait for the leader's own write. 0: like 1, but the client gets no response.
   */
  readonly acks: number;
  readonly timeoutMs: number;
  readonly origin: AppendOrigin;
  /** False for Produce requests below version 7. */
  readonly allowZstd: boolean;
  /** Each for a different partition. */
  readonly batches: readonly PartitionBatch[];
  /** Required for the transactional batches of a client. */
  readonly verify?: VerifyBatch | undefined;
  /** For the transactional batches and markers of a coordinator. */
  readonly appendOptions?: AppendOptions;
}

/** The options with which a transactional batch is appended, or the reason why it must not be. */
export type Verification =
  { readonly options: AppendOptions } | { readonly errorCode: number; readonly reason: string };

/** Calls `done` exactly once, possibly synchronously. For each producer and log, the calls keep their order. */
export type VerifyBatch = (
  log: PartitionLog,
  batch: ProducerSequence,
  done: (verification: Verification) => void,
) => void;

export interface PartitionBatch {
  readonly topic: string;
  readonly partition: number;
  /**
   * One record batch (magic 2) with base offset 0. Its header is updated in place and its bytes are copied, so the
   * caller may reuse them when `produce` returns.
   */
  readonly batch: Uint8Array;
}

/** A leadership change of a local replica. A higher epoch with the same leader is reported as `elected` again. */
export type LeadershipChange =
  | {
      readonly type: 'elected' | 'resigned';
      readonly topic: string;
      readonly partition: number;
      readonly leaderEpoch: number;
    }
  | { readonly type: 'deleted'; readonly topic: string; readonly partition: number };

export interface FetcherDescription {
  /** `ReplicaFetcherThread-<fetcher id>-<leader id>`. */
  readonly name: string;
  readonly leaderId: number;
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly state: string;
    readonly lag: number;
  }[];
}

export interface ReplicaService {
  /** Returns the local replica, leader or follower; undefined if this broker has none. */
  partition(topic: string, partition: number): ReadablePartition | undefined;
  readonly fetchers: readonly FetcherDescription[];
  /** Maximum number of committed records that a follower on this broker lacks. */
  readonly maxLag: number;
  readonly isDiskFull: boolean;
  /** Monotonic time of the next check for lagging followers. */
  readonly nextLagCheckMs: number;
  /** Sets the only observer of all replicas, or removes it. */
  observe(observer: PartitionObserver | null): void;
  partitions(): Iterable<ReadablePartition>;

  /**
   * Returns the partition if this broker leads it in the given epoch (-1 for any). Otherwise returns Kafka's error
   * code: UNKNOWN_TOPIC_OR_PARTITION, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or NOT_LEADER_OR_FOLLOWER.
   */
  leaderPartition(topic: string, partition: number, currentLeaderEpoch?: number): LeaderPartition;

  /**
   * Appends the batches of a request and waits as `acks` requires (R16). Calls `done` exactly once, possibly
   * synchronously, with one outcome per batch.
   */
  produce(request: ProduceRequest, done: (outcomes: readonly ProduceOutcome[]) => void): void;

  /**
   * Raises the log start offset of a partition that this broker leads; -1 stands for the high watermark. When all live
   * replicas have reached it, `done` gets their lowest log start offset. After an error, it gets the error code and
   * -1.
   */
  deleteRecords(
    topic: string,
    partition: number,
    beforeOffset: number,
    timeoutMs: number,
    done: (errorCode: number, lowWatermark: number) => void,
  ): void;

  /**
   * Notifies the listener of leadership changes, and immediately of the partitions that this broker already leads.
   * `elected` is reported when the partition can serve requests, `resigned` and `deleted` after it has stopped serving
   * them. Returns a function that unsubscribes the listener.
   */
  onLeadershipChange(listener: (change: LeadershipChange) => void): () => void;
}
