import { sql } from 'kysely';
import type { BookingDatabase } from './database.ts';

type Statement = (database: BookingDatabase, ...parameters: never[]) => unknown;

type Repository<Statements> = {
  [Name in keyof Statements]: Statements[Name] extends (database: BookingDatabase, ...rest: infer Rest) => infer Result
    ? (...parameters: Rest) => Result
    : never;
} & {
  /** Rejects if the database does not respond. */
  ping(): Promise<void>;
  /** Also rejects if the database is read-only. For the readiness of a service that is of no use without writes. */
  pingPrimary(): Promise<void>;
};

/** Returns a class whose methods are the statements, bound to a database or a transaction. NestJS injects by class. */
export function repositoryOf<Statements extends Record<string, Statement>>(
  statements: Statements,
): new (
  database: BookingDatabase,
) => Repository<Statements> {
  return class {
    constructor(database: BookingDatabase) {
      const all = Object.entries<Statement>({ ...statements, ping, pingPrimary });
      Object.assign(this, Object.fromEntries(all.map(([name, statement]) => [name, statement.bind(null, database)])));
    }
  } as new (
    database: BookingDatabase,
  ) => Repository<Statements>;
}

async function ping(database: BookingDatabase): Promise<void> {
  await sql`SELECT 1`.execute(database);
}

async function pingPrimary(database: BookingDatabase): Promise<void> {
  const { rows } = await sql<{ transaction_read_only: string }>`SHOW transaction_read_only`.execute(database);
  if (rows[0]?.transaction_read_only === 'on') {
    throw new Error('the database is read-only: DATABASE_URL must lead to the primary');
  }
}
