import { shopTables } from '@seatlog/booking-database';
import { CommandError, query } from '@seatlog/local-stack';
import { checkExternalServices } from '@seatlog/ticketing-stack';
import { OperationError } from '../../failures.ts';

/** The database that a backup is taken of, or restored into. */
export interface TargetDatabase {
  readonly name: string;
  readonly major: number;
  readonly schema: string;
  /** The tables in that schema with the names of the shop's tables. */
  readonly tables: readonly string[];
  /** Whether they are Seatlog's. */
  readonly isShop: boolean;
  /** Views and foreign keys of others that use those tables. */
  readonly dependents: readonly string[];
  readonly mayReplaceTables: boolean;
  readonly mayCreateSchema: boolean;
}

const DESCRIBE = `
  WITH own AS (
    SELECT pg_class.oid, relname, relowner FROM pg_class JOIN pg_namespace ON pg_namespace.oid = relnamespace
    WHERE nspname = current_schema() AND relname = ANY($1) AND relkind = 'r'
  )
  SELECT current_database() AS name, current_setting('server_version_num')::integer / 10000 AS major,
    current_schema() AS schema, ARRAY(SELECT relname::text FROM own) AS tables,
    EXISTS (
      SELECT FROM own JOIN pg_attribute ON attrelid = own.oid WHERE relname = 'schema_migrations' AND attname = 'checksum'
    ) AS "isShop",
    ARRAY(
      SELECT 'the view ' || ev_class::regclass FROM pg_depend JOIN pg_rewrite ON pg_rewrite.oid = objid
      WHERE classid = 'pg_rewrite'::regclass AND refobjid IN (SELECT oid FROM own)
      UNION SELECT 'the foreign key ' || conname FROM pg_constraint
      WHERE confrelid IN (SELECT oid FROM own) AND conrelid NOT IN (SELECT oid FROM own)
    ) AS dependents,
    has_schema_privilege(current_schema(), 'CREATE') AND NOT EXISTS (SELECT FROM own WHERE NOT pg_has_role(relowner, 'USAGE'))
      AS "mayReplaceTables",
    has_database_privilege(current_database(), 'CREATE') AS "mayCreateSchema"`;

export async function describeDatabase(databaseUrl: string): Promise<TargetDatabase> {
  await checkExternalServices({ databaseUrl });
  const [row] = (await query(databaseUrl, DESCRIBE, [shopTables()])).rows as unknown as TargetDatabase[];
  if (!row?.schema) throw new CommandError('No schema of the search_path exists in the database. Create it first.');
  return row;
}

export function checkReplaceable({ name, schema, tables, isShop, dependents, mayReplaceTables }: TargetDatabase): void {
  if (tables.length > 0 && !isShop)
    throw new OperationError(
      `the database ${name} has tables of another application: ${tables.join(', ')}`,
      'check DATABASE_URL',
    );
  if (!mayReplaceTables)
    throw new OperationError(
      `this user cannot replace the tables in the schema ${schema}`,
      'put their owner into DATABASE_URL',
    );
  if (dependents.length > 0)
    throw new OperationError(
      `the tables of the shop are used by ${dependents.join(', ')}`,
      'drop that, and create it again after the restore',
    );
}

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}
