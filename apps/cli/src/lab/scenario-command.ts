import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { experiments, isExperimentName, parseMatrix, planRun, type Replay, unknownName } from '@seatlog/load-tests';
import { commandLine } from '@seatlog/runtime';
import { typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';
import { runScript } from './run-script.ts';
import { verdictLines, verdictSummary } from './verdict-text.ts';

const NOTES = `
Experiments:
${Object.values(experiments)
  .map(({ name, title }) => `  ${name.padEnd(18)}${title}`)
  .join('\n')}

Each experiment runs on its own controller and three brokers, which are stopped at the end. Exit code: 0 if the outcome
is as expected, 1 if it is not, 2 if the experiment could not run.`;

export function addScenarioCommand(lab: CommandUnknownOpts, context: Context): void {
  const command = lab
    .command('scenario')
    .description('run a replication experiment and explain each step')
    .argument('<experiment>')
    .option('--time-factor <n>', 'multiply the waiting times by 0.1 to 10, down to what the brokers need (default: 1)')
    .option('--repeats <n>', 'run the experiment n times (default: 1)')
    .option('--data <folder>', 'keep the data and logs of the brokers in this folder')
    .option('--json', 'end with one line of JSON that contains all observations and findings')
    .addHelpText('after', NOTES)
    .action(async (name, { data, json, timeFactor = 1, ...settings }) => {
      if (!isExperimentName(name)) throw unknownName('experiment', name, Object.keys(experiments));
      const { title, summary } = experiments[name];
      const matrix = parseMatrix({
        level: 'replay',
        replay: name,
        question: title,
        repeats: 1,
        'time-factor': timeFactor,
        ...settings,
      });
      const plan = planRun(matrix, { name, command: commandLine('lab scenario', typedArguments(command)) });
      context.print(`${title}\n\n${summary}\n\n`);
      const { reports } = await runScript(context, plan, data);
      for (const { observed, findings } of reports as Replay<unknown>[]) {
        context.print(`\n=== Verdict\n${verdictLines(findings).join('\n')}\n\n${verdictSummary(findings)}\n`);
        if (json) context.print(`${JSON.stringify({ experiment: name, observed, findings })}\n`);
      }
    });
}
