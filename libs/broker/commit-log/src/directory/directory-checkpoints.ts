import type { FileSystem } from '@seatlog/runtime';
import type { CleanableLog } from '../cleaner/cleanable-log.ts';
import { OffsetCheckpointFile } from './offset-checkpoint-file.ts';
import type { LogConfig } from '../log-config.ts';
import type { LogError } from '../log-error.ts';
import type { FlushCallback } from '../partition-log.ts';

export interface CheckpointedOffsets {
  readonly recoveryPoint: number;
  readonly logStartOffset: number;
  readonly highWatermark: number;
  readonly cleanedOffset: number | null;
}

export interface CheckpointSource {
  logs(): Iterable<readonly [string, CleanableLog]>;
  warn(message: string): void;
}

/**
 * The four offset checkpoint files of a log directory, as in Kafka. Entries of partitions that are not loaded are
 * preserved. A malformed file counts as empty; this makes recovery slower but loses no data.
 */
export class DirectoryCheckpoints {
  readonly #source: CheckpointSource;
  readonly #recoveryPoints: OffsetCheckpointFile;
  readonly #logStartOffsets: OffsetCheckpointFile;
  readonly #highWatermarks: OffsetCheckpointFile;
  readonly #cleanedOffsets: OffsetCheckpointFile;
  readonly #stored: ReadonlyMap<OffsetCheckpointFile, Map<string, number>>;
  readonly #hadCleanerCheckpoint: boolean;
  /** The cleaner checkpoint is not created before it has an entry. */
  #hasCleanerCheckpoint: boolean;

  constructor(files: FileSystem, directory: string, source: CheckpointSource) {
    this.#source = source;
    const fileOf = (name: string, offsetOf: (log: CleanableLog) => number | null): OffsetCheckpointFile => {
      const file: OffsetCheckpointFile = new OffsetCheckpointFile(files, `${directory}/${name}`, () =>
        this.#offsets(file, offsetOf),
      );
      return file;
    };
    this.#recoveryPoints = fileOf('recovery-point-offset-checkpoint', (log) => log.recoveryPoint);
    this.#logStartOffsets = fileOf('log-start-offset-checkpoint', (log) => log.logStartOffset);
    this.#highWatermarks = fileOf('replication-offset-checkpoint', (log) => log.highWatermark);
    this.#cleanedOffsets = fileOf('cleaner-offset-checkpoint', (log) => log.cleaning.cleanedOffset);
    this.#stored = new Map(this.#all().map((file) => [file, this.#read(file)]));
    this.#hadCleanerCheckpoint = files.stat(this.#cleanedOffsets.path) !== null;
    this.#hasCleanerCheckpoint = this.#hadCleanerCheckpoint;
  }

  /** Returns whether a log may have gaps although it has no gap marker, which Apache Kafka does not write. */
  mayHaveGaps(name: string, { cleanupPolicy }: LogConfig): boolean {
    return this.#hadCleanerCheckpoint && (cleanupPolicy !== 'delete' || this.of(name).cleanedOffset !== null);
  }

  of(name: string): CheckpointedOffsets {
    return {
      recoveryPoint: this.#stored.get(this.#recoveryPoints)?.get(name) ?? 0,
      logStartOffset: this.#stored.get(this.#logStartOffsets)?.get(name) ?? 0,
      highWatermark: this.#stored.get(this.#highWatermarks)?.get(name) ?? 0,
      cleanedOffset: this.#stored.get(this.#cleanedOffsets)?.get(name) ?? null,
    };
  }

  partitionsWithRecords(): readonly string[] {
    const recoveryPoints = this.#stored.get(this.#recoveryPoints) ?? new Map<string, number>();
    return [...recoveryPoints].filter(([name, end]) => end > this.of(name).logStartOffset).map(([name]) => name);
  }

  /** Keeps the offsets of a log that is closed while the directory stays open. */
  keep(name: string, log: CleanableLog): void {
    this.#stored.get(this.#recoveryPoints)?.set(name, log.recoveryPoint);
    this.#stored.get(this.#logStartOffsets)?.set(name, log.logStartOffset);
    this.#stored.get(this.#highWatermarks)?.set(name, log.highWatermark);
    const { cleanedOffset } = log.cleaning;
    if (cleanedOffset !== null) this.#stored.get(this.#cleanedOffsets)?.set(name, cleanedOffset);
  }

  remove(name: string): void {
    for (const offsets of this.#stored.values()) offsets.delete(name);
    // A new partition with this name must not count as cleaned. After a failure, the periodic write removes the entry.
    if (this.#hasCleanerCheckpoint) this.#cleanedOffsets.write(() => {});
  }

  /** Also writes the cleaner checkpoint, because a truncation lowers both. */
  saveRecoveryPoints(done: FlushCallback): void {
    this.#save([this.#recoveryPoints, this.#cleanedOffsets], done);
  }

  saveLogStartOffsets(done: FlushCallback): void {
    this.#logStartOffsets.write(done);
  }

  saveHighWatermarks(done: FlushCallback): void {
    this.#highWatermarks.write(done);
  }

  saveAll(done: FlushCallback): void {
    this.#save(this.#all(), done);
  }

  #save(requested: readonly OffsetCheckpointFile[], done: FlushCallback): void {
    this.#hasCleanerCheckpoint ||= [...this.#source.logs()].some(([, log]) => log.cleaning.cleanedOffset !== null);
    const files = requested.filter((file) => file !== this.#cleanedOffsets || this.#hasCleanerCheckpoint);
    let firstError: LogError | null = null;
    let remaining = files.length;
    for (const file of files) {
      file.write((error) => {
        firstError ??= error;
        remaining -= 1;
        if (remaining === 0) done(firstError);
      });
    }
  }

  #all(): OffsetCheckpointFile[] {
    return [this.#recoveryPoints, this.#logStartOffsets, this.#highWatermarks, this.#cleanedOffsets];
  }

  #read(file: OffsetCheckpointFile): Map<string, number> {
    const offsets = file.read();
    if (offsets === null) this.#source.warn(`${file.path} is malformed and will be ignored`);
    return offsets ?? new Map();
  }

  #offsets(file: OffsetCheckpointFile, offsetOf: (log: CleanableLog) => number | null): Map<string, number> {
    const offsets = new Map(this.#stored.get(file));
    for (const [name, log] of this.#source.logs()) {
      const offset = offsetOf(log);
      if (offset !== null) offsets.set(name, offset);
    }
    return offsets;
  }
}
