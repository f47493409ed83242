import type { apis, RequestOf } from '@seatlog/kafka-protocol';

/**
 * Upper bound of a read: followers read to the log end, consumers to the high watermark or the last stable offset
 * (R5).
 */
export type FetchIsolation = 'log-end' | 'high-watermark' | 'last-stable';

/** The part of a fetch request that applies to all its partitions. */
export interface FetchParams {
  /** Broker id of a follower; -1 for a consumer. */
  readonly replicaId: number;
  /** Broker epoch of a follower; -1 for a consumer. */
  readonly brokerEpoch: number;
  readonly isReadCommitted: boolean;
  /** Whether a consumer can read from a follower: Fetch version 11 or later, with a rack id. */
  readonly canReadFromFollower: boolean;
}

/** One partition of a fetch request, as it was received. Unknown values are -1. */
export type FetchPartition = Pick<
  RequestOf<typeof apis.fetch>['topics'][number]['partitions'][number],
  'partition' | 'currentLeaderEpoch' | 'fetchOffset' | 'lastFetchedEpoch' | 'logStartOffset' | 'partitionMaxBytes'
>;

/** A follower's fetch from the log end, which each request of its session repeats without listing the partition. */
export interface RepeatedFetch {
  /** Monotonic time of the last such request. It stops when the partition changes or leaves the session. */
  readonly lastRepeatedMs: number;
}

export type FetchValidation =
  | { readonly type: 'rejected'; readonly errorCode: number }
  /**
   * The sender's log diverges from this replica's. The response contains the epoch and end offset but no records, and
   * the fetch does not count as progress of the follower.
   */
  | { readonly type: 'diverging'; readonly epoch: number; readonly endOffset: number }
  | { readonly type: 'read'; readonly isolation: FetchIsolation };

export const CONSUMER = -1;

export function fetchError(errorCode: number): FetchValidation {
  return { type: 'rejected', errorCode };
}
