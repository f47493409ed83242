import { FileSystemError, isOutOfFiles, isOutOfSpace } from '@seatlog/runtime';
import { LogError } from './log-error.ts';

/**
 * Converts any error to a LogError. This includes programming errors, so that they stop only the affected log and not
 * the process.
 */
export function toLogError(cause: unknown): LogError {
  if (cause instanceof LogError) return cause;
  if (cause instanceof FileSystemError) {
    return new LogError(shortageOf(cause) ?? 'LOG_IO_FAILED', cause.message, { cause });
  }
  const message = cause instanceof Error ? cause.message : String(cause);
  return new LogError('LOG_FENCED', `invariant violated: ${message}`, { cause });
}

/** A lack of disk space or of open files. Unlike other failures, it passes without a repair. */
export type Shortage = 'LOG_OUT_OF_SPACE' | 'LOG_OUT_OF_FILES';

/** Returns the shortage that has caused an error, also through other errors; null if it has another cause. */
export function shortageOf(error: unknown): Shortage | null {
  if (error instanceof FileSystemError) {
    if (isOutOfSpace(error)) return 'LOG_OUT_OF_SPACE';
    return isOutOfFiles(error) ? 'LOG_OUT_OF_FILES' : null;
  }
  if (!(error instanceof LogError)) return null;
  return error.code === 'LOG_OUT_OF_SPACE' || error.code === 'LOG_OUT_OF_FILES' ? error.code : shortageOf(error.cause);
}

export function withLogErrors<Result>(action: () => Result): Result {
  try {
    return action();
  } catch (cause) {
    throw toLogError(cause);
  }
}

export function catchLogError(action: () => void): LogError | null {
  try {
    action();
    return null;
  } catch (cause) {
    return toLogError(cause);
  }
}
