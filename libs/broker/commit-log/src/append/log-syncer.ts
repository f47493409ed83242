import { type FileSystem, type FileSystemError, isOutOfFiles, type Timers } from '@seatlog/runtime';
import type { LogEnvironment } from '../log-environment.ts';
import { LogError } from '../log-error.ts';
import type { LogSegment } from '../segments/log-segment.ts';
import type { FlushCallback } from '../partition-log.ts';

const OUT_OF_FILES_RETRY_MS = 1000;

export interface LogSyncerListener {
  onSynced(offset: number): void;
  /** The durability of all unsynced data is unknown. */
  onSyncFailed(error: LogError): void;
}

interface PendingFlush {
  readonly offset: number;
  readonly done: FlushCallback;
}

/**
 * Syncs written data to the disk, one sync at a time. All requests made before a sync starts share it. A failed sync
 * is never retried, because the kernel may have dropped the pages and would report success for the next one.
 */
export class LogSyncer {
  readonly #files: FileSystem;
  readonly #timers: Timers;
  readonly #directory: string;
  readonly #changedDirectories = new Set<string>();
  readonly #listener: LogSyncerListener;
  /** Segments with unsynced bytes, oldest first. */
  readonly #dirtySegments = new Set<LogSegment>();
  #syncedOffset: number;
  #requestedOffset: number;
  #isRunning = false;
  #isPaused = false;
  #failure: LogError | null = null;
  #pendingFlushes: PendingFlush[] = [];
  #idleCallbacks: (() => void)[] = [];

  constructor(
    { files, timers }: Pick<LogEnvironment, 'files' | 'timers'>,
    directory: string,
    listener: LogSyncerListener,
    syncedOffset: number,
  ) {
    this.#files = files;
    this.#timers = timers;
    this.#directory = directory;
    this.#listener = listener;
    this.#syncedOffset = syncedOffset;
    this.#requestedOffset = syncedOffset;
  }

  get syncedOffset(): number {
    return this.#syncedOffset;
  }

  markDirty(segment: LogSegment): void {
    segment.isDirty = true;
    this.#dirtySegments.add(segment);
  }

  /** A file was created or renamed, so the directory must be synced as well. */
  markDirectoryDirty(): void {
    this.#changedDirectories.add(this.#directory);
  }

  /** The log's directory was created, so its parent must be synced as well. */
  markParentDirty(parentDirectory: string): void {
    this.#changedDirectories.add(parentDirectory);
  }

  /** Requests a sync of everything below `offset`, which must be written already. */
  request(offset: number, done?: FlushCallback): void {
    if (this.#failure !== null) return done?.(this.#failure);
    if (done !== undefined) this.#pendingFlushes.push({ offset, done });
    this.#requestedOffset = Math.max(this.#requestedOffset, offset);
    return this.#run();
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
    this.#run();
  }

  /** Runs the action when no sync is in flight, and before the next one starts. */
  whenIdle(action: () => void): void {
    if (this.#isRunning) this.#idleCallbacks.push(action);
    else action();
  }

  /** Syncs everything before returning. No sync may be in flight. */
  syncNow(offset: number): void {
    for (const segment of this.#dirtySegments) segment.syncNow();
    for (const directory of this.#changedDirectories) this.#files.syncDirectory(directory);
    for (const segment of this.#dirtySegments) segment.isDirty = false;
    this.#dirtySegments.clear();
    this.#changedDirectories.clear();
    this.#syncedOffset = offset;
    this.#requestedOffset = offset;
    this.#completeFlushes();
  }

  /** Lowers the synced offset and fails the flushes beyond `offset`. No sync may be in flight. */
  truncate(offset: number, error: LogError): void {
    this.#syncedOffset = Math.min(this.#syncedOffset, offset);
    this.#requestedOffset = Math.min(this.#requestedOffset, offset);
    const failedFlushes = this.#pendingFlushes.filter((flush) => flush.offset > offset);
    this.#pendingFlushes = this.#pendingFlushes.filter((flush) => flush.offset <= offset);
    for (const { done } of failedFlushes) done(error);
  }

  markClean(segment: LogSegment): void {
    this.#dirtySegments.delete(segment);
    segment.isDirty = false;
  }

  fail(error: LogError): void {
    this.#failure = error;
    for (const { done } of this.#pendingFlushes.splice(0)) done(error);
  }

  #run(): void {
    if (this.#isRunning || this.#isPaused || this.#failure !== null) return;
    if (this.#requestedOffset <= this.#syncedOffset) return this.#completeFlushes();
    this.#isRunning = true;
    const target = this.#requestedOffset;
    const segments = [...this.#dirtySegments].filter((segment) => segment.baseOffset < target);
    return this.#syncNext(segments, 0, target);
  }

  #syncNext(segments: readonly LogSegment[], index: number, target: number): void {
    const segment = segments[index];
    if (segment === undefined) return this.#syncDirectories([...this.#changedDirectories], target);
    // It was deleted while it waited. A sync would open its file, and so create an empty one that leaves a gap in the log.
    if (!this.#dirtySegments.has(segment)) return this.#syncNext(segments, index + 1, target);
    // Bytes written from now on belong to the next sync.
    this.markClean(segment);
    segment.pin();
    return segment.sync((error) => {
      segment.unpin();
      if (error !== null) this.#fail(error, () => this.markDirty(segment));
      else if (this.#failure !== null) this.#stop();
      else this.#syncNext(segments, index + 1, target);
    });
  }

  #syncDirectories(directories: readonly string[], target: number): void {
    const [directory, ...rest] = directories;
    if (directory === undefined) return this.#finish(target);
    this.#changedDirectories.delete(directory);
    return this.#files.syncDirectoryInBackground(directory, (error) => {
      if (error !== null) this.#fail(error, () => this.#changedDirectories.add(directory));
      else if (this.#failure !== null) this.#stop();
      else this.#syncDirectories(rest, target);
    });
  }

  #finish(target: number): void {
    this.#isRunning = false;
    this.#syncedOffset = Math.max(this.#syncedOffset, target);
    this.#listener.onSynced(this.#syncedOffset);
    this.#completeFlushes();
    if (this.#idleCallbacks.length > 0) this.#runIdle();
    else this.#run();
  }

  /** A file that could not be opened has not been synced at all, so that case alone is safe to retry. */
  #fail(cause: FileSystemError, markUnsynced: () => void): void {
    if (isOutOfFiles(cause)) {
      markUnsynced();
      this.#timers.schedule(OUT_OF_FILES_RETRY_MS, () => this.#stop());
      return;
    }
    this.#isRunning = false;
    this.#listener.onSyncFailed(new LogError('LOG_FENCED', `a sync failed: ${cause.message}`, { cause }));
    this.#runIdle();
  }

  /** Ends a sync without a result. It starts again, unless the log has failed or was removed. */
  #stop(): void {
    this.#isRunning = false;
    this.#runIdle();
  }

  #completeFlushes(): void {
    const completed = this.#pendingFlushes.filter((flush) => flush.offset <= this.#syncedOffset);
    if (completed.length === 0) return;
    this.#pendingFlushes = this.#pendingFlushes.filter((flush) => flush.offset > this.#syncedOffset);
    for (const { done } of completed) done(null);
  }

  #runIdle(): void {
    for (const action of this.#idleCallbacks.splice(0)) action();
    this.#run();
  }
}
