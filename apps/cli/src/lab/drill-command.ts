import { parseArgs } from 'node:util';
import { faultFamilies } from '@seatlog/load-tests/levels/faults';
import { commandLine, type DrillReport, drillOutput, parseMatrix, type Plan, planRun } from '@seatlog/load-tests';
import { inputAt, parseDuration, parseInteger } from '@seatlog/runtime';
import { CommandError } from '@seatlog/local-stack';
import { runScript } from './run-script.ts';
import { asksForHelp, type Write } from './subcommand.ts';

const MAX_MINUTES = 24 * 60;

const HELP = `seatlog lab drill [options]

  --minutes n          duration (default 1)
  --rounds n           number of faults, instead of a duration
  --faults a,b,...     families or single types (default all):
${Object.entries(faultFamilies)
  .map(([family, types]) => `${' '.repeat(25)}${family}: ${types.join(', ')}`)
  .join('\n')}
  --seed n             repeats the faults of the run that printed this seed
  --brokers n          1 or 3, each broker and controller (default 3)
  --rate n             records per second (default 600)
  --session-timeout n  broker.session.timeout.ms (default 3000)
  --partitions n       partitions of the topic (default 6)
  --fsync              sync records before they are acknowledged
  --data folder        keep data, logs and the history in this folder

Producers (idempotent, acks=all) and consumers (in a group, and without one) run during the whole drill. Their history is
recorded and checked for lost writes, duplicates, reordering and other anomalies. The last line of the output is JSON. Exit
code: 0 passed, 1 failed, 2 no result.
`;

export async function drillCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(HELP);
    return 0;
  }
  const { plan, data } = planDrill(args);
  write(`seed ${plan.seed}\n`);
  const { exitCode, reports, path } = await runScript(plan, data, write, signal);
  for (const report of reports as DrillReport[]) {
    for (const failure of report.failures) write(`  ✗ ${failure}\n`);
    for (const { type, message } of report.anomalies) write(`  ✗ ${type}: ${message}\n`);
    write(`${JSON.stringify(drillOutput(report, path))}\n`);
  }
  return exitCode;
}

export function planDrill(args: readonly string[]): { readonly plan: Plan; readonly data: string | undefined } {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args: [...args],
    options: {
      minutes: text,
      rounds: text,
      faults: text,
      seed: text,
      brokers: text,
      rate: text,
      'session-timeout': text,
      partitions: text,
      data: text,
      fsync: { type: 'boolean', default: false },
    },
  });
  const { minutes = '1', rounds, faults = 'random', fsync, data, ...settings } = values;
  if (values.minutes !== undefined && rounds !== undefined)
    throw new CommandError('Use either --minutes or --rounds, not both.');
  const seconds = inputAt('--minutes', () => parseDuration(minutes, { unit: 'm' })) / 1000;
  if (seconds === 0 || seconds > MAX_MINUTES * 60)
    throw new CommandError(`--minutes must be a number up to ${MAX_MINUTES}, not ${minutes}.`);
  if (rounds !== undefined && inputAt('--rounds', () => parseInteger(rounds)) < 1)
    throw new CommandError(`--rounds must be a positive integer, not ${rounds}.`);
  const matrix = parseMatrix({
    ...settings,
    level: 'drill',
    repeats: 1,
    seconds: Math.ceil(seconds),
    injections: rounds ?? 0,
    fault: faults.replaceAll(',', '+'),
    durability: fsync ? 'synced' : 'page-cache',
  });
  return { plan: planRun(matrix, { name: 'drill', command: commandLine('drill', args) }), data };
}
