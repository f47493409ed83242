/** `seatlog load compare` for lists, matrices and studies: compares each value of each question with its namesake. Pure. */
import { CommandError, terminalText } from '@seatlog/runtime';
import type { Run } from '../../run/run-folder/attempt.ts';
import type { StoredRun } from '../../run/run-folder/run-folder.ts';
import { ExitCode, worstExitCode } from '../../run/runner/exit-code.ts';
import { isComplete } from '../../run/statistics/compare-values.ts';
import { paragraphs, verdictText } from '../text.ts';
import { compareLoads, type LoadComparison, markOf, terminalLoadComparison } from './gate.ts';
import { flagsOf } from './test-result.ts';

export interface StudyComparison {
  readonly ok: boolean;
  readonly exitCode: number;
  readonly before: string;
  readonly after: string;
  /** `name` is the question and the value, such as `acks --acks 1`. `comparison` is null if a side has no result. */
  readonly parts: readonly { readonly name: string; readonly comparison: LoadComparison | null }[];
}

/** Returns one run for each value. */
function partsOf(stored: StoredRun): Map<string, Run> {
  const parts = (stored.questions ?? [stored]).flatMap((run) =>
    run.plan.cells.map((cell): [string, Run] => {
      const flags = flagsOf({ ...run.plan, dimensions: run.plan.dimensions.toSorted(byName) }, cell);
      const attempts = run.attempts.filter((attempt) => attempt.cell === cell.cell);
      const name = `${stored.questions ? run.plan.name : ''} ${flags}`.trim();
      return [name, { ...run, plan: { ...run.plan, cells: [cell] }, attempts }];
    }),
  );
  return new Map(parts);
}

const byName = (a: { name: string }, b: { name: string }): number => a.name.localeCompare(b.name);

/** Two single tests get a plain `LoadComparison`. */
export function compareStudies(
  before: StoredRun,
  after: StoredRun,
  tolerance?: number,
): LoadComparison | StudyComparison {
  const [earlier, later] = [partsOf(before), partsOf(after)];
  if (earlier.has('') && later.has('')) return compareLoads(before, after, tolerance);
  if (new Set(earlier.keys()).isDisjointFrom(later))
    throw new CommandError(`${before.plan.run} and ${after.plan.run} have no question or value in common.`);
  const parts = [...new Set([...later.keys(), ...earlier.keys()])].map((name) => {
    const [first, second] = [earlier, later].map((side) => side.get(name));
    const haveResults = first?.attempts.some(isComplete) && second?.attempts.some(isComplete);
    return { name, comparison: haveResults && first && second ? compareLoads(first, second, tolerance) : null };
  });
  const codes = parts.map(({ comparison }) => comparison?.exitCode ?? ExitCode.NO_RESULT);
  // A value that is clearly worse decides, even if others are undecided.
  const isWorse = codes.includes(ExitCode.THRESHOLD) && !codes.includes(ExitCode.UNEXPECTED);
  const exitCode = isWorse ? ExitCode.THRESHOLD : worstExitCode(codes);
  return { ok: exitCode === ExitCode.OK, exitCode, before: before.plan.run, after: after.plan.run, parts };
}

export function terminalStudyComparison(result: LoadComparison | StudyComparison, isResultLast = false): string {
  if (!('parts' in result)) return terminalLoadComparison(result, isResultLast);
  const answers = result.parts.map(({ name, comparison }) => {
    const { exitCode = ExitCode.NO_RESULT, verdict = ['Only one side has a result, or neither.'] } = comparison ?? {};
    return verdictText(markOf({ exitCode }), [terminalText(`${name}: ${verdict[0]}`)]);
  });
  const details = result.parts.flatMap(({ name, comparison }) =>
    comparison ? `== ${terminalText(name)}\n${terminalLoadComparison(comparison)}` : [],
  );
  return paragraphs(...details.toSpliced(isResultLast ? details.length : 0, 0, answers.join('\n')));
}
