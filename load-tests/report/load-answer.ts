/** States the result of a load test in words. */
import { type Curve, curveSeconds } from '../engine/generator/arrival-schedule.ts';
import type { LoadPlan, Threshold } from '../engine/plan/load-plan.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { judgeThresholds, limitOf, loadReaders } from '../engine/statistics/load-figures.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { figureLabel, formatNumber, formatValue, listOf, plural } from './labels.ts';
import type { Headline } from './sentences.ts';

/** Below this share, failed requests are not the headline. */
const NOTABLE_FAILED_SHARE = 0.01;
const MAX_PUNCTUAL_MS = 500;
const MIN_P99_SAMPLES = 1000;

export interface Fact {
  readonly label: string;
  readonly value: string;
  readonly remark: string;
}

const ms = (value: number): string => formatValue('Ms', value);
const were = (count: number, noun: string): string => `${plural(count, noun)} ${count === 1 ? 'was' : 'were'}`;

export function thresholdText({ name, operator, limit, value }: Threshold & { readonly value: number | null }): string {
  const side = { '<': 'below', '<=': 'at most', '>': 'above', '>=': 'at least' }[operator];
  const found = value === null ? 'not measured' : formatValue(name, value);
  return `${figureLabel(name)} ${name.startsWith('failed') ? 'are' : 'is'} ${found}, and should be ${side} ${formatValue(name, limit)}`;
}

/** Returns a sentence for each thing that must not happen. */
export function failedChecks({ verdict, violations }: Attempt): string[] {
  const damage = (name: keyof typeof verdict, noun: string, what: string): string | false => {
    const { found, examples = [] } = verdict[name] ?? {};
    return Boolean(found) && `${were(found ?? 0, noun)} ${what}${examples[0] === undefined ? '' : `: ${examples[0]}`}.`;
  };
  return [
    damage('oversold', 'seat', 'sold twice'),
    damage('lost', 'accepted order', 'lost'),
    damage('duplicated', 'event', 'duplicated'),
    damage('reordered', 'event', 'applied out of order'),
    ...violations,
  ].filter((text) => text !== false);
}

const join = (...sentences: readonly string[]): string => sentences.filter((text) => text !== '').join(' ');

function failureSentence(attempt: Attempt): string {
  const [main] = attempt.failures ?? [];
  if (main === undefined) return 'No request failed.';
  const all = loadReaders.failed(attempt);
  const share = main.count === all ? '' : `, ${formatNumber(main.count)} of them`;
  return `${plural(all, 'request')} failed${share} because ${main.explanation} (${main.reason}).`;
}

function bottleneckSentence({ bottleneck }: Attempt): string {
  return bottleneck === undefined || ['none', 'failure'].includes(bottleneck.type)
    ? ''
    : `The bottleneck is ${bottleneck.text}.`;
}

export function loadHeadline(load: LoadPlan, { attempts: [attempt] }: RunSummary): Headline {
  if (attempt === undefined)
    return {
      type: 'unknown',
      text: 'The load test has no result.',
      detail: 'It was interrupted, or is still running.',
    };
  if (attempt.status === 'failed') {
    const [, cause = '', rest = ''] = /^(.*?(?:\.(?=\s)|$))\s*(.*)$/.exec(attempt.why?.split('\n')[0] ?? '') ?? [];
    return { type: 'unexpected', text: cause, detail: join('The load test could not run.', rest) };
  }
  const [failures, bottleneck] = [failureSentence(attempt), bottleneckSentence(attempt)];
  const [check] = failedChecks(attempt);
  if (check !== undefined && attempt.counts.acked === 0) {
    const detail = `${plural(attempt.counts.offered, 'buyer')} came, and ${plural(loadReaders.failed(attempt), 'request')} failed.`;
    return { type: 'unexpected', text: check, detail: join(detail, bottleneck) };
  }
  if (check !== undefined) {
    const [, damage, example = ''] = /^(\d[^:]*): (.*)$/s.exec(check) ?? [];
    return { type: 'unexpected', text: damage === undefined ? check : `${damage}.`, detail: join(example, failures) };
  }
  if (load.findsLimit) return limitHeadline(attempt, join(bottleneck, attempt.failures?.length ? failures : ''));
  const missed = judgeThresholds(load.thresholds, attempt).find(({ held }) => !held);
  if (missed === undefined) return passedHeadline(attempt);
  const text = `A threshold was missed: ${thresholdText(missed)}.`;
  return { type: 'unexpected', text, detail: join(failures, bottleneck) };
}

function passedHeadline(attempt: Attempt): Headline {
  const { counts, seconds, figures } = attempt;
  const [main] = attempt.failures ?? [];
  const failedShare = loadReaders.failedShare(attempt);
  const findings = join(bottleneckSentence(attempt), 'No order was lost, and no seat was sold twice.');
  if (attempt.bottleneck?.type === 'generator') {
    const text = 'The load generator could not keep up, so this test does not show what the shop can do.';
    return { type: 'unknown', text, detail: findings };
  }
  if (main !== undefined && failedShare >= NOTABLE_FAILED_SHARE) {
    const text = `${Math.round(failedShare * 100)} % of the requests failed: ${main.explanation}.`;
    const accepted = `The shop accepted ${plural(counts.acked, 'order')} from ${plural(counts.offered, 'buyer')}.`;
    return { type: 'unknown', text, detail: join(accepted, findings) };
  }
  const p99 = ms(loadReaders.p99Ms(attempt) ?? 0);
  const text = `The shop accepted ${plural(loadReaders.ratePerSecond(attempt), 'order')} per second from ${plural(counts.offered / seconds, 'buyer')} per second, with a p99 of ${p99}.`;
  const soldOut = figures['soldOutBuyers'] ? `${plural(figures['soldOutBuyers'], 'buyer')} found no free seat.` : '';
  return { type: 'clean', text, detail: join(failureSentence(attempt), soldOut, findings) };
}

function limitHeadline(attempt: Attempt, cause: string): Headline {
  const { held, broken } = limitOf(attempt);
  const [missed] = broken?.missed ?? [];
  const breaks =
    missed === undefined
      ? ''
      : `At ${formatNumber(broken?.offeredPerSecond ?? 0)} per second, a threshold broke (${thresholdText(missed)}). ${cause}`.trim();
  if (held === undefined) return { type: 'unexpected', text: 'No rate met the thresholds.', detail: breaks };
  const rate = `${plural(held.offeredPerSecond, 'buyer')} per second`;
  if (broken === undefined)
    return {
      type: 'unknown',
      text: `The limit is above ${rate}.`,
      detail:
        'The search ended before a threshold broke, because the next step would need more seats. Use a larger event or fewer --seconds.',
    };
  if (attempt.bottleneck?.type === 'generator')
    return {
      type: 'unknown',
      text: `The load generator reached its limit at ${rate}, before the shop did.`,
      detail: breaks,
    };
  return { type: 'clean', text: `The highest rate that held is ${rate}.`, detail: breaks };
}

const peakOf = (curve: Curve): number => curve.reduce((max, [, from, to]) => Math.max(max, from, to), 0);

/** The figures that every reader wants. Those of a search are from the highest rate that held. */
export function loadFacts(load: LoadPlan, attempt: Attempt): Fact[] {
  const { counts, seconds, series, figures, latencyMs } = attempt;
  const { held } = limitOf(attempt);
  const { p50 = 0, p99 = 0, max = 0, count = 0 } = latencyMs.fromSchedule ?? {};
  const peak = (name: 'offered' | 'acked'): string =>
    load.curve === undefined || peakOf(load.curve) < (1.1 * counts.offered) / curveSeconds(load.curve)
      ? ''
      : `, up to ${formatNumber(series.reduce((most, point) => Math.max(most, point[name]), 0))}/s`;
  const failed = loadReaders.failed(attempt);
  return [
    {
      label: 'Offered',
      value: `${formatNumber(held?.offeredPerSecond ?? counts.offered / seconds)} buyers/s`,
      remark: `${formatNumber(counts.offered)} in ${held ? 'all steps' : `${formatNumber(seconds)} s`}${peak('offered')}`,
    },
    {
      label: 'Accepted',
      value: `${formatNumber(held?.ackedPerSecond ?? loadReaders.ratePerSecond(attempt))} orders/s`,
      remark: `${formatNumber(counts.acked)} in ${held ? 'all steps' : 'total'}${peak('acked')}`,
    },
    {
      label: 'Latency',
      value: count === 0 ? '–' : `p99 ${ms(held?.p99Ms ?? p99)}`,
      remark: count === 0 ? 'no accepted order' : `p50 ${ms(held?.p50Ms ?? p50)}${held ? '' : `, slowest ${ms(max)}`}`,
    },
    {
      label: 'Failed',
      value: plural(failed, 'request'),
      remark: `of ${formatNumber((figures['requests'] ?? 0) + counts.dropped)}${held ? ' in all steps' : ''}`,
    },
  ];
}

/** Sentences by their label, below the facts. */
export function loadFindings(load: LoadPlan, attempt: Attempt): (readonly [label: string, text: string])[] {
  const { bottleneck, check, verdict, counts, figures } = attempt;
  const orders = plural(verdict.lost?.examined ?? 0, 'order');
  const scope =
    check === 'full'
      ? `full audit of ${orders} in PostgreSQL, Redis and the log`
      : `from outside only: the final state of ${orders}, their seats, and the seat map`;
  const problems = failedChecks(attempt);
  const others = [
    [figures['queuedBuyers'], 'waited in the queue'],
    [figures['leftBuyers'], 'left without paying'],
    [figures['soldOutBuyers'], 'found no free seat'],
    [figures['failedBuyers'], 'gave up after a failure'],
    [counts.refused['SEAT_TAKEN'], 'wanted a seat that was taken'],
    [counts.refused['PAYMENT_DECLINED'], 'had a card declined'],
    [counts.undecided, 'got no definite response to an order'],
  ].flatMap(([count, what]) => (count ? `${formatNumber(Number(count))} ${what}` : []));
  const thresholds = load.findsLimit ? [] : judgeThresholds(load.thresholds, attempt);
  return [
    ['Bottleneck', bottleneck?.text ?? 'unknown'],
    ['Checked', scope],
    // The headline has the first one.
    ...problems.slice(1).map((text) => ['Check', `✗ ${text}`] as const),
    ...thresholds.map((one) => ['Threshold', `${one.held ? '✓' : '✗'} ${thresholdText(one)}`] as const),
    ...(others.length === 0 ? [] : [['Buyers', listOf(others, 'and')] as const]),
  ];
}

export function failureTable({ failures = [] }: Attempt): string[][] {
  const rows = failures.map(({ reason, count, explanation }) => [reason, formatNumber(count), explanation]);
  return rows.length === 0 ? [] : [['reason', 'failed', 'meaning'], ...rows];
}

export function stepTable({ steps = [] }: Attempt): string[][] {
  const rows = steps.map(({ offeredPerSecond, ackedPerSecond, p50Ms, p99Ms, missed }) => [
    ...[offeredPerSecond, ackedPerSecond].map(formatNumber),
    ...[p50Ms, p99Ms].map(ms),
    missed.length === 0 ? '✓ held' : `✗ ${missed.map(({ name }) => figureLabel(name)).join(', ')}`,
  ]);
  return rows.length === 0 ? [] : [['buyers/s', 'orders/s', 'p50', 'p99', 'thresholds'], ...rows];
}

/** A test with a fault asks about loss, and says nothing about the quality of its speeds. */
export function loadNotes({ plan }: RunSummary, { status, why, latencyMs, figures }: Attempt): string[] {
  const count = latencyMs.fromSchedule?.count ?? 0;
  const isRough = count > 0 && count < MIN_P99_SAMPLES;
  const lateMs = figures['lateStartMs'] ?? 0;
  const aboutSpeed = [
    lateMs > MAX_PUNCTUAL_MS &&
      `A generator began ${ms(lateMs)} after --start-at, so the shop may not have had the full rate.`,
    status === 'noisy' && `The speeds are too noisy to compare with other runs: ${why}.`,
    isRough && `p99 is rough, because it rests on fewer than ${formatNumber(MIN_P99_SAMPLES)} orders.`,
  ].filter((note) => note !== false);
  return [...(plan.asks === 'speed' ? aboutSpeed : []), ...plan.notes];
}
