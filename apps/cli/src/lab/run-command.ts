import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import {
  commandLine,
  callerPath,
  checkMachineIsFree,
  ExitCode,
  type ExperimentFile,
  findRun,
  labDirectory,
  latestFitness,
  listExperiments,
  listRuns,
  parseMatrix,
  type Plan,
  planRun,
  readExperiment,
  RunFolder,
  runLab,
  summarizeRun,
  terminalReport,
  unknownName,
} from '@seatlog/load-tests';
import { CommandError } from '@seatlog/local-stack';
import { LiveView } from './live-view.ts';
import { dryRunText, planText } from './plan-text.ts';
import { parseRunArguments, RUN_HELP, type RunArguments } from './run-arguments.ts';
import { asksForHelp, type Write } from './subcommand.ts';

const MAX_UNCONFIRMED_CELLS = 60;
const MAX_UNCONFIRMED_SECONDS = 3600;
/** With --all, the first of these codes that any run has is the result. */
const FAILURE_CODES = [ExitCode.NO_RESULT, ExitCode.UNEXPECTED, ExitCode.NOISY, ExitCode.THRESHOLD];

const RESUME_HELP = `seatlog lab resume [run] [options]

Measures the attempts that an interrupted or killed run has not finished. Default: the latest unfinished run.

  --mixed  continue although the commit or the machine has changed
  --json   write events to stdout, and everything else to stderr
`;

export async function runCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(RUN_HELP);
    return 0;
  }
  const parsed = parseRunArguments(args);
  const { switches } = parsed;
  if (switches.has('all'))
    return runAll(
      args.filter((arg) => arg !== '--all'),
      write,
      signal,
    );
  const plan = planOf(parsed, args);
  if (switches.has('dry-run')) {
    write(switches.has('json') ? `${JSON.stringify(plan)}\n` : dryRunText(plan, latestFitness(labDirectory())));
    return 0;
  }
  if (
    (plan.cells.length > MAX_UNCONFIRMED_CELLS || plan.estimatedSeconds > MAX_UNCONFIRMED_SECONDS) &&
    !switches.has('yes')
  ) {
    throw new CommandError(
      `${planText(plan)}\nThis is a long run. Use --plan pairs for fewer cells, or --yes to start it.`,
    );
  }
  checkMachineIsFree();
  return execute(RunFolder.create(plan), { json: switches.has('json'), mixed: false }, write, signal);
}

export async function resumeCommand(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  if (asksForHelp(args)) {
    write(RESUME_HELP);
    return 0;
  }
  const options = { json: { type: 'boolean', default: false }, mixed: { type: 'boolean', default: false } } as const;
  const { values, positionals } = parseArgs({ args: [...args], allowPositionals: true, options });
  const candidates = positionals.length === 0 ? listRuns() : [findRun(positionals[0])];
  const folder = candidates.find((run) => run.state() !== 'finished');
  if (folder === undefined) throw new CommandError('There is nothing to resume. Start a run with seatlog lab run.');
  checkMachineIsFree();
  return execute(folder, values, write, signal);
}

async function runAll(args: readonly string[], write: Write, signal: AbortSignal): Promise<number> {
  const runs = listExperiments().map(({ name }) => [name, ...args]);
  // Invalid settings are rejected now, and not in the middle of the night.
  for (const run of runs) planOf(parseRunArguments(run), run);
  const codes: number[] = [];
  for (const run of runs) {
    const code = await runCommand(run, write, signal).catch((error: unknown) => {
      process.stderr.write(`${run[0]} failed: ${String(error)}\n`);
      return ExitCode.NO_RESULT;
    });
    if (signal.aborted) return ExitCode.INTERRUPTED;
    codes.push(code);
  }
  return FAILURE_CODES.find((code) => codes.includes(code)) ?? ExitCode.OK;
}

function planOf({ source, name, overrides }: RunArguments, args: readonly string[]): Plan {
  const file = source === undefined ? undefined : findExperiment(source);
  const matrix = parseMatrix({ ...file?.matrix, ...('repeats' in overrides ? { for: undefined } : {}) }, overrides);
  for (const { name: setting, values } of matrix.lists) {
    // 16,384 is a valid list, but may be meant as one number.
    const list = values.join();
    if (!/^[1-9]\d?,\d{3}$/.test(list) || !args.some((arg) => arg.endsWith(list))) continue;
    process.stderr.write(
      `warning: ${setting} has the values ${values.join(' and ')}; for one number, write ${values.join('')}\n`,
    );
  }
  return planRun(matrix, { name: name ?? file?.name ?? matrix.level, command: commandLine('run', args) });
}

function findExperiment(source: string): ExperimentFile {
  const experiments = listExperiments();
  const predefined = experiments.find(({ name }) => name === source);
  if (predefined !== undefined) return predefined;
  if (/[./]/.test(source) || existsSync(callerPath(source))) return readExperiment(callerPath(source));
  throw unknownName(
    'experiment',
    source,
    experiments.map(({ name }) => name),
  );
}

async function execute(
  folder: RunFolder,
  { json, mixed }: Readonly<Record<'json' | 'mixed', boolean>>,
  write: Write,
  signal: AbortSignal,
): Promise<number> {
  const writeText: Write = json ? (text) => process.stderr.write(text) : write;
  writeText(`${planText(folder.plan())}\n`);
  const reportFile = join(folder.path, 'report.html');
  const view = new LiveView(writeText, reportFile, !json && process.stdout.isTTY ? () => process.stdout.columns : null);
  const exitCode = await runLab(folder, {
    signal,
    mixed,
    onEvent(event) {
      if (json) write(`${JSON.stringify(event)}\n`);
      view.onEvent(event);
    },
  });
  const run = folder.read();
  if (run.attempts.length > 0) writeText(`\n${terminalReport(summarizeRun(run))}\nReport: ${reportFile}\n`);
  if (exitCode === ExitCode.INTERRUPTED) writeText(`\nContinue with: ${commandLine('resume', [folder.id])}\n`);
  return exitCode;
}
