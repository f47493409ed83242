/**
 * Replaces a static member that rejoins without its member id after a restart. It gets a new id, and requests with the
 * previous id are fenced. A stable group needs no rebalance if the selected protocol stays the same; the member then
 * keeps its assignment.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { JoinEvent } from '../events.ts';
import type { PendingWrite } from '../pending-writes.ts';
import type { StepContext } from '../step-context.ts';
import {
  respondToDelayedJoin,
  failDelayedRequests,
  joinErrorResponse,
  joinSuccessResponse,
  delayJoin,
} from './member-responses.ts';
import type { ClassicGroup } from './classic-group.ts';
import { type ClassicGroupMember, settingsFromJoin } from './classic-group-member.ts';
import { rebalance } from './rebalance.ts';
import { endSession, extendSession } from './sessions.ts';
import { storeGroup } from './stored-group.ts';

type StaticRename = Extract<PendingWrite, { type: 'static-rename' }>;

export function replaceStaticMember(
  step: StepContext,
  group: ClassicGroup,
  previousMember: ClassicGroupMember,
  memberId: string,
  event: JoinEvent,
): void {
  const formerLeaderId = group.leaderId ?? '';
  step.info('replacing static member', {
    groupId: group.groupId,
    instanceId: event.groupInstanceId ?? '',
    memberId,
    formerMemberId: previousMember.memberId,
  });
  failDelayedRequests(step, previousMember, ErrorCode.FENCED_INSTANCE_ID);
  endSession(step, group, previousMember.memberId);
  const member = group.renameStaticMember(previousMember, memberId);
  member.settings = settingsFromJoin(event);
  extendSession(step, group, member);
  delayJoin(step, member, event.token);

  if (group.state === 'Stable' && group.selectProtocol() === group.protocolName) {
    const snapshot = group.snapshot((each) => each.assignment);
    storeGroup(step, group, snapshot, {
      type: 'static-rename',
      groupId: group.groupId,
      memberId,
      formerMemberId: previousMember.memberId,
      generationId: group.generationId,
      formerLeaderId,
      supportsSkippingAssignment: event.supportsSkippingAssignment,
    });
    return;
  }
  rebalance(step, group, `static member ${memberId} replaces ${previousMember.memberId}`);
}

export function completeStaticReplacement(step: StepContext, group: ClassicGroup, write: StaticRename): void {
  const member = findMemberWithDelayedJoin(group, write);
  if (member === undefined) return;
  const isLeader = group.leaderId === member.memberId;
  const response = joinSuccessResponse(group, member);
  respondToDelayedJoin(
    step,
    member,
    // The leader must not compute a new assignment, because no member would request it. Clients that support it
    // receive `skipAssignment`; others receive the previous id as the leader, so that they do not consider themselves
    // the leader.
    write.supportsSkippingAssignment
      ? { ...response, skipAssignment: isLeader }
      : { ...response, leader: write.formerLeaderId, members: [] },
  );
  extendSession(step, group, member);
}

export function revertStaticReplacement(
  step: StepContext,
  group: ClassicGroup,
  write: StaticRename,
  errorCode: number,
): void {
  const member = findMemberWithDelayedJoin(group, write);
  if (member === undefined) return;
  respondToDelayedJoin(step, member, joinErrorResponse(errorCode, ''));
  endSession(step, group, member.memberId);
  extendSession(step, group, group.renameStaticMember(member, write.formerMemberId));
}

/**
 * Returns the member if the generation is unchanged and its join is delayed. Otherwise the next generation completes
 * the join.
 */
function findMemberWithDelayedJoin(group: ClassicGroup, write: StaticRename): ClassicGroupMember | undefined {
  if (group.state !== 'Stable' || group.generationId !== write.generationId) return undefined;
  const member = group.members.get(write.memberId);
  return member?.delayedJoin === null ? undefined : member;
}
