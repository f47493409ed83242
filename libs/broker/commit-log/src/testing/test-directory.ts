import { ManualClock, ManualTurns, MemoryFileSystem, SeededRandom } from '@seatlog/runtime/testing';
import { CleanerServer } from '../cleaner/remote-segment-cleaner.ts';
import { openLogDirectory } from '../directory/disk-log-directory.ts';
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../log-config.ts';
import type { CleanerConfig, LogDirectory, LogEvent, LogIntervals, LogLimits } from '../directory/log-directory.ts';
import type { LogError } from '../log-error.ts';
import type { LogAppendInfo, AppendOptions, PartitionLog } from '../partition-log.ts';
import type { ScrubberConfig } from '../read/log-scrubber.ts';
import type { PageCache } from '../read/prefetcher.ts';

export interface TestDirectoryOptions {
  readonly files?: MemoryFileSystem;
  readonly clock?: ManualClock;
  readonly config?: Partial<LogConfig>;
  readonly limits?: Partial<LogLimits>;
  readonly intervals?: Partial<LogIntervals>;
  readonly cleaner?: Partial<CleanerConfig>;
  readonly scrubber?: ScrubberConfig;
  readonly pageCache?: PageCache;
  /** Whether the cleaner uses the messages for a thread. Each request takes one turn. */
  readonly hasCleanerThread?: boolean;
  readonly clusterId?: string;
  readonly nodeId?: number;
  readonly seed?: number;
  /** Whether to load all partitions. Default true. */
  readonly load?: boolean;
}

const TEST_PATH = '/logs';
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qk';

/**
 * Log directory on an in-memory disk, with a manual clock and manual event loop turns. It records the events of its
 * logs.
 */
export class TestDirectory {
  readonly files: MemoryFileSystem;
  readonly clock: ManualClock;
  readonly turns = new ManualTurns();
  readonly events: LogEvent[] = [];
  readonly failures: LogError[] = [];
  readonly advanced: number[] = [];
  readonly directory: LogDirectory;
  readonly #options: TestDirectoryOptions;
  readonly config: LogConfig;

  constructor(options: TestDirectoryOptions = {}) {
    this.#options = options;
    this.files = options.files ?? new MemoryFileSystem({ random: new SeededRandom(options.seed ?? 1) });
    this.clock = options.clock ?? new ManualClock();
    this.config = { ...DEFAULT_LOG_CONFIG, ...options.config };
    this.directory = openLogDirectory({
      path: TEST_PATH,
      clusterId: options.clusterId ?? CLUSTER_ID,
      nodeId: options.nodeId ?? 1,
      fileSystem: this.files,
      clock: this.clock,
      timers: this.clock,
      turns: this.turns,
      random: new SeededRandom(options.seed ?? 1),
      pageCache: options.pageCache,
      limits: options.limits ?? {},
      intervals: options.intervals ?? {},
      cleaner: { ...options.cleaner, ...(options.hasCleanerThread === true && this.#simulateCleanerThread()) },
      ...(options.scrubber && { scrubber: options.scrubber }),
      listener: {
        report: (event) => this.events.push(event),
        failed: (_log, error) => this.failures.push(error),
        logEndOffsetAdvanced: (log) => this.advanced.push(log.logEndOffset),
      },
    });
    if (options.load !== false) this.directory.loadAll(() => this.config);
  }

  log(topic = 'seats', partition = 0): PartitionLog {
    const { directory, config } = this;
    return directory.get(topic, partition) ?? directory.create(topic, partition, { topicId: null, config });
  }

  /** Appends a batch and completes the event loop turn. Throws if the append is rejected or fails. */
  append(log: PartitionLog, batch: Uint8Array, leaderEpoch = 0, options?: AppendOptions): LogAppendInfo {
    let outcome: LogError | null | undefined;
    const result = log.append(
      batch,
      leaderEpoch,
      (error) => {
        outcome = error;
      },
      options,
    );
    if (!result.accepted) throw result.error;
    this.turns.endAll();
    if (outcome === undefined) throw new Error('the append was not completed');
    if (outcome !== null) throw outcome;
    return result;
  }

  /** Shuts down cleanly and starts again on the same disk. */
  restart(changes: Partial<TestDirectoryOptions> = {}): TestDirectory {
    this.close();
    return this.#reopen(changes);
  }

  /** Simulates a process crash, or a power failure that loses unsynced data, and starts again on the same disk. */
  crash(type: 'process' | 'power', changes: Partial<TestDirectoryOptions> = {}): TestDirectory {
    this.files.crash({ type });
    return this.#reopen(changes);
  }

  close(): void {
    let outcome: LogError | null | undefined;
    this.directory.close({ brokerEpoch: 1 }, (error) => {
      outcome = error;
    });
    if (outcome === undefined) throw new Error('the directory did not close');
  }

  #simulateCleanerThread(): Partial<CleanerConfig> {
    const server = new CleanerServer(this.files, this.clock);
    return {
      minThreadBytes: 0,
      thread: {
        request: (request, done) => {
          const copy = structuredClone(request);
          this.turns.defer(() => server.request(copy, (response) => done(structuredClone(response))));
        },
      },
    };
  }

  #reopen(changes: Partial<TestDirectoryOptions>): TestDirectory {
    return new TestDirectory({ ...this.#options, files: this.files, clock: this.clock, ...changes });
  }
}

export function openTestDirectory(options?: TestDirectoryOptions): TestDirectory {
  return new TestDirectory(options);
}
