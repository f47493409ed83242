import { CommandError, OperationError } from '@seatlog/runtime';
import { query } from './query.ts';
import { selectObjects, type ShopObject, shopObjects } from './shop-objects.ts';

/** The database that a backup is taken of, or restored into. */
export interface TargetDatabase {
  readonly name: string;
  readonly major: number;
  readonly schema: string;
  /** The tables, views and sequences in that schema with the names of the shop's. */
  readonly tables: readonly string[];
  /** Whether they are Seatlog's. */
  readonly isShop: boolean;
  /** The rest of the schema's tables, views and sequences, including those of extensions. */
  readonly otherTables: readonly string[];
  readonly hasTypesOrFunctions: boolean;
  /** Those that publish a table of the shop. */
  readonly publications: readonly string[];
  /** Views and foreign keys of others that use the shop's tables. */
  readonly dependents: readonly string[];
  readonly mayReplaceTables: boolean;
  readonly mayCreateSchema: boolean;
}

const describing = (objects: string): string => `
  WITH objects AS (${objects}), own AS (SELECT relation AS oid, name AS relname FROM objects WHERE relation IS NOT NULL)
  SELECT current_database() AS name, current_setting('server_version_num')::integer / 10000 AS major,
    current_schema() AS schema, ARRAY(SELECT relname::text FROM own) AS tables,
    EXISTS (
      SELECT FROM own JOIN pg_attribute ON attrelid = own.oid WHERE relname = 'schema_migrations' AND attname = 'checksum'
    ) AS "isShop",
    ARRAY(
      SELECT relname::text FROM pg_class
      WHERE relnamespace = quote_ident(current_schema())::regnamespace AND relkind IN ('r', 'p', 'f', 'v', 'm', 'S')
        AND oid NOT IN (SELECT oid FROM own) ORDER BY relname
    ) AS "otherTables",
    EXISTS (SELECT FROM objects WHERE relation IS NULL) AS "hasTypesOrFunctions",
    ARRAY(
      SELECT DISTINCT pubname::text FROM pg_publication_tables JOIN own ON relname = tablename WHERE schemaname = current_schema()
    ) AS publications,
    ARRAY(
      SELECT 'the view ' || ev_class::regclass FROM pg_depend JOIN pg_rewrite ON pg_rewrite.oid = objid
      WHERE classid = 'pg_rewrite'::regclass AND refobjid IN (SELECT oid FROM own) AND ev_class NOT IN (SELECT oid FROM own)
      UNION SELECT 'the foreign key ' || conname FROM pg_constraint
      WHERE confrelid IN (SELECT oid FROM own) AND conrelid NOT IN (SELECT oid FROM own)
    ) AS dependents,
    has_schema_privilege(current_schema(), 'CREATE') AND NOT EXISTS (SELECT FROM objects WHERE NOT pg_has_role(owner, 'USAGE'))
      AS "mayReplaceTables",
    has_database_privilege(current_database(), 'CREATE') AS "mayCreateSchema"`;

export async function describeDatabase(
  databaseUrl: string,
  objects: readonly ShopObject[] = shopObjects(),
): Promise<TargetDatabase> {
  const schema = (await query(databaseUrl, 'SELECT current_schema()')).rows[0]?.['current_schema'];
  if (typeof schema !== 'string')
    throw new CommandError('No schema of the search_path exists in the database. Create it first.');
  return (await query(databaseUrl, describing(selectObjects(schema, objects)))).rows[0] as unknown as TargetDatabase;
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
