/**
 * The result of `seatlog load`. Every format renders this object and nothing else, so they all show the same numbers.
 * It is also the JSON, which docs/reference/load-tests.md describes. Pure.
 */
import type { Run } from '../../engine/run-folder/attempt.ts';
import { ExitCode, loadExitCode } from '../../engine/runner/exit-code.ts';
import { mainAttempt } from '../../engine/statistics/load-figures.ts';
import { type Comparison, comparisonOf, listConditions, listVerdict } from './comparison.ts';
import { type TestResult, testResultOf } from './test-result.ts';

/** With several tests, the fields of `TestResult` describe the one with the worst outcome, and among equals the median p99. */
export interface LoadResult extends TestResult {
  /** Whether the run was complete, its checks passed and its thresholds held. */
  readonly ok: boolean;
  readonly exitCode: number;
  readonly name: string;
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
  return {
    ok: exitCode === ExitCode.OK,
    exitCode,
    name: plan.name,
    command: plan.command,
    createdAt: plan.createdAt,
    ...main,
    outcome: isCutShort ? 'interrupted' : main.outcome,
    verdict: [
      ...(comparison ? listVerdict(comparison, tests) : [...main.verdict, ...whichTest(main, tests)]),
      ...interruption,
    ],
    ...(comparison && {
      hints: comparison.values.flatMap(({ value, repeat }) => {
        const { hints = [] } = tests.find((test) => test.value === value && test.repeat === repeat) ?? {};
        return hints.map((hint) => `${value}: ${hint}`);
      }),
      conditions: listConditions(run, tests),
    }),
    tests: tests.length > 1 ? tests : [],
    comparison,
  };
}

function whichTest({ repeat }: TestResult, tests: readonly TestResult[]): string[] {
  const passed = tests.filter(({ outcome }) => outcome === 'passed').length;
  return tests.length > 1 ? [`This was test ${repeat} of ${tests.length}, of which ${passed} passed.`] : [];
}

/** `!` marks a run that has passed or was not judged, but needs a look. A list expects some of its values to fall behind. */
export function markOf({ outcome, keptUp, figures, comparison, tests, disturbances }: LoadResult): '✓' | '!' | '✗' {
  if (outcome === 'interrupted' || outcome === 'inconclusive') return '!';
  if (outcome !== 'passed') return '✗';
  const wasDisturbed = [disturbances, ...tests.map((test) => test.disturbances)].flat().length > 0;
  const hasFailures = [figures, ...tests.map((test) => test.figures)].some((one) => one['failedBuyers']);
  const isBehind = comparison ? comparison.values.every((value) => value.keptUp === 0) : keptUp === false;
  const isSearch = figures['limitPerSecond'] !== undefined;
  return wasDisturbed || (!isSearch && (hasFailures || isBehind)) ? '!' : '✓';
}
