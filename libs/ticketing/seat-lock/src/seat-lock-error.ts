import { versionProblem } from '@seatlog/booking';
import { KEYS_VERSION } from './keys.ts';

/** Failures of Redis. An expected rejection, such as a taken seat, is a result and not an error. */
export type SeatLockErrorCode =
  /**
   * No connection, no response in time, or Redis is temporarily unable to serve. The command may have been executed.
   */
  | 'REDIS_UNAVAILABLE'
  /** Redis returned an error that a retry does not fix. */
  | 'REDIS_REFUSED'
  /** A later release has written the keys. */
  | 'REDIS_NEWER'
  /** Redis may evict seat locks when its memory is full. */
  | 'REDIS_EVICTS';

export class SeatLockError extends Error {
  override readonly name = 'SeatLockError';
  readonly code: SeatLockErrorCode;
  readonly retriable: boolean;
  /** What to do next. */
  readonly hint: string;

  constructor(code: SeatLockErrorCode, message: string, hint: string, cause?: unknown) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.retriable = code === 'REDIS_UNAVAILABLE';
    this.hint = hint;
  }
}

// First words of transient Redis errors.
const TRANSIENT_ERRORS = ['LOADING', 'READONLY', 'MASTERDOWN', 'OOM', 'BUSY', 'TRYAGAIN', 'CLUSTERDOWN', 'NOREPLICAS'];

export function newerKeysError(problem: string): SeatLockError {
  const hint = 'Upgrade this service. To return to an older release, stop all services and empty Redis.';
  return new SeatLockError('REDIS_NEWER', problem, hint);
}

/** Returns the error for keys of this format version, or null if they can be used. */
export function versionError(version: number): SeatLockError | null {
  const problem = versionProblem('The seat lock in Redis', version, KEYS_VERSION);
  return problem === null ? null : newerKeysError(problem);
}

export function seatLockError(cause: unknown): SeatLockError {
  if (cause instanceof SeatLockError) return cause;
  const message = cause instanceof Error ? cause.message : String(cause);
  const isReply = cause instanceof Error && cause.name === 'ReplyError';
  const newer = isReply && message.startsWith('NEWER ') ? versionError(Number.parseInt(message.slice(6), 10)) : null;
  if (newer !== null) return newer;
  if (isReply && !TRANSIENT_ERRORS.some((prefix) => message.startsWith(prefix))) {
    return new SeatLockError(
      'REDIS_REFUSED',
      `Redis rejected a command: ${message}`,
      'Check the error message and the configuration of Redis.',
      cause,
    );
  }
  const hint = 'Check that Redis is running and that REDIS_URL is correct, then retry.';
  return new SeatLockError('REDIS_UNAVAILABLE', `Redis is unavailable: ${message}`, hint, cause);
}
