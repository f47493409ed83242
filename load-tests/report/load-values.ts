/** A load test with a list, such as `--partitions 1,2,4`, ends with its tables and one answer. Pure. */
import { CONFIDENCE } from '@seatlog/view-contracts/noise';
import type { LoadPlan } from '../engine/plan/load-plan.ts';
import { planTurns } from '../engine/plan/turn-plan.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { measured } from '../engine/statistics/load-changes.ts';
import {
  judgeThresholds,
  limitOf,
  loadReaders,
  mainAttempt,
  outcomeOf,
  wasInterrupted,
} from '../engine/statistics/load-figures.ts';
import { median } from '../engine/statistics/median.ts';
import { changeOf, rankValues } from '../engine/statistics/rank-values.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { saleLabel, formatInterval, formatPercent, formatValue, listOf, plural } from './labels.ts';
import { answerSentence, evidenceSentence, flagsOf, intervalSentence, lessons, remedySentence } from './list-answer.ts';
import { loadHeadline, thresholdText } from './load-headline.ts';
import { refusalCostSentence } from './refusal-cost.ts';
import type { Headline } from './sentences.ts';
import { causeName, type Table } from './tables.ts';

const COLUMNS = {
  ratePerSecond: 'accepted',
  failedBuyers: 'refused',
  p50Ms: 'p50',
  p99Ms: 'p99',
  confirmedPerSecond: 'confirmed',
  confirmP99Ms: 'p99 to confirmation',
} as const;
const FAN_COLUMNS = {
  mostSoldMs: '90 % sold',
  errorFans: 'saw an error',
  failedBuyers: 'gave up',
  firstScreenP99Ms: 'p99 to first screen',
  payToTicketP99Ms: 'p99 to ticket',
} as const;

/** Returns each value of the list that was measured, with the repeat that describes it. */
export function valuesOf(load: LoadPlan, summary: RunSummary) {
  const { plan } = summary;
  return summary.cells.flatMap(({ cell, settings, attempts }) => {
    const attempt = mainAttempt({ plan, attempts });
    const flags = flagsOf(plan, { cell, settings });
    return attempt ? { flags, settings, attempts, attempt, headline: loadHeadline(load, { plan, attempts }) } : [];
  });
}

/** Has a row for each value of a list, or else for each repeat. */
export function attemptTable(load: LoadPlan, summary: RunSummary): Table {
  const isList = summary.cells.length > 1;
  const rows: (readonly [string, Attempt])[] = isList
    ? valuesOf(load, summary).map(({ flags, attempt }) => [flags, attempt])
    : summary.attempts.map((one) => [`${one.round}${one === mainAttempt(summary) ? ' (shown)' : ''}`, one]);
  const columns = summary.attempts.some(({ rehearsal }) => rehearsal) ? FAN_COLUMNS : COLUMNS;
  const cellsOf = (attempt: Attempt): string[] => [
    ...Object.keys(columns).map((name) => {
      const [value] = attempt.status === 'failed' ? [] : measured({ attempts: [attempt] }, name);
      return value === undefined ? '–' : formatValue(name, value);
    }),
    String(attempt.verdict.lost?.found ?? '?'),
    causeName(attempt),
    attempt.steps
      ? `held ${limitOf(attempt).held?.offeredPerSecond ?? 0}/s`
      : outcomeOf(load, attempt).replace('-', ' '),
  ];
  const header = [isList ? 'in a whole test' : 'repeat', ...Object.values(columns), 'lost', 'cause', 'result'];
  return isList || rows.length > 1 ? [header, ...rows.map(([name, attempt]) => [name, ...cellsOf(attempt)])] : [];
}

/** Has the medians of all rounds. Empty if each value was measured once. */
export function roundTable(summary: RunSummary): Table {
  const ranking = rankValues(summary);
  if (ranking === null || ranking.rounds < (summary.turns ? 1 : 2)) return [];
  const { name } = ranking.shown.deciding;
  const rows = ranking.values.map((value) => {
    const samples = measured(value, name);
    const interval = changeOf(ranking, value)?.interval;
    const figures = [median(samples), Math.min(...samples), Math.max(...samples)];
    return [
      flagsOf(summary.plan, value),
      ...figures.map((figure) => (samples.length > 0 ? formatValue(name, figure) : '–')),
      interval ? formatInterval(interval) : '–',
    ];
  });
  const title = `in ${plural(ranking.rounds, summary.turns ? 'turn' : 'whole test')}`;
  const columns: Readonly<Record<string, string>> = { ...FAN_COLUMNS, ...COLUMNS };
  const ratio = `against ${flagsOf(summary.plan, ranking.shown.from)} (${formatPercent(CONFIDENCE)} confidence)`;
  return [[title, `${columns[name] ?? saleLabel(name)} (median)`, 'lowest', 'highest', ratio], ...rows];
}

/** Says once what several values share. It gives no remedies, because the answer shows what helps. */
export function listNotes(load: LoadPlan, summary: RunSummary): string[] {
  const values = valuesOf(load, summary);
  const shared = (
    read: (attempt: Attempt) => readonly [kind: string, clause: string] | false | undefined,
  ): string[] => {
    const found = values.flatMap(({ flags, attempt }) => {
      const [kind, clause] = read(attempt) || [];
      return kind === undefined ? [] : { flags, kind, clause };
    });
    return [...Map.groupBy(found, ({ kind }) => kind).values()].map(([first, ...others]) => {
      const names = others.map(({ flags }) => flags);
      if (
        others.every(({ clause }) => clause === first?.clause) &&
        others.length === values.length - 1 &&
        others.length > 0
      )
        return `With every value, ${first?.clause}.`;
      return `With ${first?.flags}, ${first?.clause}.${names.length > 0 ? ` It is similar with ${listOf(names, 'and')}.` : ''}`;
    });
  };
  return [
    ...shared(
      ({ bottleneck: one }) =>
        one && one.type !== 'none' && [one.cause ?? one.type, `the main cause of waiting is ${one.text}`],
    ),
    ...shared(({ failures: [one] = [] }) => one && [one.reason, `requests failed: ${one.explanation}`]),
    ...shared(
      ({ counts }) =>
        counts.dropped > 0 && ['dropped', `the generator could not send ${plural(counts.dropped, 'buyer')}`],
    ),
    ...shared((attempt) => {
      const missed = !load.findsLimit && judgeThresholds(load.thresholds, attempt).find(({ held }) => !held);
      return missed && [missed.name, `a threshold was missed: ${thresholdText(missed)}`];
    }),
    ...(summary.turns?.length ? notesOnTurns(values.map(({ attempt }) => attempt)) : []),
  ];
}

function notesOnTurns(attempts: readonly Attempt[]): string[] {
  const { isOverload, maxBuyers } = planTurns(attempts);
  const burst = maxBuyers === Infinity ? 'a short burst of buyers' : `a burst of at most ${plural(maxBuyers, 'buyer')}`;
  return [
    `Whole tests differ by chance, so the answer comes from turns. In its turn, the idle shop of one value gets ${burst}. It has no backlog and few buyers to refuse, so it can be much faster than in a whole test.`,
    ...(isOverload
      ? ['All shops were overloaded, so their turns ran without statistics, refund notices and the console.']
      : []),
  ];
}

/** Neither mode is simply faster: the log responds sooner, and confirms later. So this names both times of each. */
function modeHeadline(values: ReturnType<typeof valuesOf>): Headline {
  const sides = values.map(({ settings, attempt }) => {
    const time = (name: 'p99Ms' | 'confirmP50Ms' | 'confirmP99Ms'): string =>
      formatValue(name, loadReaders[name](attempt) ?? 0);
    const way = settings.mode === 'sync' ? 'Without the log' : 'With the log';
    const failed = loadReaders.failedBuyers(attempt);
    const refused = failed > 0 ? `, and ${plural(failed, 'buyer')} could not order` : '';
    return {
      response: `${way}, 99 % of the accepted orders had a response within ${time('p99Ms')}${refused}.`,
      ticket: `${way}, a typical order was confirmed after ${time('confirmP50Ms')}, and 99 % within ${time('confirmP99Ms')}.`,
    };
  });
  // Waiting is what this comparison is meant to show, so only failures spoil it.
  const hasRefusals = values.some(({ attempt }) => loadReaders.failedBuyers(attempt) > 0);
  const hasFailed = values.some(({ headline }) => headline.type === 'unexpected');
  return {
    type: hasFailed ? 'unexpected' : hasRefusals ? 'unknown' : 'clean',
    text: sides.map(({ response }) => response).join(' '),
    detail: `The log responds before the order is confirmed. ${sides.map(({ ticket }) => ticket).join(' ')}`,
  };
}

export function listHeadline(load: LoadPlan, summary: RunSummary): Headline {
  const values = valuesOf(load, summary);
  const failed = values.find(({ attempt }) =>
    ['failed-check', 'no-result', 'inconclusive'].includes(outcomeOf(load, attempt)),
  );
  if (failed !== undefined) return { ...failed.headline, text: `With ${failed.flags}: ${failed.headline.text}` };
  const { plan } = summary;
  const ranking = rankValues(summary);
  if (ranking === null)
    return { type: 'unknown', text: 'The comparison was interrupted before every value had a result.', detail: '' };
  if (plan.dimensions.map(({ name }) => name).join() === 'mode' && !load.findsLimit) return modeHeadline(values);
  const shown = values.find(({ flags }) => flags === flagsOf(plan, ranking.shown.to));
  const refused = shown && ranking.answer === 'better' ? loadReaders.failedBuyers(shown.attempt) : 0;
  const sentences = [
    intervalSentence(plan, ranking.shown),
    evidenceSentence(plan, ranking),
    refused > 0 ? `The whole test of ${shown?.flags} still refused ${plural(refused, 'buyer')}.` : '',
    wasInterrupted(summary) ? 'The comparison was interrupted.' : '',
    remedySentence(summary, ranking),
    refusalCostSentence(values.map(({ attempt }) => attempt)),
    ...lessons(plan, ranking),
  ];
  const type = values.some(({ headline }) => headline.type === 'unexpected')
    ? 'unexpected'
    : ranking.open || shown === undefined
      ? 'unknown'
      : shown.headline.type;
  return { type, text: answerSentence(plan, ranking), detail: sentences.filter((text) => text !== '').join(' ') };
}
