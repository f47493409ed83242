import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const NOTES = `
The services repair each store by themselves. This command shows what the stores lack, waits for the services, corrects the sold seats in Redis, and ends with an audit.
Without --data, it uses the servers in DATABASE_URL, REDIS_URL and BROKERS if all three are set, else the running demo.
Exit code: 0 recovered, or recoverable in a dry run; 1 orders are lost, or the audit found violations; 2 it could not run.`;

export function addRecoverCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('recover')
    .description('recover after PostgreSQL was restored from a backup, or the brokers or Redis lost their data')
    .option('--dry-run', 'only show what the stores lack')
    .option('--accept-loss', 'give up the orders that are no longer in the log, and put their seats on sale again')
    .option('--worker-group <group>', 'consumer group of the reservation workers', 'db-writer')
    .option('--data <folder>', 'use the demo in this folder')
    .addHelpText('after', NOTES)
    .action(async (options) => {
      context.failureCode = 2;
      const { runRecover } = await import('./run-recover.ts');
      context.exitCode = await abortable(runRecover(context, options), context.terminal.signal);
    });
}
