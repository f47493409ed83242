/** A load test with a list, such as `--partitions 1,2,4`, has one row for each value. Pure. */
import { CONFIDENCE, MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import type { Plan, PlannedCell } from '../../engine/plan/plan.ts';
import type { Run, ThresholdResult } from '../../engine/run-folder/attempt.ts';
import type { BuyerCounts } from '../../engine/run-folder/sale-facts.ts';
import { compareValues } from '../../engine/statistics/compare-values.ts';
import { type LoadOutcome, mainAttempt, outcomeOfRun, outcomeOfValue } from '../../engine/statistics/load-figures.ts';
import { median } from '../../engine/statistics/median.ts';
import { isNever } from '../../engine/statistics/numbers.ts';
import { sum } from '../../engine/statistics/sum.ts';
import {
  faultLabel,
  settingText,
  formatInterval,
  formatNumber,
  formatPercent,
  formatValue,
  listOf,
  plural,
  saleLabel,
} from '../labels.ts';
import { flagsOf, type TestResult } from './test-result.ts';
import { addBuyers, buyerSentence, faultCosts, faultRemarks, thresholdText, wasJudged, were } from './verdict.ts';

/** Fewer of these cost less. The values of any other setting have no order, such as those of acks. */
const SIZES = ['workers', 'partitions', 'apis', 'brokers'] as const;
const isSize = (name: string): boolean => SIZES.some((size) => size === name);
/** A headline has room for the costs of this many values. */
const MAX_NAMED_COSTS = 3;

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
    return { value: flagsOf(plan, cell), label: plainLabel(plan, cell), repeat: shown.round, ...row };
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
  return dimensions
    .map(({ name }) => labels[name] ?? `${name.replaceAll('-', ' ')} ${settingText(name, settings[name])}`)
    .join(', ');
}

/** `tests` are those of `run.attempts`. The first element is the headline. */
export function listVerdict(run: Run, comparison: Comparison, tests: readonly TestResult[]): string[] {
  if (tests.length === 0) return ['The comparison has no result yet.'];
  const { values, ratios } = comparison;
  const shown = values.flatMap(({ value, repeat, tests: count }) => {
    const index = tests.findIndex((one) => one.value === value && one.repeat === repeat);
    const [test, attempt] = [tests[index], run.attempts[index]];
    const beginning = `With ${value}${count > 1 ? `, in test ${repeat}` : ''}:`;
    return test && attempt ? { test, attempt, beginning } : [];
  });
  const faults = new Set(run.attempts.flatMap(({ fault }) => (fault ? `${faultLabel(fault.name)}.` : [])));
  const costs = faults.size > 0 ? [...faults, ...costsOfValues(run, comparison, tests)] : [];
  const ofValues = shown.flatMap(({ test, attempt, beginning }) => {
    const missed = test.thresholds.filter(({ held }) => !held).map(thresholdText);
    const outcome = run.plan.load && outcomeOfValue(run.plan.load, [attempt]);
    if (outcome !== 'passed' && (outcome !== 'missed-threshold' || test.steps.length > 0 || missed.length === 0))
      return `${beginning} ${[test.verdict[0], ...(test.problems.length > 0 ? test.problems : test.verdict.slice(1, 2))].join(' ')}`;
    return missed.length > 0 ? `${beginning} Missed: ${missed.join('; ')}.` : [];
  });
  const disturbed = tests.filter(({ disturbances }) => disturbances.length > 0).length;
  return [
    [answerOf(run, comparison), ...costs, buyerSentence(tests)].join(' '),
    ...ofValues,
    ...new Set(run.attempts.filter((one) => one.fault?.lostQuorum).flatMap(faultRemarks)),
    ...ratioSentences(values[0]?.value ?? '', ratios),
    ...(disturbed > 0
      ? [
          `${disturbed} of ${plural(tests.length, 'test')} ${disturbed === 1 ? 'was' : 'were'} disturbed, as the conditions say.`,
        ]
      : []),
  ];
}

/** Says what the fault has cost with each value. Of a long list, it names the answer and the longest stall. */
function costsOfValues({ attempts }: Run, { values, answer }: Comparison, tests: readonly TestResult[]): string[] {
  const byStall = tests.toSorted((a, b) => (b.figures['noTicketMs'] ?? 0) - (a.figures['noTicketMs'] ?? 0));
  const notable = [...answer.slice(0, MAX_NAMED_COSTS - 1), byStall[0]?.value];
  const named = values.filter(({ value }) => values.length <= MAX_NAMED_COSTS || notable.includes(value));
  return named.flatMap(({ value, tests: count }) => {
    const test = byStall.find((one) => one.value === value);
    const attempt = test && attempts[tests.indexOf(test)];
    if (!test?.buyers || attempt === undefined) return [];
    const { failed, lost } = test.buyers;
    const loss = test.orders.lost === null && lost === 0 ? [] : [were(lost, 'lost')];
    const costs = [...faultCosts(test, attempt), `${formatNumber(failed)} failed`, ...loss];
    return `With ${value}${count > 1 ? `, in test ${test.repeat}` : ''}: ${listOf(costs, 'and')}.`;
  });
}

function answerOf(run: Run, { values, answer }: Comparison): string {
  const { load, cells, dimensions, order } = run.plan;
  const having = (outcome: LoadOutcome): string => {
    const own = cells.filter(
      ({ cell }) =>
        load &&
        outcomeOfValue(
          load,
          run.attempts.filter((one) => one.cell === cell),
        ) === outcome,
    );
    return listOf(
      own.map((cell) => flagsOf(run.plan, cell)),
      'and',
    );
  };
  const outcome = outcomeOfRun(run);
  if (outcome === 'failed-check') return `The check failed with ${having(outcome)}.`;
  if (outcome === 'no-result') return `There is no result with ${having(outcome)}.`;
  if (outcome === 'interrupted')
    return `The run was interrupted after ${run.attempts.length} of ${order.length} tests.`;
  if (outcome === 'inconclusive') return `No value passed, and the test of ${having(outcome)} is inconclusive.`;
  if (answer.length === 0) return 'No value met all limits.';
  // Any value passes a search if it holds the lowest rate, so the rates are the answer.
  if (load?.findsLimit) return `The highest rate that held is ${listOf(values.map(heldRate), 'and')}.`;
  if (!values.some(wasJudged))
    return having('missed-threshold') ? `The test failed with ${having('missed-threshold')}.` : 'The check passed.';
  const [names, isOne] = [listOf(answer, 'and'), answer.length === 1];
  if (having('inconclusive'))
    return `${names} met all limits, but the test of ${having('inconclusive')} is inconclusive.`;
  if (dimensions.some(({ name }) => isSize(name)))
    return `${names} ${isOne ? 'is the smallest value' : 'are the smallest values'} that met all limits.`;
  return answer.length === values.length ? 'All values met all limits.' : `Only ${names} met all limits.`;
}

const heldRate = ({ value, met, figures }: ValueRow): string =>
  `${met ? formatValue('limitPerSecond', figures['limitPerSecond'] ?? 0) : 'none'} with ${value}`;

function ratioSentences(first: string, ratios: readonly Ratio[]): string[] {
  return [...Map.groupBy(ratios, ({ value }) => value)].map(([value, own]) => {
    const figures = own.map(
      (one) =>
        `${saleLabel(one.figure)} ${formatValue(one.figure, one.own)} against ${formatValue(one.figure, one.first)} (${formatInterval(one.interval)})`,
    );
    const evidence = `${own[0]?.samples} tests of each, with ${formatPercent(CONFIDENCE)} intervals`;
    return `${value} against ${first}, in ${evidence}: ${figures.join(', ')}.`;
  });
}

/** Says once what all tests share, and names the values for the rest. */
export function listConditions({ plan }: Run, tests: readonly TestResult[]): string[] {
  const all = tests.flatMap(({ value, disturbances, conditions }) =>
    [...disturbances, ...conditions].map((text) => ({ value: value ?? '', text })),
  );
  const texts = [...Map.groupBy(all, ({ text }) => text)]
    .sort(([, a], [, b]) => b.length - a.length)
    .map(([text, own]) =>
      own.length >= tests.length ? text : `With ${listOf([...new Set(own.map(({ value }) => value))], 'and')}: ${text}`,
    );
  const method =
    plan.rounds < MIN_SAMPLES
      ? `An interval needs at least ${MIN_SAMPLES} tests of each value, which --repeats sets.`
      : 'The tables have the worst test for the limits, the totals of the buyers, and the medians of the other figures.';
  return [method, ...texts];
}
