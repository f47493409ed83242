/**
 * Membership with `groupProtocol: 'consumer'` (KIP-848). Heartbeats return the member's assignment. The member revokes
 * and adds partitions until it owns exactly that assignment, and then sends its next heartbeat immediately.
 *
 * At most one callback and one request are in flight. Every event updates the fields and calls `#advance()`.
 */
import { apis, ErrorCode, type ResponseOf, uuidFromBytes } from '@seatlog/kafka-protocol';
import { brokerError } from '../../broker-error.ts';
import { asClientError, type KafkaClientError } from '../../errors.ts';
import type { Cancel } from '../../ports.ts';
import type { MemberState } from './group-events.ts';
import { callbackFailed, MEMBERSHIP_LOST, MemberSession, type MemberView } from './member-session.ts';
import { includesPartition } from '../partition-sets.ts';
import type { TopicPartition } from '../types.ts';

interface TopicIdPartition {
  readonly topicId: string;
  readonly partition: number;
}

type OwnedPartition = TopicIdPartition & TopicPartition;
type HeartbeatResponse = ResponseOf<typeof apis.consumerGroupHeartbeat>;

const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
/** The group keeps the partitions of a static member until its session expires. */
const STATIC_LEAVE_EPOCH = -2;

export class ConsumerProtocolSession extends MemberSession {
  #phase: 'idle' | 'active' | 'poll-timed-out' | 'leaving' | 'left' | 'failed' = 'idle';
  #memberId = '';
  #epoch = JOIN_EPOCH;
  #assignment: readonly TopicIdPartition[] = [];
  #owned: readonly OwnedPartition[] = [];
  #callback: 'revoking' | 'assigning' | null = null;
  #isRequestInFlight = false;
  #isHeartbeatDue = true;
  /** The member must send a leave before it closes or rejoins. */
  #mustLeave = false;
  #failures = 0;
  #cancelHeartbeat: Cancel | null = null;

  get member(): MemberView {
    return {
      state: this.#state,
      memberId: this.#memberId,
      generation: this.#isMember ? this.#epoch : -1,
      owns: (partition) => includesPartition(this.#owned, partition),
    };
  }

  override start(): void {
    super.start();
    const { random } = this.cluster.settings.ports;
    this.#memberId = uuidFromBytes(Uint8Array.from({ length: 16 }, () => random.fraction() * 256));
    this.#phase = 'active';
    this.#advance();
  }

  close(): void {
    if (this.#isFinished) return;
    if (this.#phase === 'active') this.#mustLeave = true;
    this.#phase = 'leaving';
    this.#advance();
  }

  override stop(): void {
    super.stop();
    this.#cancelHeartbeat?.();
    this.#epoch = JOIN_EPOCH;
    if (this.#phase !== 'failed') this.#phase = 'left';
  }

  canRetryCommit(errorCode: number): boolean {
    // TxnOffsetCommit reports a stale epoch as ILLEGAL_GENERATION.
    const isStale = errorCode === ErrorCode.STALE_MEMBER_EPOCH || errorCode === ErrorCode.ILLEGAL_GENERATION;
    if (isStale || MEMBERSHIP_LOST.has(errorCode)) this.#requestHeartbeat();
    return isStale;
  }

  protected onMetadata(): void {
    this.#advance();
  }

  protected onPollOverdue(): void {
    if (this.#phase !== 'active') return;
    this.#phase = 'poll-timed-out';
    this.#mustLeave = true;
    this.#loseMembership();
    this.#advance();
  }

  protected onPolled(): void {
    if (this.#phase !== 'poll-timed-out') return;
    this.#phase = 'active';
    this.#advance();
  }

  get #state(): MemberState {
    if (this.#phase !== 'active') return this.#phase;
    return this.#callback ?? (this.#isMember ? 'stable' : 'joining');
  }

  get #isMember(): boolean {
    return this.#epoch > JOIN_EPOCH;
  }

  get #isFinished(): boolean {
    return this.#phase === 'left' || this.#phase === 'failed';
  }

  #advance(): void {
    if (this.#phase === 'idle' || this.#isFinished) return;
    if (this.#callback === null) this.#reconcile();
    if (this.#isRequestInFlight) return;
    const ownsNothing = this.#owned.length === 0;
    const canJoin = this.#phase === 'active' && ownsNothing;
    // A leave gives the partitions to others, so it waits for the callback, unless the application is stuck anyway.
    if (this.#mustLeave && (ownsNothing || this.#phase === 'poll-timed-out')) {
      void this.#request(() => this.#leave());
    } else if (this.#phase === 'leaving' && ownsNothing) {
      this.stop();
      this.listener.onLeft();
    } else if (this.#isHeartbeatDue && (this.#isMember || canJoin)) {
      void this.#request(() => this.#heartbeat());
    }
  }

  #reconcile(): void {
    const wanted = this.#phase === 'active' ? this.#assignment : [];
    const surplus = without(this.#owned, wanted);
    if (surplus.length > 0) {
      void this.#runCallback('revoking', surplus);
      return;
    }
    const added = without(wanted, this.#owned).flatMap((partition) => this.#withName(partition) ?? []);
    if (added.length > 0) void this.#runCallback('assigning', added);
  }

  /** Returns null until the metadata contains the partition. */
  #withName({ topicId, partition }: TopicIdPartition): OwnedPartition | null {
    const { metadata } = this.cluster;
    const topic = metadata.topic(metadata.nameOf(topicId) ?? '');
    return topic?.partitions[partition] === undefined ? null : { topicId, partition, topic: topic.name };
  }

  async #runCallback(callback: 'revoking' | 'assigning', changed: readonly OwnedPartition[]): Promise<void> {
    this.#callback = callback;
    const partitions = changed.map(({ topic, partition }) => ({ topic, partition }));
    try {
      if (callback === 'assigning') {
        this.#owned = [...this.#owned, ...changed];
        this.publishEvent('assigned', partitions);
        await this.listener.assign(partitions);
      } else {
        this.publishEvent(this.#isMember ? 'revoked' : 'lost', partitions);
        await this.listener.revoke(partitions, !this.#isMember);
      }
    } catch (cause) {
      this.listener.onError(callbackFailed(cause));
    }
    if (callback === 'revoking') this.#owned = without(this.#owned, changed);
    this.#callback = null;
    this.#requestHeartbeat();
  }

  async #request(send: () => Promise<void>): Promise<void> {
    this.#isRequestInFlight = true;
    await send();
    this.#isRequestInFlight = false;
    this.#advance();
  }

  async #heartbeat(): Promise<void> {
    this.#isHeartbeatDue = false;
    if (!this.#isMember) this.publishEvent('joining', []);
    const memberEpoch = this.#epoch;
    // Partitions that wait for metadata or a callback count as owned, because they may be added before the response.
    const claimed = [...this.#owned, ...without(this.#assignment, this.#owned)];
    try {
      const connection = await this.coordinator.connection(this.purpose);
      const response = await connection.request(apis.consumerGroupHeartbeat, {
        ...this.#identity(memberEpoch),
        rackId: this.settings.rackId || null,
        rebalanceTimeoutMs: this.settings.maxPollIntervalMs,
        subscribedTopicNames: this.topics,
        serverAssignor: this.settings.remoteAssignor,
        topicPartitions: Array.from(
          Map.groupBy(claimed, ({ topicId }) => topicId),
          ([topicId, list]) => ({ topicId, partitions: list.map(({ partition }) => partition) }),
        ),
      });
      const isObsolete = this.#isFinished || (this.#mustLeave && !this.#isMember);
      if (!isObsolete) this.#onResponse(response);
    } catch (cause) {
      if (!this.#isFinished) this.#onError(asClientError(cause));
    }
  }

  #onResponse({ errorCode, errorMessage, memberEpoch, assignment, heartbeatIntervalMs }: HeartbeatResponse): void {
    if (this.#isMember && MEMBERSHIP_LOST.has(errorCode)) return this.#loseMembership();
    if (errorCode !== ErrorCode.NONE) {
      return this.#onError(
        brokerError(errorCode, { summary: `group ${this.groupId}: heartbeat failed`, message: errorMessage }),
      );
    }
    this.recordContact();
    this.#failures = 0;
    this.#epoch = memberEpoch;
    if (assignment !== null) {
      this.#assignment = assignment.topicPartitions.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      );
    }
    if (without(this.#assignment, this.#owned).some((partition) => this.#withName(partition) === null))
      this.cluster.requestRefresh();
    this.#scheduleHeartbeat(heartbeatIntervalMs);
  }

  #onError(error: KafkaClientError): void {
    if (error.retriable || this.#phase === 'leaving') {
      this.#scheduleHeartbeat(this.prepareRetry(++this.#failures, error.code));
      return;
    }
    this.#phase = 'failed';
    this.stop();
    this.listener.onError(error);
  }

  async #leave(): Promise<void> {
    this.#mustLeave = false;
    const request = this.#identity(this.settings.groupInstanceId === null ? LEAVE_EPOCH : STATIC_LEAVE_EPOCH);
    await this.sendLeave(
      this.purpose,
      async (connection) => (await connection.request(apis.consumerGroupHeartbeat, request)).errorCode,
    );
  }

  #identity(memberEpoch: number) {
    return { groupId: this.groupId, memberId: this.#memberId, memberEpoch, instanceId: this.settings.groupInstanceId };
  }

  /** The partitions may have other owners now. The member rejoins with the same id when it has released them. */
  #loseMembership(): void {
    this.#epoch = JOIN_EPOCH;
    this.#assignment = [];
    this.#isHeartbeatDue = true;
  }

  #scheduleHeartbeat(delayMs: number): void {
    this.#cancelHeartbeat?.();
    this.#cancelHeartbeat = this.cluster.settings.ports.timers.schedule(delayMs, () => this.#requestHeartbeat());
  }

  #requestHeartbeat(): void {
    this.#isHeartbeatDue = true;
    this.#advance();
  }
}

function without<Partition extends TopicIdPartition>(
  from: readonly Partition[],
  removed: readonly TopicIdPartition[],
): Partition[] {
  const keyOf = ({ topicId, partition }: TopicIdPartition): string => `${topicId}:${partition}`;
  const keys = new Set(removed.map(keyOf));
  return from.filter((partition) => !keys.has(keyOf(partition)));
}
