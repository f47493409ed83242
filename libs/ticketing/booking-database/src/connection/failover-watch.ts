/**
 * Moves connections to the new primary after a failover. An open connection stays with its server when the name in the URL
 * moves, and that server may be read-only, hang, or even accept writes. So a new connection periodically asks which server
 * the URL leads to, and all connections to another server are closed, even during a statement.
 */
import pg from 'pg';

/** Each check starts a process on the server. This interval leaves time for retries within the promised 15 seconds. */
const CHECK_INTERVAL_MS = 8000;
const CHECK_TIMEOUT_MS = 5000;

/**
 * The start time identifies a server, also behind a proxy. Sessions keep a read-only default after it was lifted, so they
 * are replaced when that changes too.
 */
const SERVER_IDENTITY = `SELECT concat_ws(' ', extract(epoch FROM pg_postmaster_start_time()), current_database(),
  current_setting('transaction_read_only')) AS server`;

/** A transient error of the statements on a closed connection. */
class DatabaseMovedError extends Error {
  override readonly name = 'DatabaseMovedError';
  readonly code = 'DATABASE_MOVED';

  constructor() {
    super('DATABASE_URL leads to another server, or the server has changed its role; reconnecting');
  }
}

/** Checks only while it watches a connection, and does not keep the process alive in between. */
export class FailoverWatch {
  readonly #url: string;
  /** The identity of each connection's server. */
  readonly #servers = new Map<pg.Client, string>();
  #timer: NodeJS.Timeout | undefined;
  /** Connections of checks. Several overlap if a server hangs. */
  readonly #probes = new Set<pg.Client>();

  constructor(url: string) {
    this.#url = url;
  }

  /** Watches an open connection until it ends. It must have a listener for `error`. */
  async add(client: pg.Client): Promise<void> {
    this.#servers.set(client, await identify(client));
    this.#timer ??= setInterval(() => void this.#check(), CHECK_INTERVAL_MS).unref();
    client.once('end', () => this.#remove(client));
  }

  #remove(client: pg.Client): void {
    this.#servers.delete(client);
    if (this.#servers.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
    for (const probe of this.#probes) probe.connection.stream.destroy();
  }

  async #check(): Promise<void> {
    // A connection that opens during the check may know a newer primary than the check.
    const watched = [...this.#servers];
    const probe = new pg.Client({
      connectionString: this.#url,
      application_name: 'seatlog-failover-check',
      connectionTimeoutMillis: CHECK_TIMEOUT_MS,
      query_timeout: CHECK_TIMEOUT_MS,
    });
    this.#probes.add(probe.on('error', () => {}));
    try {
      await probe.connect();
      const current = await identify(probe);
      for (const [client, server] of watched) {
        if (server !== current) client.connection.stream.destroy(new DatabaseMovedError());
      }
    } catch {
      // A server that accepts no new connection may still serve the open ones.
    } finally {
      this.#probes.delete(probe);
      void probe.end();
    }
  }
}

async function identify(client: pg.Client): Promise<string> {
  const { rows } = await client.query<{ server: string }>(SERVER_IDENTITY);
  return rows[0]?.server ?? '';
}
