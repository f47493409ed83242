/**
 * Finds out whether a database URL can work at all. A running service retries every failure of the server (see
 * `database-error.ts`), so a wrong URL must be found at the start.
 */
import pg from 'pg';

const TIMEOUT_MS = 5000;
const RETRY_MS = 1000;
/** A pooler under load may assign the same server connection twice by chance. */
const POOLER_PROBES = 5;

/** SQLSTATE: authorization, unknown database, no privilege, and unknown, invalid or fixed settings in `options`. */
const REFUSAL_CODES = /^(28...|3D000|42501|42704|22023|55P02)$/;
const INVALID_URL_OR_CERTIFICATE = /^ERR_INVALID_URL$|CERT|^UNABLE_TO_VERIFY/;
/** PgBouncer has one code for all errors, and those of `pg` have none. */
const REFUSAL_TEXTS =
  /authentication failed|no such (database|user)|does not exist|unsupported startup parameter|login rejected|SSL required|does not support SSL|^SASL:/i;

/** Matched with the code and the message of a refusal. */
const TLS_REMEDIES: readonly (readonly [RegExp, string])[] = [
  [/CERT_ALTNAME/, 'Use the host name for which the certificate was issued.'],
  [
    /SELF_SIGNED_CERT|UNABLE_TO_(VERIFY|GET_ISSUER)/,
    "Unlike psql, Seatlog verifies the certificate even with sslmode=require. Download the certificate of the server's authority, and set sslmode=verify-full&sslrootcert=<file> in the URL. With Compose, use CA_FILE and infra/own/authority.yml instead of sslrootcert.",
  ],
  [
    /^E[A-Z]+ /,
    'sslrootcert, sslcert and sslkey must name files that this process can read. Omit sslrootcert to trust the public authorities.',
  ],
  [/no encryption|SSL (required|off)/i, 'If the server requires TLS, set sslmode=verify-full in the URL.'],
  [/does not support SSL/, 'Turn on TLS in the server, or set sslmode=disable in the URL to connect without it.'],
];

export class DatabaseRefusedError extends Error {
  override readonly name = 'DatabaseRefusedError';
  /** Ends a service with the exit code for an invalid configuration. */
  readonly code = 'INVALID_CONFIGURATION';

  constructor(reason: string, cause?: unknown) {
    // Without the URL, because it may contain a password.
    super(`Cannot use DATABASE_URL: ${reason}`, cause === undefined ? undefined : { cause });
  }
}

/** Rejects with a `DatabaseRefusedError` if no retry can succeed. Any other error means that the server is unavailable. */
export async function checkDatabase(url: string): Promise<void> {
  await using first = await openSession(url);
  const firstBackend = await first.backend();
  if (firstBackend === first.announcedBackend) return;
  // A pooler is in between. In session mode, each client has a server connection of its own and keeps it.
  await using second = await openSession(url);
  for (let probe = 0; probe < POOLER_PROBES; probe += 1) {
    if ((await second.backend()) === firstBackend || (await first.backend()) !== firstBackend) {
      throw new DatabaseRefusedError(
        'the connection pooler is in transaction or statement mode, in which LISTEN, session locks and timeouts do not work. Set pool_mode = session, or connect to PostgreSQL directly. A pooler without that setting, such as RDS Proxy, cannot be used.',
      );
    }
  }
}

/**
 * Like `checkDatabase`, but a service can start while the server is unavailable. The check is then repeated in the
 * background, and a refusal ends the service as an unhandled rejection.
 */
export async function checkDatabaseAtStart(
  url: string,
  stopping: AbortSignal,
  onUnavailable: (error: unknown) => void,
): Promise<void> {
  try {
    if (!stopping.aborted) await checkDatabase(url);
  } catch (error) {
    if (stopping.aborted) return;
    if (error instanceof DatabaseRefusedError) throw error;
    onUnavailable(error);
    setTimeout(() => void checkDatabaseAtStart(url, stopping, () => {}), RETRY_MS).unref();
  }
}

interface Session extends AsyncDisposable {
  /** The process id that the server sent during the login. A pooler makes one up. */
  readonly announcedBackend: unknown;
  /** Returns the id of the server process that executes a statement. */
  backend(): Promise<number | undefined>;
}

async function openSession(url: string): Promise<Session> {
  try {
    const client = new pg.Client({
      connectionString: url,
      application_name: 'seatlog-check',
      connectionTimeoutMillis: TIMEOUT_MS,
      query_timeout: TIMEOUT_MS,
    });
    // The statement that is running reports a broken connection.
    client.on('error', () => {});
    await client.connect().catch((error: unknown) => {
      // `pg` keeps the socket open if the login fails on its own side.
      void client.end();
      throw error;
    });
    return {
      announcedBackend: 'processID' in client ? client.processID : undefined,
      backend: () =>
        client.query<{ pid: number }>('SELECT pg_backend_pid() AS pid').then(({ rows }) => rows[0]?.pid, rethrow),
      [Symbol.asyncDispose]: () => client.end(),
    };
  } catch (error) {
    return rethrow(error);
  }
}

function rethrow(error: unknown): never {
  if (!(error instanceof Error)) throw error;
  const code = 'code' in error ? String(error.code) : '';
  // `pg` reads the files of the URL before it connects.
  const isUnreadableFile = 'syscall' in error && (error.syscall === 'open' || code === 'EISDIR');
  const isRefusal =
    isUnreadableFile ||
    REFUSAL_CODES.test(code) ||
    INVALID_URL_OR_CERTIFICATE.test(code) ||
    REFUSAL_TEXTS.test(error.message);
  if (!isRefusal) throw error;
  const remedy = TLS_REMEDIES.find(([pattern]) => pattern.test(`${code} ${error.message}`))?.[1];
  throw new DatabaseRefusedError(remedy === undefined ? error.message : `${error.message}. ${remedy}`, error);
}
