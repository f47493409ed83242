/** A load test with a list, such as `--partitions 1,2,4`, has one row for each value. Pure. */
import { CONFIDENCE, MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import type { Plan, PlannedCell } from '../../engine/plan/plan.ts';
import type { Run } from '../../engine/run-folder/attempt.ts';
import { compareValues } from '../../engine/statistics/compare-values.ts';
import { mainAttempt } from '../../engine/statistics/load-figures.ts';
import { median } from '../../engine/statistics/median.ts';
import { sum } from '../../engine/statistics/sum.ts';
import { formatInterval, formatPercent, formatValue, listOf, plural, saleLabel } from '../labels.ts';
import { flagsOf, type TestResult } from './test-result.ts';
import { countSentence } from './verdict.ts';

/** Workers also keep up if the shop turns its buyers away. */
const MAX_FAILED_SHARE = 0.01;
const SIZES = ['workers', 'partitions'] as const;

export interface ValueRow {
  /** Such as `--workers 4`. */
  readonly value: string;
  /** Such as `4 workers`. */
  readonly label: string;
  readonly tests: number;
  /** The test that stands for this value where medians make no sense. */
  readonly repeat: number;
  /** In all its tests together. Null if one of them could not tell. */
  readonly lost: number | null;
  /** The tests in which the workers kept up. Null if that does not apply. */
  readonly keptUp: number | null;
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
  readonly of: 'tests' | 'bursts';
}

export interface Comparison {
  readonly values: readonly ValueRow[];
  /** Only in a complete list of workers or partitions. Null if no value kept up. */
  readonly smallestKeptUp?: string | null;
  readonly ratios: readonly Ratio[];
}

export function comparisonOf(run: Run, tests: readonly TestResult[]): Comparison {
  const { plan } = run;
  const testsOf = (cell: PlannedCell): TestResult[] => tests.filter(({ value }) => value === flagsOf(plan, cell));
  const values = plan.cells.flatMap((cell) => {
    const shown = mainAttempt({ plan, attempts: run.attempts.filter((attempt) => attempt.cell === cell.cell) });
    return shown
      ? { value: flagsOf(plan, cell), label: plainLabel(plan, cell), repeat: shown.round, ...rowOf(testsOf(cell)) }
      : [];
  });
  const ratios = compareValues(run).flatMap(({ to, changes, samples }) =>
    changes.flatMap(({ name: figure, before: first, after: own, interval }): Ratio[] => {
      const of = run.turns?.length ? 'bursts' : 'tests';
      return interval ? [{ value: flagsOf(plan, to), figure, first, own, interval, samples, of }] : [];
    }),
  );
  const isAboutSize =
    plan.dimensions.every(({ name }) => SIZES.some((size) => size === name)) &&
    values.length === plan.cells.length &&
    tests.every(({ keptUp, check }) => keptUp !== null && check !== null);
  const smallest = plan.cells
    .toSorted(({ settings: a }, { settings: b }) => a.workers - b.workers || a.partitions - b.partitions)
    .find((cell) =>
      testsOf(cell).every(({ keptUp, figures }) => keptUp && (figures['failedBuyerShare'] ?? 0) < MAX_FAILED_SHARE),
    );
  return { values, ...(isAboutSize && { smallestKeptUp: smallest ? flagsOf(plan, smallest) : null }), ratios };
}

/** Returns null if any count is unknown. */
function totalOf(counts: readonly (number | null)[]): number | null {
  return counts.includes(null) ? null : sum(counts.map(Number));
}

export function rowOf(tests: readonly TestResult[]): Omit<ValueRow, 'value' | 'label' | 'repeat'> {
  const figures = Map.groupBy(
    tests.flatMap((test) => Object.entries(test.figures)),
    ([name]) => name,
  );
  return {
    tests: tests.length,
    lost: totalOf(tests.map(({ orders }) => orders.lost)),
    keptUp: totalOf(tests.map(({ keptUp }) => (keptUp === null ? null : Number(keptUp)))),
    figures: Object.fromEntries([...figures].map(([name, all]) => [name, median(all.map(([, value]) => value))])),
  };
}

function plainLabel({ dimensions }: Plan, { settings }: PlannedCell): string {
  const labels: Readonly<Record<string, string>> = {
    workers: plural(settings.workers, 'worker'),
    partitions: plural(settings.partitions, 'partition'),
    brokers: plural(settings.brokers, 'broker'),
    apis: plural(settings.apis, 'API'),
    acks: `acks=${settings.acks}`,
    'min-isr': `min ISR ${settings['min-isr']}`,
    mode: settings.mode === 'sync' ? 'without the log' : 'with the log',
    rate: `${settings.rate} buyers/s`,
  };
  return dimensions.map(({ name }) => labels[name] ?? `${name.replaceAll('-', ' ')} ${settings[name]}`).join(', ');
}

export function listVerdict({ smallestKeptUp, values, ratios }: Comparison, tests: readonly TestResult[]): string[] {
  if (tests.length === 0) return ['The comparison has no result yet.'];
  const orders = {
    accepted: sum(tests.map((test) => test.orders.accepted)),
    confirmed: totalOf(tests.map((test) => test.orders.confirmed)),
    lost: totalOf(tests.map((test) => test.orders.lost)),
    soldTwice: totalOf(tests.map((test) => test.orders.soldTwice)),
  };
  const total = `In ${plural(tests.length, 'test')}: ${countSentence({ orders })}`;
  const failed = values.flatMap(({ value, repeat, tests: count }) => {
    const test = tests.find((one) => one.value === value && one.repeat === repeat);
    if (test === undefined || test.outcome === 'passed') return [];
    const { problems, verdict, disturbances } = test;
    const sentences = problems.length > 0 ? problems : verdict.filter((sentence) => !disturbances.includes(sentence));
    return `With ${value}${count > 1 ? `, in test ${repeat}` : ''}: ${sentences.join(' ')}`;
  });
  const repeats = values.some((value) => value.tests > 1) ? ' in all its tests' : '';
  const rule = `with less than ${formatPercent(MAX_FAILED_SHARE)} of the buyers failing`;
  const size =
    smallestKeptUp === undefined
      ? []
      : [
          smallestKeptUp
            ? `${smallestKeptUp} is the smallest value that kept up${repeats}, ${rule}.`
            : `No value kept up${repeats} ${rule}.`,
        ];
  const disturbed = tests.filter(({ disturbances }) => disturbances.length > 0).length;
  return [
    ...(tests.some(({ problems }) => problems.length > 0) ? [total, ...failed, ...size] : [...size, total, ...failed]),
    ...ratioSentences(values[0]?.value ?? '', ratios),
    ...(disturbed > 0
      ? [`${disturbed} of ${plural(tests.length, 'test')} were disturbed, as the conditions say.`]
      : []),
  ];
}

function ratioSentences(first: string, ratios: readonly Ratio[]): string[] {
  return [...Map.groupBy(ratios, ({ value }) => value)].map(([value, own]) => {
    const figures = own.map(
      (one) =>
        `${saleLabel(one.figure)} ${formatValue(one.figure, one.own)} against ${formatValue(one.figure, one.first)} (${formatInterval(one.interval)})`,
    );
    const evidence = `${own[0]?.samples} ${own[0]?.of} of each, with ${formatPercent(CONFIDENCE)} intervals`;
    return `${value} against ${first}, in ${evidence}: ${figures.join(', ')}.`;
  });
}

/** Says once what all tests share, and names the values for the rest. */
export function listConditions({ plan, turns }: Run, tests: readonly TestResult[]): string[] {
  const all = tests.flatMap(({ value, disturbances, conditions }) =>
    [...disturbances, ...conditions].map((text) => ({ value: value ?? '', text })),
  );
  const texts = [...Map.groupBy(all, ({ text }) => text)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([text, own]) =>
      own.length >= tests.length ? text : `With ${listOf([...new Set(own.map(({ value }) => value))], 'and')}: ${text}`,
    );
  const method = turns?.length
    ? 'The table has whole tests. In a burst, an idle shop gets buyers for a moment. It has no backlog then, so its figures differ.'
    : plan.rounds < MIN_SAMPLES
      ? `An interval needs at least ${MIN_SAMPLES} tests of each value, which --repeats sets.`
      : 'The table has the total of the lost orders, and the medians of the other figures.';
  return [method, ...texts];
}
