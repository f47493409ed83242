import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const NOTES = `
Without --data, audits the servers in DATABASE_URL, REDIS_URL and BROKERS if all three are set, else the running demo.
Exit code: 0 no violations, 1 violations found, 2 the audit could not run.`;

export function addAuditCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('audit')
    .description('check that PostgreSQL, Redis and the log agree about a sale')
    .option('--journal <file>', 'also check the responses that buyers received')
    .option('--event <id>', 'audit only this event')
    .option('--data <folder>', 'audit the demo in this folder')
    .option('--json', 'print the result as one line of JSON')
    .addHelpText('after', NOTES)
    .action(async (options) => {
      context.failureCode = 2;
      const { runAudit } = await import('./run-audit.ts');
      context.exitCode = await abortable(runAudit(context, options), context.terminal.signal);
    });
}
