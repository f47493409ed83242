/** A restore (T22). It shows a plan, refuses a harmful one, saves the present tables, and only then replaces them. */
import { accessSync, constants, existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseRefusedError, isOwnMigration } from '@seatlog/booking-database';
import { type MigrationSession, openMigrationSession } from '@seatlog/provisioning';
import { errorMessage, OperationError } from '@seatlog/runtime';
import { fileDestination, fileIn, writeTo } from '../backup/backup-destination.ts';
import type { Caller } from '../backup/caller.ts';
import { readDump } from '../backup/dump-file.ts';
import { PostgresPrograms, ProgramError } from '../backup/postgres-programs.ts';
import { checkPgDump, describeForDump, dumpTables } from '../backup/take-backup.ts';
import { checkReplaceable, describeDatabase } from '../backup/target-database.ts';
import { openBackup } from './backup-source.ts';
import { type DumpToLoad, replaceTables, type Trial, tryDump } from './load-dump.ts';
import { previewReplay, type ReplayPreview, type ShopBrokers } from './replay-preview.ts';
import { findHarms, type Harm, type PlanFacts, undoHarm } from './restore-plan.ts';
import { readContents, type ShopContents } from './shop-contents.ts';

/** The ways to ask whether a part of a schema exists. Those for roles, extensions and schemas give the same answer in a trial. */
const CATALOGS = [
  'information_schema',
  'pg_(attrdef|attribute|class|constraint|depend|description|enum|index|indexes|inherits|matviews|policies|policy|proc)',
  'pg_(range|rewrite|rules|sequences?|stat_(all|user)_\\w+|statistic_ext|tables|trigger|type|views)',
  'to_reg(class|proc|procedure|type)',
];
const READS_CATALOGS = new RegExp(`\\b(${CATALOGS.join('|')})\\b`, 'i');

export interface RestoreOptions {
  readonly check?: true;
  readonly yes?: true;
  readonly accept?: readonly string[] | undefined;
  readonly saveTo?: string;
  readonly workerGroup: string;
}

interface ShopToRestore extends ShopBrokers {
  readonly databaseUrl: string;
  /** Returns the fingerprints of the secrets that the shop accepts after its next start, or null if they are unknown. */
  configuredSecrets(): readonly string[] | null;
}

export interface PlanNames {
  readonly createdAt: string;
  readonly database: string;
  /** Where the present tables are saved; null if they are empty. */
  readonly saveTo: string | null;
  readonly publications: readonly string[];
}

/** What a restore shows to the operator, and asks. */
export interface RestoreDialogue {
  showPlan(facts: PlanFacts, names: PlanNames): Promise<void>;
  showHarm(harm: Harm, isAccepted: boolean): Promise<void>;
  /** Rejects unless the operator agrees. */
  confirm(): Promise<void>;
  showRestored(backup: ShopContents, isMigrated: boolean, undoFile: string | null): Promise<void>;
}

interface Restore extends DumpToLoad {
  readonly caller: Caller;
  readonly dialogue: RestoreDialogue;
  readonly options: RestoreOptions;
  readonly shop: ShopToRestore;
}

export async function restoreShop(
  caller: Caller,
  dialogue: RestoreDialogue,
  shop: ShopToRestore,
  path: string,
  options: RestoreOptions,
): Promise<PlanFacts> {
  const target = await describeDatabase(shop.databaseUrl);
  using programs = new PostgresPrograms(shop.databaseUrl, target.major, caller.terminal);
  const dump = await readDump(programs, await openBackup(path, programs.folder, caller.terminal), target.schema);
  await programs.majorOf('psql');
  checkReplaceable(dump.lacks.length === 0 ? target : await describeDatabase(shop.databaseUrl, dump.objects));
  const restore = { caller, dialogue, options, shop, target, programs, dump };
  const trial = await runTrial(restore).catch((error: unknown) => explainFailedTrial(restore, error));
  const facts = await collectFacts(restore, trial);
  const database = `the database ${target.name} at ${new URL(shop.databaseUrl).host}`;
  const saveTo = hasData(facts.present) ? (options.saveTo ?? '.') : null;
  await dialogue.showPlan(facts, { createdAt: dump.createdAt, database, saveTo, publications: target.publications });
  await judge(restore, findHarms(facts));
  if (options.check !== true) await execute(restore, facts);
  return facts;
}

function lockSchema({ caller, shop }: Restore): Promise<MigrationSession> {
  const onWait = (message: string): void => caller.note(message);
  return openMigrationSession(shop.databaseUrl, 'restore', { onWait, signal: caller.terminal.signal }).catch(
    (error: unknown) => {
      throw error instanceof DatabaseRefusedError
        ? new OperationError(error.message, 'nothing has changed; correct DATABASE_URL')
        : error;
    },
  );
}

async function runTrial(restore: Restore): Promise<Trial> {
  if (!restore.target.mayCreateSchema) return tryInPlace(restore, 'This user cannot create a schema');
  const trial = await tryDump(restore);
  // An object that a migration has skipped cannot get its owner, which looks like a loss of access.
  const isInDoubt = trial.lostAccess.length > 0 && seesPresentShop(restore);
  return isInDoubt ? tryInPlace(restore, 'Your migrations can see the present tables') : trial;
}

async function tryInPlace(restore: Restore, reason: string): Promise<Trial> {
  restore.caller.note(`${reason}, so the shop waits during the check.`);
  await using _session = await lockSchema(restore);
  return await tryDump(restore, restore.target.schema);
}

/** Whether a migration in the schema of a trial could find an object of the present shop, and therefore skip its work. */
function seesPresentShop({ target, dump }: DumpToLoad): boolean {
  return target.isShop && dump.migrations.pending.some((each) => isOwnMigration(each) && READS_CATALOGS.test(each.sql));
}

/** Some migrations of a fork cannot run in the one transaction of a restore, such as the use of a new value of an enum. */
function explainFailedTrial({ dump }: Restore, failure: unknown): never {
  if (!(failure instanceof ProgramError) || !dump.migrations.pending.some(isOwnMigration)) throw failure;
  throw new OperationError(
    failure.message,
    'nothing has changed; restore the backup into an empty database without your newer migrations, provision that with them, and restore a backup of the result',
  );
}

async function collectFacts(restore: Restore, trial: Trial): Promise<PlanFacts> {
  const { caller, shop, dump } = restore;
  const { contents: backup, warnings, lostAccess } = trial;
  for (const warning of warnings) caller.note(`warning: ${warning}`);
  const present = await readContents(shop.databaseUrl);
  const [api] = present.secrets;
  return {
    backup,
    present,
    replay: await readLog(restore, backup),
    // A running API has announced its secrets. A stopped one can get others at its next start.
    secrets: api?.isRunning ? api.accepts : (shop.configuredSecrets() ?? api?.accepts ?? null),
    tablesWithoutRows: dump.tablesWithoutRows,
    lostAccess,
    undoProblem: hasData(present) ? await chooseUndoFile(restore).then(() => null, errorMessage) : null,
  };
}

/** Shows the harms, and throws unless the operator has accepted all of them. */
async function judge({ dialogue, options: { accept = [] } }: Restore, harms: readonly Harm[]): Promise<void> {
  for (const harm of harms) await dialogue.showHarm(harm, accept.includes(harm.name));
  const names = harms.map(({ name }) => name);
  if (names.every((name) => accept.includes(name))) return;
  throw new OperationError(
    'this restore would do harm, so nothing has changed',
    `to restore anyway, use --accept ${[...new Set([...accept, ...names])].join(',')}`,
  );
}

async function execute(restore: Restore, facts: PlanFacts): Promise<void> {
  const { dialogue, options, shop, target, programs, dump } = restore;
  if (options.yes !== true && hasData(facts.present)) await dialogue.confirm();
  await using _session = await lockSchema(restore);
  const undoFile = hasData(facts.present) && facts.undoProblem === null ? await savePresentTables(restore) : null;
  // Since the plan was made, the shop may have sold seats, and retention may have deleted records.
  const present = await readContents(shop.databaseUrl);
  await replaceTables({ dump, target, programs }, async (lostAccess) => {
    const harms = findHarms({ ...facts, present, lostAccess, replay: await readLog(restore, facts.backup) });
    await judge(
      restore,
      harms.filter(({ name }) => !options.accept?.includes(name)),
    );
  });
  await dialogue.showRestored(facts.backup, dump.migrations.pending.length > 0, undoFile);
}

function readLog({ caller, shop, options }: Restore, backup: ShopContents): Promise<ReplayPreview> {
  return previewReplay(shop, options.workerGroup, backup, caller.terminal.signal);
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
    const target = await describeForDump(restore.shop.databaseUrl);
    await writeTo(fileDestination(file), (partial) => dumpTables(restore.programs, target, partial));
    return file;
  } catch (error) {
    restore.caller.terminal.signal.throwIfAborted();
    await judge(restore, [undoHarm(errorMessage(error))]);
    return null;
  }
}
