/** Reads an archive of pg_dump. It may be of a whole database, of which only the shop's tables are used. */
import { MigrationError, pendingMigrations, readMigrations, shopTables, tablesOf } from '@seatlog/booking-database';
import { OperationError } from '../../failures.ts';
import { installRemedy, type PostgresPrograms, ProgramError } from './postgres-programs.ts';

export const OTHER_FILE = 'name a file of `seatlog backup`, or of pg_dump --format=custom';
/** The major version of PostgreSQL whose programs read every format so far. */
const LATEST_CLIENTS = 18;

export interface DumpFile {
  readonly file: string;
  /** As pg_restore prints it. */
  readonly createdAt: string;
  readonly schema: string;
  /** The lines of its table of contents that belong to the shop. */
  readonly entries: readonly string[];
  readonly pending: ReturnType<typeof pendingMigrations>;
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
  const [entries, pending] = [selectEntries(contents, schema), findPending(applied)];
  const tables = tablesOf(readMigrations().filter(({ version }) => applied.some((each) => each.version === version)));
  const missing = tables.filter((table) => !contents.includes(` TABLE ${schema} ${table} `));
  if (missing.length > 0)
    throw new OperationError(
      `the dump lacks tables of the shop: ${missing.join(', ')}`,
      'use a backup that has all tables',
    );
  const tablesWithoutRows = tables.filter((table) => !schemasWith(table).includes(schema));
  return { file, createdAt, schema, entries, pending, tablesWithoutRows };
}

function findPending(applied: Parameters<typeof pendingMigrations>[0]): DumpFile['pending'] {
  try {
    return pendingMigrations(applied);
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
    throw new OperationError(
      `in the dump, ${error.message}`,
      'use the release that has written that database, or a later one',
    );
  }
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

/** Returns the shop's tables and what depends on them: rows, indexes, sequences and grants, but no views of others. */
function selectEntries(contents: string, schema: string): string[] {
  const tables = shopTables();
  const own = new Set<string>();
  return contents.split(/^(?=\d+;)/m).flatMap((block) => {
    const [line = '', id = '', description = ''] = /^(\d+); \d+ \d+ (.*)/.exec(block) ?? [];
    const isOfShop = (type: string): boolean =>
      tables.some((table) => description.startsWith(`${type} ${schema} ${table} `));
    const isOfOthers =
      /^(VIEW|MATERIALIZED VIEW|RULE|FUNCTION|FK CONSTRAINT) /.test(description) && !isOfShop('FK CONSTRAINT');
    const dependencies = /depends on: (.*)/.exec(block)?.[1]?.split(' ') ?? [];
    if (!isOfShop('TABLE') && (isOfOthers || !dependencies.some((each) => own.has(each)))) return [];
    own.add(id);
    return line;
  });
}
