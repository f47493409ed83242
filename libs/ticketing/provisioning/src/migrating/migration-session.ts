/** The connection that has the lock on the schema. Upgrades and restores take that lock, so they run one at a time. */
import { addAbortListener } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkDatabase } from '@seatlog/booking-database';
import pg from 'pg';

/** Key of the advisory lock. Any number that nothing else in the database uses. */
export const MIGRATION_LOCK = 7_283_565;
const LOCK_RETRY_MS = 100;
const WATCH = { intervalMs: 2000, timeoutMs: 5000 };
const KEEP_ALIVE_MS = 10_000;

/**
 * Lets the server end a session, and free its locks, within about half a minute after the client has vanished. By default
 * that takes over two hours. Behind a pooler, the probes reach only the pooler, so the limits for idle sessions are needed
 * too. A setting is skipped if the server is too old for it, or if its system lacks it.
 */
export const END_WITH_CLIENT = `
  DO $$ DECLARE one record; BEGIN
    FOR one IN VALUES
      ('tcp_keepalives_idle', '10s'), ('tcp_keepalives_interval', '5s'), ('tcp_keepalives_count', '3'),
      ('tcp_user_timeout', '25s'), ('client_connection_check_interval', '1s'),
      ('idle_in_transaction_session_timeout', '30s'), ('idle_session_timeout', '30s')
    LOOP
      BEGIN
        PERFORM set_config(one.column1, one.column2, false);
      EXCEPTION WHEN undefined_object OR invalid_parameter_value OR insufficient_privilege THEN NULL;
      END;
    END LOOP;
  END $$;`;

/** It leaves out the text of their statements, which can contain personal data. */
const BLOCKERS = `
  SELECT format('process %s (%s)', pid, concat_ws(', ', nullif(application_name, ''), 'user ' || usename)) AS blocker
  FROM pg_stat_activity WHERE pid = ANY(pg_blocking_pids($1)) OR pid <> $1 AND datname = current_database() AND pid IN (
    SELECT pid FROM pg_locks WHERE locktype = 'advisory' AND classid = 0 AND objid = ${MIGRATION_LOCK} AND granted)
  ORDER BY pid LIMIT 5`;

export interface SessionOptions {
  /** Gets a sentence that names the other sessions which hold up this one. It is called again when they change. */
  readonly onWait?: (message: string) => void;
  /** Closes the connection. */
  readonly signal?: AbortSignal;
}

export interface MigrationSession extends AsyncDisposable {
  readonly client: pg.Client;
  /** Reports to `onWait` until it is disposed. `subject` begins the sentence. */
  watch(subject: string): Disposable;
}

/** Waits for the lock, and keeps it until the session is disposed. */
export async function openMigrationSession(
  databaseUrl: string,
  purpose: 'migrate' | 'restore',
  { onWait, signal }: SessionOptions,
): Promise<MigrationSession> {
  signal?.throwIfAborted();
  // Behind a pooler in transaction mode, the lock below would stay on a connection that others use.
  await checkDatabase(databaseUrl);
  await using opening = new AsyncDisposableStack();
  const client = newClient({ connectionString: databaseUrl, application_name: `seatlog-${purpose}` });
  opening.defer(() => client.end());
  await client.connect();
  if (signal !== undefined) opening.use(addAbortListener(signal, () => void client.end()));
  await client.query(END_WITH_CLIENT);
  const [own] = (await client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid')).rows;
  const watch = (subject: string): Disposable =>
    watchBlockers(databaseUrl, own?.pid, (blockers) => onWait?.(`${subject} waits for PostgreSQL's ${blockers}.`));

  using _watch = watch('Another upgrade or restore is running, so this one');
  // It polls, because a concurrent build of an index waits for all running statements, also for one that waits for this lock.
  const attempt = `SELECT WHERE pg_try_advisory_lock(${MIGRATION_LOCK})`;
  while ((await client.query(attempt)).rowCount === 0) await sleep(LOCK_RETRY_MS);
  // This session is idle while the programs of a restore work.
  if (purpose === 'restore')
    await client.query("SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout'");
  const opened = opening.move();
  return { client, watch, [Symbol.asyncDispose]: () => opened.disposeAsync() };
}

function watchBlockers(databaseUrl: string, pid: number | undefined, report: (blockers: string) => void): Disposable {
  let reported = '';
  let isStopped = false;
  const look = async (): Promise<void> => {
    // The migration goes on if the server has no connection left for this.
    const blockers = await readBlockers(databaseUrl, pid).catch(() => reported);
    if (isStopped) return;
    if (blockers !== '' && blockers !== reported) report(blockers);
    reported = blockers;
    timer.refresh();
  };
  const timer = setTimeout(() => void look(), WATCH.intervalMs);
  return {
    [Symbol.dispose]: () => {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

async function readBlockers(connectionString: string, pid: number | undefined): Promise<string> {
  const limits = { connectionTimeoutMillis: WATCH.timeoutMs, query_timeout: WATCH.timeoutMs };
  const client = newClient({ connectionString, application_name: 'seatlog-check', ...limits });
  try {
    await client.connect();
    const { rows } = await client.query<{ blocker: string }>(BLOCKERS, [pid]);
    return rows.map(({ blocker }) => blocker).join(' and ');
  } finally {
    await client.end();
  }
}

function newClient(config: pg.ClientConfig): pg.Client {
  const client = new pg.Client({ ...config, keepAlive: true, keepAliveInitialDelayMillis: KEEP_ALIVE_MS });
  // The statement that is running reports a broken connection.
  return client.on('error', () => {});
}
