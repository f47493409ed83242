/** A line of `cells.jsonl`: the results of all attempts with one combination of settings. */
import type { Settings } from '../plan/settings.ts';
import type { Attempt } from '../run-folder/attempt.ts';
import type { Outcome, VerdictName } from '../verdict.ts';

export type GradeName = 'quotable' | 'comparable' | 'worthless';
export type Word = 'higher' | 'lower' | 'no difference shown' | 'too few attempts' | 'baseline';

/** The sum over all attempts, including the noisy ones. */
export interface CellOutcome extends Outcome {
  readonly asExpected: boolean | null;
  readonly attemptsWithAny: number;
}

export interface Figure {
  readonly median: number;
  readonly low: number;
  readonly high: number;
  readonly repeats: number;
  /** One value per attempt. */
  readonly values: readonly number[];
  /** Ratios within rounds. null for the baseline, and with fewer than three rounds. */
  readonly toBaseline: readonly [median: number, low: number, high: number] | null;
  readonly word?: Word;
}

export interface Cell {
  readonly run: string;
  readonly cell: string;
  readonly settings: Settings;
  readonly grade: GradeName;
  readonly verdict: Readonly<Partial<Record<VerdictName, CellOutcome>>>;
  /** Lacks the figures that were not measured, and the speeds of a worthless run. */
  readonly figures: Readonly<Record<string, Figure>>;
  readonly attempts: readonly Attempt[];
}
