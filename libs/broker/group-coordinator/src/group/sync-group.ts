import { ErrorCode } from '@seatlog/kafka-protocol';
import { copyBytes } from '../byte-copy.ts';
import type { HeartbeatEvent, SyncEvent } from '../events.ts';
import type { StepContext } from '../step-context.ts';
import { delaySync, syncErrorResponse, syncSuccessResponse } from './member-responses.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { ClassicGroupMember } from './classic-group-member.ts';
import { removePendingSync } from './rebalance.ts';
import { extendSession } from './sessions.ts';
import { storeGroup } from './stored-group.ts';

const EMPTY_BYTES = new Uint8Array(0);

function validateMember(
  group: ClassicGroup | undefined,
  request: Pick<SyncEvent, 'memberId' | 'generationId' | 'groupInstanceId'>,
): { readonly group: ClassicGroup; readonly member: ClassicGroupMember } | number {
  if (group === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const member = group.memberOrError(request.memberId, request.groupInstanceId);
  if (typeof member === 'number') return member;
  if (request.generationId !== group.generationId) return ErrorCode.ILLEGAL_GENERATION;
  return { group, member };
}

export function sync(step: StepContext, existing: ClassicGroup | undefined, event: SyncEvent): void {
  const validated = validateMember(existing, event);
  if (typeof validated === 'number') {
    step.respond(event.token, syncErrorResponse(validated));
    return;
  }
  const { group, member } = validated;
  if (
    (event.protocolType !== null && event.protocolType !== group.protocolType) ||
    (event.protocolName !== null && event.protocolName !== group.protocolName)
  ) {
    step.respond(event.token, syncErrorResponse(ErrorCode.INCONSISTENT_GROUP_PROTOCOL));
    return;
  }
  switch (group.state) {
    case 'PreparingRebalance':
      step.respond(event.token, syncErrorResponse(ErrorCode.REBALANCE_IN_PROGRESS));
      return;
    case 'CompletingRebalance':
      delaySync(step, member, event.token);
      removePendingSync(step, group, member);
      // The leader may retry because its first response was lost. The assignment is already being stored.
      if (group.leaderId === member.memberId && !group.isStoringAssignment) {
        storeAssignment(step, group, event);
      }
      return;
    case 'Stable':
      removePendingSync(step, group, member);
      step.respond(event.token, syncSuccessResponse(group, member));
      return;
    case 'Empty':
    case 'Dead':
      step.respond(event.token, syncErrorResponse(ErrorCode.UNKNOWN_MEMBER_ID));
  }
}

/** Members without an assignment get an empty one. Assignments of unknown members are ignored. */
function storeAssignment(step: StepContext, group: ClassicGroup, event: SyncEvent): void {
  group.isStoringAssignment = true;
  const assignments = new Map<string, Uint8Array>();
  for (const { memberId, assignment } of event.assignments) {
    if (group.members.has(memberId)) assignments.set(memberId, copyBytes(assignment));
  }
  const snapshot = group.snapshot(({ memberId }) => assignments.get(memberId) ?? EMPTY_BYTES);
  storeGroup(step, group, snapshot, {
    type: 'assignment',
    groupId: group.groupId,
    generationId: group.generationId,
    assignments,
  });
}

export function heartbeat(step: StepContext, existing: ClassicGroup | undefined, event: HeartbeatEvent): void {
  const validated = validateMember(existing, event);
  if (typeof validated === 'number') {
    step.respond(event.token, { type: 'heartbeat', errorCode: validated });
    return;
  }
  const { group, member } = validated;
  extendSession(step, group, member);
  step.respond(event.token, {
    type: 'heartbeat',
    errorCode: group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE,
  });
}
