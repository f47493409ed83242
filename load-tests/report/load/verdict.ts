/**
 * The first sentences of a report. A sentence gives a count, or compares a figure with a threshold that it names. It names
 * no cause and predicts nothing. Pure.
 */
import type { Threshold } from '../../engine/plan/load-plan.ts';
import type { Attempt } from '../../engine/run-folder/attempt.ts';
import { MAX_BACKLOG_GROWTH } from '../../engine/statistics/hints.ts';
import { hasFigures, limitOf } from '../../engine/statistics/load-figures.ts';
import { formatNumber, formatPercent, formatValue, listOf, plural, saleLabel } from '../labels.ts';
import { foundPaceSentences, rehearsalSentences } from './rehearsal.ts';
import type { TestResult } from './test-result.ts';

type Facts = Omit<TestResult, 'verdict'>;

export function thresholdText({ name, operator, limit, value }: Threshold & { readonly value: number | null }): string {
  const side = { '<': 'below', '<=': 'at most', '>': 'above', '>=': 'at least' }[operator];
  const found = value === null ? 'not measured' : formatValue(name, value);
  return `${saleLabel(name)} ${found}, required ${side} ${formatValue(name, limit)}`;
}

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

export function verdictOf(facts: Facts, attempt: Attempt): string[] {
  const why = attempt.why?.split('\n')[0] ?? '';
  if (!hasFigures(attempt)) return ['The load test could not run.', why];
  const { rehearsal, problems, disturbances } = facts;
  const answer = [...limitSentences(facts), ...(rehearsal?.foundPace ? foundPaceSentences(rehearsal.foundPace) : [])];
  // Damage matters more than the answer of a search.
  const beginning =
    problems.length > 0 ? [countSentence(facts), ...problems, ...answer] : [...answer, countSentence(facts)];
  return [
    ...beginning,
    ...(attempt.isInterrupted ? ['The test was interrupted, and its orders were not checked.'] : []),
    ...(attempt.status === 'failed' ? [`The sale was measured, but could not be checked. ${why}`] : []),
    ...(attempt.fault?.noEffect ? [`The test is inconclusive. About its fault: ${attempt.fault.noEffect}.`] : []),
    ...(rehearsal ? rehearsalSentences(facts, rehearsal) : []),
    buyerSentence(facts),
    ...thresholdSentences(facts),
    ...keptUpSentences(facts),
    ...disturbances,
  ];
}

export function countSentence({ orders: { accepted, confirmed, lost, soldTwice } }: Pick<Facts, 'orders'>): string {
  const counts = [
    `${plural(accepted, 'order')} accepted`,
    confirmed !== null && `${formatNumber(confirmed)} confirmed`,
    lost === null ? 'losses unknown' : `${formatNumber(lost)} lost`,
    soldTwice !== null && `${plural(soldTwice, 'seat')} sold twice`,
  ];
  return `${counts.filter(Boolean).join(', ')}.`;
}

function buyerSentence({ figures: { buyers = 0, failedBuyers = 0, failed = 0 }, rehearsal }: Facts): string {
  const requests = failed > 0 ? ` ${plural(failed, 'request')} failed.` : '';
  return `${formatNumber(failedBuyers)} of ${plural(buyers, rehearsal ? 'fan' : 'buyer')} failed.${requests}`;
}

/** A default threshold is among them only if it was missed. */
function thresholdSentences({ thresholds, steps }: Facts): string[] {
  const missed = thresholds.filter(({ held }) => !held);
  if (missed.length > 0) return missed.map((one) => `Missed threshold: ${thresholdText(one)}.`);
  return steps.length > 0 ? [] : ['No threshold was missed.'];
}

function keptUpSentences({ keptUp, figures: { backlogGrowthShare = 0 } }: Facts): string[] {
  if (keptUp === null) return [];
  if (keptUp) return ['The workers kept up.'];
  const growth = `${formatValue('Share', backlogGrowthShare)} of the accepted orders`;
  return [
    `The workers did not keep up: the backlog grew by ${growth}, and the limit is ${formatPercent(MAX_BACKLOG_GROWTH)}.`,
  ];
}

function limitSentences({ steps }: Facts): string[] {
  if (steps.length === 0) return [];
  const { held, broken } = limitOf({ steps });
  return [
    held
      ? `The highest rate that held is ${plural(held.offeredPerSecond, 'buyer')} per second.`
      : 'No rate met the thresholds.',
    broken
      ? `Missed at ${formatNumber(broken.offeredPerSecond)} per second: ${broken.missed.map(thresholdText).join('; ')}.`
      : 'No higher rate was tried. A search ends when its next step would need more seats than are left.',
  ];
}
