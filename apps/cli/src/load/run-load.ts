import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  buyersText,
  callerPath,
  commandLine,
  ExitCode,
  findRun,
  junitReport,
  type LabEvent,
  type LoadResult,
  loadResultOf,
  maxOpenFiles,
  mergeShards,
  resultJson,
  RunFolder,
  runLab,
  type ShopAccess,
  simulatedIn,
  terminalLoadReport,
  ticketingLevel,
  writeReports,
} from '@seatlog/load-tests';
import type { Context } from '../context.ts';
import { secondText } from '../lab/live-view.ts';
import { printOutcome } from './compare-loads.ts';
import { checkJunitFile, checkOpenFiles } from './load-checks.ts';
import type { LoadOptions, OutputOptions } from './load-command.ts';
import { parseThresholds, planLoad, withDefaults } from './plan-load.ts';
import { accessTo } from './shop-access.ts';

const rootOf = ({ results }: OutputOptions): string | undefined =>
  results === undefined ? undefined : callerPath(results);

/** Progress goes to stderr, so that stdout begins with the answer. */
export async function runLoad(context: Context, options: LoadOptions, args: readonly string[]): Promise<number> {
  const { data, build, target, check, shard } = options;
  const { signal, env } = context.terminal;
  const plan = planLoad(options, args, context.note);
  // The other shards may still be buying, so only the merge can audit the stores.
  const shop: ShopAccess =
    target === undefined ? {} : accessTo(target, check ?? (shard === undefined ? undefined : 'outside'), env);
  checkOpenFiles(plan, maxOpenFiles(), context.note);
  checkJunitFile(options.junit);
  const access = { ...shop, measuresSeconds: options.json === true && shop.simulated !== undefined };
  if (target !== undefined) noteIgnoredProxy(context, target);
  for (const text of new Set(plan.cells.map(({ settings }) => buyersText(settings)))) context.note(text);
  const simulated = simulatedIn({ plan, attempts: [] });
  if (simulated !== null) context.note(`simulated: ${simulated}`);
  const folder = RunFolder.create(plan, rootOf(options));
  const onEvent = (event: LabEvent): void => {
    if (options.json) context.print(`${JSON.stringify(event)}\n`);
    else if (event.type === 'attempt-began' && plan.cells.length > 1) context.note(`measuring ${event.cell}`);
    else if (event.type === 'second') context.note(secondText(event));
    else if (event.type === 'progress' || event.type === 'fault') context.note(event.message.trim());
  };
  const keptData = data === undefined ? {} : { keepDataIn: callerPath(data) };
  const running = runLab(folder, { signal, onEvent, level: ticketingLevel({ build, access }), ...keptData });
  return (await printResultAfter(running, context, folder, options)) ?? running;
}

/** A proxy would be measured along with the shop, and would share its connections among the buyers. */
function noteIgnoredProxy(context: Context, target: string): void {
  const names = [`${new URL(target).protocol.slice(0, -1)}_proxy`, 'all_proxy'].flatMap((one) => [
    one.toUpperCase(),
    one,
  ]);
  const name = names.find((one) => context.terminal.env[one]);
  if (name !== undefined) context.note(`${name} is ignored: a load test connects directly to its target`);
}

export async function mergeLoad(
  context: Context,
  names: readonly string[],
  options: OutputOptions,
  args: readonly string[],
): Promise<number> {
  const { signal, env } = context.terminal;
  checkJunitFile(options.junit);
  const folders = names.map((name) => findRun(name, rootOf(options)));
  const thresholds = options.threshold && parseThresholds(options.threshold);
  const target = folders[0]?.plan().load?.target;
  const stores = target === undefined ? undefined : accessTo(target, options.check, env).stores;
  const { plan, attempt } = await mergeShards(folders, stores, signal);
  const folder = RunFolder.create(
    {
      ...plan,
      run: plan.run.replace(/\d+of\d+(-\d+)?$/, 'merged'),
      name: plan.name.replace(/\d+of\d+$/, 'merged'),
      command: commandLine('load merge', args),
      load: {
        ...plan.load,
        thresholds: thresholds
          ? withDefaults(
              thresholds,
              plan.load.thresholds.filter(({ isDefault }) => isDefault),
            )
          : plan.load.thresholds,
      },
    },
    rootOf(options),
  );
  folder.writeAttempt(attempt);
  const exitCode = (await printResultAfter(writeReports(folder), context, folder, options)) ?? ExitCode.NO_RESULT;
  folder.openEvents()({ type: 'ended', state: 'finished', exitCode });
  return exitCode;
}

/**
 * Returns the exit code, or null if the run was interrupted before it had measured anything. If `work` fails, or a file
 * cannot be written, it prints what has been measured before it throws that error.
 */
async function printResultAfter(
  work: Promise<unknown>,
  context: Context,
  folder: RunFolder,
  options: OutputOptions,
): Promise<number | null> {
  const errors: unknown[] = [];
  await work.catch((error: unknown) => errors.push(error));
  const run = folder.read();
  const measured = loadResultOf(run);
  try {
    if (options.junit !== undefined) writeFile(callerPath(options.junit), junitReport(measured));
  } catch (error) {
    errors.push(error);
  }
  if (run.attempts.length > 0) {
    const result = errors.length === 0 ? measured : { ...measured, ok: false, exitCode: ExitCode.NO_RESULT };
    const report = join(folder.path, 'report.html');
    const footer = `${outcomeText(measured)}. Report: ${report}`;
    const text = (isResultLast: boolean): string => terminalLoadReport(result, { footer, isResultLast });
    printOutcome(context, options, text, resultJson({ ...result, folder: folder.path, report }));
  }
  if (errors.length > 0) throw errors[0];
  return run.attempts.length > 0 ? measured.exitCode : null;
}

function writeFile(file: string, text: string): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, text);
}

function outcomeText({ exitCode, outcome, check, orders }: LoadResult): string {
  const name = check === 'full' ? 'audit' : 'check from outside';
  if (exitCode === ExitCode.INTERRUPTED) return '! interrupted';
  if (exitCode === ExitCode.NO_RESULT) return outcome === 'inconclusive' ? '! inconclusive' : '✗ no result';
  if (exitCode === ExitCode.UNEXPECTED) return orders.accepted === 0 ? '✗ failed' : `✗ ${name} failed`;
  return exitCode === ExitCode.OK ? `✓ ${name} passed` : `✗ ${name} passed, but a threshold was missed`;
}
