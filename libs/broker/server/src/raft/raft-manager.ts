/**
 * This node as a voter or observer of the metadata quorum, and as the active controller while it leads.
 *
 * A metadata change has these steps: decide, encode the records, append and sync them, commit them in the quorum. Then
 * the image advances, this broker's replicas are updated, the listeners are notified, and only then is the response
 * sent. After construction:
 *
 * - `start` joins the quorum; the image follows the committed records.
 * - `attach` (brokers only) applies the current image and each later one to the replicas.
 * - `stop` resigns the leadership and closes; `abandon` closes immediately. Neither closes the log directory, which
 *   belongs to the caller.
 */
import type { LogDirectory, Shortage } from '@seatlog/commit-log';
import { ErrorCode } from '@seatlog/kafka-protocol';
import type {
  WriteOutcome,
  MetadataImage,
  ControllerResult,
  LeaderAndEpoch,
  PreviousLeader,
  QuorumDescription,
  QuorumSettings,
  QuorumVoter,
  RecordsToAppend,
} from '@seatlog/metadata-quorum';
import type { Clock, FileSystem, Network, Random, Timers } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { ImageListener } from '../metadata/metadata-service.ts';
import { RateLimitedLog } from '../network/rate-limited-log.ts';
import { MetadataLoader } from './metadata-loader.ts';
import { ActiveController, notController } from './active-controller.ts';
import { MetadataLog } from './metadata-log.ts';
import type { ControllerTerm, MetadataQuorum, QuorumLeader, TermListener } from './metadata-quorum.ts';
import { QuorumConnections } from './quorum-connections.ts';
import { QuorumDriver, type QuorumDriverOwner, type QuorumRequests } from './quorum-driver.ts';
import { QuorumStateFile } from './quorum-state-file.ts';
import { type SnapshotPolicy, SnapshotGenerator } from './snapshot-generator.ts';

export interface RaftManagerOptions {
  readonly settings: QuorumSettings;
  readonly directory: LogDirectory;
  readonly fileSystem: FileSystem;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Logger;
  /** Value of `metadata.log.segment.bytes`. */
  readonly segmentBytes: number;
  readonly snapshots: SnapshotPolicy;
  /**
   * Called at most once, when the node cannot continue: its metadata log has failed, or an image could not be applied.
   */
  readonly fatal: (error: Error) => void;
}

export class RaftManager implements MetadataQuorum {
  readonly #options: RaftManagerOptions;
  readonly #metadataLog: MetadataLog;
  readonly #metadataLoader: MetadataLoader;
  readonly #driver: QuorumDriver;
  readonly #snapshots: SnapshotGenerator;
  readonly #warnings: RateLimitedLog;
  readonly #leaderListeners = new Set<(leader: QuorumLeader) => void>();
  readonly #termListeners = new Set<TermListener>();
  #leader: QuorumLeader = { id: -1, epoch: 0 };
  #term: ActiveController | null = null;
  /** Why the log rejected a batch of the current term. */
  #appendError: Error | null = null;
  #isClosed = false;

  /** Opens the metadata log. Throws `MetadataError` or `LogError` if it cannot be read. */
  constructor(options: RaftManagerOptions) {
    this.#options = options;
    const { settings, fileSystem, network, clock, timers, random, log } = options;
    const { nodeId, voters } = settings;
    this.#warnings = new RateLimitedLog(clock, log);
    this.#metadataLog = new MetadataLog(options);
    this.#metadataLoader = new MetadataLoader(this.#metadataLog);
    this.#snapshots = new SnapshotGenerator(options.snapshots, this.#metadataLoader, this.#metadataLog, options);
    const voterIds = voters.map(({ id }) => id);
    const stateFile = new QuorumStateFile(this.#metadataLog.path, voterIds, fileSystem, log);
    const connections = new QuorumConnections({ nodeId, voters, network, clock, timers, log });
    this.#driver = new QuorumDriver(
      { settings, metadataLog: this.#metadataLog, stateFile, connections, clock, timers, random, log },
      this.#driverOwner,
    );
  }

  get image(): MetadataImage {
    return this.#metadataLoader.image;
  }

  get controllerId(): number {
    return this.#leader.id;
  }

  get clusterId(): string {
    return this.#options.settings.clusterId;
  }

  get nodeId(): number {
    return this.#options.settings.nodeId;
  }

  get leader(): QuorumLeader {
    return this.#leader;
  }

  get voters(): readonly QuorumVoter[] {
    return this.#options.settings.voters;
  }

  get term(): ControllerTerm | null {
    return this.#term;
  }

  get previousLeader(): PreviousLeader | null {
    return this.#driver.previousLeader;
  }

  get description(): QuorumDescription {
    return this.#driver.description;
  }

  /** What keeps this node from taking part in the quorum; null if nothing does. */
  get shortage(): Shortage | null {
    return this.#driver.shortage;
  }

  /** Handles the requests of other nodes. */
  get requests(): QuorumRequests {
    return this.#driver;
  }

  start(): void {
    this.#driver.start();
  }

  /** Called when the process of another node has ended. */
  handleCrash(nodeId: number): void {
    this.#driver.enqueue({ type: 'node-crashed', nodeId });
  }

  /** Called by a broker once its replicas are loaded. Errors thrown by `apply` are fatal for the node. */
  attach(apply: ImageListener): void {
    this.#metadataLoader.attach(apply);
  }

  change<Response>(
    decide: (image: MetadataImage) => ControllerResult<Response>,
    done: (outcome: WriteOutcome<Response>) => void,
  ): void {
    if (this.#term === null) done(notController());
    else this.#term.change(decide, done);
  }

  subscribe(listener: ImageListener): () => void {
    return this.#metadataLoader.subscribe(listener);
  }

  onLeaderChange(listener: (leader: QuorumLeader) => void): () => void {
    this.#leaderListeners.add(listener);
    return () => this.#leaderListeners.delete(listener);
  }

  onTerm(listener: TermListener): () => void {
    this.#termListeners.add(listener);
    if (this.#term !== null) listener.termBegan(this.#term);
    return () => this.#termListeners.delete(listener);
  }

  stop(done: () => void): void {
    this.#driver.stop(() => {
      this.abandon();
      done();
    });
  }

  abandon(): void {
    this.#isClosed = true;
    this.#snapshots.close();
    this.#metadataLoader.close();
    this.#driver.close();
    this.#endTerm(ErrorCode.NOT_CONTROLLER, 'This node is shutting down.');
    this.#leaderListeners.clear();
    this.#termListeners.clear();
  }

  readonly #driverOwner: QuorumDriverOwner = {
    leaderChanged: (leader) => this.#leaderChanged(leader),
    highWatermarkMoved: (offset) => this.#commit(offset),
    snapshotInstalled: (snapshot) => {
      this.#metadataLoader.replaceWith(snapshot);
    },
    termBegan: (epoch) => this.#beginTerm(epoch),
    termEnded: () => {
      const appendError = this.#appendError;
      this.#appendError = null;
      this.#endTermAfterError(appendError);
    },
    appendFailed: (error) => this.#appendFailed(error),
    failed: (error) => this.#fail(error),
  };

  #appendFailed(error: Error): void {
    const { log } = this.#options;
    if (this.#term === null) {
      this.#warnings.warn('Failed to write a batch to the metadata log; fetching it again', {
        error,
      });
      return;
    }
    log.error('Failed to write to the metadata log; reverting uncommitted changes', { error });
    this.#appendError ??= error;
  }

  #leaderChanged({ leaderId, epoch }: LeaderAndEpoch): void {
    this.#leader = { id: leaderId, epoch };
    for (const listener of this.#leaderListeners) listener(this.#leader);
  }

  /** Errors are fatal for the node, because no response may be based on an image that was not applied. */
  #commit(offset: number): void {
    this.#metadataLog.updateHighWatermark(offset);
    this.#metadataLoader.advanceTo(offset);
    this.#term?.committed(offset - 1);
    this.#snapshots.committed();
  }

  #beginTerm(epoch: number): void {
    this.#appendError = null;
    const term = new ActiveController(this.image, epoch, (records) => this.#append(records));
    this.#term = term;
    for (const listener of this.#termListeners) listener.termBegan(term);
  }

  /**
   * If another voter can take over, clients get NOT_CONTROLLER and retry there. Otherwise they get the storage error.
   */
  #endTermAfterError(appendError: Error | null): void {
    if (appendError === null || this.voters.length > 1) {
      this.#endTerm(ErrorCode.NOT_CONTROLLER, appendError?.message ?? notController().message);
    } else this.#endTerm(ErrorCode.KAFKA_STORAGE_ERROR, appendError.message);
  }

  #endTerm(errorCode: number, message: string): void {
    const term = this.#term;
    if (term === null) return;
    this.#term = null;
    term.end(this.image, errorCode, message);
    for (const listener of this.#termListeners) listener.termEnded(term);
  }

  #append(records: RecordsToAppend): void {
    try {
      this.#driver.enqueue({ type: 'append', batch: this.#metadataLog.encode(records) });
    } catch (error) {
      // The term's image contains this change, but the log never will, so the term must end.
      this.#options.log.error('Cannot encode metadata records; resigning', { error });
      this.#driver.enqueue({ type: 'resign' });
    }
  }

  #fail(error: unknown): void {
    if (this.#isClosed) return;
    const failure = error instanceof Error ? error : new Error(String(error));
    this.#endTermAfterError(failure);
    this.abandon();
    this.#options.fatal(failure);
  }
}
