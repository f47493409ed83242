/**
 * Limits the time of statements, and closes connections on which one has timed out. The `query_timeout` of `pg` also fires
 * when this process lags, and it returns the connection to the pool, where the next statement would wait for its timeout
 * too, until TCP gives up after about 15 minutes.
 */
import { withTimeout } from '@seatlog/runtime';
import { traceStatement } from '@seatlog/service/tracing';
import type { PostgresCursor, PostgresPool, PostgresPoolClient, PostgresQueryResult } from 'kysely';
import type pg from 'pg';
import { isOutdatedStatement, PreparedStatements } from './prepared-statements.ts';
import { CLIENT_GRACE_MS, ownTimeoutMs } from './statement-timeout.ts';

/** The same message as that of `pg`. */
export const READ_TIMEOUT = 'Query read timeout';

const LONG_STATEMENT_MS = 1000;
/** The start of each statement that this process is running. */
const running = new Map<DiscardOnTimeoutClient, number>();

export function isRunningLongStatement(): boolean {
  return running.values().some((startedAt) => performance.now() - startedAt >= LONG_STATEMENT_MS);
}

export class DiscardOnTimeoutPool implements PostgresPool {
  readonly #pool: pg.Pool;
  readonly #timeoutMs: number;
  /** One wrapper per connection, because Kysely recognises connections by identity. */
  readonly #clients = new WeakMap<pg.PoolClient, DiscardOnTimeoutClient>();

  constructor(pool: pg.Pool, timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
    this.#pool = pool;
  }

  get options(): object {
    return this.#pool.options;
  }

  async connect(): Promise<PostgresPoolClient> {
    const connection = await this.#pool.connect();
    const client = this.#clients.getOrInsertComputed(
      connection,
      () => new DiscardOnTimeoutClient(connection, this.#timeoutMs),
    );
    await client.renewPlans();
    return client;
  }

  end(): Promise<void> {
    return this.#pool.end();
  }
}

/** The start of a transaction also sets its timeout, which saves a round trip. */
function withOwnTimeout(sql: string): string {
  const timeoutMs = ownTimeoutMs();
  if (timeoutMs === undefined || !sql.startsWith('start transaction')) return sql;
  return `${sql}; set local statement_timeout = ${Math.ceil(timeoutMs)}`;
}

class DiscardOnTimeoutClient implements PostgresPoolClient {
  readonly #connection: pg.PoolClient;
  readonly #timeoutMs: number;
  readonly #prepared = new PreparedStatements();
  #hasTimedOut = false;
  #isOutdated = false;

  constructor(connection: pg.PoolClient, timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
    this.#connection = connection;
  }

  query<R>(sql: string, parameters: readonly unknown[]): Promise<PostgresQueryResult<R>>;
  query<R>(cursor: PostgresCursor<R>): PostgresCursor<R>;
  query<R>(
    statement: string | PostgresCursor<R>,
    parameters: readonly unknown[] = [],
  ): Promise<PostgresQueryResult<R>> | PostgresCursor<R> {
    return typeof statement === 'string'
      ? this.#run(withOwnTimeout(statement), parameters)
      : (this.#connection as PostgresPoolClient).query(statement);
  }

  release(destroy = false): void {
    this.#connection.release(destroy || this.#hasTimedOut || this.#isOutdated);
  }

  /** If the connection is broken, the next statement reports it. */
  async renewPlans(): Promise<void> {
    if (this.#prepared.takeReplan()) await this.#run('DISCARD PLANS', []).catch(() => {});
  }

  async #run<R>(sql: string, parameters: readonly unknown[]): Promise<PostgresQueryResult<R>> {
    // Kysely sends a rollback after the timeout. Fail it immediately instead of waiting for another timeout.
    if (this.#hasTimedOut) throw new Error('Connection terminated: a statement has timed out on it');
    const name = this.#prepared.nameOf(sql, parameters.length);
    const startedAt = performance.now();
    running.set(this, startedAt);
    try {
      const config = { text: sql, values: [...parameters], ...(name !== undefined && { name }) };
      const query = () => this.#connection.query<R & pg.QueryResultRow>(config) as Promise<PostgresQueryResult<R>>;
      const timeoutMs = Math.max(this.#timeoutMs, (ownTimeoutMs() ?? 0) + CLIENT_GRACE_MS);
      return await traceStatement(sql, () => withTimeout(timeoutMs, query, READ_TIMEOUT));
    } catch (error) {
      this.#hasTimedOut = error instanceof Error && error.message === READ_TIMEOUT;
      this.#isOutdated ||= isOutdatedStatement(error);
      throw error;
    } finally {
      running.delete(this);
      if (name !== undefined) this.#prepared.addTime(performance.now() - startedAt);
    }
  }
}
