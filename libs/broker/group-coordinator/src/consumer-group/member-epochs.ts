/** Validates the member epoch of a request. Each function returns an error code. */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { CommitOffsetsEvent } from '../events.ts';
import type { ConsumerGroupSnapshot, CurrentAssignment } from './consumer-group-snapshot.ts';
import { type PartitionId, partitionId } from './partitions.ts';

export const JOIN_EPOCH = 0;
export const LEAVE_EPOCH = -1;
/** A static member leaves, but keeps its partitions until its session expires. */
export const STATIC_LEAVE_EPOCH = -2;

export interface MemberEpoch {
  readonly memberId: string | null;
  /** Negative for clients that are not members. */
  readonly memberEpoch: number;
}

/** The previous epoch is valid if the response with the current one may have been lost (M4). */
export function validateHeartbeatEpoch(
  current: CurrentAssignment,
  epoch: number,
  owned: ReadonlySet<PartitionId> | null,
): number {
  if (epoch <= JOIN_EPOCH || epoch === current.memberEpoch) return ErrorCode.NONE;
  const isPrevious = epoch === current.previousMemberEpoch && epoch < current.memberEpoch;
  const ownsOnlyAssigned = owned !== null && [...owned].every((id) => current.assigned.has(id));
  return isPrevious && ownsOnlyAssigned ? ErrorCode.NONE : ErrorCode.FENCED_MEMBER_EPOCH;
}

/**
 * An earlier epoch is valid for partitions that the member has owned since then (KIP-1251). Otherwise each rebalance
 * would abort the transactions of members that it does not affect.
 */
export function validateCommitEpoch(group: ConsumerGroupSnapshot, event: CommitOffsetsEvent): number {
  const { memberId, generationId: epoch } = event;
  const isTransactional = event.transaction !== undefined;
  if (group.groupEpoch === 0) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  // Producers before KIP-447 do not send the membership of their consumer.
  if (epoch < 0 && (group.members.size === 0 || (isTransactional && memberId === ''))) return ErrorCode.NONE;
  const member = group.members.get(memberId);
  if (member === undefined || epoch < 0) return ErrorCode.UNKNOWN_MEMBER_ID;
  const { current } = member;
  const knowsEpochs = !isTransactional && member.metadata.classicMemberMetadata === null;
  if (knowsEpochs && !event.supportsGroupIdNotFound) return ErrorCode.UNSUPPORTED_VERSION;
  if (epoch === current.memberEpoch) return ErrorCode.NONE;
  const hasOwnedAll = event.topics
    .flatMap(({ topicId, partitions }) => partitions.map(({ partitionIndex }) => partitionId(topicId, partitionIndex)))
    .every((id) => (current.assigned.get(id) ?? current.revoking.get(id) ?? Infinity) <= epoch);
  if (epoch < current.memberEpoch && hasOwnedAll) return ErrorCode.NONE;
  return knowsEpochs ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.ILLEGAL_GENERATION;
}

export function validateFetchEpoch(group: ConsumerGroupSnapshot, { memberId, memberEpoch }: MemberEpoch): number {
  if (memberEpoch < 0) return ErrorCode.NONE;
  const current = group.members.get(memberId ?? '')?.current;
  if (current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  return memberEpoch === current.memberEpoch ? ErrorCode.NONE : ErrorCode.STALE_MEMBER_EPOCH;
}
