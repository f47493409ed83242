import { ErrorCode } from '@seatlog/kafka-protocol';
import type { Election } from './election.ts';
import { endOf, isUpToDate } from './log-position.ts';
import { quorumEpochResponse, partitionErrorResponse, voteResponse } from './quorum-responses.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { QuorumRequestEvent } from './quorum-events.ts';
import type { LogBatch } from './quorum-log.ts';
import type { QuorumApiName, ReceivedRequest, ResponseToSend } from './quorum-messages.ts';
import type { QuorumState } from './quorum-state.ts';
import { fetchReplicaId, RequestValidator } from './request-validator.ts';
import { canGrantVote } from './vote-rules.ts';

type RequestBody<Name extends QuorumApiName> = Extract<ReceivedRequest, { readonly api: Name }>['body'];

export class RequestHandler<Batch extends LogBatch> {
  readonly #context: QuorumContext<Batch>;
  readonly #quorum: QuorumState<Batch>;
  readonly #validator: RequestValidator;

  constructor(context: QuorumContext<Batch>, quorum: QuorumState<Batch>) {
    this.#context = context;
    this.#quorum = quorum;
    this.#validator = new RequestValidator(context.settings, () => quorum.leader);
  }

  respond(request: QuorumRequestEvent): void {
    const { token } = request;
    switch (request.api) {
      case 'vote':
        return this.#respond(token, this.#vote(request.body));
      case 'beginQuorumEpoch':
        return this.#respond(token, this.#beginQuorumEpoch(request.body));
      case 'endQuorumEpoch':
        return this.#respond(token, this.#endQuorumEpoch(request.body));
      case 'fetch':
        return this.#fetch(token, request.body);
      case 'fetchSnapshot':
        return this.#fetchSnapshot(token, request.body);
    }
  }

  #vote(body: RequestBody<'vote'>): ResponseToSend {
    const checked = this.#validator.vote(body);
    if (checked.type === 'rejected') return checked.response;
    const { replicaEpoch, replicaId: candidateId, lastOffset, lastOffsetEpoch, preVote } = checked.partition;
    if (replicaEpoch > this.#quorum.epoch) this.#quorum.transitionToEpoch(replicaEpoch);
    const { state, votedId, knowsLeader } = this.#quorum;
    const isLeaderResponsive = state.role === 'follower' && state.followerState.isLeaderResponsive;
    const candidateEnd = { offset: lastOffset, epoch: lastOffsetEpoch };
    const granted = canGrantVote(
      { role: state.role, votedId, knowsLeader, isLeaderResponsive },
      { candidateId, preVote, isUpToDate: isUpToDate(candidateEnd, endOf(this.#context.log)) },
    );
    if (granted && !preVote && votedId !== candidateId) this.#quorum.grantVote(candidateId);
    if (preVote && state.role === 'prospective') this.#handleRival(state.election, candidateId, granted);
    return voteResponse(ErrorCode.NONE, this.#quorum.leader, granted);
  }

  /**
   * The followers of a silent leader time out together. Two candidates would split the votes, and wait a whole election
   * timeout for the vote of that leader, so the voter with the higher id withdraws. A rival with a shorter log may have
   * rejected this node while it still followed the leader.
   */
  #handleRival(election: Election<Batch>, rivalId: number, isGranted: boolean): void {
    if (!isGranted) election.askAgain(rivalId);
    else if (rivalId < this.#context.nodeId) election.withdraw();
  }

  #beginQuorumEpoch(body: RequestBody<'beginQuorumEpoch'>): ResponseToSend {
    const checked = this.#validator.beginQuorumEpoch(body);
    if (checked.type === 'rejected') return checked.response;
    const { leaderId, leaderEpoch } = checked.partition;
    this.#quorum.maybeTransition({ leaderId, epoch: leaderEpoch });
    return quorumEpochResponse('beginQuorumEpoch', ErrorCode.NONE, this.#quorum.leader);
  }

  #endQuorumEpoch(body: RequestBody<'endQuorumEpoch'>): ResponseToSend {
    const checked = this.#validator.endQuorumEpoch(body);
    if (checked.type === 'rejected') return checked.response;
    const { leaderId, leaderEpoch, preferredCandidates, preferredSuccessors } = checked.partition;
    if (leaderEpoch > this.#quorum.epoch) this.#quorum.transitionToEpoch(leaderEpoch);
    const { role } = this.#quorum.state;
    const currentLeaderId = this.#quorum.leader.leaderId;
    const isItsLeader = currentLeaderId === leaderId || currentLeaderId === -1;
    if (isItsLeader && role !== 'leader' && role !== 'resigned') {
      const candidates = preferredCandidates.map(({ candidateId }) => candidateId);
      const preferred = candidates.length > 0 ? candidates : preferredSuccessors;
      const others = this.#context.voterIds.filter((id) => id !== leaderId);
      this.#quorum.handleLeaderResignation(this.#electionDelayMs(preferred.length > 0 ? preferred : others));
    }
    return quorumEpochResponse('endQuorumEpoch', ErrorCode.NONE, this.#quorum.leader);
  }

  /**
   * Returns the time until this voter starts an election. If the resigned leader named no preferred successors,
   * because its process restarted, all other voters take turns.
   */
  #electionDelayMs(successors: readonly number[]): number {
    const index = successors.indexOf(this.#context.nodeId);
    if (index < 0) return this.#context.electionTimeoutMs();
    return this.#context.electionDelayMs(index, successors.length);
  }

  #fetch(token: number, body: RequestBody<'fetch'>): void {
    const checked = this.#validator.fetch(body);
    if (checked.type === 'rejected') return this.#respond(token, checked.response);
    const { partition } = checked;
    const { state } = this.#quorum;
    const errorCode = this.#validator.leaderError(partition.currentLeaderEpoch);
    if (errorCode !== ErrorCode.NONE || state.role !== 'leader')
      return this.#respondWithError(token, 'fetch', errorCode);
    state.leaderState.fetch({
      token,
      replicaId: fetchReplicaId(body),
      directoryId: partition.replicaDirectoryId,
      position: { offset: partition.fetchOffset, epoch: partition.lastFetchedEpoch },
      maxBytes: Math.min(body.maxBytes, partition.partitionMaxBytes),
      maxWaitMs: body.maxWaitMs,
    });
  }

  #fetchSnapshot(token: number, body: RequestBody<'fetchSnapshot'>): void {
    const checked = this.#validator.fetchSnapshot(body);
    if (checked.type === 'rejected') return this.#respond(token, checked.response);
    const { partition } = checked;
    const { state } = this.#quorum;
    const errorCode = this.#validator.leaderError(partition.currentLeaderEpoch);
    if (errorCode !== ErrorCode.NONE || state.role !== 'leader') {
      return this.#respondWithError(token, 'fetchSnapshot', errorCode);
    }
    state.leaderState.fetchSnapshot(token, body.replicaId, body.maxBytes, partition);
  }

  #respondWithError(token: number, api: QuorumApiName, errorCode: number): void {
    this.#respond(token, partitionErrorResponse(api, errorCode, this.#quorum.leader));
  }

  #respond(token: number, response: ResponseToSend): void {
    this.#context.emit({ type: 'respond', token, read: null, ...response });
  }
}
