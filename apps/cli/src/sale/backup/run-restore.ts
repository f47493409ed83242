import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import { pipeline } from 'node:stream/promises';
import { sqlAfterRestore, sqlBeforeRestore } from '@seatlog/booking-database';
import { externalServices } from '@seatlog/ticketing-stack';
import type { Context } from '../../context.ts';
import { OperationError, UsageError } from '../../failures.ts';
import { findShop } from '../shop-database.ts';
import { type DumpFile, explainUnreadable, fitScript, readDump } from './dump-file.ts';
import { PostgresPrograms } from './postgres-programs.ts';
import { describeDatabase, quoteName, type TargetDatabase } from './target-database.ts';

interface RestoreOptions {
  readonly check?: true;
  readonly yes?: true;
  readonly data?: string;
}

const PSQL = ['--no-psqlrc', '--quiet', '--no-password', '--set=ON_ERROR_STOP=1', '--tuples-only', '--no-align'];

/** Returns whether `seatlog recover` can follow. */
export async function runRestore(context: Context, path: string, options: RestoreOptions): Promise<boolean> {
  const { databaseUrl, shopUrl } = findShop(options.data);
  const [file, target] = [resolve(path), await describeDatabase(databaseUrl)];
  using programs = new PostgresPrograms(databaseUrl, target.major, context.terminal);
  const dump = await readDump(programs, file, target.schema);
  await programs.majorOf('psql');
  checkTarget(target);
  const where = `the database ${target.name} at ${new URL(databaseUrl).host}`;
  if (options.check === true) {
    // In a schema of its own, the trial locks nothing that the shop uses.
    const schema = target.mayCreateSchema ? `seatlog_check_${randomBytes(6).toString('hex')}` : target.schema;
    if (!target.mayCreateSchema) context.note('This user cannot create a schema, so the shop waits during the check.');
    const before = target.mayCreateSchema ? `CREATE SCHEMA ${schema};` : sqlBeforeRestore(schema);
    const contents = await load(context, programs, { file, dump, schema, before, end: 'ROLLBACK' });
    await context.write(
      `${path} can be restored into ${where}. It has ${contents} from ${dump.createdAt}. Nothing has changed.\n`,
    );
    return false;
  }
  context.note(`This replaces the shop in ${where} by its backup from ${dump.createdAt}.`);
  if (options.yes !== true) await confirm(context);
  const { schema } = target;
  const contents = await load(context, programs, {
    file,
    dump,
    schema,
    before: sqlBeforeRestore(schema),
    end: 'COMMIT',
  });
  await context.write(`Restored ${contents}${dump.pending.length > 0 ? ', and migrated them' : ''}.\n`);
  const { redisUrl, brokers } = externalServices();
  if (shopUrl !== null || (redisUrl !== undefined && brokers !== undefined)) return true;
  context.note(
    'The services replay the log next. To follow them, also set REDIS_URL and BROKERS, and run `seatlog recover`.',
  );
  return false;
}

function checkTarget({ name, schema, tables, isShop, dependents, mayReplaceTables }: TargetDatabase): void {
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

async function confirm({ terminal: { stdin, stderr } }: Context): Promise<void> {
  if (stdin.isTTY !== true) throw new UsageError('nothing was restored, because this cannot be undone', 'add --yes');
  const terminal = createInterface({ input: stdin, output: stderr });
  const answer = await terminal.question('Names and addresses since then are lost. Restore it? [y/N] ').catch(() => '');
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new OperationError('nothing was restored', 'answer yes, or add --yes');
}

interface Load {
  readonly file: string;
  readonly dump: DumpFile;
  readonly schema: string;
  /** SQL that makes room for the tables. */
  readonly before: string;
  readonly end: 'COMMIT' | 'ROLLBACK';
}

/** Runs the dump in one transaction, whose end is sent only if pg_restore has read all of it. Returns what it contains. */
async function load(
  context: Context,
  programs: PostgresPrograms,
  { file, dump, schema, before, end }: Load,
): Promise<string> {
  const list = join(programs.folder, 'entries');
  writeFileSync(list, dump.entries.join('\n'));
  const reader = programs.start('pg_restore', [
    `--use-list=${list}`,
    '--no-owner',
    '--no-tablespaces',
    '--file=-',
    file,
  ]);
  const psql = programs.start('psql', [...PSQL, programs.database]);
  let output = '';
  psql.stdout.on('data', (chunk) => (output += chunk));
  let unreadable: unknown;
  async function* script(): AsyncGenerator<string | Buffer> {
    yield `SET client_encoding = 'UTF8'; SET client_min_messages = warning; BEGIN; ${before}\n`;
    for await (const text of fitScript(reader.stdout.setEncoding('latin1'), dump.schema, schema))
      yield Buffer.from(text, 'latin1');
    unreadable = await reader.done.then(
      () => undefined,
      (error: unknown) => error,
    );
    if (unreadable !== undefined) return;
    yield `SET client_encoding = 'UTF8'; ${sqlAfterRestore(schema, dump.pending)}
      SELECT (SELECT count(*) FROM ${quoteName(schema)}.orders) || ' orders of ' || count(*) || ' events' FROM events;
      ${end};\n`;
  }
  // If psql has ended early, its error says more than the broken pipe.
  await pipeline(script, psql.stdin).catch(() => reader.stop());
  await psql.done.catch(() => {});
  if (unreadable !== undefined) explainUnreadable(unreadable);
  const warnings = await psql.done;
  const contents = /^\d+ orders of .*/m.exec(output)?.[0];
  if (contents === undefined)
    throw new OperationError('psql has not received the whole backup', 'nothing has changed; try again');
  for (const line of new Set(warnings.match(/WARNING: .*/g))) context.note(line.replace(/WARNING: +/, 'warning: '));
  return contents;
}
