import type { LogError, LogErrorCode } from '../log-error.ts';
import { toLogError } from '../log-error-conversion.ts';

const FENCING_ERRORS: ReadonlySet<LogErrorCode> = new Set(['LOG_CORRUPT', 'LOG_IO_FAILED', 'LOG_FENCED']);

/** Fences the log if a read finds corruption or fails on the disk. Other logs continue. */
export class ReadGuard {
  readonly #fence: (error: LogError) => void;
  #corruptFrom: number | null = null;

  constructor(fence: (error: LogError) => void) {
    this.#fence = fence;
  }

  /** Offset at or before the first corruption that a read has found; null if there is none. */
  get corruptFrom(): number | null {
    return this.#corruptFrom;
  }

  /** `onCorrupt` decides what follows from corruption, if it is given. */
  read<Result>(offset: number, action: () => Result, onCorrupt?: (failure: LogError) => void): Result {
    try {
      return action();
    } catch (cause) {
      const failure = toLogError(cause);
      if (failure.code === 'LOG_CORRUPT' && onCorrupt !== undefined) onCorrupt(failure);
      else this.onFailure(offset, failure);
      throw failure;
    }
  }

  onFailure(offset: number, failure: LogError): void {
    if (failure.code === 'LOG_CORRUPT') this.markCorrupt(offset);
    if (FENCING_ERRORS.has(failure.code)) this.#fence(failure);
  }

  markCorrupt(offset: number): void {
    this.#corruptFrom = Math.min(offset, this.#corruptFrom ?? offset);
  }
}
