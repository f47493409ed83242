/**
 * Distinguishes failures of the server or the connection from errors that the values of a statement cause. The former
 * are transient: the call can be retried even if it is unknown whether the transaction committed, because every
 * statement here that writes is idempotent. Only the latter make a record unprocessable.
 *
 * Anything that is not clearly caused by values counts as transient. Otherwise a wrong password, a missing table or a
 * closed idle connection would send all current sales to the dead letter topic.
 */
import { READ_TIMEOUT } from './discard-on-timeout-pool.ts';

/** SQLSTATE classes of errors that the values of a statement cause. */
const VALUE_ERROR_CLASSES = [
  '21', // cardinality violation
  '22', // data exception: out of range, not encodable
  '23', // integrity constraint violation
  '54', // program limit exceeded
];

/** SQLSTATE codes never begin with E, unlike those of system errors. */
const SQLSTATE = /^[0-9FHPX][0-9A-Z]{4}$/;

/** Messages of `pg` for lost or failed connections, which have no code. */
const CONNECTION_FAILURE =
  /connection terminated|connection ended|connection has been discarded|timeout exceeded when trying to connect|query read timeout|client has encountered a connection error|client was closed|cannot use a pool after|server closed the connection/i;

export function isTransientDatabaseError(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (error instanceof ConcurrentChangeError) return true;
  const code = 'code' in error && typeof error.code === 'string' ? error.code : null;
  if (code === null) return CONNECTION_FAILURE.test(error.message);
  if (SQLSTATE.test(code)) return !VALUE_ERROR_CLASSES.some((state) => code.startsWith(state));
  // Node's ERR_ codes are programming errors, except for those of TLS.
  return !code.startsWith('ERR_') || code.startsWith('ERR_TLS');
}

/** Returns whether any other rows would fail as well, so that a loop gains nothing by leaving these out. */
export function isOutage(error: unknown): boolean {
  // Class P0 comes from a trigger or a function, which has looked at a row.
  return isTransientDatabaseError(error) && !String((error as { code?: unknown }).code).startsWith('P0');
}

/** Returns whether the transaction failed because of a concurrent one and can be run again immediately. */
export function isConflict(error: unknown): boolean {
  if (error instanceof ConcurrentChangeError) return true;
  if (!(error instanceof Error) || !('code' in error)) return false;
  return error.code === '40001' || error.code === '40P01';
}

/** Returns whether a statement took too long. With fewer rows or more time, it may succeed. */
export function isDatabaseTimeout(error: unknown): boolean {
  return isSlowStatement(error) || (error instanceof Error && error.message === READ_TIMEOUT);
}

/** Returns whether the server has cancelled a statement after its timeout. The server itself is available then. */
export function isSlowStatement(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === '57014';
}

export const SLOW_STATEMENT = 'PostgreSQL responds, but a query took too long';

export function isLockTimeout(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === '55P03';
}

/** Returns whether the other side has closed the connection, for example because its transaction was idle for too long. */
export function isLostConnection(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if ('code' in error) return error.code === '25P03' || error.code === 'ECONNRESET' || error.code === 'EPIPE';
  return /terminated unexpectedly|encountered a connection error/.test(error.message);
}

export function isUniqueViolation(error: unknown): boolean {
  return error instanceof Error && 'code' in error && error.code === '23505';
}

/** Another transaction changed rows that this one depends on. Run the transaction again on the current state. */
export class ConcurrentChangeError extends Error {
  override readonly name = 'ConcurrentChangeError';
  readonly code = 'CONCURRENT_CHANGE';
}

/** A replay of the log cannot continue until an operator acts. The message says how. */
export class ReplayBlockedError extends Error {
  override readonly name = 'ReplayBlockedError';
  readonly code = 'REPLAY_BLOCKED';
}

/** The action was refused, because the database is catching up with the log. It is transient. */
export class DatabaseBehindError extends Error {
  override readonly name = 'DatabaseBehindError';
  readonly code = 'DATABASE_BEHIND';
}
