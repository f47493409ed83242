/**
 * @seatlog/replication: replication of partitions from leaders to followers as pure state machines. Events in, effects
 *   out; no clock, disk or network.
 *
 * - `PartitionReplica`: one replica on this broker, as leader or follower.
 * - `ReplicaFetcherManager`: the broker's fetchers and the partitions assigned to them.
 * - `AlterPartitionManager`: sends ISR proposals to the controller.
 * - `AssignmentsManager`: reports offline replicas to the controller.
 * - `FetchSessionCache`: decides which partitions a fetch reads, and which are in its response.
 * - `DelayedProduce`: one Produce request until it completes.
 *
 * The caller executes the effects in order and returns their results as events. It also connects the state machines:
 * `follow`, `unfollow` and `fetch-state-changed` go to the `ReplicaFetcherManager`, `propose-isr` and `withdraw-isr` to the
 * `AlterPartitionManager`, its results to the leader of the partition, and `follower` effects to the partition's
 * follower.
 */
export { type ClusterView, type BrokerStatus, LOST_DIRECTORY, UNKNOWN_BROKER_EPOCH } from './cluster-view.ts';
export {
  CONSUMER,
  type FetchIsolation,
  type FetchParams,
  type FetchPartition,
  type FetchValidation,
  type RepeatedFetch,
} from './fetch-params.ts';
export type { FetcherEffect, FetcherIdentity } from './follower/fetcher-effects.ts';
export { fetcherIdOf, fetcherName } from './follower/fetcher-assignment.ts';
export type { FetchSettings } from './follower/fetch-request.ts';
export type { FollowerEffect } from './follower/follower-effects.ts';
export type { LogWriteResult } from './follower/follower-events.ts';
export { PartitionFollower } from './follower/partition-follower.ts';
export type { ReplicaFetcher } from './follower/replica-fetcher.ts';
export { type FetcherManagerEvent, ReplicaFetcherManager } from './follower/replica-fetcher-manager.ts';
export {
  AlterPartitionManager,
  type AlterPartitionEffect,
  type AlterPartitionEvent,
} from './isr/alter-partition-manager.ts';
export type { IsrProposal, IsrProposalResult } from './isr/isr-proposal.ts';
export { lastCaughtUpTime, type ReplicaState } from './leader/replica-state.ts';
export {
  PartitionReplica,
  type ExternalLeaderEvent,
  type ReplicaEffect,
  type ReplicaEvent,
} from './partition-replica.ts';
export { DelayedProduce, type ProduceOutcome } from './produce/delayed-produce.ts';
export { type ReplicaStatus, type AssignmentEffect, AssignmentsManager } from './assignments-manager.ts';
export type { CachedPartition, FetchedReplica } from './sessions/cached-partition.ts';
export { DelayedFetches, type PartitionWatcher } from './sessions/delayed-fetches.ts';
export type { FetchSession } from './sessions/fetch-session.ts';
export { FetchSessionCache } from './sessions/fetch-session-cache.ts';
export { ReplicaInvariants } from './replica-invariants.ts';
