import { Command, type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import manifest from '../package.json' with { type: 'json' };
import { addAclsCommand } from './admin/acls-command.ts';
import { addConfigsCommand } from './admin/configs-command.ts';
import { addFeaturesCommand } from './admin/features-command.ts';
import { addGroupsCommand } from './admin/groups-command.ts';
import { addLogDirsCommand } from './admin/log-dirs-command.ts';
import { addTopicsCommand } from './admin/topics-command.ts';
import { keyValue, milliseconds } from './arguments.ts';
import { addDoctorCommand } from './doctor/doctor-command.ts';
import { addUpCommand } from './cluster/up-command.ts';
import { addCompletionCommand } from './completion-command.ts';
import { Context, type Terminal } from './context.ts';
import { addDumpLogCommand } from './dump-log/dump-log-command.ts';
import { reportFailure } from './failures.ts';
import { addPerfCommand } from './perf/perf-command.ts';
import { addProviderCommand } from './provider/provider-command.ts';
import { addConsumeCommand } from './records/consume-command.ts';
import { addProduceCommand } from './records/produce-command.ts';
import { addAuditCommand } from './audit/audit-command.ts';
import { addBackupCommands } from './recovery/backup-commands.ts';
import { addBuyersCommand } from './buyers/buyers-command.ts';
import { addDeadLettersCommand } from './dead-letters/dead-letters-command.ts';
import { addDemoCommand } from './demo/demo-command.ts';
import { addEventsCommand } from './events/events-command.ts';
import { addLoadCommand } from './load/load-command.ts';
import { addLogsCommand } from './demo/logs-command.ts';
import { addRecoverCommand } from './recovery/recover-command.ts';
import { useShortHelp } from './short-help.ts';

const EXAMPLES = `
Examples:
  seatlog demo
  seatlog events init winter-jazz
  seatlog load --rate 200 --seconds 10
  seatlog up --brokers 3
  seatlog topics create orders --partitions 6
  echo hello | seatlog produce orders --acks 1
  seatlog consume orders --from-beginning --group mailer
  seatlog groups describe mailer

The flags of Kafka's tools and kcat work too: seatlog topics --create --topic orders, seatlog -C -t orders -e`;

/** Commands of kcat's modes. Each must be an argument of its own, and `-G` is followed by the group. */
const KCAT_MODES: Readonly<Record<string, readonly string[]>> = {
  '-P': ['produce'],
  '-G': ['consume'],
  '-C': ['consume'],
  '-L': ['topics', 'describe'],
};

/** Older names of options in Kafka's tools, which most tutorials use. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['--producer.config', '--command-config'],
  ['--consumer.config', '--command-config'],
  ['--producer-property', '--command-property'],
  ['--consumer-property', '--command-property'],
  ['--producer-props', '--command-property'],
  ['--request-required-acks', '--acks'],
  ['--messages', '--num-records'],
]);

/** These commands start or find their own servers, so the global options do not apply to them. */
const STANDALONE: ReadonlySet<string | undefined> = new Set([
  'demo',
  'events',
  'load',
  'audit',
  'backup',
  'restore',
  'recover',
  'lab',
  'dead-letters',
  'buyers',
  'provider',
]);

/** Runs the `seatlog` command and returns its exit code. */
export async function seatlog(typed: readonly string[], terminal: Terminal): Promise<number> {
  const current = withConfigsAsValues(typed);
  const program = createProgram(terminal);
  await using context = new Context(terminal, () => program.opts());
  await addCommands(
    program,
    context,
    ['lab', 'completion', '--help-all'].some((arg) => current.includes(arg)),
  );
  const args = useShortHelp(program, current);
  try {
    if (STANDALONE.has(args[0])) {
      await program.enablePositionalOptions().parseAsync(args, { from: 'user' });
    } else {
      const { operands, unknown } = program.parseOptions(withCurrentOptionNames(args));
      if (STANDALONE.has(operands[0])) program.error(`error: ${operands[0]} must be the first argument`);
      await program.parseAsync(withCommandFirst([...operands, ...unknown], program), { from: 'user' });
    }
    return context.exitCode;
  } catch (error) {
    return reportFailure(error, context);
  }
}

export function createProgram({ stdout, stderr }: Terminal) {
  return new Command('seatlog')
    .description('Command line for Seatlog and any other Kafka cluster')
    .option('-b, --bootstrap-server <host:port>', 'brokers to connect to (default: $BROKERS, or localhost:9092)')
    .option('-F, --command-config <file>', "file with Kafka's client properties")
    .option('-X, --command-property <name=value>', 'client property, such as linger.ms=5 (repeatable)', keyValue)
    .option('--timeout <ms>', 'time limit of a request (default: 30000)', milliseconds)
    .addOption(new Option('--format <format>', 'output format').choices(['text', 'json', 'yaml']).default('text'))
    .version(manifest.version)
    .helpCommand(true)
    .addHelpText('after', EXAMPLES)
    .configureHelp({ showGlobalOptions: true, subcommandTerm: (command) => command.name() })
    .configureOutput({ writeOut: (text) => stdout.write(text), writeErr: (text) => stderr.write(text) })
    .showHelpAfterError('hint: add --help to see the options')
    .exitOverride();
}

/** The commands of the lab are optional, because their options and help need large modules. */
export async function addCommands(program: CommandUnknownOpts, context: Context, withLab: boolean): Promise<void> {
  addDemoCommand(program, context);
  addEventsCommand(program, context);
  addLoadCommand(program, context, withLab ? (await import('./load/fault-help.ts')).SALE_FAULT_HELP : '');
  addAuditCommand(program, context);
  addBackupCommands(program, context);
  addRecoverCommand(program, context);
  addLogsCommand(program, context);
  addDeadLettersCommand(program, context);
  addBuyersCommand(program, context);
  addProviderCommand(program, context);
  addUpCommand(program, context);
  addTopicsCommand(program, context);
  addProduceCommand(program, context);
  addConsumeCommand(program, context);
  addGroupsCommand(program, context);
  addConfigsCommand(program, context);
  addAclsCommand(program, context);
  addFeaturesCommand(program, context);
  addLogDirsCommand(program, context);
  addDumpLogCommand(program, context);
  addPerfCommand(program, context);
  addDoctorCommand(program, context);
  addCompletionCommand(program, context);
  const lab = program.command('lab').description('compare settings and faults on a temporary cluster');
  if (withLab) (await import('./lab/lab-command.ts')).addLabCommands(lab, context);
  for (const command of program.commands.filter((one) => STANDALONE.has(one.name()))) {
    for (const one of [command, ...command.commands])
      one.configureHelp({ ...one.configureHelp(), showGlobalOptions: false });
  }
}

/** For `lab run`, `--topic.name value` is `--topic name=value`, as in a matrix file. */
function withConfigsAsValues(args: readonly string[]): readonly string[] {
  const [name, action, ...rest] = args;
  if (name !== 'lab' || action !== 'run') return args;
  const words: string[] = [];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, flag, config = ''] = /^(--topic|--broker)\.(.+)/s.exec(word) ?? [];
    if (flag === undefined) words.push(word);
    else words.push(flag, config.includes('=') ? config : `${config}=${rest.shift() ?? ''}`);
  }
  return ['lab', 'run', ...words];
}

/** Also repeats `--command-property`, which takes several values in kafka-producer-perf-test.sh. */
function withCurrentOptionNames(args: readonly string[]): string[] {
  const result: string[] = [];
  for (const arg of args) {
    if (result.at(-2) === '--command-property' && /^[\w.]+=/.test(arg)) result.push('--command-property');
    result.push(SYNONYMS.get(arg) ?? arg);
  }
  return result;
}

/** Kafka's tools and kcat select their action with an option at any position: `--create` becomes `create`. */
function withCommandFirst(args: readonly string[], program: CommandUnknownOpts): readonly string[] {
  const [name = '', ...rest] = args;
  if (name.startsWith('-')) {
    const mode = Object.entries(KCAT_MODES).find(([flag]) => args.includes(flag));
    return [...(mode?.[1] ?? []), ...args.filter((arg) => arg !== '-P' && arg !== '-L')];
  }
  const command = program.commands.find((one) => one.name() === name || one.aliases().includes(name));
  const actions = command?.commands.map((one) => one.name()) ?? [];
  const action = actions.find((one) => rest.includes(`--${one}`));
  if (action === undefined || actions.includes(rest[0] ?? '')) return args;
  return [name, action, ...rest.filter((arg) => arg !== `--${action}`)];
}
