/**
 * The rule that decides whether two series of measurements differ. Lists of values, `load compare` and `lab compare` share it.
 *
 * It computes Student's interval for the ratio of the two series. It uses logarithms, because a slow machine changes all
 * figures by a factor.
 */
import { jStat } from 'jstat';

const { mean, variance, studentt } = jStat;

export const DEFAULT_TOLERANCE = 0.2;
/** Fewer samples say too little about their noise. */
export const MIN_SAMPLES = 3;
/** At least this share of the intervals contains the true ratio. */
export const CONFIDENCE = 0.95;
/** The risk at each end of an interval. */
const RISK = (1 - CONFIDENCE) / 2;

/**
 * The first row that matches the name of a figure applies. `min` is the smallest change that counts, so that 2 ms against
 * 3 ms is no regression.
 */
const FIGURES = [
  { names: /PerSecond$/, min: 1, isHigherBetter: true },
  { names: /Share$/, min: 0.01 },
  { names: /^cpuMsPerOrder$/, min: 0.1 },
  { names: /^p50Ms$|StageMs$/, min: 10 },
  { names: /^p99Ms$/, min: 100 },
  // Confirmations, and the steps of a fan.
  { names: /P50Ms$/, min: 250 },
  { names: /Ms$/, min: 500 },
];
const COUNT = { min: 1, isHigherBetter: false };

const ruleOf = (name: string) => FIGURES.find(({ names }) => names.test(name)) ?? COUNT;

/** Returns the worst value of a figure that is still the same as `before`. */
export function worstAllowed(name: string, before: number, tolerance: number): number {
  const { min, isHigherBetter } = ruleOf(name);
  if (isHigherBetter) return Math.max(0, Math.min(before / (1 + tolerance), before - min));
  return Math.max(before * (1 + tolerance), before + min);
}

type Samples = readonly number[];
type Interval = readonly [low: number, high: number];

export interface Design {
  /** How many pairs and figures the comparison judges. Each is one more chance of a false winner. */
  readonly questions: number;
  /** The share by which two figures may differ and still be the same. */
  readonly tolerance?: number;
  /** Replaces the smallest change that counts. */
  readonly min?: number;
  /** Whether a series that may be better, but cannot be worse, counts as the same. */
  readonly asksOnlyIfWorse?: boolean;
}

export interface Difference {
  /** What the second series is, compared with the first. */
  readonly answer: 'better' | 'worse' | 'same' | 'undecided';
  /** Of the second series divided by the first. Null with too few samples. */
  readonly interval: Interval | null;
}

export function differenceOf(name: string, before: Samples, after: Samples, design: Design): Difference {
  const { questions, tolerance = DEFAULT_TOLERANCE, asksOnlyIfWorse } = design;
  const tooFew: Difference = { answer: 'undecided', interval: null };
  if (Math.min(before.length, after.length) < MIN_SAMPLES) return tooFew;
  const figure = ruleOf(name);
  const { min = figure.min } = design;
  // Zero has no logarithm, so it counts as half of the smallest value.
  const zero = Math.min(figure.min, ...[...before, ...after].filter((value) => value > 0)) / 2;
  const logsOf = (values: Samples): Samples => values.map((value) => Math.log(Math.max(zero, value)));
  const logs = [logsOf(before), logsOf(after)] as const;
  const estimate = welchEstimate(...logs);
  const ratio = Math.exp(estimate.log);
  const base = Math.exp(mean(logs[0]));
  const matters = (one: number): boolean => Math.max(one, 1 / one) > 1 + tolerance && base * Math.abs(one - 1) > min;
  const isBetter = (one: number): boolean => one > 1 === (figure.isHigherBetter ?? false);
  const interval = intervalOf(estimate, questions);
  // A difference must clear this ratio, for noise that no interval sees.
  const isClear = interval.every((end) => (ratio > 1 ? end : 1 / end) > 1 + tolerance / 2);
  if (matters(ratio) && isClear) return { answer: isBetter(ratio) ? 'better' : 'worse', interval };
  if (!interval.some((end) => matters(end) && !(asksOnlyIfWorse && isBetter(end)))) return { answer: 'same', interval };
  return { answer: 'undecided', interval };
}

export const differs = ({ answer }: Difference): boolean => answer === 'better' || answer === 'worse';

/** The logarithm of a ratio, with the standard error and the degrees of freedom of its samples. */
interface Estimate {
  readonly log: number;
  readonly error: number;
  readonly degrees: number;
}

function welchEstimate(before: Samples, after: Samples): Estimate {
  const one = variance(before, true) / before.length;
  const other = variance(after, true) / after.length;
  const degrees = (one + other) ** 2 / (one ** 2 / (before.length - 1) + other ** 2 / (after.length - 1));
  return { log: mean(after) - mean(before), error: Math.sqrt(one + other), degrees };
}

/**
 * Returns the interval of the ratio.
 *
 * Any question can show a difference, so they share the risk of an end that excludes 1. Values are the same only if every
 * question says so, which is why the other ends keep the whole risk.
 */
function intervalOf({ log, error, degrees }: Estimate, questions: number): Interval {
  const widthAt = (risk: number): number => (error === 0 ? 0 : studentt.inv(1 - risk, degrees) * error);
  const narrow = widthAt(RISK);
  const wide = widthAt(RISK / questions);
  const lowEnd = (middle: number): number => Math.min(middle - narrow, Math.max(0, middle - wide));
  return [Math.exp(lowEnd(log)), Math.exp(-lowEnd(-log))];
}
