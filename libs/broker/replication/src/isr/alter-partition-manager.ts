/**
 * Sends the ISR proposals of one broker to the controller (R13). At most one AlterPartition request is in flight.
 * Further proposals wait and share the next request. Each partition has at most one unsent proposal, the latest.
 *
 *     submit      queues a proposal, which replaces an unsent one of the same partition
 *     withdraw    removes a proposal; if it is in flight, its result is ignored
 *     response    completes the proposals in the response and retries those without a result
 *     failed      retries all proposals of the request, because they may or may not have been applied (R15)
 *     retry-due   the backoff after a failure, or before a repeated proposal, is over
 *
 * Responses only count for the request that they belong to (F23). Every proposal gets a result while the controller is
 * reachable, unless it was withdrawn or replaced.
 */
import { type apis, ErrorCode, errorByCode, type RequestInput, type ResponseOf } from '@seatlog/kafka-protocol';
import type { ClusterView } from '../cluster-view.ts';
import { type LogLine, logLine } from '../replica-effects.ts';
import { type IsrProposal, isSameProposal, type IsrProposalResult } from './isr-proposal.ts';

/** Version 3. */
export type AlterPartitionRequestData = RequestInput<typeof apis.alterPartition>;
export type AlterPartitionResponseData = ResponseOf<typeof apis.alterPartition>;

export type AlterPartitionEvent =
  | { readonly type: 'submit'; readonly proposal: IsrProposal }
  | { readonly type: 'withdraw'; readonly proposal: IsrProposal }
  | { readonly type: 'response'; readonly requestId: number; readonly response: AlterPartitionResponseData }
  | { readonly type: 'failed'; readonly requestId: number; readonly reason: string }
  | { readonly type: 'retry-due' };

/**
 * - `send`: send the request to the active controller, then report `response` or `failed` once.
 * - `arm-retry`: report `retry-due` after the delay.
 * - `complete`: send `isr-response` to the leader of the partition.
 */
export type AlterPartitionEffect =
  | { readonly type: 'send'; readonly requestId: number; readonly request: AlterPartitionRequestData }
  | { readonly type: 'arm-retry'; readonly delayMs: number }
  | { readonly type: 'complete'; readonly proposal: IsrProposal; readonly result: IsrProposalResult }
  | LogLine;

export interface AlterPartitionLimits {
  readonly retryBackoffMs: number;
  readonly maxPartitionsPerRequest: number;
}

const DEFAULT_ALTER_PARTITION_LIMITS: AlterPartitionLimits = {
  retryBackoffMs: 50,
  maxPartitionsPerRequest: 2000,
};

interface InFlightAlterPartition {
  readonly requestId: number;
  readonly proposals: Map<string, IsrProposal>;
}

export class AlterPartitionManager {
  readonly #brokerId: number;
  readonly #cluster: ClusterView;
  readonly #limits: AlterPartitionLimits;
  readonly #unsentProposals = new Map<string, IsrProposal>();
  #inFlight: InFlightAlterPartition | null = null;
  #isBackingOff = false;
  #nextRequestId = 1;

  constructor(brokerId: number, cluster: ClusterView, limits: AlterPartitionLimits = DEFAULT_ALTER_PARTITION_LIMITS) {
    this.#brokerId = brokerId;
    this.#cluster = cluster;
    this.#limits = limits;
  }

  get unsentCount(): number {
    return this.#unsentProposals.size;
  }

  get isInFlight(): boolean {
    return this.#inFlight !== null;
  }

  step(event: AlterPartitionEvent): readonly AlterPartitionEffect[] {
    const effects: AlterPartitionEffect[] = [];
    switch (event.type) {
      case 'submit':
        this.#unsentProposals.set(partitionKey(event.proposal), event.proposal);
        if (event.proposal.attempt > 1) this.#backOff(effects);
        break;
      case 'withdraw':
        this.#withdraw(event.proposal);
        break;
      case 'response':
        this.#handleResponse(event.requestId, event.response, effects);
        break;
      case 'failed':
        this.#handleFailure(event.requestId, event.reason, effects);
        break;
      case 'retry-due':
        this.#isBackingOff = false;
        break;
    }
    this.#send(effects);
    return effects;
  }

  #send(effects: AlterPartitionEffect[]): void {
    if (this.#inFlight !== null || this.#isBackingOff || this.#unsentProposals.size === 0) return;
    const proposals = new Map([...this.#unsentProposals].slice(0, this.#limits.maxPartitionsPerRequest));
    for (const key of proposals.keys()) this.#unsentProposals.delete(key);
    const requestId = this.#nextRequestId++;
    this.#inFlight = { requestId, proposals };
    effects.push({ type: 'send', requestId, request: this.#buildRequest([...proposals.values()]) });
  }

  #buildRequest(proposals: readonly IsrProposal[]): AlterPartitionRequestData {
    const byTopic = Map.groupBy(proposals, (proposal) => proposal.topicId);
    return {
      brokerId: this.#brokerId,
      brokerEpoch: this.#cluster.brokerEpoch,
      topics: Array.from(byTopic, ([topicId, ofTopic]) => ({
        topicId,
        partitions: ofTopic.map((proposal) => ({
          partitionIndex: proposal.partition,
          leaderEpoch: proposal.leaderEpoch,
          newIsrWithEpochs: proposal.isr,
          leaderRecoveryState: proposal.leaderRecoveryState,
          partitionEpoch: proposal.partitionEpoch,
        })),
      })),
    };
  }

  #withdraw(proposal: IsrProposal): void {
    const key = partitionKey(proposal);
    for (const proposals of [this.#unsentProposals, this.#inFlight?.proposals]) {
      const existing = proposals?.get(key);
      if (existing !== undefined && isSameProposal(existing, proposal)) proposals?.delete(key);
    }
  }

  #handleResponse(requestId: number, response: AlterPartitionResponseData, effects: AlterPartitionEffect[]): void {
    const inFlight = this.#endRequest(requestId);
    if (inFlight === null) return;
    if (response.errorCode !== ErrorCode.NONE) {
      this.#retry(inFlight, errorByCode(response.errorCode).name, effects);
      return;
    }
    for (const { topicId, partitions } of response.topics) {
      for (const partition of partitions) {
        const key = `${topicId}:${partition.partitionIndex}`;
        const proposal = inFlight.proposals.get(key);
        if (proposal === undefined) continue;
        inFlight.proposals.delete(key);
        effects.push({ type: 'complete', proposal, result: proposalResult(partition) });
      }
    }
    if (inFlight.proposals.size > 0) this.#retry(inFlight, 'no result for the partition', effects);
  }

  #handleFailure(requestId: number, reason: string, effects: AlterPartitionEffect[]): void {
    const inFlight = this.#endRequest(requestId);
    if (inFlight !== null) this.#retry(inFlight, reason, effects);
  }

  #endRequest(requestId: number): InFlightAlterPartition | null {
    const inFlight = this.#inFlight;
    if (inFlight?.requestId !== requestId) return null;
    this.#inFlight = null;
    return inFlight;
  }

  #retry({ proposals }: InFlightAlterPartition, reason: string, effects: AlterPartitionEffect[]): void {
    for (const [key, proposal] of proposals) {
      this.#unsentProposals.getOrInsert(key, proposal);
    }
    effects.push(logLine('warn', `AlterPartition failed (${reason}); retrying`));
    this.#backOff(effects);
  }

  #backOff(effects: AlterPartitionEffect[]): void {
    if (this.#isBackingOff) return;
    this.#isBackingOff = true;
    effects.push({ type: 'arm-retry', delayMs: this.#limits.retryBackoffMs });
  }
}

type AlterPartitionResponsePartition = AlterPartitionResponseData['topics'][number]['partitions'][number];

function proposalResult({
  errorCode,
  leaderEpoch,
  partitionEpoch,
  isr,
}: AlterPartitionResponsePartition): IsrProposalResult {
  return errorCode === ErrorCode.NONE
    ? { type: 'accepted', leaderEpoch, partitionEpoch, isr }
    : { type: 'rejected', errorCode };
}

function partitionKey({ topicId, partition }: IsrProposal): string {
  return `${topicId}:${partition}`;
}
