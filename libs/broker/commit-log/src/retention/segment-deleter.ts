import { type Cancel, type FileSystem, FileSystemError, type Timers } from '@seatlog/runtime';
import type { LogListener } from '../directory/log-directory.ts';
import { DELETED_SUFFIX, type SegmentFileType, segmentFilePath } from '../segments/segment-files.ts';

const FILE_TYPES: readonly SegmentFileType[] = ['log', 'txnindex', 'txncrc', 'index', 'timeindex', 'snapshot'];

/**
 * Deletes segments in two steps. The files are renamed immediately, so that the next start ignores them. They are
 * unlinked later in the background, because freeing a large file takes time.
 */
export class SegmentDeleter {
  readonly #files: FileSystem;
  readonly #timers: Timers;
  readonly #listener: LogListener;
  readonly #pending = new Set<{ readonly paths: readonly string[]; readonly cancel: Cancel }>();

  constructor(files: FileSystem, timers: Timers, listener: LogListener) {
    this.#files = files;
    this.#timers = timers;
    this.#listener = listener;
  }

  /**
   * Renames the log file last, because the next start finds the other files through it. The offset index goes before
   * the transaction index, so that a start after an interruption rebuilds both.
   */
  remove(directory: string, baseOffset: number, delayMs: number, keptType?: SegmentFileType): void {
    const renamed: string[] = [];
    for (const type of FILE_TYPES.toReversed()) {
      const path = segmentFilePath(directory, baseOffset, type);
      if (type === keptType || this.#files.stat(path) === null) continue;
      this.#files.rename(path, path + DELETED_SUFFIX);
      renamed.push(path + DELETED_SUFFIX);
    }
    this.#scheduleUnlink(renamed, delayMs);
  }

  unlinkPending(): void {
    for (const pending of this.#pending) {
      pending.cancel();
      for (const path of pending.paths) this.#unlink(path);
    }
    this.#pending.clear();
  }

  #scheduleUnlink(paths: readonly string[], delayMs: number): void {
    const pending = {
      paths,
      cancel: this.#timers.schedule(delayMs, () => {
        this.#pending.delete(pending);
        for (const path of paths) this.#unlink(path);
      }),
    };
    this.#pending.add(pending);
  }

  #unlink(path: string): void {
    this.#files.unlinkInBackground(path, (error) => {
      if (error !== null) this.#reportFailure(path, error);
    });
  }

  #reportFailure(path: string, error: FileSystemError): void {
    this.#listener.report?.({ level: 'warn', message: `Cannot remove ${path}: ${error.message}` });
  }
}
