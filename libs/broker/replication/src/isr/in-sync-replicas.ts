/**
 * In-sync replicas of one partition, as its leader knows them. All transitions are made here:
 *
 *     committed ──prepareIsrExpand─────────▶ pending-expand
 *     committed ──prepareIsrShrink─────────▶ pending-shrink
 *     committed ──confirmRecovery──────────▶ pending-recovery
 *     pending   ──accepted─────────────────▶ committed, with the ISR in the response
 *     pending   ──error: not applied───────▶ committed, with the ISR before the proposal
 *     pending   ──error: stale leader──────▶ pending, until newer metadata arrives
 *     pending   ──error: unknown result────▶ pending, and proposed again
 *     any       ──newer metadata───────────▶ committed, with the ISR in the metadata
 *
 * The maximal ISR contains all replicas that may be in the ISR: joining replicas are already included, and leaving
 * ones still are. acks=all waits for the maximal ISR, so a late, lost or duplicated controller response cannot weaken
 * durability.
 *
 * A leader from outside the ISR is its only member and is recovering. The ISR does not change until the controller has
 * confirmed the recovery (R20).
 */
import { ErrorCode } from '@seatlog/kafka-protocol';
import type { PartitionRegistration } from '../cluster-view.ts';
import { type IsrMember, type IsrProposal, isSameProposal, type IsrProposalResult } from './isr-proposal.ts';

export interface CommittedIsr {
  readonly type: 'committed';
  readonly isr: readonly number[];
  readonly partitionEpoch: number;
  readonly isRecovering: boolean;
}

export interface PendingExpandIsr {
  readonly type: 'pending-expand';
  readonly lastCommitted: CommittedIsr;
  readonly joining: number;
  readonly proposal: IsrProposal;
}

export interface PendingShrinkIsr {
  readonly type: 'pending-shrink';
  readonly lastCommitted: CommittedIsr;
  readonly leaving: readonly number[];
  readonly proposal: IsrProposal;
}

export interface PendingRecoveryIsr {
  readonly type: 'pending-recovery';
  readonly lastCommitted: CommittedIsr;
  readonly proposal: IsrProposal;
}

export type PendingIsr = PendingExpandIsr | PendingShrinkIsr | PendingRecoveryIsr;
export type IsrState = CommittedIsr | PendingIsr;

export type IsrMetadata = Pick<PartitionRegistration, 'isr' | 'partitionEpoch' | 'leaderRecoveryState'>;

export type ProposalOutcome =
  | { readonly type: 'ignored' }
  | { readonly type: 'committed'; readonly previousType: PendingIsr['type'] }
  | { readonly type: 'reverted'; readonly errorCode: number }
  | { readonly type: 'pending'; readonly errorCode: number }
  | { readonly type: 'retried'; readonly errorCode: number; readonly proposal: IsrProposal };

/** A leader proposes only after its log is open and its epoch has begun, when nothing is left to recover. */
const RECOVERED = 0;

export class InSyncReplicas {
  readonly #topicId: string;
  readonly #partition: number;
  #state: IsrState;
  #nextProposalId = 1;

  constructor(topicId: string, partition: number, metadata: IsrMetadata) {
    this.#topicId = topicId;
    this.#partition = partition;
    this.#state = committedFrom(metadata);
  }

  get state(): IsrState {
    return this.#state;
  }

  get committed(): readonly number[] {
    return lastCommitted(this.#state).isr;
  }

  get partitionEpoch(): number {
    return lastCommitted(this.#state).partitionEpoch;
  }

  get maximalIsr(): readonly number[] {
    const state = this.#state;
    return state.type === 'pending-expand' ? [...state.lastCommitted.isr, state.joining] : this.committed;
  }

  get pendingProposal(): IsrProposal | null {
    return this.#state.type === 'committed' ? null : this.#state.proposal;
  }

  get isRecovering(): boolean {
    return lastCommitted(this.#state).isRecovering;
  }

  /**
   * Proposes that the leader has recovered. Returns null if that is already confirmed or another proposal is pending.
   * Unlike Kafka, this is a proposal of its own, and the ISR does not change until the controller has accepted it.
   */
  confirmRecovery(leaderEpoch: number, epochOf: (brokerId: number) => number): IsrProposal | null {
    const state = this.#state;
    if (state.type !== 'committed' || !state.isRecovering) return null;
    const proposal = this.#propose(state, state.isr, leaderEpoch, epochOf);
    this.#state = { type: 'pending-recovery', lastCommitted: state, proposal };
    return proposal;
  }

  /** Proposes an additional member. Returns null while another proposal is pending or the leader is recovering. */
  prepareIsrExpand(joining: number, leaderEpoch: number, epochOf: (brokerId: number) => number): IsrProposal | null {
    const state = this.#state;
    if (state.type !== 'committed' || state.isRecovering) return null;
    const proposal = this.#propose(state, [...state.isr, joining], leaderEpoch, epochOf);
    this.#state = { type: 'pending-expand', lastCommitted: state, joining, proposal };
    return proposal;
  }

  prepareIsrShrink(
    leaving: readonly number[],
    leaderEpoch: number,
    epochOf: (brokerId: number) => number,
  ): IsrProposal | null {
    const state = this.#state;
    if (state.type !== 'committed' || state.isRecovering) return null;
    const remaining = state.isr.filter((id) => !leaving.includes(id));
    const proposal = this.#propose(state, remaining, leaderEpoch, epochOf);
    this.#state = { type: 'pending-shrink', lastCommitted: state, leaving, proposal };
    return proposal;
  }

  completeProposal(proposal: IsrProposal, result: IsrProposalResult): ProposalOutcome {
    const state = this.#state;
    if (state.type === 'committed' || !isSameProposal(state.proposal, proposal)) return { type: 'ignored' };
    if (result.type === 'accepted') {
      const { isr, partitionEpoch, leaderEpoch } = result;
      if (leaderEpoch !== proposal.leaderEpoch || partitionEpoch < state.lastCommitted.partitionEpoch) {
        return { type: 'ignored' };
      }
      this.#state = { type: 'committed', isr, partitionEpoch, isRecovering: false };
      return { type: 'committed', previousType: state.type };
    }
    const { errorCode } = result;
    switch (classifyError(errorCode)) {
      case 'not-applied':
        this.#state = state.lastCommitted;
        return { type: 'reverted', errorCode };
      case 'outdated':
        return { type: 'pending', errorCode };
      case 'unknown': {
        const retriedProposal = { ...state.proposal, attempt: state.proposal.attempt + 1 };
        this.#state = { ...state, proposal: retriedProposal };
        return { type: 'retried', errorCode, proposal: retriedProposal };
      }
    }
  }

  /** Applies newer metadata. Returns the previous state; a proposal that was pending in it is obsolete. */
  applyMetadata(metadata: IsrMetadata): IsrState {
    const before = this.#state;
    this.#state = committedFrom(metadata);
    return before;
  }

  #propose(
    state: CommittedIsr,
    isr: readonly number[],
    leaderEpoch: number,
    epochOf: (brokerId: number) => number,
  ): IsrProposal {
    return {
      topicId: this.#topicId,
      partition: this.#partition,
      leaderEpoch,
      partitionEpoch: state.partitionEpoch,
      proposalId: this.#nextProposalId++,
      isr: isr.map((brokerId): IsrMember => ({ brokerId, brokerEpoch: epochOf(brokerId) })),
      leaderRecoveryState: RECOVERED,
      attempt: 1,
    };
  }
}

function committedFrom({ isr, partitionEpoch, leaderRecoveryState }: IsrMetadata): CommittedIsr {
  return { type: 'committed', isr, partitionEpoch, isRecovering: leaderRecoveryState !== RECOVERED };
}

function lastCommitted(state: IsrState): CommittedIsr {
  return state.type === 'committed' ? state : state.lastCommitted;
}

/** R15: classifies an error by whether the proposal was applied. */
function classifyError(errorCode: number): 'not-applied' | 'outdated' | 'unknown' {
  switch (errorCode) {
    // The controller had the state that the proposal is based on, and did not change it.
    case ErrorCode.INELIGIBLE_REPLICA:
    case ErrorCode.OPERATION_NOT_ATTEMPTED:
      return 'not-applied';
    // The metadata has changed and this leader has not received the change yet.
    case ErrorCode.FENCED_LEADER_EPOCH:
    case ErrorCode.INVALID_UPDATE_VERSION:
    case ErrorCode.INVALID_REQUEST:
    case ErrorCode.UNKNOWN_TOPIC_OR_PARTITION:
    case ErrorCode.UNKNOWN_TOPIC_ID:
    case ErrorCode.NEW_LEADER_ELECTED:
      return 'outdated';
    default:
      return 'unknown';
  }
}
