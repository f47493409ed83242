/** Input of a `QuorumReplica`, one event per step. See the contract in `quorum-replica.ts`. */
import type { SnapshotId } from '../metadata/snapshot.ts';
import type { LogBatch } from './quorum-log.ts';
import type { ReceivedRequest, ReceivedResponse } from './quorum-messages.ts';

export type QuorumEvent<Batch extends LogBatch = LogBatch> =
  | { readonly type: 'started' }
  | { readonly type: 'tick' }
  | QuorumRequestEvent
  | QuorumResponseEvent<Batch>
  /**
   * A request failed: it was refused, aborted, timed out or never sent. `closed` means that the peer refused or closed
   * the connection, which detects a stopped process earlier than a timeout.
   */
  | { readonly type: 'request-failed'; readonly requestId: number; readonly closed?: boolean }
  /** The process of a node has ended. Requests do not show that if its address has become silent. */
  | { readonly type: 'node-crashed'; readonly nodeId: number }
  | LeaderAppendEvent<Batch>
  /** The synced end of the log moved, or an append, truncation or snapshot installation completed. */
  | { readonly type: 'log-changed' }
  /**
   * A batch was not written, and the log contains nothing of it. A leader resigns. If the log can no longer be used,
   * the caller must stop the node and send no further events.
   */
  | { readonly type: 'append-failed' }
  | { readonly type: 'snapshot-installed'; readonly id: SnapshotId }
  | { readonly type: 'snapshot-invalid'; readonly id: SnapshotId }
  | { readonly type: 'resign' }
  /**
   * The node shuts down. The caller continues with events until the `closed` effect, which follows within a bounded
   * time.
   */
  | { readonly type: 'shutdown' };

/**
 * `token` identifies the request in the effect that responds to it. Every request gets exactly one response,
 * immediately or later.
 */
export type QuorumRequestEvent = {
  readonly type: 'request';
  readonly token: number;
} & ReceivedRequest;

/**
 * `batches` contains the complete batches of a fetch response, in order; it is empty for other responses. The caller
 * has validated their CRC and structure and has dropped an incomplete last batch.
 */
export type QuorumResponseEvent<Batch extends LogBatch = LogBatch> = {
  readonly type: 'response';
  readonly requestId: number;
  readonly batches: readonly Batch[];
} & ReceivedResponse;

/**
 * Batch of the active controller, built from `RecordsToAppend`. It is appended unchanged if this node is the leader in
 * the epoch of the batch and the batch begins at `nextAppendOffset`. Otherwise nothing is written and `append-rejected`
 * is returned.
 */
export interface LeaderAppendEvent<Batch extends LogBatch = LogBatch> {
  readonly type: 'append';
  readonly batch: Batch;
}
