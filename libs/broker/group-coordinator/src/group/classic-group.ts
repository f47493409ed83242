/**
 * Members and generation of a classic group. This class only holds the data. The group's behaviour is in
 * `join-group.ts`, `sync-group.ts`, `leave-group.ts` and `rebalance.ts`.
 *
 * Invariants: `leaderId` is the id of a member whenever there are members. `staticMembers` contains exactly the
 * members with an instance id. A member id is never pending and joined at the same time.
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { GroupProtocol } from '../events.ts';
import type { GroupSnapshot } from '../loading/group-snapshot.ts';
import { type ClassicGroupMember, memberFromSnapshot, metadataFor, withMemberId } from './classic-group-member.ts';
import { type GroupState, isValidTransition } from './group-state.ts';
import { isSupportedByAll, electProtocol } from './protocol-election.ts';

/** Join phase of a rebalance. The first generation waits for new members, later ones wait for the existing members. */
export type JoinPhase =
  | {
      readonly type: 'initial';
      deadline: number;
      extensionMs: number;
      remainingMs: number;
      hasNewMember: boolean;
    }
  | { readonly type: 'rejoin'; deadline: number };

export class ClassicGroup {
  readonly groupId: string;
  readonly members = new Map<string, ClassicGroupMember>();
  /** Assigned member ids that have not joined yet, with their deadlines. */
  readonly pendingMembers = new Map<string, number>();
  /** Members that belong to the generation but have not requested their assignment yet. */
  readonly pendingSync = new Set<string>();
  generationId = 0;
  protocolType: string | null = null;
  protocolName: string | null = null;
  leaderId: string | null = null;
  joinPhase: JoinPhase | null = null;
  syncDeadline = 0;
  isStoringAssignment = false;
  /** The last record that was loaded or written; null if there is none. */
  stored: GroupSnapshot | null = null;
  readonly #staticMembers = new Map<string, string>();
  #state: GroupState = 'Empty';
  #stateTimestamp: number | null;

  constructor(groupId: string, stateTimestamp: number | null) {
    this.groupId = groupId;
    this.#stateTimestamp = stateTimestamp;
  }

  static fromSnapshot(groupId: string, snapshot: GroupSnapshot): ClassicGroup {
    const group = new ClassicGroup(groupId, snapshot.stateTimestamp);
    group.stored = snapshot;
    group.generationId = snapshot.generationId;
    group.protocolType = snapshot.protocolType;
    group.protocolName = snapshot.protocolName;
    for (const member of snapshot.members) {
      group.addMember(memberFromSnapshot(member, snapshot.protocolName ?? ''));
    }
    if (snapshot.leaderId !== null && group.members.has(snapshot.leaderId)) group.leaderId = snapshot.leaderId;
    if (group.members.size > 0) group.#state = 'Stable';
    return group;
  }

  get state(): GroupState {
    return this.#state;
  }

  get isEmpty(): boolean {
    return this.#state === 'Empty';
  }

  get isDead(): boolean {
    return this.#state === 'Dead';
  }

  /** Time of the last state change; null if the group's record does not contain it. */
  get stateTimestamp(): number | null {
    return this.#stateTimestamp;
  }

  /** Only `rebalance.ts` and `removal.ts` may call this. */
  transitionTo(state: GroupState, now: number): void {
    if (!isValidTransition(this.#state, state)) {
      throw new Error(`invalid transition of group ${this.groupId} from ${this.#state} to ${state}`);
    }
    this.#state = state;
    this.#stateTimestamp = now;
  }

  addMember(member: ClassicGroupMember): void {
    this.pendingMembers.delete(member.memberId);
    this.members.set(member.memberId, member);
    if (member.groupInstanceId !== null) this.#staticMembers.set(member.groupInstanceId, member.memberId);
    this.leaderId ??= member.memberId;
  }

  deleteMember(memberId: string): void {
    const member = this.members.get(memberId);
    if (member === undefined) return;
    this.members.delete(memberId);
    this.pendingSync.delete(memberId);
    const instanceId = member.groupInstanceId;
    if (instanceId !== null && this.#staticMembers.get(instanceId) === memberId) {
      this.#staticMembers.delete(instanceId);
    }
    if (this.leaderId === memberId) this.leaderId = this.members.keys().next().value ?? null;
  }

  /** Changes the id of a static member, which keeps its assignment and leadership. */
  renameStaticMember(member: ClassicGroupMember, memberId: string): ClassicGroupMember {
    const wasLeader = this.leaderId === member.memberId;
    const wasPendingSync = this.pendingSync.has(member.memberId);
    const renamed = withMemberId(member, memberId);
    this.deleteMember(member.memberId);
    this.addMember(renamed);
    if (wasLeader) this.leaderId = memberId;
    if (wasPendingSync) this.pendingSync.add(memberId);
    return renamed;
  }

  staticMemberId(groupInstanceId: string): string | undefined {
    return this.#staticMembers.get(groupInstanceId);
  }

  /** Returns the member, or an error code if the request is not allowed to act for it. */
  memberOrError(memberId: string, groupInstanceId: string | null): ClassicGroupMember | number {
    if (groupInstanceId !== null) {
      const currentMemberId = this.#staticMembers.get(groupInstanceId);
      if (currentMemberId === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
      if (currentMemberId !== memberId) return ErrorCode.FENCED_INSTANCE_ID;
    }
    return this.members.get(memberId) ?? ErrorCode.UNKNOWN_MEMBER_ID;
  }

  get delayedJoinCount(): number {
    let count = 0;
    for (const member of this.members.values()) if (member.delayedJoin !== null) count += 1;
    return count;
  }

  get hasAllMembersJoined(): boolean {
    return this.pendingMembers.size === 0 && this.delayedJoinCount === this.members.size;
  }

  get rebalanceTimeoutMs(): number {
    let maxTimeoutMs = 0;
    for (const { settings } of this.members.values())
      maxTimeoutMs = Math.max(maxTimeoutMs, settings.rebalanceTimeoutMs);
    return maxTimeoutMs;
  }

  /**
   * A group without members accepts any protocol. Otherwise the type must match, and all members must support one of
   * the protocols.
   */
  supportsProtocols(protocolType: string, protocols: readonly GroupProtocol[]): boolean {
    if (this.members.size === 0) return protocolType !== '' && protocols.length > 0;
    if (protocolType !== this.protocolType) return false;
    return protocols.some(({ name }) => isSupportedByAll(this.members.values(), name));
  }

  selectProtocol(): string | null {
    return electProtocol(this.members.values());
  }

  /**
   * Keeps the leader if it has joined, otherwise elects the first member that has. Returns false if no member has
   * joined.
   */
  maybeElectJoinedLeader(): boolean {
    const leader = this.leaderId === null ? undefined : this.members.get(this.leaderId);
    if (leader !== undefined && leader.delayedJoin !== null) return true;
    for (const member of this.members.values()) {
      if (member.delayedJoin === null) continue;
      this.leaderId = member.memberId;
      return true;
    }
    return false;
  }

  snapshot(assignmentOf: (member: ClassicGroupMember) => Uint8Array): GroupSnapshot {
    return {
      protocolType: this.protocolType,
      generationId: this.generationId,
      protocolName: this.protocolName,
      leaderId: this.leaderId,
      stateTimestamp: this.#stateTimestamp,
      members: [...this.members.values()].map((member) => ({
        memberId: member.memberId,
        groupInstanceId: member.groupInstanceId,
        clientId: member.clientId,
        clientHost: member.clientHost,
        rebalanceTimeoutMs: member.settings.rebalanceTimeoutMs,
        sessionTimeoutMs: member.settings.sessionTimeoutMs,
        subscription: metadataFor(member, this.protocolName),
        assignment: assignmentOf(member),
        liveness: member.liveness,
      })),
    };
  }
}
