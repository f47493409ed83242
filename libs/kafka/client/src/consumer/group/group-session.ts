/**
 * Membership with the classic protocol. Executes the effects of `GroupMember`: requests to the coordinator, heartbeats,
 * callbacks and timers.
 *
 * Joins and heartbeats share a connection: a join waits for the whole group, but no heartbeat is due meanwhile.
 * Commits have their own.
 */
import { apis, ErrorCode } from '@seatlog/kafka-protocol';
import { asClientError, KafkaClientError } from '../../errors.ts';
import type { BrokerConnection, CallOptions } from '../../network/broker-connection.ts';
import type { Cancel } from '../../ports.ts';
import { coordinatorTimeoutMs, hasCoordinatorMoved } from './coordinator.ts';
import type { JoinedMember, MemberEffectResult, MemberAssignment, MemberEffect, MemberEvent } from './group-events.ts';
import { GroupMember } from './group-member.ts';
import {
  computeAssignments,
  decodeMembers,
  decodePartitions,
  joinRequest,
  leaveRequest,
  syncRequest,
} from './group-requests.ts';
import { callbackFailed, MemberSession } from './member-session.ts';
import { PartitionCounts } from './partition-counts.ts';

/** Errors that report a change in the member's group. */
const GROUP_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_INSTANCE_ID,
]);

export class GroupSession extends MemberSession {
  readonly member = new GroupMember({
    groupId: this.groupId,
    isStatic: this.settings.groupInstanceId !== null,
    cooperative: this.settings.cooperative,
  });
  readonly #counts = new PartitionCounts(this.cluster);
  readonly #releaseTopics = this.cluster.topics.hold({ topics: () => this.#counts.topics, createsTopics: false });
  #cancelHeartbeat: Cancel | null = null;
  #cancelRetry: Cancel | null = null;
  #isHeartbeatInFlight = false;
  #hasPolledSinceTimeout = false;

  override start(): void {
    this.#armHeartbeat();
    super.start();
    this.#send({ type: 'start' });
  }

  close(): void {
    this.#send({ type: 'close' });
  }

  override stop(): void {
    super.stop();
    this.#releaseTopics();
    for (const cancel of [this.#cancelHeartbeat, this.#cancelRetry]) cancel?.();
  }

  /** Notifies the member unless the error belongs to an earlier generation. */
  canRetryCommit(errorCode: number, generation: number): boolean {
    if (!GROUP_ERRORS.has(errorCode)) return false;
    const { member } = this;
    const isOutdated =
      errorCode === ErrorCode.ILLEGAL_GENERATION && (member.isJoining || member.generation !== generation);
    if (!isOutdated) this.#send({ type: 'fenced', errorCode });
    return isOutdated || errorCode === ErrorCode.REBALANCE_IN_PROGRESS;
  }

  protected onMetadata(): void {
    if (this.member.isLeader && this.#counts.hasChanged()) this.#send({ type: 'partitions-changed' });
  }

  protected onPollOverdue(): void {
    this.#hasPolledSinceTimeout = false;
    this.#send({ type: 'poll-overdue' });
  }

  protected onPolled(): void {
    this.#hasPolledSinceTimeout = true;
    if (this.member.state === 'poll-timed-out') this.#send({ type: 'polled' });
  }

  #send(event: MemberEvent): void {
    for (const effect of this.member.step(event)) this.#execute(effect);
  }

  #completeEffect(event: MemberEffectResult): void {
    for (const effect of this.member.onEffectResult(event)) this.#execute(effect);
  }

  #execute(effect: MemberEffect): void {
    switch (effect.type) {
      case 'find-coordinator':
        return void this.#find();
      case 'join':
        return void this.#join(effect);
      case 'compute-assignment':
        return void this.#computeAssignments(effect.protocolName, effect.members);
      case 'sync':
        return void this.#sync(effect.protocolName, effect.assignments);
      case 'heartbeat':
        return void this.#heartbeat();
      case 'revoke':
        this.publishEvent(effect.isLost ? 'lost' : 'revoked', effect.partitions);
        return void this.#awaitCallback(this.listener.revoke(effect.partitions, effect.isLost), {
          type: 'revoked',
        });
      case 'assign':
        this.publishEvent('assigned', effect.partitions);
        return void this.#awaitCallback(this.listener.assign(effect.partitions), { type: 'assigned' });
      case 'retry-later':
        return this.#retryLater(effect.failures, effect.code);
      case 'leave':
        return void this.#leave(effect.memberId);
      case 'fail':
        this.stop();
        return this.listener.onError(effect.error);
      case 'done':
        this.stop();
        return this.#finish();
    }
  }

  async #find(): Promise<void> {
    try {
      this.coordinator.markUnknown();
      await this.coordinator.connection(this.purpose);
      this.#completeEffect({ type: 'coordinator-found' });
    } catch (cause) {
      this.#completeEffect({ type: 'connection-lost', error: asClientError(cause) });
    }
  }

  async #join(member: Extract<MemberEffect, { type: 'join' }>): Promise<void> {
    this.publishEvent('joining', member.owned);
    try {
      const response = await this.#awaitGroup((connection, options) =>
        connection.request(
          apis.joinGroup,
          (version) => joinRequest(this.groupId, this.settings, this.topics, member, version),
          options,
        ),
      );
      this.recordContact();
      if (response.skipAssignment) await this.#adoptAssignment();
      this.#completeEffect({ type: 'joined', response });
    } catch (cause) {
      this.#requestFailed(cause);
    }
  }

  /**
   * Sends a request whose response waits for the other members, which can take their whole `maxPollIntervalMs`. A silent
   * connection looks the same, so the request is repeated on a new connection after each session timeout. The
   * coordinator replaces the earlier request.
   */
  async #awaitGroup<Response>(
    send: (connection: BrokerConnection, options: CallOptions) => Promise<Response>,
  ): Promise<Response> {
    for (;;) {
      const connection = await this.coordinator.connection(this.purpose);
      try {
        return await send(connection, { timeoutMs: this.settings.sessionTimeoutMs });
      } catch (cause) {
        if (asClientError(cause).code !== 'REQUEST_TIMEOUT' || !this.member.isJoining) throw cause;
        this.coordinator.markUnknown();
      }
    }
  }

  /**
   * A static leader that restarts keeps the assignment of its predecessor (KIP-814). It must know how many partitions that
   * covers, or the group would never get new ones. If DescribeGroups is denied, the group rebalances once.
   */
  async #adoptAssignment(): Promise<void> {
    const connection = await this.coordinator.connection(this.purpose);
    const { groups } = await connection.request(apis.describeGroups, { groups: [this.groupId] });
    const assigned = (groups[0]?.members ?? []).flatMap(({ memberAssignment }) =>
      memberAssignment.length === 0 ? [] : decodePartitions(memberAssignment),
    );
    await this.#counts.adopt(this.topics, assigned);
  }

  /** Runs on the group leader only. */
  async #computeAssignments(protocolName: string, joined: readonly JoinedMember[]): Promise<void> {
    try {
      const members = decodeMembers(joined, (memberId, subscriptionCause) =>
        this.listener.onWarning(unreadableSubscription(this.groupId, memberId, subscriptionCause)),
      );
      const assignor = this.settings.assignors.find(({ name }) => name === protocolName);
      if (assignor === undefined) throw unknownProtocol(protocolName);
      const counts = await this.#counts.refresh(members.flatMap(({ topics }) => topics));
      this.#completeEffect({ type: 'assignment-computed', assignments: computeAssignments(assignor, members, counts) });
    } catch (cause) {
      this.#requestFailed(cause);
    }
  }

  async #sync(protocolName: string, assignments: readonly MemberAssignment[]): Promise<void> {
    const { memberId, generation } = this.member;
    const request = (version: number): ReturnType<typeof syncRequest> =>
      syncRequest(
        this.groupId,
        this.settings.groupInstanceId,
        protocolName,
        { memberId, generation },
        assignments,
        version,
      );
    try {
      const response = await this.#awaitGroup((connection, options) =>
        connection.request(apis.syncGroup, request, options),
      );
      this.recordContact();
      const partitions = response.errorCode === ErrorCode.NONE ? decodePartitions(response.assignment) : [];
      this.#completeEffect({ type: 'synced', errorCode: response.errorCode, partitions });
    } catch (cause) {
      this.#requestFailed(cause);
    }
  }

  async #heartbeat(): Promise<void> {
    if (this.#isHeartbeatInFlight) return;
    this.#isHeartbeatInFlight = true;
    const { memberId, generation } = this.member;
    const { groupInstanceId, livenessPort, heartbeatIntervalMs, sessionTimeoutMs } = this.settings;
    try {
      const connection = await this.coordinator.connection(this.purpose);
      const { errorCode } = await connection.request(
        apis.heartbeat,
        (version) => ({
          groupId: this.groupId,
          generationId: generation,
          memberId,
          ...(livenessPort === 0 ? {} : { livenessPort, heartbeatIntervalMs }),
          ...(version >= 3 ? { groupInstanceId } : {}),
        }),
        { timeoutMs: sessionTimeoutMs },
      );
      if (!hasCoordinatorMoved(errorCode)) this.recordContact();
      // Ignore responses to heartbeats of an earlier generation.
      if (generation === this.member.generation) this.#completeEffect({ type: 'heartbeat-completed', errorCode });
      // A change that was seen during a join has not caused a rebalance.
      if (this.member.state === 'stable') this.onMetadata();
    } catch (cause) {
      this.#requestFailed(cause);
    } finally {
      this.#isHeartbeatInFlight = false;
    }
  }

  async #leave(memberId: string): Promise<void> {
    await this.#sendLast((connection, options) =>
      connection.request(apis.leaveGroup, (version) => leaveRequest(this.groupId, memberId, version), options),
    );
    this.#completeEffect({ type: 'left' });
  }

  /** A static member stays in its group. A heartbeat without the port tells the coordinator that its end is no crash. */
  #finish(): void {
    const { groupInstanceId, livenessPort } = this.settings;
    if (groupInstanceId === null || livenessPort === 0) return this.listener.onLeft();
    const request = { groupId: this.groupId, generationId: -1, memberId: this.member.memberId };
    // Every response is final. If the coordinator has changed, the new one removes the member, which costs a rebalance.
    const sent = this.#sendLast(async (connection, options) => {
      await connection.request(apis.heartbeat, request, options);
      return { errorCode: ErrorCode.NONE };
    });
    void sent.then(() => this.listener.onLeft());
  }

  /** Uses a separate connection, because a join may be in flight on the other. */
  async #sendLast(
    send: (connection: BrokerConnection, options: CallOptions) => Promise<{ readonly errorCode: number }>,
  ): Promise<void> {
    const purpose = `${this.purpose}-leave`;
    const options = { timeoutMs: coordinatorTimeoutMs(this.cluster, this.settings) };
    await this.sendLeave(purpose, async (connection) => (await send(connection, options)).errorCode);
    this.cluster.closeConnections(purpose, memberLeft());
  }

  async #awaitCallback(callback: Promise<void>, then: MemberEffectResult): Promise<void> {
    try {
      await callback;
    } catch (cause) {
      this.stop();
      this.listener.onError(callbackFailed(cause));
      return;
    }
    this.#completeEffect(then);
    // The loop may have polled while `onLost` ran, and does not poll again before it gets records.
    if (this.#hasPolledSinceTimeout) this.onPolled();
  }

  #requestFailed(cause: unknown): void {
    const error = asClientError(cause);
    this.coordinator.onError(error);
    this.#completeEffect({ type: 'connection-lost', error });
  }

  #retryLater(failures: number, code: string): void {
    const pause = this.prepareRetry(failures, code);
    this.#cancelRetry = this.cluster.settings.ports.timers.schedule(pause, () => this.#send({ type: 'retry-due' }));
  }

  #armHeartbeat(): void {
    this.#cancelHeartbeat = this.cluster.settings.ports.timers.schedule(this.settings.heartbeatIntervalMs, () => {
      this.#armHeartbeat();
      this.#send({ type: 'heartbeat-due' });
    });
  }
}

function unreadableSubscription(groupId: string, memberId: string, cause: unknown): KafkaClientError {
  return new KafkaClientError(
    'MALFORMED_RESPONSE',
    `group ${groupId}: the subscription of member ${memberId} cannot be decoded, so it gets no partitions`,
    { retriable: false, hint: 'check the client of this member', cause },
  );
}

function unknownProtocol(name: string): KafkaClientError {
  return new KafkaClientError(
    'INVALID_CONFIGURATION',
    `the group selected the assignor ${name}, which this consumer does not support`,
    {
      retriable: false,
      hint: 'use the same assignors in all members of the group',
    },
  );
}

function memberLeft(): KafkaClientError {
  return new KafkaClientError('CLIENT_CLOSED', 'the member has left the group', {
    retriable: false,
    hint: 'create a new consumer to rejoin',
  });
}
