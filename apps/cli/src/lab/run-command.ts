import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import {
  callerPath,
  ExitCode,
  type ExperimentFile,
  findRun,
  labDirectory,
  latestFitness,
  listExperiments,
  listRuns,
  listStudies,
  parseMatrix,
  type Plan,
  planRun,
  readExperiment,
  RunFolder,
  runLab,
  STUDY_FILE,
  terminalReport,
  unknownName,
  withLine,
  worstExitCode,
} from '@seatlog/load-tests';
import { CommandError, commandLine } from '@seatlog/runtime';
import { typedArguments } from '../arguments.ts';
import type { Context } from '../context.ts';
import { shownPath } from '../load/print-result.ts';
import { liveView } from './live-view.ts';
import { dryRunText, planText } from './plan-text.ts';
import { addMatrixOptions } from './run-options.ts';

const MAX_UNCONFIRMED_CELLS = 60;
const MAX_UNCONFIRMED_SECONDS = 3600;

const JSON_EVENTS = 'write events to stdout, and everything else to stderr';

interface RunRequest {
  /** Name of an experiment, or path of a file. */
  readonly source: string | undefined;
  readonly overrides: Readonly<Record<string, unknown>>;
  readonly args: readonly string[];
  readonly name?: string;
  readonly dryRun?: true;
  readonly yes?: true;
  readonly json?: true;
}

export function addRunCommands(lab: CommandUnknownOpts, context: Context): void {
  const command = lab
    .command('run')
    .description('measure combinations of settings, a matrix file or a predefined experiment')
    .argument('[experiment]', 'name from seatlog lab list, or path of a matrix file')
    .option('--all', 'run every predefined experiment')
    .option('--name <name>', 'name of the run')
    .option('--dry-run', 'only show the plan and its duration')
    .option('--yes', `start a run of more than ${MAX_UNCONFIRMED_CELLS} combinations or an hour`)
    .option('--json', JSON_EVENTS)
    .action(async (source, { all, ...options }) => {
      if (all && source !== undefined) throw new CommandError(`Use either --all or ${source}, not both.`);
      const request = { ...options, source, overrides, args: typedArguments(command) };
      context.exitCode = await (all ? runAll : run)(context, request);
    });
  const overrides = addMatrixOptions(command);

  lab
    .command('resume')
    .description('measure the attempts that an interrupted or killed run has not finished')
    .argument('[run]', 'default: the latest unfinished run')
    .option('--mixed', 'continue although the commit or the machine has changed')
    .option('--json', JSON_EVENTS)
    .allowExcessArguments()
    .action(async (name, options) => {
      const runs = name === undefined ? listRuns().filter((one) => !isSale(one)) : [findRun(name)];
      const folder = runs.find((one) => one.state() !== 'finished');
      if (folder === undefined) throw new CommandError('There is nothing to resume. Start a run with seatlog lab run.');
      context.exitCode = await (isSale(folder) ? executeLoad : execute)(context, folder, options);
    });
}

const isSale = (folder: RunFolder): boolean => folder.plan().level === 'ticketing';

async function run(context: Context, request: RunRequest): Promise<number> {
  const plan = planOf(request);
  if (request.dryRun) {
    context.print(request.json ? `${JSON.stringify(plan)}\n` : dryRunText(plan, latestFitness(labDirectory())));
    return 0;
  }
  if ((plan.cells.length > MAX_UNCONFIRMED_CELLS || plan.estimatedSeconds > MAX_UNCONFIRMED_SECONDS) && !request.yes) {
    throw new CommandError(`${planText(plan)}\nThis is a long run. Use fewer values, or --yes to start it.`);
  }
  return execute(context, RunFolder.create(plan), request);
}

async function runAll(context: Context, request: RunRequest): Promise<number> {
  const args = request.args.filter((arg) => arg !== '--all');
  const requests = listExperiments().map(({ name }) => ({ ...request, source: name, args: [name, ...args] }));
  // Invalid settings are rejected now, and not in the middle of the night.
  for (const one of requests) planOf(one);
  const codes: number[] = [];
  for (const one of requests) {
    const code = await run(context, one).catch((error: unknown) => {
      context.note(`${one.source} failed: ${String(error)}`);
      return ExitCode.NO_RESULT;
    });
    if (context.terminal.signal.aborted) return ExitCode.INTERRUPTED;
    codes.push(code);
  }
  return worstExitCode(codes);
}

function planOf({ source, name, overrides, args }: RunRequest): Plan {
  const file = source === undefined ? undefined : findExperiment(source);
  try {
    const matrix = parseMatrix({ ...file?.matrix, ...('repeats' in overrides ? { for: undefined } : {}) }, overrides);
    return planRun(matrix, { name: name ?? file?.name ?? matrix.level, command: commandLine('lab run', args) });
  } catch (error) {
    throw file !== undefined && error instanceof CommandError ? withLine(error, file, overrides) : error;
  }
}

function findExperiment(source: string): ExperimentFile {
  const experiments = listExperiments();
  const predefined = experiments.find(({ name }) => name === source);
  if (predefined !== undefined) return predefined;
  if (/[./]/.test(source) || existsSync(callerPath(source))) return readExperiment(callerPath(source));
  if (listStudies().some(({ name }) => name === source))
    throw new CommandError(`${source} is a study of a sale. Use seatlog load ${source}.`);
  throw unknownName(
    'experiment',
    source,
    experiments.map(({ name }) => name),
  );
}

/** The console plans a load test, and starts it with `lab resume`. One that has started cannot go on. */
function executeLoad({ terminal: { signal } }: Context, folder: RunFolder): Promise<number> {
  if (folder.plan().load && folder.events().length === 0) return runLab(folder, { signal, onEvent: () => undefined });
  const file = folder.plan().load?.file === undefined ? [] : [shownPath(join(folder.path, STUDY_FILE))];
  throw new CommandError(`A load test cannot be resumed. Start it again with ${commandLine('load', file)}.`);
}

async function execute(
  { print: write, terminal: { signal, stdout, stderr } }: Context,
  folder: RunFolder,
  { json = false, mixed = false }: { readonly json?: boolean; readonly mixed?: boolean },
): Promise<number> {
  const writeText = json ? (text: string) => stderr.write(text) : write;
  writeText(`${planText(folder.plan())}\n`);
  const reportFile = shownPath(join(folder.path, 'report.html'));
  const isTerminal = !json && stdout.isTTY === true;
  const show = liveView(writeText, reportFile, isTerminal);
  const exitCode = await runLab(folder, {
    signal,
    mixed,
    onEvent(event) {
      if (json) write(`${JSON.stringify(event)}\n`);
      show(event);
    },
  });
  const results = folder.read();
  const layout = { footer: `Report: ${reportFile}`, isResultLast: isTerminal };
  if (results.attempts.length > 0) writeText(`\n${terminalReport(results, layout)}\n`);
  if (exitCode === ExitCode.INTERRUPTED) writeText(`\nContinue with: ${commandLine('lab resume', [folder.id])}\n`);
  return exitCode;
}
