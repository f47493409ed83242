/**
 * Starts a PostgreSQL server as a child process on 127.0.0.1, and resolves when it accepts connections. A server that
 * a killed process left running on the same directory is stopped first.
 *
 * Nothing else may start on the same directory at the same time. A stack ensures this with a lock.
 */
import { mkdirSync } from 'node:fs';
import { resolve } from 'node:path';
import pg from 'pg';
import { portOrFree } from '../free-port.ts';
import { type ChildServer, childServer, StackProcess } from '../managed-process.ts';
import { endOrphans } from '../process-file.ts';
import { until } from '../until.ts';
import { clusterOf, endOrphanedServer, ORPHANS_RUNNING, prepareCluster } from './postgres-cluster.ts';
import { postgresBinaries } from './postgres-binaries.ts';
import { requirePassword } from './require-password.ts';
import { NOBODY, pathForUser, userForPostgres } from './unprivileged-user.ts';

const POSTGRES_USER = 'seatlog';
const MAX_CONNECTIONS = 200;

export interface PostgresOptions {
  /** The cluster is in `<dataDirectory>/postgres`, the log in `<dataDirectory>/logs`. */
  readonly dataDirectory: string;
  readonly port?: number;
  /** False disables fsync, for tests whose data may be lost. Default true. */
  readonly durable?: boolean;
  /** False keeps commits in the page cache, where they survive a killed server. Default: the value of `durable`. */
  readonly syncs?: boolean;
  /** True for a cluster that is deleted after its use, which can be created faster. Default false. */
  readonly temporary?: boolean;
  /** Database in `url`. It is created if it does not exist. Default `seatlog`. */
  readonly database?: string;
  /** Replaces the password that the cluster has. Default: all local connections are accepted, which suits only tests. */
  readonly password?: string;
  readonly signal?: AbortSignal;
}

export interface PostgresServer extends ChildServer {
  /** URL of the requested database. */
  readonly url: string;
  /** URL of the maintenance database, for statements such as CREATE DATABASE. */
  readonly adminUrl: string;
  readonly port: number;
}

export async function startPostgres(options: PostgresOptions): Promise<PostgresServer> {
  const { database = 'seatlog', durable = true, syncs = durable, temporary = false, password } = options;
  const dataDirectory = resolve(options.dataDirectory);
  mkdirSync(dataDirectory, { recursive: true });
  const user = userForPostgres(dataDirectory);
  // Every user can run the programs that `nobody` can run.
  const binaries = postgresBinaries(user && NOBODY);
  const cluster = clusterOf(dataDirectory);
  await endOrphans(dataDirectory, 'postgres');
  await endOrphanedServer(cluster);
  await prepareCluster({ binaries, cluster, user, superuser: POSTGRES_USER, durable, temporary });
  const port = await portOrFree(options.port, 'PostgreSQL');
  const login = password === undefined ? POSTGRES_USER : `${POSTGRES_USER}:${encodeURIComponent(password)}`;
  const origin = `postgres://${login}@127.0.0.1:${port}`;
  const adminUrl = `${origin}/postgres`;
  const args = settings({
    // The server ignores this. `endOrphanedServer` finds the path in its command line.
    'seatlog.cluster': cluster,
    port,
    // Clients connect over TCP. A socket would need a short path that all users can access.
    unix_socket_directories: '',
    listen_addresses: '127.0.0.1',
    max_connections: MAX_CONNECTIONS,
    // Load tests read from it when an order was confirmed.
    track_commit_timestamp: 'on',
    timezone: 'UTC',
    log_timezone: 'UTC',
    ...(syncs ? {} : { fsync: 'off' }),
    ...(durable ? {} : { full_page_writes: 'off', synchronous_commit: 'off' }),
  });
  if (password !== undefined) {
    const signal = options.signal ?? new AbortController().signal;
    const server = { command: binaries.postgres, args, cluster, user };
    args.push(...settings({ hba_file: await requirePassword({ ...server, role: POSTGRES_USER, password, signal }) }));
  }
  const child = new StackProcess({
    name: 'postgres',
    command: binaries.postgres,
    args: ['-D', pathForUser(user, cluster), ...args],
    environment: { PATH: process.env['PATH'], LC_ALL: 'C', TZ: 'UTC' },
    dataDirectory,
    workingDirectory: cluster,
    // Fast shutdown: ends all sessions and leaves the data directory clean.
    stopSignal: 'SIGINT',
    ...(user === undefined ? {} : { user }),
    ready: (_, signal) =>
      until('PostgreSQL responds', () => query(adminUrl, 'SELECT 1'), { signal, timeoutMs: Infinity }),
    shouldRetryStart: (output) => output.includes(ORPHANS_RUNNING),
  });
  await child.start(options.signal);
  try {
    await createIfMissing(adminUrl, database);
  } catch (error) {
    await child.stop();
    throw error;
  }
  return childServer(child, { url: `${origin}/${database}?sslmode=disable`, adminUrl, port });
}

function settings(values: Readonly<Record<string, string | number>>): string[] {
  return Object.entries(values).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
}

async function createIfMissing(adminUrl: string, database: string): Promise<void> {
  const { rowCount } = await query(adminUrl, 'SELECT FROM pg_database WHERE datname = $1', [database]);
  if (rowCount === 0) await query(adminUrl, `CREATE DATABASE ${pg.escapeIdentifier(database)}`);
}

/** Runs one statement on a new connection. */
export async function query(
  url: string,
  text: string,
  values: readonly unknown[] = [],
): Promise<pg.QueryResult<Record<string, unknown>>> {
  const client = new pg.Client({ connectionString: url });
  // The next statement reports a connection that breaks while idle.
  client.on('error', () => undefined);
  await client.connect();
  try {
    return await client.query(text, [...values]);
  } finally {
    await client.end();
  }
}
