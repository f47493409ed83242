import { namedFaultTraits } from '@seatlog/load-tests/levels/faults';
import { type LevelName, saleFaultNames, type SettingDefinition, settingDefinitions } from '@seatlog/load-tests';
import { CommandError } from '@seatlog/local-stack';

const SWITCHES = ['dry-run', 'yes', 'json', 'all'] as const;
/** Their values are not lists. */
const SINGLE_VALUES = ['name', 'level', 'question', 'asks', 'plan', 'repeats', 'for', 'seed'];

export interface RunArguments {
  /** Name of an experiment, or path of a file. */
  readonly source: string | undefined;
  readonly name: string | undefined;
  readonly switches: ReadonlySet<(typeof SWITCHES)[number]>;
  /** In the format of a matrix file. `parseMatrix` validates them. */
  readonly overrides: Readonly<Record<string, unknown>>;
}

/** `parseArgs` is of no use here, because unknown names must reach `parseMatrix`, which suggests a known one. */
export function parseRunArguments(args: readonly string[]): RunArguments {
  const switches = new Set(SWITCHES.filter((name) => args.includes(`--${name}`)));
  const rest = args.filter((arg) => !SWITCHES.some((name) => arg === `--${name}`));
  const sources: string[] = [];
  const entries: [string, string | string[]][] = [];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (!arg.startsWith('--')) {
      sources.push(arg);
      continue;
    }
    const [flag, value = rest.shift()] = splitAtEquals(arg.slice(2));
    if (value === undefined || value.startsWith('--'))
      throw new CommandError(`--${flag} needs a value. Run seatlog lab run --help for all options.`);
    entries.push(entryOf(flag, value));
  }
  if (sources.length > 1)
    throw new CommandError(`Unexpected argument ${sources[1]}. Separate values by commas without spaces.`);
  const { name, ...overrides } = Object.fromEntries(entries);
  return { source: sources[0], name: name?.toString(), switches, overrides };
}

function entryOf(flag: string, value: string): [string, string | string[]] {
  if (flag !== 'topic' && flag !== 'broker') return [flag, SINGLE_VALUES.includes(flag) ? value : value.split(',')];
  const [config, values] = splitAtEquals(value);
  if (values === undefined)
    throw new CommandError(`--${flag} needs a config and its values, as in --${flag} name=1,2.`);
  return [`${flag}.${config}`, values.split(',')];
}

function splitAtEquals(text: string): readonly [string, string?] {
  const index = text.indexOf('=');
  return index < 0 ? [text] : [text.slice(0, index), text.slice(index + 1)];
}

const row = (name: string, description: string): string => `  ${name.padEnd(24)} ${description}`;

/** Lists the settings whose first level is `level`. */
function settingRows(level: LevelName): string {
  return Object.entries<SettingDefinition>(settingDefinitions)
    .filter(([, { levels }]) => levels[0] === level)
    .map(([name, { default: initial, choices, description }]) =>
      row(`--${name} ${initial}`, choices === undefined ? description : `${description}: ${choices.join(', ')}`),
    )
    .join('\n');
}

const faultRows = Object.entries(namedFaultTraits).map(([name, { argument, description }]) =>
  row(argument === undefined ? name : `${name}:${argument.default}`, description),
);

export const RUN_HELP = `seatlog lab run [experiment or file] [settings]

Every setting accepts a list, as in --acks 0,1,all, and all combinations are measured. Settings on the command line
override those in the file. The values below are the defaults.

${settingRows('broker')}
  --topic name=a,b         any topic config
  --broker name=a,b        any broker config

With --level ticketing:
${settingRows('ticketing')}

Faults of brokers, as in --fault none,kill-leader@5s,slow-followers:20ms+kill-leader:
${faultRows.join('\n')}

Faults with --level ticketing; kill-worker:5 repeats one, and kill:name kills any process:
  ${saleFaultNames.join(', ')}

Options:
  --repeats 5              rounds; each round measures every combination once
  --for 15m                instead of --repeats: as many rounds as fit
  --plan full              full, pairs (every pair of values) or star (one setting at a time)
  --seed n                 repeats the order and the load of an earlier run
  --name name              name of the run
  --dry-run                only show the plan and its duration
  --yes                    start a run of more than 60 combinations or an hour
  --json                   write events to stdout, and everything else to stderr
  --all                    run every predefined experiment

Exit code: 0 as expected, 1 a verdict contradicts the theory, 2 no result, 3 the machine was too noisy, 99 a threshold
was missed, 130 interrupted.
`;
