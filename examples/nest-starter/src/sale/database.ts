import { Injectable, Logger, type OnApplicationShutdown } from '@nestjs/common';
import { type Generated, Kysely, PostgresDialect, WithSchemaPlugin } from 'kysely';
import { Pool } from 'pg';
import { config } from './config.js';
import type { Decision } from './topics.js';

interface Tables {
  orders: Decision;
  /** Decisions that are committed, and that the relay has yet to publish. */
  outbox: { id: Generated<string>; decision: Decision };
}

@Injectable()
export class Database extends Kysely<Tables> implements OnApplicationShutdown {
  constructor() {
    const pool = new Pool({
      connectionString: config.DATABASE_URL,
      connectionTimeoutMillis: 5000,
      statement_timeout: 30_000,
    });
    // Without a listener, a broken connection would end the process. Its next query fails instead.
    const warn = (error: Error): void => Logger.warn(error.message, 'Database');
    pool.on('error', warn).on('connect', (client) => client.on('error', warn));
    super({ dialect: new PostgresDialect({ pool }), plugins: [new WithSchemaPlugin(config.SALE)] });
  }

  onApplicationShutdown(): Promise<void> {
    return this.destroy();
  }
}
