/** Prints the result of a load test or a study, and writes its JUnit file. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import {
  callerPath,
  ExitCode,
  junitReport,
  type LoadResult,
  loadResultOf,
  resultJson,
  type RunFolder,
  studyJunit,
  studyResultOf,
  terminalReport,
} from '@seatlog/load-tests';
import type { LoadOptions } from '@seatlog/load-tests/options';
import type { Context } from '../context.ts';

/** A path below the caller's folder is shown relative to it, which also holds outside of a container. */
export function shownPath(path: string): string {
  const below = relative(callerPath('.'), path);
  return below.startsWith('..') ? path : below;
}

/**
 * Returns the exit code, or null if the run was interrupted before it had measured anything. If `work` fails, or a file
 * cannot be written, it prints what has been measured before it throws that error.
 */
export async function printResultAfter(
  work: Promise<unknown>,
  context: Context,
  folder: RunFolder,
  options: LoadOptions,
): Promise<number | null> {
  const errors: unknown[] = [];
  await work.catch((error: unknown) => errors.push(error));
  const run = folder.read();
  const measured = run.questions ? studyResultOf(run) : loadResultOf(run);
  try {
    if (options.junit !== undefined)
      writeFile(options.junit, 'questions' in measured ? studyJunit(run) : junitReport(measured));
  } catch (error) {
    errors.push(error);
  }
  const hasResult = (run.questions ?? [run]).some(({ attempts }) => attempts.length > 0);
  if (hasResult) {
    const result = errors.length === 0 ? measured : { ...measured, ok: false, exitCode: ExitCode.NO_RESULT };
    const report = join(folder.path, 'report.html');
    // A list can pass although the audit of one value has found damage.
    const hasOneOutcome = !('questions' in measured) && measured.comparison === null;
    const footer = `${hasOneOutcome ? `${outcomeText(measured)}. ` : ''}Report: ${shownPath(report)}`;
    const text = (isResultLast: boolean): string => terminalReport(run, { footer, isResultLast });
    printOutcome(context, options, text, resultJson({ ...result, folder: folder.path, report }));
  }
  if (errors.length > 0) throw errors[0];
  return hasResult ? measured.exitCode : null;
}

/** A terminal shows the end of the output, so the verdict comes last there. In a file or a pipe, it comes first. */
export function printOutcome(
  context: Context,
  { json }: Pick<LoadOptions, 'json'>,
  text: (isResultLast: boolean) => string,
  line: string,
): void {
  if (json) context.note(text(false));
  context.print(`${json ? line : text(context.terminal.stdout.isTTY === true)}\n`);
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
  return exitCode === ExitCode.OK ? `✓ ${name} passed` : `✗ ${name} passed, but a limit was missed`;
}
