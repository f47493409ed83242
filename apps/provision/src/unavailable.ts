import { isTransientDatabaseError } from '@seatlog/booking-database';
import { errorMessage, retry, systemSleep } from '@seatlog/runtime';
import type { Logger } from '@seatlog/service';

/** Errors of sockets and of DNS, a locked event, and the SQLSTATE classes for connections, conflicts, resources and timeouts. */
const UNAVAILABLE_CODE = /^(ECONN\w+|ETIMEDOUT|EPIPE|EHOSTUNREACH|EAI_AGAIN|EVENT_LOCKED|(08|40|53|57)\w{3})$/;
/** The message of `pg` for a connection that is not established in time. */
const CONNECT_TIMEOUT = 'timeout expired';

/**
 * Returns whether the database or the brokers were slow or unreachable. Other errors, such as a missing permission or
 * a refused event, need a person, so provisioning reports them at once.
 */
export function isUnavailable(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if ('retriable' in error) return error.retriable === true;
  if ('code' in error) return UNAVAILABLE_CODE.test(String(error.code));
  return error.message === CONNECT_TIMEOUT || isTransientDatabaseError(error);
}

/** Repeats a step while a server is unavailable and `hasTime` returns true. */
export function retryWhileUnavailable<T>(step: () => Promise<T>, hasTime: () => boolean, logger: Logger): Promise<T> {
  return retry(step, {
    isTransient: (error) => isUnavailable(error) && hasTime(),
    onRetry: (error, attempt) => logger.warn({ reason: errorMessage(error), attempt }, 'transient failure, retrying'),
    signal: new AbortController().signal,
    sleep: systemSleep,
    random: Math.random,
  });
}
