import { type FileSystem, type FileSystemError, readFileIfExists } from '@seatlog/runtime';
import type { BackgroundWrites } from '../background-writes.ts';
import {
  assertCheckpointVersion,
  decodeCheckpoint,
  encodeCheckpoint,
  parseNonNegativeInteger,
} from '../directory/checkpoint-format.ts';
import { LeaderEpochCache } from './leader-epoch-cache.ts';
import type { LogEnvironment } from '../log-environment.ts';
import type { PacedWrites } from '../paced-writes.ts';
import type { LeaderEpochEntry } from '../partition-log.ts';

const FILE_NAME = 'leader-epoch-checkpoint';

/**
 * Leader epoch cache with its file, `leader-epoch-checkpoint`. Changes are written in the background, one write at a
 * time. The recovery point does not advance before they are on disk, so that recovery after a crash rebuilds missing
 * epochs from the batches.
 */
export class LeaderEpochFileCache {
  readonly cache: LeaderEpochCache;
  readonly #files: FileSystem;
  readonly #writes: BackgroundWrites;
  readonly #pacedWrites: PacedWrites;
  readonly #pacedSave = (): void => this.saveInBackground();
  readonly #path: string;
  readonly #onSaved: (error: FileSystemError | null) => void;
  #isDirty = false;
  #isWriting = false;
  #isAbandoned = false;
  #idleCallbacks: (() => void)[] = [];

  constructor(
    { files, backgroundWrites, pacedWrites }: Pick<LogEnvironment, 'files' | 'backgroundWrites' | 'pacedWrites'>,
    directory: string,
    entries: readonly LeaderEpochEntry[],
    onSaved: (error: FileSystemError | null) => void,
  ) {
    this.cache = new LeaderEpochCache(entries);
    this.#files = files;
    this.#writes = backgroundWrites;
    this.#pacedWrites = pacedWrites;
    this.#path = leaderEpochPath(directory);
    this.#onSaved = onSaved;
  }

  get isSaved(): boolean {
    return !this.#isDirty && !this.#isWriting;
  }

  /** The file differs from `cache`. It is written at the next sync of the log, or when the log closes. */
  markUnsaved(): void {
    this.#isDirty = true;
  }

  /**
   * For an epoch that an append has added, which recovery can read from the batch. At the start of a sale, this happens
   * in all partitions of a follower at once.
   */
  saveEventually(): void {
    this.markUnsaved();
    this.#pacedWrites.add(this.#pacedSave);
  }

  /** Must be called after each other change of `cache`. */
  saveInBackground(): void {
    this.#pacedWrites.delete(this.#pacedSave);
    this.#isDirty = true;
    if (!this.#isWriting) this.#write();
  }

  /** Writes the file before returning. Nothing may be in flight (see `whenIdle`). */
  save(): void {
    this.#files.replaceFile(this.#path, encodeLeaderEpochs(this.cache.entries));
    this.#isDirty = false;
  }

  /** Also cancels a write of `saveEventually` that has not started. */
  whenIdle(action: () => void): void {
    this.#pacedWrites.delete(this.#pacedSave);
    if (this.#isWriting) this.#idleCallbacks.push(action);
    else action();
  }

  /** Skips writes that have not started, because the directory was renamed and its old name may be in use again. */
  abandon(): void {
    this.#isAbandoned = true;
    this.#pacedWrites.delete(this.#pacedSave);
  }

  #write(): void {
    this.#isWriting = true;
    this.#writes.run((done) => {
      const complete = (error: FileSystemError | null): void => {
        this.#isWriting = false;
        this.#onWritten(this.#isAbandoned ? null : error);
        done();
      };
      this.#isDirty = false;
      if (this.#isAbandoned) complete(null);
      else this.#files.replaceFileInBackground(this.#path, encodeLeaderEpochs(this.cache.entries), complete);
    });
  }

  #onWritten(error: FileSystemError | null): void {
    if (error !== null) this.#isDirty = true;
    else if (this.#isDirty && this.#idleCallbacks.length === 0) return this.#write();
    this.#onSaved(error);
    for (const action of this.#idleCallbacks.splice(0)) action();
    return undefined;
  }
}

export function encodeLeaderEpochs(entries: readonly LeaderEpochEntry[]): Uint8Array {
  return encodeCheckpoint(entries.map((entry) => `${entry.epoch} ${entry.startOffset}`));
}

export function decodeLeaderEpochs(bytes: Uint8Array): LeaderEpochEntry[] | null {
  const rows = decodeCheckpoint(bytes, 2);
  if (rows === null) return null;
  const entries: LeaderEpochEntry[] = [];
  for (const [epochText, offsetText] of rows) {
    const epoch = parseNonNegativeInteger(epochText);
    const startOffset = parseNonNegativeInteger(offsetText);
    const last = entries.at(-1);
    if (epoch === null || startOffset === null) return null;
    if (last !== undefined && (epoch <= last.epoch || startOffset <= last.startOffset)) return null;
    entries.push({ epoch, startOffset });
  }
  return entries;
}

export function readLeaderEpochs(
  files: FileSystem,
  directory: string,
): readonly LeaderEpochEntry[] | 'missing' | 'malformed' {
  const bytes = readFileIfExists(files, leaderEpochPath(directory));
  if (bytes === null) return 'missing';
  assertCheckpointVersion(leaderEpochPath(directory), bytes);
  return decodeLeaderEpochs(bytes) ?? 'malformed';
}

function leaderEpochPath(directory: string): string {
  return `${directory}/${FILE_NAME}`;
}
