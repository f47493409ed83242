/** A load test with a list, such as `--partitions 1,2,4`, has one row for each value. Pure. */
import { MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import type { PlannedCell } from '../../run/plan/plan.ts';
import type { Run, ThresholdResult } from '../../run/run-folder/attempt.ts';
import type { BuyerCounts } from '../../run/run-folder/sale-facts.ts';
import { compareValues } from '../../run/statistics/compare-values.ts';
import { mainAttempt } from '../../run/statistics/load-figures.ts';
import { median } from '../../run/statistics/median.ts';
import { isNever } from '../../run/statistics/numbers.ts';
import { sum } from '../../run/statistics/sum.ts';
import { flagsOf, type TestResult } from './test-result.ts';
import { listOfValues, valueLabel } from './value-label.ts';

/** Fewer of these cost less. The values of any other setting have no order, such as those of acks. */
const SIZES = ['workers', 'partitions', 'apis', 'brokers'] as const;
const isSize = (name: string): boolean => SIZES.some((size) => size === name);

export interface ValueRow {
  /** Such as `--workers 4`. */
  readonly value: string;
  /** Such as `4 workers`. */
  readonly label: string;
  readonly tests: number;
  /** The test that stands for this value where medians make no sense. */
  readonly repeat: number;
  /** Whether all its tests met all limits. */
  readonly met: boolean;
  /** Those of the test that stands for it, which is its worst. */
  readonly thresholds: readonly ThresholdResult[];
  /** In all its tests together. */
  readonly buyers: BuyerCounts | null;
  /** In all its tests together. Null if one of them could not tell. */
  readonly lost: number | null;
  /** The medians of its tests. */
  readonly figures: Readonly<Record<string, number>>;
}

/** The figure with one value, divided by that with the first value of the list. */
interface Ratio {
  readonly value: string;
  readonly figure: string;
  /** The medians of the samples. */
  readonly first: number;
  readonly own: number;
  readonly interval: readonly number[];
  readonly samples: number;
}

export interface Comparison {
  readonly values: readonly ValueRow[];
  /** The values that met all limits, without those that a smaller one makes needless. */
  readonly answer: readonly string[];
  readonly ratios: readonly Ratio[];
}

export function comparisonOf(run: Run, tests: readonly TestResult[]): Comparison {
  const { plan } = run;
  const testsOf = (cell: PlannedCell): TestResult[] => tests.filter(({ value }) => value === flagsOf(plan, cell));
  const values = plan.cells.flatMap((cell) => {
    const shown = mainAttempt({ plan, attempts: run.attempts.filter((attempt) => attempt.cell === cell.cell) });
    if (shown === undefined) return [];
    const own = testsOf(cell);
    const row = rowOf(
      own,
      own.find(({ repeat }) => repeat === shown.round),
    );
    return { value: flagsOf(plan, cell), label: valueLabel(plan, cell), repeat: shown.round, ...row };
  });
  const ratios = compareValues(run).flatMap(({ to, changes, samples }) =>
    changes.flatMap(({ name: figure, before: first, after: own, interval }): Ratio[] => {
      const hasRatio = interval && !isNever(figure, Math.max(first, own));
      return hasRatio ? [{ value: flagsOf(plan, to), figure, first, own, interval, samples }] : [];
    }),
  );
  const passed = plan.cells.filter((cell) => values.some(({ value, met }) => met && value === flagsOf(plan, cell)));
  const isSmaller = (a: PlannedCell, b: PlannedCell): boolean =>
    a !== b &&
    plan.dimensions.every(({ name }) =>
      isSize(name) ? Number(a.settings[name]) <= Number(b.settings[name]) : a.settings[name] === b.settings[name],
    );
  const smallest = passed.filter((cell) => !passed.some((other) => isSmaller(other, cell)));
  return { values, answer: smallest.map((cell) => flagsOf(plan, cell)), ratios };
}

/** Returns null if any count is unknown. */
export function totalOf(counts: readonly (number | null)[]): number | null {
  return counts.includes(null) ? null : sum(counts.map(Number));
}

export function rowOf(tests: readonly TestResult[], shown = tests[0]): Omit<ValueRow, 'value' | 'label' | 'repeat'> {
  const figures = Map.groupBy(
    tests.flatMap((test) => Object.entries(test.figures)),
    ([name]) => name,
  );
  return {
    tests: tests.length,
    met: tests.every(({ outcome }) => outcome === 'passed'),
    thresholds: shown?.thresholds ?? [],
    buyers: addBuyers(tests),
    lost: totalOf(tests.map(({ orders }) => orders.lost)),
    figures: Object.fromEntries([...figures].map(([name, all]) => [name, median(all.map(([, value]) => value))])),
  };
}

/** The tests are the repeats of one value. Returns null if one of them did not record its buyers. */
function addBuyers(tests: readonly TestResult[]): BuyerCounts | null {
  if (tests.some(({ buyers }) => buyers === null)) return null;
  const total = (name: keyof BuyerCounts): number => sum(tests.map(({ buyers }) => buyers?.[name] ?? 0));
  const [ticket, turnedAway, failed] = [total('ticket'), total('turnedAway'), total('failed')];
  return {
    ticket,
    turnedAway,
    failed,
    lost: total('lost'),
    unfinished: total('unfinished'),
    ...(total('notSent') > 0 && { notSent: total('notSent') }),
  };
}

export const labelOf = ({ values }: Comparison, value: string | null): string =>
  values.find((row) => row.value === value)?.label ?? '';

/** Returns the test that stands for a value. */
export const shownTest = (tests: readonly TestResult[], { value, repeat }: ValueRow): TestResult | undefined =>
  tests.find((test) => test.value === value && test.repeat === repeat);

/** Says once what all tests share, and names the values for the rest. */
export function listConditions({ plan }: Run, comparison: Comparison, tests: readonly TestResult[]): string[] {
  const all = tests.flatMap(({ value, disturbances, conditions }) =>
    [...disturbances, ...conditions].map((text) => ({ value: labelOf(comparison, value), text })),
  );
  const texts = [...Map.groupBy(all, ({ text }) => text)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([text, own]) =>
      own.length >= tests.length ? text : `With ${listOfValues([...new Set(own.map(({ value }) => value))])}: ${text}`,
    );
  const method =
    plan.rounds < MIN_SAMPLES
      ? `An interval needs at least ${MIN_SAMPLES} tests of each value, which --repeats sets.`
      : 'The tables have the worst test for the limits, the totals of the buyers, and the medians of the other figures.';
  return [method, ...texts];
}
