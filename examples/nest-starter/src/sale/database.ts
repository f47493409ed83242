import assert from 'node:assert';
import { Socket } from 'node:net';
import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import { type Generated, Kysely, type KyselyConfig, PostgresDialect } from 'kysely';
import { Client, DatabaseError, Pool } from 'pg';
import { config } from './config.js';
import type { DecidedOrder, Decision } from './topics.js';

/** What the files in `migrations` create. */
export interface Tables {
  orders: DecidedOrder;
  tickets: { order_id: string; seat: string };
  inbox: { id: string; refusal: string | null };
  outbox: { id: Generated<string>; decision: Decision };
}

@Injectable()
export class Database extends Kysely<Tables> implements OnApplicationShutdown {
  constructor() {
    super(postgres({ deadlineMs: config.DATABASE_DEADLINE_MS }));
  }

  onApplicationShutdown(): Promise<void> {
    return this.destroy();
  }
}

/** A pool of connections to the schema of this sale. With a deadline of 0, a statement may take any time. */
export function postgres({ deadlineMs }: { deadlineMs: number }): KyselyConfig {
  const pool = new Pool({
    connectionString: config.DATABASE_URL,
    connectionTimeoutMillis: 5000,
    // These two come before the deadline, so that only a failed connection reaches it.
    idleTimeoutMillis: deadlineMs / 2,
    statement_timeout: Math.ceil(deadlineMs * 0.8),
    // Frees the locks of a service that has vanished.
    idle_in_transaction_session_timeout: deadlineMs,
    onConnect: (client): unknown => {
      assert(client instanceof Client && client.connection.stream instanceof Socket);
      // A server that hangs enforces no timeout, and its connection looks healthy for minutes. So close a silent one.
      const socket = client.connection.stream;
      socket.setTimeout(deadlineMs, () => socket.destroy(new Error(`PostgreSQL was silent for ${deadlineMs} ms`)));
      client.on('error', (error) => Logger.warn(error.message, 'Database'));
      return client.query(`SET search_path TO "${config.SALE}", public`);
    },
  });
  // Without a listener, a broken idle connection would end the process. The pool replaces it instead.
  pool.on('error', () => {});
  return { dialect: new PostgresDialect({ pool }) };
}

const codeOf = (error: unknown): string => (error instanceof DatabaseError && error.code) || '';

/**
 * Whether a retry cannot help: a value is invalid (22) or too large (54), or a constraint (23) or trigger (P0) objects.
 * NOT NULL (23502) is the exception. It means that the code does not fill a new column yet, so the order waits for that.
 */
export const isRefusal = (error: unknown): boolean => /^(22|23|54|P0)/.test(codeOf(error)) && codeOf(error) !== '23502';
