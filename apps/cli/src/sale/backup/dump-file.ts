/** Reads a dump in PostgreSQL's custom format. It may be of a whole database, of which only the shop's tables are used. */
import { open } from 'node:fs/promises';
import { MigrationError, pendingMigrations, shopTables } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { OperationError } from '../../failures.ts';
import { installRemedy, type PostgresPrograms, ProgramError } from './postgres-programs.ts';
import { quoteName } from './target-database.ts';

const OTHER_FILE = 'name a file of `seatlog backup`, or of pg_dump --format=custom';
/** The major version of PostgreSQL whose programs read every format so far. */
const LATEST_CLIENTS = 18;

export interface DumpFile {
  /** As pg_restore prints it. */
  readonly createdAt: string;
  readonly schema: string;
  /** The lines of its table of contents that belong to the shop. */
  readonly entries: readonly string[];
  readonly pending: ReturnType<typeof pendingMigrations>;
}

/** If the dump has several shops, it takes the one in `preferredSchema`. */
export async function readDump(programs: PostgresPrograms, file: string, preferredSchema: string): Promise<DumpFile> {
  await checkFormat(file);
  const contents = await programs.run('pg_restore', ['--list', '--verbose', file]).catch(explainUnreadable);
  const schemasWith = (table: string): string[] =>
    Array.from(
      contents.matchAll(new RegExp(`^\\d+; \\d+ \\d+ TABLE DATA (.+?) ${table} `, 'gm')),
      ([, name = '']) => name,
    );
  const schemas = schemasWith('schema_migrations').filter((name) => schemasWith('reservations').includes(name));
  const schema = schemas.length === 1 ? schemas[0] : schemas.find((name) => name === preferredSchema);
  if (schema === undefined)
    throw new OperationError(`${file} has no shop for the schema ${preferredSchema}`, OTHER_FILE);
  const selection = ['--data-only', `--schema=${schema}`, '--table=schema_migrations', '--file=-', file];
  const script = await programs.run('pg_restore', selection).catch(explainUnreadable);
  const applied = Array.from(script.matchAll(/^(\d+)\t(.*?)\t(\w+)\t/gm), ([, version, name = '', checksum = '']) => {
    return { version: Number(version), name, checksum };
  });
  if (applied.length === 0) throw new OperationError(`${file} does not say which release has written it`, OTHER_FILE);
  const createdAt = /Archive created at (.*)/.exec(contents)?.[1] ?? 'an unknown time';
  try {
    return { createdAt, schema, entries: selectEntries(contents, schema), pending: pendingMigrations(applied) };
  } catch (error) {
    if (!(error instanceof MigrationError)) throw error;
    throw new OperationError(
      `in ${file}, ${error.message}`,
      'use the release that has written the backup, or a later one',
    );
  }
}

async function checkFormat(file: string): Promise<void> {
  const head = Buffer.alloc(5);
  try {
    await using handle = await open(file);
    await handle.read(head);
  } catch (error) {
    throw new OperationError(`cannot read ${file}: ${errorMessage(error)}`, OTHER_FILE);
  }
  if (head.toString() !== 'PGDMP') throw new OperationError(`${file} is not a dump in the custom format`, OTHER_FILE);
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

/**
 * Fits the script of pg_restore to the target, and leaves its rows as they are. Each character is one byte of the script.
 */
export async function* fitScript(script: AsyncIterable<string>, from: string, to: string): AsyncGenerator<string> {
  const [source = '', target = ''] = [from, to].map((name) => Buffer.from(name).toString('latin1'));
  const qualifier = new RegExp(
    `(?<![\\w"])(${RegExp.escape(quoteName(source))}|${RegExp.escape(source)})\\.(?=[\\w"])`,
    'g',
  );
  let [rest, isInRows] = ['', false];
  const fit = (line: string): string => {
    if (isInRows) {
      isInRows = line !== '\\.';
      return line;
    }
    isInRows = /^COPY .* FROM stdin;$/.test(line);
    // Clients from version 17 on set this, and older servers do not know it.
    if (line.startsWith('SET transaction_timeout')) return '';
    const moved = line.replace(qualifier, () => `${quoteName(target)}.`);
    if (!/^(GRANT|REVOKE) /.test(line)) return moved;
    return `DO $grant$ BEGIN ${moved} EXCEPTION WHEN undefined_object THEN RAISE WARNING 'a grant is left out: %', SQLERRM; END $grant$;`;
  };
  for await (const chunk of script) {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    yield lines.map((line) => `${fit(line)}\n`).join('');
  }
}
