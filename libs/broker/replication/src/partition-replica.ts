/**
 * One replica of a partition on this broker, and its roles:
 *
 *     idle, following ──metadata: this broker leads──▶ electing ──the log end is final──▶ leading
 *     idle, leading, electing ──metadata: another broker leads, or none──▶ following
 *     following ──metadata: new leader or epoch──▶ following, restarted
 *     leading ──metadata: this broker still leads──▶ leading; electing, if epochs were skipped or a write is in progress
 *     any ──stopped──▶ idle
 *
 * The log end is final when no write is in progress or the log has failed. A leader with a failed log still serves
 * reads.
 *
 * Events for a role that the replica no longer has are dropped, but delayed requests are always completed. The
 * guarantees and requirements are those of `PartitionLeader` and `PartitionFollower`. Metadata can arrive repeatedly
 * or late; older epochs are ignored.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { type ClusterView, NO_LEADER, type PartitionRegistration } from './cluster-view.ts';
import { CONSUMER, fetchError, type FetchParams, type FetchPartition, type FetchValidation } from './fetch-params.ts';
import { checkFollowerFetch } from './fetch-check.ts';
import type { FollowerEffect } from './follower/follower-effects.ts';
import type { FollowerEvent } from './follower/follower-events.ts';
import { PartitionFollower } from './follower/partition-follower.ts';
import type { LeaderEffect } from './leader/leader-effects.ts';
import type { LeaderConfig, LeaderEvent } from './leader/leader-events.ts';
import { PartitionLeader } from './leader/partition-leader.ts';
import type { ClockReading } from '@seatlog/runtime';
import type { TopicIdPartition } from './topic-id-partition.ts';
import { wakeFetches } from './replica-effects.ts';
import { type ReplicaLog, UNKNOWN_OFFSET } from './replica-log.ts';

export type ExternalLeaderEvent = Exclude<
  LeaderEvent,
  { readonly type: 'elected' | 'resigned' | 'metadata' | 'follower-fetched' }
>;

export type ReplicaEvent =
  /**
   * `config` is set if the same metadata also changes the topic config. A leader must apply both together, because the
   * controller validated the ISR against the new minimum.
   */
  | { readonly type: 'metadata'; readonly metadata: PartitionRegistration; readonly config?: LeaderConfig }
  | { readonly type: 'leader-event'; readonly event: ExternalLeaderEvent }
  | { readonly type: 'follower-event'; readonly event: Exclude<FollowerEvent, { type: 'follow' }> }
  | { readonly type: 'configured'; readonly config: LeaderConfig }
  | { readonly type: 'log-failed' }
  | { readonly type: 'stopped' };

/**
 * `follow` and `unfollow` go to the broker's `ReplicaFetcherManager`. `role` reports a new role, before the effects that
 * start a leader and after those that end one. While the replica is `electing`, every event checks whether the log end
 * is final, so the caller must send `log-end-advanced` after each write, even a failed one.
 */
export type ReplicaEffect =
  | LeaderEffect
  | FollowerEffect
  | { readonly type: 'follow' | 'unfollow'; readonly follower: PartitionFollower }
  | { readonly type: 'role'; readonly role: ReplicaRole };

export type ReplicaRole = 'idle' | 'leading' | 'electing' | 'following';

type ReplicaRoleState =
  | { readonly role: 'idle' }
  | { readonly role: 'leading'; readonly leader: PartitionLeader }
  | { readonly role: 'electing'; readonly follower: PartitionFollower | null }
  | { readonly role: 'following'; readonly follower: PartitionFollower };

export interface PartitionReplicaOptions {
  readonly brokerId: number;
  readonly identity: TopicIdPartition;
  readonly log: ReplicaLog;
  readonly cluster: ClusterView;
  readonly config: LeaderConfig;
  readonly fetchBackoffMs: number;
}

export class PartitionReplica {
  readonly #options: PartitionReplicaOptions;
  #config: LeaderConfig;
  #state: ReplicaRoleState = { role: 'idle' };
  #metadata: PartitionRegistration | null = null;

  constructor(options: PartitionReplicaOptions) {
    this.#options = options;
    this.#config = options.config;
  }

  get role(): ReplicaRole {
    return this.#state.role;
  }

  get leader(): PartitionLeader | null {
    return this.#state.role === 'leading' ? this.#state.leader : null;
  }

  get follower(): PartitionFollower | null {
    return this.#state.role === 'following' || this.#state.role === 'electing' ? this.#state.follower : null;
  }

  get leaderId(): number {
    return this.#metadata?.leader ?? NO_LEADER;
  }

  get leaderEpoch(): number {
    return this.#metadata?.leaderEpoch ?? -1;
  }

  appendError(acks: number): number {
    return this.leader?.appendError(acks) ?? ErrorCode.NOT_LEADER_OR_FOLLOWER;
  }

  /**
   * Validates one partition of a fetch and records the progress of a follower. `attempt` is `again` if the fetch was
   * delayed, so that its progress is already recorded. Execute the effects before the read.
   */
  validateFetch(
    params: FetchParams,
    partition: FetchPartition,
    attempt: 'first' | 'again',
    now: ClockReading,
  ): { readonly validation: FetchValidation; readonly effects: readonly ReplicaEffect[] } {
    const validation = this.#validate(params, partition);
    const effects: ReplicaEffect[] = [];
    if (validation.type === 'read' && params.replicaId !== CONSUMER && attempt === 'first') {
      this.#notifyLeader({ type: 'follower-fetched', params, partition }, now, effects);
    }
    return { validation, effects };
  }

  #validate(params: FetchParams, partition: FetchPartition): FetchValidation {
    const state = this.#state;
    switch (state.role) {
      case 'leading':
        return state.leader.validateFetch(params, partition);
      case 'following':
        return checkFollowerFetch(params, partition, this.#options.log, this.leaderEpoch);
      case 'electing':
      case 'idle':
        return fetchError(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  step(event: ReplicaEvent, now: ClockReading): readonly ReplicaEffect[] {
    const effects: ReplicaEffect[] = [];
    switch (event.type) {
      case 'metadata':
        this.#config = event.config ?? this.#config;
        this.#applyMetadata(event.metadata, now, effects);
        break;
      case 'configured':
        this.#config = event.config;
        this.#notifyLeader(event, now, effects);
        break;
      case 'leader-event':
        if (!this.#mustWaitForMetadata(event.event)) this.#notifyLeader(event.event, now, effects);
        break;
      case 'follower-event':
        this.#notifyFollower(event.event, now, effects);
        break;
      case 'stopped':
        this.#endRole(now, effects);
        if (this.#state.role !== 'idle') this.#transitionTo({ role: 'idle' }, effects);
        break;
      case 'log-failed':
    }
    if (this.#state.role === 'electing') this.#maybeCompleteElection(now, effects);
    this.#notifySessions(event, effects);
    return effects;
  }

  /** R31: neither side of a fetch session looks at a quiet partition again unless it is told to. */
  #notifySessions(event: ReplicaEvent, effects: ReplicaEffect[]): void {
    const { type } = event.type === 'leader-event' ? event.event : event;
    if (type === 'log-start-raised') effects.push(wakeFetches('all'));
    if (type === 'metadata' || type === 'stopped' || type === 'log-failed') {
      effects.push(wakeFetches('log-end'), wakeFetches('high-watermark'));
    }
    // The follower's log may have changed without a response, for example through retention.
    if (this.follower?.state.type === 'fetching') effects.push({ type: 'fetch-state-changed' });
  }

  #applyMetadata(metadata: PartitionRegistration, now: ClockReading, effects: ReplicaEffect[]): void {
    const known = this.#metadata;
    if (known !== null && metadata.partitionEpoch < known.partitionEpoch) {
      this.#notifyLeader({ type: 'configured', config: this.#config }, now, effects);
      return;
    }
    this.#metadata = metadata;
    if (metadata.leader === this.#options.brokerId) this.#makeLeader(metadata, now, effects);
    else if (this.#state.role !== 'following' || isNewLeaderOrEpoch(known, metadata)) {
      this.#makeFollower(metadata, now, effects);
    }
  }

  #makeLeader(metadata: PartitionRegistration, now: ClockReading, effects: ReplicaEffect[]): void {
    const state = this.#state;
    switch (state.role) {
      case 'leading':
        if (this.#mustRestartElection(metadata.leaderEpoch, state.leader.leaderEpoch)) {
          this.#endRole(now, effects);
          this.#transitionTo({ role: 'electing', follower: null }, effects);
          return;
        }
        effects.push(...state.leader.step({ type: 'metadata', metadata, config: this.#config }, now));
        return;
      case 'following':
        this.#endRole(now, effects);
        this.#transitionTo({ role: 'electing', follower: state.follower }, effects);
        return;
      case 'idle':
        this.#transitionTo({ role: 'electing', follower: null }, effects);
        return;
      case 'electing':
    }
  }

  /**
   * The epoch starts at the log end, which must be final. Otherwise a batch that is being written would belong to two
   * epochs.
   */
  #maybeCompleteElection(now: ClockReading, effects: ReplicaEffect[]): void {
    const metadata = this.#metadata;
    if (metadata === null || this.follower?.isWriting === true || !this.#isLogEndFinal) return;
    const leader = new PartitionLeader({ ...this.#options, config: this.#config }, metadata, now);
    this.#transitionTo({ role: 'leading', leader }, effects);
    effects.push(...leader.step({ type: 'elected' }, now));
  }

  /**
   * Whether a leader must restart for a later epoch of its own. If epochs were skipped, another broker may have led in
   * between, and followers may have truncated records that they had acknowledged here. If a write is in progress, its
   * batch has the old epoch and would end up after the start of the new one.
   */
  #mustRestartElection(leaderEpoch: number, currentEpoch: number): boolean {
    return leaderEpoch > currentEpoch + 1 || (leaderEpoch > currentEpoch && !this.#isLogEndFinal);
  }

  /** Whether the log end is final. A failed log never completes its writes. */
  get #isLogEndFinal(): boolean {
    const { failure, nextAppendOffset, logEndOffset } = this.#options.log;
    return failure !== null || nextAppendOffset === logEndOffset;
  }

  #makeFollower({ leader, leaderEpoch }: PartitionRegistration, now: ClockReading, effects: ReplicaEffect[]): void {
    const follower = this.follower ?? new PartitionFollower(this.#options);
    if (this.#state.role === 'leading') this.#endRole(now, effects);
    if (this.#state.role !== 'following') this.#transitionTo({ role: 'following', follower }, effects);
    const followerEffects = follower.step({ type: 'follow', leaderId: leader, leaderEpoch }, now);
    // Move the partition to the correct fetcher first, so that it is not fetched from the former leader.
    effects.push({ type: 'follow', follower }, ...followerEffects);
  }

  #endRole(now: ClockReading, effects: ReplicaEffect[]): void {
    const state = this.#state;
    if (state.role === 'leading') effects.push(...state.leader.step({ type: 'resigned' }, now));
    else if (state.role === 'following') {
      const { follower } = state;
      const noLeader = { type: 'follow', leaderId: NO_LEADER, leaderEpoch: this.leaderEpoch } as const;
      effects.push(...follower.step(noLeader, now), { type: 'unfollow', follower });
    }
  }

  #transitionTo(state: ReplicaRoleState, effects: ReplicaEffect[]): void {
    this.#state = state;
    effects.push({ type: 'role', role: state.role });
  }

  /**
   * Whether the event must wait for metadata. The controller may have accepted the ISR with a `min.insync.replicas`
   * that this broker has not received yet. If the ISR is below that minimum, replicas outside it are still eligible
   * leaders. A leader that used the new ISR with the old minimum could acknowledge records that are lost when such a
   * replica is elected. The proposal therefore stays pending until the metadata delivers the ISR together with its
   * minimum.
   */
  #mustWaitForMetadata(event: ExternalLeaderEvent): boolean {
    return event.type === 'isr-response' && event.result.type === 'accepted';
  }

  #notifyLeader(event: LeaderEvent, now: ClockReading, effects: ReplicaEffect[]): void {
    const { leader } = this;
    if (leader !== null) effects.push(...leader.step(event, now));
    else if (event.type === 'await-replication' || event.type === 'await-deletion') {
      const errorCode = ErrorCode.NOT_LEADER_OR_FOLLOWER;
      effects.push({ type: 'end-wait', token: event.token, errorCode, lowWatermark: UNKNOWN_OFFSET });
    }
  }

  #notifyFollower(event: FollowerEvent, now: ClockReading, effects: ReplicaEffect[]): void {
    const { follower } = this;
    if (follower === null) return;
    effects.push(...follower.step(event, now));
  }
}

function isNewLeaderOrEpoch(known: PartitionRegistration | null, metadata: PartitionRegistration): boolean {
  return known?.leader !== metadata.leader || known.leaderEpoch !== metadata.leaderEpoch;
}
