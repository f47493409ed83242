import type { LogRead, PartitionLog, ReadOptions } from '@seatlog/commit-log';
import type {
  FetchedReplica,
  FetchIsolation,
  FetchParams,
  FetchPartition,
  FetchValidation,
} from '@seatlog/replication';
import type { Truncation } from '@seatlog/view-contracts';
import type { TopicConfig } from '../config/topic-config.ts';

export type { FetchIsolation } from '@seatlog/replication';

export interface PartitionReadOptions extends Pick<ReadOptions, 'regionAsChunk' | 'isForConsumer' | 'loadListener'> {
  readonly maxBytes: number;
  readonly bound: FetchIsolation;
  /** Return the first batch even if it is larger than `maxBytes`. Default true. */
  readonly minOneBatch?: boolean;
}

/** A follower's state, as its leader knows it. */
export interface FollowerDescription {
  readonly brokerId: number;
  /** -1 if it has not fetched since this leader was elected. */
  readonly logEndOffset: number;
  readonly logStartOffset: number;
  /** Milliseconds since 1970; null if it was never caught up. */
  readonly lastCaughtUpTimeMs: number | null;
  readonly brokerEpoch: number;
}

export interface ReplicationDescription {
  readonly role: 'idle' | 'leading' | 'electing' | 'following';
  /** The ISR with a pending expansion applied, but not a pending shrink. Empty unless this replica is the leader. */
  readonly maximalIsr: readonly number[];
  readonly isrState: string | null;
  readonly followers: readonly FollowerDescription[];
  /** Fetch state of a follower, and the number of records that it lacks. */
  readonly fetchState: string | null;
  readonly lag: number | null;
}

export interface ReadablePartition extends FetchedReplica {
  readonly topic: string;
  readonly index: number;
  /** 22 characters of base64. */
  readonly topicId: string;
  readonly log: PartitionLog;
  readonly config: TopicConfig;

  readonly isLeader: boolean;
  /** Node id of the leader; -1 if there is none. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
  readonly isUnderMinIsr: boolean;

  readonly logEndOffset: number;
  readonly lastTruncation: Truncation | null;

  /**
   * Validates a fetch. Returns an error, the offset at which the logs diverge, or the bound up to which the client may
   * read. The first validation of a follower's fetch also updates the leader's state of that follower.
   */
  validateFetch(params: FetchParams, partition: FetchPartition, attempt: 'first' | 'again'): FetchValidation;

  /**
   * Returns whole batches below the bound, starting with the one that contains `offset`, up to `maxBytes`. Returns
   * nothing at the bound. Throws `LogError` with `OFFSET_OUT_OF_RANGE` before the log start or after the log end. Call
   * `release` on the result when its bytes are no longer needed.
   */
  read(offset: number, options: PartitionReadOptions): LogRead;

  describeReplication(): ReplicationDescription;
}
