import { type Cancel, type FileSystem, FileSystemError, isOutOfFiles, type Timers } from '@seatlog/runtime';
import type { LogListener } from './log-directory.ts';

const OUT_OF_FILES_RETRY_MS = 1000;

export class DirectoryDeleter {
  readonly #files: FileSystem;
  readonly #timers: Timers;
  readonly #listener: LogListener;
  readonly #scheduled = new Map<string, Cancel>();

  constructor(files: FileSystem, timers: Timers, listener: LogListener) {
    this.#files = files;
    this.#timers = timers;
    this.#listener = listener;
  }

  /** `directory` must already be renamed to its `-delete` name. */
  scheduleRemoval(directory: string, delayMs: number): void {
    const cancel = this.#timers.schedule(delayMs, () => {
      this.#scheduled.delete(directory);
      this.#remove(directory);
    });
    this.#scheduled.set(directory, cancel);
  }

  /** Starts the scheduled removals without their delay. */
  removePending(): void {
    const directories = [...this.#scheduled.keys()];
    this.stop();
    for (const directory of directories) this.#remove(directory);
  }

  /** Cancels the scheduled removals. They resume at the next start. */
  stop(): void {
    for (const cancel of this.#scheduled.values()) cancel();
    this.#scheduled.clear();
  }

  #remove(directory: string): void {
    try {
      this.#removeFiles(
        directory,
        this.#files.readDirectory(directory).map((entry) => entry.name),
      );
    } catch (error) {
      this.#reportFailure(directory, error);
    }
  }

  #removeFiles(directory: string, names: string[]): void {
    const name = names.pop();
    if (name === undefined) return this.#files.removeDirectory(directory);
    return this.#files.unlinkInBackground(`${directory}/${name}`, (error) => {
      if (error !== null) return this.#reportFailure(directory, error);
      try {
        return this.#removeFiles(directory, names);
      } catch (cause) {
        return this.#reportFailure(directory, cause);
      }
    });
  }

  #reportFailure(directory: string, error: unknown): void {
    if (!(error instanceof FileSystemError)) throw error;
    if (isOutOfFiles(error)) return this.scheduleRemoval(directory, OUT_OF_FILES_RETRY_MS);
    const message = `Cannot remove ${directory}; retrying at the next start: ${error.message}`;
    this.#listener.report?.({ level: 'warn', message });
  }
}
