import { listExperiments, listRuns, type RunFolder, unknownName } from '@seatlog/load-tests';
import { drillCommand } from './drill-command.ts';
import { fitCommand } from './fit-command.ts';
import { replayCommand } from './replay-command.ts';
import { compareCommand, keepCommand, reportCommand, showCommand } from './report-commands.ts';
import { resumeCommand, runCommand } from './run-command.ts';
import { serveCommand } from './serve-command.ts';
import { asksForHelp, type Subcommand, type Write } from './subcommand.ts';

const LATEST_RUNS = 5;

const subcommands: Readonly<Record<string, readonly [Subcommand, description: string]>> = {
  run: [runCommand, 'measure combinations of settings, a matrix file or a predefined experiment'],
  resume: [resumeCommand, 'continue the latest unfinished run'],
  list: [listCommand, 'list the predefined experiments and all runs'],
  show: [showCommand, 'print the results of a run'],
  report: [reportCommand, 'write the reports of a run as HTML, Markdown, CSV or JSON'],
  compare: [compareCommand, 'compare two runs'],
  keep: [keepCommand, 'copy a run next to a page, and write its figures into the page'],
  fit: [fitCommand, 'check in 20 s whether this machine is quiet enough to measure'],
  replay: [replayCommand, 'run a replication experiment and explain each step'],
  drill: [drillCommand, 'inject random faults under load and check the history'],
  serve: [serveCommand, 'provide the lab over HTTP, for the console'],
};

const HELP = `seatlog lab <command>

Tries settings on a real cluster, and shows what they cost and what they lose.

${Object.entries(subcommands)
  .map(([name, [, description]]) => `  ${name.padEnd(9)}${description}`)
  .join('\n')}

Run seatlog lab <command> --help for details. To get started:

  npx seatlog lab run --partitions 1,3 --acks 1,all --seconds 3 --repeats 2
  npx seatlog lab run acks-and-death --repeats 1
  npx seatlog lab replay lost-acks1
`;

export async function labCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  const [name, ...rest] = args;
  if (name === undefined || asksForHelp([name])) {
    write(HELP + runList('Latest runs', listRuns().slice(0, LATEST_RUNS)));
    return 0;
  }
  const subcommand = Object.hasOwn(subcommands, name) ? subcommands[name]?.[0] : undefined;
  if (subcommand === undefined) throw unknownName('command', name, Object.keys(subcommands));
  return await subcommand(rest, write, signal);
}

function listCommand(_args: readonly string[], write: Write): number {
  const experiments = listExperiments().map(({ name, question }) => `  ${name.padEnd(21)}${question}\n`);
  write(`Experiments for seatlog lab run <name>:\n${experiments.join('')}${runList('Runs', listRuns())}`);
  return 0;
}

function runList(title: string, runs: readonly RunFolder[]): string {
  const lines = runs.map((run) => `  ${(run.isReadable() ? run.state() : 'unreadable').padEnd(13)}${run.id}\n`);
  return runs.length === 0 ? '' : `\n${title}:\n${lines.join('')}`;
}
