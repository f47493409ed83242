import { type Cancel, type FileSystem, FileSystemError, type Timers } from '@seatlog/runtime';
import type { LogListener } from './log-directory.ts';

export class DirectoryDeleter {
  readonly #files: FileSystem;
  readonly #timers: Timers;
  readonly #listener: LogListener;
  readonly #scheduled = new Set<Cancel>();

  constructor(files: FileSystem, timers: Timers, listener: LogListener) {
    this.#files = files;
    this.#timers = timers;
    this.#listener = listener;
  }

  /** `directory` must already be renamed to its `-delete` name. */
  scheduleRemoval(directory: string, delayMs: number): void {
    const cancel = this.#timers.schedule(delayMs, () => {
      this.#scheduled.delete(cancel);
      this.#remove(directory);
    });
    this.#scheduled.add(cancel);
  }

  /** Cancels the scheduled removals. They resume at the next start. */
  stop(): void {
    for (const cancel of this.#scheduled) cancel();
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
    const message = `Cannot remove ${directory}; retrying at the next start: ${error.message}`;
    this.#listener.report?.({ level: 'warn', message });
  }
}
