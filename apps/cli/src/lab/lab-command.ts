import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { listExperiments, listRuns, type RunFolder } from '@seatlog/load-tests';
import type { Context } from '../context.ts';
import { addDrillCommand } from './drill-command.ts';
import { addFitCommand } from './fit-command.ts';
import { addReportCommands } from './report-commands.ts';
import { addRunCommands } from './run-command.ts';
import { addScenarioCommand } from './scenario-command.ts';

const LATEST_RUNS = 5;
const FIRST_EXPERIMENTS = ['acks-and-death', 'batching', 'partitions', 'why-fast'];

const EXAMPLES = `
Examples:
  seatlog lab run --partitions 1,3 --acks 1,all --seconds 3 --repeats 2
  seatlog lab run acks-and-death --repeats 1
  seatlog lab scenario lost-acks1`;

export function addLabCommands(lab: CommandUnknownOpts, context: Context): void {
  lab
    .addHelpText('after', () => `${EXAMPLES}\n${runList('Latest runs', listRuns().slice(0, LATEST_RUNS))}`.trimEnd())
    .hook('preAction', () => void (context.failureCode = 2));
  addRunCommands(lab, context);
  addListCommand(lab, context);
  addReportCommands(lab, context);
  addFitCommand(lab, context);
  addScenarioCommand(lab, context);
  addDrillCommand(lab, context);
}

function addListCommand(lab: CommandUnknownOpts, context: Context): void {
  lab
    .command('list')
    .description('list the predefined experiments and all runs')
    .allowUnknownOption()
    .allowExcessArguments()
    .addHelpText('after', () => `\n${experimentList()}`.trimEnd())
    .action(() => context.write(experimentList() + runList('Runs', listRuns())));
}

function experimentList(): string {
  const experiments = listExperiments();
  const lines = (isFirst: boolean): string =>
    experiments
      .filter(({ name }) => FIRST_EXPERIMENTS.includes(name) === isFirst)
      .map(({ name, question }) => `  ${name.padEnd(21)}${question}\n`)
      .join('');
  return `Begin with one of these, as in seatlog lab run acks-and-death:\n${lines(true)}\nFurther experiments:\n${lines(false)}\nseatlog load list has the studies of a sale.\n`;
}

function runList(title: string, runs: readonly RunFolder[]): string {
  const lines = runs.map((run) => `  ${(run.isReadable() ? run.state() : 'unreadable').padEnd(13)}${run.id}\n`);
  return runs.length === 0 ? '' : `\n${title}:\n${lines.join('')}`;
}
