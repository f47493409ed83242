import { ErrorCode } from '@seatlog/kafka-protocol';
import { completeStaticReplacement, revertStaticReplacement } from './group/static-member-replacement.ts';
import { ClassicGroup } from './group/classic-group.ts';
import { failAssignment, becomeStable, rebalance } from './group/rebalance.ts';
import { extendSession } from './group/sessions.ts';
import { revertGroupDeletion, completeGroupDeletion } from './offsets/removal.ts';
import type { LeaveRequest, PendingWrites, PendingWrite } from './pending-writes.ts';
import type { GroupMetadataManager } from './group-metadata-manager.ts';
import type { StepContext } from './step-context.ts';
import { toCommitError, toGroupError } from './write-errors.ts';

type ShardWrite = Exclude<PendingWrite, { type: 'consumer-group' }>;

export function completeWrite(
  step: StepContext,
  state: GroupMetadataManager,
  pendingWrites: PendingWrites,
  appendId: number,
  errorCode: number,
): void {
  step.cancel({ type: 'append', appendId });
  const trackedWrite = pendingWrites.remove(appendId);
  if (trackedWrite === undefined) return;
  const { write, hasResponded } = trackedWrite;
  if (write.type === 'consumer-group') {
    state.updateConsumerGroup(write.groupId, (group) => {
      const successor = group.onWriteCompleted(step, errorCode, isInLog(errorCode));
      if (successor !== null) startClassicGroup(step, state, ClassicGroup.fromSnapshot(write.groupId, successor));
    });
    return;
  }
  if (isInLog(errorCode)) apply(state, write);
  else revert(step, state, write);
  if (hasResponded) return;
  if (errorCode === ErrorCode.NONE) onWriteSucceeded(step, state, write);
  else onWriteFailed(step, state, write, errorCode);
}

/** The rebalance lets the members elect a leader, which assigns the partitions from then on. */
function startClassicGroup(step: StepContext, state: GroupMetadataManager, group: ClassicGroup): void {
  state.groups.set(group.groupId, group);
  for (const member of group.members.values()) extendSession(step, group, member);
  rebalance(step, group, 'only members with the classic protocol remain');
}

/** A write with too few replicas is still in the log, and the next coordinator will load it. */
function isInLog(errorCode: number): boolean {
  return errorCode === ErrorCode.NONE || errorCode === ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
}

/** Reports the write as failed to its client. It may still be replicated, and then it takes effect. */
export function onAppendTimer(
  step: StepContext,
  state: GroupMetadataManager,
  pendingWrites: PendingWrites,
  appendId: number,
): void {
  const write = pendingWrites.markTimedOut(appendId);
  if (write === undefined) return;
  step.warn('write was not replicated in time', {
    write: write.type,
    groupId: write.groupId,
    timeoutMs: step.config.commitTimeoutMs,
  });
  if (write.type === 'consumer-group') state.consumerGroups.get(write.groupId)?.onWriteTimedOut(step);
  else onWriteFailed(step, state, write, ErrorCode.REQUEST_TIMED_OUT);
}

/** Applies a replicated write, even if its client has already received an error. */
function apply(state: GroupMetadataManager, write: ShardWrite): void {
  const { groupId } = write;
  switch (write.type) {
    case 'offsets':
      state.pendingOffsetsFor(write).complete(groupId, write.offsets);
      for (const entry of write.offsets) {
        if (write.transaction === undefined) {
          state.transactionalOffsets.supersede(groupId, entry);
          state.offsets.put(groupId, entry.topic, entry.partition, entry.committed);
        } else {
          state.transactionalOffsets.add(write.transaction.producerId, groupId, entry);
        }
      }
      return;
    case 'offsets-removed':
      for (const key of write.keys) {
        state.transactionalOffsets.supersede(groupId, key);
        state.offsets.remove(groupId, key.topic, key.partition);
      }
      return;
    case 'group-removed':
      completeGroupDeletion(state, groupId);
      return;
    case 'assignment':
    case 'departure':
    case 'empty-generation':
    case 'liveness':
    case 'static-rename':
      return;
  }
}

function revert(step: StepContext, state: GroupMetadataManager, write: ShardWrite): void {
  if (write.type === 'offsets') state.pendingOffsetsFor(write).complete(write.groupId, write.offsets);
  if (write.type === 'group-removed') revertGroupDeletion(step, state, write.groupId);
}

function onWriteSucceeded(step: StepContext, state: GroupMetadataManager, write: ShardWrite): void {
  const group = state.groups.get(write.groupId);
  switch (write.type) {
    case 'offsets':
      step.respond(write.token, write.responseFor(ErrorCode.NONE));
      return;
    case 'departure':
    case 'offsets-removed':
      if (write.request !== null) step.respond(write.request.token, write.request.response);
      return;
    case 'group-removed':
      if (write.token !== null) {
        step.respond(write.token, { type: 'delete-group', errorCode: ErrorCode.NONE });
      }
      return;
    case 'assignment':
      // Another rebalance may have started in the meantime. Then the assignment is obsolete.
      if (group?.state === 'CompletingRebalance' && group.generationId === write.generationId) {
        becomeStable(step, group, write.assignments);
      }
      return;
    case 'static-rename':
      if (group !== undefined) completeStaticReplacement(step, group, write);
      return;
    case 'empty-generation':
    case 'liveness':
      return;
  }
}

function onWriteFailed(step: StepContext, state: GroupMetadataManager, write: ShardWrite, errorCode: number): void {
  respondWithError(step, write, errorCode);
  const group = state.groups.get(write.groupId);
  switch (write.type) {
    case 'offsets':
      if (group !== undefined) state.removeIfEmpty(group);
      return;
    case 'assignment':
      if (group?.state === 'CompletingRebalance' && group.generationId === write.generationId) {
        failAssignment(step, group, toGroupError(errorCode));
      }
      return;
    case 'static-rename':
      if (group !== undefined) revertStaticReplacement(step, group, write, toGroupError(errorCode));
      return;
    case 'empty-generation':
      step.warn('the empty generation of a group could not be stored', { groupId: write.groupId, errorCode });
      return;
    case 'departure':
    case 'liveness':
    case 'offsets-removed':
    case 'group-removed':
      return;
  }
}

function respondWithError(step: StepContext, write: ShardWrite, errorCode: number): void {
  switch (write.type) {
    case 'offsets':
      step.respond(write.token, write.responseFor(toCommitError(errorCode)));
      return;
    case 'offsets-removed':
      if (write.request !== null) {
        step.respond(write.request.token, {
          type: 'delete-offsets',
          errorCode: toGroupError(errorCode),
          topics: [],
        });
      }
      return;
    case 'group-removed':
      if (write.token !== null) {
        step.respond(write.token, { type: 'delete-group', errorCode: toGroupError(errorCode) });
      }
      return;
    case 'departure':
      if (write.request !== null) respondToUnstoredLeave(step, write.request, toGroupError(errorCode));
      return;
    case 'assignment':
    case 'empty-generation':
    case 'liveness':
    case 'static-rename':
      return;
  }
}

/** The members have left at this coordinator, so only the next coordinator needs the request again. */
function respondToUnstoredLeave(step: StepContext, { token, response }: LeaveRequest, errorCode: number): void {
  step.respond(token, errorCode === ErrorCode.NOT_COORDINATOR ? { type: 'leave', errorCode, members: [] } : response);
}

/**
 * Fails all writes in flight, because their results will not arrive here. Delayed requests of members are failed by
 * `failDelayedRequests`.
 */
export function failPendingWrites(step: StepContext, pendingWrites: PendingWrites, errorCode: number): void {
  for (const { write, hasResponded } of pendingWrites.drain()) {
    if (!hasResponded && write.type !== 'consumer-group') respondWithError(step, write, errorCode);
  }
}
