/**
 * Converts a group between the protocols. It keeps its offsets, and its members keep their partitions (M7). The first
 * member with the consumer protocol converts a classic group, and the group converts back when the last one has left.
 */
import { CONSUMER_PROTOCOL_TYPE, decodeAssignment, decodeSubscription, ErrorCode } from '@seatlog/kafka-protocol';
import type { GroupConfig } from '../config.ts';
import type { ConsumerHeartbeatEvent } from '../events.ts';
import type { ClassicGroup } from '../group/classic-group.ts';
import { type ClassicGroupMember, metadataFor } from '../group/classic-group-member.ts';
import type { GroupSnapshot } from '../loading/group-snapshot.ts';
import type { ConsumerHeartbeatResponse } from '../responses.ts';
import type { StepContext } from '../step-context.ts';
import { classicAssignment, commonProtocol, idsOf, readConsumerProtocol } from './classic-members.ts';
import {
  type ClusterTopics,
  type ConsumerGroupMember,
  type ConsumerGroupSnapshot,
  NEW_MEMBER,
  NO_GROUP,
} from './consumer-group-snapshot.ts';
import { heartbeatError } from './heartbeat-validation.ts';
import { JOIN_EPOCH } from './member-epochs.ts';
import type { PartitionId } from './partitions.ts';
import { isReconciled } from './reconciliation.ts';
import { subscribedTopics } from './target-assignment.ts';

/** Returns the classic group with the consumer protocol, or the response if it cannot be converted now. */
export function toConsumerGroup(
  group: ClassicGroup,
  { memberEpoch, clusterTopics }: ConsumerHeartbeatEvent,
  { consumerMigrationPolicy: policy }: GroupConfig,
): ConsumerGroupSnapshot | ConsumerHeartbeatResponse {
  if (group.isDead) return heartbeatError(ErrorCode.COORDINATOR_NOT_AVAILABLE);
  if (memberEpoch !== JOIN_EPOCH) return heartbeatError(ErrorCode.UNKNOWN_MEMBER_ID);
  const refuse = (reason: string): ConsumerHeartbeatResponse =>
    heartbeatError(
      ErrorCode.GROUP_ID_NOT_FOUND,
      `The group has members with the classic protocol, and ${reason}. Stop all of them before you change group.protocol.`,
    );
  if (policy === 'disabled' || policy === 'downgrade') return refuse(`group.consumer.migration.policy is ${policy}`);
  if (group.protocolType !== CONSUMER_PROTOCOL_TYPE) return refuse('they are not consumers');
  // Only in a stable group does every partition have a known owner. The client retries.
  if (group.state !== 'Stable' || group.delayedJoinCount > 0)
    return heartbeatError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
  const members = new Map<string, ConsumerGroupMember>();
  for (const member of group.members.values()) {
    const converted = readConsumerProtocol(() => toConsumerMember(group, member, clusterTopics));
    if (converted === null) return refuse('their assignor has a format of its own');
    members.set(member.memberId, converted);
  }
  const snapshot = { ...NO_GROUP, groupEpoch: group.generationId, assignmentEpoch: group.generationId, members };
  return { ...snapshot, topics: subscribedTopics(snapshot, clusterTopics), clusterTopics };
}

/** Returns null if the assignment has user data, which the coordinator could not produce. */
function toConsumerMember(
  group: ClassicGroup,
  member: ClassicGroupMember,
  topics: ClusterTopics,
): ConsumerGroupMember | null {
  const subscription = decodeSubscription(metadataFor(member, group.protocolName));
  const assignment = decodeAssignment(member.assignment);
  if ((assignment.userData?.length ?? 0) > 0) return null;
  const target = new Set(idsOf(assignment.assignedPartitions, topics));
  // A cooperative member may still be revoking what it owned when it joined.
  const revoking = idsOf(subscription.ownedPartitions, topics).filter((id) => !target.has(id));
  const inEpoch = (ids: Iterable<PartitionId>): Map<PartitionId, number> =>
    new Map(Array.from(ids, (id) => [id, group.generationId]));
  const { protocols, sessionTimeoutMs, rebalanceTimeoutMs } = member.settings;
  return {
    metadata: {
      ...NEW_MEMBER.metadata,
      instanceId: member.groupInstanceId,
      rackId: subscription.rackId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      subscribedTopicNames: [...new Set(subscription.topics)].sort(),
      rebalanceTimeoutMs,
      classicMemberMetadata: { sessionTimeoutMs, supportedProtocols: protocols },
    },
    target,
    current: {
      ...NEW_MEMBER.current,
      memberEpoch: group.generationId,
      assigned: inEpoch(target),
      revoking: inEpoch(revoking),
    },
  };
}

/**
 * Returns the group with the classic protocol, or null if it must keep its own. All members must have the current epoch,
 * because it becomes their generation.
 */
export function toClassicGroup(
  group: ConsumerGroupSnapshot,
  { config, wallClockMs }: StepContext,
): GroupSnapshot | null {
  const policy = config.consumerMigrationPolicy;
  if (policy === 'disabled' || policy === 'upgrade' || group.groupEpoch > group.assignmentEpoch) return null;
  for (const { metadata, current } of group.members.values()) {
    if (metadata.classicMemberMetadata === null || !isReconciled(group, current) || current.revoking.size > 0)
      return null;
  }
  const [first] = group.members;
  const protocol = first && commonProtocol(group, first[1].metadata.classicMemberMetadata?.supportedProtocols ?? []);
  if (first === undefined || protocol === undefined) return null;
  return {
    protocolType: CONSUMER_PROTOCOL_TYPE,
    generationId: group.groupEpoch,
    protocolName: protocol.name,
    leaderId: first[0],
    stateTimestamp: wallClockMs,
    members: Array.from(group.members, ([memberId, member]) => {
      const { instanceId, clientId, clientHost, rebalanceTimeoutMs, classicMemberMetadata: classic } = member.metadata;
      return {
        memberId,
        groupInstanceId: instanceId,
        clientId,
        clientHost,
        rebalanceTimeoutMs,
        sessionTimeoutMs: classic?.sessionTimeoutMs ?? 0,
        subscription: (classic?.supportedProtocols.find(({ name }) => name === protocol.name) ?? protocol).metadata,
        assignment: classicAssignment(group, member),
      };
    }),
  };
}
