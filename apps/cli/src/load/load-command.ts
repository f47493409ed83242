import { type Command, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { bareValue, inputAt, parseBaseUrl } from '@seatlog/runtime';
import { decimal, integer, optionValue, repeated, seconds, typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';

const NOTES = `
Examples:
  seatlog load --fans 600 --seconds 10 --seats 1000 --mix leaving=0
  seatlog load --fans 4000 --seconds 10 --seats 6000 --dates 30
  seatlog load --fans 12000 --seconds 10 --seats 20000 --pace find
  seatlog load --crowd --rate 500 --seconds 20
  seatlog load --target http://127.0.0.1:8080 --event midsummer-open-air --stages 5s:0-20,20s:20,5s:0 --threshold 'confirmP99Ms<2s'
  seatlog load --rate 200 --duration 20s --repeats 5 --name after && seatlog load compare before after

Exit code: 0 passed, 1 a check failed or no order was accepted, 2 no result or a fault without an effect,
99 a threshold was missed, 130 interrupted.
OPERATOR_SECRET lifts the target's limits per address, and allows --pace. DATABASE_URL, REDIS_URL and BROKERS name its
stores for the full audit; without a target, these servers are used instead of new ones.
Without a target, a list such as --partitions 1,2,4 or --acks 1,all compares its values.`;

const COMPARE_NOTES = `
Exit code: 0 not worse, 1 a new loss or failed check, 2 undecided or not comparable, 99 a figure is worse.
A decision needs --repeats 3 or more in both tests.`;

const MAX_FANS = 300_000;
const OWN_SHOP = 'Without --target:';

export type LoadOptions = ReturnType<ReturnType<typeof defineLoad>['opts']>;
export type OutputOptions = Pick<LoadOptions, 'check' | 'junit' | 'results' | 'threshold' | 'json'>;

export function addLoadCommand(program: CommandUnknownOpts, context: Context): void {
  const command = defineLoad(program).action(async (options) => {
    context.failureCode = 2;
    const { runLoad } = await import('./run-load.ts');
    const target = options.target ?? defaultTarget(context);
    context.exitCode = await runLoad(context, { ...options, ...(target && { target }) }, typedArguments(command));
  });
  const merge = command.enablePositionalOptions().command('merge');
  addOutputOptions(merge.description('make one report and one audit of the shards of a load test'))
    .argument('<folders...>', 'the folder of each shard')
    .action(async (folders, options) => {
      context.failureCode = 2;
      const { mergeLoad } = await import('./run-load.ts');
      context.exitCode = await mergeLoad(context, folders, options, typedArguments(merge));
    });
  command
    .command('compare')
    .description('compare two load tests, by default the latest two runs')
    .argument('[before]', 'a --name, the folder of a test, last or last~1')
    .argument('[after]')
    .option('--tolerance <percent>', 'by how much a figure may be worse (default: 20)', percent)
    .option('--results <folder>', 'folder of the runs (default: .data/lab)')
    .option('--json', 'write the result to stdout, and everything else to stderr')
    .addHelpText('after', COMPARE_NOTES)
    .action(async (before, after, options) => {
      context.failureCode = 2;
      if (before !== undefined && after === undefined)
        throw new UsageError('one load test cannot be compared', 'name two, or none for the latest two');
      const { runComparison } = await import('./compare-loads.ts');
      context.exitCode = runComparison(context, before ?? 'last~1', after ?? 'last', options);
    });
}

/** The lab validates the values of its settings. */
export function defineLoad(program: CommandUnknownOpts) {
  const command = program
    .command('load')
    .description('load-test a running shop or a temporary one, and check the sale')
    .option(
      '--target <url>',
      'address of a running shop (default: $SEATLOG_TARGET, or start a temporary one)',
      optionValue(parseBaseUrl),
    )
    .option(
      '--event <id|file>',
      'a test event of the target, or for fans several, as in may-1,may-2; without --target, an event file',
    )
    .option(
      '--fans <n>',
      'rehearse a whole sale: this many fans arrive within --seconds (10), and do what a browser does',
      integer(1, MAX_FANS),
    )
    .option(
      '--pace <n|find>',
      'orders per second for which the shop admits buyers, on all dates together (default: 0, which leaves it to the shop); with --fans, find raises it in steps, and reports the highest that held',
    )
    .option('--rate <n>', 'buyers per second, such as 500 or 0.5; they do not wait for earlier responses')
    .option('--seconds <n>', 'duration of the measurement (default: 10)')
    .option('--duration <time>', 'the same, as in 90s or 5m')
    .option('--stages <list>', 'instead of both: durations and rates, as in 10s:0-500,1m:500,10s:0')
    .option('--arrivals <file>', 'instead of both: a CSV file with the time of each arrival, or with counts per second')
    .option('--speed <factor>', 'play --arrivals faster or slower (default: 1)', decimal(0.01, 999))
    .option('--find-limit', 'raise the rate until a threshold breaks, from --rate (100) in steps of --seconds')
    .option(
      '--profile <name>',
      'fans, page, constant, peak, opening-rush, hot-seat, zipf, polling-storm, abandoned-holds, cancel-and-rebuy, soak, queue or queue-polls (default: page for a target, and constant for a temporary shop or with --crowd)',
    )
    .option(
      '--think <time>',
      'mean time from the basket to the payment in the profile page (default: 2s), or from the seat map for fans (12s)',
    )
    .option(
      '--seats <n>',
      'seats on sale, on all dates together (default: as in the profile, or enough for all buyers and at least 20000)',
    )
    .option(
      '--mix <shares>',
      'buyers who request two seats or one of 20 popular seats, whose card is declined, who let the shop choose, who leave, and fans who come before the sale opens or through the front page (default: pairs=0.5,popular=0,declined=0,best=0.5,leaving=0.1; for fans, pairs=0.9,best=0.8,leaving=0.05,early=0.1, and front=0.2 with several dates)',
    )
    .option('--crowd', 'a spike: each buyer orders one seat on a connection of their own, with no orders before it')
    .option('--patience <time>', 'how long a buyer of --crowd (default: 10s) or a fan (20s) waits for a response')
    .option('--connections <n>', 'connections that the buyers share without --crowd (default: 512)')
    .option('--no-keep-alive', 'open each of these connections again for every request')
    .option('--seed <n>', 'random seed; the same seed repeats the same requests')
    .option('--name <name>', 'name of the test, for seatlog load compare (default: load)')
    .option('--repeats <n>', 'run the test this many times; each one must pass (default: 1)')
    .option(
      '--for <time>',
      'the time limit of a list that is measured in bursts (default: 75s and --seconds for each value, and 65s more to confirm a winner)',
      seconds(86_400),
    )
    .option('--shard <i/n>', 'send only this part of the arrivals; see seatlog load merge')
    .option('--start-at <time>', 'start at this time in ISO 8601, or in seconds since 1970')
    .option(
      '--settle <time>',
      'how long the test of a target waits at its end while no order is accepted or decided (default: 30s; 90s for fans)',
      seconds(3600),
    );
  return addOutputOptions(command)
    .optionsGroup(OWN_SHOP)
    .option(
      '--dates <n>',
      'with fans: events that go on sale together, of which the first is the most popular (default: 1)',
    )
    .option('--partitions <n>', 'partitions of reservation-events (default: 6)')
    .option('--acks <acks>', 'acks of the producer in the booking API: all (default), 1 or 0')
    .option('--min-isr <n>', 'min.insync.replicas of reservation-events: 1, 2 (default) or 3; implies --brokers 3')
    .option(
      '--brokers <n>',
      'number of brokers: 1, or 3 that replicate all topics (default: 1, and 3 for a list of --acks)',
    )
    .option(
      '--apis <n>',
      'number of booking API processes, which share one address; more than one needs Linux (default: 1)',
    )
    .option('--workers <n>', 'number of reservation worker processes (default: 1)')
    .option('--key <key>', 'key of the records: seat (default), section, event or user')
    .option(
      '--mode <mode>',
      'async stores an order through the log (default), and sync during the request; sync,async compares them, by default with --rate 20 --seconds 12 --fault stall-postgres',
    )
    .option('--work-per-seat <time>', 'simulated time that it takes to store each seat, such as 50ms (default: none)')
    .option(
      '--replica-distance <time>',
      'simulated delay between the brokers: one-rack, two-zones, two-regions or a time; implies --brokers 3',
    )
    .option(
      '--provider-latency <ms>',
      'median latency of the payment provider (default: an instant one inside the apps)',
    )
    .option('--provider-p99 <ms>', 'p99 of that latency (default: it is constant)')
    .option('--provider-limit <n>', 'requests per second that the provider allows')
    .option('--provider-faults <shares>', 'as in lost=0.05,challenged=0.1; see seatlog lab run --help-all')
    .option('--web', 'also run the seat projector and the console')
    .option(
      '--warm-up <n>',
      'minimum seconds at half the rate before the measurement (default: 5; 1 up to --rate 50; 0 with --crowd)',
    )
    .option('--no-fsync', 'let the brokers acknowledge records before they are on disk')
    .option(
      '--fault <name>',
      'any fault of seatlog lab run, such as kill-leader@5s or kill:booking-api@4s (repeatable)',
      repeated,
    )
    .option('--data <folder>', 'keep the data and the logs of the processes in this folder')
    .option('--no-build', 'in a checkout: use the existing build of the apps')
    .addHelpText('after', NOTES);
}

function addOutputOptions<Options extends Record<string, unknown>>(command: Command<[], Options>) {
  return command
    .option('--threshold <rule>', "a limit such as 'p99Ms<250' or 'failedShare<1%' (repeatable)", repeated)
    .addOption(
      new Option(
        '--check <scope>',
        'of a target (default: full for the demo, or if the variables name the stores)',
      ).choices(['outside', 'full'] as const),
    )
    .option('--junit <file>', 'write the checks and the thresholds as JUnit XML')
    .option('--json', 'write an event per second and the result to stdout, and everything else to stderr')
    .option('--results <folder>', 'folder for the run and its report (default: .data/lab)');
}

function defaultTarget({ terminal }: Context): string | undefined {
  const text = bareValue(terminal.env['SEATLOG_TARGET'] ?? '');
  return text === '' ? undefined : inputAt('SEATLOG_TARGET', () => parseBaseUrl(text));
}

function percent(text: string): number {
  return decimal(0, 999)(text.replace(/\s*%\s*$/, ''));
}
