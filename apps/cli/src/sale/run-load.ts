/** A load test is a run of the lab at the ticketing level with one cell and one attempt. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Attempt,
  commandLine,
  callerPath,
  checkMachineIsFree,
  ExitCode,
  formerSpikeKeys,
  headline,
  type LabEvent,
  parseMatrix,
  type Plan,
  planRun,
  RunFolder,
  runLab,
  summarizeRun,
  terminalReport,
  ticketingLevel,
} from '@seatlog/load-tests';
import { CommandError, externalServices } from '@seatlog/local-stack';
import type { Context } from '../context.ts';
import { secondText } from '../lab/live-view.ts';
import type { LoadOptions } from './load-command.ts';

export function planLoad(options: Omit<LoadOptions, 'data' | 'results' | 'build'>, args: readonly string[]): Plan {
  const { kill = [], fault = [], fsync, keepAlive, web, warmUp = '5', brokers = '1', ...settings } = options;
  const matrix = parseMatrix({
    ...settings,
    level: 'ticketing',
    repeats: 1,
    brokers,
    'warm-up': warmUp,
    fault: [...fault, ...kill].join('+') || 'none',
    durability: fsync ? 'synced' : 'page-cache',
    'keep-alive': keepAlive ? 'on' : 'off',
    web: web ? 'on' : 'off',
  });
  return planRun(matrix, { name: 'spike', command: commandLine('load', args) });
}

export async function runLoad(context: Context, options: LoadOptions, args: readonly string[]): Promise<number> {
  const { data, results, build, ...settings } = options;
  const {
    print: write,
    terminal: { signal },
  } = context;
  const plan = planLoad(settings, args);
  checkMachineIsFree();
  const folder = RunFolder.create(plan, results === undefined ? undefined : callerPath(results));
  const onEvent = (event: LabEvent): void => {
    if (event.type === 'second') write(`${secondText(event)}\n`);
    if (event.type === 'progress' || event.type === 'fault') write(`${event.message.trim()}\n`);
  };
  const keptData = data === undefined ? {} : { keepDataIn: callerPath(data) };
  const exitCode = await runLab(folder, { signal, onEvent, level: ticketingLevel({ build }), ...keptData });
  const summary = summarizeRun(folder.read());
  const [attempt] = summary.attempts;
  if (attempt === undefined) return exitCode;
  if (attempt.status === 'failed') throw new CommandError(`The sale failed: ${attempt.why}`);

  // Unlike an experiment, a load test also fails if theory predicts the damage.
  const ok = headline(summary).type === 'clean';
  const result = spikeOutput(folder, attempt, { ok, grade: summary.grade.name });
  const json = JSON.stringify(result, (key, value: unknown) => (key === 'histogram' ? undefined : value));
  writeFileSync(result.file, `${json}\n`);
  write(
    `\n${terminalReport(summary)}\n\n${ok ? '✓ audit passed' : '✗ audit failed'}. Report: ${join(folder.path, 'report.html')}\n`,
  );
  write(`${json}\n`);
  return ok ? ExitCode.OK : ExitCode.UNEXPECTED;
}

function spikeOutput(folder: RunFolder, attempt: Attempt, judgement: { readonly ok: boolean; readonly grade: string }) {
  const plan = folder.plan();
  const { counts, latencyMs, figures, verdict, violations, cpuMsPerThousand } = attempt;
  const former = formerSpikeKeys({
    plan,
    attempt,
    external: externalServices(),
    file: join(folder.path, 'spike.json'),
  });
  return {
    ...judgement,
    ...former,
    seed: plan.seed,
    counts: { ...former.counts, ...counts },
    latencyMs: { ...former.latencyMs, ...latencyMs },
    ...{ figures, verdict, violations, cpuMsPerThousand },
    folder: folder.path,
  };
}
