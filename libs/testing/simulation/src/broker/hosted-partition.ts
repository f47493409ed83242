import { ErrorCode } from '@seatlog/kafka-protocol';
import { hasOtherInSyncReplicas, isReplicaOffline } from '@seatlog/metadata-quorum';
import {
  DelayedFetches,
  type FetchedReplica,
  type FetchParams,
  type FetchPartition,
  type FollowerEvent,
  type ExternalLeaderEvent,
  PartitionReplica,
  type ProducedPartition,
  type RepeatedFetch,
  type ReplicaEffect,
  type ReplicaEvent,
  ReplicaInvariants,
  type ReplicaStatus,
} from '@seatlog/replication';
import type { BrokerLog } from '../disk/broker-log.ts';
import { throwViolation } from '../invariants/violation.ts';
import { TOPIC } from '../simulation-settings.ts';
import type { BrokerRun } from './broker-run.ts';

type FollowerNotification = Exclude<FollowerEvent, { type: 'follow' }>;

export class HostedPartition implements ReplicaStatus, ProducedPartition, FetchedReplica {
  readonly index: number;
  readonly topicId: string;
  readonly run: BrokerRun;
  readonly log: BrokerLog;
  readonly replica: PartitionReplica;
  readonly delayedFetches = new DelayedFetches();
  readonly #invariants: ReplicaInvariants;
  readonly #delayedProduces = new Map<number, (errorCode: number) => void>();
  #nextToken = 1;
  #hasFailed = false;

  constructor(index: number, topicId: string, minInsyncReplicas: number, run: BrokerRun) {
    this.index = index;
    this.topicId = topicId;
    this.run = run;
    this.log = run.owner.disk.getOrCreateLog(index);
    this.log.onFailure = () => this.#onLogFailure();
    this.#invariants = new ReplicaInvariants(this.log);
    const { settings } = run.context;
    this.replica = new PartitionReplica({
      brokerId: run.owner.id,
      identity: { topic: TOPIC, topicId, partition: index },
      log: this.log,
      cluster: run,
      config: { minInsyncReplicas, replicaLagTimeMaxMs: settings.replicaLagTimeMaxMs },
      fetchBackoffMs: settings.fetchBackoffMs,
    });
  }

  get highWatermark(): number {
    return this.replica.leader?.highWatermark ?? this.log.highWatermark;
  }

  /** This simulation has no transactions. */
  get lastStableOffset(): number {
    return this.highWatermark;
  }

  get logStartOffset(): number {
    return this.log.logStartOffset;
  }

  get isFailing(): boolean {
    return this.#hasFailed || this.isFenced;
  }

  get isFenced(): boolean {
    return this.log.failure !== null;
  }

  get isInSync(): boolean {
    const metadata = this.#metadata;
    return metadata !== undefined && hasOtherInSyncReplicas(metadata, this.run.owner.id);
  }

  get isOffline(): boolean {
    const metadata = this.#metadata;
    return metadata !== undefined && isReplicaOffline(metadata, this.run.owner.id);
  }

  get #metadata() {
    return this.run.image?.topics.get(TOPIC)?.partitions[this.index];
  }

  acceptRepeatedFetch(params: FetchParams, partition: FetchPartition, repeated: RepeatedFetch): boolean {
    return this.replica.leader?.acceptRepeatedFetch(params, partition, repeated) ?? false;
  }

  onMetadataChanged(): void {
    if (this.isOffline) this.log.markSuspect();
    if (this.isFailing || this.isOffline) this.run.assignmentsSender.onReplicaChanged(this);
  }

  checkFreeSpace(done: () => void): void {
    this.log.checkFreeSpace((hasFreeSpace) => {
      if (hasFreeSpace) this.#hasFailed = false;
      done();
    });
  }

  onAppended(): void {
    if (!this.#hasFailed) return;
    this.#hasFailed = false;
    this.run.assignmentsSender.onReplicaChanged(this);
  }

  #onLogFailure(): void {
    this.run.trace(() => `partition ${this.index} rejects appends`);
    this.#hasFailed = true;
    this.run.process.schedule(0, 'log failed', () => this.step({ type: 'log-failed' }));
    this.run.assignmentsSender.onReplicaChanged(this);
  }

  notifyLeader(event: ExternalLeaderEvent): void {
    this.step({ type: 'leader-event', event });
  }

  step(event: ReplicaEvent): void {
    // Ignore late log callbacks: the partition was reassigned to other brokers.
    if (this.run.partitions.get(this.index) !== this) return;
    if (event.type === 'metadata') this.#invariants.onMetadata(event.metadata);
    this.execute(this.replica.step(event, this.run.now));
  }

  execute(effects: readonly ReplicaEffect[]): void {
    for (const effect of effects) this.executeEffect(effect);
    this.run.context.checker.check(this);
  }

  executeEffect(effect: ReplicaEffect): void {
    const { log, run } = this;
    const problem = this.#invariants.check(effect, this.replica.leader !== null);
    if (problem !== null)
      throwViolation('no replica stops for a broken invariant', `broker ${run.owner.id}: ${problem}`);
    switch (effect.type) {
      case 'assign-leader-epoch':
        log.assignLeaderEpoch(effect.epoch, effect.startOffset);
        return;
      case 'update-high-watermark':
        log.updateHighWatermark(effect.highWatermark);
        return;
      case 'raise-log-start':
        log.maybeIncrementLogStartOffset(effect.logStartOffset);
        return;
      case 'append':
        log.appendAsFollower(effect.records, (outcome) => {
          if (outcome === 'done') this.onAppended();
          this.#notifyFollower({ type: 'appended', outcome });
        });
        return;
      case 'truncate':
        log.truncateTo(effect.offset, (outcome) => this.#notifyFollower({ type: 'truncated', outcome }));
        return;
      case 'reset-log':
        run.context.checker.onLogReset(this.index);
        log.truncateFullyAndStartAt(effect.offset, (outcome) => this.#notifyFollower({ type: 'truncated', outcome }));
        return;
      case 'list-offsets':
        this.#fetchLeaderOffsets(effect.leaderId, effect.listOffsetsId);
        return;
      case 'propose-isr':
        run.notifyAlterPartitionManager({ type: 'submit', proposal: effect.proposal });
        return;
      case 'withdraw-isr':
        run.notifyAlterPartitionManager({ type: 'withdraw', proposal: effect.proposal });
        return;
      case 'fetch-state-changed': {
        const { follower } = this.replica;
        if (follower !== null) run.notifyFetcherManager({ type: effect.type, follower });
        return;
      }
      case 'follow':
      case 'unfollow':
        run.notifyFetcherManager({ type: effect.type, follower: effect.follower });
        return;
      case 'end-wait':
        this.#onWaitEnded(effect.token, effect.errorCode);
        return;
      case 'wake-fetches':
        this.delayedFetches.wake(effect.scope);
        return;
      case 'log':
        run.trace(() => `partition ${this.index}: ${effect.message}`);
        return;
      case 'role':
        run.trace(() => `partition ${this.index} is ${effect.role} in epoch ${this.replica.leaderEpoch}`);
        run.context.checker.onRoleChange(this);
        return;
      case 'count':
    }
  }

  replicationOutcome(requiredOffset: number): number | null {
    const { leader } = this.replica;
    return leader === null ? ErrorCode.NOT_LEADER_OR_FOLLOWER : leader.replicationOutcome(requiredOffset);
  }

  awaitReplication(requiredOffset: number, onComplete: (errorCode: number) => void): number {
    const token = this.#nextToken++;
    this.#delayedProduces.set(token, onComplete);
    this.notifyLeader({ type: 'await-replication', token, requiredOffset });
    return token;
  }

  expireWait(token: number): void {
    this.notifyLeader({ type: 'wait-expired', token });
  }

  #onWaitEnded(token: number, errorCode: number): void {
    const onComplete = this.#delayedProduces.get(token);
    this.#delayedProduces.delete(token);
    onComplete?.(errorCode);
  }

  #notifyFollower(event: FollowerNotification): void {
    this.step({ type: 'follower-event', event });
  }

  #fetchLeaderOffsets(leaderId: number, listOffsetsId: number): void {
    const { context, owner } = this.run;
    context.network.call<readonly [number, number] | null>({
      label: 'list offsets',
      from: owner.id,
      to: leaderId,
      timeoutMs: context.settings.requestTimeoutMs,
      serve: (respond) => {
        const leaderPartition = context.brokers.find(({ id }) => id === leaderId)?.run?.partitions.get(this.index);
        const isLeading = leaderPartition?.replica.role === 'leading';
        respond(isLeading ? [leaderPartition.log.logStartOffset, leaderPartition.log.logEndOffset] : null);
      },
      onResponse: (offsets) => {
        if (offsets === null) this.#notifyFollower({ type: 'leader-offsets-failed', listOffsetsId });
        else {
          const [logStartOffset, logEndOffset] = offsets;
          this.#notifyFollower({ type: 'leader-offsets', listOffsetsId, logStartOffset, logEndOffset });
        }
      },
      onFailure: () => this.#notifyFollower({ type: 'leader-offsets-failed', listOffsetsId }),
    });
  }
}
