/**
 * Immutable state of a group with the consumer protocol (KIP-848). A change must keep the identity of all parts that it
 * does not affect, because the records to write are derived by comparing two snapshots.
 */
import type { PartitionId } from './partitions.ts';

/** The topics of the cluster by name. A change must create a new map. */
export type ClusterTopics = ReadonlyMap<string, { readonly id: string; readonly partitions: readonly unknown[] }>;

export interface SubscribedTopic {
  readonly topicId: string;
  readonly topicName: string;
  readonly numPartitions: number;
}

export interface ClassicMemberMetadata {
  readonly sessionTimeoutMs: number;
  readonly supportedProtocols: readonly { readonly name: string; readonly metadata: Uint8Array }[];
}

export interface MemberMetadata {
  readonly instanceId: string | null;
  readonly rackId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  /** Sorted, without duplicates. */
  readonly subscribedTopicNames: readonly string[];
  /** Empty if the member has none. */
  readonly subscribedTopicRegex: string;
  readonly rebalanceTimeoutMs: number;
  readonly serverAssignor: string | null;
  /** Null unless the member uses the classic protocol. */
  readonly classicMemberMetadata: ClassicMemberMetadata | null;
}

/** Partitions, each with the member epoch in which it was assigned (KIP-1251). */
export type PartitionEpochs = ReadonlyMap<PartitionId, number>;

export interface CurrentAssignment {
  readonly memberEpoch: number;
  readonly previousMemberEpoch: number;
  readonly assigned: PartitionEpochs;
  /** The member owns these partitions until it confirms that it has revoked them. */
  readonly revoking: PartitionEpochs;
  /** Whether other members still own a part of this member's target. */
  readonly hasUnreleased: boolean;
}

export interface ConsumerGroupMember {
  readonly metadata: MemberMetadata;
  readonly target: ReadonlySet<PartitionId>;
  readonly current: CurrentAssignment;
}

export interface ResolvedRegex {
  readonly topics: ReadonlySet<string>;
  /** Offset of the cluster metadata with which the expression was resolved. */
  readonly version: number;
}

export interface ConsumerGroupSnapshot {
  /** 0 if the group does not exist. */
  readonly groupEpoch: number;
  /** The group epoch for which the targets of the members were computed. */
  readonly assignmentEpoch: number;
  readonly members: ReadonlyMap<string, ConsumerGroupMember>;
  readonly regexes: ReadonlyMap<string, ResolvedRegex>;
  /** The subscribed topics that exist, sorted by name. */
  readonly topics: readonly SubscribedTopic[];
  /** The source of `topics`. It is not stored, and only avoids a comparison per heartbeat. */
  readonly clusterTopics: ClusterTopics | null;
}

export const NO_GROUP: ConsumerGroupSnapshot = {
  groupEpoch: 0,
  assignmentEpoch: 0,
  members: new Map(),
  regexes: new Map(),
  topics: [],
  clusterTopics: null,
};

export const NEW_MEMBER: ConsumerGroupMember = {
  metadata: {
    instanceId: null,
    rackId: null,
    clientId: '',
    clientHost: '',
    subscribedTopicNames: [],
    subscribedTopicRegex: '',
    rebalanceTimeoutMs: -1,
    serverAssignor: null,
    classicMemberMetadata: null,
  },
  target: new Set(),
  current: { memberEpoch: 0, previousMemberEpoch: -1, assigned: new Map(), revoking: new Map(), hasUnreleased: false },
};

export function withMember(
  group: ConsumerGroupSnapshot,
  memberId: string,
  member: ConsumerGroupMember,
): ConsumerGroupSnapshot {
  return { ...group, members: new Map(group.members).set(memberId, member) };
}

export function withoutMember(group: ConsumerGroupSnapshot, memberId: string): ConsumerGroupSnapshot {
  const members = new Map(group.members);
  members.delete(memberId);
  return { ...group, members };
}

/** Makes the target assignment obsolete, and drops the expressions that no member uses. */
export function withNextEpoch(group: ConsumerGroupSnapshot): ConsumerGroupSnapshot {
  const used = new Set(Array.from(group.members.values(), ({ metadata }) => metadata.subscribedTopicRegex));
  const regexes = new Map([...group.regexes].filter(([regex]) => used.has(regex)));
  return { ...group, regexes, groupEpoch: group.groupEpoch + 1 };
}

export function staticMemberId(group: ConsumerGroupSnapshot, instanceId: string): string | undefined {
  for (const [memberId, { metadata }] of group.members) if (metadata.instanceId === instanceId) return memberId;
  return undefined;
}

export function topicNamesOf(group: ConsumerGroupSnapshot, { metadata }: ConsumerGroupMember): string[] {
  return [...metadata.subscribedTopicNames, ...(group.regexes.get(metadata.subscribedTopicRegex)?.topics ?? [])];
}

export function subscribedTopicNames(group: ConsumerGroupSnapshot): ReadonlySet<string> {
  return new Set([...group.members.values()].flatMap((member) => topicNamesOf(group, member)));
}
