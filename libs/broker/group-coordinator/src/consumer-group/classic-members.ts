/**
 * Members that use the classic protocol in a group with the consumer protocol, during a rolling change (M7). A JoinGroup
 * acts as a full heartbeat, the generation is the member epoch, and the coordinator assigns the partitions. A Heartbeat
 * returns REBALANCE_IN_PROGRESS to make this member alone join again.
 */
import {
  CONSUMER_PROTOCOL_TYPE,
  type ConsumerSubscription,
  consumerAssignment,
  decodeSubscription,
  encodeAssignment,
  ErrorCode,
  ProtocolError,
} from '@seatlog/kafka-protocol';
import type { GroupConfig } from '../config.ts';
import type { GroupProtocol, HeartbeatEvent, JoinEvent, SyncEvent } from '../events.ts';
import { settingsFromJoin } from '../group/classic-group-member.ts';
import { createMemberId } from '../group/member-id.ts';
import { joinErrorResponse, syncErrorResponse } from '../group/member-responses.ts';
import {
  type ClassicMemberMetadata,
  type ClusterTopics,
  type ConsumerGroupMember,
  type ConsumerGroupSnapshot,
  staticMemberId,
  withMember,
} from './consumer-group-snapshot.ts';
import { JOIN_EPOCH } from './member-epochs.ts';
import { applyHeartbeat, type Outcome } from './membership.ts';
import { byTopic, type PartitionId, partitionId } from './partitions.ts';
import { reconcile } from './reconciliation.ts';
import { updateTargetAssignment } from './target-assignment.ts';

export function applyClassicJoin(before: ConsumerGroupSnapshot, event: JoinEvent, config: GroupConfig): Outcome {
  const { groupInstanceId: instanceId, clientId, clusterTopics } = event;
  const reject = (errorCode: number, id = event.memberId): Outcome => ({
    group: before,
    response: joinErrorResponse(errorCode, id),
  });
  const { protocols, sessionTimeoutMs, rebalanceTimeoutMs } = settingsFromJoin(event);
  const protocol = event.protocolType === CONSUMER_PROTOCOL_TYPE ? commonProtocol(before, protocols) : undefined;
  const subscription = protocol && readConsumerProtocol(() => decodeSubscription(protocol.metadata));
  if (protocol === undefined || !subscription) return reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
  const memberId = event.memberId || createMemberId(clientId, instanceId, event.uuid);
  if (event.memberId === '' && instanceId === null && event.requiresKnownMemberId) {
    return reject(ErrorCode.MEMBER_ID_REQUIRED, memberId);
  }
  const instanceError = event.memberId === '' ? null : validateInstance(before, event);
  if (instanceError !== null) return reject(instanceError);
  const { group, response } = applyHeartbeat(
    before,
    {
      ...event,
      type: 'consumer-heartbeat',
      memberId,
      memberEpoch: JOIN_EPOCH,
      instanceId,
      rackId: subscription.rackId,
      rebalanceTimeoutMs,
      subscribedTopicNames: subscription.topics,
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: byTopic(idsOf(subscription.ownedPartitions, clusterTopics)),
      resolvedRegex: null,
    },
    config,
    { sessionTimeoutMs, supportedProtocols: protocols },
  );
  if (response.errorCode !== ErrorCode.NONE) return reject(response.errorCode);
  // No member is the leader, so none computes an assignment.
  const generation = {
    generationId: response.memberEpoch,
    protocolType: event.protocolType,
    protocolName: protocol.name,
  };
  return { group, response: { ...joinErrorResponse(ErrorCode.NONE, memberId), ...generation } };
}

export function applyClassicSync(group: ConsumerGroupSnapshot, event: SyncEvent): Outcome {
  const member = memberOrError(group, event);
  if (typeof member === 'number') return { group, response: syncErrorResponse(member) };
  const { protocolType, protocolName } = event;
  const assignment = classicAssignment(group, member);
  return { group, response: { type: 'sync', errorCode: ErrorCode.NONE, protocolType, protocolName, assignment } };
}

export function applyClassicHeartbeat(
  before: ConsumerGroupSnapshot,
  event: HeartbeatEvent,
  config: GroupConfig,
): Outcome {
  const known = memberOrError(before, event);
  if (typeof known === 'number') return { group: before, response: { type: 'heartbeat', errorCode: known } };
  const group = updateTargetAssignment(before, event.clusterTopics, config.consumerAssignors);
  const member = group.members.get(event.memberId) ?? known;
  const current = reconcile(group, member, null);
  const mustJoin = current !== member.current || current.revoking.size > 0;
  // Only a join can give the member a new epoch. A revocation starts here, so that it has a deadline (M5).
  const startsRevoking = current !== member.current && current.revoking.size > 0;
  return {
    group: startsRevoking ? withMember(group, event.memberId, { ...member, current }) : group,
    response: { type: 'heartbeat', errorCode: mustJoin ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE },
  };
}

/** Returns the first of these protocols that all classic members support. */
export function commonProtocol(
  group: ConsumerGroupSnapshot,
  protocols: readonly GroupProtocol[],
): GroupProtocol | undefined {
  const members = [...group.members.values()].flatMap(({ metadata }): readonly ClassicMemberMetadata[] =>
    metadata.classicMemberMetadata === null ? [] : [metadata.classicMemberMetadata],
  );
  return protocols.find(({ name }) =>
    members.every(({ supportedProtocols }) => supportedProtocols.some((own) => own.name === name)),
  );
}

/** Encodes the assignment in the version of the member's subscription. */
export function classicAssignment(
  group: ConsumerGroupSnapshot,
  { current, metadata }: ConsumerGroupMember,
): Uint8Array {
  const names = new Map(group.topics.map(({ topicId, topicName }) => [topicId, topicName]));
  const assignedPartitions = byTopic(current.assigned.keys()).flatMap(({ topicId, partitions }) => {
    const topic = names.get(topicId);
    return topic === undefined ? [] : [{ topic, partitions }];
  });
  const version = metadata.classicMemberMetadata?.supportedProtocols[0]?.metadata[1] ?? 0;
  return encodeAssignment({ assignedPartitions }, Math.min(version, consumerAssignment.maxVersion));
}

/** Leaves out the partitions that do not exist. */
export function idsOf(topics: ConsumerSubscription['ownedPartitions'], clusterTopics: ClusterTopics): PartitionId[] {
  return topics.flatMap(({ topic: name, partitions }) => {
    const topic = clusterTopics.get(name);
    if (topic === undefined) return [];
    return partitions.filter((index) => index in topic.partitions).map((index) => partitionId(topic.id, index));
  });
}

/** Returns null if the bytes of a client are malformed. */
export function readConsumerProtocol<Value>(decode: () => Value): Value | null {
  try {
    return decode();
  } catch (error) {
    if (error instanceof ProtocolError) return null;
    throw error;
  }
}

function memberOrError(group: ConsumerGroupSnapshot, event: SyncEvent | HeartbeatEvent): ConsumerGroupMember | number {
  const instanceError = validateInstance(group, event);
  if (instanceError !== null) return instanceError;
  const member = group.members.get(event.memberId);
  if (member === undefined || member.metadata.classicMemberMetadata === null) return ErrorCode.UNKNOWN_MEMBER_ID;
  return event.generationId === member.current.memberEpoch ? member : ErrorCode.ILLEGAL_GENERATION;
}

function validateInstance(
  group: ConsumerGroupSnapshot,
  { memberId, groupInstanceId }: Pick<JoinEvent, 'memberId' | 'groupInstanceId'>,
): number | null {
  const owner = groupInstanceId === null ? memberId : staticMemberId(group, groupInstanceId);
  if (owner === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return owner === memberId ? null : ErrorCode.FENCED_INSTANCE_ID;
}
