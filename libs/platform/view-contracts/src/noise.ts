/**
 * The rule that decides whether two series of measurements differ. Lists of values, `load compare`, `lab compare` and the
 * control room share it, so it runs in browsers too.
 *
 * It computes Student's interval for the ratio of the two series. It uses logarithms, because a slow machine changes all
 * figures by a factor.
 */
// @ts-expect-error jStat has no type declarations.
import jStat from 'jstat';

const { mean, variance, normal, studentt } = jStat as {
  readonly mean: (values: Samples) => number;
  readonly variance: (values: Samples, isSample: true) => number;
  readonly normal: { inv(probability: number, mean: number, deviation: number): number };
  readonly studentt: { inv(probability: number, degreesOfFreedom: number): number };
};

export const DEFAULT_TOLERANCE = 0.2;
/** Fewer samples say too little about their noise. */
export const MIN_SAMPLES = 3;
/** The turns that each shop must take before there is an answer. Fewer take only seconds, which one pause can spoil. */
export const MIN_ROUNDS = 5;
/** A value must win in this many shops, because one shop can be lucky for as long as it runs. */
export const MIN_SHOPS = 2;
/** At least this share of the intervals contains the true ratio. */
export const CONFIDENCE = 0.95;
/** The risk at each end of an interval. */
const RISK = (1 - CONFIDENCE) / 2;
/**
 * The standard deviation of the speed of equal shops at their CPU limit. A comparison has too few shops to measure it,
 * so it assumes at least this much. A figure that hardly varies between turns is set by the load or by waiting instead.
 * Its shops are assumed to differ by `turnFactor` times the deviation of its turns.
 *
 * The figure is cautious: it comes from three equal shops on two busy cores. On quiet ones, 20 pairs of shops differed by
 * 5 %, nearly all of it from the noise of their turns.
 */
const SHOP_NOISE = { deviation: 0.06, turnFactor: 2 };
/** Successive looks share most of their samples, so all looks of a comparison risk about as much as this many separate ones. */
const LOOKS = 4;
/** A prediction of the samples that are needed is rough, so it is one of these. */
const COUNTS = { samples: [5, 10, 20, 40, 100], shops: [MIN_SHOPS, 3, 5, 10] };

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
  /** If successive turns share their shops, the number of turns in each shop of a series. */
  readonly turnsByShop?: readonly number[];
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
  /** If undecided, the samples that would probably decide it, or the shops with `turnsByShop`. Missing if too many. */
  readonly countNeeded?: number;
  /** If undecided, whether the second series may win with one more shop. */
  readonly isAhead?: boolean;
}

export function differenceOf(name: string, before: Samples, after: Samples, design: Design): Difference {
  const { samples, questions, isSequential, turnsByShop, tolerance = DEFAULT_TOLERANCE } = design;
  const count = Math.min(before.length, after.length);
  const tooFew: Difference = {
    answer: 'undecided',
    interval: null,
    countNeeded: turnsByShop ? MIN_SHOPS : MIN_SAMPLES,
  };
  if (Math.min(count, ...(turnsByShop ?? [])) < MIN_SAMPLES) return tooFew;
  const figure = FIGURES.find(({ names }) => names.test(name)) ?? COUNT;
  const { min = figure.min } = design;
  // Zero has no logarithm, so it counts as half of the smallest value.
  const zero = Math.min(figure.min, ...[...before, ...after].filter((value) => value > 0)) / 2;
  const logsOf = (values: Samples): Samples => values.map((value) => Math.log(Math.max(zero, value)));
  const logs = [logsOf(before), logsOf(after)] as const;
  const estimate = samples === 'turns' ? pairedEstimate(...logs, turnsByShop) : welchEstimate(...logs);
  const ratio = Math.exp(estimate.log);
  const base = Math.exp(mean(logs[0]));
  const matters = (one: number, factor: number): boolean =>
    Math.max(one, 1 / one) > factor && base * Math.abs(one - 1) > min;
  const isBetter = ratio > 1 === (figure.isHigherBetter ?? false);
  const isBeyond = (factor: number, ratios: Samples): boolean =>
    ratios.every((one) => (ratio > 1 ? one : 1 / one) > factor);
  // A winner must clear this ratio, for noise that no interval sees. If each of its shops does, its interval needs half of it.
  const margin = 1 + tolerance / 2;
  const isLarge =
    matters(ratio, Math.max(1 + tolerance, samples === 'parts' ? figure.partFactor : 1)) &&
    isBeyond(margin, estimate.shops?.ratios ?? []);
  if (turnsByShop?.some((turns) => turns < MIN_ROUNDS)) return { ...tooFew, isAhead: isBetter && isLarge };

  const [present, counts] = turnsByShop ? [turnsByShop.length, COUNTS.shops] : [count, COUNTS.samples];
  const intervalWith = (planned: number): Interval =>
    intervalOf(estimate, questions, isSequential ? LOOKS : 1, planned / present);
  const judge = (planned: number): Difference => {
    const interval = intervalWith(planned);
    const isClear = turnsByShop
      ? planned >= MIN_SHOPS && isBeyond(Math.sqrt(margin), interval)
      : isBeyond(margin, interval);
    if (isLarge && isClear) return { answer: isBetter ? 'better' : 'worse', interval };
    return { answer: interval.some((end) => matters(end, 1 + tolerance)) ? 'undecided' : 'same', interval };
  };
  const difference = judge(present);
  if (difference.answer !== 'undecided') return difference;
  const countNeeded = counts.find((more) => more > present && judge(more).answer !== 'undecided');
  const lead = turnsByShop && { isAhead: isBetter && isLarge && isBeyond(1, intervalWith(present + 1)) };
  return { ...difference, ...lead, ...(countNeeded !== undefined && { countNeeded }) };
}

export const differs = ({ answer }: Difference): boolean => answer === 'better' || answer === 'worse';

/** Whether an interval shows a difference, however small, in the two decimals that reports print. */
export const excludesEquality = (interval: readonly number[] | null | undefined): boolean =>
  Boolean(interval?.every((end) => end > 1.005) || interval?.every((end) => end < 0.995));

/** The logarithm of a ratio, with the standard error and the degrees of freedom of its samples. */
interface Estimate {
  readonly log: number;
  readonly error: number;
  readonly degrees: number;
  /** The ratio in each pair of shops, and the standard error from their luck, which further turns do not reduce. */
  readonly shops?: { readonly ratios: Samples; readonly error: number };
}

/** Each pair of shops has the same weight, however many turns it took. */
function pairedEstimate(before: Samples, after: Samples, turnsByShop?: Samples): Estimate {
  const logs = after.slice(0, before.length).map((value, index) => value - (before[index] ?? value));
  const degrees = logs.length - (turnsByShop?.length ?? 1);
  const groups = turnsByShop?.map((turns) => logs.splice(0, turns)) ?? [logs];
  const means = groups.map((group) => mean(group));
  const ofTurn = groups.reduce((sum, group) => sum + (group.length - 1) * variance(group, true), 0) / degrees;
  const ofMean = mean(groups.map((group) => ofTurn / group.length));
  const estimate = { log: mean(means), error: Math.sqrt(ofMean / groups.length), degrees };
  if (turnsByShop === undefined) return estimate;
  const assumedFor = (series: Samples): number =>
    Math.min(SHOP_NOISE.deviation ** 2, SHOP_NOISE.turnFactor ** 2 * variance(series, true));
  const observed = groups.length > 1 ? variance(means, true) - ofMean : 0;
  const ofShops = Math.max(assumedFor(before) + assumedFor(after), observed);
  return { ...estimate, shops: { ratios: means.map(Math.exp), error: Math.sqrt(ofShops / groups.length) } };
}

function welchEstimate(before: Samples, after: Samples): Estimate {
  const one = variance(before, true) / before.length;
  const other = variance(after, true) / after.length;
  const degrees = (one + other) ** 2 / (one ** 2 / (before.length - 1) + other ** 2 / (after.length - 1));
  return { log: mean(after) - mean(before), error: Math.sqrt(one + other), degrees };
}

/**
 * Returns the interval of the ratio. A `growth` above 1 predicts that of so many times the samples.
 *
 * Any question can show a difference, so they share the risk of an end that excludes 1. Values are the same only if every
 * question says so, which is why the other ends keep the whole risk.
 */
function intervalOf(
  { log, error, degrees, shops }: Estimate,
  questions: number,
  looks: number,
  growth: number,
): Interval {
  const widthAt = (risk: number): number => {
    const ofSamples = error === 0 ? 0 : studentt.inv(1 - risk / looks, (degrees + 1) * growth - 1) * error;
    return Math.hypot(ofSamples, normal.inv(1 - risk, 0, 1) * (shops?.error ?? 0)) / Math.sqrt(growth);
  };
  const narrow = widthAt(RISK);
  const wide = widthAt(RISK / questions);
  const lowEnd = (middle: number): number => Math.min(middle - narrow, Math.max(0, middle - wide));
  return [Math.exp(lowEnd(log)), Math.exp(-lowEnd(-log))];
}
