import { parseArgs } from 'node:util';
import { commandLine, parseMatrix, planRun } from '@seatlog/load-tests';
import { CommandError } from '@seatlog/local-stack';
import { experiments, isExperimentName, type Replay } from '@seatlog/load-tests/levels/replay';
import { runScript } from './run-script.ts';
import { asksForHelp, type Write } from './subcommand.ts';
import { verdictLines, verdictSummary } from './verdict-text.ts';

const HELP = `seatlog lab replay <experiment> [options]

${Object.values(experiments)
  .map(({ name, title }) => `  ${name.padEnd(18)}${title}`)
  .join('\n')}

  --pace n       multiply the waiting times by n, from 0.1 to 10 (default 1), down to what the brokers need
  --repeats n    run the experiment n times (default 1)
  --data folder  keep the data and logs of the brokers in this folder
  --json         end with one line of JSON that contains all observations and findings

Each experiment runs on its own controller and three brokers, which are stopped at the end. Exit code: 0 if the outcome
is as expected, 1 if it is not, 2 if the experiment could not run.
`;

export async function replayCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(HELP);
    return 0;
  }
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      pace: { type: 'string' },
      repeats: { type: 'string', default: '1' },
      data: { type: 'string' },
      json: { type: 'boolean', default: false },
    },
  });
  const name = positionals.join(' ');
  if (!isExperimentName(name)) {
    const problem = name === '' ? 'Missing experiment' : `Unknown experiment ${name}`;
    throw new CommandError(`${problem}. Available experiments: ${Object.keys(experiments).join(', ')}.`);
  }
  const { data, json, ...settings } = values;
  const { title, summary } = experiments[name];
  const matrix = parseMatrix({ level: 'replay', replay: name, question: title, ...settings });
  const plan = planRun(matrix, { name, command: commandLine('replay', args) });
  write(`${title}\n\n${summary}\n\n`);
  const { exitCode, reports } = await runScript(plan, data, write, signal);
  for (const { observed, findings } of reports as Replay<unknown>[]) {
    write(`\n=== Verdict\n${verdictLines(findings).join('\n')}\n\n${verdictSummary(findings)}\n`);
    if (json) write(`${JSON.stringify({ experiment: name, observed, findings })}\n`);
  }
  return exitCode;
}
