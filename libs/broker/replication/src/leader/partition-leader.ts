/**
 * Leader of one partition: tracks the followers, the ISR and the high watermark, and completes the requests that wait
 * for them.
 *
 *     elected            the followers are unknown, and the epoch starts at the log end     R21
 *     metadata           newer replicas, ISR and epochs replace a pending proposal          R14, R21
 *     follower-fetched   updates the lag, then the ISR, then the high watermark             R6, R10, R12
 *     lag-check          proposes to remove followers that are behind for too long          R11
 *     isr-response       a proposal is confirmed, reverted, left pending or repeated        R13, R15
 *     log-end-advanced   the leader's own log end moved                                     R7
 *     log-start-raised, brokers-changed, configured    other inputs of the watermarks       R8, R17, R27
 *     await-*, wait-expired                            delayed requests                     R16 to R18
 *     resigned           completes all delayed requests with an error                       R29
 *
 * After every event the leader advances the high watermark as far as possible and completes delayed requests (R19).
 *
 * Guarantees: the same events at the same times on the same log have the same effects.
 *
 * Requirements for the caller: `elected` is the first event. Send it when no write from the time as follower is in
 * progress, so that the log end is final. `resigned` is the last event. Execute effects before the next event.
 * Monotonic time must not decrease. Append batches with `leaderEpoch`, and check `appendError` before.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { ClusterView, PartitionRegistration } from '../cluster-view.ts';
import { offlineReplicas, UNKNOWN_BROKER_EPOCH } from '../cluster-view.ts';
import type { FetchParams, FetchPartition, FetchValidation, RepeatedFetch } from '../fetch-params.ts';
import { InSyncReplicas, type IsrState } from '../isr/in-sync-replicas.ts';
import type { IsrProposal, IsrProposalResult } from '../isr/isr-proposal.ts';
import { logLine, wakeFetches } from '../replica-effects.ts';
import type { ClockReading } from '@seatlog/runtime';
import type { TopicIdPartition } from '../topic-id-partition.ts';
import { type ReplicaLog, UNKNOWN_OFFSET } from '../replica-log.ts';
import { checkLeaderFetch } from '../fetch-check.ts';
import { RemoteReplicas, type ReplicaState } from './replica-state.ts';
import { computeLeaderHighWatermark } from './high-watermark.ts';
import {
  highWatermarkLimits,
  outOfSyncReplicas,
  type LeaderPosition,
  computeLowWatermark,
  isIsrEligible,
} from './isr-membership.ts';
import { isrMetricEffects, type LeaderEffect } from './leader-effects.ts';
import type { LeaderConfig, LeaderEvent } from './leader-events.ts';
import { isrUpdateMessage, isrUpdateFailedMessage, isrShrinkMessage } from './leader-log-messages.ts';
import { DelayedOperationPurgatory } from './delayed-operation-purgatory.ts';

export interface PartitionLeaderOptions {
  readonly brokerId: number;
  readonly identity: TopicIdPartition;
  readonly log: ReplicaLog;
  readonly cluster: ClusterView;
  readonly config: LeaderConfig;
}

export class PartitionLeader {
  readonly #brokerId: number;
  readonly #log: ReplicaLog;
  readonly #cluster: ClusterView;
  readonly #isr: InSyncReplicas;
  readonly #remoteReplicas: RemoteReplicas;
  readonly #delayedProduces = new DelayedOperationPurgatory();
  readonly #delayedDeletes = new DelayedOperationPurgatory();
  #config: LeaderConfig;
  #replicas: readonly number[];
  #offlineReplicas: readonly number[];
  #leaderEpoch: number;
  #epochStartOffset: number;
  #highWatermark: number;
  #hasResigned = false;

  constructor(options: PartitionLeaderOptions, metadata: PartitionRegistration, now: ClockReading) {
    const { brokerId, identity, log, cluster, config } = options;
    this.#brokerId = brokerId;
    this.#log = log;
    this.#cluster = cluster;
    this.#config = config;
    this.#isr = new InSyncReplicas(identity.topicId, identity.partition, metadata);
    this.#replicas = metadata.replicas;
    this.#offlineReplicas = offlineReplicas(metadata);
    this.#remoteReplicas = new RemoteReplicas(brokerId);
    this.#remoteReplicas.assign(metadata, now.monotonicMs);
    this.#leaderEpoch = metadata.leaderEpoch;
    this.#epochStartOffset = log.logEndOffset;
    this.#highWatermark = log.highWatermark;
  }

  /** Epoch of all appended batches (R22). */
  get leaderEpoch(): number {
    return this.#leaderEpoch;
  }

  get partitionEpoch(): number {
    return this.#isr.partitionEpoch;
  }

  get highWatermark(): number {
    return this.#highWatermark;
  }

  get isr(): readonly number[] {
    return this.#isr.committed;
  }

  get maximalIsr(): readonly number[] {
    return this.#isr.maximalIsr;
  }

  get isrState(): IsrState {
    return this.#isr.state;
  }

  get followers(): Iterable<ReplicaState> {
    return this.#remoteReplicas;
  }

  get isUnderMinIsr(): boolean {
    return this.#isr.committed.length < this.#effectiveMinIsr;
  }

  get delayedOperationCount(): number {
    return this.#delayedProduces.count + this.#delayedDeletes.count;
  }

  /** R17: returns why a batch with these acks cannot be appended; 0 if it can. */
  appendError(acks: number): number {
    if (this.#hasResigned) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return acks === -1 && this.isUnderMinIsr ? ErrorCode.NOT_ENOUGH_REPLICAS : ErrorCode.NONE;
  }

  /**
   * Returns the error code with which a request for this offset would complete immediately, 0 for success; null if it
   * would have to wait. This avoids `await-replication` for records that are already replicated.
   */
  replicationOutcome(requiredOffset: number): number | null {
    if (this.#hasResigned) return ErrorCode.NOT_LEADER_OR_FOLLOWER;
    return requiredOffset <= this.#highWatermark ? this.#replicationError() : null;
  }

  /** Validates a fetch. If the result for a follower is `read`, the caller must send `follower-fetched`. */
  validateFetch(params: FetchParams, partition: FetchPartition): FetchValidation {
    return checkLeaderFetch(params, partition, {
      log: this.#log,
      leaderEpoch: this.#leaderEpoch,
      cluster: this.#cluster,
      follower: (brokerId) => this.#remoteReplicas.get(brokerId),
    });
  }

  /**
   * R32: returns whether repeating a follower's fetch could only advance the time at which it was last caught up. If
   * so, this leader reads that time from `repeated`, and needs no `follower-fetched` until it wakes the fetches.
   */
  acceptRepeatedFetch(
    { replicaId, brokerEpoch }: FetchParams,
    partition: FetchPartition,
    repeated: RepeatedFetch,
  ): boolean {
    const follower = this.#remoteReplicas.get(replicaId);
    if (follower?.logEndOffset !== partition.fetchOffset || follower.brokerEpoch !== brokerEpoch) return false;
    const { logEndOffset } = this.#log;
    if (follower.logEndOffset < logEndOffset || this.#highWatermark < logEndOffset) return false;
    if (!this.#isr.committed.includes(replicaId)) return false;
    this.#remoteReplicas.setRepeatedFetch(follower, repeated);
    return true;
  }

  step(event: LeaderEvent, now: ClockReading): readonly LeaderEffect[] {
    const effects: LeaderEffect[] = [];
    if (this.#hasResigned) {
      this.#rejectAfterResignation(event, effects);
      return effects;
    }
    this.#handle(event, now, effects);
    if (this.#hasResigned) return effects;
    if (this.#highWatermark < this.#log.logEndOffset) this.#maybeIncrementLeaderHW(now, effects);
    this.#completeDelayedOperations(effects);
    return effects;
  }

  #handle(event: LeaderEvent, now: ClockReading, effects: LeaderEffect[]): void {
    switch (event.type) {
      case 'elected':
        this.#beginEpoch(effects);
        this.#confirmRecovery(effects);
        return;
      case 'metadata':
        this.#config = event.config ?? this.#config;
        this.#applyMetadata(event.metadata, now, effects);
        this.#confirmRecovery(effects);
        return;
      case 'configured':
        this.#config = event.config;
        return;
      case 'log-end-advanced':
        effects.push(wakeFetches('log-end'));
        return;
      case 'follower-fetched':
        this.#updateFollowerFetchState(event.params, event.partition, now, effects);
        return;
      case 'lag-check':
        this.#maybeShrinkIsr(now, effects);
        this.#confirmRecovery(effects);
        return;
      case 'isr-response':
        this.#completeProposal(event.proposal, event.result, effects);
        return;
      case 'await-replication':
        this.#delayedProduces.add(event);
        return;
      case 'await-deletion':
        this.#delayedDeletes.add(event);
        return;
      case 'wait-expired':
        this.#expire(event.token, effects);
        return;
      case 'resigned':
        this.#resign(effects);
        return;
      case 'brokers-changed':
        this.#confirmRecovery(effects);
        return;
      case 'log-start-raised':
        return;
    }
  }

  #beginEpoch(effects: LeaderEffect[]): void {
    effects.push(
      { type: 'assign-leader-epoch', epoch: this.#leaderEpoch, startOffset: this.#epochStartOffset },
      wakeFetches('all'),
    );
  }

  /** Also repeats a proposal that the controller rejected while this broker was fenced. */
  #confirmRecovery(effects: LeaderEffect[]): void {
    this.#propose(this.#isr.confirmRecovery(this.#leaderEpoch, this.#epochOf), effects);
  }

  #applyMetadata(metadata: PartitionRegistration, now: ClockReading, effects: LeaderEffect[]): void {
    // Metadata with the same epoch contains nothing newer than the last response. A later proposal stays pending.
    if (metadata.partitionEpoch <= this.#isr.partitionEpoch) return;
    const isNewLeaderEpoch = metadata.leaderEpoch > this.#leaderEpoch;
    this.#replicas = metadata.replicas;
    this.#offlineReplicas = offlineReplicas(metadata);
    this.#remoteReplicas.assign(metadata, now.monotonicMs);
    this.#replaceIsr(metadata, effects);
    if (!isNewLeaderEpoch) return;
    const endOffset = this.#log.logEndOffset;
    this.#leaderEpoch = metadata.leaderEpoch;
    this.#epochStartOffset = endOffset;
    this.#remoteReplicas.resetReplicaState(metadata.isr, endOffset, now.monotonicMs);
    this.#beginEpoch(effects);
  }

  #replaceIsr(metadata: PartitionRegistration, effects: LeaderEffect[]): void {
    const { isr } = metadata;
    const before = this.#isr.applyMetadata(metadata);
    if (before.type !== 'committed') {
      effects.push({ type: 'withdraw-isr', proposal: before.proposal });
      // The metadata can contain the proposed ISR before the response arrives.
      const proposed = before.proposal.isr.map((member) => member.brokerId);
      if (isSameSet(proposed, isr)) effects.push(...isrMetricEffects(before.type));
    }
    const known = before.type === 'committed' ? before : before.lastCommitted;
    if (!isSameSet(known.isr, isr)) this.#logIsrUpdate(effects);
  }

  #updateFollowerFetchState(
    params: FetchParams,
    partition: FetchPartition,
    now: ClockReading,
    effects: LeaderEffect[],
  ): void {
    const { replicaId } = params;
    const endOffset = this.#log.logEndOffset;
    const follower = this.#remoteReplicas.updateFetchState(params, partition, endOffset, now.monotonicMs);
    if (follower === undefined) return;
    if (!this.#isr.committed.includes(replicaId) && isIsrEligible(follower, this.#position(now))) {
      this.#propose(this.#isr.prepareIsrExpand(replicaId, this.#leaderEpoch, this.#epochOf), effects);
    }
  }

  #maybeShrinkIsr(now: ClockReading, effects: LeaderEffect[]): void {
    const from = this.#isr.committed;
    const position = this.#position(now);
    const outOfSync = outOfSyncReplicas(this.#remoteReplicas, from, position);
    if (outOfSync.length === 0) return;
    const leaving = outOfSync.map((follower) => follower.brokerId);
    const proposal = this.#isr.prepareIsrShrink(leaving, this.#leaderEpoch, this.#epochOf);
    if (proposal === null) return;
    effects.push(logLine('info', isrShrinkMessage(from, outOfSync, position, now)));
    this.#propose(proposal, effects);
  }

  #position({ monotonicMs }: ClockReading): LeaderPosition {
    return {
      cluster: this.#cluster,
      offlineReplicas: this.#offlineReplicas,
      highWatermark: this.#highWatermark,
      logEndOffset: this.#log.logEndOffset,
      epochStartOffset: this.#epochStartOffset,
      nowMs: monotonicMs,
      lagTimeMaxMs: this.#config.replicaLagTimeMaxMs,
    };
  }

  readonly #epochOf = (brokerId: number): number =>
    brokerId === this.#brokerId
      ? this.#cluster.brokerEpoch
      : (this.#remoteReplicas.get(brokerId)?.brokerEpoch ?? UNKNOWN_BROKER_EPOCH);

  #propose(proposal: IsrProposal | null, effects: LeaderEffect[]): void {
    if (proposal !== null) effects.push({ type: 'propose-isr', proposal });
  }

  #completeProposal(proposal: IsrProposal, result: IsrProposalResult, effects: LeaderEffect[]): void {
    const outcome = this.#isr.completeProposal(proposal, result);
    switch (outcome.type) {
      case 'ignored':
        return;
      case 'committed':
        this.#logIsrUpdate(effects);
        effects.push(...isrMetricEffects(outcome.previousType));
        return;
      case 'retried':
        this.#propose(outcome.proposal, effects);
        return;
      case 'reverted':
      case 'pending':
        effects.push(logLine('info', isrUpdateFailedMessage(outcome.errorCode, outcome.type)), {
          type: 'count',
          metric: 'FailedIsrUpdatesPerSec',
        });
        return;
    }
  }

  #logIsrUpdate(effects: LeaderEffect[]): void {
    effects.push(logLine('info', isrUpdateMessage(this.#isr.committed, this.#isr.partitionEpoch, this.isUnderMinIsr)));
  }

  get #effectiveMinIsr(): number {
    return Math.min(this.#config.minInsyncReplicas, this.#replicas.length);
  }

  #maybeIncrementLeaderHW(now: ClockReading, effects: LeaderEffect[]): void {
    const newHighWatermark = computeLeaderHighWatermark({
      highWatermark: this.#highWatermark,
      logEndOffset: this.#log.logEndOffset,
      followerEndOffsets: highWatermarkLimits(this.#remoteReplicas, this.#isr.maximalIsr, this.#position(now)),
      isUnderMinIsr: this.isUnderMinIsr,
    });
    if (newHighWatermark !== this.#highWatermark) {
      this.#highWatermark = newHighWatermark;
      effects.push({ type: 'update-high-watermark', highWatermark: newHighWatermark }, wakeFetches('high-watermark'));
    }
  }

  /** R17: result of a produce request whose offset is below the high watermark. */
  #replicationError(): number {
    const isEnough = this.#isr.maximalIsr.length >= this.#effectiveMinIsr;
    return isEnough ? ErrorCode.NONE : ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
  }

  #completeDelayedOperations(effects: LeaderEffect[]): void {
    if (this.#delayedProduces.count > 0) {
      for (const { token } of this.#delayedProduces.removeReached(this.#highWatermark)) {
        effects.push(endWait(token, this.#replicationError()));
      }
    }
    if (this.#delayedDeletes.count === 0) return;
    const lowWatermark = computeLowWatermark(this.#log.logStartOffset, this.#remoteReplicas, this.#cluster);
    for (const { token } of this.#delayedDeletes.removeReached(lowWatermark)) {
      effects.push(endWait(token, ErrorCode.NONE, lowWatermark));
    }
  }

  #expire(token: number, effects: LeaderEffect[]): void {
    const operation = this.#delayedProduces.remove(token) ?? this.#delayedDeletes.remove(token);
    if (operation !== undefined) effects.push(endWait(token, ErrorCode.REQUEST_TIMED_OUT));
  }

  #resign(effects: LeaderEffect[]): void {
    this.#hasResigned = true;
    for (const { token } of [...this.#delayedProduces.removeAll(), ...this.#delayedDeletes.removeAll()]) {
      effects.push(endWait(token, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }
    const proposal = this.#isr.pendingProposal;
    if (proposal !== null) effects.push({ type: 'withdraw-isr', proposal });
    effects.push(wakeFetches('all'));
  }

  #rejectAfterResignation(event: LeaderEvent, effects: LeaderEffect[]): void {
    if (event.type === 'await-replication' || event.type === 'await-deletion') {
      effects.push(endWait(event.token, ErrorCode.NOT_LEADER_OR_FOLLOWER));
    }
  }
}

function endWait(token: number, errorCode: number, lowWatermark: number = UNKNOWN_OFFSET): LeaderEffect {
  return { type: 'end-wait', token, errorCode, lowWatermark };
}

function isSameSet(left: readonly number[], right: readonly number[]): boolean {
  return left.length === right.length && left.every((id) => right.includes(id));
}
