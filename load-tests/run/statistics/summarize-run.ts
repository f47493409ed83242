/** Combines the attempts of a run into cells. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { Attempt, Capacity, Run } from '../run-folder/attempt.ts';
import { isAsExpected, MAX_EXAMPLES, type Outcome, type VerdictName, verdictNames } from '../verdict.ts';
import { figureNames, figureOf, isSpeed } from './attempt-figures.ts';
import type { Cell, CellOutcome, Figure } from './cell.ts';
import { classifyRatios, distanceFromOne, medianAndRange, MIN_ROUNDS } from './difference.ts';
import { type Grade, gradeRun } from './grade.ts';
import { median } from './median.ts';
import { sum } from './sum.ts';

export interface RunSummary extends Run {
  readonly cells: readonly Cell[];
  readonly grade: Grade;
  /** Names of the figures that answer the question, the most important one first. */
  readonly mainFigures: readonly string[];
  /** The largest distance between the baseline and its twin, by figure. */
  readonly noise: Readonly<Record<string, number>>;
  /** The attempts whose speeds are shown. */
  readonly timedAttempts: readonly Attempt[];
}

export interface SummaryOptions {
  /** Keeps the speeds of a worthless run, including those of noisy attempts. Default: only for a single measurement. */
  readonly showAnyway?: boolean;
}

/** Shares of the tries of an attempt. The figure of a cell is the share of all its tries. */
const SHARES_OF_ATTEMPTS = new Set(['survived']);

export function summarizeRun(run: Run, options: SummaryOptions = {}): RunSummary {
  const { plan, attempts, capacities } = run;
  const measured = attempts.filter(({ status }) => status !== 'failed');
  // After `resume --mixed`, speeds from before the change are not used.
  const current = measured.filter(({ fingerprint }) => isDeepStrictEqual(fingerprint, measured.at(-1)?.fingerprint));
  const quiet = current.filter(({ status }) => status !== 'noisy');
  const requested = plan.figures.length > 0 ? plan.figures : defaultFigures(measured);
  const twinDistances = [...requested.filter(isSpeed), 'p50Ms', 'ratePerSecond']
    // Below the capacity, the rate is the offered one however noisy the machine is.
    .filter((name) => !name.endsWith('PerSecond') || !quiet.some((attempt) => isBaselineWithLatency(attempt, run)))
    .map((name) => new FigureSamples(name, quiet, plan.baseline).twinDistances)
    .find((distances) => distances.length > 0);
  const grade = gradeRun(run, twinDistances ?? []);
  const showAnyway = options.showAnyway === true || plan.order.length === 1;
  const timedAttempts = grade.name !== 'worthless' ? quiet : showAnyway ? current : [];

  const attemptsFor = (name: string): readonly Attempt[] => {
    if (!isSpeed(name)) return measured;
    // The times that an experiment on correctness asks for depend on timeouts and simulated delays
    // more than on the processor.
    return plan.asks === 'correctness' && plan.figures.includes(name) ? current : timedAttempts;
  };
  const names = new Set([...figureNames, ...measured.flatMap(({ figures }) => Object.keys(figures))]);
  const samples = [...names].map((name) => new FigureSamples(name, attemptsFor(name), plan.baseline));
  const cells = plan.cells.map(({ cell, settings }): Cell => {
    const figures: Record<string, Figure> = {};
    const capacity = capacities.find((each) => each.cell === cell);
    if (capacity !== undefined && timedAttempts.length > 0) figures['capacityPerSecond'] = capacityFigure(capacity);
    for (const sample of samples) {
      const figure = sample.figure(cell);
      if (figure !== null) figures[sample.name] = figure;
    }
    const own = attempts.filter((attempt) => attempt.cell === cell);
    return { run: plan.run, cell, settings, grade: grade.name, verdict: combineVerdicts(own), figures, attempts: own };
  });
  const mainFigures = requested.filter((name) => cells.some(({ figures }) => name in figures));
  const noise = Object.fromEntries(samples.flatMap((each) => (each.noise === null ? [] : [[each.name, each.noise]])));
  return { ...run, cells, grade, mainFigures, noise, timedAttempts };
}

function isBaselineWithLatency(attempt: Attempt, { plan }: Run): boolean {
  return attempt.cell === plan.baseline && figureOf(attempt, 'p50Ms') !== undefined;
}

function defaultFigures(attempts: readonly Attempt[]): readonly string[] {
  const hasLoad = attempts.some(({ counts }) => counts.offered > 0);
  if (!hasLoad) return [...new Set(attempts.flatMap(({ figures }) => Object.keys(figures)))];
  return [
    'p50Ms',
    'p99Ms',
    'offeredPerSecond',
    'ratePerSecond',
    'capacityPerSecond',
    'cpuMsPerThousand',
    'leaderlessMs',
  ];
}

/** The values of one figure in all cells. */
class FigureSamples {
  readonly name: string;
  readonly twinDistances: number[] = [];
  readonly #baseline: string;
  readonly #samples: readonly (Pick<Attempt, 'cell' | 'round' | 'twin'> & { readonly value: number })[];
  /** The mean of the baseline and its twin, by round. */
  readonly #references = new Map<number, number>();

  constructor(name: string, attempts: readonly Attempt[], baseline: string) {
    this.name = name;
    this.#baseline = baseline;
    this.#samples = attempts.flatMap((attempt) => {
      const { cell, round, twin } = attempt;
      const value = figureOf(attempt, name);
      return value === undefined ? [] : [{ cell, round, twin, value }];
    });
    const ofBaseline = this.#samples.filter(({ cell, value }) => cell === baseline && value > 0);
    for (const [round, pair] of Map.groupBy(ofBaseline, (sample) => sample.round)) {
      this.#references.set(round, median(pair.map(({ value }) => value)));
      const first = pair.findLast(({ twin }) => !twin);
      const second = pair.findLast(({ twin }) => twin);
      if (first && second) this.twinDistances.push(distanceFromOne(second.value / first.value));
    }
  }

  get noise(): number | null {
    return this.twinDistances.length === 0 ? null : Math.max(...this.twinDistances);
  }

  figure(cell: string): Figure | null {
    const samples = this.#samples.filter((sample) => sample.cell === cell);
    if (samples.length === 0) return null;
    const values = samples.map(({ value }) => value);
    const repeats = values.length;
    if (SHARES_OF_ATTEMPTS.has(this.name)) {
      const share = sum(values) / repeats;
      return { median: share, low: share, high: share, repeats, values: [], toBaseline: null };
    }
    const [middle, low, high] = medianAndRange(values);
    const figure = { median: middle, low, high, repeats, values, toBaseline: null };
    if (cell === this.#baseline) return { ...figure, word: 'baseline' };
    const ratios = [...this.#references].flatMap(([round, reference]) => {
      const sample = samples.findLast((each) => each.round === round);
      return sample === undefined ? [] : [sample.value / reference];
    });
    if (ratios.length < MIN_ROUNDS || this.noise === null) return figure;
    const toBaseline = medianAndRange(ratios);
    return { ...figure, toBaseline, word: classifyRatios(toBaseline, this.noise) };
  }
}

function capacityFigure({ low, high }: Capacity): Figure {
  return { median: low, low, high: high ?? low, repeats: 1, values: [], toBaseline: null };
}

function combineVerdicts(attempts: readonly Attempt[]): Cell['verdict'] {
  return Object.fromEntries(
    verdictNames.flatMap((name) => {
      const outcomes = attempts.flatMap(({ verdict }) => verdict[name] ?? []);
      return outcomes.length === 0 ? [] : [[name, combineOutcomes(outcomes)]];
    }),
  );
}

function combineOutcomes(outcomes: readonly Outcome[]): CellOutcome {
  const counts = outcomes.flatMap(({ found }) => found ?? []);
  // An attempt that could not be checked prevents the result 0, but does not hide what the others found.
  const found = sum(counts) === 0 && counts.length < outcomes.length ? null : sum(counts);
  const contradiction = outcomes.find((outcome) => outcome.expected === 'none' && isAsExpected(outcome) === false);
  const expected = (contradiction ?? outcomes.find((outcome) => outcome.expected !== 'none'))?.expected ?? 'none';
  return {
    found,
    examined: sum(outcomes.map(({ examined }) => examined)),
    expected,
    asExpected: isAsExpected({ found, expected }),
    attemptsWithAny: counts.filter((count) => count > 0).length,
    examples: outcomes.flatMap(({ examples }) => examples).slice(0, MAX_EXAMPLES),
  };
}

/** Their thresholds are lower limits. All others are upper limits. */
const LOWER_LIMITS = new Set([
  ...['ratePerSecond', 'offeredPerSecond', 'capacityPerSecond', 'acked'],
  // Only in stored runs of a sale.
  ...['confirmedPerSecond', 'seatsSold'],
]);

/** Returns a sentence for each cell and threshold that it missed. A figure that was not measured misses its threshold. */
export function missedThresholds({ plan, cells }: RunSummary): string[] {
  return cells.flatMap(({ cell, verdict, figures }) =>
    Object.entries(plan.thresholds).flatMap(([name, limit]) => {
      const value = verdict[name as VerdictName]?.found ?? figures[name]?.median;
      const subject = cells.length === 1 ? name : `${name} of ${cell}`;
      if (value === undefined) return [`${subject} has a threshold, but was not measured.`];
      if (LOWER_LIMITS.has(name) ? value >= limit : value <= limit) return [];
      return [`${subject} is ${Number(value.toFixed(3))}, but the threshold is ${limit}.`];
    }),
  );
}
