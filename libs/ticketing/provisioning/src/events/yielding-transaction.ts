/**
 * Transactions that change an event while it sells. Workers wait for the seats that such a transaction has locked, and the
 * orders of all other events wait behind those. So it must not keep its locks while it waits itself, or while its process is
 * frozen or gone (E25).
 */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type BookingDatabase,
  type BookingTransaction,
  isConflict,
  isLockTimeout,
  isLostConnection,
  isTransaction,
  setsRevisions,
} from '@seatlog/booking-database';
import { type RawBuilder, sql } from 'kysely';

/** Below PostgreSQL's `deadlock_timeout`, so that this side of a deadlock ends, and not the worker. */
const FIRST_LOCK_TIMEOUT_MS = 500;
/** The timeout doubles up to this, because slow workers may always hold one of the seats. A worker retries after a deadlock. */
const MAX_LOCK_TIMEOUT_MS = 2000;
/** The pause between two attempts lets the workers catch up, so it is a multiple of the lock timeout. */
const PAUSE_FACTOR = 2;
const MAX_WAIT_MS = 120_000;
/** Comparing the seats of a stadium takes seconds between two statements. */
const MAX_IDLE_MS = 30_000;
/** Each doubles the time for which the transaction may be idle, because the cause may be a slow machine or link. */
const MAX_LOST_CONNECTIONS = 3;

export interface YieldingTransaction {
  readonly transaction: BookingTransaction;
  /** Returns an expression after which the server ends the transaction if this process is silent for so long. */
  readonly maxIdle: (ms: number) => RawBuilder<unknown>;
}

export class EventLockedError extends Error {
  override readonly name = 'EventLockedError';
  readonly code = 'EVENT_LOCKED';
}

/**
 * Runs `work` until it gets its locks, and calls `onWait` before each pause. `work` sets the revision of its event itself. If
 * `database` is a transaction already, `work` becomes a part of it, and has only the limits of that transaction.
 */
export async function inYieldingTransaction<T>(
  database: BookingDatabase,
  onWait: () => void,
  work: (yielding: YieldingTransaction) => Promise<T>,
): Promise<T> {
  if (isTransaction(database)) {
    await sql`SELECT ${setsRevisions}`.execute(database);
    return work({ transaction: database, maxIdle: () => sql`NULL` });
  }
  let lostConnections = 0;
  let deadline: number | undefined;
  const maxIdle = (ms: number): RawBuilder<unknown> =>
    setLocal({ idle_in_transaction_session_timeout: ms * 2 ** lostConnections });
  for (let timeoutMs = FIRST_LOCK_TIMEOUT_MS; ; timeoutMs = Math.min(2 * timeoutMs, MAX_LOCK_TIMEOUT_MS)) {
    const limits = setLocal({ lock_timeout: timeoutMs, ...TCP_LIMITS });
    try {
      return await database
        .transaction()
        .setIsolationLevel('read committed')
        .execute(async (transaction) => {
          await sql`SELECT ${limits}, ${maxIdle(MAX_IDLE_MS)}, ${setsRevisions}`.execute(transaction);
          return work({ transaction, maxIdle });
        });
    } catch (cause) {
      if (isLostConnection(cause) && lostConnections < MAX_LOST_CONNECTIONS) lostConnections += 1;
      else if (isLockTimeout(cause) || isConflict(cause)) {
        deadline ??= performance.now() + MAX_WAIT_MS;
        if (performance.now() > deadline)
          throw new EventLockedError(`other sessions have kept the event locked for ${MAX_WAIT_MS / 1000} s`, {
            cause,
          });
        onWait();
      } else throw cause;
    }
    await sleep(PAUSE_FACTOR * timeoutMs);
  }
}

/** A session is not idle in the middle of a message, so only TCP notices a machine that vanishes then. */
const TCP_LIMITS = {
  tcp_keepalives_idle: 2,
  tcp_keepalives_interval: 1,
  tcp_keepalives_count: 3,
  tcp_user_timeout: 5000,
};

function setLocal(settings: Readonly<Record<string, number>>): RawBuilder<unknown> {
  return sql.join(Object.entries(settings).map(([name, value]) => sql`set_config(${name}, ${String(value)}, true)`));
}
