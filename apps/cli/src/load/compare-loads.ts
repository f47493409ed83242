import { callerPath, compareLoads, findRun, resultJson, terminalLoadComparison } from '@seatlog/load-tests';
import type { Context } from '../context.ts';

interface CompareOptions {
  /** In percent. */
  readonly tolerance?: number;
  readonly results?: string;
  readonly json?: true;
}

export function runComparison(context: Context, before: string, after: string, options: CompareOptions): number {
  const { tolerance, results } = options;
  const read = (name: string) => findRun(name, results === undefined ? undefined : callerPath(results)).read();
  const comparison = compareLoads(read(before), read(after), tolerance === undefined ? undefined : tolerance / 100);
  printOutcome(
    context,
    options,
    (isResultLast) => terminalLoadComparison(comparison, isResultLast),
    resultJson(comparison),
  );
  return comparison.exitCode;
}

/** A terminal shows the end of the output, so the verdict comes last there. In a file or a pipe, it comes first. */
export function printOutcome(
  context: Context,
  { json }: CompareOptions,
  text: (isResultLast: boolean) => string,
  line: string,
): void {
  if (json) context.note(text(false));
  context.print(`${json ? line : text(context.terminal.stdout.isTTY === true)}\n`);
}
