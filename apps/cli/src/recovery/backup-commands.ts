import { type CommandUnknownOpts, InvalidArgumentError } from '@commander-js/extra-typings';
import { HARMS } from '@seatlog/recovery/harms';
import { abortable } from '@seatlog/runtime';
import { commaSeparated } from '../arguments.ts';
import type { Context } from '../context.ts';
import { KEPT_BACKUPS } from '../daily-backups.ts';

const DATABASE = `Without --data, it uses the database in DATABASE_URL, else the running demo.`;

const BACKUP_NOTES = `
It needs pg_dump and pg_restore, at least as new as the server, and writes their custom format. The shop can keep selling.
${DATABASE}
Exit code: 0 the whole backup was read back and delivered; 2 there is no new backup.`;

const RESTORE_NOTES = `
It needs pg_dump, pg_restore and psql. It prints a plan, saves the present tables, and replaces them in one transaction.
The services can keep running. It ends with \`seatlog recover\`, for which DATABASE_URL also needs REDIS_URL and BROKERS.
${DATABASE}

It refuses a plan with one of these harms, unless --accept names it:
${Object.entries(HARMS)
  .map(([name, text]) => `  ${name.padEnd(18)}${text}`)
  .join('\n')}

Exit code: 0 restored, or the check has passed; 1 restored, but orders are lost or the audit found violations; 2 refused, or it could not run.`;

/** Parses the value of `--accept`. */
export function harmNames(text: string, previous: readonly string[] = []): readonly string[] {
  const names = commaSeparated(text, previous);
  if (names.every((name) => Object.hasOwn(HARMS, name))) return names;
  throw new InvalidArgumentError(`Use ${Object.keys(HARMS).join(', ')}.`);
}

export function addBackupCommands(program: CommandUnknownOpts, context: Context): void {
  program
    .command('backup')
    .description("write a backup of the shop's database")
    .argument(
      '[file]',
      'a file, a folder, a named pipe, or - for the standard output (default: seatlog-<date>-<time>.dump)',
    )
    .option(
      '--daily',
      `write daily-<date>-<time>.dump into the folder, and keep the latest ${KEPT_BACKUPS} of these files`,
    )
    .option('--data <folder>', 'use the demo in this folder')
    .addHelpText('after', BACKUP_NOTES)
    .action(async (file, options) => {
      context.failureCode = 2;
      const { runBackup, runDailyBackup } = await import('./run-backup.ts');
      await (options.daily ? runDailyBackup : runBackup)(context, file, options);
    });
  program
    .command('restore')
    .description("replace the shop's database by a backup, and recover")
    .argument(
      '<file>',
      'from `seatlog backup`, or an archive of pg_dump, also in gzip or zstd; - is the standard input',
    )
    .option('--check', 'only try the backup and print the plan, and change nothing')
    .option('--accept <harms>', 'restore despite these harms of the plan, separated by commas', harmNames)
    .option('--save-to <path>', 'folder or new file in which to save the present tables (default: the current folder)')
    .option('--no-wait', 'do not wait for the services to replay the log')
    .option('--yes', 'do not ask for confirmation')
    .option('--worker-group <group>', 'consumer group of the reservation workers', 'db-writer')
    .option('--data <folder>', 'use the demo in this folder')
    .addHelpText('after', RESTORE_NOTES)
    .action(async (file, options) => {
      context.failureCode = 2;
      const { runRestore } = await import('./run-restore.ts');
      if (!(await runRestore(context, file, options))) return;
      const { runRecover } = await import('./run-recover.ts');
      context.exitCode = await abortable(runRecover(context, options), context.terminal.signal);
    });
}
