/** The default help of the commands that have too much for one screen. `--help-all` prints Commander's complete one. */
import type { CommandUnknownOpts, HelpContext } from '@commander-js/extra-typings';

export const SHORT_HELP: Readonly<Record<string, string>> = {
  '': `Usage: seatlog [options] [command]

Run a ticket shop:
  demo        run the shop on this machine until Ctrl-C
  events      put your own events on sale
  audit       check that PostgreSQL, Redis and the log agree about a sale
  backup      back up the database; seatlog restore puts a backup back
  recover     recover after a store has lost its data

Find out how fast it is:
  load        load-test a sale, and compare partitions, workers or acks
  lab         run experiments on the broker and on faults

Use Seatlog's broker, or any other Kafka cluster:
  up          run a cluster on this machine until Ctrl-C
  topics      list, create, describe, alter or delete topics
  produce     write each line of the input as a record
  consume     print records
  groups      show consumer groups and their lag, or reset their offsets
  doctor      check connections, replicas, disks, and a public shop

Examples:
  seatlog demo
  seatlog load --rate 200 --seconds 10
  echo hello | seatlog produce orders -b localhost:9092

Each command has its own --help. --help-all lists all commands and options.`,

  load: `Usage: seatlog load [options] [study]
Send buyers to a shop, check the sale, and judge it by your limits.
A study is a YAML file with these options. seatlog load list shows examples.

  --rate <n> --seconds <n>   buyers per second, and for how long
  --stages <list>            or a rate that changes, as in 2s:0-50,10s:50-5
  --fans <n> --seats <n>     or rehearse a whole sale, with all its pages
  --threshold <rule>         a limit, such as 'confirmP99Ms<2s'
  --target <url> --event <id>  test a running shop, and one of its test events

Otherwise a temporary shop, in which a list such as 1,2,4 compares its values:
  --partitions <n>           partitions of the orders (default: 6)
  --workers <n>              processes that confirm orders (default: 1)
  --key <key>                what selects the partition: seat, section or event
  --acks <acks>              brokers that must have an order: all, 1 or 0
  --work-per-seat <time>     simulate a slow database, such as 40ms
  --fault <name>             a failure during the sale, such as kill-worker@5s

Examples:
  seatlog load on-sale
  seatlog load --rate 20 --work-per-seat 100ms --workers 4 --partitions 1,2,6

--help-all lists all options, the faults and the exit codes.`,

  'lab run': `Usage: seatlog lab run [options] [experiment]
Measure an experiment of seatlog lab list, a matrix file, or your own settings.

The run:
  --level <value>      what is measured, such as broker (default) or storage
  --repeats <value>    how often each combination is measured (default: 5)
  --seconds <list>     duration of a measurement (default: 10)
  --dry-run            only show the plan and its duration

Settings, of which all combinations are measured:
  --partitions <list>  partitions of the topic (default: 6)
  --acks <list>        replicas that acknowledge a record: all, 1 or 0
  --rate <list>        records per second (default: auto)
  --fault <list>       what fails, such as none,kill-leader

Examples:
  seatlog lab run batching
  seatlog lab run --acks 1,all --fault hold-followers+kill-leader --repeats 1

--help-all lists all settings and faults, and the exit codes.`,
};

/** Returns the arguments for Commander. */
export function useShortHelp(program: CommandUnknownOpts, args: readonly string[]): readonly string[] {
  const index = args.indexOf('--help-all');
  if (index >= 0 && !args.slice(0, index).includes('--')) return args.with(index, '--help');
  for (const [path, text] of Object.entries(SHORT_HELP)) {
    const command = (path.match(/\S+/g) ?? []).reduce<CommandUnknownOpts | undefined>(
      (parent, name) => parent?.commands.find((one) => one.name() === name),
      program,
    );
    if (command === undefined) continue;
    const { writeOut, writeErr } = command.configureOutput();
    command.outputHelp = (context?: unknown) =>
      ((context as HelpContext | undefined)?.error ? writeErr : writeOut)?.(`${text}\n`);
  }
  return args;
}
