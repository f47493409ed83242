/**
 * OffsetCommit and TxnOffsetCommit. Members commit in their generation. Clients without a membership can commit for a
 * group that has no members. A commit is acknowledged and visible to fetches when it is replicated.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import { ConsumerGroup } from '../consumer-group/consumer-group.ts';
import { validateCommitEpoch } from '../consumer-group/member-epochs.ts';
import type { CommitOffsetsEvent } from '../events.ts';
import { ClassicGroup } from '../group/classic-group.ts';
import { extendSession } from '../group/sessions.ts';
import type { OffsetEntry } from './committed-offsets.ts';
import { offsetCommitRecord } from '../records/offset-commit-record.ts';
import type { CommitOffsetsResponse } from '../responses.ts';
import type { Group, GroupMetadataManager } from '../group-metadata-manager.ts';
import type { StepContext } from '../step-context.ts';

const DEFAULT_RETENTION_TIME = -1;

export function commitOffsets(step: StepContext, state: GroupMetadataManager, event: CommitOffsetsEvent): void {
  const group = getGroupForCommit(state, event);
  const validationError = typeof group === 'number' ? group : validateOffsetCommit(group, event);
  if (validationError !== ErrorCode.NONE || typeof group === 'number') {
    step.respond(
      event.token,
      buildResponse(event, () => validationError),
    );
    return;
  }
  if (group instanceof ClassicGroup) extendMemberSession(step, group, event.memberId);

  const isTooLong = (text: string | null): boolean =>
    text !== null && text.length > step.config.offsetMetadataMaxLength;
  const offsets = offsetsToWrite(step, event).filter(({ committed }) => !isTooLong(committed.metadata));
  const responseFor = (errorCode: number): CommitOffsetsResponse =>
    buildResponse(event, (metadata) => (isTooLong(metadata) ? ErrorCode.OFFSET_METADATA_TOO_LARGE : errorCode));
  if (offsets.length === 0) {
    step.respond(event.token, responseFor(ErrorCode.NONE));
    if (group instanceof ClassicGroup) state.removeIfEmpty(group);
    return;
  }
  writeOffsets(step, state, event, offsets, responseFor);
}

function getGroupForCommit(state: GroupMetadataManager, event: CommitOffsetsEvent): Group | number {
  const existing = state.findGroup(event.groupId);
  if (existing !== undefined) return existing;
  // A request without a generation does not use group management, so the group is created if necessary.
  if (event.generationId < 0) return state.getOrCreateGroup(event.groupId);
  return event.supportsGroupIdNotFound ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION;
}

function validateOffsetCommit(group: Group, event: CommitOffsetsEvent): number {
  if (group instanceof ConsumerGroup) return validateCommitEpoch(group.latest, event);
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (event.generationId < 0 && group.state === 'Empty') return ErrorCode.NONE;
  if (event.generationId < 0 && event.memberId === '' && event.groupInstanceId === null) {
    // Producers before KIP-447 do not send the membership of their consumer.
    return event.transaction === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : ErrorCode.NONE;
  }
  const member = group.memberOrError(event.memberId, event.groupInstanceId);
  if (typeof member === 'number') return member;
  if (event.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  if (event.transaction !== undefined) return ErrorCode.NONE;
  // The member does not know the assignment of this generation yet, so these offsets belong to the previous one.
  return group.state === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

function extendMemberSession(step: StepContext, group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId);
  if (member !== undefined) extendSession(step, group, member);
}

function offsetsToWrite(step: StepContext, event: CommitOffsetsEvent): OffsetEntry[] {
  const expireTimestamp =
    event.retentionTimeMs === DEFAULT_RETENTION_TIME ? null : step.wallClockMs + event.retentionTimeMs;
  return event.topics.flatMap((topic) =>
    topic.partitions.map((partition) => ({
      topic: topic.name,
      partition: partition.partitionIndex,
      committed: {
        offset: partition.committedOffset,
        leaderEpoch: partition.committedLeaderEpoch,
        metadata: partition.committedMetadata ?? '',
        commitTimestamp: step.wallClockMs,
        expireTimestamp,
        topicId: topic.topicId,
      },
    })),
  );
}

function writeOffsets(
  step: StepContext,
  state: GroupMetadataManager,
  event: CommitOffsetsEvent,
  offsets: readonly OffsetEntry[],
  responseFor: (errorCode: number) => CommitOffsetsResponse,
): void {
  const { groupId, token, transaction } = event;
  state.pendingOffsetsFor(event).add(groupId, offsets);
  const records = offsets.map(({ topic, partition, committed }) =>
    offsetCommitRecord(groupId, topic, partition, committed),
  );
  step.append(records, { type: 'offsets', groupId, offsets, transaction, token, responseFor });
}

function buildResponse(
  event: CommitOffsetsEvent,
  errorCodeFor: (metadata: string | null) => number,
): CommitOffsetsResponse {
  return {
    type: 'commit-offsets',
    topics: event.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex, committedMetadata }) => ({
        partitionIndex,
        errorCode: errorCodeFor(committedMetadata),
      })),
    })),
  };
}
