/** Applies the requests of members to a snapshot. The response may be sent once the new snapshot is replicated. */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { GroupConfig } from '../config.ts';
import type { ConsumerHeartbeatEvent, LeaveEvent } from '../events.ts';
import type { ConsumerHeartbeatResponse, GroupResponse } from '../responses.ts';
import {
  type ClassicMemberMetadata,
  type ConsumerGroupSnapshot,
  type MemberMetadata,
  NEW_MEMBER,
  staticMemberId,
  withMember,
  withNextEpoch,
  withoutMember,
} from './consumer-group-snapshot.ts';
import { heartbeatError, isFullRequest } from './heartbeat-validation.ts';
import { JOIN_EPOCH, LEAVE_EPOCH, STATIC_LEAVE_EPOCH, validateHeartbeatEpoch } from './member-epochs.ts';
import { byTopic, haveSameKeys, type PartitionId, partitionIds } from './partitions.ts';
import { reconcile } from './reconciliation.ts';
import { updateTargetAssignment } from './target-assignment.ts';

export interface Outcome<Response extends GroupResponse = GroupResponse> {
  readonly group: ConsumerGroupSnapshot;
  readonly response: Response;
}

/** `classic` is set if the heartbeat stands for a JoinGroup. */
export function applyHeartbeat(
  before: ConsumerGroupSnapshot,
  event: ConsumerHeartbeatEvent,
  config: GroupConfig,
  classic: ClassicMemberMetadata | null = null,
): Outcome<ConsumerHeartbeatResponse> {
  const { memberId, memberEpoch } = event;
  const owned = event.topicPartitions && new Set(partitionIds(event.topicPartitions));
  const errorCode = validateMember(before, event, owned, config);
  if (errorCode !== ErrorCode.NONE) return { group: before, response: heartbeatError(errorCode) };
  const response: ConsumerHeartbeatResponse = { ...heartbeatError(ErrorCode.NONE), memberId, memberEpoch };
  if (memberEpoch === LEAVE_EPOCH) return { group: removeMember(before, memberId), response };
  if (memberEpoch === STATIC_LEAVE_EPOCH) return { group: leaveTemporarily(before, memberId), response };

  const subscribed = updateRegex(updateMetadata(replaceStaticMember(before, event), event, classic), event);
  const group = updateTargetAssignment(subscribed, event.clusterTopics, config.consumerAssignors);
  const member = group.members.get(memberId) ?? NEW_MEMBER;
  const current = reconcile(group, member, owned);
  const hasMissedResponse = memberEpoch !== member.current.memberEpoch;
  const sendsAssignment =
    isFullRequest(event) || hasMissedResponse || !haveSameKeys(current.assigned, member.current.assigned);
  return {
    group: current === member.current ? group : withMember(group, memberId, { ...member, current }),
    response: {
      ...response,
      memberEpoch: current.memberEpoch,
      heartbeatIntervalMs: config.consumerHeartbeatIntervalMs,
      assignment: sendsAssignment ? { topicPartitions: byTopic(current.assigned.keys()) } : null,
    },
  };
}

/** LeaveGroup, with which operators remove members. */
export function applyLeave(before: ConsumerGroupSnapshot, event: LeaveEvent): Outcome {
  let group = before;
  const members = event.members.map(({ memberId, groupInstanceId }) => {
    const result = (errorCode: number) => ({ memberId, groupInstanceId, errorCode });
    const found = groupInstanceId === null ? memberId : staticMemberId(group, groupInstanceId);
    if (found === undefined || !group.members.has(found)) return result(ErrorCode.UNKNOWN_MEMBER_ID);
    if (memberId !== '' && memberId !== found) return result(ErrorCode.FENCED_INSTANCE_ID);
    group = removeMember(group, found);
    return result(ErrorCode.NONE);
  });
  return { group, response: { type: 'leave', errorCode: ErrorCode.NONE, members } };
}

export function removeMember(group: ConsumerGroupSnapshot, memberId: string): ConsumerGroupSnapshot {
  return withNextEpoch(withoutMember(group, memberId));
}

function validateMember(
  group: ConsumerGroupSnapshot,
  { memberId, memberEpoch, instanceId }: ConsumerHeartbeatEvent,
  owned: ReadonlySet<PartitionId> | null,
  config: GroupConfig,
): number {
  const member = group.members.get(memberId);
  if (member !== undefined) {
    if (instanceId !== null && instanceId !== member.metadata.instanceId) return ErrorCode.FENCED_INSTANCE_ID;
    return validateHeartbeatEpoch(member.current, memberEpoch, owned);
  }
  const predecessor = instanceId === null ? undefined : group.members.get(staticMemberId(group, instanceId) ?? '');
  if (predecessor !== undefined) {
    if (memberEpoch !== JOIN_EPOCH) return ErrorCode.FENCED_INSTANCE_ID;
    // A static member with the classic protocol does not leave.
    const { current, metadata } = predecessor;
    return current.memberEpoch === STATIC_LEAVE_EPOCH || metadata.classicMemberMetadata !== null
      ? ErrorCode.NONE
      : ErrorCode.UNRELEASED_INSTANCE_ID;
  }
  if (memberEpoch !== JOIN_EPOCH) return ErrorCode.UNKNOWN_MEMBER_ID;
  return group.members.size < config.consumerMaxSize ? ErrorCode.NONE : ErrorCode.GROUP_MAX_SIZE_REACHED;
}

function leaveTemporarily(group: ConsumerGroupSnapshot, memberId: string): ConsumerGroupSnapshot {
  const member = group.members.get(memberId) ?? NEW_MEMBER;
  const current = { ...NEW_MEMBER.current, memberEpoch: STATIC_LEAVE_EPOCH, assigned: member.current.assigned };
  return withMember(group, memberId, { ...member, current });
}

/** A static member returns with a new member id, and takes over its partitions without a new group epoch. */
function replaceStaticMember(
  group: ConsumerGroupSnapshot,
  { memberId, instanceId }: ConsumerHeartbeatEvent,
): ConsumerGroupSnapshot {
  if (instanceId === null || group.members.has(memberId)) return group;
  const formerId = staticMemberId(group, instanceId) ?? '';
  const member = group.members.get(formerId);
  return member === undefined ? group : withMember(withoutMember(group, formerId), memberId, member);
}

function updateMetadata(
  group: ConsumerGroupSnapshot,
  event: ConsumerHeartbeatEvent,
  classicMemberMetadata: ClassicMemberMetadata | null,
): ConsumerGroupSnapshot {
  const member = group.members.get(event.memberId) ?? NEW_MEMBER;
  const known = event.memberEpoch === JOIN_EPOCH ? NEW_MEMBER.metadata : member.metadata;
  const metadata: MemberMetadata = {
    instanceId: event.instanceId ?? member.metadata.instanceId,
    rackId: event.rackId ?? known.rackId,
    clientId: event.clientId,
    clientHost: event.clientHost,
    subscribedTopicNames: [...new Set(event.subscribedTopicNames ?? known.subscribedTopicNames)].sort(),
    subscribedTopicRegex: event.subscribedTopicRegex ?? known.subscribedTopicRegex,
    rebalanceTimeoutMs: event.rebalanceTimeoutMs < 0 ? known.rebalanceTimeoutMs : event.rebalanceTimeoutMs,
    serverAssignor: event.serverAssignor ?? known.serverAssignor,
    classicMemberMetadata,
  };
  const differs = (fields: string[]): boolean =>
    JSON.stringify(metadata, fields) !== JSON.stringify(member.metadata, fields);
  if (classicMemberMetadata === null && !differs(Object.keys(metadata))) return group;
  const updated = withMember(group, event.memberId, { ...member, metadata });
  const affectsTargets =
    member === NEW_MEMBER || differs(['subscribedTopicNames', 'subscribedTopicRegex', 'serverAssignor']);
  return affectsTargets ? withNextEpoch(updated) : updated;
}

function updateRegex(
  group: ConsumerGroupSnapshot,
  { memberId, resolvedRegex }: ConsumerHeartbeatEvent,
): ConsumerGroupSnapshot {
  if (resolvedRegex === null) return group;
  const { regex, version } = resolvedRegex;
  const known = group.regexes.get(regex);
  const isSubscribed = group.members.get(memberId)?.metadata.subscribedTopicRegex === regex;
  if (!isSubscribed || (known !== undefined && known.version >= version)) return group;
  const topics =
    known !== undefined && haveSameKeys(known.topics, resolvedRegex.topics) ? known.topics : resolvedRegex.topics;
  const updated = { ...group, regexes: new Map(group.regexes).set(regex, { topics, version }) };
  return topics === known?.topics || group.groupEpoch > group.assignmentEpoch ? updated : withNextEpoch(updated);
}
