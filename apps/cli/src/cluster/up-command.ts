import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import type { NewTopic } from '@seatlog/kafka-client';
import { integer, keyValue } from '../arguments.ts';
import type { Context } from '../context.ts';

const MAX_BROKERS = 9;
const DEFAULT_PORT = 9092;
const MAX_PORT = 65_535;

export function addUpCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('up')
    .description('run a cluster on this machine until Ctrl-C')
    .option(
      '-n, --brokers <n>',
      'number of brokers; the first one or three are also controllers',
      integer(1, MAX_BROKERS),
      1,
    )
    .option(
      '--port <port>',
      'port of the first broker; 0 selects free ports',
      integer(0, MAX_PORT - MAX_BROKERS),
      DEFAULT_PORT,
    )
    .option('--data <folder>', 'folder for data and logs (default: .data/cluster-<n>)')
    .addOption(new Option('--fresh', 'first delete the data in the default folder').conflicts('data'))
    .option('-c, --config <name=value>', 'broker config (repeatable)', keyValue)
    .option('--seed-topic <name[:partitions]>', 'topic to create (repeatable)', seedTopic)
    .option('--console', "also serve the console's pages of brokers, topics and groups")
    .action(async (options) => (await import('./run-cluster.ts')).runCluster(context, options));
}

function seedTopic(text: string, previous: readonly NewTopic[] = []): readonly NewTopic[] {
  const [name = '', partitions] = text.split(':');
  return [...previous, partitions === undefined ? { name } : { name, partitions: integer(1)(partitions) }];
}
