/** `seatlog restore` (T22). It prints a plan, refuses a harmful one, saves the present tables, and only then replaces them. */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { createInterface } from 'node:readline/promises';
import {
  DatabaseRefusedError,
  isOwnMigration,
  type MigrationSession,
  openMigrationSession,
} from '@seatlog/booking-database';
import { errorMessage, terminalLines } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { OperationError, UsageError } from '../failures.ts';
import { fileDestination, fileIn, writeTo } from './backup-destination.ts';
import { openBackup } from './backup-source.ts';
import { type DumpFile, readDump } from './dump-file.ts';
import { replaceTables, type Trial, tryDump } from './load-dump.ts';
import { describeHarm, describePlan, summarize } from './plan-text.ts';
import { PostgresPrograms, ProgramError } from './postgres-programs.ts';
import { previewReplay, type ReplayPreview } from './replay-preview.ts';
import { findHarms, type Harm, type PlanFacts, undoHarm } from './restore-plan.ts';
import { checkPgDump, dumpTables } from './run-backup.ts';
import { readContents, type ShopContents } from './shop-contents.ts';
import { checkReplaceable, describeDatabase, type TargetDatabase } from './target-database.ts';
import { configuredSecrets, findTargetShop, type TargetShop } from './target-shop.ts';
import { obstacleToCopy, seesPresentShop, upgradeDump, WITHOUT_OWN_MIGRATIONS } from './upgrade-dump.ts';

interface RestoreOptions {
  readonly check?: true;
  readonly yes?: true;
  readonly accept?: readonly string[] | undefined;
  readonly saveTo?: string;
  readonly workerGroup: string;
}

interface Restore {
  readonly context: Context;
  readonly options: RestoreOptions;
  readonly shop: TargetShop;
  readonly target: TargetDatabase;
  readonly programs: PostgresPrograms;
  readonly dump: DumpFile;
}

/** Returns whether `seatlog recover` should follow. */
export async function runRestore(
  context: Context,
  path: string,
  options: RestoreOptions & { readonly data?: string; readonly wait: boolean },
): Promise<boolean> {
  const shop = findTargetShop(context, options.data);
  const { replay } = await restoreShop(context, shop, path, options);
  if (options.check === true) return false;
  const hasServers = shop.redisUrl !== undefined && replay.failure === undefined;
  if (options.wait && hasServers && replay.orders.topicId !== null) return true;
  context.note(
    hasServers
      ? 'Start the shop if it is not running. It opens when its services have replayed the log.'
      : 'The services replay the log next. To follow them, also set REDIS_URL and BROKERS, and run `seatlog recover`.',
  );
  return false;
}

export async function restoreShop(
  context: Context,
  shop: TargetShop,
  path: string,
  options: RestoreOptions,
): Promise<PlanFacts> {
  const target = await describeDatabase(shop.databaseUrl);
  using programs = new PostgresPrograms(shop.databaseUrl, target.major, context.terminal);
  const dump = await readDump(programs, await openBackup(path, programs.folder, context.terminal), target.schema);
  await programs.majorOf('psql');
  checkReplaceable(dump.lacks.length === 0 ? target : await describeDatabase(shop.databaseUrl, dump.objects));
  const restore = { context, options, shop, target, programs, dump };
  const trial = await runTrial(restore).catch((error: unknown) => tryUpgradedDump(restore, error));
  const facts = await collectFacts(restore, trial);
  const database = `the database ${target.name} at ${new URL(shop.databaseUrl).host}`;
  const saveTo = hasData(facts.present) ? resolve(options.saveTo ?? '.') : null;
  await context.write(
    terminalLines(
      describePlan(facts, { createdAt: dump.createdAt, database, saveTo, publications: target.publications }),
    ),
  );
  await judge(restore, findHarms(facts));
  if (options.check === true) await context.write('The backup can be restored. Nothing has changed.\n');
  else await execute(restore, facts, trial);
  return facts;
}

function lockSchema({ context, shop }: Restore): Promise<MigrationSession> {
  const onWait = (message: string): void => context.note(message);
  return openMigrationSession(shop.databaseUrl, 'restore', { onWait, signal: context.terminal.signal }).catch(
    (error: unknown) => {
      throw error instanceof DatabaseRefusedError
        ? new OperationError(error.message, 'nothing has changed; correct DATABASE_URL')
        : error;
    },
  );
}

async function runTrial(restore: Restore): Promise<Trial> {
  const { target, programs, dump } = restore;
  if (!target.mayCreateSchema) return tryInPlace(restore, 'This user cannot create a schema');
  const trial = await tryDump(programs, dump, target);
  // An object that a migration has skipped cannot get its owner, which looks like a loss of access.
  const isInDoubt = trial.lostAccess.length > 0 && seesPresentShop(restore);
  return isInDoubt ? tryInPlace(restore, 'Your migrations can see the present tables') : trial;
}

async function tryInPlace(restore: Restore, reason: string): Promise<Trial> {
  const { context, target, programs, dump } = restore;
  context.note(`${reason}, so the shop waits during the check.`);
  await using _session = await lockSchema(restore);
  return await tryDump(programs, dump, target, target.schema);
}

async function tryUpgradedDump(restore: Restore, failure: unknown): Promise<Trial> {
  const { context, target, programs, dump } = restore;
  if (!(failure instanceof ProgramError) || !dump.migrations.pending.some(isOwnMigration)) throw failure;
  const obstacle = obstacleToCopy(restore);
  if (obstacle !== null) {
    const message = `${failure.message}\nYour migrations cannot run on a copy instead, because ${obstacle}`;
    throw new OperationError(message, WITHOUT_OWN_MIGRATIONS);
  }
  context.note('The check has failed in one transaction, so your migrations run on a copy of the backup.');
  await checkPgDump(programs, target);
  await using session = await lockSchema(restore);
  const upgraded = await upgradeDump(restore, session);
  const trial = await tryDump(programs, upgraded.dump, target);
  return { ...trial, warnings: [...upgraded.warnings, ...trial.warnings] };
}

async function collectFacts(restore: Restore, trial: Trial): Promise<PlanFacts> {
  const { context, shop, dump } = restore;
  const { contents: backup, warnings, lostAccess } = trial;
  for (const warning of warnings) context.note(`warning: ${warning}`);
  const present = await readContents(shop.databaseUrl);
  const [api] = present.secrets;
  return {
    backup,
    present,
    replay: await readLog(restore, backup),
    // A running API has announced its secrets. A stopped one can get others at its next start.
    secrets: api?.isRunning ? api.accepts : (configuredSecrets(shop, context.terminal.env) ?? api?.accepts ?? null),
    tablesWithoutRows: dump.tablesWithoutRows,
    lostAccess,
    undoProblem: hasData(present) ? await chooseUndoFile(restore).then(() => null, errorMessage) : null,
  };
}

/** Prints the harms, and throws unless the operator has accepted all of them. */
async function judge({ context, options: { accept = [] } }: Restore, harms: readonly Harm[]): Promise<void> {
  for (const harm of harms) await context.write(terminalLines(describeHarm(harm, accept.includes(harm.name))));
  const names = harms.map(({ name }) => name);
  if (names.every((name) => accept.includes(name))) return;
  throw new OperationError(
    'this restore would do harm, so nothing has changed',
    `to restore anyway, use --accept ${[...new Set([...accept, ...names])].join(',')}`,
  );
}

async function execute(restore: Restore, facts: PlanFacts, trial: Trial): Promise<void> {
  const { context, options, shop, target, programs, dump } = restore;
  if (options.yes !== true && hasData(facts.present)) await confirm(context);
  await using _session = await lockSchema(restore);
  const undoFile = hasData(facts.present) && facts.undoProblem === null ? await savePresentTables(restore) : null;
  // Since the plan was made, the shop may have sold seats, and retention may have deleted records.
  const present = await readContents(shop.databaseUrl);
  await replaceTables(programs, trial.dump, target, async (lostAccess) => {
    const harms = findHarms({ ...facts, present, lostAccess, replay: await readLog(restore, facts.backup) });
    await judge(
      restore,
      harms.filter(({ name }) => !options.accept?.includes(name)),
    );
  });
  await context.write(
    `Restored ${summarize(facts.backup)}${dump.migrations.pending.length > 0 ? ', and migrated them' : ''}.\n`,
  );
  if (undoFile !== null) await context.write(`To undo this, restore ${undoFile}\n`);
}

function readLog({ context, shop, options }: Restore, backup: ShopContents): Promise<ReplayPreview> {
  return previewReplay(shop.brokers, options.workerGroup, backup, context.terminal.signal);
}

function hasData({ events, reservations, contacts }: ShopContents): boolean {
  return events.length + reservations.length + contacts.length > 0;
}

/** Throws if the present tables cannot be saved there. */
async function chooseUndoFile({ options, programs, target }: Restore): Promise<string> {
  await checkPgDump(programs, target);
  const file = fileIn(options.saveTo ?? '.', 'before-restore');
  if (existsSync(file)) throw new Error(`${file} exists already`);
  accessSync(dirname(file), constants.W_OK);
  return file;
}

/** Returns the file, or null after a failure that the operator has accepted. */
async function savePresentTables(restore: Restore): Promise<string | null> {
  try {
    const file = await chooseUndoFile(restore);
    // An upgrade may have added tables since the plan was made.
    const target = await describeDatabase(restore.shop.databaseUrl);
    await writeTo(fileDestination(file), (partial) => dumpTables(restore.programs, target, partial));
    return file;
  } catch (error) {
    restore.context.terminal.signal.throwIfAborted();
    await judge(restore, [undoHarm(errorMessage(error))]);
    return null;
  }
}

async function confirm({ terminal: { stdin, stderr } }: Context): Promise<void> {
  if (stdin.isTTY !== true) throw new UsageError('nothing was restored, because nobody can confirm it', 'add --yes');
  const terminal = createInterface({ input: stdin, output: stderr });
  const answer = await terminal.question('Restore it? [y/N] ').catch(() => '');
  terminal.close();
  if (!/^y(es)?$/i.test(answer.trim())) throw new OperationError('nothing was restored', 'answer yes, or add --yes');
}
