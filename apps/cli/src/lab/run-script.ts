import { callerPath, type Plan, RunFolder, runLab } from '@seatlog/load-tests';
import type { Context } from '../context.ts';

/** Runs a drill or a replay, and prints each of its steps. Returns the reports of the attempts that did not fail. */
export async function runScript(context: Context, plan: Plan, data: string | undefined) {
  const write = context.print;
  const folder = RunFolder.create(plan);
  write(`Results are in ${folder.path}\n`);
  context.exitCode = await runLab(folder, {
    signal: context.terminal.signal,
    ...(data === undefined ? {} : { keepDataIn: callerPath(data) }),
    onEvent(event) {
      if (event.type === 'progress' || event.type === 'fault') write(`${event.message}\n`);
      if (event.type === 'attempt-ended' && event.status === 'failed') write(`✗ ${event.why}\n`);
    },
  });
  const reports: unknown[] = folder.read().attempts.flatMap(({ details }) => details ?? []);
  return { reports, path: folder.path };
}
