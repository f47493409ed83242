/**
 * The result of `seatlog load`. Every format renders this object and nothing else, so they all show the same numbers.
 * It is also the JSON, which docs/reference/load-tests.md describes. Pure.
 */
import type { Run } from '../../run/run-folder/attempt.ts';
import { ExitCode, loadExitCode } from '../../run/runner/exit-code.ts';
import { mainAttempt, outcomeOfRun } from '../../run/statistics/load-figures.ts';
import type { Report } from '../report.ts';
import { type Comparison, comparisonOf, listConditions } from './comparison.ts';
import { disturbancesOfAll } from './conditions.ts';
import { listVerdict } from './list-verdict.ts';
import { type TestResult, testResultOf } from './test-result.ts';

/** With several tests, `outcome`, `verdict` and `disturbances` are those of the run. The other fields of `TestResult` describe the one with the worst outcome, and among equals the median p99. */
export interface LoadResult extends TestResult {
  /** Whether the run was complete, its checks passed, and it met its limits with at least one value. */
  readonly ok: boolean;
  readonly exitCode: number;
  readonly name: string;
  readonly question: string | null;
  /** The study that repeats the run. Null if the run did not record it. */
  readonly file: string | null;
  readonly command: string;
  readonly createdAt: string;
  /** Each test, if there were several. */
  readonly tests: readonly TestResult[];
  /** Only of a list. */
  readonly comparison: Comparison | null;
}

export function loadResultOf(run: Run): LoadResult {
  const { plan, attempts } = run;
  const tests = attempts.map((attempt) => testResultOf(plan, attempt));
  const main = tests.find((_, index) => attempts[index] === mainAttempt(run)) ?? testResultOf(plan, undefined);
  const exitCode = loadExitCode(run);
  const comparison = plan.cells.length > 1 ? comparisonOf(run, tests) : null;
  const isCutShort = exitCode === ExitCode.INTERRUPTED && main.outcome !== 'interrupted';
  const interruption = isCutShort
    ? [`The run was interrupted after ${tests.length} of ${plan.order.length} tests.`]
    : [];
  const disturbances = disturbancesOfAll([run]);
  const sentences = comparison
    ? listVerdict(run, comparison, tests)
    : [...main.verdict.filter((text) => !main.disturbances.includes(text)), ...whichTest(main, tests), ...interruption];
  return {
    ok: exitCode === ExitCode.OK,
    exitCode,
    name: plan.name,
    question: plan.question,
    file: plan.load?.file ?? null,
    command: plan.command,
    createdAt: plan.createdAt,
    ...main,
    outcome: outcomeOfRun(run),
    verdict: [...sentences, ...disturbances],
    disturbances,
    ...(comparison && { conditions: listConditions(run, comparison, tests) }),
    tests: tests.length > 1 ? tests : [],
    comparison,
  };
}

function whichTest({ repeat }: TestResult, tests: readonly TestResult[]): string[] {
  const passed = tests.filter(({ outcome }) => outcome === 'passed').length;
  return tests.length > 1 ? [`This was test ${repeat} of ${tests.length}, of which ${passed} passed.`] : [];
}

/** Whether a list has passed without all its values. That can be the "no" to its question, so it gets no tick. */
export const isMixed = ({ outcome, comparison }: LoadResult): boolean =>
  outcome === 'passed' && comparison !== null && comparison.values.some(({ met }) => !met);

/** `!` marks a run that was not judged, or that has passed but was disturbed. */
export function markOf(result: LoadResult): Report['mark'] {
  const { outcome, disturbances } = result;
  if (outcome === 'interrupted' || outcome === 'inconclusive') return '!';
  if (outcome !== 'passed') return '✗';
  return disturbances.length > 0 ? '!' : isMixed(result) ? '→' : '✓';
}
