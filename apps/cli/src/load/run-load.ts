import {
  buyersText,
  isSpike,
  callerPath,
  ExitCode,
  findRun,
  type LabEvent,
  maxOpenFiles,
  mergeShards,
  optionsOf,
  parseThresholds,
  type Plan,
  RunFolder,
  runLab,
  type ShopAccess,
  simulatedIn,
  ticketingLevel,
  withPathsIn,
  writeReports,
} from '@seatlog/load-tests';
import type { Entry } from '@seatlog/load-tests/options';
import { commandLine, terminalLines } from '@seatlog/runtime';
import type { Context } from '../context.ts';
import { checkOpenFiles, clearJunitFile } from './load-checks.ts';
import { printResultAfter } from './print-result.ts';
import { planCommand, sizeText } from './plan-command.ts';
import { secondText, testText } from './progress-text.ts';
import { accessTo } from './shop-access.ts';

/** Progress goes to stderr, so that stdout begins with the answer. */
export async function runLoad(
  context: Context,
  source: string | undefined,
  entries: readonly Entry[],
  args: readonly string[],
): Promise<number> {
  const { signal, env } = context.terminal;
  const study = planCommand(context, source, entries, commandLine('load', args));
  const { plan, questions, options } = study;
  if (options['dry-run'] || plan.order.length > 1) context.note(sizeText(study));
  if (options['dry-run']) {
    context.print(plan.load?.file ?? '');
    return ExitCode.OK;
  }
  const { target, shard } = plan.load ?? {};
  // The other shards may still be buying, so only the merge can audit the stores.
  const shop: ShopAccess = target === undefined ? {} : accessTo(target, options.check ?? (shard && 'outside'), env);
  checkOpenFiles(plan, maxOpenFiles(), context.note);
  const access = { ...shop, measuresSeconds: options.json === true && shop.simulated !== undefined };
  if (target !== undefined) noteIgnoredProxy(context, target);
  noteConditions(context, plan);
  const folder = RunFolder.create(plan, options.results, questions);
  const onEvent = (event: LabEvent): void => {
    if (options.json) context.print(`${JSON.stringify(event)}\n`);
    else if (event.type === 'attempt-began' && event.attempts > 1) context.note(testText(event));
    else if (event.type === 'second') context.note(secondText(event));
    else if (event.type === 'progress' || event.type === 'fault') context.note(event.message.trim());
  };
  const level = ticketingLevel({ build: !options['no-build'], access });
  const running = runLab(folder, { signal, onEvent, level, ...(options.data && { keepDataIn: options.data }) });
  return (await printResultAfter(running, context, folder, options)) ?? running;
}

function noteConditions(context: Context, plan: Plan): void {
  const { service } = plan.load ?? {};
  if (service !== undefined) {
    const commands = Object.entries(service.commands).map(([name, command]) => `  ${name}: ${command}`);
    context.note(
      terminalLines([`This study runs these commands in ${service.folder}:`, ...commands, ...plan.notes].join('\n')),
    );
  }
  for (const text of new Set(plan.cells.map(({ settings }) => buyersText(settings, isSpike(settings)))))
    context.note(text);
  const simulated = simulatedIn({ plan, attempts: [] });
  if (simulated !== null) context.note(`simulated: ${simulated}`);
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
  entries: readonly Entry[],
  args: readonly string[],
): Promise<number> {
  const { signal, env } = context.terminal;
  const options = optionsOf(withPathsIn(callerPath('.'), entries, true));
  clearJunitFile(options.junit);
  const folders = names.map((name) => findRun(name, options.results));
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
      load: { ...plan.load, thresholds: thresholds ?? plan.load.thresholds, file: undefined },
    },
    options.results,
  );
  folder.writeAttempt(attempt);
  const exitCode = (await printResultAfter(writeReports(folder), context, folder, options)) ?? ExitCode.NO_RESULT;
  folder.openEvents()({ type: 'ended', state: 'finished', exitCode });
  return exitCode;
}
