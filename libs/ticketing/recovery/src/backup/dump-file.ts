/** Reads an archive of pg_dump. It may be of a whole database, of which only the shop's tables are used. */
import { isOwnMigration, MigrationError, readMigrations } from '@seatlog/booking-database';
import { type MigrationPlan, planMigrations } from '@seatlog/provisioning';
import { OperationError } from '@seatlog/runtime';
import { installRemedy, type PostgresPrograms, ProgramError } from './postgres-programs.ts';
import { describeObject, objectsAfter, type ShopObject, shopObjects } from './shop-objects.ts';

export const OTHER_FILE = 'name a file of `seatlog backup`, or of pg_dump --format=custom';
/** The major version of PostgreSQL whose programs read every format so far. */
const LATEST_CLIENTS = 18;
/** A dump of tables alone has these triggers without their functions. A restore then creates both again. */
const REVISION_TRIGGERS = {
  /** The part of a migration that defines or replaces them. */
  definition: /CREATE OR REPLACE FUNCTION seatlog_revise_[^]*/,
  function: { type: 'FUNCTION', name: 'seatlog_revise_event' },
  entry: /\d TRIGGER .+ (events revise|seats revise_after_(insert|update|delete|truncate)) /,
};

export interface DumpFile {
  readonly file: string;
  /** As pg_restore prints it. */
  readonly createdAt: string;
  readonly schema: string;
  /** The lines of its table of contents that belong to the shop. */
  readonly entries: readonly string[];
  /** The role that had the tables. */
  readonly owner: string;
  readonly migrations: MigrationPlan;
  /** What a restore of this dump replaces. */
  readonly objects: readonly ShopObject[];
  /** What a fork's migrations had created, but the dump lacks, such as `type tier`. A restore leaves that as it is. */
  readonly lacks: readonly string[];
  /** As after `pg_dump --exclude-table-data`. */
  readonly tablesWithoutRows: readonly string[];
}

/** If the dump has several shops, it takes the one in `preferredSchema`. */
export async function readDump(programs: PostgresPrograms, file: string, preferredSchema: string): Promise<DumpFile> {
  const contents = await programs.run('pg_restore', ['--list', '--verbose', file]).catch(explainUnreadable);
  const schemasWith = (table: string): string[] =>
    Array.from(
      contents.matchAll(new RegExp(`^\\d+; \\d+ \\d+ TABLE DATA (.+?) ${table} `, 'gm')),
      ([, name = '']) => name,
    );
  const schemas = schemasWith('schema_migrations').filter((name) => schemasWith('reservations').includes(name));
  const schema = schemas.length === 1 ? schemas[0] : schemas.find((name) => name === preferredSchema);
  if (schema === undefined)
    throw new OperationError(`the dump has no shop for the schema ${preferredSchema}`, OTHER_FILE);
  const selection = ['--data-only', `--schema=${schema}`, '--table=schema_migrations', '--file=-', file];
  const script = await programs.run('pg_restore', selection).catch(explainUnreadable);
  const applied = Array.from(script.matchAll(/^(\d+)\t(.*?)\t(\w+)\t/gm), ([, version, name = '', checksum = '']) => {
    return { version: Number(version), name, checksum };
  });
  if (applied.length === 0) throw new OperationError(`the dump does not say which release has written it`, OTHER_FILE);
  const createdAt = /Archive created at (.*)/.exec(contents)?.[1] ?? 'an unknown time';
  const owner = new RegExp(` TABLE ${RegExp.escape(schema)} reservations (.*)`).exec(contents)?.[1] ?? '';
  const isInDump = (object: ShopObject): boolean => entryPattern(schema, [object]).test(contents);
  const lacksTriggers =
    !isInDump(REVISION_TRIGGERS.function) && applied.some(({ name }) => name === 'revision-triggers');
  const migrations = lacksTriggers ? repeatingTriggers(planFor(applied)) : planFor(applied);
  const { found = [], absent = [] } = Object.groupBy(objectsAfter(migrations.applied), (each) =>
    isInDump(each) ? 'found' : 'absent',
  );
  const lacks = absent.map(describeObject);
  const missing = tablesAmong(objectsAfter(migrations.applied.filter((each) => !isOwnMigration(each)))).filter(
    (table) => tablesAmong(absent).includes(table),
  );
  if (missing.length > 0)
    throw new OperationError(
      `the dump lacks tables of the shop: ${missing.join(', ')}`,
      'use a backup that has all tables',
    );
  const tablesWithoutRows = tablesAmong(found).filter((table) => !contents.includes(` TABLE DATA ${schema} ${table} `));
  const objects = shopObjects().filter((object) => !lacks.includes(describeObject(object)));
  const entries = selectEntries(contents, schema, objects).filter(
    (entry) => !(lacksTriggers && REVISION_TRIGGERS.entry.test(entry)),
  );
  return { file, createdAt, schema, owner, entries, migrations, objects, lacks, tablesWithoutRows };
}

export function tablesAmong(objects: readonly ShopObject[]): string[] {
  return objects.flatMap(({ type, name }) => (type === 'TABLE' ? name : []));
}

/** Matches the line of any of these objects in a table of contents. */
function entryPattern(schema: string, objects: readonly ShopObject[]): RegExp {
  const entries = objects.map(({ type, name }) => RegExp.escape(`${type} ${schema} ${name}`));
  return new RegExp(`^\\d+; \\d+ \\d+ (${entries.join('|')})[ (]`, 'm');
}

function planFor(applied: Parameters<typeof planMigrations>[0]): MigrationPlan {
  try {
    return planMigrations(applied, readMigrations());
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
    throw new OperationError(
      `in the dump, ${error.message}`,
      'use the release that has written that database, or a later one',
    );
  }
}

function repeatingTriggers({ applied, pending, renumbering }: MigrationPlan): MigrationPlan {
  const repeated = applied.flatMap((each) => {
    const sql = isOwnMigration(each) ? undefined : REVISION_TRIGGERS.definition.exec(each.sql)?.[0];
    return sql === undefined ? [] : { ...each, sql };
  });
  const versions = repeated.map(({ version }) => version);
  return {
    applied: applied.filter(({ version }) => !versions.includes(version)),
    pending: [...repeated, ...pending],
    renumbering: `${renumbering} DELETE FROM schema_migrations WHERE version IN (${versions.join(', ')});`,
  };
}

export function explainUnreadable(error: unknown): never {
  if (!(error instanceof ProgramError)) throw error;
  if (!error.message.includes('unsupported version'))
    throw new OperationError(
      error.message,
      'nothing has changed; the file is damaged or cut off, so use another backup',
    );
  throw new OperationError(
    'a newer pg_dump has written the backup, so this pg_restore cannot read it',
    installRemedy(LATEST_CLIENTS),
  );
}

/** Returns the shop's objects and what depends on them: rows, indexes, sequences and grants, but no views of others. */
function selectEntries(contents: string, schema: string, objects: readonly ShopObject[]): string[] {
  const ofShop = entryPattern(schema, objects);
  const partOfShop = entryPattern(
    schema,
    objects.flatMap(({ name }) =>
      ['FK CONSTRAINT', 'TRIGGER', 'RULE', 'MATERIALIZED VIEW DATA'].map((type) => ({ type, name })),
    ),
  );
  const own = new Set<string>();
  return contents.split(/^(?=\d+;)/m).flatMap((block) => {
    const [line = '', id = '', description = ''] = /^(\d+); \d+ \d+ (.*)/.exec(block) ?? [];
    const isOfOthers =
      /^(VIEW|MATERIALIZED VIEW|RULE|FUNCTION|FK CONSTRAINT|TRIGGER) /.test(description) && !partOfShop.test(line);
    const dependencies = /depends on: (.*)/.exec(block)?.[1]?.split(' ') ?? [];
    if (!ofShop.test(line) && (isOfOthers || !dependencies.some((each) => own.has(each)))) return [];
    own.add(id);
    return line;
  });
}
