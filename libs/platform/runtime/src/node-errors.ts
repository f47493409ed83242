import { FileSystemError } from './file-system.ts';

export function toFileSystemError(operation: string, path: string, cause: unknown): FileSystemError {
  if (cause instanceof FileSystemError) return cause;
  if (!(cause instanceof Error)) return new FileSystemError('UNKNOWN', operation, path, String(cause));
  const code = 'code' in cause && typeof cause.code === 'string' ? cause.code : 'UNKNOWN';
  return new FileSystemError(code, operation, path, cause.message, { cause });
}

/** Runs a synchronous operation on a file, and throws its failure as a `FileSystemError`. */
export function attempt<Result>(operation: string, path: string, action: () => Result): Result {
  try {
    return action();
  } catch (cause) {
    throw toFileSystemError(operation, path, cause);
  }
}

export function hasCode(cause: unknown, code: string): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === code;
}

export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
