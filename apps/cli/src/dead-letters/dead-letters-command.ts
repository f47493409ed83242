import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const NOTES = '\nReplay and discard put the seats back on sale. Uses DATABASE_URL, else the running demo.';

export function addDeadLettersCommand(program: CommandUnknownOpts, context: Context): void {
  const run = async (action: 'list' | 'replay' | 'discard', keys: readonly string[], topic?: string): Promise<void> => {
    context.failureCode = 2;
    const { runDeadLetters } = await import('./run-dead-letters.ts');
    await abortable(runDeadLetters(context, action, keys, topic), context.terminal.signal);
  };
  const command = program
    .command('dead-letters')
    .description('list, replay or discard records that could not be processed')
    .addHelpText('after', NOTES);
  command
    .command('list')
    .description('show the records of all topics that are parked; in reservation-events, their seats are not sold')
    .action(() => run('list', []));
  for (const [action, description] of [
    ['replay', 'process all records of a key now, after their cause has been corrected'],
    ['discard', 'give up the records of a key, reject their orders and cancel their payments'],
  ] as const) {
    command
      .command(action)
      .description(description)
      .argument('<keys...>', 'usually seat ids; - selects records without a key')
      .option('--topic <topic>', 'only the records of this topic')
      .action((keys, { topic }) => run(action, keys, topic));
  }
  command
    .command('discard-foreign')
    .description('give up all records that do not belong in their topic; orders stay parked')
    .option('--topic <topic>', 'only the records of this topic')
    .option('--dry-run', 'only show the plan')
    .option('--yes', 'do not ask for confirmation')
    .action(async (options) => {
      context.failureCode = 2;
      const { discardForeign } = await import('./run-dead-letters.ts');
      await abortable(discardForeign(context, options), context.terminal.signal);
    });
}
