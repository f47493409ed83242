import { judgeThresholds, limitOf } from '../statistics/load-figures.ts';
import type { RunSummary } from '../statistics/summarize-run.ts';
import { missedThresholds } from '../statistics/thresholds.ts';

export const ExitCode = { OK: 0, UNEXPECTED: 1, NO_RESULT: 2, NOISY: 3, THRESHOLD: 99, INTERRUPTED: 130 } as const;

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

/** Unlike an experiment, a load test also fails if its settings allow the damage. */
function loadExitCode({ plan: { load }, attempts: [attempt] }: RunSummary): number {
  if (attempt === undefined || attempt.status === 'failed') return ExitCode.NO_RESULT;
  const { undecided: _, ...damages } = attempt.verdict;
  if (attempt.violations.length > 0 || Object.values(damages).some(({ found }) => found !== 0))
    return ExitCode.UNEXPECTED;
  const hasHeld = load?.findsLimit
    ? limitOf(attempt).held !== undefined
    : judgeThresholds(load?.thresholds ?? [], attempt).every(({ held }) => held);
  return hasHeld ? ExitCode.OK : ExitCode.THRESHOLD;
}
