import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Election } from './election.ts';
import type { FollowerState } from './follower-state.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { QuorumResponseEvent } from './quorum-events.ts';
import type { LogBatch } from './quorum-log.ts';
import type { QuorumState } from './quorum-state.ts';
import {
  type ParsedResponse,
  parseQuorumEpochResponse,
  parseFetchResponse,
  parseFetchSnapshotResponse,
  type ParsedVoteResponse,
  parseVoteResponse,
} from './parsed-responses.ts';

const END_EPOCH_RETRY_MS = 50;

const FATAL_VOTE_ERRORS: ReadonlySet<number> = new Set([
  ErrorCode.INCONSISTENT_VOTER_SET,
  ErrorCode.INCONSISTENT_CLUSTER_ID,
  ErrorCode.INVALID_VOTER_KEY,
  ErrorCode.INVALID_REQUEST,
]);

export class ResponseHandler<Batch extends LogBatch> {
  readonly #context: QuorumContext<Batch>;
  readonly #quorum: QuorumState<Batch>;

  constructor(context: QuorumContext<Batch>, quorum: QuorumState<Batch>) {
    this.#context = context;
    this.#quorum = quorum;
  }

  handle(response: QuorumResponseEvent<Batch>): void {
    const { state } = this.#quorum;
    switch (state.role) {
      case 'prospective':
      case 'candidate':
        if (response.api === 'vote') {
          this.#handleVoteResponse(state.election, response.requestId, parseVoteResponse(response.body));
        }
        return;
      case 'leader':
        if (response.api !== 'beginQuorumEpoch') return;
        this.#handleBeginQuorumEpochResponse(response.requestId, parseQuorumEpochResponse(response.body));
        return;
      case 'resigned':
        if (response.api !== 'endQuorumEpoch') return;
        this.#handleEndQuorumEpochResponse(response.requestId, parseQuorumEpochResponse(response.body));
        return;
      case 'follower':
        this.#handleFetchResponse(state.followerState, response);
        return;
      case 'unattached':
        if (response.api !== 'fetch' || state.search?.complete(response.requestId) !== true) return;
        this.#quorum.maybeTransition(parseFetchResponse(response.body).leader);
    }
  }

  handleFailure(requestId: number, isConnectionClosed: boolean): void {
    const { state } = this.#quorum;
    switch (state.role) {
      case 'prospective':
      case 'candidate':
        state.election.handleFailure(requestId, isConnectionClosed);
        return;
      case 'leader':
        state.leaderState.handleBeginQuorumEpochResponse(requestId, false);
        return;
      case 'resigned':
        state.endEpochRequests.handleFailure(requestId, isConnectionClosed);
        return;
      case 'follower':
        state.followerState.handleFailure(requestId, isConnectionClosed);
        return;
      case 'unattached':
        state.search?.complete(requestId);
    }
  }

  handleCrash(nodeId: number): void {
    const { state } = this.#quorum;
    if (state.role === 'follower') state.followerState.handleCrash(nodeId);
    else if (state.role === 'unattached') state.search?.skip(nodeId);
  }

  #handleVoteResponse(election: Election<Batch>, requestId: number, parsed: ParsedVoteResponse): void {
    const voterId = election.complete(requestId);
    if (voterId === null) return;
    const { errorCode, granted, leader } = parsed;
    // A voter that grants a pre-vote has lost contact with the leader that its response names.
    const isLeaderCredible = !granted || leader.epoch > this.#quorum.epoch;
    if (isLeaderCredible && this.#quorum.maybeTransition(leader)) return;
    if (errorCode === ErrorCode.NONE && leader.epoch < this.#quorum.epoch) return;
    if (errorCode === ErrorCode.NONE) return election.recordVote(voterId, granted);
    if (!FATAL_VOTE_ERRORS.has(errorCode)) return;
    this.#context.logMessage('warn', 'Vote request failed with a fatal error', { voterId, errorCode });
    election.recordVote(voterId, false);
  }

  #handleBeginQuorumEpochResponse(requestId: number, parsed: ParsedResponse): void {
    const { state } = this.#quorum;
    if (state.role !== 'leader') return;
    if (state.leaderState.handleBeginQuorumEpochResponse(requestId, parsed.errorCode === ErrorCode.NONE)) {
      this.#quorum.maybeTransition(parsed.leader);
    }
  }

  #handleEndQuorumEpochResponse(requestId: number, parsed: ParsedResponse): void {
    const { state } = this.#quorum;
    if (state.role !== 'resigned') return;
    const voterId = state.endEpochRequests.complete(requestId);
    if (voterId === null) return;
    // A stopping node keeps sending requests to find out whether the other voters are still running. It can close as
    // soon as all of them are down.
    if (this.#quorum.isShuttingDown) state.endEpochRequests.schedule(voterId, END_EPOCH_RETRY_MS);
    else if (parsed.errorCode === ErrorCode.NONE) state.endEpochRequests.markDone(voterId);
    this.#quorum.maybeTransition(parsed.leader);
  }

  #handleFetchResponse(followerState: FollowerState<Batch>, response: QuorumResponseEvent<Batch>): void {
    if (response.api !== 'fetch' && response.api !== 'fetchSnapshot') return;
    if (!followerState.complete(response.requestId)) return;
    const parsed =
      response.api === 'fetch' ? parseFetchResponse(response.body) : parseFetchSnapshotResponse(response.body);
    if (this.#quorum.maybeTransition(parsed.leader) || this.#handleIfLeaderResigned(followerState, parsed)) return;
    if ('chunk' in parsed) followerState.handleFetchSnapshotResponse(parsed);
    else followerState.handleFetchResponse(parsed, response.batches);
  }

  /**
   * Handles a response in which the followed leader says that it no longer leads, although the epoch has not changed.
   * Returns whether that is the case.
   */
  #handleIfLeaderResigned({ leaderId }: FollowerState<Batch>, { errorCode, leader }: ParsedResponse): boolean {
    const hasResigned =
      errorCode === ErrorCode.NOT_LEADER_OR_FOLLOWER &&
      leader.epoch === this.#quorum.epoch &&
      leader.leaderId !== leaderId;
    if (hasResigned) this.#quorum.handleLeaderResignation();
    return hasResigned;
  }
}
