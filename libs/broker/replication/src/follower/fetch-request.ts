/** The Fetch request of a follower, and its settings (R1, R2). */
import type { apis, RequestInput } from '@seatlog/kafka-protocol';

/** Version 15 or later. */
export type ReplicaFetchRequest = RequestInput<typeof apis.fetch>;

export interface FetchSettings {
  /** `replica.fetch.wait.max.ms`. */
  readonly waitMaxMs: number;
  /** `replica.fetch.min.bytes`. */
  readonly minBytes: number;
  /** `replica.fetch.max.bytes`, per partition. */
  readonly maxBytes: number;
  /** `replica.fetch.response.max.bytes`, for the whole response. */
  readonly responseMaxBytes: number;
}

export const DEFAULT_FETCH_SETTINGS: FetchSettings = {
  waitMaxMs: 500,
  minBytes: 1,
  maxBytes: 1024 * 1024,
  responseMaxBytes: 10 * 1024 * 1024,
};
