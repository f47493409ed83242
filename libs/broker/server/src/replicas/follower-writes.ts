import { LogError, type PartitionLog } from '@seatlog/commit-log';
import type { LogWriteResult } from '@seatlog/replication';
import type { Logger } from '../logger.ts';

/**
 * `done` is called exactly once, possibly synchronously. The records are written immediately, because no further ones
 * can arrive before the next fetch.
 */
export function appendFetchedRecords(
  log: PartitionLog,
  records: Uint8Array,
  done: (outcome: LogWriteResult) => void,
): void {
  const result = log.appendAsFollower(records, (error) => done(toLogOutcome(log, error)), { isImmediate: true });
  if (!result.accepted) done(toLogOutcome(log, result.error));
}

/** `done` is called exactly once, possibly synchronously. */
export function truncateLog(
  log: PartitionLog,
  { type, offset }: { readonly type: 'truncate' | 'reset-log'; readonly offset: number },
  done: (outcome: LogWriteResult) => void,
): void {
  const finish = (error: LogError | null): void => done(toLogOutcome(log, error));
  if (type === 'truncate') log.truncateTo(offset, finish);
  else log.truncateFullyAndStartAt(offset, finish);
}

/** Best effort: the next fetch response repeats the log start offset. */
export function maybeIncrementLogStartOffset(log: PartitionLog, offset: number, logger: Logger): void {
  try {
    log.deleteRecordsBefore(offset);
  } catch (error) {
    if (!(error instanceof LogError)) throw error;
    const { topic, partition } = log;
    logger.warn('Failed to advance the log start offset', { topic, partition, offset, error });
  }
}

/**
 * A full disk may have free space later, so the write can be retried. A failed or closed log rejects all further
 * writes.
 */
function toLogOutcome(log: PartitionLog, error: LogError | null): LogWriteResult {
  if (error === null) return 'done';
  return log.failure !== null || error.code === 'LOG_CLOSED' ? 'failed' : 'retry';
}
