/**
 * Rebalances of a group, with all state transitions except those to and from Dead (see `group-state.ts`).
 *
 * A rebalance has two phases. In PreparingRebalance, members join and wait. When all existing members have joined or
 * the rebalance timeout has expired, the generation is incremented and all joins are completed. In
 * CompletingRebalance, members request their assignment and wait. The leader sends the assignment, and when it is
 * replicated the group is Stable.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { StepContext } from '../step-context.ts';
import {
  respondToDelayedJoin,
  respondToDelayedSync,
  failDelayedRequests,
  joinSuccessResponse,
  syncErrorResponse,
  syncSuccessResponse,
} from './member-responses.ts';
import type { ClassicGroup } from './classic-group.ts';
import type { ClassicGroupMember } from './classic-group-member.ts';
import { endSession, extendSession } from './sessions.ts';
import { storeGroup } from './stored-group.ts';

const EMPTY_BYTES = new Uint8Array(0);

/** Starts a rebalance. If one is in progress, completes its join phase once all members have joined. */
export function rebalance(step: StepContext, group: ClassicGroup, reason: string): void {
  if (group.state !== 'PreparingRebalance') prepareRebalance(step, group, reason);
  maybeCompleteJoinPhase(step, group);
}

function prepareRebalance(step: StepContext, group: ClassicGroup, reason: string): void {
  if (group.state === 'CompletingRebalance') {
    resetAssignments(step, group, ErrorCode.REBALANCE_IN_PROGRESS);
  }
  cancelPendingSyncs(step, group);
  group.isStoringAssignment = false;
  const isInitial = group.state === 'Empty';
  group.transitionTo('PreparingRebalance', step.wallClockMs);
  if (isInitial) {
    const delayMs = step.config.initialRebalanceDelayMs;
    group.joinPhase = {
      type: 'initial',
      deadline: step.monotonicMs + delayMs,
      extensionMs: delayMs,
      remainingMs: Math.max(group.rebalanceTimeoutMs - delayMs, 0),
      hasNewMember: false,
    };
    armRebalanceTimer(step, group, delayMs);
  } else {
    startJoinPhase(step, group);
  }
  step.info('preparing to rebalance group', {
    groupId: group.groupId,
    generation: group.generationId,
    members: group.members.size,
    reason,
  });
}

function startJoinPhase(step: StepContext, group: ClassicGroup): void {
  const timeoutMs = group.rebalanceTimeoutMs;
  group.joinPhase = { type: 'rejoin', deadline: step.monotonicMs + timeoutMs };
  armRebalanceTimer(step, group, timeoutMs);
}

function armRebalanceTimer(step: StepContext, group: ClassicGroup, delayMs: number): void {
  step.arm({ type: 'rebalance', groupId: group.groupId }, delayMs);
}

/** The first generation always waits for its whole delay, because it is unknown who else will join. */
export function maybeCompleteJoinPhase(step: StepContext, group: ClassicGroup): void {
  if (group.joinPhase?.type === 'rejoin' && group.hasAllMembersJoined) completeJoinPhase(step, group);
}

/** A new member extends the delay of the first generation. */
export function markNewMember(group: ClassicGroup): void {
  if (group.joinPhase?.type === 'initial') group.joinPhase.hasNewMember = true;
}

export function onRebalanceTimer(step: StepContext, group: ClassicGroup): void {
  const phase = group.joinPhase;
  if (group.state !== 'PreparingRebalance' || phase === null) return;
  if (step.monotonicMs < phase.deadline) {
    armRebalanceTimer(step, group, phase.deadline - step.monotonicMs);
    return;
  }
  if (phase.type === 'initial' && phase.hasNewMember && phase.remainingMs > 0) {
    const extensionMs = Math.min(step.config.initialRebalanceDelayMs, phase.remainingMs);
    phase.remainingMs = Math.max(phase.remainingMs - phase.extensionMs, 0);
    phase.extensionMs = extensionMs;
    phase.deadline = step.monotonicMs + extensionMs;
    phase.hasNewMember = false;
    armRebalanceTimer(step, group, extensionMs);
    return;
  }
  completeJoinPhase(step, group);
}

function completeJoinPhase(step: StepContext, group: ClassicGroup): void {
  step.cancel({ type: 'rebalance', groupId: group.groupId });
  for (const member of group.members.values()) {
    // A static member may be restarting. It is removed only when its session expires.
    if (member.delayedJoin === null && member.groupInstanceId === null) removeMember(step, group, member);
  }
  if (group.members.size > 0 && !group.maybeElectJoinedLeader()) {
    step.warn('no member rejoined; waiting for the sessions of static members to expire', {
      groupId: group.groupId,
      members: group.members.size,
    });
    startJoinPhase(step, group);
    return;
  }
  group.joinPhase = null;
  group.generationId += 1;
  if (group.members.size === 0) becomeEmpty(step, group);
  else startSyncPhase(step, group);
}

function becomeEmpty(step: StepContext, group: ClassicGroup): void {
  group.protocolName = null;
  group.transitionTo('Empty', step.wallClockMs);
  step.info('group is empty', { groupId: group.groupId, generation: group.generationId });
  const snapshot = group.snapshot(() => EMPTY_BYTES);
  storeGroup(step, group, snapshot, { type: 'empty-generation', groupId: group.groupId });
}

function startSyncPhase(step: StepContext, group: ClassicGroup): void {
  group.protocolName = group.selectProtocol();
  group.transitionTo('CompletingRebalance', step.wallClockMs);
  step.info('stabilizing group', {
    groupId: group.groupId,
    generation: group.generationId,
    members: group.members.size,
    protocol: group.protocolName ?? '',
    leader: group.leaderId ?? '',
  });
  for (const member of group.members.values()) {
    respondToDelayedJoin(step, member, joinSuccessResponse(group, member));
    member.isNew = false;
    group.pendingSync.add(member.memberId);
    extendSession(step, group, member);
  }
  const timeoutMs = group.rebalanceTimeoutMs;
  group.syncDeadline = step.monotonicMs + timeoutMs;
  step.arm({ type: 'sync', groupId: group.groupId }, timeoutMs);
}

/** Marks the assignment as requested. Cancels the sync timer once all members have requested theirs. */
export function removePendingSync(step: StepContext, group: ClassicGroup, member: ClassicGroupMember): void {
  if (group.pendingSync.delete(member.memberId) && group.pendingSync.size === 0) cancelPendingSyncs(step, group);
}

function cancelPendingSyncs(step: StepContext, group: ClassicGroup): void {
  group.pendingSync.clear();
  step.cancel({ type: 'sync', groupId: group.groupId });
}

export function onSyncTimer(step: StepContext, group: ClassicGroup): void {
  if (group.state !== 'CompletingRebalance' && group.state !== 'Stable') return;
  if (group.pendingSync.size === 0) return;
  if (step.monotonicMs < group.syncDeadline) {
    step.arm({ type: 'sync', groupId: group.groupId }, group.syncDeadline - step.monotonicMs);
    return;
  }
  const missingMemberIds = [...group.pendingSync];
  for (const memberId of missingMemberIds) {
    const member = group.members.get(memberId);
    if (member !== undefined) removeMember(step, group, member);
  }
  rebalance(step, group, `members did not request their assignment in time: ${missingMemberIds.join(', ')}`);
}

export function becomeStable(
  step: StepContext,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Uint8Array>,
): void {
  for (const member of group.members.values()) {
    member.assignment = assignments.get(member.memberId) ?? EMPTY_BYTES;
    if (respondToDelayedSync(step, member, syncSuccessResponse(group, member))) extendSession(step, group, member);
  }
  group.isStoringAssignment = false;
  group.transitionTo('Stable', step.wallClockMs);
}

/** The leader's assignment could not be stored, so no member receives it and all must rejoin. */
export function failAssignment(step: StepContext, group: ClassicGroup, errorCode: number): void {
  resetAssignments(step, group, errorCode);
  rebalance(step, group, `the assignment could not be stored (error ${errorCode})`);
}

function resetAssignments(step: StepContext, group: ClassicGroup, errorCode: number): void {
  for (const member of group.members.values()) {
    member.assignment = EMPTY_BYTES;
    if (respondToDelayedSync(step, member, syncErrorResponse(errorCode))) extendSession(step, group, member);
  }
}

/** Removes the member and fails its delayed requests. The caller decides whether to rebalance. */
export function removeMember(step: StepContext, group: ClassicGroup, member: ClassicGroupMember): void {
  failDelayedRequests(step, member, ErrorCode.UNKNOWN_MEMBER_ID);
  endSession(step, group, member.memberId);
  group.deleteMember(member.memberId);
}

export function removePendingMember(step: StepContext, group: ClassicGroup, memberId: string): void {
  endSession(step, group, memberId);
  group.pendingMembers.delete(memberId);
}

export function rebalanceAfterRemoval(step: StepContext, group: ClassicGroup, reason: string): void {
  switch (group.state) {
    case 'Stable':
    case 'CompletingRebalance':
      rebalance(step, group, reason);
      return;
    case 'PreparingRebalance':
      maybeCompleteJoinPhase(step, group);
      return;
    case 'Empty':
    case 'Dead':
      return;
  }
}
