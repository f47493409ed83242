import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import {
  answerOutput,
  type Attempt,
  callerPath,
  checkMachineIsFree,
  commandLine,
  ExitCode,
  exitCodeOf,
  findRun,
  headline,
  judgeThresholds,
  junitReport,
  type LabEvent,
  limitOf,
  mainAttempt,
  maxOpenFiles,
  mergeShards,
  RunFolder,
  runLab,
  type RunSummary,
  type ShopAccess,
  simulatedIn,
  summarizeRun,
  terminalReport,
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
  const access = { ...shop, judgesSeconds: options.json === true && shop.simulated !== undefined };
  if (target === undefined) checkMachineIsFree();
  else noteIgnoredProxy(context, target);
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
  const write = (file: string, text: string): void => {
    try {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    } catch (error) {
      errors.push(error);
    }
  };
  const summary = summarizeRun(folder.read());
  const attempt = mainAttempt(summary);
  if (options.junit !== undefined) write(callerPath(options.junit), junitReport(summary));
  if (attempt === undefined) {
    if (errors.length > 0) throw errors[0];
    return null;
  }
  const result = loadOutput(folder, summary, attempt);
  const json = (): string =>
    JSON.stringify(
      errors.length === 0 ? result : { ...result, ok: false, exitCode: ExitCode.NO_RESULT },
      (key, value: unknown) => (key === 'histogram' ? undefined : value),
    );
  write(result.file, `${json()}\n`);
  const footer = `${verdictText(result.exitCode, attempt)}. Report: ${result.report}`;
  printOutcome(context, options, (isResultLast) => terminalReport(summary, { footer, isResultLast }), json());
  if (errors.length > 0) throw errors[0];
  return result.exitCode;
}

function verdictText(exitCode: number, { check, counts, fault }: Attempt): string {
  const name = check === 'full' ? 'audit' : 'check from outside';
  if (exitCode === ExitCode.INTERRUPTED) return '! interrupted';
  if (exitCode === ExitCode.NO_RESULT) return fault?.noEffect === undefined ? '✗ no result' : '! inconclusive';
  if (exitCode === ExitCode.UNEXPECTED) return counts.acked === 0 ? '✗ failed' : `✗ ${name} failed`;
  return exitCode === ExitCode.OK ? `✓ ${name} passed` : `✗ ${name} passed, but a threshold was missed`;
}

function loadOutput(folder: RunFolder, summary: RunSummary, attempt: Attempt) {
  const { counts, latencyMs, figures, verdict, violations, cpuMsPerThousand, failures = [], steps = [] } = attempt;
  const { load, seed } = summary.plan;
  const { text, detail } = headline(summary);
  const exitCode = exitCodeOf(summary);
  return {
    /** Whether the test was complete, its checks passed and its thresholds held. */
    ok: exitCode === ExitCode.OK,
    exitCode,
    interrupted: exitCode === ExitCode.INTERRUPTED || attempt.isInterrupted === true,
    name: summary.plan.name,
    headline: `${text} ${detail}`,
    grade: summary.grade.name as string,
    ...{ seed, counts, latencyMs, figures, verdict, violations, cpuMsPerThousand, failures, steps },
    /** `lost` and `waiting` are null if the check cannot tell. */
    orders: {
      accepted: counts.acked,
      lost: verdict.lost?.found ?? null,
      waiting: attempt.unfinished?.waiting ?? null,
      notConfirmed: attempt.unfinished?.notConfirmed ?? 0,
      acceptedAfterLeaving: figures['acceptedAfterLeaving'] ?? 0,
    },
    shop: attempt.shop ?? null,
    /** The simulated waiting in words, or null. */
    simulated: simulatedIn(summary),
    /** The other keys describe the repeat with the worst result, and among equals the one with the median p99. */
    repeats: summary.attempts.map((one) => ({ counts: one.counts, figures: one.figures, latencyMs: one.latencyMs })),
    /** One entry for each value of a list. The other keys describe the value with the worst result. */
    values: summary.cells.length < 2 ? [] : summary.cells.map((cell) => valueOutput(summary, cell)),
    /** The answer of a list, or null. */
    comparison: answerOutput(summary),
    /** Only with fans. Their times are among the `figures`. */
    rehearsal: attempt.rehearsal ?? null,
    bottleneck: attempt.bottleneck ?? null,
    /** They add up to the time from an order to its confirmation. */
    stages: attempt.stages ?? [],
    check: attempt.check ?? null,
    thresholds: load?.findsLimit ? [] : judgeThresholds(load?.thresholds ?? [], attempt),
    limitPerSecond: limitOf(attempt).held?.offeredPerSecond ?? null,
    folder: folder.path,
    report: join(folder.path, 'report.html'),
    file: join(folder.path, 'spike.json'),
  };
}

function valueOutput({ plan }: RunSummary, { cell, attempts }: RunSummary['cells'][number]) {
  const { counts, figures, latencyMs, bottleneck, stages } = mainAttempt({ plan, attempts }) ?? {};
  return { cell, counts, figures, latencyMs, bottleneck, stages };
}
