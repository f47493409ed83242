/** How a coordinator watches the process of a member. */
export interface MemberLiveness {
  /** A port at the member's address that a coordinator has reached. */
  readonly port: number;
  readonly heartbeatIntervalMs: number;
}

export interface MemberSnapshot {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly subscription: Uint8Array;
  readonly assignment: Uint8Array;
  readonly liveness?: MemberLiveness | undefined;
}

export interface GroupSnapshot {
  readonly protocolType: string | null;
  readonly generationId: number;
  readonly protocolName: string | null;
  readonly leaderId: string | null;
  /** Time of the last state change; null in old versions of the record. */
  readonly stateTimestamp: number | null;
  readonly members: readonly MemberSnapshot[];
}
