import { copyBytes } from '../byte-copy.ts';
import type { GroupProtocol, JoinEvent, RequestToken } from '../events.ts';
import type { MemberLiveness, MemberSnapshot } from '../loading/group-snapshot.ts';

export interface MemberSettings {
  readonly protocols: readonly GroupProtocol[];
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
}

export interface ClassicGroupMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  settings: MemberSettings;
  assignment: Uint8Array;
  liveness: MemberLiveness | undefined;
  /** Whether the member has not been part of a generation yet. */
  isNew: boolean;
  delayedJoin: RequestToken | null;
  delayedSync: RequestToken | null;
  /** Time at which the session expires unless the member sends another request. */
  sessionDeadline: number;
  /** Time at which the armed session timer fires; null if none is armed. It can be earlier than the deadline. */
  sessionTimerAt: number | null;
}

const EMPTY_BYTES = new Uint8Array(0);

export function settingsFromJoin(event: JoinEvent): MemberSettings {
  return {
    protocols: event.protocols.map(({ name, metadata }) => ({ name, metadata: copyBytes(metadata) })),
    rebalanceTimeoutMs: event.rebalanceTimeoutMs < 0 ? event.sessionTimeoutMs : event.rebalanceTimeoutMs,
    sessionTimeoutMs: event.sessionTimeoutMs,
  };
}

export function memberFromJoin(memberId: string, event: JoinEvent): ClassicGroupMember {
  return {
    memberId,
    groupInstanceId: event.groupInstanceId,
    clientId: event.clientId,
    clientHost: event.clientHost,
    settings: settingsFromJoin(event),
    assignment: EMPTY_BYTES,
    liveness: undefined,
    isNew: true,
    delayedJoin: null,
    delayedSync: null,
    sessionDeadline: 0,
    sessionTimerAt: null,
  };
}

export function memberFromSnapshot(snapshot: MemberSnapshot, protocolName: string): ClassicGroupMember {
  return {
    memberId: snapshot.memberId,
    groupInstanceId: snapshot.groupInstanceId,
    clientId: snapshot.clientId,
    clientHost: snapshot.clientHost,
    settings: {
      protocols: [{ name: protocolName, metadata: snapshot.subscription }],
      rebalanceTimeoutMs: snapshot.rebalanceTimeoutMs,
      sessionTimeoutMs: snapshot.sessionTimeoutMs,
    },
    assignment: snapshot.assignment,
    liveness: snapshot.liveness,
    isNew: false,
    delayedJoin: null,
    delayedSync: null,
    sessionDeadline: 0,
    sessionTimerAt: null,
  };
}

export function withMemberId(member: ClassicGroupMember, memberId: string): ClassicGroupMember {
  return { ...member, memberId, liveness: undefined, delayedJoin: null, delayedSync: null, sessionTimerAt: null };
}

export function metadataFor(member: ClassicGroupMember, protocolName: string | null): Uint8Array {
  return member.settings.protocols.find(({ name }) => name === protocolName)?.metadata ?? EMPTY_BYTES;
}

export function hasProtocols(member: ClassicGroupMember, protocols: readonly GroupProtocol[]): boolean {
  const own = member.settings.protocols;
  return (
    own.length === protocols.length &&
    protocols.every(({ name, metadata }, index) => {
      const counterpart = own[index];
      return counterpart !== undefined && counterpart.name === name && hasEqualBytes(counterpart.metadata, metadata);
    })
  );
}

function hasEqualBytes(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, index) => byte === other[index]);
}
