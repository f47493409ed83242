/**
 * Disk of a broker, which outlives its processes: logs of `@seatlog/commit-log` on an in-memory file system that loses,
 * tears and reorders unsynced writes. I/O completions arrive as events, one after another, at the speed of the disk.
 */
import {
  DEFAULT_LOG_CONFIG,
  type LogConfig,
  type LogDirectory,
  openLogDirectory,
  type PartitionLog,
} from '@seatlog/commit-log';
import { batchBaseOffset, batchesIn } from '@seatlog/kafka-protocol';
import { MemoryFileSystem, SeededRandom } from '@seatlog/runtime/testing';
import type { SimulatedProcess } from '../process/simulated-process.ts';
import { type SimulationSettings, TOPIC } from '../simulation-settings.ts';
import type { BatchLineage } from './batch-lineage.ts';
import { BrokerLog, type ScheduleEvent } from './broker-log.ts';
import { DataLoss } from './data-loss.ts';
import { DiskCondition } from './disk-condition.ts';
import { flipBit, RECORDS_OFFSET, type StoredBatch } from './stored-batch.ts';

export interface BrokerDiskOptions {
  readonly process: SimulatedProcess;
  readonly settings: SimulationSettings;
  readonly lineages: readonly BatchLineage[];
  readonly seed: number;
  /** Schedules an action behind the pending disk operations. It does not run if the process ends first. */
  readonly scheduleWrite: ScheduleEvent;
}

const PATH = '/logs';
/** Room for several batches, so that segments are rolled and recovered. */
const SEGMENT_BYTES = 700;
const GROWING_FILES = /\.log$|\.cleaned$|room\.tmp$/;

export class BrokerDisk {
  readonly condition = new DiskCondition();
  readonly logs = new Map<number, BrokerLog>();
  readonly loss = new DataLoss(this.logs);
  readonly #options: BrokerDiskOptions;
  readonly #config: LogConfig;
  #files: MemoryFileSystem;
  #directory: LogDirectory | null = null;
  #starts = 0;
  #isDelivering = false;
  readonly #removed = new Set<number>();

  constructor(options: BrokerDiskOptions) {
    const { durability, writeBackIntervalMs, cleanerBackoffMs } = options.settings;
    this.#options = options;
    this.#files = this.#createFiles();
    this.#config = {
      ...DEFAULT_LOG_CONFIG,
      segmentBytes: SEGMENT_BYTES,
      cleanupPolicy: cleanerBackoffMs === null ? 'delete' : 'compact',
      minCleanableDirtyRatio: 0.2,
      flushMessages: durability === 'flush' ? 1 : Number.POSITIVE_INFINITY,
      flushMs: writeBackIntervalMs,
    };
  }

  getOrCreateLog(partition: number): BrokerLog {
    const existing = this.logs.get(partition);
    if (existing !== undefined) return existing;
    if (this.#directory === null) throw new Error('no process is running that could create a log');
    return this.#addLog(partition, this.#directory.create(TOPIC, partition, { topicId: null, config: this.#config }));
  }

  /** Deletes a log because the partition is no longer assigned to this broker. */
  deleteLog(partition: number): void {
    this.logs.delete(partition);
    this.loss.forget(partition);
    this.#directory?.delete(TOPIC, partition);
    this.#scheduleDelivery();
  }

  /** Deletes a log as an operator would. No process may be running. */
  removeFiles(partition: number): void {
    this.logs.delete(partition);
    this.loss.forget(partition);
    this.loss.onLogDeleted(partition);
    this.#removed.add(partition);
  }

  onProcessKilled(): void {
    this.#endLogs();
    this.#releaseFiles();
  }

  /** Unsynced data may be lost or torn. The process must have been killed before. */
  powerCut(): void {
    if (this.#options.settings.durability === 'page-cache') this.loss.suspectAll();
    this.#files.crash({ type: 'power' });
  }

  close(brokerEpoch: number): void {
    this.#endLogs();
    this.#directory?.close({ brokerEpoch }, () => {});
    this.#files.deliverAll();
    this.#releaseFiles();
  }

  wipe(): void {
    this.loss.suspectAll();
    this.#files = this.#createFiles();
    this.logs.clear();
  }

  /** Flips one bit in the records of the batch at this offset. */
  corruptAt(partition: number, baseOffset: number, random: SeededRandom): void {
    const path = `${PATH}/${TOPIC}-${partition}`;
    const corrupt = (contents: Uint8Array): Uint8Array => {
      for (const batch of batchesIn(contents)) {
        if (batchBaseOffset(batch) === baseOffset) flipBit(batch, RECORDS_OFFSET, random);
      }
      return contents;
    };
    for (const { name } of this.#files.stat(path) === null ? [] : this.#files.readDirectory(path)) {
      if (name.endsWith('.log')) this.#files.editFile(`${path}/${name}`, corrupt);
    }
    this.loss.onBatchCorrupted(partition, baseOffset);
  }

  /** Opens the logs for a new process. Returns the broker epoch of a clean shutdown, or -1. */
  recover(): number {
    this.condition.nextFailure = null;
    this.loss.beforeRecovery();
    const directory = this.#openDirectory();
    const previousBrokerEpoch = directory.previousBrokerEpoch ?? -1;
    for (const partition of this.#removed) directory.delete(TOPIC, partition);
    this.#removed.clear();
    directory.loadAll(() => this.#config);
    this.#directory = directory;
    const known = new Map(Array.from(this.logs, ([partition, { knownBatches }]) => [partition, knownBatches]));
    this.logs.clear();
    for (const log of directory.partitions()) this.#addLog(log.partition, log, known.get(log.partition));
    const hasCorruptLogs = this.#moveCorruptAside(directory);
    this.#scheduleDelivery();
    this.loss.afterRecovery();
    return hasCorruptLogs || directory.shortened.size > 0 ? -1 : previousBrokerEpoch;
  }

  #endLogs(): void {
    this.loss.onProcessEnd();
    for (const log of this.logs.values()) log.end();
  }

  #releaseFiles(): void {
    this.#directory = null;
    this.#isDelivering = false;
    this.#files.crash({ type: 'process' });
  }

  #openDirectory(): LogDirectory {
    const { process, settings, seed } = this.#options;
    const { checkpointIntervalMs, hasCorruption } = settings;
    return openLogDirectory({
      path: PATH,
      clusterId: 'MkU3OEVBNTcwNTJENDM2Qk',
      nodeId: process.node,
      fileSystem: this.#files,
      clock: { now: () => process.now.wallClockMs, monotonic: () => process.now.monotonicMs },
      timers: {
        schedule: (delayMs, action) => {
          const event = process.schedule(delayMs, 'log timer', () => this.#runAndDeliver(action));
          return () => process.queue.cancel(event);
        },
      },
      turns: { defer: (action) => void process.schedule(0, 'log turn', () => this.#runAndDeliver(action)) },
      // With the same numbers at each start, a second stray directory would get the name of the first.
      random: new SeededRandom(seed + this.#starts++),
      // A read from the tail cache would not find corruption on the disk.
      ...(hasCorruption ? { limits: { tailCacheBytes: 0 } } : {}),
      listener: { failed: (log) => this.logs.get(log.partition)?.onFailure() },
      cleaner: { backoffMs: settings.cleanerBackoffMs ?? Number.POSITIVE_INFINITY },
      intervals: {
        recoveryPointCheckpointMs: checkpointIntervalMs,
        logStartOffsetCheckpointMs: checkpointIntervalMs,
        highWatermarkCheckpointMs: checkpointIntervalMs,
      },
    });
  }

  /**
   * Moves corrupt partitions that cannot be opened out of the way, as an operator would. Returns true if there were
   * any.
   */
  #moveCorruptAside(directory: LogDirectory): boolean {
    const failures = [...directory.failures];
    for (const [name, failure] of failures) {
      if (failure.code !== 'LOG_CORRUPT') throw failure;
      directory.markStray(TOPIC, Number(name.slice(TOPIC.length + 1)));
    }
    return failures.length > 0;
  }

  #createFiles(): MemoryFileSystem {
    const random = new SeededRandom(this.#options.seed);
    const files = new MemoryFileSystem({ random, completions: 'held' });
    files.fault = ({ name, path }) => {
      // Writes during startup only replace existing data.
      const isGrowing = name === 'write' && this.#directory !== null && GROWING_FILES.test(path);
      if (isGrowing && this.condition.isFull) return { code: 'ENOSPC' };
      const shouldFail =
        (name === 'write' || name === 'sync') && path.endsWith('.log') && this.condition.consumeFailure(name);
      return shouldFail ? { code: 'EIO' } : undefined;
    };
    return files;
  }

  #addLog(partition: number, log: PartitionLog, known: readonly StoredBatch[] = []): BrokerLog {
    const { process, lineages } = this.#options;
    const added = new BrokerLog(
      log,
      (label, action) => void process.schedule(0, label, action),
      known,
      lineages[partition],
    );
    this.logs.set(partition, added);
    return added;
  }

  #runAndDeliver(action: () => void): void {
    action();
    this.#scheduleDelivery();
  }

  #scheduleDelivery(): void {
    if (this.#isDelivering || this.#files.heldCompletions.length === 0) return;
    this.#isDelivering = true;
    this.#options.scheduleWrite('disk', () => {
      this.#isDelivering = false;
      this.#files.deliver();
      this.#scheduleDelivery();
    });
  }
}
