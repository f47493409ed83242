import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../../context.ts';

const DATABASE = `Without --data, it uses the database in DATABASE_URL, else the running demo.`;

const BACKUP_NOTES = `
It needs pg_dump, at least as new as the server, and writes its custom format. The shop can keep selling.
${DATABASE}
Exit code: 0 the file is complete; 2 no file was written.`;

const RESTORE_NOTES = `
It needs pg_restore and psql. It replaces the tables of the shop and migrates them in one transaction, so a failure changes nothing.
The services can keep running. It ends with \`seatlog recover\`, for which DATABASE_URL also needs REDIS_URL and BROKERS.
${DATABASE}
Exit code: 0 restored, or the check has passed; 1 restored, but orders are lost or the audit found violations; 2 it could not run.`;

export function addBackupCommands(program: CommandUnknownOpts, context: Context): void {
  program
    .command('backup')
    .description("write a backup of the shop's database")
    .argument('[file]', 'default: seatlog-<date>-<time>.dump')
    .option('--data <folder>', 'use the demo in this folder')
    .addHelpText('after', BACKUP_NOTES)
    .action(async (file, options) => {
      context.failureCode = 2;
      const { runBackup } = await import('./run-backup.ts');
      await runBackup(context, file, options);
    });
  program
    .command('restore')
    .description("replace the shop's database by a backup, and recover")
    .argument('<file>', 'from `seatlog backup`, or from pg_dump --format=custom')
    .option('--check', 'only prove that the backup can be restored, and change nothing')
    .option('--yes', 'do not ask for confirmation')
    .option('--worker-group <group>', 'consumer group of the reservation workers', 'db-writer')
    .option('--data <folder>', 'use the demo in this folder')
    .addHelpText('after', RESTORE_NOTES)
    .action(async (file, options) => {
      context.failureCode = 2;
      const { runRestore } = await import('./run-restore.ts');
      if (!(await runRestore(context, file, options))) return;
      const { runRecover } = await import('../run-recover.ts');
      context.exitCode = await abortable(runRecover(context, options), context.terminal.signal);
    });
}
