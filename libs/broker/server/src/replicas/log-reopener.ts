/**
 * Opens the logs of replicas again, so that a broker needs no restart after a passing failure.
 *
 * - A log that could not be created or loaded for lack of disk space or open files is tried until it opens (F7, F10).
 * - A log that such a shortage has fenced is recovered once the disk has space.
 * - A corrupt log is cut before the damaged segment once another replica leads, and fetches the rest again (F3).
 *
 * Logs are opened one at a time. After a failure the others wait too, because they would fail for the same reason.
 */
import {
  type LogDirectory,
  LogError,
  type LogConfig,
  type PartitionLog,
  type Shortage,
  shortageOf,
} from '@seatlog/commit-log';
import type { Cancel, Timers, Turns } from '@seatlog/runtime';
import type { Logger } from '../logger.ts';
import type { ReplicaManager } from './replica-manager.ts';

const RETRY_MS = 1000;

export interface ReplicaId {
  readonly topic: string;
  readonly index: number;
}

export interface LogReopenerOptions {
  readonly directory: LogDirectory;
  readonly replicas: ReplicaManager;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly log: Logger;
}

export interface ReplicaHost {
  configOf(topic: string): LogConfig;
  /** Throws `LogError`. */
  createLog(replica: ReplicaId): PartitionLog;
  /** Starts the replica, or reports it as offline if it has no log. */
  attach(replica: ReplicaId, log: PartitionLog | undefined, formerEndOffset: number): void;
}

interface WaitingLog extends ReplicaId {
  /** Null for a corrupt log. */
  shortage: Shortage | null;
  formerEndOffset: number;
}

export class LogReopener {
  readonly #options: LogReopenerOptions;
  readonly #host: ReplicaHost;
  /** By partition name, in the order of the next attempts. */
  readonly #waiting = new Map<string, WaitingLog>();
  #opening: WaitingLog | null = null;
  #cancelRetry: Cancel | null = null;
  #isStopped = false;

  constructor(options: LogReopenerOptions, host: ReplicaHost) {
    this.#options = options;
    this.#host = host;
  }

  /** What the waiting logs lack. */
  get shortages(): readonly (Shortage | null)[] {
    return [...new Set(Array.from(this.#waiting.values(), ({ shortage }) => shortage))];
  }

  has(replica: ReplicaId): boolean {
    return this.#waiting.has(nameOf(replica));
  }

  /** Called for a log that could not be opened. Returns false if the cause will not pass. */
  onUnopened(replica: ReplicaId, error: LogError): boolean {
    const shortage = shortageOf(error);
    if (shortage === null) return false;
    if (this.#waiting.size === 0) {
      const fields = { topic: replica.topic, partition: replica.index, hint: error.hint, error };
      this.#options.log.error('Cannot open a log; this and further ones are retried every second', fields);
    }
    this.#add(replica, shortage);
    return true;
  }

  onFenced(replica: ReplicaId, failure: LogError | null): void {
    const shortage = shortageOf(failure);
    if (shortage !== null || failure?.code === 'LOG_CORRUPT') this.#add(replica, shortage);
  }

  /** Called before the log is deleted. */
  remove(replica: ReplicaId): void {
    const name = nameOf(replica);
    if (this.#opening === this.#waiting.get(name)) this.#opening = null;
    this.#waiting.delete(name);
    this.#scheduleRetry();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelRetry?.();
  }

  #add({ topic, index }: ReplicaId, shortage: Shortage | null): void {
    if (shortage === 'LOG_OUT_OF_SPACE') this.#options.replicas.disk.reportFull();
    if (!this.has({ topic, index }))
      this.#waiting.set(nameOf({ topic, index }), { topic, index, shortage, formerEndOffset: 0 });
    this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    if (this.#isStopped || this.#waiting.size === 0) return;
    this.#cancelRetry ??= this.#options.timers.schedule(RETRY_MS, () => {
      this.#cancelRetry = null;
      this.#openNext();
    });
  }

  #openNext(): void {
    if (this.#isStopped || this.#opening !== null) return;
    for (const waiting of this.#waiting.values()) if (this.#isDue(waiting)) return this.#open(waiting);
    return this.#scheduleRetry();
  }

  /** A fenced log still serves reads, so it is closed only if the attempt is likely to succeed. */
  #isDue({ topic, index, shortage }: WaitingLog): boolean {
    const { replicas } = this.#options;
    const fenced = replicas.partition(topic, index);
    if (fenced === undefined) return true;
    return !replicas.isDiskFull && (shortage !== null || (fenced.isOffline && fenced.leaderId >= 0));
  }

  #open(waiting: WaitingLog): void {
    const { directory, replicas } = this.#options;
    const { topic, index } = waiting;
    const fenced = replicas.partition(topic, index);
    this.#opening = waiting;
    if (fenced !== undefined) {
      waiting.formerEndOffset = Math.max(fenced.logEndOffset, fenced.formerEndOffset);
      if (fenced.isOffline) fenced.log.markSuspect();
      replicas.remove(fenced);
    }
    if (fenced !== undefined || directory.failures.has(nameOf(waiting))) {
      return directory.reopen(topic, index, this.#host.configOf(topic), (result) => this.#onOutcome(waiting, result));
    }
    try {
      return this.#onOutcome(waiting, this.#host.createLog(waiting));
    } catch (error) {
      if (!(error instanceof LogError)) throw error;
      return this.#onOutcome(waiting, error);
    }
  }

  #onOutcome(waiting: WaitingLog, result: PartitionLog | LogError): void {
    if (this.#isStopped || this.#opening !== waiting) return;
    const { log, turns } = this.#options;
    const fields = { topic: waiting.topic, partition: waiting.index };
    this.#opening = null;
    this.#waiting.delete(nameOf(waiting));
    waiting.shortage = shortageOf(result);
    this.#host.attach(waiting, result instanceof LogError ? undefined : result, waiting.formerEndOffset);
    if (waiting.shortage !== null) {
      this.#waiting.set(nameOf(waiting), waiting);
      return this.#add(waiting, waiting.shortage);
    }
    if (result instanceof LogError)
      log.error('Cannot load partition; it stays offline', { ...fields, hint: result.hint, error: result });
    else log.info('Opened the log', { ...fields, logEndOffset: result.logEndOffset });
    return turns.defer(() => this.#openNext());
  }
}

function nameOf({ topic, index }: ReplicaId): string {
  return `${topic}-${index}`;
}
