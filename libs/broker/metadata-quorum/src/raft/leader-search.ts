/**
 * Finds the leader for an observer: sends a fetch that does not wait to one voter after another, because every fetch
 * response contains the current leader.
 */
import { endOf } from './log-position.ts';
import type { QuorumContext } from './quorum-context.ts';
import type { LogBatch } from './quorum-log.ts';
import { fetchRequest } from './quorum-requests.ts';
import { VoterRequests } from './voter-requests.ts';

export class LeaderSearch<Batch extends LogBatch> {
  readonly #context: QuorumContext<Batch>;
  readonly #epoch: number;
  #attempts = 0;
  #nextVoterIndex: number;
  #request: VoterRequests<Batch>;

  constructor(context: QuorumContext<Batch>, epoch: number) {
    this.#context = context;
    this.#epoch = epoch;
    this.#nextVoterIndex = Math.floor(context.fraction() * context.voterIds.length);
    this.#request = this.#nextVoterRequest(0);
  }

  get nextDueAtMs(): number {
    return this.#request.nextDueAtMs;
  }

  sendDue(): void {
    this.#request.sendDue();
  }

  complete(requestId: number): boolean {
    if (this.#request.complete(requestId) === null) return false;
    this.#attempts += 1;
    this.#request = this.#nextVoterRequest(this.#context.backoffMs(this.#attempts));
    return true;
  }

  /** Asks the next voter at once if this one is being asked. */
  skip(voterId: number): void {
    const { voterIds } = this.#context;
    const isAsked = voterIds[(this.#nextVoterIndex - 1) % voterIds.length] === voterId;
    if (isAsked && voterIds.length > 1) this.#request = this.#nextVoterRequest(0);
  }

  #nextVoterRequest(pauseMs: number): VoterRequests<Batch> {
    const { voterIds, settings, log } = this.#context;
    const voterId = voterIds[this.#nextVoterIndex % voterIds.length];
    this.#nextVoterIndex += 1;
    const round = new VoterRequests(
      this.#context,
      voterId === undefined ? [] : [voterId],
      settings.timing.requestTimeoutMs,
      () => fetchRequest(settings, this.#epoch, log, endOf(log), 0),
    );
    if (voterId !== undefined) round.schedule(voterId, pauseMs);
    return round;
  }
}
