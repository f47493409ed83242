import { type Compilable, type CompiledQuery, type QueryResult, type RawBuilder, type Transaction } from 'kysely';
import type { BookingSchema } from '../schema.ts';
import type { BookingDatabase } from './database.ts';
import { isConflict } from './database-error.ts';
import { ownTimeoutMs } from './statement-timeout.ts';

export type BookingTransaction = Transaction<BookingSchema>;

export const MAX_TRANSACTION_ATTEMPTS = 5;

export function isTransaction(database: BookingDatabase): database is BookingTransaction {
  return database.isTransaction;
}

/**
 * Runs `work` in a transaction at READ COMMITTED, and again after a deadlock or a concurrent change. `work` may
 * therefore run several times and must do nothing but execute statements on its transaction. If `database` is
 * a transaction already, `work` becomes a part of it.
 */
export async function inTransaction<T>(
  database: BookingDatabase,
  work: (transaction: BookingTransaction) => Promise<T>,
): Promise<T> {
  if (isTransaction(database)) return work(database);
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await database.transaction().setIsolationLevel('read committed').execute(work);
    } catch (error) {
      if (attempt === MAX_TRANSACTION_ATTEMPTS || !isConflict(error)) throw error;
    }
  }
}

/** Executes one statement. It begins a transaction only if that is needed for a timeout of its own. */
export function executeAlone<Row>(
  database: BookingDatabase,
  statement: Compilable<Row> | RawBuilder<Row> | CompiledQuery<Row>,
): Promise<QueryResult<Row>> {
  const query = 'sql' in statement ? statement : statement.compile(database);
  if (ownTimeoutMs() === undefined) return database.executeQuery(query);
  return inTransaction(database, (transaction) => transaction.executeQuery(query));
}
