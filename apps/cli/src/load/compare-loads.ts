import { callerPath, compareLoads, findRun, terminalLoadComparison } from '@seatlog/load-tests';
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
    JSON.stringify(comparison),
  );
  return comparison.exitCode;
}

/** A person at a terminal gets the result as the last thing, and a program gets a last line of JSON. */
export function printOutcome(
  context: Context,
  { json }: CompareOptions,
  text: (isResultLast: boolean) => string,
  line: string,
): void {
  const isForPerson = !json && context.terminal.stdout.isTTY === true;
  if (json) context.note(text(false));
  else context.print(`${text(isForPerson)}\n`);
  if (!isForPerson) context.print(`${line}\n`);
}
