import { uuidFromBytes } from '@seatlog/kafka-protocol';
import { type Cancel, type FileLock, FileSystemError } from '@seatlog/runtime';
import {
  readCleanShutdownMarker,
  removeCleanShutdownMarker,
  writeCleanShutdownMarker,
} from './clean-shutdown-marker.ts';
import { LogCleaner } from '../cleaner/log-cleaner.ts';
import { DirectoryCheckpoints } from './directory-checkpoints.ts';
import { DirectoryDeleter } from './directory-deleter.ts';
import { hasGapMarker } from '../segments/gap-marker.ts';
import { checkFreeSpace } from './free-space-check.ts';
import { shortageOf, toLogError, withLogErrors, catchLogError } from '../log-error-conversion.ts';
import type { LogConfig } from '../log-config.ts';
import {
  type CleanerStats,
  type CloseOptions,
  type CreatePartitionOptions,
  DEFAULT_CLEANER_CONFIG,
  DEFAULT_LOG_INTERVALS,
  DEFAULT_LOG_LIMITS,
  type LogDirectory,
  type LogDirectoryOptions,
  type PartitionOnDisk,
} from './log-directory.ts';
import { createLogEnvironment, type LogEnvironment } from '../log-environment.ts';
import { LogError } from '../log-error.ts';
import { readMetaProperties, assertOwnDirectory, writeMetaProperties } from './meta-properties.ts';
import type { FlushCallback, PartitionLog } from '../partition-log.ts';
import { readTopicId, writeTopicId } from './partition-metadata.ts';
import {
  type DirectorySuffix,
  suffixedDirectoryName,
  directorySuffixOf,
  parsePartitionName,
  partitionName,
  validPartitionName,
} from './partition-name.ts';
import { openPartitionLog, type InitialLogState } from './partition-log-factory.ts';
import { LogScrubber, type ScrubberStats } from '../read/log-scrubber.ts';
import { RetentionClock } from '../retention/retention-clock.ts';
import type { UnifiedLog } from '../unified-log.ts';
import { runSync, runCooperatively, type CooperativeTask } from '../cooperative-task.ts';

/**
 * Opens and locks a log directory; see `LogDirectory`. Throws LOG_DIRECTORY_LOCKED, LOG_DIRECTORY_FOREIGN or
 * LOG_VERSION_UNSUPPORTED.
 */
export function openLogDirectory(options: LogDirectoryOptions): LogDirectory {
  const { fileSystem: files, path, random } = options;
  return withLogErrors(() => {
    // Validate before the first write, so that the directory of another node stays unchanged.
    const existing = readMetaProperties(files, path);
    if (existing !== null) assertOwnDirectory(path, existing, options);
    files.makeDirectory(path);
    const lock = acquireLock(options);
    try {
      const directoryId = existing?.directoryId ?? uuidFromBytes(random.bytes(16), 0);
      if (existing?.directoryId !== directoryId) {
        writeMetaProperties(files, path, {
          clusterId: options.clusterId,
          nodeId: options.nodeId,
          directoryId,
        });
      }
      return new DiskLogDirectory(options, lock, directoryId);
    } catch (error) {
      lock.release();
      throw error;
    }
  });
}

function acquireLock({ fileSystem, path }: LogDirectoryOptions): FileLock {
  try {
    return fileSystem.lock(`${path}/.lock`);
  } catch (cause) {
    if (!(cause instanceof FileSystemError) || cause.code !== 'ELOCKED') throw cause;
    throw new LogError('LOG_DIRECTORY_LOCKED', `${path} is in use: ${cause.message}`, { cause });
  }
}

/** What is known of a log that is not open. */
interface ClosedLog {
  readonly found: PartitionOnDisk;
  /** Whether it was closed by a clean shutdown, so that it needs no recovery. */
  readonly isClean: boolean;
  /** Offset up to which it is expected to have records. */
  readonly endOffset: number;
}

class DiskLogDirectory implements LogDirectory {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly directoryId: string;
  readonly ignoresCase: boolean;
  readonly hadCleanShutdown: boolean;
  readonly previousBrokerEpoch: number | null;
  readonly failures = new Map<string, LogError>();
  readonly shortened = new Set<string>();
  readonly #options: LogDirectoryOptions;
  readonly #environment: LogEnvironment;
  readonly #lock: FileLock;
  readonly #checkpoints: DirectoryCheckpoints;
  readonly #removal: DirectoryDeleter;
  readonly #retentionClock: RetentionClock;
  readonly #cleaner: LogCleaner;
  readonly #scrubber: LogScrubber;
  readonly #logs = new Map<string, UnifiedLog>();
  readonly #onDisk = new Map<string, PartitionOnDisk>();
  readonly #failedLogs = new Map<string, ClosedLog>();
  /** The topic ids of the directories that a failed `create` has left. */
  readonly #halfCreated = new Map<string, string | null>();
  /** The directories that a failed `delete` has left. */
  readonly #undeleted = new Set<string>();
  #periodicTasks: Cancel[] = [];
  #isClosed = false;

  constructor(options: LogDirectoryOptions, lock: FileLock, directoryId: string) {
    const { fileSystem: files, path, timers, listener = {} } = options;
    this.path = path;
    this.clusterId = options.clusterId;
    this.nodeId = options.nodeId;
    this.directoryId = directoryId;
    this.#options = options;
    this.#lock = lock;
    this.ignoresCase = files.stat(`${path}/META.PROPERTIES`) !== null;
    const shutdown = readCleanShutdownMarker(files, path);
    this.hadCleanShutdown = shutdown !== null;
    this.#environment = createLogEnvironment(options, { ...DEFAULT_LOG_LIMITS, ...options.limits }, listener);
    this.#checkpoints = new DirectoryCheckpoints(files, path, {
      logs: () => this.#logs,
      warn: (message) => this.#warn(message),
    });
    this.#removal = new DirectoryDeleter(files, timers, listener);
    this.#retentionClock = new RetentionClock(options.clock);
    this.#scanDirectory();
    this.previousBrokerEpoch = shutdown === null || this.#hasMissingPartitions() ? null : shutdown.brokerEpoch;
    // The marker is removed last, so that a directory with files of a newer version stays unchanged.
    if (this.hadCleanShutdown) removeCleanShutdownMarker(files, path);
    else files.syncDirectory(path);
    this.#startPeriodicTasks();
    const { scrubber = { bytesPerSecond: 0, backoffMs: 0 } } = options;
    this.#scrubber = new LogScrubber(scrubber, this.#environment, () => this.#logs.values());
    this.#cleaner = new LogCleaner({ ...DEFAULT_CLEANER_CONFIG, ...options.cleaner }, options, {
      logs: () => this.#logs.values(),
      now: () => this.#retentionClock.now(),
      saveCheckpoints: (done) => this.#checkpoints.saveRecoveryPoints(done),
    });
  }

  get cleanerStats(): CleanerStats {
    return this.#cleaner.stats;
  }

  get scrubberStats(): ScrubberStats {
    return this.#scrubber.stats;
  }

  get logCount(): number {
    return this.#logs.size;
  }

  afterQueuedWrites(action: () => void): void {
    this.#environment.schedule.atEndOfTurn(action);
  }

  unloadedPartitions(): readonly PartitionOnDisk[] {
    return [...this.#onDisk.values()];
  }

  load(topic: string, partition: number, config: LogConfig): PartitionLog | null {
    const name = validPartitionName(topic, partition);
    const found = this.#onDisk.get(name);
    if (found === undefined) return this.#logs.get(name) ?? null;
    return runSync(this.#load(name, this.#atStart(found), config));
  }

  loadAll(configOf: (found: PartitionOnDisk) => LogConfig): void {
    runSync(this.#loadEach(configOf));
  }

  loadAllCooperatively(configOf: (found: PartitionOnDisk) => LogConfig, done: () => void): void {
    const { turns, clock } = this.#options;
    runCooperatively(this.#loadEach(configOf), { turns, clock, isCancelled: () => this.#isClosed }, done);
  }

  reopen(topic: string, partition: number, config: LogConfig, done: (result: PartitionLog | LogError) => void): void {
    const name = validPartitionName(topic, partition);
    const fenced = this.#logs.get(name);
    if (fenced !== undefined && fenced.failure !== null) {
      this.#checkpoints.keep(name, fenced);
      this.#logs.delete(name);
      this.failures.set(name, fenced.failure);
      const found = { topic, partition, topicId: fenced.topicId };
      this.#failedLogs.set(name, { found, isClean: false, endOffset: fenced.logEndOffset });
    }
    const failed = this.#failedLogs.get(name);
    if (failed === undefined) throw new Error(`${name} has not failed`);
    const isCancelled = (): boolean => this.#isClosed || this.#failedLogs.get(name) !== failed;
    const { turns, clock } = this.#options;
    const load = (error: LogError | null): void => {
      if (isCancelled()) return;
      if (error !== null) done(error);
      else runCooperatively(this.#loadAgain(name, failed, config, done), { turns, clock, isCancelled }, () => {});
    };
    // The recovery may cut the log, and the next start must not trust what is written there afterwards.
    const saveAndLoad = (): void =>
      failed.isClean || isCancelled() ? load(null) : this.#checkpoints.saveRecoveryPoints(load);
    if (fenced === undefined) saveAndLoad();
    else fenced.close(saveAndLoad);
  }

  *#loadAgain(
    name: string,
    failed: ClosedLog,
    config: LogConfig,
    done: (result: PartitionLog | LogError) => void,
  ): CooperativeTask<void> {
    let log: UnifiedLog;
    try {
      log = yield* this.#load(name, failed, config);
    } catch (error) {
      return done(toLogError(error));
    }
    if (!failed.isClean || !this.shortened.has(name)) return done(log);
    // The broker is already serving, and has registered with the promise that its logs are complete (F24).
    log.abandon();
    this.#logs.delete(name);
    const failure = new LogError(
      'LOG_CORRUPT',
      `${name} is shorter than at the last clean shutdown; restart the broker`,
    );
    this.failures.set(name, failure);
    return done(failure);
  }

  #atStart(found: PartitionOnDisk): ClosedLog {
    // A clean shutdown syncs everything, so its recovery point was the log end offset.
    const { recoveryPoint } = this.#checkpoints.of(partitionName(found.topic, found.partition));
    return { found, isClean: this.hadCleanShutdown, endOffset: this.hadCleanShutdown ? recoveryPoint : 0 };
  }

  /** The partition counts as unloaded until this ends, so that a shutdown in between leaves it as it was. */
  *#load(name: string, closed: ClosedLog, config: LogConfig): CooperativeTask<UnifiedLog> {
    try {
      this.#assertBelowMaxLogs();
      const log = yield* this.#open(closed.found, config, {
        hadCleanShutdown: closed.isClean,
        wasOpen: !closed.isClean && closed.endOffset > 0,
        mayHaveGaps:
          this.#checkpoints.mayHaveGaps(name, config) ||
          hasGapMarker(this.#options.fileSystem, this.#directoryOf(name)),
        ...this.#checkpoints.of(name),
      });
      if (log.logEndOffset < closed.endOffset) this.shortened.add(name);
      this.#forget(name);
      return log;
    } catch (cause) {
      const failure = toLogError(cause);
      this.#onDisk.delete(name);
      this.failures.set(name, failure);
      this.#failedLogs.set(name, closed);
      throw failure;
    }
  }

  #forget(name: string): void {
    this.#onDisk.delete(name);
    this.failures.delete(name);
    this.#failedLogs.delete(name);
  }

  #assertBelowMaxLogs(): void {
    const maxLogs = this.#options.maxLogs?.() ?? Number.POSITIVE_INFINITY;
    if (this.#logs.size < maxLogs) return;
    throw new LogError('LOG_OUT_OF_FILES', `the limit of open files allows no more than ${maxLogs} logs`);
  }

  *#loadEach(configOf: (found: PartitionOnDisk) => LogConfig): CooperativeTask<void> {
    for (const found of this.unloadedPartitions()) {
      yield null;
      const name = partitionName(found.topic, found.partition);
      try {
        yield* this.#load(name, this.#atStart(found), configOf(found));
      } catch (error) {
        if (!(error instanceof LogError)) throw error;
        // The owner retries these, and there can be thousands.
        if (shortageOf(error) !== null) continue;
        this.#environment.listener.report?.({
          level: 'error',
          partition: name,
          message: `Cannot load the log: ${error.message}`,
        });
      }
    }
  }

  get(topic: string, partition: number): PartitionLog | undefined {
    return this.#logs.get(partitionName(topic, partition));
  }

  partitions(): Iterable<PartitionLog> {
    return this.#logs.values();
  }

  create(topic: string, partition: number, { topicId, config }: CreatePartitionOptions): PartitionLog {
    const name = validPartitionName(topic, partition);
    if (this.#hasLog(name)) {
      throw new LogError('PARTITION_EXISTS', `${name} already exists in ${this.path}`);
    }
    return withLogErrors(() => {
      const { fileSystem: files } = this.#options;
      if (this.#halfCreated.get(name) !== topicId) {
        this.delete(topic, partition);
        this.#assertNoOtherTopic(name, topicId);
      }
      this.#assertBelowMaxLogs();
      files.makeDirectory(this.#directoryOf(name));
      this.#halfCreated.set(name, topicId);
      if (topicId !== null) writeTopicId(files, this.#directoryOf(name), topicId);
      this.#checkpoints.remove(name);
      const start = {
        hadCleanShutdown: true,
        isNew: true,
        recoveryPoint: 0,
        logStartOffset: 0,
        highWatermark: 0,
        cleanedOffset: null,
      };
      const log = runSync(this.#open({ topic, partition, topicId }, config, start));
      this.#halfCreated.delete(name);
      log.scheduleParentSync(this.path);
      return log;
    });
  }

  #hasLog(name: string): boolean {
    return this.#logs.has(name) || this.#onDisk.has(name) || this.failures.has(name);
  }

  /** An unknown name can lead to a directory, for example `Orders-0` to `orders-0` on a disk that ignores case. */
  #assertNoOtherTopic(name: string, topicId: string | null): void {
    const { fileSystem: files } = this.#options;
    const directory = this.#directoryOf(name);
    if (files.stat(directory)?.type !== 'directory') return;
    if (topicId !== null && readTopicId(files, directory) === topicId) return;
    throw new LogError('PARTITION_ID_MISMATCH', `${directory} is the directory of another topic`);
  }

  delete(topic: string, partition: number): void {
    const name = validPartitionName(topic, partition);
    const log = this.#logs.get(name);
    if (!this.#hasLog(name) && !this.#halfCreated.has(name) && !this.#undeleted.has(name)) return;
    this.#halfCreated.delete(name);
    this.#undeleted.add(name);
    const directory = this.#detach(name, 'delete');
    this.#undeleted.delete(name);
    if (directory !== null) this.#removal.scheduleRemoval(directory, log?.config.fileDeleteDelayMs ?? 0);
  }

  markStray(topic: string, partition: number): void {
    const name = validPartitionName(topic, partition);
    if (this.#hasLog(name)) this.#detach(name, 'stray');
  }

  checkFreeSpace(done: FlushCallback): void {
    checkFreeSpace(this.#options.fileSystem, this.path, done);
  }

  removeDeletedFiles(): void {
    this.#environment.removal.unlinkPending();
    this.#removal.removePending();
  }

  checkpoint(done: FlushCallback = () => undefined): void {
    this.#checkpoints.saveAll(done);
  }

  applyRetention(): number {
    let deleted = 0;
    for (const log of this.#logs.values()) deleted += log.applyRetention(this.#retentionClock.now());
    return deleted;
  }

  compact(done: () => void): void {
    this.#cleaner.clean(done);
  }

  close(options: CloseOptions, done: FlushCallback): void {
    if (this.#isClosed) return done(null);
    this.#isClosed = true;
    for (const cancel of this.#periodicTasks) cancel();
    this.#environment.removal.unlinkPending();
    this.#removal.stop();
    this.#scrubber.stop();
    const logs = [...this.#logs.values()];
    let failure: LogError | null = null;
    let remaining = logs.length + 1;
    const onClosed = (error: LogError | null): void => {
      failure ??= error;
      remaining -= 1;
      if (remaining <= 0) this.#finishClose(options, failure, done);
    };
    this.#cleaner.stop(() => onClosed(null));
    for (const log of logs) log.close(onClosed);
    return undefined;
  }

  #finishClose(options: CloseOptions, failure: LogError | null, done: FlushCallback): void {
    this.#checkpoints.saveAll((error) => {
      let outcome = failure ?? error;
      // Partitions that were never loaded are as clean as they were at the start.
      const isClean =
        outcome === null &&
        this.failures.size === 0 &&
        this.shortened.size === 0 &&
        (this.hadCleanShutdown || this.#onDisk.size === 0);
      if (isClean)
        outcome = catchLogError(() => writeCleanShutdownMarker(this.#options.fileSystem, this.path, options));
      this.#lock.release();
      done(outcome);
    });
  }

  *#open(found: PartitionOnDisk, config: LogConfig, from: InitialLogState): CooperativeTask<UnifiedLog> {
    const name = partitionName(found.topic, found.partition);
    const identity = { ...found, directory: this.#directoryOf(name) };
    const log = yield* openPartitionLog(identity, config, from, this.#environment, (done) =>
      this.#checkpoints.saveRecoveryPoints(done),
    );
    this.#logs.set(name, log);
    return log;
  }

  #detach(name: string, reason: DirectorySuffix): string | null {
    const directory = this.#directoryOf(name);
    this.#logs.get(name)?.abandon();
    this.#logs.delete(name);
    this.#forget(name);
    this.#checkpoints.remove(name);
    const { fileSystem: files, random } = this.#options;
    return withLogErrors(() => {
      if (files.stat(directory) === null) return null;
      const target = this.#directoryOf(suffixedDirectoryName(name, random.bytes(16), reason));
      files.rename(directory, target);
      return target;
    });
  }

  #hasMissingPartitions(): boolean {
    const missing = this.#checkpoints.partitionsWithRecords().filter((name) => !this.#onDisk.has(name));
    for (const name of missing) this.#warn(`${name} existed at the last clean shutdown but is missing now`);
    return missing.length > 0;
  }

  #scanDirectory(): void {
    const { fileSystem: files } = this.#options;
    for (const { name, type } of files.readDirectory(this.path)) {
      if (type !== 'directory') continue;
      const parsed = parsePartitionName(name);
      const suffix = directorySuffixOf(name);
      if (parsed !== null) {
        this.#onDisk.set(name, { ...parsed, topicId: readTopicId(files, this.#directoryOf(name)) });
      } else if (suffix === 'delete') {
        this.#removal.scheduleRemoval(this.#directoryOf(name), 0);
      } else {
        this.#warn(`${this.#directoryOf(name)} is not a partition directory and will be ignored`);
      }
    }
  }

  #startPeriodicTasks(): void {
    const intervals = { ...DEFAULT_LOG_INTERVALS, ...this.#options.intervals };
    const warnOnError: FlushCallback = (error) => {
      if (error !== null) this.#warn(`Cannot write a checkpoint: ${error.message}`);
    };
    this.#runPeriodically(intervals.retentionCheckMs, () => {
      this.applyRetention();
      for (const log of this.#logs.values()) log.removeExpiredProducers(intervals.producerIdExpirationMs);
    });
    this.#runPeriodically(intervals.recoveryPointCheckpointMs, () => this.#checkpoints.saveRecoveryPoints(warnOnError));
    this.#runPeriodically(intervals.logStartOffsetCheckpointMs, () =>
      this.#checkpoints.saveLogStartOffsets(warnOnError),
    );
    this.#runPeriodically(intervals.highWatermarkCheckpointMs, () => this.#checkpoints.saveHighWatermarks(warnOnError));
  }

  #runPeriodically(intervalMs: number, action: () => void): void {
    const index = this.#periodicTasks.length;
    const scheduleNext = (): void => {
      this.#periodicTasks[index] = this.#options.timers.schedule(intervalMs, () => {
        scheduleNext();
        action();
      });
    };
    scheduleNext();
  }

  #directoryOf(name: string): string {
    return `${this.path}/${name}`;
  }

  #warn(message: string): void {
    this.#environment.listener.report?.({ level: 'warn', message });
  }
}
