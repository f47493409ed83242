import { resolve } from 'node:path';
import { type CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import {
  BUYER_OPTIONS,
  type Entry,
  LOAD_OPTIONS,
  type OptionName,
  RUN_OPTIONS,
  SHOP_OPTIONS,
} from '@seatlog/load-tests/options';
import { decimal, typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';
import { UsageError } from '../failures.ts';
import { clearJunitFile } from './load-checks.ts';

const NOTES = `
A study is a YAML file with these options, without their dashes. Under "questions", each question has options of its
own. The command line overrides the file. Without a target, a list such as --partitions 1,2,4 compares its values.

Examples:
  seatlog load on-sale --work-per-seat 25ms
  seatlog load --fans 600 --seconds 10 --seats 1000 --mix leaving=0
  seatlog load --fans 12000 --seconds 10 --seats 20000 --pace find
  seatlog load --crowd --rate 500 --seconds 20
  seatlog load --target http://127.0.0.1:8080 --event midsummer-open-air --stages 5s:0-20,20s:20,5s:20-0 --threshold 'confirmP99Ms<2s'
  seatlog load --rate 200 --duration 20s --repeats 5 --name after && seatlog load compare before after

Exit code: 0 passed, 1 a check failed, 2 no result or an inconclusive one, 99 a limit was missed, 130 interrupted.
OPERATOR_SECRET lifts the target's limits per address, and allows --pace. DATABASE_URL, REDIS_URL and BROKERS name its
stores for the full audit. Without a target, only BROKERS applies, and the test refuses a cluster with a shop's topics.`;

const COMPARE_NOTES = `
Exit code: 0 not worse, 1 a new loss or failed check, 2 undecided or not comparable, 99 a figure is worse.
A decision needs --repeats 3 or more in both tests.`;

const GROUPS = { 'Buyers and limits:': BUYER_OPTIONS, 'Without --target:': SHOP_OPTIONS, 'Options:': RUN_OPTIONS };

/** The list of faults is an argument, because it needs large modules. */
export function addLoadCommand(program: CommandUnknownOpts, context: Context, faultHelp: string): void {
  const entries: Entry[] = [];
  const command = program
    .command('load')
    .description('load-test a running shop or a temporary one, and check the sale')
    .argument('[study]', 'a YAML file, or a name from seatlog load list')
    .enablePositionalOptions()
    .exitOverride((error) => {
      // Commander refuses an unknown option before the action can clear this file.
      const junit = entries.findLast(({ name }) => name === 'junit')?.value;
      if (error.exitCode !== 0 && typeof junit === 'string')
        clearJunitFile(resolve(process.env['INIT_CWD'] ?? '.', junit));
      throw error;
    })
    .addHelpText('after', faultHelp + NOTES)
    .action(async (study) => {
      context.failureCode = 2;
      const { runLoad } = await import('./run-load.ts');
      context.exitCode = await runLoad(context, study, entries, typedArguments(command));
    });
  for (const [heading, options] of Object.entries(GROUPS))
    addOptions(command.optionsGroup(heading), Object.keys(options) as OptionName[], entries);
  command
    .command('list')
    .description('list the studies that come with Seatlog')
    .action(async () => {
      const { listStudies } = await import('@seatlog/load-tests');
      context.print(
        listStudies()
          .map(({ name, question }) => `${name.padEnd(21)}${question}\n`)
          .join(''),
      );
    });
  const merge = command
    .command('merge')
    .description('make one report and one audit of the shards of a load test')
    .argument('<folders...>', 'the folder of each shard')
    .action(async (folders) => {
      context.failureCode = 2;
      const { mergeLoad } = await import('./run-load.ts');
      context.exitCode = await mergeLoad(context, folders, entries, typedArguments(merge));
    });
  addOptions(merge, ['threshold', 'check', 'junit', 'json', 'results'], entries);
  command
    .command('compare')
    .description('compare two load tests or studies, by default the latest two runs')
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

/** Parsing fills `entries` in the order of the command line, which is that of the report's columns. */
function addOptions(command: CommandUnknownOpts, names: readonly OptionName[], entries: Entry[]): void {
  for (const name of names) {
    const { value, help } = LOAD_OPTIONS[name];
    command.addOption(new Option(value === undefined ? `--${name}` : `--${name} <${value}>`, help));
    command.on(`option:${name}`, (text?: string) => entries.push({ name, value: text ?? true }));
  }
}

function percent(text: string): number {
  return decimal(0, 999)(text.replace(/\s*%\s*$/, ''));
}
