import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import {
  type Admin,
  type Consumer,
  type ConsumerOptions,
  isTransientCommitError,
  type KafkaClient,
  KafkaClientError,
  type TopicPartition,
  type TopicPartitionOffset,
} from '@seatlog/kafka-client';
import { integer, integers, milliseconds, exactKeyValue, repeated, requiredNames, unescaped } from '../arguments.ts';
import { consumerOptions, isAutoCommitEnabled } from '../client-properties.ts';
import type { Context } from '../context.ts';
import { OperationError } from '../failures.ts';
import { matchTopics, type OffsetLookup, partitionName, selectPartitions } from '../partitions.ts';
import { parseOffset, resolveRange } from './offset-range.ts';
import { readRecords } from './read-records.ts';
import {
  consoleFormat,
  FORMATTER_PROPERTIES,
  type RecordFormat,
  recordDocument,
  templateFormat,
} from './record-formats.ts';

type ConsumeOptions = ReturnType<ReturnType<typeof defineCommand>['opts']>;

function defineCommand(program: CommandUnknownOpts) {
  return program
    .command('consume')
    .alias('console-consumer')
    .description('print records')
    .argument('[topics...]', 'topics to read')
    .option('-t, --topic <topic>', 'same as the argument (repeatable)', repeated)
    .option('--include <pattern>', 'read the topics that now match a regular expression')
    .option('-p, --partition <list>', 'only these partitions', integers)
    .option('-G, --group <group>', 'join this group, start at its offsets, and commit what is printed')
    .option('--from-beginning', 'start at the oldest record, unless the group has an offset')
    .addOption(new Option('-C').implies({ fromBeginning: true }).hideHelp())
    .option(
      '-o, --offset <offset>',
      'beginning, end, stored, an offset, -n for the last n records of each partition, s@<ms>, e@<ms>',
      parseOffset,
    )
    .option('-e, --exit', 'exit at the current end of the partitions; implies --from-beginning')
    .option('-c, --max-messages <n>', 'exit after n records', integer(1))
    .option('--timeout-ms <ms>', 'exit after this time without a record', milliseconds)
    .option('--isolation-level <level>', 'read_uncommitted (default) or read_committed')
    .option(
      '-f, --template <text>',
      '%t topic, %p partition, %o offset, %T timestamp, %k key, %s value, %h headers, %K %S sizes',
      unescaped,
    )
    .option('-K, --key-separator <text>', 'print the key and this text before the value', unescaped)
    .option('-Z, --print-null', 'with -f or -K: print NULL for a missing key or value')
    .option('-J, --json', 'print each record as a line of JSON')
    .option('--formatter-property <name=value>', FORMATTER_PROPERTIES.join(', '), exactKeyValue)
    .addOption(new Option('--property <name=value>').argParser(exactKeyValue).hideHelp())
    .option('-q, --quiet', 'print only records and errors');
}

export function addConsumeCommand(program: CommandUnknownOpts, context: Context): void {
  defineCommand(program).action(async (names, options) => {
    const { offset: range = {}, quiet } = options;
    const format = recordFormat(options);
    const isBounded = options.exit || range.endTime !== undefined;
    const properties = context.properties({
      'group.id': options.group,
      'isolation.level': options.isolationLevel,
      'auto.offset.reset': options.fromBeginning && 'earliest',
    });
    const settings: ConsumerOptions = {
      autoOffsetReset: isBounded || range.start !== undefined ? 'earliest' : 'latest',
      ...consumerOptions(properties),
    };
    const commits = settings.groupId !== undefined && isAutoCommitEnabled(properties);

    const client = await context.connect();
    const partitions = await partitionsToRead(client.admin(), names, options);
    const { signal } = context.terminal;
    const { start, end } = await resolveRange(client, partitions, range, settings, signal);
    const open = settings.groupId === undefined || options.partition !== undefined ? assign : subscribe;
    const consumer = open(client, settings, partitions, start);
    const startsAtEnd = range.start === undefined && settings.autoOffsetReset === 'latest';
    if (!quiet && !commits && startsAtEnd) {
      context.note('Waiting for new records. Add --from-beginning to read the existing ones.');
    }

    let count = 0;
    const limits = {
      signal,
      maxRecords: options.maxMessages,
      idleMs: options.timeoutMs,
      commitsStart: commits && startsAtEnd && !isBounded,
      ends: isBounded ? partitions.map((partition) => ({ ...partition, offset: end(partition) })) : undefined,
    };
    for await (const { records, offsets } of readRecords(consumer, limits)) {
      if (options.json || !context.isText) await context.documents(records.map(recordDocument));
      else await context.write(Buffer.concat(records.map(format)));
      count += records.length;
      if (commits) await commit(consumer, offsets, context, options.timeoutMs === undefined);
    }
    if (!quiet) context.note(`Processed a total of ${count} messages`);
  });
}

function recordFormat(options: ConsumeOptions): RecordFormat {
  const { template, keySeparator, formatterProperty = [], property = [] } = options;
  const nullText = options.printNull ? 'NULL' : '';
  if (template !== undefined) return templateFormat(template, nullText);
  if (keySeparator !== undefined) return templateFormat(`%k${keySeparator.replaceAll('%', '%%')}%s\n`, nullText);
  return consoleFormat([...property, ...formatterProperty]);
}

async function partitionsToRead(
  admin: Admin,
  names: readonly string[],
  { topic, include, partition }: ConsumeOptions,
): Promise<TopicPartition[]> {
  let matches: readonly string[] = [];
  if (include !== undefined) {
    const existing = (await admin.listTopics()).filter(({ internal }) => !internal).map(({ name }) => name);
    matches = matchTopics(include, existing);
    if (matches.length === 0) throw new OperationError(`no topic matches ${include}`, 'check `seatlog topics list`');
  }
  const suffix = partition === undefined ? '' : `:${partition.join(',')}`;
  const selectors = requiredNames('topic', names, topic, matches).map((name) => name + suffix);
  return selectPartitions(admin, selectors);
}

function assign(
  client: KafkaClient,
  settings: ConsumerOptions,
  partitions: readonly TopicPartition[],
  start: OffsetLookup,
): Consumer {
  const consumer = client.consumer(settings);
  consumer.assign(
    partitions.map((partition) => {
      const offset = start(partition);
      return offset === null ? partition : { ...partition, offset };
    }),
  );
  return consumer;
}

function subscribe(
  client: KafkaClient,
  settings: ConsumerOptions,
  partitions: readonly TopicPartition[],
  start: OffsetLookup,
): Consumer {
  // A partition that returns after a rebalance continues at its committed offset.
  const unread = new Set(partitions.map(partitionName));
  const consumer: Consumer = client.consumer({
    ...settings,
    topics: [...new Set(partitions.map(({ topic }) => topic))],
    onAssigned: (assigned) => {
      for (const partition of assigned) {
        const offset = start(partition);
        if (unread.delete(partitionName(partition)) && offset !== null) consumer.seek({ ...partition, offset });
      }
    },
  });
  return consumer;
}

/** With `waitsOutOutages`, the commit is repeated until a coordinator responds, because no later one may follow. */
async function commit(
  consumer: Consumer,
  offsets: readonly TopicPartitionOffset[],
  context: Context,
  waitsOutOutages: boolean,
): Promise<void> {
  for (;;) {
    try {
      return await consumer.commit(offsets);
    } catch (error) {
      if (!(error instanceof KafkaClientError) || !isTransientCommitError(error)) throw error;
      const isOutage = error.retriable && error.code !== 'UNKNOWN_TOPIC_OR_PARTITION';
      if (!isOutage || !waitsOutOutages || context.terminal.signal.aborted)
        return context.note(`warning: the group may read the last records again: ${error.message}`);
      context.note(`warning: cannot commit, retrying: ${error.message}`);
    }
  }
}
