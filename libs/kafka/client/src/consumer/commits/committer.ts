/**
 * Commits offsets with the member's current generation. During a rebalance the commit is retried if the member keeps
 * the partitions. If they were revoked, it fails without a request.
 */
import { ErrorCode, errorByName } from '@seatlog/kafka-protocol';
import type { ClusterSettings } from '../../cluster/cluster.ts';
import { notAssigned } from '../consumer-errors.ts';
import type { MemberSession } from '../group/member-session.ts';
import type { Membership, GroupOffsets, OffsetsTransaction, OffsetToCommit } from '../group/group-offsets.ts';

/** The broker accepts commits without a member id only while the group has no members. */
const NO_MEMBER: Membership = { memberId: '', generation: -1, groupInstanceId: null };

export class Committer {
  readonly #groupOffsets: GroupOffsets;
  readonly #session: MemberSession | null;
  readonly #groupInstanceId: string | null;
  readonly #clusterSettings: ClusterSettings;

  constructor(
    groupOffsets: GroupOffsets,
    session: MemberSession | null,
    groupInstanceId: string | null,
    clusterSettings: ClusterSettings,
  ) {
    this.#groupOffsets = groupOffsets;
    this.#session = session;
    this.#groupInstanceId = groupInstanceId;
    this.#clusterSettings = clusterSettings;
  }

  /** `validate` is called before each attempt. */
  async commit(
    offsets: readonly OffsetToCommit[],
    transaction?: OffsetsTransaction,
    validate?: () => void,
  ): Promise<void> {
    if (offsets.length === 0) return;
    let membership = this.#membership(offsets);
    const currentMembership = (): Membership => {
      validate?.();
      membership = this.#membership(offsets);
      return membership;
    };
    const { ports, requestTimeoutMs } = this.#clusterSettings;
    const limit = { deadline: ports.clock.monotonic() + requestTimeoutMs };
    await this.#groupOffsets.commit(
      offsets,
      currentMembership,
      limit,
      ({ code }) =>
        this.#session?.canRetryCommit(errorByName(code)?.code ?? ErrorCode.NONE, membership.generation) ?? false,
      transaction,
    );
  }

  /** Throws NOT_ASSIGNED if a partition has moved to another member. */
  #membership(offsets: readonly OffsetToCommit[]): Membership {
    if (this.#session === null) return NO_MEMBER;
    const { member } = this.#session;
    const lost = offsets.find((offset) => member.generation < 0 || !member.owns(offset));
    if (lost !== undefined) throw notAssigned(lost);
    return { memberId: member.memberId, generation: member.generation, groupInstanceId: this.#groupInstanceId };
  }
}
