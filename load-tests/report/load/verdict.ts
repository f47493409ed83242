/**
 * The first sentences of a report. A sentence gives a count, or compares a figure with a limit that it names. It names
 * no cause and predicts nothing. Pure.
 */
import type { Attempt, ThresholdResult } from '../../engine/run-folder/attempt.ts';
import type { BuyerCounts, SaleEvent } from '../../engine/run-folder/sale-facts.ts';
import { hasFigures, limitOf } from '../../engine/statistics/load-figures.ts';
import { sum } from '../../engine/statistics/sum.ts';
import { faultLabel, formatMs, formatNumber, formatValue, listOf, plural, saleLabel } from '../labels.ts';
import { foundPaceSentences, rehearsalSentences } from './rehearsal.ts';
import type { TestResult } from './test-result.ts';

type Facts = Omit<TestResult, 'verdict'>;

type Judged = Omit<ThresholdResult, 'held'>;

/** A stall that began this shortly before a fault cannot be told from one that began with it. */
const LEAD_MS = 1000;
/** The services that capture payments poll, so shorter pauses are usual. */
const MIN_CAPTURE_STALL_MS = 3000;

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

/** The first element is the headline: the answer, the fault with its cost, and the outcomes of the buyers. */
export function verdictOf(facts: Facts, attempt: Attempt): string[] {
  const why = attempt.why?.split('\n')[0] ?? '';
  if (!hasFigures(attempt)) return ['The load test could not run.', why];
  const { rehearsal, problems, disturbances, thresholds, steps, failures } = facts;
  const search = [...limitSentences(facts), ...(rehearsal?.foundPace ? foundPaceSentences(rehearsal.foundPace) : [])];
  const isAnswered = search.length > 0 && ['passed', 'missed-threshold'].includes(facts.outcome);
  const answer = isAnswered ? search.shift() : answerOf(facts, attempt);
  const [main] = failures.filter(({ buyers }) => buyers > 0).sort((a, b) => b.buyers - a.buyers);
  return [
    [answer, faultSentence(facts, attempt), buyerSentence([facts])].filter(Boolean).join(' '),
    ...(attempt.status === 'failed' ? [why] : []),
    ...problems,
    ...search,
    ...thresholds.flatMap((one) => (one.held || steps.length > 0 ? [] : `Missed limit: ${thresholdText(one)}.`)),
    ...(main ? [`${plural(main.buyers, rehearsal ? 'fan' : 'buyer')} failed because ${main.explanation}.`] : []),
    ...faultRemarks(attempt),
    ...otherStalls(facts, attempt),
    ...(rehearsal ? rehearsalSentences(facts, rehearsal) : []),
    ...disturbances,
  ];
}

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
    inconclusive: `The test is inconclusive. About its fault: ${fault?.noEffect}.`,
    'no-result': 'The sale was measured, but could not be checked.',
    interrupted: 'The test was interrupted, and its orders were not checked.',
  }[outcome];
}

/** The longest times without a ticket and without a capture, each without what lay before the first fault. */
function stallsAfterFault({ figures, faults, timeline }: Facts, { ticketGaps = [] }: Attempt) {
  const faultMs = faults[0]?.fromMs ?? Infinity;
  const longest = (figure: string, stalls: readonly Pick<SaleEvent, 'fromMs' | 'toMs'>[]): number => {
    const lengths = stalls.map(({ fromMs, toMs }) => {
      const end = toMs ?? fromMs;
      return { whole: end - fromMs, after: end - (fromMs < faultMs - LEAD_MS || end <= faultMs ? faultMs : fromMs) };
    });
    const [whole, after] = [lengths.map((one) => one.whole), lengths.map((one) => one.after)];
    return Math.max(...after) === Math.max(...whole) ? (figures[figure] ?? 0) : Math.max(0, ...after);
  };
  const captures = timeline.filter(({ type }) => type === 'capture');
  return { ticketMs: longest('noTicketMs', ticketGaps), captureMs: longest('noCaptureMs', captures) };
}

/** Captures also pause while no order is confirmed, which is no stall of their own. */
const isCaptureStall = (captureMs: number, ticketMs: number): boolean =>
  captureMs >= MIN_CAPTURE_STALL_MS && captureMs > 1.5 * ticketMs;

/** Returns phrases such as "no ticket for 5 s". */
export function faultCosts(facts: Facts, attempt: Attempt): string[] {
  const { ticketMs, captureMs } = stallsAfterFault(facts, attempt);
  return [
    ...(ticketMs > 0 ? [`no ticket for ${formatMs(ticketMs)}`] : []),
    ...(isCaptureStall(captureMs, ticketMs) ? [`no capture of a payment for ${formatMs(captureMs)}`] : []),
  ];
}

/** The stalls that the headline does not name as the cost of a fault. */
function otherStalls(facts: Facts, attempt: Attempt): string[] {
  const { noTicketMs = 0, noCaptureMs = 0 } = facts.figures;
  const { ticketMs, captureMs } = stallsAfterFault(facts, attempt);
  const when = attempt.fault ? ', which began before the fault' : '';
  return [
    attempt.fault && noTicketMs > ticketMs && `There was a time of ${formatMs(noTicketMs)} without a ticket${when}.`,
    isCaptureStall(noCaptureMs, noTicketMs) &&
      (!attempt.fault || noCaptureMs > captureMs) &&
      `There was no capture of a payment for ${formatMs(noCaptureMs)}${when}.`,
  ].filter((sentence) => typeof sentence === 'string');
}

/** Empty without a fault. */
function faultSentence(facts: Facts, attempt: Attempt): string {
  if (attempt.fault === undefined) return '';
  const costs = faultCosts(facts, attempt);
  return `${faultLabel(attempt.fault.name)}${costs.length > 0 ? `: ${costs.join(', and ')}` : ''}.`;
}

export function faultRemarks({ fault }: Attempt): string[] {
  if (fault?.lostQuorum)
    return ['The fault also took the quorum of the controllers, so no leader or ISR could change until it ended.'];
  return fault?.wasController ? ['The fault hit the active controller.'] : [];
}

/** Returns null if a test did not record them. */
export function addBuyers(tests: readonly Pick<Facts, 'buyers'>[]): Facts['buyers'] {
  if (tests.some(({ buyers }) => buyers === null)) return null;
  const total = (name: keyof BuyerCounts): number => sum(tests.map(({ buyers }) => buyers?.[name] ?? 0));
  const [ticket, turnedAway, failed] = [total('ticket'), total('turnedAway'), total('failed')];
  return { ticket, turnedAway, failed, lost: total('lost'), unfinished: total('unfinished') };
}

export const were = (count: number, what: string): string =>
  `${formatNumber(count)} ${count === 1 ? 'was' : 'were'} ${what}`;

/** A stored test without the outcomes of its buyers has those of its orders instead. */
export function buyerSentence(tests: readonly Facts[]): string {
  const total = (read: (test: Facts) => number | null | undefined): number => sum(tests.map((test) => read(test) ?? 0));
  const all = plural(
    total(({ figures }) => figures['buyers']),
    tests[0]?.rehearsal ? 'fan' : 'buyer',
  );
  const beginning = `Of ${all}${tests.length > 1 ? ` in ${tests.length} tests` : ''}`;
  const isLossKnown = tests.every(({ orders }) => orders.lost !== null);
  const buyers = addBuyers(tests);
  if (buyers === null) {
    const lost = isLossKnown
      ? were(
          total(({ orders }) => orders.lost),
          'lost',
        )
      : 'an unknown number were lost';
    const accepted = plural(
      total(({ orders }) => orders.accepted),
      'accepted order',
    );
    return `${beginning}, ${formatNumber(total(({ figures }) => figures['failedBuyers']))} failed. Of ${accepted}, ${lost}.`;
  }
  const counts = [
    `${formatNumber(buyers.ticket)} got a ticket`,
    were(buyers.turnedAway, 'turned away'),
    `${formatNumber(buyers.failed)} failed`,
    ...(isLossKnown || buyers.lost > 0 || buyers.unfinished + buyers.failed === 0 ? [were(buyers.lost, 'lost')] : []),
    ...(buyers.unfinished > 0 ? [were(buyers.unfinished, 'still waiting')] : []),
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
