/**
 * The first sentences of a report. A sentence gives a count, or compares a figure with a limit that it names. It names
 * no cause and predicts nothing. Pure.
 */
import type { Attempt, ThresholdResult } from '../../run/run-folder/attempt.ts';
import { hasFigures, limitOf } from '../../run/statistics/load-figures.ts';
import { NEVER_MS } from '../../run/statistics/numbers.ts';
import { faultLabel, formatNumber, formatValue, listOf, plural, saleLabel } from '../labels.ts';
import { faultCosts, otherPauses } from './fault-cost.ts';
import { foundPaceSentences, rehearsalSentences } from './rehearsal.ts';
import { hallSentence, waitSentences } from './spike.ts';
import type { TestResult } from './test-result.ts';

type Facts = Omit<TestResult, 'verdict'>;

type Judged = Omit<ThresholdResult, 'held'>;

/** A limit on one of these replaces the defaults that no test with many failed buyers can meet. */
const RELAXED = /^(failedBuyer(s|Share)|confirmP\d+Ms)$/;

export function requirementText({ name, operator, limit }: Judged): string {
  const side = { '<': 'below', '<=': 'at most', '>': 'above', '>=': 'at least' }[operator];
  return `${side} ${formatValue(name, limit)}`;
}

export const foundText = ({ name, value }: Judged): string =>
  value === null ? 'not measured' : formatValue(name, value);

export const thresholdText = (one: Judged): string =>
  `${saleLabel(one.name)} ${foundText(one)}, required ${requirementText(one)}`;

/** Returns a sentence for each thing that must not happen, the worst first. */
export function problemsOf({ verdict, shop, violations }: Attempt): string[] {
  const damage = (type: keyof typeof verdict, noun: string, what: string): string[] => {
    const { found, examples: [example] = [] } = verdict[type] ?? {};
    if (!found) return [];
    return [
      `${plural(found, noun)} ${found === 1 ? 'was' : 'were'} ${what}${example ? `. For example: ${example}` : ''}`,
    ];
  };
  const acks = shop?.acksOfLost.map((value) => `acks=${value}`) ?? [];
  return [
    ...damage('oversold', 'seat', 'sold twice'),
    ...damage('lost', 'accepted order', acks.length === 0 ? 'lost' : `lost with ${listOf(acks, 'or')}`),
    ...damage('duplicated', 'event', 'duplicated'),
    ...damage('reordered', 'event', 'applied out of order'),
    ...violations,
  ].map((text) => text.replace(/\.?$/, '.'));
}

/**
 * The first element is the headline: the answer, the fault with its cost, and the outcomes of the buyers.
 * `patience` is in seconds, and only for buyers who wait for the whole of `Retry-After`.
 */
export function verdictOf(facts: Facts, attempt: Attempt, patience?: number): string[] {
  const why = attempt.why?.split('\n')[0] ?? '';
  if (!hasFigures(attempt)) return ['The load test could not run.', why];
  const { rehearsal, spike, problems, disturbances, thresholds, steps, failures } = facts;
  const search = [...limitSentences(facts), ...(rehearsal?.foundPace ? foundPaceSentences(rehearsal.foundPace) : [])];
  const isAnswered = search.length > 0 && ['passed', 'missed-threshold'].includes(facts.outcome);
  const answer = isAnswered ? search.shift() : answerOf(facts, attempt);
  const { retryAfterBuyers } = attempt.figures;
  const [main] = failures.filter(({ buyers }) => buyers > 0).sort((a, b) => b.buyers - a.buyers);
  return [
    [
      answer,
      faultSentence(attempt),
      spike && hallSentence(facts, spike),
      buyerSentence(facts),
      ...toleranceSentences([facts]),
    ]
      .filter(Boolean)
      .join(' '),
    ...(attempt.status === 'failed' ? [why] : []),
    ...problems,
    ...search,
    ...thresholds.flatMap((one) => (one.held || steps.length > 0 ? [] : `Missed limit: ${thresholdText(one)}.`)),
    ...(main ? [`${plural(main.buyers, rehearsal ? 'fan' : 'buyer')} failed because ${main.explanation}.`] : []),
    ...(patience && retryAfterBuyers
      ? [`${plural(retryAfterBuyers, 'buyer')} gave up because Retry-After lay beyond their patience of ${patience} s.`]
      : []),
    ...(spike ? waitSentences(facts, spike) : []),
    ...faultRemarks(attempt),
    ...otherPauses(attempt),
    ...(rehearsal ? rehearsalSentences(facts, rehearsal) : []),
    ...uncheckedIn([attempt]),
    ...disturbances,
  ];
}

/** Explains a pass beside a p99 that falls on failed buyers, by the limits that the user has relaxed. */
export function toleranceSentences(tests: readonly Pick<Facts, 'outcome' | 'figures' | 'thresholds'>[]): string[] {
  const limits = tests
    .filter(({ outcome, figures }) => outcome === 'passed' && figures['confirmP99Ms'] === NEVER_MS)
    .flatMap(({ thresholds }) => thresholds.filter(({ name, isDefault }) => !isDefault && RELAXED.test(name)));
  const texts = new Set(limits.map((one) => `${saleLabel(one.name)} ${requirementText(one)}`));
  return texts.size === 0
    ? []
    : [`The limits tolerate buyers without a ticket: they require ${listOf([...texts], 'and')}.`];
}

/** What the check of any of these tests could not see, each sentence once. */
export const uncheckedIn = (attempts: readonly Attempt[]): string[] => [
  ...new Set(attempts.flatMap(({ unchecked = [] }) => unchecked)),
];

/** A stored test may have only defaults that say nothing about its buyers. */
export const wasJudged = ({ buyers, thresholds }: Pick<Facts, 'buyers' | 'thresholds'>): boolean =>
  buyers !== null || thresholds.some(({ isDefault }) => !isDefault);

function answerOf(facts: Facts, { fault }: Attempt): string {
  const { outcome, thresholds, orders } = facts;
  const missed = thresholds.flatMap((one) => (one.held ? [] : `${saleLabel(one.name)} (${foundText(one)})`));
  const soldTwice = orders.soldTwice ? `: ${plural(orders.soldTwice, 'seat')} sold twice` : '';
  return {
    passed: wasJudged(facts) ? 'All limits were met.' : 'The check passed.',
    'missed-threshold': `${missed.length} of ${plural(thresholds.length, 'limit')} ${missed.length === 1 ? 'was' : 'were'} missed: ${listOf(missed, 'and')}.`,
    'failed-check': `The check failed${soldTwice}.`,
    inconclusive:
      fault?.noEffect === undefined
        ? 'The test is inconclusive, because the generator could not send all buyers.'
        : `The test is inconclusive. About its fault: ${fault.noEffect}.`,
    'no-result': 'The sale was measured, but could not be checked.',
    interrupted: 'The test was interrupted, and its orders were not checked.',
  }[outcome];
}

/** Empty without a fault. */
function faultSentence(attempt: Attempt): string {
  if (attempt.fault === undefined) return '';
  const costs = faultCosts(attempt);
  return `${faultLabel(attempt.fault.name)}${costs.length > 0 ? `: ${costs.join(', and ')}` : ''}.`;
}

export function faultRemarks({ fault }: Attempt): string[] {
  if (fault?.lostQuorum)
    return ['The fault also took the quorum of the controllers, so no leader or ISR could change until it ended.'];
  return fault?.wasController ? ['The fault hit the active controller.'] : [];
}

export const were = (count: number, what: string): string =>
  `${formatNumber(count)} ${count === 1 ? 'was' : 'were'} ${what}`;

/** A stored test without the outcomes of its buyers has those of its orders instead. */
export function buyerSentence({ figures, orders, buyers, rehearsal }: Facts): string {
  const beginning = `Of ${plural(figures['buyers'] ?? 0, rehearsal ? 'fan' : 'buyer')}`;
  const isLossKnown = orders.lost !== null;
  if (buyers === null) {
    const lost = orders.lost === null ? 'an unknown number were lost' : were(orders.lost, 'lost');
    return `${beginning}, ${formatNumber(figures['failedBuyers'] ?? 0)} failed. Of ${plural(orders.accepted, 'accepted order')}, ${lost}.`;
  }
  const counts = [
    `${formatNumber(buyers.ticket)} got a ticket`,
    were(buyers.turnedAway, 'turned away'),
    `${formatNumber(buyers.failed)} failed`,
    ...(isLossKnown || buyers.lost > 0 || buyers.unfinished + buyers.failed === 0 ? [were(buyers.lost, 'lost')] : []),
    ...(buyers.unfinished > 0 ? [were(buyers.unfinished, 'still waiting')] : []),
    ...(buyers.notSent ? [were(buyers.notSent, 'not sent')] : []),
  ];
  return `${beginning}, ${listOf(counts, 'and')}.`;
}

function limitSentences({ steps }: Facts): string[] {
  if (steps.length === 0) return [];
  const { held, broken } = limitOf({ steps });
  return [
    held
      ? `The highest rate that held is ${plural(held.offeredPerSecond, 'buyer')} per second.`
      : 'No rate met all limits.',
    broken
      ? `Missed at ${formatNumber(broken.offeredPerSecond)} per second: ${broken.missed.map(thresholdText).join('; ')}.`
      : 'No higher rate was tried. A search ends when its next step would need more seats than are left.',
  ];
}
