/**
 * Runs a dump and its missing migrations in one transaction, either as a trial or in place of the shop's tables. In the
 * schema of the shop, the caller must have a `MigrationSession`.
 */
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream/promises';
import { END_WITH_CLIENT } from '@seatlog/provisioning';
import { OperationError } from '@seatlog/runtime';
import { type DumpFile, explainUnreadable } from '../backup/dump-file.ts';
import type { PostgresPrograms } from '../backup/postgres-programs.ts';
import type { TargetDatabase } from '../backup/target-database.ts';
import { fitScript } from './fit-script.ts';
import { ACCESS_FAILURE } from './restore-access.ts';
import { sqlAfterRestore, sqlBeforeRestore, sqlToMigrateRestored } from './restore-script.ts';
import { CONTENTS_SCRIPT, parseContents, type ShopContents } from './shop-contents.ts';

const PSQL = ['--no-psqlrc', '--quiet', '--no-password', '--set=ON_ERROR_STOP=1', '--tuples-only', '--no-align'];
/** psql prints this when it has run the whole script. */
const LOADED = 'loaded';
const PUBLISHED = /\d PUBLICATION TABLE /;

/** A dump, the database that it is for, and the programs that load it there. */
export interface DumpToLoad {
  readonly dump: DumpFile;
  readonly target: TargetDatabase;
  readonly programs: PostgresPrograms;
}

interface Load {
  readonly schema: string;
  /** Returns the SQL that follows the migrations. */
  readonly after: typeof sqlAfterRestore;
  /** If it rejects, the transaction is rolled back. */
  decide(lostAccess: readonly string[]): Promise<'COMMIT' | 'ROLLBACK'>;
}

export interface Trial {
  readonly contents: ShopContents;
  /** One for each object that a restore leaves out. */
  readonly warnings: readonly string[];
  readonly lostAccess: readonly string[];
}

/** Changes nothing. By default, the trial has a schema of its own, where it locks nothing that the shop uses. */
export async function tryDump(
  { dump, target, programs }: DumpToLoad,
  schema = `seatlog_check_${randomBytes(6).toString('hex')}`,
): Promise<Trial> {
  const decide: Load['decide'] = () => Promise.resolve('ROLLBACK');
  const after: Load['after'] = (transfer) => sqlAfterRestore(transfer) + CONTENTS_SCRIPT;
  const { lines, messages } = await load({ dump, target, programs }, { schema, after, decide });
  const warnings = [
    ...warningsIn(messages),
    ...dump.lacks.map((object) => `the backup lacks your ${object}, so it is not restored`),
  ];
  return { contents: parseContents(lines), warnings, lostAccess: lostAccessIn(lines) };
}

/** `lastCheck` runs while the tables are locked, so the shop confirms no order between it and the commit. */
export async function replaceTables(
  { dump, target, programs }: DumpToLoad,
  lastCheck: (lostAccess: readonly string[]) => Promise<void>,
): Promise<void> {
  const decide: Load['decide'] = (lostAccess) => lastCheck(lostAccess).then(() => 'COMMIT');
  await load({ dump, target, programs }, { schema: target.schema, after: sqlAfterRestore, decide });
}

function warningsIn(messages: string): string[] {
  return [...new Set(messages.match(/(?<=WARNING: +)\S.*/g))];
}

function lostAccessIn(lines: readonly string[]): string[] {
  return lines.flatMap((line) => (line.startsWith(ACCESS_FAILURE) ? line.slice(ACCESS_FAILURE.length) : []));
}

async function load(
  { dump, target, programs }: DumpToLoad,
  { schema, after, decide }: Load,
): Promise<{ readonly lines: readonly string[]; readonly messages: string }> {
  const list = join(programs.folder, 'entries');
  const transfer = { objects: dump.objects, from: target.schema, to: schema, ownerInBackup: dump.owner };
  // The tables of a shop stay in their present publications, and do not return to those of the dump.
  const entries = dump.entries.filter((entry) => !(target.isShop && PUBLISHED.test(entry)));
  writeFileSync(list, entries.join('\n'));
  const options = [`--use-list=${list}`, '--no-owner', '--no-tablespaces', '--file=-'];
  const reader = programs.start('pg_restore', [...options, dump.file]);
  const psql = programs.start('psql', [...PSQL, programs.database]);
  const lines: string[] = [];
  const isLoaded = new Promise<boolean>((resolve) => {
    createInterface({ input: psql.stdout })
      .on('line', (line) => (line === LOADED ? resolve(true) : lines.push(line)))
      .on('close', () => resolve(false));
  });
  const failures: unknown[] = [];
  async function* script(): AsyncGenerator<string | Buffer> {
    yield `SET client_encoding = 'UTF8'; SET client_min_messages = warning; BEGIN; ${END_WITH_CLIENT} ${sqlBeforeRestore(transfer)}\n`;
    for await (const text of fitScript(reader.stdout.setEncoding('latin1'), dump, schema))
      yield Buffer.from(text, 'latin1');
    try {
      await reader.done.catch(explainUnreadable);
      yield `SET client_encoding = 'UTF8'; ${sqlToMigrateRestored(transfer, dump.migrations)} ${after(transfer)} SELECT '${LOADED}';\n`;
      if (await isLoaded) yield `${await decide(lostAccessIn(lines))};\n`;
    } catch (error) {
      // psql gets no end of the transaction, so the server rolls it back.
      failures.push(error);
    }
  }
  // If psql has ended early, its error says more than the broken pipe.
  await pipeline(script, psql.stdin).catch(() => reader.stop());
  await psql.done.catch(() => {});
  if (failures.length > 0) throw failures[0];
  const messages = await psql.done;
  if (await isLoaded) return { lines, messages };
  throw new OperationError('psql has not received the whole backup', 'nothing has changed; try again');
}
