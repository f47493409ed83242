/**
 * One local replica. `PartitionReplica` makes the decisions; this class executes them on the log, the fetchers, the
 * ISR proposals and the delayed operations.
 *
 * An event is processed only after all effects of the previous one have been executed (`EffectQueue`). Only effects
 * advance the high watermark. An effect that would break an invariant stops the replica instead (R34).
 */
import {
  type AppendCallback,
  type AppendOptions,
  type AppendResult,
  LogError,
  type LogRead,
  type PartitionLog,
} from '@seatlog/commit-log';
import { ErrorCode } from '@seatlog/kafka-protocol';
import { hasOtherInSyncReplicas, isReplicaOffline, type PartitionImage } from '@seatlog/metadata-quorum';
import {
  CONSUMER,
  DelayedFetches,
  type FetchParams,
  type FetchPartition,
  type FetchValidation,
  type FollowerEffect,
  type ExternalLeaderEvent,
  PartitionReplica,
  type ReplicaEffect,
  type ReplicaEvent,
  ReplicaInvariants,
  type RepeatedFetch,
} from '@seatlog/replication';
import type { Truncation } from '@seatlog/view-contracts';
import { logConfigOf } from '../config/log-config.ts';
import type { TopicConfig } from '../config/topic-config.ts';
import { ClientBatchRules } from './append-validation.ts';
import { appendFetchedRecords, truncateLog, maybeIncrementLogStartOffset } from './follower-writes.ts';
import type {
  ReadablePartition,
  PartitionReadOptions,
  FetchIsolation,
  ReplicationDescription,
} from './readable-partition.ts';
import type { PartitionContext } from './partition-context.ts';
import { describeReplica } from './replica-description.ts';
import type { AssignedReplica } from './assignments-sender.ts';
import { DelayedOperations, type CompletionCallback } from './delayed-operations.ts';

const NOT_LEADER = -1;
/** Only the first validation of a follower's fetch updates the state of a replica, so no other needs the time. */
const NO_CLOCK_READING = { wallClockMs: 0, monotonicMs: 0 };

export class Partition implements ReadablePartition, AssignedReplica {
  readonly topic: string;
  readonly index: number;
  readonly topicId: string;
  readonly log: PartitionLog;
  readonly delayedFetches = new DelayedFetches();
  lastTruncation: Truncation | null = null;
  /**
   * Set if the log has lost records while this broker was running: the offset at which it ended. The replica stays
   * offline until it has them again, because the controller and the leader may still count on them.
   */
  formerEndOffset = 0;
  readonly #context: PartitionContext;
  readonly #replica: PartitionReplica;
  readonly #invariants: ReplicaInvariants;
  readonly #delayedOperations = new DelayedOperations();
  #config: TopicConfig;
  #clientBatchRules: ClientBatchRules;
  #metadata: PartitionImage | null = null;
  /** True from a rejected append until the next successful one. */
  #hasFailed = false;
  #hasBrokenInvariant = false;
  /** Leader epoch of the last leadership notification; -1 while this replica is not the leader. */
  #lastNotifiedEpoch = NOT_LEADER;

  constructor(topicId: string, log: PartitionLog, config: TopicConfig, context: PartitionContext) {
    const { nodeId, cluster, fetchBackoffMs } = context;
    this.topic = log.topic;
    this.index = log.partition;
    this.topicId = topicId;
    this.log = log;
    this.#config = config;
    this.#clientBatchRules = new ClientBatchRules(config);
    this.#context = context;
    this.#invariants = new ReplicaInvariants(log);
    this.#replica = new PartitionReplica({
      brokerId: nodeId,
      identity: { topic: this.topic, topicId, partition: this.index },
      log,
      cluster,
      config: this.#leaderConfig(),
      fetchBackoffMs,
    });
  }

  get config(): TopicConfig {
    return this.#config;
  }

  get clientBatchRules(): ClientBatchRules {
    if (this.#clientBatchRules.config !== this.#config) this.#clientBatchRules = new ClientBatchRules(this.#config);
    return this.#clientBatchRules;
  }

  get isLeader(): boolean {
    return this.#replica.leader !== null;
  }

  get leaderId(): number {
    return this.#replica.leaderId;
  }

  get leaderEpoch(): number {
    return this.#replica.leaderEpoch;
  }

  get partitionEpoch(): number {
    return this.#replica.leader?.partitionEpoch ?? this.#metadata?.partitionEpoch ?? -1;
  }

  get replicas(): readonly number[] {
    return this.#metadata?.replicas ?? [];
  }

  /** The last ISR that the controller confirmed, as far as this broker knows. */
  get isr(): readonly number[] {
    return this.#replica.leader?.isr ?? this.#metadata?.isr ?? [];
  }

  get isUnderMinIsr(): boolean {
    return this.#replica.leader?.isUnderMinIsr ?? false;
  }

  get logStartOffset(): number {
    return this.log.logStartOffset;
  }

  get logEndOffset(): number {
    return this.log.logEndOffset;
  }

  get highWatermark(): number {
    return this.log.highWatermark;
  }

  get lastStableOffset(): number {
    return this.log.lastStableOffset;
  }

  validateFetch(params: FetchParams, partition: FetchPartition, attempt: 'first' | 'again'): FetchValidation {
    const now = params.replicaId === CONSUMER || attempt === 'again' ? NO_CLOCK_READING : this.#now();
    const { validation, effects } = this.#replica.validateFetch(params, partition, attempt, now);
    if (effects.length > 0) this.#context.effectQueue.run(() => this.#executeAll(effects));
    return validation;
  }

  acceptRepeatedFetch(params: FetchParams, partition: FetchPartition, repeated: RepeatedFetch): boolean {
    return this.#replica.leader?.acceptRepeatedFetch(params, partition, repeated) ?? false;
  }

  read(offset: number, options: PartitionReadOptions): LogRead {
    return this.log.read(offset, {
      maxBytes: options.maxBytes,
      upperBound: this.boundOf(options.bound),
      regionAsChunk: options.regionAsChunk,
      loadListener: options.loadListener,
      isForConsumer: options.isForConsumer,
      minOneBatch: options.minOneBatch ?? true,
    });
  }

  boundOf(bound: FetchIsolation): number {
    if (bound === 'log-end') return this.log.logEndOffset;
    return bound === 'high-watermark' ? this.log.highWatermark : this.log.lastStableOffset;
  }

  describeReplication(): ReplicationDescription {
    return describeReplica(this.#replica, this.#now());
  }

  /** Returns the error code for a client's append, or 0 if it is allowed. */
  appendError(acks: number): number {
    return this.#replica.appendError(acks);
  }

  /** Appends as the leader, in the current epoch. Check `appendError` first. */
  append(batch: Uint8Array, options: AppendOptions, done: AppendCallback): AppendResult {
    return this.log.append(batch, this.leaderEpoch, done, options);
  }

  /**
   * Returns what `awaitReplication` would report now: 0 if the offset is replicated, or an error code. Returns null if
   * it would have to wait.
   */
  replicationOutcome(requiredOffset: number): number | null {
    const { leader } = this.#replica;
    return leader === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : leader.replicationOutcome(requiredOffset);
  }

  /**
   * Calls `end` exactly once, when the high watermark has reached the offset, or when it no longer can on this broker.
   * Returns a token for `expireWait`.
   */
  awaitReplication(requiredOffset: number, onComplete: CompletionCallback): number {
    const token = this.#delayedOperations.add(onComplete);
    this.notifyLeader({ type: 'await-replication', token, requiredOffset });
    return token;
  }

  /** Like `awaitReplication`, but waits for the log start offsets of all live replicas. */
  awaitDeletion(requiredOffset: number, onComplete: CompletionCallback): number {
    const token = this.#delayedOperations.add(onComplete);
    this.notifyLeader({ type: 'await-deletion', token, requiredOffset });
    return token;
  }

  isWaiting(token: number): boolean {
    return this.#delayedOperations.has(token);
  }

  expireWait(token: number): void {
    this.notifyLeader({ type: 'wait-expired', token });
  }

  /** Applies the partition's metadata, and the topic's config from the same image. */
  applyMetadata(image: PartitionImage, config: TopicConfig = this.#config): void {
    if (image.partitionEpoch >= (this.#metadata?.partitionEpoch ?? -1)) this.#metadata = image;
    this.#config = config;
    this.#invariants.onMetadata(image);
    this.#step({ type: 'metadata', metadata: image, config: this.#leaderConfig() });
    if (this.isOffline) this.log.markSuspect();
    if (this.isFailing || this.isOffline) this.#context.assignmentsSender.onReplicaChanged(this);
  }

  updateConfig(config: TopicConfig): void {
    this.#config = config;
    this.log.updateConfig(logConfigOf(config));
    this.#step({ type: 'configured', config: this.#leaderConfig() });
  }

  notifyLeader(event: ExternalLeaderEvent): void {
    this.#step({ type: 'leader-event', event });
  }

  /** Called by the log after a successful append. */
  logEndAdvanced(): void {
    if (this.#hasFailed) {
      this.#hasFailed = false;
      this.#context.assignmentsSender.onReplicaChanged(this);
    }
    this.notifyLeader({ type: 'log-end-advanced' });
  }

  get isFailing(): boolean {
    return this.#hasFailed || this.isFenced || (this.isOffline && this.#lacksFormerRecords);
  }

  /** The former end may have been beyond that of the new leader, so catching up is enough. */
  get #lacksFormerRecords(): boolean {
    return this.logEndOffset < this.formerEndOffset && this.#replica.follower?.hasCaughtUp !== true;
  }

  get isFenced(): boolean {
    return this.log.failure !== null;
  }

  get isInSync(): boolean {
    return this.#metadata !== null && hasOtherInSyncReplicas(this.#metadata, this.#context.nodeId);
  }

  get isOffline(): boolean {
    return this.#metadata !== null && isReplicaOffline(this.#metadata, this.#context.nodeId);
  }

  get isRepairable(): boolean {
    return this.log.failure?.code === 'LOG_CORRUPT' && this.leaderId >= 0 && this.leaderId !== this.#context.nodeId;
  }

  /** Called when the log rejects appends, temporarily or permanently. */
  logFailed(): void {
    this.#hasFailed = true;
    this.#context.assignmentsSender.onReplicaChanged(this);
    this.#step({ type: 'log-failed' });
  }

  checkFreeSpace(done: () => void): void {
    this.log.checkFreeSpace((error) => {
      if (error === null) this.#hasFailed = false;
      done();
    });
  }

  /**
   * Called when an append has failed. A new leader waits until no append is pending, so it must check the log end
   * again.
   */
  writeFailed(): void {
    this.notifyLeader({ type: 'log-end-advanced' });
  }

  logStartRaised(): void {
    this.notifyLeader({ type: 'log-start-raised' });
  }

  /** Stops the replica because it was deleted or the broker is shutting down. Completes all waiting requests. */
  stop(): void {
    this.#step({ type: 'stopped' });
  }

  /** Called by the fetchers with the effects of a fetch response. */
  executeFollowerEffect(effect: FollowerEffect): void {
    this.#execute(effect);
    this.#context.observer?.onEffects(this);
  }

  #step(event: ReplicaEvent): void {
    this.#context.effectQueue.run(() => this.#executeAll(this.#replica.step(event, this.#now())));
  }

  #executeAll(effects: readonly ReplicaEffect[]): void {
    for (const effect of effects) this.#execute(effect);
    this.#notifyLeadershipChange();
    this.#context.observer?.onEffects(this);
  }

  #execute(effect: ReplicaEffect): void {
    const { effectQueue, fetchers, alterPartitionSender, metrics } = this.#context;
    switch (effect.type) {
      case 'assign-leader-epoch':
        this.log.assignLeaderEpoch(effect.epoch, effect.startOffset);
        return;
      case 'update-high-watermark':
        this.#checkInvariants(effect);
        if (!this.#hasBrokenInvariant) this.log.updateHighWatermark(effect.highWatermark);
        return;
      case 'raise-log-start':
        if (!this.#hasBrokenInvariant) maybeIncrementLogStartOffset(this.log, effect.logStartOffset, this.#context.log);
        return;
      case 'append':
        appendFetchedRecords(this.log, effect.records, (outcome) =>
          effectQueue.defer(() => this.#step({ type: 'follower-event', event: { type: 'appended', outcome } })),
        );
        return;
      case 'truncate':
      case 'reset-log':
        // A fenced log refuses the truncation.
        this.#checkInvariants(effect);
        this.#truncate(effect);
        return;
      case 'list-offsets':
        this.#fetchLeaderOffsets(effect.leaderId, effect.listOffsetsId);
        return;
      case 'propose-isr':
        alterPartitionSender.step({ type: 'submit', proposal: effect.proposal });
        return;
      case 'withdraw-isr':
        alterPartitionSender.step({ type: 'withdraw', proposal: effect.proposal });
        return;
      case 'follow':
      case 'unfollow':
        fetchers.updateFollower(effect.type, effect.follower, this);
        return;
      case 'fetch-state-changed': {
        const { follower } = this.#replica;
        if (follower !== null) fetchers.updateFollower(effect.type, follower, this);
        return;
      }
      case 'end-wait':
        this.#endWait(effect);
        return;
      case 'wake-fetches':
        if (this.delayedFetches.count > 0) effectQueue.defer(() => this.delayedFetches.wake(effect.scope));
        return;
      case 'count':
        if (effect.metric === 'IsrShrinksPerSec') metrics.isrShrinks += 1;
        else if (effect.metric === 'IsrExpandsPerSec') metrics.isrExpands += 1;
        else metrics.failedIsrUpdates += 1;
        return;
      case 'log':
        this.#context.log[effect.level](effect.message, { topic: this.topic, partition: this.index });
        return;
      case 'role':
    }
  }

  #endWait({ token, errorCode, lowWatermark }: ReplicaEffect & { readonly type: 'end-wait' }): void {
    const onComplete = this.#delayedOperations.remove(token);
    const outcome = this.#hasBrokenInvariant ? ErrorCode.KAFKA_STORAGE_ERROR : errorCode;
    if (onComplete !== undefined) this.#context.effectQueue.defer(() => onComplete(outcome, lowWatermark));
  }

  #checkInvariants(effect: ReplicaEffect): void {
    const problem = this.#invariants.check(effect, this.isLeader);
    if (problem === null || this.#hasBrokenInvariant) return;
    this.#hasBrokenInvariant = true;
    const error = new LogError('LOG_INVARIANT_BROKEN', problem);
    const fields = { topic: this.topic, partition: this.index, leaderEpoch: this.leaderEpoch, hint: error.hint, error };
    this.#context.log.error('Stopped the replica, because it would break an invariant', fields);
    this.log.fence(error);
  }

  #truncate(effect: Parameters<typeof truncateLog>[1]): void {
    const { logEndOffset: from, latestLeaderEpoch: epoch } = this.log;
    truncateLog(this.log, effect, (outcome) => {
      const { clock, effectQueue } = this.#context;
      if (this.logEndOffset < from) this.lastTruncation = { at: clock.now(), from, to: this.logEndOffset, epoch };
      effectQueue.defer(() => this.#step({ type: 'follower-event', event: { type: 'truncated', outcome } }));
    });
  }

  #fetchLeaderOffsets(leaderId: number, askId: number): void {
    const { fetchers, effectQueue } = this.#context;
    const { follower } = this.#replica;
    if (follower === null) return;
    fetchers.fetchLeaderOffsets(follower, leaderId, (offsets) =>
      effectQueue.defer(() =>
        this.#step({
          type: 'follower-event',
          event:
            offsets === null
              ? { type: 'leader-offsets-failed', listOffsetsId: askId }
              : { type: 'leader-offsets', listOffsetsId: askId, ...offsets },
        }),
      ),
    );
  }

  /** Runs after the effects, when the replica has its new role. */
  #notifyLeadershipChange(): void {
    const epoch = this.#replica.leader?.leaderEpoch ?? NOT_LEADER;
    if (epoch === this.#lastNotifiedEpoch) return;
    this.#lastNotifiedEpoch = epoch;
    const { effectQueue, leadershipChanged } = this.#context;
    const change = {
      type: epoch === NOT_LEADER ? ('resigned' as const) : ('elected' as const),
      topic: this.topic,
      partition: this.index,
      leaderEpoch: this.leaderEpoch,
    };
    effectQueue.defer(() => leadershipChanged(change));
  }

  #leaderConfig() {
    const { replicaLagTimeMaxMs } = this.#context;
    return { minInsyncReplicas: this.#config['min.insync.replicas'], replicaLagTimeMaxMs };
  }

  #now() {
    const { clock } = this.#context;
    return { wallClockMs: clock.now(), monotonicMs: clock.monotonic() };
  }
}
