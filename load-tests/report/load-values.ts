/** A load test with a list, such as `--partitions 1,2,4`, ends with one table and one sentence. Pure. */
import type { LoadPlan } from '../engine/plan/load-plan.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { limitOf, loadReaders, mainAttempt, outcomeOf, wasInterrupted } from '../engine/statistics/load-figures.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { changesBetween, DEFAULT_TOLERANCE, repeatsSentence } from './compare-loads.ts';
import { figureLabel, formatValue, plural } from './labels.ts';
import { loadHeadline } from './load-headline.ts';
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
/** The fastest order proves a difference, and the typical one says how large it is. */
const TYPICAL: Readonly<Record<string, string>> = { minMs: 'p50Ms', confirmMinMs: 'confirmP50Ms' };

/** Returns each value of the list that was measured, with the repeat that describes it. */
export function valuesOf(load: LoadPlan, summary: RunSummary) {
  const { plan } = summary;
  return summary.cells.flatMap(({ settings, attempts }) => {
    const attempt = mainAttempt({ plan, attempts });
    const flags = plan.dimensions.map(({ name }) => `--${name} ${settings[name]}`).join(' ');
    return attempt ? { flags, settings, attempts, attempt, headline: loadHeadline(load, { plan, attempts }) } : [];
  });
}

/** Has a row for each value of a list, or else for each repeat. */
export function attemptTable(load: LoadPlan, summary: RunSummary): Table {
  const isList = summary.cells.length > 1;
  const rows: (readonly [string, Attempt])[] = isList
    ? valuesOf(load, summary).map(({ flags, attempt }) => [flags, attempt])
    : summary.attempts.map((one) => [`${one.round}${one === mainAttempt(summary) ? ' (shown)' : ''}`, one]);
  const cellsOf = (attempt: Attempt): string[] => [
    ...(Object.keys(COLUMNS) as (keyof typeof COLUMNS)[]).map((name) => {
      const value = attempt.status === 'failed' ? undefined : loadReaders[name](attempt);
      return value === undefined ? '–' : formatValue(name, value);
    }),
    String(attempt.verdict.lost?.found ?? '?'),
    causeName(attempt),
    attempt.steps
      ? `held ${limitOf(attempt).held?.offeredPerSecond ?? 0}/s`
      : outcomeOf(load, attempt).replace('-', ' '),
  ];
  const header = [isList ? 'value' : 'repeat', ...Object.values(COLUMNS), 'lost', 'cause', 'result'];
  return isList || rows.length > 1 ? [header, ...rows.map(([name, attempt]) => [name, ...cellsOf(attempt)])] : [];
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
  if (wasInterrupted(summary)) return { type: 'unknown', text: 'The comparison was interrupted.', detail: '' };
  if (summary.plan.dimensions.map(({ name }) => name).join() === 'mode' && !load.findsLimit)
    return modeHeadline(values);
  const pairs = values.flatMap((from) =>
    values.map((to) => ({ from, to, changes: changesBetween(from.attempts, to.attempts) })),
  );
  const gains = pairs.flatMap(({ changes, ...pair }) =>
    changes.flatMap(({ name: proof, change }, rank) => {
      const name = TYPICAL[proof] ?? proof;
      const { before = 0, after = 0 } = changes.find((one) => one.name === name) ?? {};
      const factor = name.endsWith('PerSecond') ? after / before : before / after;
      return change === 'better' && factor > 1 + DEFAULT_TOLERANCE
        ? { ...pair, rank, name, before, after, factor }
        : [];
    }),
  );
  // The first figure with a gain decides, so rates come before times. Among nearly equal values, the first one wins.
  const deciding = gains.filter(({ rank }) => gains.every((other) => other.rank >= rank));
  const gain = deciding.find(({ factor }) => deciding.every((other) => factor >= 0.95 * other.factor));
  const type = values.some(({ headline }) => headline.type === 'unexpected')
    ? 'unexpected'
    : ((gain?.to ?? values[0])?.headline.type ?? 'unknown');
  if (gain === undefined) {
    const safe = summary.plan.dimensions.some(({ name }) => name === 'acks')
      ? ', so use --acks all, which loses no order if a broker fails'
      : '';
    const detail = repeatsSentence(pairs.flatMap(({ changes }) => changes)).trim();
    return { type, text: `No value is faster than another by more than the noise${safe}.`, detail };
  }
  const { from, to, name, before, after } = gain;
  const risk = to.settings.acks === 'all' ? '' : ', but a broker that fails can then lose accepted orders';
  const refused =
    loadReaders.failedBuyers(to.attempt) > 0
      ? `, and ${loadReaders.failedBuyers(to.attempt)} buyers were still refused`
      : '';
  const figures = `the ${figureLabel(name)} is ${formatValue(name, after)}, against ${formatValue(name, before)} with ${from.flags}`;
  return { type, text: `${to.flags} is fastest: ${figures}${risk}${refused}.`, detail: '' };
}
