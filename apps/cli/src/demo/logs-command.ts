import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { integer } from '../arguments.ts';
import type { Context } from '../context.ts';

export function addLogsCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('logs')
    .description('print the logs of the demo in readable form')
    .argument('[service]', 'a process such as booking-api, or a part of the names, such as broker (default: all)')
    .option('-f, --follow', 'keep printing new lines until Ctrl-C')
    .option('-n, --lines <n>', 'latest lines of each process to begin with', integer(0, 10_000), 20)
    .option('--data <folder>', 'the folder of the demo (default: that of the latest one)')
    .action(async (service, options) => {
      const { runLogs } = await import('./run-logs.ts');
      await runLogs(context, service ?? '', options);
    });
}
