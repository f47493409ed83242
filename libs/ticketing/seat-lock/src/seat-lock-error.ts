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
  | 'REDIS_EVICTS'
  /** Redis is older than the oldest supported version. */
  | 'REDIS_TOO_OLD';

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

const TRANSIENT_CODES: ReadonlySet<string> = new Set([
  'BUSY',
  'CLUSTERDOWN',
  'LOADING',
  'MASTERDOWN',
  // Redis cannot write its files, as on a full disk. With `appendfsync always`, it exits instead.
  'MISCONF',
  'NOREPLICAS',
  'OOM',
  'READONLY',
  'TRYAGAIN',
  // The server has become a replica during a blocking read.
  'UNBLOCKED',
]);

/** Transient errors with the generic code ERR. A script meets the last two during a failover or a move of its slot. */
const TRANSIENT_TEXTS = /max number of clients|while the cluster is down|non local key in a cluster node/;

export function isReply(error: unknown): boolean {
  return error instanceof Error && error.name === 'ReplyError';
}

/** Returns the code of an error reply. Redis 6 wraps the errors of a script's commands in an ERR. */
export function replyCodeOf(message: string): string {
  return (/^ERR Error running script .*?: -([A-Z]+) /.exec(message) ?? /^([A-Z]+)/.exec(message))?.[1] ?? '';
}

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
  const newer =
    isReply(cause) && message.startsWith('NEWER ') ? versionError(Number.parseInt(message.slice(6), 10)) : null;
  if (newer !== null) return newer;
  if (isReply(cause) && !TRANSIENT_CODES.has(replyCodeOf(message)) && !TRANSIENT_TEXTS.test(message)) {
    return new SeatLockError(
      'REDIS_REFUSED',
      `Redis rejected a command: ${message}`,
      'Check REDIS_URL and the configuration of Redis.',
      cause,
    );
  }
  const hint = 'Check that Redis is running and that REDIS_URL is correct, then retry.';
  return new SeatLockError('REDIS_UNAVAILABLE', `Redis is unavailable: ${message}`, hint, cause);
}

/** For the `catch` of a command. */
export function rethrow(cause: unknown): never {
  throw seatLockError(cause);
}
