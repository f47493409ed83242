/**
 * One replica of the metadata log: KRaft with static voters (`kraft.version` 0) as a pure state machine. See
 * `QuorumState` for the roles and their transitions. A single voter elects itself during `started`.
 *
 * Guarantees:
 * - There is at most one leader per epoch. A node does not reuse an epoch as long as its quorum-state file is kept.
 * - The high watermark never decreases. A leader advances it to the offset that a majority of voters has SYNCED, but
 *   only if that includes a record of its own epoch. Every later leader then has all records below it.
 * - Every request gets exactly one response, either immediately or, for a waiting fetch, in a later step.
 * - The log is never truncated or restarted below the high watermark. The replica throws `MetadataError`
 *   COMMITTED_RECORDS_LOST instead, because that means that a voter lost synced records.
 *
 * Requirements for the caller:
 * - `started` is the first event. At that time `logStartOffset <= end of latestSnapshot <= logEndOffset`, and the
 *   whole log is synced.
 * - Execute effects in order, and those of one step before the next step. SYNC `persist-state` before any later
 *   `send`, `respond` or append. If that fails, stop the node without executing the remaining effects.
 * - `append`, `append-leader-change`, `truncate` and `install-snapshot` can complete later. The change is visible in
 *   `nextAppendOffset` immediately, and in `logEndOffset` only when it is synced; send `log-changed` then. Unsynced
 *   records must not be applied or acknowledged to other nodes, so the replica only relies on `logEndOffset`.
 * - Match responses by `requestId`. Late, duplicate and lost responses are harmless, even those to requests of an
 *   earlier run of the process, because each run uses different ids.
 * - Send `tick` when `nextDueAtMs` has passed.
 * - Build the image from the latest snapshot and the records below the high watermark, which `high-watermark` effects
 *   report.
 *
 * Unlike Kafka:
 * - A voter whose leader refuses or closes three connections in a row starts a pre-vote, and grants those of others,
 *   without waiting for the fetch timeout. Voters do so one after another.
 * - If two voters ask for pre-votes at the same time, the one with the higher id withdraws.
 * - An election ends early if one voter rejects it and the missing votes belong to unreachable voters.
 * - After consecutive failed elections, the timeouts grow up to eightfold. Waiting for the own disk does not count.
 * - A leader that stops resigns once the other voters know all committed records, after half a second at most.
 * - An idle leader writes no NoOpRecords. Old snapshots, and the log before the latest one, are deleted immediately.
 */
import type { apis, RequestOf, ResponseInput } from '@seatlog/kafka-protocol';
import type { ElectionState } from '../metadata/election-state.ts';
import { describeQuorum } from './describe-quorum.ts';
import { HighWatermark } from './high-watermark.ts';
import { LogChanges } from './log-changes.ts';
import { QuorumContext, type QuorumDependencies } from './quorum-context.ts';
import type { QuorumDescription } from './quorum-description.ts';
import type { LeaderAndEpoch, PreviousLeader, QuorumEffect } from './quorum-effects.ts';
import type { QuorumEvent } from './quorum-events.ts';
import type { LogBatch } from './quorum-log.ts';
import type { ClockReading } from '@seatlog/runtime';
import { QuorumState } from './quorum-state.ts';
import { RequestHandler } from './request-handler.ts';
import { MAX_CONNECTION_FAILURES } from './voter-requests.ts';
import { ResponseHandler } from './response-handler.ts';

export interface QuorumReplicaOptions extends QuorumDependencies {
  readonly storedState: ElectionState | null;
}

const MAX_SUCCESSOR_ELECTION_TIMEOUTS = 2;
/** A stopping leader waits at most this fraction (1/n) of the fetch timeout for the other voters to catch up. */
const CATCH_UP_TIMEOUT_DIVISOR = 4;

export class QuorumReplica<Batch extends LogBatch = LogBatch> {
  readonly #context: QuorumContext<Batch>;
  readonly #changes: LogChanges<Batch>;
  readonly #highWatermark: HighWatermark<Batch>;
  readonly #quorum: QuorumState<Batch>;
  readonly #requestHandler: RequestHandler<Batch>;
  readonly #responseHandler: ResponseHandler<Batch>;
  #resignDeadlineMs = Infinity;
  #closeDeadlineMs = Infinity;

  constructor(options: QuorumReplicaOptions) {
    const context = new QuorumContext<Batch>(options);
    this.#context = context;
    this.#changes = new LogChanges(context);
    this.#highWatermark = new HighWatermark(context);
    const { storedState } = options;
    this.#quorum = new QuorumState({
      context,
      changes: this.#changes,
      highWatermark: this.#highWatermark,
      storedState,
    });
    this.#requestHandler = new RequestHandler(context, this.#quorum);
    this.#responseHandler = new ResponseHandler(context, this.#quorum);
  }

  /** Monotonic time of the next `tick`; Infinity if none is needed. Can change with every step. */
  get nextDueAtMs(): number {
    return Math.min(this.#quorum.nextDueAtMs, this.#closeDeadlineMs);
  }

  get leaderAndEpoch(): LeaderAndEpoch {
    return this.#quorum.leader;
  }

  /** Leader that this node followed last; null if there was none, or if this node has led since. */
  get previousLeader(): PreviousLeader | null {
    return this.#quorum.previousLeader;
  }

  get highWatermark(): number {
    return this.#highWatermark.offset;
  }

  /** Whether this node is the leader, even if its first record is not committed yet. */
  get isLeader(): boolean {
    return this.#quorum.state.role === 'leader';
  }

  get description(): QuorumDescription {
    const { state, leader, votedId } = this.#quorum;
    const members = state.role === 'leader' ? state.leaderState.members : null;
    return {
      nodeId: this.#context.nodeId,
      role: state.role,
      isVoter: this.#context.isVoter,
      leader,
      votedId,
      highWatermark: this.#highWatermark.offset,
      logEndOffset: this.#context.log.logEndOffset,
      voters: members?.voters ?? [],
      observers: members?.observers ?? [],
    };
  }

  /**
   * Builds the response to DescribeQuorum. A node that is not the leader returns NOT_LEADER_OR_FOLLOWER with the id of
   * the leader. `version` is that of the request.
   */
  describeQuorum(
    request: RequestOf<typeof apis.describeQuorum>,
    version = 2,
  ): ResponseInput<typeof apis.describeQuorum> {
    return describeQuorum(this.description, this.#context.settings, request, version);
  }

  step(event: QuorumEvent<Batch>, now: ClockReading): readonly QuorumEffect<Batch>[] {
    this.#context.beginStep(now);
    this.#changes.beginStep();
    this.#handle(event);
    this.#quorum.poll();
    this.#maybeResign();
    this.#maybeClose();
    return this.#context.effects;
  }

  #handle(event: QuorumEvent<Batch>): void {
    switch (event.type) {
      case 'started':
        return this.#quorum.start();
      case 'tick':
        return;
      case 'request':
        return this.#requestHandler.respond(event);
      case 'response':
        return this.#responseHandler.handle(event);
      case 'request-failed':
        return this.#responseHandler.handleFailure(event.requestId, event.closed === true);
      case 'node-crashed':
        return this.#responseHandler.handleCrash(event.nodeId);
      case 'append':
        return this.#append(event.batch);
      case 'log-changed':
        return this.#handleLogChange();
      case 'append-failed':
        return this.#handleAppendFailure();
      case 'snapshot-installed':
        if (this.#changes.completeInstall(event.id)) this.#highWatermark.advanceTo(event.id.endOffset);
        return this.#handleLogChange();
      case 'snapshot-invalid':
        this.#changes.completeInstall(event.id);
        return this.#handleAppendFailure();
      case 'resign':
        return this.#quorum.resign('resignation requested');
      case 'shutdown':
        return this.#beginShutdown();
    }
  }

  #append(batch: Batch): void {
    const { state } = this.#quorum;
    if (state.role === 'leader') state.leaderState.append(batch);
    else this.#context.emit({ type: 'append-rejected', batch });
  }

  #handleLogChange(): void {
    this.#changes.handleLogChange();
    const { state } = this.#quorum;
    if (state.role === 'leader') state.leaderState.handleLogChange();
    else if (state.role === 'follower') state.followerState.handleLogChange();
  }

  #handleAppendFailure(): void {
    const { state } = this.#quorum;
    if (state.role === 'leader') this.#quorum.resign('writing to the metadata log failed');
    else if (state.role === 'follower') state.followerState.backOff();
    this.#handleLogChange();
  }

  #beginShutdown(): void {
    this.#quorum.beginShutdown();
    const { settings, monotonic, otherVoterIds } = this.#context;
    const isLeaderWithFollowers = this.#quorum.state.role === 'leader' && otherVoterIds.length > 0;
    this.#resignDeadlineMs = isLeaderWithFollowers
      ? monotonic + settings.timing.fetchTimeoutMs / CATCH_UP_TIMEOUT_DIVISOR
      : monotonic;
    this.#closeDeadlineMs = this.#resignDeadlineMs;
  }

  /**
   * A stopping leader first lets the other voters catch up. Its successor can then be elected immediately, and other
   * stopping nodes receive the records that they wait for.
   */
  #maybeResign(): void {
    const { state } = this.#quorum;
    if (this.#resignDeadlineMs === Infinity) return;
    const { monotonic, otherVoterIds, settings } = this.#context;
    if (state.role === 'leader' && monotonic < this.#resignDeadlineMs && !state.leaderState.areVotersUpToDate) return;
    this.#resignDeadlineMs = Infinity;
    this.#quorum.resign('node is shutting down');
    const shouldWait = this.#quorum.state.role === 'resigned' && otherVoterIds.length > 0;
    const maxWaitMs = shouldWait ? MAX_SUCCESSOR_ELECTION_TIMEOUTS * settings.timing.electionTimeoutMs : 0;
    this.#closeDeadlineMs = monotonic + maxWaitMs;
    this.#quorum.poll();
  }

  /**
   * After it has resigned, a stopping leader waits until a new leader is known, because the election may need its
   * vote. It does not wait if all other voters are down.
   */
  #maybeClose(): void {
    if (this.#closeDeadlineMs === Infinity || this.#resignDeadlineMs !== Infinity) return;
    const { state } = this.#quorum;
    const isDue = this.#context.monotonic >= this.#closeDeadlineMs;
    const unreachableVoters =
      state.role === 'resigned' ? state.endEpochRequests.countUnreachable(MAX_CONNECTION_FAILURES) : 0;
    const areOthersDown = state.role === 'resigned' && unreachableVoters === this.#context.otherVoterIds.length;
    if (!isDue && state.role !== 'follower' && !areOthersDown) return;
    this.#closeDeadlineMs = Infinity;
    this.#context.emit({ type: 'closed' });
  }
}
