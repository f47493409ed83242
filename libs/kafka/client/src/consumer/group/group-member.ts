/**
 * Membership of one consumer in a group. Pure state machine: `step()` takes an event and returns effects; the caller
 * executes them and reports their results to `onEffectResult()`.
 *
 *     idle -> finding -> [revoking] -> joining -> (computing-assignment ->) syncing -> [revoking] -> assigning -> stable
 *                ^                                                                                                   |
 *                +----------------------------- rebalance, coordinator moved, poll timeout --------------------------+
 *     any -> leaving -> left          any -> failed
 *
 * A stable member that loses its coordinator finds it again and stays stable, because only the group can remove a
 * member.
 *
 * Eager protocols revoke all partitions before they join. Cooperative ones keep them, and join again after a rebalance
 * in which they revoked some. Heartbeats continue in every state between two joins, so that slow callbacks do not cost
 * the session. Lost partitions (the group rebalanced without this member) are released before the next join.
 */
import { ErrorCode, errorByCode } from '@seatlog/kafka-protocol';
import { brokerError } from '../../broker-error.ts';
import type { KafkaClientError } from '../../errors.ts';
import { hasCoordinatorMoved } from './coordinator.ts';
import type {
  JoinResponse,
  MemberEffectResult,
  MemberAssignment,
  MemberEffect,
  MemberEvent,
  MemberState,
} from './group-events.ts';
import { difference, includesPartition } from '../partition-sets.ts';
import type { TopicPartition } from '../types.ts';

/** Errors after which the member rejoins immediately. */
const REJOIN: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
]);
const NO_MEMBER_ID = '';

export class GroupMember {
  readonly #groupId: string;
  readonly #isStatic: boolean;
  readonly #cooperative: boolean;
  #state: MemberState = 'idle';
  #memberId = NO_MEMBER_ID;
  #generation = -1;
  #isLeader = false;
  #protocolName: string | null = null;
  #owned: readonly TopicPartition[] = [];
  /** Partitions that are being revoked, and the step that follows. */
  #revoking: readonly TopicPartition[] = [];
  #afterRevoking: 'rejoin' | 'assign' | 'leave' | 'wait' = 'rejoin';
  #assigned: readonly TopicPartition[] = [];
  #shouldRejoin = false;
  #hasLostSession = false;
  /** Return to 'stable' when the coordinator is found, instead of rejoining. */
  #isResuming = false;
  #isClosing = false;
  #failures = 0;

  constructor(options: {
    readonly groupId: string;
    readonly isStatic: boolean;
    readonly cooperative: boolean;
  }) {
    this.#groupId = options.groupId;
    this.#isStatic = options.isStatic;
    this.#cooperative = options.cooperative;
  }

  get state(): MemberState {
    return this.#state;
  }

  get memberId(): string {
    return this.#memberId;
  }

  get generation(): number {
    return this.#generation;
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  get owned(): readonly TopicPartition[] {
    return this.#owned;
  }

  /** Whether a join is in progress, which ends with a new generation. */
  get isJoining(): boolean {
    return this.#state === 'joining' || this.#state === 'computing-assignment' || this.#state === 'syncing';
  }

  /** Whether the coordinator expects heartbeats from this member. */
  get hasSession(): boolean {
    return (
      this.#generation >= 0 && (this.#state === 'stable' || this.#state === 'assigning' || this.#state === 'revoking')
    );
  }

  step(event: MemberEvent): MemberEffect[] {
    if (this.#isFinished) return [];
    switch (event.type) {
      case 'start':
        return this.#state === 'idle' ? this.#findCoordinator() : [];
      case 'heartbeat-due':
        return this.hasSession ? [{ type: 'heartbeat' }] : [];
      case 'fenced':
        return this.hasSession ? this.#handleGroupError(event.errorCode, 'commit failed') : [];
      case 'retry-due':
        return this.#state === 'finding' ? [{ type: 'find-coordinator' }] : [];
      case 'poll-overdue':
        return this.#leaveAfterPollTimeout();
      case 'polled':
        return this.#state === 'poll-timed-out' ? this.#findCoordinator() : [];
      case 'partitions-changed':
        return this.#isLeader ? this.#requestRejoin() : [];
      case 'close':
        return this.#close();
    }
  }

  /** Handles the result of an effect. Results that arrive too late are ignored. */
  onEffectResult(event: MemberEffectResult): MemberEffect[] {
    if (this.#isFinished) return [];
    switch (event.type) {
      case 'coordinator-found':
        return this.#state === 'finding' ? this.#onCoordinatorFound() : [];
      case 'joined':
        return this.#state === 'joining' ? this.#joined(event.response) : [];
      case 'assignment-computed':
        return this.#state === 'computing-assignment' ? this.#sync(event.assignments) : [];
      case 'synced':
        return this.#state === 'syncing' ? this.#synced(event.errorCode, event.partitions) : [];
      case 'revoked':
        return this.#state === 'revoking' ? this.#revoked() : [];
      case 'assigned':
        return this.#state === 'assigning' ? this.#finishRebalance() : [];
      case 'heartbeat-completed':
        return this.hasSession ? this.#handleGroupError(event.errorCode, 'heartbeat failed') : [];
      case 'connection-lost':
        return this.#connectionLost(event.error);
      case 'left':
        // Ignored if the poll timeout has expired: the member leaves the group but does not close.
        return this.#state === 'leaving' ? this.#finish() : [];
    }
  }

  get #isFinished(): boolean {
    return this.#state === 'left' || this.#state === 'failed';
  }

  #findCoordinator(): MemberEffect[] {
    this.#state = 'finding';
    return [{ type: 'find-coordinator' }];
  }

  #onCoordinatorFound(): MemberEffect[] {
    if (!this.#isResuming || this.#shouldRejoin || this.#hasLostSession) return this.#prepareJoin();
    this.#isResuming = false;
    this.#failures = 0;
    this.#state = 'stable';
    return [{ type: 'heartbeat' }];
  }

  #resume(): MemberEffect[] {
    this.#isResuming = true;
    return this.#findCoordinator();
  }

  #prepareJoin(): MemberEffect[] {
    this.#isResuming = false;
    if (this.#isClosing) return this.#leave();
    if (this.#hasLostSession) {
      this.#hasLostSession = false;
      if (this.#owned.length > 0) return this.#revoke(this.#owned, true, 'rejoin');
    }
    if (!this.#cooperative && this.#owned.length > 0) return this.#revoke(this.#owned, false, 'rejoin');
    this.#shouldRejoin = false;
    this.#state = 'joining';
    return [{ type: 'join', memberId: this.#memberId, owned: this.#owned, generation: this.#generation }];
  }

  #joined(response: JoinResponse): MemberEffect[] {
    const { errorCode } = response;
    if (errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.#memberId = response.memberId;
      return this.#prepareJoin();
    }
    if (errorCode !== ErrorCode.NONE) return this.#handleJoinError(errorCode, 'joining the group failed');
    this.#failures = 0;
    this.#memberId = response.memberId;
    this.#generation = response.generationId;
    this.#isLeader = response.leader === response.memberId;
    this.#protocolName = response.protocolName;
    if (!this.#isLeader || response.skipAssignment) return this.#sync([]);
    this.#state = 'computing-assignment';
    return [{ type: 'compute-assignment', protocolName: response.protocolName ?? '', members: response.members }];
  }

  #sync(assignments: readonly MemberAssignment[]): MemberEffect[] {
    this.#state = 'syncing';
    return [{ type: 'sync', protocolName: this.#protocolName ?? '', assignments }];
  }

  #synced(errorCode: number, partitions: readonly TopicPartition[]): MemberEffect[] {
    if (errorCode !== ErrorCode.NONE) return this.#handleJoinError(errorCode, 'SyncGroup failed');
    this.#assigned = partitions;
    const surplus = difference(this.#owned, partitions);
    return surplus.length > 0 ? this.#revoke(surplus, false, 'assign') : this.#assign();
  }

  #assign(): MemberEffect[] {
    const added = difference(this.#assigned, this.#owned);
    this.#owned = this.#assigned;
    this.#state = 'assigning';
    return [{ type: 'assign', partitions: added }];
  }

  #finishRebalance(): MemberEffect[] {
    if (this.#isClosing) return this.#revokeAndLeave();
    if (this.#shouldRejoin || this.#hasLostSession) return this.#prepareJoin();
    this.#state = 'stable';
    return [];
  }

  #revoke(
    partitions: readonly TopicPartition[],
    isLost: boolean,
    then: 'rejoin' | 'assign' | 'leave' | 'wait',
  ): MemberEffect[] {
    this.#state = 'revoking';
    this.#revoking = partitions;
    this.#afterRevoking = then;
    return [{ type: 'revoke', partitions, isLost }];
  }

  #revoked(): MemberEffect[] {
    this.#owned = difference(this.#owned, this.#revoking);
    this.#revoking = [];
    switch (this.#afterRevoking) {
      case 'assign':
        // The revoked partitions are unassigned now. Rejoin so that the group assigns them to their new owners.
        this.#shouldRejoin = true;
        return this.#isClosing ? this.#revokeAndLeave() : this.#hasLostSession ? this.#prepareJoin() : this.#assign();
      case 'leave':
        return this.#leave();
      case 'wait':
        this.#state = 'poll-timed-out';
        return this.#isClosing ? this.#finish() : [];
      case 'rejoin':
        return this.#isClosing ? this.#revokeAndLeave() : this.#prepareJoin();
    }
  }

  /** Handles the error code of a heartbeat or a commit. */
  #handleGroupError(errorCode: number, summary: string): MemberEffect[] {
    if (errorCode === ErrorCode.NONE) return [];
    if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return this.#requestRejoin();
    if (errorCode === ErrorCode.ILLEGAL_GENERATION || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.#loseSession(errorCode);
      return this.#state === 'stable' ? this.#prepareJoin() : [];
    }
    if (hasCoordinatorMoved(errorCode)) return this.#state === 'stable' ? this.#resume() : [];
    if (errorByCode(errorCode).retriable) return [];
    return this.#fail(brokerError(errorCode, { summary: `group ${this.#groupId}: ${summary}` }));
  }

  #requestRejoin(): MemberEffect[] {
    if (this.#state === 'stable') return this.#prepareJoin();
    // Finish the rebalance or the coordinator lookup first. All other states lead to a join anyway.
    if (this.#state === 'assigning' || this.#isResuming) this.#shouldRejoin = true;
    return [];
  }

  #handleJoinError(errorCode: number, summary: string): MemberEffect[] {
    if (errorCode === ErrorCode.ILLEGAL_GENERATION || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.#loseSession(errorCode);
    }
    const shouldRetryJoin = this.#state === 'joining' && errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
    if (REJOIN.has(errorCode) && !shouldRetryJoin) return this.#prepareJoin();
    const error = brokerError(errorCode, { summary: `group ${this.#groupId}: ${summary}` });
    if (shouldRetryJoin || error.retriable) return this.#retryLater(error.code);
    return this.#fail(error);
  }

  /** The group has removed this member, so its partitions may have other owners now. */
  #loseSession(errorCode: number): void {
    this.#generation = -1;
    this.#isLeader = false;
    this.#hasLostSession = true;
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = NO_MEMBER_ID;
  }

  #connectionLost(error: KafkaClientError): MemberEffect[] {
    switch (this.#state) {
      case 'finding':
      case 'joining':
      case 'computing-assignment':
      case 'syncing':
        return error.retriable ? this.#retryLater(error.code) : this.#fail(error);
      case 'stable':
        return this.#resume();
      case 'leaving':
        return this.#finish();
      default:
        return [];
    }
  }

  #retryLater(code: string): MemberEffect[] {
    if (this.#isClosing) return this.#revokeAndLeave();
    this.#failures += 1;
    this.#state = 'finding';
    return [{ type: 'retry-later', failures: this.#failures, code }];
  }

  #leaveAfterPollTimeout(): MemberEffect[] {
    if (this.#state !== 'stable') return [];
    const leave: MemberEffect[] = this.#isStatic ? [] : [{ type: 'leave', memberId: this.#memberId }];
    this.#generation = -1;
    if (!this.#isStatic) this.#memberId = NO_MEMBER_ID;
    this.#isLeader = false;
    return [...leave, ...this.#revoke(this.#owned, true, 'wait')];
  }

  #close(): MemberEffect[] {
    if (this.#isClosing) return [];
    this.#isClosing = true;
    switch (this.#state) {
      case 'revoking':
      case 'assigning':
        return [];
      case 'leaving':
        return [];
      case 'idle':
      case 'poll-timed-out':
        return this.#finish();
      default:
        return this.#revokeAndLeave();
    }
  }

  #revokeAndLeave(): MemberEffect[] {
    if (this.#owned.length > 0) return this.#revoke(this.#owned, this.#hasLostSession, 'leave');
    return this.#leave();
  }

  #leave(): MemberEffect[] {
    // A static member does not leave: the group keeps its assignment until the session timeout.
    if (this.#isStatic || this.#memberId === NO_MEMBER_ID) return this.#finish();
    this.#state = 'leaving';
    return [{ type: 'leave', memberId: this.#memberId }];
  }

  #finish(): MemberEffect[] {
    this.#state = 'left';
    this.#generation = -1;
    return [{ type: 'done' }];
  }

  #fail(error: KafkaClientError): MemberEffect[] {
    this.#state = 'failed';
    return [{ type: 'fail', error }];
  }

  owns(partition: TopicPartition): boolean {
    return includesPartition(this.#owned, partition);
  }
}
