import type { Clock, FileSystem, Random, Timers, Turns } from '@seatlog/runtime';
import type { CleanerThread } from '../cleaner/remote-segment-cleaner.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogError } from '../log-error.ts';
import type { FlushCallback, PartitionLog } from '../partition-log.ts';
import type { ScrubberConfig, ScrubberStats } from '../read/log-scrubber.ts';
import type { PageCache } from '../read/prefetcher.ts';

/**
 * All partitions of one `log.dir`, in Kafka's layout. Only one process can open it.
 *
 * `openLogDirectory` locks the directory, reads `meta.properties` and the clean shutdown marker, and loads no
 * partition yet. The caller first loads the metadata log, reads the topic configurations from it, and then loads the
 * other partitions. A partition that cannot be loaded is listed in `failures`; the others remain available.
 */
export interface LogDirectory {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  /** Kafka's `directory.id`. */
  readonly directoryId: string;
  /** Whether the last shutdown was clean. If so, logs are opened without recovery. */
  readonly hadCleanShutdown: boolean;
  /** Whether names that differ only in case are the same file, which is the default on macOS. */
  readonly ignoresCase: boolean;
  /**
   * Broker epoch in the clean shutdown marker. Null if there is no marker, or if partitions are missing that existed
   * at that shutdown: a broker that registers with this epoch claims that it has lost no data (F24).
   */
  readonly previousBrokerEpoch: number | null;
  /** Names of the partitions that ended at a lower offset after a clean shutdown or `reopen` than before it. */
  readonly shortened: ReadonlySet<string>;

  /** Returns the partitions on disk that are neither loaded nor failed. */
  unloadedPartitions(): readonly PartitionOnDisk[];
  /** Loads one partition; returns null if it does not exist. Throws if it cannot be loaded. */
  load(topic: string, partition: number, config: LogConfig): PartitionLog | null;
  /** Loads all partitions on disk. Failures are added to `failures`, not thrown. */
  loadAll(configOf: (found: PartitionOnDisk) => LogConfig): void;
  /**
   * Like `loadAll`, but returns to the event loop every few milliseconds. Until `done` is called, only `unloadedPartitions` (to
   * report progress) and `close` may be used. After `close`, `done` is not called.
   */
  loadAllCooperatively(configOf: (found: PartitionOnDisk) => LogConfig, done: () => void): void;
  /** Why a partition could not be loaded, by `<topic>-<partition>`. */
  readonly failures: ReadonlyMap<string, LogError>;
  /**
   * Loads a partition that is in `failures`, or closes its fenced log and recovers it as a start after a crash would.
   * The partition is in `failures` until that has succeeded. `done` is not called if the partition is deleted or the
   * directory is closed meanwhile. Only one call per partition may be in progress.
   */
  reopen(topic: string, partition: number, config: LogConfig, done: (result: PartitionLog | LogError) => void): void;
  /** Number of open logs. Each of them keeps its active segment open. */
  readonly logCount: number;

  get(topic: string, partition: number): PartitionLog | undefined;
  partitions(): Iterable<PartitionLog>;
  /**
   * Creates an empty partition and does not sync it: its files become durable with the first sync, and there is
   * nothing to lose before that. Throws if the partition exists, or if its directory belongs to another topic.
   */
  create(topic: string, partition: number, options: CreatePartitionOptions): PartitionLog;
  /**
   * Deletes a partition, loaded or failed: renames its directory immediately and unlinks the files later. Ignores
   * unknown partitions.
   */
  delete(topic: string, partition: number): void;
  /** Renames the directory of a partition that is not in the metadata to `…-stray`. Its data is kept. */
  markStray(topic: string, partition: number): void;

  /** Runs the action at the end of the current event loop turn, after the writes that are queued so far. */
  afterQueuedWrites(action: () => void): void;

  /** Checks with a temporary file whether the disk has space for an append. Reports LOG_OUT_OF_SPACE if not. */
  checkFreeSpace(done: FlushCallback): void;
  /** Unlinks the files of deleted partitions and segments without waiting for `file.delete.delay.ms`. */
  removeDeletedFiles(): void;

  /** Writes the checkpoint files now, in addition to the periodic writes. */
  checkpoint(done?: FlushCallback): void;
  /**
   * Applies retention to all partitions now, in addition to the periodic runs. Returns the number of deleted segments.
   */
  applyRetention(): number;
  /** Runs the log cleaner now, in addition to the periodic runs. `done` is called once no log is due. */
  compact(done: () => void): void;
  readonly cleanerStats: CleanerStats;
  readonly scrubberStats: ScrubberStats;
  /**
   * Writes the queued appends, syncs and closes the logs, then writes the checkpoints and the clean shutdown marker.
   * The marker is omitted if a partition failed or is in `shortened`. The lock is always released.
   */
  close(options: CloseOptions, done: FlushCallback): void;
}

export interface PartitionOnDisk {
  readonly topic: string;
  readonly partition: number;
  readonly topicId: string | null;
}

export interface CreatePartitionOptions {
  readonly topicId: string | null;
  readonly config: LogConfig;
}

export interface CloseOptions {
  /** Written to the clean shutdown marker and used for the next registration; -1 if the broker has none. */
  readonly brokerEpoch: number;
}

export interface LogDirectoryOptions {
  readonly path: string;
  readonly clusterId: string;
  readonly nodeId: number;
  readonly fileSystem: FileSystem;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly turns: Turns;
  readonly random: Random;
  readonly listener?: LogListener;
  /** Returns how many logs may be open. Further ones fail with LOG_OUT_OF_FILES. Default: no limit. */
  readonly maxLogs?: () => number;
  /** Returns a limit that applies beside `limits.openSegments`. */
  readonly maxInactiveSegments?: () => number;
  readonly limits?: Partial<LogLimits>;
  readonly intervals?: Partial<LogIntervals>;
  readonly cleaner?: Partial<CleanerConfig>;
  /** Default: disabled. */
  readonly scrubber?: ScrubberConfig;
  /** Without it, a read of bytes that are not cached blocks. */
  readonly pageCache?: PageCache | undefined;
}

/** Events of the logs. None is emitted during a state change. */
export interface LogListener {
  /** Delayed fetches may complete and the high watermark may advance. Emitted once per completed write or sync. */
  logEndOffsetAdvanced?(log: PartitionLog): void;
  logStartOffsetRaised?(log: PartitionLog): void;
  /** The log is fenced or out of space, so leadership should move. */
  failed?(log: PartitionLog, error: LogError): void;
  /** Returns whether other replicas could take over, so that a log in which the scrubber finds damage may be fenced. */
  isReplaceable?(log: PartitionLog): boolean;
  /** Message for the broker's log. */
  report?(event: LogEvent): void;
}

export interface LogEvent {
  readonly level: 'info' | 'warn' | 'error';
  readonly message: string;
  /** `<topic>-<partition>`, if the event belongs to one. */
  readonly partition?: string;
}

export interface LogLimits {
  /** Maximum size of the cache of recent appends, over all partitions. */
  readonly tailCacheBytes: number;
  /** Maximum number of queued bytes per partition. Further appends are rejected with LOG_QUEUE_FULL. */
  readonly queuedBytesPerPartition: number;
  /** Maximum number of inactive segments whose files and indexes stay open. */
  readonly openSegments: number;
  /** Maximum memory for the indexes of inactive segments. */
  readonly indexBytes: number;
  /** Maximum size of the read buffer pool. */
  readonly pooledReadBytes: number;
}

export const DEFAULT_LOG_LIMITS: LogLimits = {
  tailCacheBytes: 32 * 1024 * 1024,
  queuedBytesPerPartition: 64 * 1024 * 1024,
  openSegments: 512,
  indexBytes: 64 * 1024 * 1024,
  pooledReadBytes: 16 * 1024 * 1024,
};

/** Kafka's `log.retention.check.interval.ms`, `log.flush.offset.checkpoint.interval.ms` and so on. */
export interface LogIntervals {
  readonly retentionCheckMs: number;
  readonly recoveryPointCheckpointMs: number;
  readonly logStartOffsetCheckpointMs: number;
  readonly highWatermarkCheckpointMs: number;
  readonly producerIdExpirationMs: number;
}

export const DEFAULT_LOG_INTERVALS: LogIntervals = {
  retentionCheckMs: 300_000,
  recoveryPointCheckpointMs: 60_000,
  logStartOffsetCheckpointMs: 60_000,
  highWatermarkCheckpointMs: 5_000,
  producerIdExpirationMs: 86_400_000,
};

/** Kafka's `log.cleaner.*`. */
export interface CleanerConfig {
  /** Time between two searches for a log that is due. With Infinity, only `compact` starts the cleaner. */
  readonly backoffMs: number;
  /** Maximum size of the table of keys. A log with more keys takes several passes. */
  readonly dedupeBufferBytes: number;
  readonly loadFactor: number;
  /** Limit for reads plus writes. */
  readonly maxBytesPerSecond: number;
  /** Reads and writes the records. With null, the event loop does that in short slices. */
  readonly thread: CleanerThread | null;
  /** Smaller logs are cleaned on the event loop, because that is cheaper than starting the thread. */
  readonly minThreadBytes: number;
  /**
   * Returns whether the active segment of a topic is rolled as soon as it is larger than 512 KiB and than the rest of the
   * log. The size of such a log depends on its live keys and not on `segmentBytes`.
   */
  readonly isEager: (topic: string) => boolean;
}

export const DEFAULT_CLEANER_CONFIG: CleanerConfig = {
  backoffMs: Number.POSITIVE_INFINITY,
  thread: null,
  minThreadBytes: 1024 * 1024,
  dedupeBufferBytes: 128 * 1024 * 1024,
  loadFactor: 0.9,
  maxBytesPerSecond: Number.POSITIVE_INFINITY,
  isEager: () => false,
};

/** Counted since the directory was opened. */
export interface CleanerStats {
  readonly passes: number;
  readonly removedBytes: number;
  readonly uncleanablePartitions: number;
}
