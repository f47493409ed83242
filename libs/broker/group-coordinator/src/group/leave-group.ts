import { ErrorCode } from '@seatlog/kafka-protocol';
import type { LeaveEvent, LeavingMember } from '../events.ts';
import type { LeaveResponse } from '../responses.ts';
import type { StepContext } from '../step-context.ts';
import type { ClassicGroup } from './classic-group.ts';
import { rebalanceAfterRemoval, maybeCompleteJoinPhase, removeMember, removePendingMember } from './rebalance.ts';
import { hasSessionExpired } from './sessions.ts';
import { storeDepartures } from './stored-group.ts';

export function leave(step: StepContext, group: ClassicGroup | undefined, event: LeaveEvent): void {
  if (group?.state === 'Dead') {
    step.respond(event.token, {
      type: 'leave',
      errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
      members: [],
    });
    return;
  }
  const left: string[] = [];
  const members = event.members.map((leaving) => {
    const errorCode = group === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : removeLeavingMember(step, group, leaving);
    if (errorCode === ErrorCode.NONE) left.push(describeLeavingMember(leaving));
    return { memberId: leaving.memberId, groupInstanceId: leaving.groupInstanceId, errorCode };
  });
  const response: LeaveResponse = { type: 'leave', errorCode: ErrorCode.NONE, members };
  if (group === undefined || left.length === 0) {
    step.respond(event.token, response);
    return;
  }
  storeDepartures(step, group, { token: event.token, response });
  step.info('members left the group', { groupId: group.groupId, members: left.join(', ') });
  rebalanceAfterRemoval(step, group, `members left: ${left.join(', ')}`);
}

function describeLeavingMember(leaving: LeavingMember): string {
  const member = leaving.memberId === '' ? `instance ${leaving.groupInstanceId ?? ''}` : leaving.memberId;
  return leaving.reason === null || leaving.reason === '' ? member : `${member} (${leaving.reason})`;
}

/** An operator removes a static member with its instance id alone. Other members leave with their member id. */
function removeLeavingMember(step: StepContext, group: ClassicGroup, leaving: LeavingMember): number {
  const { groupInstanceId } = leaving;
  if (leaving.memberId !== '' && group.pendingMembers.has(leaving.memberId)) {
    removePendingMember(step, group, leaving.memberId);
    return ErrorCode.NONE;
  }
  const memberId =
    leaving.memberId === '' && groupInstanceId !== null ? group.staticMemberId(groupInstanceId) : leaving.memberId;
  if (memberId === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  const member = group.memberOrError(memberId, groupInstanceId);
  if (typeof member === 'number') return member;
  removeMember(step, group, member);
  return ErrorCode.NONE;
}

export function onSessionTimer(step: StepContext, group: ClassicGroup, memberId: string): void {
  const pendingDeadline = group.pendingMembers.get(memberId);
  if (pendingDeadline !== undefined) {
    onPendingMemberTimer(step, group, memberId, pendingDeadline);
    return;
  }
  const member = group.members.get(memberId);
  if (member === undefined || !hasSessionExpired(step, group, member)) return;
  step.info('removing member: session expired', { groupId: group.groupId, memberId });
  removeMember(step, group, member);
  rebalanceAfterRemoval(step, group, `session of ${memberId} expired`);
  storeDepartures(step, group, null);
}

function onPendingMemberTimer(step: StepContext, group: ClassicGroup, memberId: string, deadline: number): void {
  if (step.monotonicMs < deadline) {
    step.arm({ type: 'session', groupId: group.groupId, memberId }, deadline - step.monotonicMs);
    return;
  }
  step.info('removing pending member: it did not join in time', { groupId: group.groupId, memberId });
  removePendingMember(step, group, memberId);
  if (group.state === 'PreparingRebalance') maybeCompleteJoinPhase(step, group);
}
