/**
 * Writes the record of a classic group, from which the next coordinator loads it.
 *
 * The record describes the last generation with an assignment. A member that has gone since then stays in the record,
 * with a session timeout of 0. The next coordinator therefore removes the member at once, and rebalances. Deleting the
 * member from the record would leave its partitions without an owner, because a loaded group is stable.
 */
import type { LivenessEvent } from '../events.ts';
import type { GroupSnapshot, MemberSnapshot } from '../loading/group-snapshot.ts';
import type { LeaveRequest, PendingWrite } from '../pending-writes.ts';
import { groupMetadataRecord } from '../records/group-metadata-record.ts';
import type { StepContext } from '../step-context.ts';
import type { ClassicGroup } from './classic-group.ts';

export function storeGroup(step: StepContext, group: ClassicGroup, snapshot: GroupSnapshot, write: PendingWrite): void {
  group.stored = snapshot;
  step.append([groupMetadataRecord(group.groupId, snapshot)], write);
}

/** Ends the stored sessions of all removed members. `request` gets its response when the record is replicated. */
export function storeDepartures(step: StepContext, group: ClassicGroup, request: LeaveRequest | null): void {
  const { stored } = group;
  const hasDeparted = ({ memberId, groupInstanceId, sessionTimeoutMs }: MemberSnapshot): boolean =>
    sessionTimeoutMs > 0 &&
    (groupInstanceId === null ? !group.members.has(memberId) : group.staticMemberId(groupInstanceId) === undefined);
  if (stored === null || !stored.members.some(hasDeparted)) {
    if (request !== null) step.respond(request.token, request.response);
    return;
  }
  const members = stored.members.map((member) => (hasDeparted(member) ? { ...member, sessionTimeoutMs: 0 } : member));
  storeGroup(step, group, { ...stored, members }, { type: 'departure', groupId: group.groupId, request });
}

/** A member that is not in the stored generation is stored with the next one. */
export function storeLiveness(step: StepContext, group: ClassicGroup, event: LivenessEvent): void {
  const member = group.members.get(event.memberId);
  const liveness = event.liveness ?? undefined;
  if (member === undefined || member.liveness?.port === liveness?.port) return;
  member.liveness = liveness;
  const { stored } = group;
  if (stored === null || !stored.members.some(({ memberId }) => memberId === member.memberId)) return;
  const members = stored.members.map((each) => (each.memberId === member.memberId ? { ...each, liveness } : each));
  storeGroup(step, group, { ...stored, members }, { type: 'liveness', groupId: group.groupId });
}
