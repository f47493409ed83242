import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { type DrillReport, faultFamilies, parseMatrix, type Plan, planRun } from '@seatlog/load-tests';
import { CommandError, commandLine, inputAt, parseDuration, parseInteger } from '@seatlog/runtime';
import { typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';
import { runScript } from './run-script.ts';

const MAX_MINUTES = 24 * 60;

const NOTES = `
Families and types of faults:
${Object.entries(faultFamilies)
  .map(([family, types]) => `  ${family}: ${types.join(', ')}`)
  .join('\n')}

Producers (idempotent, acks=all) and consumers (in a group, and without one) run during the whole drill. Their history is
recorded and checked for lost writes, duplicates, reordering and other anomalies. The last line of the output is JSON.
Exit code: 0 passed, 1 failed, 2 no result.`;

type DrillOptions = ReturnType<ReturnType<typeof defineDrill>['opts']>;

export function defineDrill(lab: CommandUnknownOpts) {
  return lab
    .command('drill')
    .description('inject random faults under load and check the history')
    .option('--minutes <n>', 'duration (default: 1)')
    .addOption(new Option('--rounds <n>', 'number of faults, instead of a duration').conflicts('minutes'))
    .option('--faults <list>', 'families or single types (default: all)')
    .option('--seed <n>', 'repeat the faults of the run that printed this seed')
    .option('--brokers <n>', '1 or 3, each a broker and a controller (default: 3)')
    .option('--rate <n>', 'records per second (default: 600)')
    .option('--session-timeout <ms>', 'broker.session.timeout.ms (default: 3000)')
    .option('--partitions <n>', 'partitions of the topic (default: 6)')
    .option('--fsync', 'sync records before they are acknowledged')
    .option('--data <folder>', 'keep data, logs and the history in this folder')
    .addHelpText('after', NOTES);
}

export function addDrillCommand(lab: CommandUnknownOpts, context: Context): void {
  const command = defineDrill(lab).action(async ({ data, ...options }) => {
    const plan = planDrill(options, typedArguments(command));
    context.print(`seed ${plan.seed}\n`);
    const { reports, path } = await runScript(context, plan, data);
    for (const report of reports as DrillReport[]) {
      for (const failure of report.failures) context.print(`  ✗ ${failure}\n`);
      for (const { type, message } of report.anomalies) context.print(`  ✗ ${type}: ${message}\n`);
      context.print(`${JSON.stringify({ ...report, folder: path })}\n`);
    }
  });
}

export function planDrill(options: Omit<DrillOptions, 'data'>, args: readonly string[]): Plan {
  const { minutes = '1', rounds, faults = 'random', fsync, sessionTimeout, ...settings } = options;
  const seconds = inputAt('--minutes', () => parseDuration(minutes, { unit: 'm' })) / 1000;
  if (seconds === 0 || seconds > MAX_MINUTES * 60)
    throw new CommandError(`--minutes must be a number up to ${MAX_MINUTES}, not ${minutes}.`);
  if (rounds !== undefined && inputAt('--rounds', () => parseInteger(rounds)) < 1)
    throw new CommandError(`--rounds must be a positive integer, not ${rounds}.`);
  const matrix = parseMatrix({
    ...settings,
    ...(sessionTimeout === undefined ? {} : { 'session-timeout': sessionTimeout }),
    level: 'drill',
    repeats: 1,
    seconds: Math.ceil(seconds),
    injections: rounds ?? 0,
    fault: faults.replaceAll(',', '+'),
    durability: fsync ? 'synced' : 'page-cache',
  });
  return planRun(matrix, { name: 'drill', command: commandLine('lab drill', args) });
}
