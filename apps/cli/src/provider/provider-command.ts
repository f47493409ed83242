import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { integer } from '../arguments.ts';
import type { Context } from '../context.ts';

const DEFAULT_PORT = 8084;
const MAX_PORT = 65_535;

export function addProviderCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('provider')
    .description("run the simulated payment provider, which has Stripe's API, until Ctrl-C")
    .option('--host <address>', 'address to listen on', '127.0.0.1')
    .option('--port <port>', 'port to listen on; 0 selects a free one', integer(0, MAX_PORT), DEFAULT_PORT)
    .option('--data <folder>', 'keep the payments in this folder (default: in memory)')
    .action(async (options) => (await import('./run-provider.ts')).runProvider(context, options));
}
