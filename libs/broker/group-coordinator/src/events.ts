/**
 * Events for the groups of one `__consumer_offsets` partition. Each request has a token that the caller chooses and
 * that is unique among the pending requests. The response is a `respond` effect with the same token, immediately or
 * later.
 *
 * Bytes in events are copied before they are stored.
 */
import type { apis, RequestData } from '@seatlog/kafka-protocol';
import type { ClusterTopics, ResolvedRegex } from './consumer-group/consumer-group-snapshot.ts';
import type { MemberLiveness } from './loading/group-snapshot.ts';
import type { TimerName } from './timers.ts';

export type RequestToken = number;

export interface GroupProtocol {
  readonly name: string;
  readonly metadata: Uint8Array;
}

export interface JoinEvent {
  readonly type: 'join';
  readonly token: RequestToken;
  readonly groupId: string;
  /** Empty if the member has no id yet. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly sessionTimeoutMs: number;
  /** Negative if the request version has no such field; the session timeout is used instead. */
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  readonly protocols: readonly GroupProtocol[];
  readonly reason: string | null;
  /** Random UUID, used as the suffix of the member id if one must be generated. */
  readonly uuid: string;
  /** JoinGroup 4 and later: a dynamic member first receives its id and then joins with it. */
  readonly requiresKnownMemberId: boolean;
  /** JoinGroup 9 and later: a returning static leader can skip the assignment. */
  readonly supportsSkippingAssignment: boolean;
  /** Needed if the group has the consumer protocol. */
  readonly clusterTopics: ClusterTopics;
}

/** `protocolType` and `protocolName` are null before SyncGroup 5, and are not checked then. */
export interface SyncEvent extends RequestData<typeof apis.syncGroup> {
  readonly type: 'sync';
  readonly token: RequestToken;
}

export interface HeartbeatEvent
  extends Omit<RequestData<typeof apis.heartbeat>, 'livenessPort' | 'heartbeatIntervalMs'> {
  readonly type: 'heartbeat';
  readonly token: RequestToken;
  /** Needed if the group has the consumer protocol. */
  readonly clusterTopics: ClusterTopics;
}

/**
 * Fields that have not changed since the member's last heartbeat may be null or -1.
 * `topicPartitions` has the partitions that the member owns.
 */
export interface ConsumerHeartbeatEvent extends RequestData<typeof apis.consumerGroupHeartbeat> {
  readonly type: 'consumer-heartbeat';
  readonly token: RequestToken;
  readonly clientId: string;
  readonly clientHost: string;
  readonly clusterTopics: ClusterTopics;
  /** The result for the expression that `GroupCoordinatorShard.unresolvedRegex` has returned. */
  readonly resolvedRegex: (ResolvedRegex & { readonly regex: string }) | null;
}

export type RegexSubscriber = Pick<ConsumerHeartbeatEvent, 'groupId' | 'memberId' | 'subscribedTopicRegex'>;

export type LeavingMember = RequestData<typeof apis.leaveGroup>['members'][number];

export interface LeaveEvent {
  readonly type: 'leave';
  readonly token: RequestToken;
  readonly groupId: string;
  readonly members: readonly LeavingMember[];
}

export type OffsetCommitTopic = RequestData<typeof apis.offsetCommit>['topics'][number] & {
  /** `ZERO_UUID` if the id is unknown. */
  readonly topicId: string;
};

export interface CommitTransaction {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Returned with the `append` effect, for the log (X12). */
  readonly verificationGuard?: number;
}

export interface CommitOffsetsEvent {
  readonly type: 'commit-offsets';
  readonly token: RequestToken;
  readonly groupId: string;
  readonly memberId: string;
  readonly generationId: number;
  readonly groupInstanceId: string | null;
  /** OffsetCommit 2 to 4: how long to keep the offsets; -1 for the coordinator's retention. */
  readonly retentionTimeMs: number;
  /**
   * OffsetCommit 9 and later: `generationId` can be a member epoch, and the error for a missing group is
   * GROUP_ID_NOT_FOUND instead of ILLEGAL_GENERATION.
   */
  readonly supportsGroupIdNotFound: boolean;
  readonly topics: readonly OffsetCommitTopic[];
  /** TxnOffsetCommit: the offsets take effect only if this transaction commits. */
  readonly transaction?: CommitTransaction;
}

export interface DeleteGroupEvent {
  readonly type: 'delete-group';
  readonly token: RequestToken;
  readonly groupId: string;
}

export interface DeleteOffsetsEvent {
  readonly type: 'delete-offsets';
  readonly token: RequestToken;
  readonly groupId: string;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[];
}

export type GroupRequest =
  | JoinEvent
  | SyncEvent
  | HeartbeatEvent
  | ConsumerHeartbeatEvent
  | LeaveEvent
  | CommitOffsetsEvent
  | DeleteGroupEvent
  | DeleteOffsetsEvent;

export type GroupRequestType = GroupRequest['type'];

export type GroupRequestBody<T extends GroupRequestType> = Omit<Extract<GroupRequest, { type: T }>, 'type' | 'token'>;

/** The coordinator has reached the liveness port of a member. With null, it cannot watch the member any longer. */
export interface LivenessEvent {
  readonly type: 'liveness-known';
  readonly groupId: string;
  readonly memberId: string;
  readonly liveness: MemberLiveness | null;
}

export type GroupEvent =
  | GroupRequest
  | LivenessEvent
  /** A timer has fired. Late, early and duplicate events are harmless. */
  | { readonly type: 'timer-fired'; readonly timer: TimerName }
  /**
   * An `append` effect is complete: 0 if the records are replicated, otherwise Kafka's error code. After any error
   * except NOT_ENOUGH_REPLICAS_AFTER_APPEND the records must not be in the log.
   */
  | { readonly type: 'appended'; readonly appendId: number; readonly errorCode: number }
  /** A marker is replicated. Markers and successful appends must be reported in the order of the log. */
  | { readonly type: 'transaction-ended'; readonly producerId: number; readonly outcome: 'commit' | 'abort' }
  /** All records of the partition have been replayed. The sessions of the loaded members start now. */
  | { readonly type: 'loaded' }
  /** This node no longer coordinates the partition. No event may follow, and armed timers are obsolete. */
  | { readonly type: 'resigned' }
  | { readonly type: 'expire-offsets' }
  | {
      readonly type: 'topics-deleted';
      readonly topics: readonly { readonly name: string; readonly topicId: string }[];
    };
