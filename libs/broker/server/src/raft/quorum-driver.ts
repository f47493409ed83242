/**
 * Runs this node's quorum replica: executes its effects on the disk and the network, and its timeouts.
 *
 * Events are processed one at a time. The effects of an event are executed in order before the next event. The quorum
 * state is on disk before any effect that depends on it. While disk space or open files are lacking, all effects wait.
 * Any other write error is fatal for the node. The owner is notified of leader, high watermark and term changes during
 * these steps.
 */
import { type Shortage, shortageOf } from '@seatlog/commit-log';
import type { apis, RequestOf, ResponseInput } from '@seatlog/kafka-protocol';
import {
  type LeaderAndEpoch,
  type PreviousLeader,
  type LoadedSnapshot,
  type QuorumApiName,
  type QuorumDescription,
  type QuorumEffect,
  type QuorumEvent,
  QuorumReplica,
  type QuorumSettings,
  type ElectionState,
  type ReceivedRequest,
  type RespondEffect,
  type ResponseToSend,
  type SendRequestEffect,
  type SnapshotEffect,
  type QuorumStateEffect,
} from '@seatlog/metadata-quorum';
import type { Cancel, Clock, Random, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import { fetchedBatches } from './fetched-batches.ts';
import type { EncodedBatch, MetadataLog } from './metadata-log.ts';
import type { QuorumConnections } from './quorum-connections.ts';
import { withRecords } from './quorum-records.ts';
import type { QuorumStateFile } from './quorum-state-file.ts';

const SHORTAGE_RETRY_MS = 1000;
/** Effects that use files, and that can be executed again if they have thrown. */
const REPEATABLE_EFFECTS: ReadonlySet<Effect['type']> = new Set([
  'persist-state',
  'begin-snapshot',
  'write-snapshot',
  'respond',
]);

export interface QuorumDriverOwner {
  leaderChanged(leader: LeaderAndEpoch): void;
  /** All records before `offset` are committed. */
  highWatermarkMoved(offset: number): void;
  /** A snapshot from the leader has replaced the log before its end. */
  snapshotInstalled(snapshot: LoadedSnapshot): void;
  termBegan(epoch: number): void;
  termEnded(epoch: number): void;
  /** This node could not write a batch. If it is the leader, its term ends. */
  appendFailed(error: Error): void;
  /** The node cannot continue. No other method is called after this one. */
  failed(error: unknown): void;
}

/** The API for other nodes' requests to this node's quorum replica. */
export type QuorumRequests = Pick<QuorumDriver, 'request' | 'describe'>;

export interface QuorumDriverOptions {
  readonly settings: QuorumSettings;
  readonly metadataLog: MetadataLog;
  readonly stateFile: QuorumStateFile;
  readonly connections: QuorumConnections;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Logger;
}

type Effect = QuorumEffect<EncodedBatch>;

export class QuorumDriver {
  readonly #options: QuorumDriverOptions;
  readonly #owner: QuorumDriverOwner;
  readonly #storedState: ElectionState | null;
  #replica: QuorumReplica<EncodedBatch>;
  readonly #pendingResponses = new Map<number, (response: ResponseToSend['body']) => void>();
  #events: QuorumEvent<EncodedBatch>[] = [];
  #effects: Effect[] = [];
  #nextToken = 1;
  #isRunning = false;
  #isStarted = false;
  #isClosed = false;
  #cancelTick: Cancel | null = null;
  #tickDueAtMs = Number.POSITIVE_INFINITY;
  #cancelRetry: Cancel | null = null;
  #shortage: Shortage | null = null;
  /**
   * Total time that this node was blocked while it wrote its quorum state. The replica's clock does not include it.
   */
  #stalledMs = 0;
  #onClosed: (() => void) | null = null;

  constructor(options: QuorumDriverOptions, owner: QuorumDriverOwner) {
    this.#options = options;
    this.#owner = owner;
    this.#storedState = options.stateFile.read();
    this.#replica = this.#createReplica();
  }

  /**
   * The leader that this node followed before it became the leader, and the time of its last response. Null if there
   * was none.
   */
  get previousLeader(): PreviousLeader | null {
    const before = this.#replica.previousLeader;
    return before === null ? null : { ...before, lastContactMs: before.lastContactMs + this.#stalledMs };
  }

  get shortage(): Shortage | null {
    return this.#shortage;
  }

  get description(): QuorumDescription {
    return this.#replica.description;
  }

  start(): void {
    this.#options.metadataLog.prepare((error) => {
      if (this.#isClosed) return;
      if (error !== null) return this.#retryAfterShortage(error, () => this.start()) ? undefined : this.#fail(error);
      // `prepare` may have reset the log, so the replica must read it again.
      this.#replica = this.#createReplica();
      this.#isStarted = true;
      this.#events.unshift({ type: 'started' });
      this.#run();
    });
  }

  enqueue(event: QuorumEvent<EncodedBatch>): void {
    if (this.#isClosed) return;
    this.#events.push(event);
    this.#run();
  }

  /** Handles a request from another node. `respond` is called once, unless this node stops first. */
  request<Name extends QuorumApiName>(
    api: Name,
    body: RequestOf<(typeof apis)[Name]>,
    respond: (response: ResponseInput<(typeof apis)[Name]>) => void,
  ): void {
    const token = this.#nextToken++;
    // The casts are safe: the replica responds to each request with the type of its API, and `body` belongs to `api`.
    this.#pendingResponses.set(token, respond as (response: ResponseToSend['body']) => void);
    this.enqueue({ type: 'request', token, ...({ api, body } as ReceivedRequest) });
  }

  describe(request: RequestOf<typeof apis.describeQuorum>, version: number): ResponseInput<typeof apis.describeQuorum> {
    return this.#replica.describeQuorum(request, version);
  }

  /** Resigns if this node is the leader, and then closes. */
  stop(done: () => void): void {
    if (this.#isClosed || !this.#isStarted) {
      this.close();
      return done();
    }
    this.#onClosed = done;
    this.enqueue({ type: 'shutdown' });
  }

  /** Stops immediately, like a crash of the process. */
  close(): void {
    this.#isClosed = true;
    this.#events = [];
    this.#effects = [];
    this.#pendingResponses.clear();
    this.#cancelTick?.();
    this.#cancelRetry?.();
    this.#options.connections.close();
    const done = this.#onClosed;
    this.#onClosed = null;
    done?.();
  }

  /**
   * Monotonic time without the time spent on writing the quorum state. Otherwise a slow disk could time out a running
   * election or a leader that responds.
   */
  get #monotonic(): number {
    return this.#options.clock.monotonic() - this.#stalledMs;
  }

  #createReplica(): QuorumReplica<EncodedBatch> {
    const { settings, metadataLog, random } = this.#options;
    return new QuorumReplica({ settings, log: metadataLog, storedState: this.#storedState, random });
  }

  #run(): void {
    if (this.#isRunning || !this.#isStarted || this.#isClosed || this.#cancelRetry !== null) return;
    this.#isRunning = true;
    try {
      while (this.#executeAll()) {
        const event = this.#events.shift();
        if (event === undefined) break;
        const { clock } = this.#options;
        const now = { wallClockMs: clock.now(), monotonicMs: this.#monotonic };
        this.#effects.push(...this.#replica.step(event, now));
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#isRunning = false;
    }
    if (!this.#isClosed) this.#scheduleTick();
  }

  /** Returns false if an effect must wait; all later effects wait too. */
  #executeAll(): boolean {
    for (let effect = this.#effects[0]; effect !== undefined; effect = this.#effects[0]) {
      try {
        this.#execute(effect);
      } catch (error) {
        if (!REPEATABLE_EFFECTS.has(effect.type) || !this.#retryAfterShortage(error, () => this.#run())) throw error;
        return false;
      }
      this.#effects.shift();
      if (this.#cancelRetry === null) this.#shortage = null;
    }
    return !this.#isClosed;
  }

  /** Schedules `retry` and returns true if the error comes from a lack of disk space or of open files. */
  #retryAfterShortage(error: unknown, retry: () => void): boolean {
    const { log, timers, metadataLog } = this.#options;
    const shortage = shortageOf(error);
    if (shortage === null || metadataLog.failure !== null) return false;
    if (this.#shortage === null) {
      const cause = shortage === 'LOG_OUT_OF_SPACE' ? 'the disk is full' : 'too many files are open';
      log.error(`Cannot write the quorum state: ${cause}. Waiting until that has passed`, { error });
    }
    this.#shortage = shortage;
    this.#cancelRetry = timers.schedule(SHORTAGE_RETRY_MS, () => {
      this.#cancelRetry = null;
      retry();
    });
    return true;
  }

  #persist(state: ElectionState): void {
    const startedAt = this.#monotonic;
    this.#options.stateFile.write(state);
    this.#stalledMs += this.#monotonic - startedAt;
  }

  #execute(effect: Effect): void {
    const { metadataLog, log } = this.#options;
    switch (effect.type) {
      case 'persist-state':
        return this.#persist(effect.state);
      case 'send':
        return this.#send(effect);
      case 'respond':
        return this.#respond(effect);
      case 'append':
        return metadataLog.append(effect.batches, (error) => this.#appended(error));
      case 'append-leader-change': {
        const { record, baseOffset, epoch } = effect;
        return metadataLog.appendLeaderChange(record, baseOffset, epoch, (error) => this.#appended(error));
      }
      case 'truncate':
        return this.#truncate(effect.endOffset);
      case 'append-rejected':
        log.warn('Dropped a metadata change: this node no longer leads the metadata quorum', {
          baseOffset: effect.batch.baseOffset,
          epoch: effect.batch.epoch,
        });
        return;
      case 'log':
        return log[effect.line.level](effect.line.message, effect.line.fields);
      case 'closed':
        return this.close();
      default:
        return this.#executeStateEffect(effect);
    }
  }

  #executeStateEffect(effect: SnapshotEffect | QuorumStateEffect): void {
    const { metadataLog } = this.#options;
    switch (effect.type) {
      case 'begin-snapshot':
        return metadataLog.beginSnapshotFetch(effect.id);
      case 'write-snapshot':
        return metadataLog.writeSnapshotChunk(effect.position, effect.bytes);
      case 'discard-snapshot':
        return metadataLog.abortSnapshotFetch();
      case 'install-snapshot':
        return this.#installSnapshot(effect.id);
      case 'high-watermark':
        return this.#owner.highWatermarkMoved(effect.offset);
      case 'leader-changed':
        return this.#owner.leaderChanged(effect.leader);
      case 'leader-epoch-started':
        return this.#owner.termBegan(effect.epoch);
      case 'leader-epoch-ended':
        return this.#owner.termEnded(effect.epoch);
    }
  }

  #send(request: SendRequestEffect): void {
    const { requestId } = request;
    this.#options.connections.send(request, (response, closed) => {
      if (response === null) return this.enqueue({ type: 'request-failed', requestId, closed });
      const records = response.api === 'fetch' ? response.body.responses[0]?.partitions[0]?.records : undefined;
      const batches = fetchedBatches(records ?? new Uint8Array(0));
      this.enqueue({ type: 'response', requestId, batches, ...response });
    });
  }

  #respond(effect: RespondEffect): void {
    const respond = this.#pendingResponses.get(effect.token);
    if (respond === undefined) return;
    const { body } = withRecords(effect, this.#options.metadataLog);
    this.#pendingResponses.delete(effect.token);
    respond(body);
  }

  #appended(error: Error | null): void {
    if (error === null) return this.enqueue({ type: 'log-changed' });
    if (this.#isClosed) return;
    if (this.#options.metadataLog.failure !== null) return this.#fail(error);
    this.#owner.appendFailed(error);
    this.enqueue({ type: 'append-failed' });
  }

  /** If truncation fails, the log contains records that the leader does not have, so the node cannot continue. */
  #truncate(endOffset: number): void {
    this.#options.metadataLog.truncateTo(endOffset, (error) => {
      if (this.#isClosed) return;
      if (error === null) this.enqueue({ type: 'log-changed' });
      else if (!this.#retryAfterShortage(error, () => this.#truncate(endOffset))) this.#fail(error);
    });
  }

  #installSnapshot(id: { readonly endOffset: number; readonly epoch: number }): void {
    const { metadataLog, log } = this.#options;
    metadataLog.completeSnapshotFetch((error, snapshot) => {
      if (this.#isClosed) return;
      if (metadataLog.failure !== null) return this.#fail(metadataLog.failure);
      if (snapshot === null) {
        log.warn('Cannot use the metadata snapshot from the leader; fetching it again', { ...id, error });
        return this.enqueue({ type: 'snapshot-invalid', id });
      }
      log.info('Installed a metadata snapshot from the leader', { ...id });
      try {
        this.#owner.snapshotInstalled(snapshot);
      } catch (failure) {
        return this.#fail(failure);
      }
      this.enqueue({ type: 'snapshot-installed', id });
    });
  }

  #scheduleTick(): void {
    const due = this.#replica.nextDueAtMs;
    if (due === this.#tickDueAtMs) return;
    this.#cancelTick?.();
    this.#cancelTick = null;
    this.#tickDueAtMs = due;
    if (due === Number.POSITIVE_INFINITY) return;
    const delay = Math.max(0, due - this.#monotonic);
    this.#cancelTick = this.#options.timers.schedule(delay, () => {
      this.#tickDueAtMs = Number.POSITIVE_INFINITY;
      this.enqueue({ type: 'tick' });
    });
  }

  #fail(error: unknown): void {
    if (this.#isClosed) return;
    this.close();
    this.#owner.failed(error);
  }
}
