/**
 * Finds what the migrations create, which is what a backup contains and a restore replaces. It reads their text, because
 * the schema may also have tables of other applications, and a restore may begin with an empty database.
 */
import { type Migration, readMigrations } from '@seatlog/booking-database';
import pg from 'pg';

export interface ShopObject {
  /** As in `DROP TABLE`, and in the table of contents of a dump. */
  readonly type: string;
  readonly name: string;
}

const TYPE = String.raw`TABLE|VIEW|MATERIALIZED VIEW|SEQUENCE|TYPE|DOMAIN|FUNCTION|PROCEDURE`;
/** A name in any other schema does not match. */
const NAME = String.raw`(?:"?public"?\.)?("[^"]+"|[\p{L}\d_]+)(?=[ (,]|$)`;
const CREATE = new RegExp(`\\bCREATE (?:OR REPLACE |UNLOGGED )?(${TYPE}) (?:IF NOT EXISTS )?(?!IF )${NAME}`, 'iu');
const RENAME = new RegExp(`\\bALTER (${TYPE}) (?:IF EXISTS )?${NAME}(?: ?\\(.*\\))? RENAME TO ${NAME}`, 'iu');
const DROP = new RegExp(`\\bDROP (${TYPE}) (?:IF EXISTS )?(.*)`, 'i');
/** Partitions are often added while a shop runs, so replacing their table would delete rows that no backup has. */
const PARTITIONED = /\bPARTITION (OF|BY (RANGE|LIST|HASH))\b/i;
/** Comments, strings and the bodies of functions. The body of a DO block runs, so it counts. */
const NOT_EXECUTED = /--.*|\/\*[^]*?\*\/|'[^']*'|\bAS\s+(\$\w*\$)[^]*?\1/gi;

export const describeObject = ({ type, name }: ShopObject): string => `${type.toLowerCase()} ${name}`;

/**
 * Returns everything that any version of the shop has had. The consumers begin their transactions with the first table,
 * so they queue there during a restore.
 */
export function shopObjects(migrations: readonly Migration[] = readMigrations()): ShopObject[] {
  const created = migrations.flatMap(changesOf).flatMap(({ added }) => added ?? []);
  const all = [objectOf('TABLE', 'log_positions'), ...created, objectOf('TABLE', 'schema_migrations')];
  return [...new Map(all.map((object) => [describeObject(object), object])).values()];
}

/** Returns what exists when these migrations have run. */
export function objectsAfter(migrations: readonly Migration[]): ShopObject[] {
  const objects = new Map<string, ShopObject>();
  for (const { added, removed } of migrations.flatMap(changesOf)) {
    if (removed !== undefined) objects.delete(describeObject(removed));
    if (added !== undefined) objects.set(describeObject(added), added);
  }
  return [...objects.values()];
}

function changesOf({ sql }: Migration): { readonly added?: ShopObject; readonly removed?: ShopObject }[] {
  const statements = sql.replace(NOT_EXECUTED, ' ').replace(/\s+/g, ' ').split(';');
  return statements.flatMap((statement): ReturnType<typeof changesOf> => {
    const created = CREATE.exec(statement);
    const renamed = RENAME.exec(statement);
    if (created !== null) return PARTITIONED.test(statement) ? [] : [{ added: objectOf(created[1], created[2]) }];
    if (renamed !== null)
      return [{ removed: objectOf(renamed[1], renamed[2]), added: objectOf(renamed[1], renamed[3]) }];
    const [, type, list = ''] = DROP.exec(statement) ?? [];
    const names = list.matchAll(new RegExp(`(?:^|, ?)${NAME}`, 'giu'));
    return Array.from(names, ([, name]) => ({ removed: objectOf(type, name) }));
  });
}

function objectOf(type = '', name = ''): ShopObject {
  return { type: type.toUpperCase(), name: name.startsWith('"') ? name.slice(1, -1) : name.toLowerCase() };
}

/**
 * Returns a query for those of the objects that exist in a schema, and for the sequences of their columns. `signature` is
 * the name as a statement needs it, and `relation` is null for types and functions.
 */
export function selectObjects(schema: string, objects: readonly ShopObject[]): string {
  const wanted = `ARRAY[${objects.map((object) => pg.escapeLiteral(describeObject(object))).join(', ')}]`;
  return `
    SELECT found.* FROM (
      SELECT CASE relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' WHEN 'm' THEN 'MATERIALIZED VIEW'
          WHEN 'S' THEN 'SEQUENCE' END AS type,
        relname::text AS name, quote_ident(relname) AS signature, oid AS id, oid AS relation, relnamespace AS namespace,
        relowner AS owner, coalesce(relacl, acldefault(CASE relkind WHEN 'S' THEN 's' ELSE 'r' END::"char", relowner)) AS acl
      FROM pg_class
      UNION ALL SELECT CASE typtype WHEN 'd' THEN 'DOMAIN' ELSE 'TYPE' END,
        typname, quote_ident(typname), oid, NULL, typnamespace, typowner, coalesce(typacl, acldefault('T', typowner))
      FROM pg_type
      UNION ALL SELECT CASE prokind WHEN 'p' THEN 'PROCEDURE' ELSE 'FUNCTION' END,
        proname, format('%I(%s)', proname, pg_get_function_identity_arguments(oid)), oid, NULL, pronamespace, proowner,
        coalesce(proacl, acldefault('f', proowner))
      FROM pg_proc
    ) AS found
    WHERE namespace = ${pg.escapeLiteral(pg.escapeIdentifier(schema))}::regnamespace AND (
      lower(type) || ' ' || name = ANY(${wanted}) OR type = 'SEQUENCE' AND relation IN (
        SELECT objid FROM pg_depend JOIN pg_class ON pg_class.oid = refobjid
        WHERE classid = 'pg_class'::regclass AND refclassid = classid AND 'table ' || relname = ANY(${wanted})))`;
}

/** A fork's migration may say `public.orders`, which in a trial or a copy must mean the table in that schema. */
export function inSchema(schema: string, migration: Migration, objects: readonly ShopObject[]): Migration {
  if (schema === 'public') return migration;
  const names = objects.map(({ name }) => RegExp.escape(name)).join('|');
  const qualifier = new RegExp(`"?\\bpublic"?\\.(?="?(${names})\\b)`, 'gi');
  return { ...migration, sql: migration.sql.replace(qualifier, () => `${pg.escapeIdentifier(schema)}.`) };
}
