/**
 * JoinGroup. A member without an id receives a generated one. From version 4 on, a dynamic member must then join again
 * with this id, so that clients that give up do not leave members behind. All other members join immediately.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { JoinEvent } from '../events.ts';
import type { StepContext } from '../step-context.ts';
import { joinErrorResponse, joinSuccessResponse, delayJoin } from './member-responses.ts';
import type { ClassicGroup } from './classic-group.ts';
import { type ClassicGroupMember, hasProtocols, memberFromJoin, settingsFromJoin } from './classic-group-member.ts';
import { createMemberId } from './member-id.ts';
import { maybeCompleteJoinPhase, markNewMember, rebalance, removeMember, removePendingMember } from './rebalance.ts';
import { extendSession } from './sessions.ts';
import { replaceStaticMember } from './static-member-replacement.ts';

export function join(step: StepContext, group: ClassicGroup, event: JoinEvent): void {
  const reject = (errorCode: number, memberId = event.memberId): void =>
    step.respond(event.token, joinErrorResponse(errorCode, memberId));

  if (group.state === 'Dead') {
    reject(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    return;
  }
  if (!hasCapacityFor(step, group, event)) {
    removeExcessMember(step, group, event.memberId);
    reject(ErrorCode.GROUP_MAX_SIZE_REACHED, '');
    return;
  }
  if (!group.supportsProtocols(event.protocolType, event.protocols)) {
    reject(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
    return;
  }
  if (event.memberId === '') joinWithoutId(step, group, event);
  else joinWithId(step, group, event);
}

/**
 * Returns whether the group has capacity for the member. During PreparingRebalance only delayed joins are counted, so
 * that a group above its limit rejects the members that join last. A returning static member fits into a full group,
 * because it replaces itself.
 */
function hasCapacityFor(step: StepContext, group: ClassicGroup, event: JoinEvent): boolean {
  const memberId = event.memberId === '' ? staticMemberIdOf(group, event) : event.memberId;
  const member = memberId === undefined ? undefined : group.members.get(memberId);
  if (group.state === 'Empty') return true;
  if (group.state === 'PreparingRebalance') {
    return (member !== undefined && member.delayedJoin !== null) || group.delayedJoinCount < step.config.maxSize;
  }
  return member !== undefined || group.members.size < step.config.maxSize;
}

function staticMemberIdOf(group: ClassicGroup, event: JoinEvent): string | undefined {
  return event.groupInstanceId === null ? undefined : group.staticMemberId(event.groupInstanceId);
}

function removeExcessMember(step: StepContext, group: ClassicGroup, memberId: string): void {
  const member = group.members.get(memberId);
  if (member !== undefined) removeMember(step, group, member);
  else if (group.pendingMembers.has(memberId)) removePendingMember(step, group, memberId);
  if (group.state === 'PreparingRebalance') maybeCompleteJoinPhase(step, group);
}

function joinWithoutId(step: StepContext, group: ClassicGroup, event: JoinEvent): void {
  const memberId = createMemberId(event.clientId, event.groupInstanceId, event.uuid);
  if (event.groupInstanceId === null && event.requiresKnownMemberId) {
    assignMemberId(step, group, event, memberId);
    return;
  }
  const previousId = staticMemberIdOf(group, event);
  const previousMember = previousId === undefined ? undefined : group.members.get(previousId);
  if (previousMember !== undefined) replaceStaticMember(step, group, previousMember, memberId, event);
  else addMemberAndRebalance(step, group, memberId, event);
}

function assignMemberId(step: StepContext, group: ClassicGroup, event: JoinEvent, memberId: string): void {
  if (group.pendingMembers.size >= step.config.maxPendingMembers) {
    step.respond(event.token, joinErrorResponse(ErrorCode.GROUP_MAX_SIZE_REACHED, ''));
    return;
  }
  group.pendingMembers.set(memberId, step.monotonicMs + event.sessionTimeoutMs);
  step.arm({ type: 'session', groupId: group.groupId, memberId }, event.sessionTimeoutMs);
  step.debug('assigned a member id, waiting for the member to join', { groupId: group.groupId, memberId });
  step.respond(event.token, joinErrorResponse(ErrorCode.MEMBER_ID_REQUIRED, memberId));
}

function addMemberAndRebalance(step: StepContext, group: ClassicGroup, memberId: string, event: JoinEvent): void {
  const member = memberFromJoin(memberId, event);
  markNewMember(group);
  group.addMember(member);
  if (group.members.size === 1) group.protocolType = event.protocolType;
  delayJoin(step, member, event.token);
  extendSession(step, group, member, step.config.newMemberJoinTimeoutMs);
  rebalance(step, group, `member ${memberId} joins${clientReason(event)}`);
}

function joinWithId(step: StepContext, group: ClassicGroup, event: JoinEvent): void {
  if (group.pendingMembers.has(event.memberId)) {
    // Only dynamic members receive an id in advance. A request that also has an instance id comes from another client.
    if (event.groupInstanceId === null) addMemberAndRebalance(step, group, event.memberId, event);
    else step.respond(event.token, joinErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, event.memberId));
    return;
  }
  const member = group.memberOrError(event.memberId, event.groupInstanceId);
  if (typeof member === 'number') step.respond(event.token, joinErrorResponse(member, event.memberId));
  else rejoin(step, group, member, event);
}

function rejoin(step: StepContext, group: ClassicGroup, member: ClassicGroupMember, event: JoinEvent): void {
  switch (group.state) {
    case 'PreparingRebalance':
      updateMemberAndRebalance(step, group, member, event, 'rejoins');
      return;
    case 'CompletingRebalance':
      // The metadata is unchanged, so the response to the previous join was probably lost. Return the same generation.
      if (hasProtocols(member, event.protocols)) {
        respondWithCurrentGeneration(step, group, member, event);
      } else {
        updateMemberAndRebalance(step, group, member, event, 'changes its metadata');
      }
      return;
    case 'Stable':
      if (group.leaderId === member.memberId) {
        // Only the leader may have noticed a change that affects the assignment, such as new partitions of a topic.
        updateMemberAndRebalance(step, group, member, event, 'is the leader and rejoins');
      } else if (!hasProtocols(member, event.protocols)) {
        updateMemberAndRebalance(step, group, member, event, 'changes its metadata');
      } else {
        respondWithCurrentGeneration(step, group, member, event);
      }
      return;
    case 'Empty':
    case 'Dead':
      step.respond(event.token, joinErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID, event.memberId));
  }
}

function respondWithCurrentGeneration(
  step: StepContext,
  group: ClassicGroup,
  member: ClassicGroupMember,
  event: JoinEvent,
): void {
  extendSession(step, group, member);
  step.respond(event.token, joinSuccessResponse(group, member));
}

function updateMemberAndRebalance(
  step: StepContext,
  group: ClassicGroup,
  member: ClassicGroupMember,
  event: JoinEvent,
  change: string,
): void {
  member.settings = settingsFromJoin(event);
  delayJoin(step, member, event.token);
  rebalance(step, group, `member ${member.memberId} ${change}${clientReason(event)}`);
}

function clientReason(event: JoinEvent): string {
  return event.reason === null || event.reason === '' ? '' : `; client reason: ${event.reason}`;
}
