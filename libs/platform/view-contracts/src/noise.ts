/**
 * The rule that decides whether two series of measurements differ. Lists of values, `load compare`, `lab compare` and the
 * control room share it, so it runs in browsers too.
 *
 * It computes Student's interval for the ratio of the two series. It uses logarithms, because a slow machine changes all
 * figures by a factor.
 */
// @ts-expect-error jStat has no type declarations.
import jStat from 'jstat';

const { mean, variance, studentt } = jStat as {
  readonly mean: (values: Samples) => number;
  readonly variance: (values: Samples, isSample: true) => number;
  readonly studentt: { inv(probability: number, degreesOfFreedom: number): number };
};

export const DEFAULT_TOLERANCE = 0.2;
/** Fewer samples say too little about their noise. */
export const MIN_SAMPLES = 3;
/** The probability with which a whole comparison may name a false winner. */
const RISK = 0.05;
/** Successive looks share most of their samples, so all looks of a comparison risk about as much as this many separate ones. */
const LOOKS = 4;
/**
 * The risk of a false "same" at one look. Only a long series can show that answer on a noisy machine, so most of `RISK` is
 * kept for the last look, as in the Haybittle-Peto rule of clinical trials.
 */
const SAME_RISK = { early: 0.005, last: 0.035 };
/** A prediction of the samples that are needed is rough, so it is one of these. */
const COUNTS = [5, 10, 20, 40, 100];

/**
 * The first row that matches the name of a figure applies. `min` is the smallest change that counts, so that 2 ms against
 * 3 ms is no regression. `partFactor` is the smallest ratio that the parts of a single run can show. They share some of their
 * noise, which no interval can see. A busy machine can only add time, so the fastest order needs the smallest ratio.
 */
const FIGURES = [
  { names: /PerSecond$/, min: 1, partFactor: 1.25, isHigherBetter: true },
  { names: /Share$/, min: 0.01, partFactor: 1.25 },
  { names: /^(min|confirmMin)Ms$/, min: 15, partFactor: 1.25 },
  { names: /^p50Ms$/, min: 10, partFactor: 2 },
  { names: /^p99Ms$/, min: 100, partFactor: 2 },
  // Confirmations, and the steps of a fan.
  { names: /P50Ms$/, min: 250, partFactor: 2 },
  { names: /Ms$/, min: 500, partFactor: 2 },
];
const COUNT = { min: 1, partFactor: 1.25, isHigherBetter: false };

type Samples = readonly number[];
type Interval = readonly [low: number, high: number];

export interface Design {
  /**
   * `turns` are pairs that were measured one after the other, so a drift of the machine cancels out. `repeats` are separate
   * runs. `parts` are successive periods of one run, and must not come from a saturated machine.
   */
  readonly samples: 'turns' | 'repeats' | 'parts';
  /** How many pairs and figures the comparison judges. Each is one more chance of a false winner. */
  readonly questions: number;
  /** Whether the comparison looks after each round, and stops as soon as it has an answer. */
  readonly isSequential?: boolean;
  /** Whether the time of such a comparison is up, so that it will not look again. If missing, all looks are alike. */
  readonly isLastLook?: boolean | undefined;
  /** The share by which two figures may differ and still be the same. */
  readonly tolerance?: number;
  /** Replaces the smallest change that counts. */
  readonly min?: number;
}

export interface Difference {
  /** What the second series is, compared with the first. */
  readonly answer: 'better' | 'worse' | 'same' | 'undecided';
  /** Of the second series divided by the first. Null with too few samples. */
  readonly interval: Interval | null;
  /** If undecided, the length of both series that would probably decide it. Missing if it is above 100. */
  readonly countNeeded?: number;
}

export function differenceOf(name: string, before: Samples, after: Samples, design: Design): Difference {
  const count = Math.min(before.length, after.length);
  if (count < MIN_SAMPLES) return { answer: 'undecided', interval: null, countNeeded: MIN_SAMPLES };
  const figure = FIGURES.find(({ names }) => names.test(name)) ?? COUNT;
  const { samples, questions, isSequential, isLastLook, tolerance = DEFAULT_TOLERANCE, min = figure.min } = design;
  // Zero has no logarithm, so it counts as half of the smallest value.
  const zero = Math.min(figure.min, ...[...before, ...after].filter((value) => value > 0)) / 2;
  const logsOf = (values: Samples): Samples => values.map((value) => Math.log(Math.max(zero, value)));
  const estimate = (samples === 'turns' ? pairedEstimate : welchEstimate)(logsOf(before), logsOf(after));
  const [ratio, base] = [Math.exp(estimate.log), Math.exp(mean(logsOf(before)))];
  const matters = (one: number, factor: number): boolean =>
    Math.max(one, 1 / one) > factor && base * Math.abs(one - 1) > min;
  const isLarge = matters(ratio, Math.max(1 + tolerance, samples === 'parts' ? figure.partFactor : 1));
  // Two equal shops can differ a little for as long as they run. An interval must therefore also stay clear of this ratio.
  const margin = 1 + tolerance / 2;
  const risk = RISK / (isSequential ? LOOKS : 1);
  const sameRisk = isLastLook === undefined ? risk : SAME_RISK[isLastLook ? 'last' : 'early'];

  const judge = (growth: number): Difference => {
    const ofWinner = intervalOf(estimate, risk / questions, growth);
    if (isLarge && (ofWinner[0] > margin || ofWinner[1] < 1 / margin))
      return { answer: ratio > 1 === (figure.isHigherBetter ?? false) ? 'better' : 'worse', interval: ofWinner };
    // Values are the same only if every question says so. More questions therefore add no risk to this answer.
    const ofSame = intervalOf(estimate, sameRisk, growth);
    if (!ofSame.some((end) => matters(end, 1 + tolerance))) return { answer: 'same', interval: ofSame };
    return { answer: 'undecided', interval: ofSame[1] > ofWinner[1] ? ofSame : ofWinner };
  };
  const difference = judge(1);
  if (difference.answer !== 'undecided') return difference;
  const countNeeded = COUNTS.find((more) => more > count && judge(more / count).answer !== 'undecided');
  return countNeeded === undefined ? difference : { ...difference, countNeeded };
}

export const differs = ({ answer }: Difference): boolean => answer === 'better' || answer === 'worse';

/** The logarithm of a ratio, with its standard error and degrees of freedom. */
interface Estimate {
  readonly log: number;
  readonly error: number;
  readonly degrees: number;
}

function pairedEstimate(before: Samples, after: Samples): Estimate {
  const logs = after.slice(0, before.length).map((value, index) => value - (before[index] ?? value));
  return { log: mean(logs), error: Math.sqrt(variance(logs, true) / logs.length), degrees: logs.length - 1 };
}

function welchEstimate(before: Samples, after: Samples): Estimate {
  const [one, other] = [variance(before, true) / before.length, variance(after, true) / after.length];
  const degrees = (one + other) ** 2 / (one ** 2 / (before.length - 1) + other ** 2 / (after.length - 1));
  return { log: mean(after) - mean(before), error: Math.sqrt(one + other), degrees };
}

/** `risk` applies to each end. A `growth` above 1 predicts the interval of that many times the samples. */
function intervalOf({ log, error, degrees }: Estimate, risk: number, growth: number): Interval {
  const width = error === 0 ? 0 : (studentt.inv(1 - risk, (degrees + 1) * growth - 1) * error) / Math.sqrt(growth);
  return [Math.exp(log - width), Math.exp(log + width)];
}
