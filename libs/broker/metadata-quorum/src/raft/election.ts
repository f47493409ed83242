/**
 * One election in which this voter is the candidate: requests votes and counts them. With `preVote`, it only asks the
 * voters whether they would vote for it (KIP-996).
 *
 * Two voters with empty disks are a majority, and would replace the metadata of the third (F24). A voter with an empty
 * log therefore needs the pre-votes of all voters. A new cluster has no controller until all its voters are running.
 */
import { voteRequest } from './quorum-requests.ts';
import { endOf } from './log-position.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { LogBatch } from './quorum-log.ts';
import { VoterRequests } from './voter-requests.ts';

export class Election<Batch extends LogBatch> {
  readonly #context: QuorumContext<Batch>;
  readonly #requests: VoterRequests<Batch>;
  readonly #granted: Set<number>;
  readonly #rejected = new Set<number>();
  readonly #deadlineMs: number;
  readonly #needsAllVoters: boolean;
  #isWithdrawn = false;

  constructor(context: QuorumContext<Batch>, epoch: number, preVote: boolean, timeoutMultiplier: number) {
    this.#context = context;
    this.#granted = new Set([context.nodeId]);
    this.#deadlineMs = context.monotonic + timeoutMultiplier * context.electionTimeoutMs();
    const position = endOf(context.log);
    this.#needsAllVoters = preVote && position.offset === 0;
    const { requestTimeoutMs } = context.settings.timing;
    this.#requests = new VoterRequests(context, context.otherVoterIds, requestTimeoutMs, (voterId) =>
      voteRequest(context.settings, voterId, epoch, position, preVote),
    );
  }

  get result(): 'open' | 'won' | 'lost' {
    const { majority, voterIds, monotonic } = this.#context;
    if (this.#isWithdrawn) return 'lost';
    const needed = this.#needsAllVoters ? voterIds.length : majority;
    if (this.#granted.size >= needed) return 'won';
    // Unreachable voters may still be starting, so count them out only after a voter has rejected the request.
    const unreachable = this.#rejected.size > 0 ? this.#requests.countUnreachable(1) : 0;
    const canWin = voterIds.length - this.#rejected.size - unreachable >= needed;
    return canWin && monotonic < this.#deadlineMs ? 'open' : 'lost';
  }

  get grantingVoters(): readonly number[] {
    return [...this.#granted];
  }

  get nextDueAtMs(): number {
    return Math.min(this.#deadlineMs, this.#requests.nextDueAtMs);
  }

  sendDue(): void {
    this.#requests.sendDue();
  }

  complete(requestId: number): number | null {
    return this.#requests.complete(requestId);
  }

  handleFailure(requestId: number, isConnectionClosed: boolean): void {
    this.#requests.handleFailure(requestId, isConnectionClosed);
  }

  withdraw(): void {
    this.#isWithdrawn = true;
  }

  /** Asks a voter again that has rejected this node. */
  askAgain(voterId: number): void {
    if (this.#rejected.delete(voterId)) this.#requests.schedule(voterId);
  }

  recordVote(voterId: number, granted: boolean): void {
    this.#requests.markDone(voterId);
    (granted ? this.#granted : this.#rejected).add(voterId);
  }
}
