import { callerPath, compareStudies, findRun, resultJson, terminalStudyComparison } from '@seatlog/load-tests';
import type { Context } from '../context.ts';
import { printOutcome } from './print-result.ts';

interface CompareOptions {
  /** In percent. */
  readonly tolerance?: number;
  readonly results?: string;
  readonly json?: true;
}

export function runComparison(context: Context, before: string, after: string, options: CompareOptions): number {
  const { tolerance, results } = options;
  const read = (name: string) => findRun(name, results === undefined ? undefined : callerPath(results)).read();
  const comparison = compareStudies(read(before), read(after), tolerance === undefined ? undefined : tolerance / 100);
  printOutcome(
    context,
    options,
    (isResultLast) => terminalStudyComparison(comparison, isResultLast),
    resultJson(comparison),
  );
  return comparison.exitCode;
}
