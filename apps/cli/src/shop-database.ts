import { resolve } from 'node:path';
import {
  type BookingDatabase,
  type CatalogueEvent,
  isSlowStatement,
  isTransientDatabaseError,
  openDatabase,
  readEvent,
  SLOW_STATEMENT,
} from '@seatlog/booking-database';
import { findRunningDemo } from '@seatlog/demo';
import { externalServices, type ExternalServices } from '@seatlog/ticketing-stack';
import { CommandError, errorMessage, quoted } from '@seatlog/runtime';
import type { Context } from './context.ts';
import { OperationError } from './failures.ts';

export interface Shop extends ExternalServices {
  readonly databaseUrl: string;
  /** Set if it is a demo. */
  readonly dataDirectory?: string;
  /** Set if it is a demo that is running. */
  readonly bookingApiUrl?: string;
}

/** Writing the seats of a stadium takes much longer than the statements of a sale. */
const STATEMENT_TIMEOUT_MS = 120_000;
/** SQLSTATE of a missing table and of a missing column. */
const OLD_SCHEMA: readonly unknown[] = ['42P01', '42703'];

/** Returns the demo in the folder `data`, else the running demo. */
export function findDemo(data?: string): ReturnType<typeof findRunningDemo> {
  return findRunningDemo(data === undefined ? undefined : [resolve(data)]);
}

/** Returns the demo in the folder `data`, else the servers in the variables, else the running demo. Throws a `CommandError`. */
export function findShop({ terminal }: Context, data?: string): Shop {
  const { databaseUrl, ...others } = externalServices(terminal.env);
  if (data === undefined && databaseUrl !== undefined) return { databaseUrl, ...others };
  const { endpoints, dataDirectory } = findDemo(data);
  return { ...endpoints, dataDirectory };
}

export async function withDatabase<Result>(
  { databaseUrl }: Shop,
  work: (database: BookingDatabase) => Promise<Result>,
): Promise<Result> {
  await using database = openDatabase({
    url: databaseUrl,
    applicationName: 'seatlog-cli',
    statementTimeoutMs: STATEMENT_TIMEOUT_MS,
  });
  try {
    return await work(database);
  } catch (error) {
    if (error instanceof Error && 'code' in error && OLD_SCHEMA.includes(error.code)) {
      throw new CommandError(
        'The database does not have the tables of this release. Run provision or seatlog demo with it first.',
      );
    }
    if (isSlowStatement(error)) throw new CommandError(`${SLOW_STATEMENT}. Try again when it is less busy.`);
    if (isTransientDatabaseError(error)) throw new CommandError(`Cannot use the database: ${errorMessage(error)}`);
    throw error;
  }
}

export async function requireEvent(database: BookingDatabase, eventId: string): Promise<CatalogueEvent> {
  const event = await readEvent(database, eventId);
  if (event !== null) return event;
  throw new OperationError(`the event ${quoted(eventId)} does not exist`, '`seatlog events list --all` shows the ids');
}
