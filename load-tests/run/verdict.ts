export const verdictNames = ['lost', 'duplicated', 'reordered', 'oversold', 'undecided'] as const;
export type VerdictName = (typeof verdictNames)[number];

/** What theory predicts. `certain` means: in at least one attempt of a cell. */
export type Expectation = 'none' | 'possible' | 'certain';

export const MAX_EXAMPLES = 20;

export interface Outcome {
  /** null if it could not be determined. */
  readonly found: number | null;
  readonly examined: number;
  readonly expected: Expectation;
  readonly examples: readonly string[];
}

export type Verdict = Readonly<Partial<Record<VerdictName, Outcome>>>;

/** Returns null if the outcome could not be determined. */
export function isAsExpected({ found, expected }: Pick<Outcome, 'found' | 'expected'>): boolean | null {
  if (found === null) return null;
  return expected === 'possible' || found > 0 === (expected === 'certain');
}
