import {
  CONSUMER_PROTOCOL_TYPE,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
  type apis,
  type ConsumerSubscription,
  type RequestInput,
} from '@seatlog/kafka-protocol';
import { KafkaClientError } from '../../errors.ts';
import { partitionsByTopic, type TopicPartitions } from '../../topic-lists.ts';
import type { Assignor, AssignorMember } from '../assignors/assignor.ts';
import type { ConsumerSettings } from '../consumer-options.ts';
import type { JoinedMember, MemberAssignment } from './group-events.ts';
import type { TopicPartition } from '../types.ts';

export function joinRequest(
  groupId: string,
  settings: ConsumerSettings,
  topics: readonly string[],
  member: {
    readonly memberId: string;
    readonly owned: readonly TopicPartition[];
    readonly generation: number;
  },
  version: number,
): RequestInput<typeof apis.joinGroup> {
  const metadata = encodeSubscription({
    topics: [...topics].sort(),
    userData: null,
    ownedPartitions: partitionsByTopic(member.owned),
    generationId: member.generation,
  });
  return {
    groupId,
    sessionTimeoutMs: settings.sessionTimeoutMs,
    rebalanceTimeoutMs: settings.maxPollIntervalMs,
    memberId: member.memberId,
    ...(version >= 5 ? { groupInstanceId: settings.groupInstanceId } : {}),
    protocolType: CONSUMER_PROTOCOL_TYPE,
    protocols: settings.assignors.map(({ name }) => ({ name, metadata })),
  };
}

export function syncRequest(
  groupId: string,
  groupInstanceId: string | null,
  protocolName: string,
  member: { readonly memberId: string; readonly generation: number },
  assignments: readonly MemberAssignment[],
  version: number,
): RequestInput<typeof apis.syncGroup> {
  return {
    groupId,
    generationId: member.generation,
    memberId: member.memberId,
    ...(version >= 3 ? { groupInstanceId } : {}),
    ...(version >= 5 ? { protocolType: CONSUMER_PROTOCOL_TYPE, protocolName } : {}),
    assignments,
  };
}

export function leaveRequest(groupId: string, memberId: string, version: number): RequestInput<typeof apis.leaveGroup> {
  return version >= 3 ? { groupId, members: [{ memberId }] } : { groupId, memberId };
}

const NO_SUBSCRIPTION: Pick<ConsumerSubscription, 'topics' | 'ownedPartitions' | 'generationId'> = {
  topics: [],
  ownedPartitions: [],
  generationId: -1,
};

/**
 * Decodes the members' subscriptions for the assignor. A member whose subscription cannot be decoded gets no
 * partitions, so that it does not stop the rebalance of the others.
 */
export function decodeMembers(
  members: readonly JoinedMember[],
  onUnreadable: (memberId: string, cause: unknown) => void,
): AssignorMember[] {
  return members.map(({ memberId, groupInstanceId, metadata }) => {
    let subscription = NO_SUBSCRIPTION;
    try {
      subscription = decodeSubscription(metadata);
    } catch (cause) {
      onUnreadable(memberId, cause);
    }
    const { topics, ownedPartitions, generationId } = subscription;
    return {
      memberId,
      groupInstanceId,
      topics,
      owned: flatten(ownedPartitions),
      generation: generationId,
    };
  });
}

export function computeAssignments(
  assignor: Assignor,
  members: readonly AssignorMember[],
  partitionCounts: ReadonlyMap<string, number>,
): MemberAssignment[] {
  return Array.from(assignor.assign(members, partitionCounts), ([memberId, partitions]) => ({
    memberId,
    assignment: encodeAssignment({ assignedPartitions: partitionsByTopic(partitions) }),
  }));
}

/** Decodes an assignment that the group leader computed. */
export function decodePartitions(assignment: Uint8Array): TopicPartition[] {
  try {
    return flatten(decodeAssignment(assignment).assignedPartitions);
  } catch (cause) {
    throw new KafkaClientError('MALFORMED_RESPONSE', 'the assignment of a member cannot be decoded', {
      retriable: false,
      hint: 'check which client is the leader of the group, because it computed the assignment',
      cause,
    });
  }
}

function flatten(topics: readonly TopicPartitions[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
