import assert from 'node:assert';
import { withTimeout } from '@seatlog/runtime';
import { type InsertQueryBuilder, type InsertResult, Kysely, PostgresDialect } from 'kysely';
import pg from 'pg';
import type { BookingSchema } from '../schema.ts';
import { DiscardOnTimeoutPool, READ_TIMEOUT } from './discard-on-timeout-pool.ts';
import { FailoverWatch } from './failover-watch.ts';
import { CLIENT_GRACE_MS, DEFAULT_STATEMENT_TIMEOUT_MS } from './statement-timeout.ts';

export type BookingDatabase = Kysely<BookingSchema>;
export type Insertion<Table extends keyof BookingSchema> = InsertQueryBuilder<BookingSchema, Table, InsertResult>;

export interface DatabaseOptions {
  readonly url: string;
  /** Shown in pg_stat_activity. */
  readonly applicationName: string;
  readonly poolSize?: number | undefined;
  readonly statementTimeoutMs?: number;
  /** Called when an idle connection fails. */
  readonly onIdleError?: (error: Error) => void;
  /** Called for each new connection, which is closed if it rejects. */
  readonly checkConnection?: (client: pg.Client) => Promise<void>;
}

const DEFAULT_POOL_SIZE = 4;
const CONNECT_TIMEOUT_MS = 5000;
/** A new connection starts a process on the server, which must prepare all statements again. */
const IDLE_TIMEOUT_MS = 60_000;
/**
 * TCP's probes close an idle connection 15 s after it has gone silent, so that no statement is sent into it. They also keep
 * a load balancer from forgetting it. The server's kernel responds to them, however slow the database is.
 */
export const KEEP_ALIVE = { keepAlive: true, keepAliveInitialDelayMillis: 5000 } as const;

const INT8 = 20;

/**
 * Opens a connection pool, which connects on the first statement. A broken connection is replaced, and the statement
 * that was running on it fails with a transient error (see `isTransientDatabaseError`). So is a connection to a former
 * primary. Connecting, statements and idle transactions have timeouts. `destroy()` waits for running statements and
 * closes the pool.
 */
export function openDatabase(options: DatabaseOptions): BookingDatabase {
  const statementTimeoutMs = options.statementTimeoutMs ?? DEFAULT_STATEMENT_TIMEOUT_MS;
  const clientTimeoutMs = statementTimeoutMs + CLIENT_GRACE_MS;
  const failover = new FailoverWatch(options.url);
  const prepare = async (client: pg.ClientBase): Promise<void> => {
    assert(client instanceof pg.Client);
    // The statement that is running reports a broken connection.
    client.on('error', () => {});
    await failover.add(client);
    await setTimeouts(client, statementTimeoutMs);
    await options.checkConnection?.(client);
  };
  const pool = new pg.Pool({
    connectionString: options.url,
    application_name: options.applicationName,
    max: options.poolSize ?? DEFAULT_POOL_SIZE,
    connectionTimeoutMillis: CONNECT_TIMEOUT_MS,
    idleTimeoutMillis: IDLE_TIMEOUT_MS,
    ...KEEP_ALIVE,
    types: bigintsAsNumbers,
    // oxlint-disable-next-line typescript/no-misused-promises -- The pool awaits it, although its type says void.
    onConnect: (client) => withTimeout(clientTimeoutMs, () => prepare(client), READ_TIMEOUT),
  });
  // Without a listener, the reset of an idle connection would end the process.
  pool.on('error', options.onIdleError ?? (() => {}));
  return new Kysely<BookingSchema>({
    dialect: new PostgresDialect({ pool: new DiscardOnTimeoutPool(pool, clientTimeoutMs) }),
  });
}

/**
 * Sets the timeouts with a statement, because PgBouncer rejects them as startup parameters. Values in the URL take
 * precedence.
 */
async function setTimeouts(client: pg.Client, statementTimeoutMs: number): Promise<void> {
  await client.query(
    `SELECT set_config(name, wanted, false)
     FROM (VALUES ('statement_timeout', $1), ('idle_in_transaction_session_timeout', $2)) AS timeouts (name, wanted)
     JOIN pg_settings USING (name) WHERE source <> 'client'`,
    [statementTimeoutMs, statementTimeoutMs + CLIENT_GRACE_MS],
  );
}

/**
 * Returns bigint columns as numbers, because epochs, offsets and row ids are below 2^53. Larger values throw instead
 * of being rounded.
 */
const bigintsAsNumbers: pg.CustomTypesConfig = {
  getTypeParser: ((oid: number, format?: 'text' | 'binary') =>
    oid === INT8 && format !== 'binary'
      ? safeInteger
      : pg.types.getTypeParser(oid, format)) as typeof pg.types.getTypeParser,
};

function safeInteger(text: string): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw new RangeError(`${text} exceeds 2^53 - 1`);
  return value;
}
