import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const NOTES = `
Uses the demo in --data, else DATABASE_URL, else the running demo.

Examples:
  seatlog events init winter-jazz --plan blue-room.json
  seatlog events apply winter-jazz.yaml --dry-run`;

export function addEventsCommand(program: CommandUnknownOpts, context: Context): void {
  const run = async (action: (module: typeof import('./run-events.ts')) => Promise<void>): Promise<void> =>
    abortable(action(await import('./run-events.ts')), context.terminal.signal);
  const events = program.command('events').description('put your own events on sale').addHelpText('after', NOTES);
  const withDatabase = (name: string, description: string) =>
    events.command(name).description(description).option('--data <folder>', 'use the demo in this folder');

  events
    .command('init')
    .description('write an event file to edit, and its JSON Schema')
    .argument('[id]', 'id of the event, and name of its file', 'my-event')
    .option('--plan <file>', 'a pretix seating plan or a CSV file (default: an example hall)')
    .option('--time-zone <zone>', "the venue's time zone (default: a blank to fill in)")
    .action((id, options) => run(({ initEvent }) => initEvent(context, id, options)));
  withDatabase('apply', 'create or change events; if one has a problem, none is changed')
    .argument('<files...>', 'event files, or folders of them')
    .option('--dry-run', 'only print what would change, and how many buyers would get a mail')
    .option('--yes', 'do not ask before an existing event is changed; only a terminal is asked')
    .option('--json', 'print the result as one line of JSON')
    .action((files, options) => run(({ applyFiles }) => applyFiles(context, files, options)));
  withDatabase('list', 'list the events that are not over')
    .option('--all', 'also list those that are over')
    .option('--json', 'print the result as one line of JSON')
    .action((options) => run(({ listEvents }) => listEvents(context, options)));
  withDatabase('show', 'show the settings of an event and what each section has sold')
    .argument('<id>')
    .option('--json', 'print the result as one line of JSON')
    .action((id, options) => run(({ showEvent }) => showEvent(context, id, options)));
  withDatabase('cancel', 'stop the sale of an event and refund all its orders; repeat it to see the progress')
    .argument('<id>')
    .option('--dry-run', 'only print how many orders and how much money it concerns')
    .option('--yes', 'do not ask for confirmation')
    .option('--no-wait', 'do not wait for the refunds')
    .option('--json', 'print the result as one line of JSON')
    .action(async (id, options) => {
      const { cancelEvent } = await import('./cancel-event.ts');
      await abortable(cancelEvent(context, id, options), context.terminal.signal);
    });
  withDatabase('export', 'write an event as an event file with a seat list')
    .argument('<id>')
    .argument('[folder]', 'existing files are not replaced', '.')
    .action((id, folder, options) => run(({ exportFiles }) => exportFiles(context, id, folder, options)));
}
