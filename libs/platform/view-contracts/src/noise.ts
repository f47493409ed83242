/**
 * The rule that decides whether two series of measurements differ. Lists of values, `load compare` and `lab compare` share it.
 *
 * It computes Student's interval for the ratio of the two series. It uses logarithms, because a slow machine changes all
 * figures by a factor.
 */
import { jStat } from 'jstat';

const { mean, variance, normal, studentt } = jStat;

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
  /**
   * Only for turns: their number in each shop of a series. Turns are pairs that were measured one after the other, so a
   * drift of the machine cancels out. The comparison looks after each of them, and stops as soon as it has an answer.
   * Without this, the samples are separate runs.
   */
  readonly turnsByShop?: readonly number[];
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
  /** If turns are undecided, whether one more shop may show a difference. */
  readonly isAhead?: boolean;
}

export function differenceOf(name: string, before: Samples, after: Samples, design: Design): Difference {
  const { questions, turnsByShop, tolerance = DEFAULT_TOLERANCE, asksOnlyIfWorse } = design;
  const tooFew: Difference = { answer: 'undecided', interval: null };
  if (Math.min(before.length, after.length, ...(turnsByShop ?? [])) < MIN_SAMPLES) return tooFew;
  const figure = ruleOf(name);
  const { min = figure.min } = design;
  // Zero has no logarithm, so it counts as half of the smallest value.
  const zero = Math.min(figure.min, ...[...before, ...after].filter((value) => value > 0)) / 2;
  const logsOf = (values: Samples): Samples => values.map((value) => Math.log(Math.max(zero, value)));
  const logs = [logsOf(before), logsOf(after)] as const;
  const estimate = turnsByShop ? pairedEstimate(...logs, turnsByShop) : welchEstimate(...logs);
  const ratio = Math.exp(estimate.log);
  const base = Math.exp(mean(logs[0]));
  const matters = (one: number): boolean => Math.max(one, 1 / one) > 1 + tolerance && base * Math.abs(one - 1) > min;
  const isBetter = (one: number): boolean => one > 1 === (figure.isHigherBetter ?? false);
  const isBeyond = (factor: number, ratios: Samples): boolean =>
    ratios.every((one) => (ratio > 1 ? one : 1 / one) > factor);
  // A difference must clear this ratio, for noise that no interval sees. If each shop does, its interval needs half of it.
  const margin = 1 + tolerance / 2;
  const isLarge = matters(ratio) && isBeyond(margin, estimate.shops?.ratios ?? []);
  if (turnsByShop?.some((turns) => turns < MIN_ROUNDS)) return { ...tooFew, isAhead: isLarge };

  const looks = turnsByShop ? LOOKS : 1;
  const interval = intervalOf(estimate, questions, looks, 1);
  const isClear = turnsByShop
    ? turnsByShop.length >= MIN_SHOPS && isBeyond(Math.sqrt(margin), interval)
    : isBeyond(margin, interval);
  if (isLarge && isClear) return { answer: isBetter(ratio) ? 'better' : 'worse', interval };
  if (!interval.some((end) => matters(end) && !(asksOnlyIfWorse && isBetter(end)))) return { answer: 'same', interval };
  if (turnsByShop === undefined) return { answer: 'undecided', interval };
  const withNextShop = intervalOf(estimate, questions, looks, 1 + 1 / turnsByShop.length);
  return { answer: 'undecided', interval, isAhead: isLarge && isBeyond(1, withNextShop) };
}

export const differs = ({ answer }: Difference): boolean => answer === 'better' || answer === 'worse';

/** The logarithm of a ratio, with the standard error and the degrees of freedom of its samples. */
interface Estimate {
  readonly log: number;
  readonly error: number;
  readonly degrees: number;
  /** The ratio in each pair of shops, and the standard error from their luck, which further turns do not reduce. */
  readonly shops?: { readonly ratios: Samples; readonly error: number };
}

/** Each pair of shops has the same weight, however many turns it took. */
function pairedEstimate(before: Samples, after: Samples, turnsByShop: Samples): Estimate {
  const logs = after.slice(0, before.length).map((value, index) => value - (before[index] ?? value));
  const degrees = logs.length - turnsByShop.length;
  const groups = turnsByShop.map((turns) => logs.splice(0, turns));
  const means = groups.map((group) => mean(group));
  const ofTurn = groups.reduce((sum, group) => sum + (group.length - 1) * variance(group, true), 0) / degrees;
  const ofMean = mean(groups.map((group) => ofTurn / group.length));
  const estimate = { log: mean(means), error: Math.sqrt(ofMean / groups.length), degrees };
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
