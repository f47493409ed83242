import type { Run } from '../run-folder/attempt.ts';
import { type LoadOutcome, outcomeOfRun } from '../statistics/load-figures.ts';
import { missedThresholds, type RunSummary } from '../statistics/summarize-run.ts';

/** `THRESHOLD` means that all checks have passed, but the run has missed a threshold. */
export const ExitCode = { OK: 0, UNEXPECTED: 1, NO_RESULT: 2, NOISY: 3, THRESHOLD: 99, INTERRUPTED: 130 } as const;

/** Damage counts most, and an answer that is missing more than one that misses a limit. */
export function worstExitCode(codes: readonly number[]): number {
  const { UNEXPECTED, INTERRUPTED, NO_RESULT, NOISY, THRESHOLD, OK } = ExitCode;
  return [UNEXPECTED, INTERRUPTED, NO_RESULT, NOISY, THRESHOLD].find((code) => codes.includes(code)) ?? OK;
}

export function exitCodeOf(summary: RunSummary): number {
  const { plan, attempts, cells, grade } = summary;
  if (plan.load !== undefined) return loadExitCode(summary);
  const outcomes = cells.flatMap(({ verdict }) => Object.values(verdict).map(({ asExpected }) => asExpected));
  if (outcomes.includes(false) || attempts.some(({ violations }) => violations.length > 0)) return ExitCode.UNEXPECTED;
  if (outcomes.includes(null) || cells.some((cell) => cell.attempts.every(({ status }) => status === 'failed')))
    return ExitCode.NO_RESULT;
  // A single measurement has no twin, so it can never get a better grade.
  if (plan.asks === 'speed' && plan.order.length > 1 && grade.name === 'worthless') return ExitCode.NOISY;
  return missedThresholds(summary).length > 0 ? ExitCode.THRESHOLD : ExitCode.OK;
}

const loadExitCodes: Readonly<Record<LoadOutcome, number>> = {
  'failed-check': ExitCode.UNEXPECTED,
  'no-result': ExitCode.NO_RESULT,
  'missed-threshold': ExitCode.THRESHOLD,
  inconclusive: ExitCode.NO_RESULT,
  passed: ExitCode.OK,
  interrupted: ExitCode.INTERRUPTED,
};

export const loadExitCode = (run: Run): number => loadExitCodes[outcomeOfRun(run)];
