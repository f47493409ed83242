/** The part of `seatlog doctor` about a database that is lost, or has taken the place of a lost one. */
import type { Admin } from '@seatlog/kafka-client';
import { findLostDatabase } from '@seatlog/provisioning';
import { errorMessage } from '@seatlog/runtime';
import type { Finding } from './cluster-checks.ts';
import type { Context } from '../context.ts';
import { withDatabase } from '../shop-database.ts';
import { databaseUrlOf } from './work-checks.ts';

/** A rebuilt database is only a warning, because the shop works, and its operator may have no backup. */
export async function checkLostDatabase(context: Context): Promise<Finding[]> {
  const databaseUrl = databaseUrlOf(context);
  if (databaseUrl === undefined) return [];
  const connect = async (): Promise<Admin> => (await context.connect()).admin();
  try {
    const lost = await withDatabase({ databaseUrl }, (database) => findLostDatabase(database, connect));
    if (lost === null) return [];
    return [{ status: lost.hasTables ? 'warning' : 'failed', message: lost.problem, hint: lost.remedy }];
  } catch (error) {
    return [{ status: 'warning', message: `cannot compare the database with the log: ${errorMessage(error)}` }];
  }
}
