/**
 * The first sentences about a list. They say which values met the limits, and never "yes" or "no": only the author of a
 * question knows whether it asks for a success or for a failure. Pure.
 */
import { CONFIDENCE } from '@seatlog/view-contracts/noise';
import type { Run } from '../../run/run-folder/attempt.ts';
import { type LoadOutcome, outcomeOfRun, outcomeOfValue } from '../../run/statistics/load-figures.ts';
import {
  capitalize,
  faultLabel,
  formatInterval,
  formatPercent,
  formatValue,
  listOf,
  plural,
  saleLabel,
} from '../labels.ts';
import { type Comparison, labelOf, shownTest, type ValueRow } from './comparison.ts';
import { decidingLimit } from './deciding-limit.ts';
import { faultCosts } from './fault-cost.ts';
import type { TestResult } from './test-result.ts';
import { listOfValues, valueLabel } from './value-label.ts';
import {
  buyerSentence,
  faultRemarks,
  foundText,
  requirementText,
  thresholdText,
  toleranceSentences,
  uncheckedIn,
  wasJudged,
  were,
} from './verdict.ts';

/** A headline has room for the figures of this many values. */
const MAX_NAMED_VALUES = 3;

const beginningOf = ({ label, tests }: ValueRow, { repeat }: TestResult): string =>
  `With ${label}${tests > 1 ? `, in test ${repeat}` : ''}:`;

/** `tests` are those of `run.attempts`. The first element is the headline. */
export function listVerdict(run: Run, comparison: Comparison, tests: readonly TestResult[]): string[] {
  if (tests.length === 0) return ['The comparison has no result yet.'];
  const faults = new Set(run.attempts.flatMap(({ fault }) => (fault ? `${faultLabel(fault.name)}.` : [])));
  const costs = faults.size > 0 ? [...faults, ...costsOfValues(run, comparison, tests)] : [];
  const figures = run.plan.load?.findsLimit ? [] : decidingSentence(comparison, costs.length > faults.size);
  const ofValues = comparison.values.flatMap((row) => {
    const test = shownTest(tests, row);
    const attempt = test && run.attempts[tests.indexOf(test)];
    if (!test || !attempt) return [];
    const missed = test.thresholds.filter(({ held }) => !held).map(thresholdText);
    const outcome = run.plan.load && outcomeOfValue(run.plan.load, [attempt]);
    if (outcome !== 'passed' && (outcome !== 'missed-threshold' || test.steps.length > 0 || missed.length === 0))
      return `${beginningOf(row, test)} ${[test.verdict[0], ...(test.problems.length > 0 ? test.problems : test.verdict.slice(1, 2))].join(' ')}`;
    return missed.length > 0 ? `${beginningOf(row, test)} ${missed.join('; ')}. ${buyerSentence(test)}` : [];
  });
  return [
    [answerOf(run, comparison), ...figures, ...costs, ...toleranceSentences(tests)].join(' '),
    ...ofValues,
    ...new Set(run.attempts.filter((one) => one.fault?.lostQuorum).flatMap(faultRemarks)),
    ...ratioSentences(comparison),
    ...uncheckedIn(run.attempts),
  ];
}

function answerOf(run: Run, comparison: Comparison): string {
  const { values, answer } = comparison;
  const { load, cells, order } = run.plan;
  const attemptsOf = Map.groupBy(run.attempts, ({ cell }) => cell);
  const having = (outcome: LoadOutcome): string =>
    listOfValues(
      cells
        .filter(({ cell }) => load && outcomeOfValue(load, attemptsOf.get(cell) ?? []) === outcome)
        .map((cell) => valueLabel(run.plan, cell)),
    );
  const outcome = outcomeOfRun(run);
  if (outcome === 'failed-check') return `The check failed with ${having(outcome)}.`;
  if (outcome === 'no-result') return `There is no result with ${having(outcome)}.`;
  if (outcome === 'interrupted')
    return `The run was interrupted after ${run.attempts.length} of ${order.length} tests.`;
  if (outcome === 'inconclusive') return `No value passed, and the test with ${having(outcome)} is inconclusive.`;
  if (answer.length === 0) return 'No value met the limits.';
  // Any value passes a search if it holds the lowest rate, so the rates are the answer.
  if (load?.findsLimit) return `The highest rate that held is ${listOf(values.map(heldRate), 'and')}.`;
  if (!values.some(wasJudged))
    return having('missed-threshold') ? `The test failed with ${having('missed-threshold')}.` : 'The check passed.';
  const names = listOfValues(answer.map((value) => labelOf(comparison, value)));
  if (having('inconclusive'))
    return `The limits were met with ${names}, but the test with ${having('inconclusive')} is inconclusive.`;
  const met = values.filter((row) => row.met).length;
  if (met === answer.length)
    return met === values.length ? 'Every value met the limits.' : `Only ${names} met the limits.`;
  const [smallest, is] = answer.length === 1 ? ['smallest value', 'is'] : ['smallest values', 'are'];
  return met === values.length
    ? `Every value met the limits, and the smallest ${is} ${names}.`
    : `The ${smallest} that met the limits ${is} ${names}.`;
}

const heldRate = ({ label, met, figures }: ValueRow): string =>
  `${met ? formatValue('limitPerSecond', figures['limitPerSecond'] ?? 0) : 'none'} with ${label}`;

/** Gives the figure that has decided. Of a long list, it names the answer and the value that came closest to the limit. */
function decidingSentence({ values, answer }: Comparison, hasCosts: boolean): string[] {
  const limits = decidingLimit(values);
  const rows = values.flatMap((row, index) => (limits[index] ? { ...limits[index], row } : []));
  const [first] = rows;
  // The costs of a fault include the lost orders.
  if (first === undefined || (first.name === 'lost' && hasCosts)) return [];
  const distance = ({ value, limit }: typeof first): number => Math.abs((value ?? Infinity) - limit);
  const [closest] = rows.filter(({ held }) => !held).sort((a, b) => distance(a) - distance(b));
  const named = rows.filter((one) => rows.length <= MAX_NAMED_VALUES || one === closest || one.row.value === answer[0]);
  const isShared = new Set(named.map(requirementText)).size === 1;
  const required = (one = first): string => ` (must be ${requirementText(one)})`;
  const figures = named.map((one) => `${foundText(one)}${isShared ? '' : required(one)} with ${one.row.label}`);
  return [`${capitalize(saleLabel(first.name))}${isShared ? required(named[0]) : ''}: ${figures.join(', ')}.`];
}

/** Says what the fault has cost with each value. Of a long list, it names the answer and the worst test. */
function costsOfValues({ attempts }: Run, { values, answer }: Comparison, tests: readonly TestResult[]): string[] {
  const lostIn = ({ buyers }: TestResult): number => buyers?.lost ?? 0;
  const stallIn = ({ figures }: TestResult): number => figures['noTicketMs'] ?? 0;
  const worstFirst = tests.toSorted((a, b) => lostIn(b) - lostIn(a) || stallIn(b) - stallIn(a));
  const notable = [...answer.slice(0, MAX_NAMED_VALUES - 1), worstFirst[0]?.value];
  const named = values.filter(({ value }) => values.length <= MAX_NAMED_VALUES || notable.includes(value));
  return named.flatMap((row) => {
    const test = worstFirst.find(({ value }) => value === row.value);
    const attempt = test && attempts[tests.indexOf(test)];
    if (!test?.buyers || attempt === undefined) return [];
    const { failed, lost } = test.buyers;
    const loss = test.orders.lost === null && lost === 0 ? [] : [were(lost, 'lost')];
    return `${beginningOf(row, test)} ${listOf([...faultCosts(attempt), `${plural(failed, 'buyer')} failed`, ...loss], 'and')}.`;
  });
}

function ratioSentences(comparison: Comparison): string[] {
  const { values, ratios } = comparison;
  return [...Map.groupBy(ratios, ({ value }) => value)].map(([value, own]) => {
    const figures = own.map(
      (one) =>
        `${saleLabel(one.figure)} ${formatValue(one.figure, one.own)} against ${formatValue(one.figure, one.first)} (${formatInterval(one.interval)})`,
    );
    const evidence = `${own[0]?.samples} tests of each, with ${formatPercent(CONFIDENCE)} intervals`;
    return `With ${labelOf(comparison, value)} against ${values[0]?.label}, in ${evidence}: ${figures.join(', ')}.`;
  });
}
