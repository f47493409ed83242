/** The figures, findings and notes of a load test, below its headline. */
import { type Curve, curveSeconds } from '../engine/generator/arrival-schedule.ts';
import type { Settings } from '../engine/plan/settings.ts';
import type { LoadPlan } from '../engine/plan/load-plan.ts';
import type { Attempt } from '../engine/run-folder/attempt.ts';
import { isConfirmedRateSmoothed } from '../engine/statistics/attempt-figures.ts';
import { judgeThresholds, limitOf, loadReaders, wasInterrupted } from '../engine/statistics/load-figures.ts';
import type { RunSummary } from '../engine/statistics/summarize-run.ts';
import { saleLabel, formatMs, formatNumber, formatPercent, listOf, optional, plural } from './labels.ts';
import { failedChecks, overlongSellingMs, thresholdText } from './load-headline.ts';
import { listNotes } from './load-values.ts';
import { rehearsalFacts } from './rehearsal-answer.ts';

const MAX_PUNCTUAL_MS = 500;
const MIN_P99_SAMPLES = 1000;

export interface Fact {
  readonly label: string;
  readonly value: string;
  readonly remark: string;
}

const peakOf = (curve: Curve): number => curve.reduce((max, [, from, to]) => Math.max(max, from, to), 0);

/** The figures that every reader wants. Those of a search are from the highest rate that held. */
export function loadFacts(load: LoadPlan, settings: Settings, attempt: Attempt): Fact[] {
  if (attempt.rehearsal !== undefined) return rehearsalFacts(attempt, attempt.rehearsal);
  const { counts, seconds, series, figures, latencyMs } = attempt;
  const { held } = limitOf(attempt);
  const { p50 = 0, p99 = 0, max = 0, count = 0 } = latencyMs.fromSchedule ?? {};
  const peak = (name: 'offered' | 'acked'): string =>
    load.curve === undefined || peakOf(load.curve) < (1.1 * counts.offered) / curveSeconds(load.curve)
      ? ''
      : `, up to ${formatNumber(series.reduce((most, point) => Math.max(most, point[name]), 0))}/s`;
  const failed = loadReaders.failed(attempt);
  const sellingMs = overlongSellingMs(attempt);
  const period = held ? 'all steps' : sellingMs === undefined ? 'total' : formatMs(sellingMs);
  return [
    {
      label: 'Offered',
      value: `${formatNumber(held?.offeredPerSecond ?? (counts.offered - counts.dropped) / seconds)} buyers/s`,
      remark: `${formatNumber(counts.offered - counts.dropped)} in ${held ? 'all steps' : `${formatNumber(seconds)} s`}${peak('offered')}${counts.dropped > 0 ? `; ${formatNumber(counts.dropped)} more were never sent` : ''}`,
    },
    {
      label: 'Accepted',
      value: `${formatNumber(held?.ackedPerSecond ?? loadReaders.ratePerSecond(attempt))} orders/s`,
      remark: `${formatNumber(counts.acked)} in ${period}${peak('acked')}`,
    },
    {
      label: 'Latency',
      value: count === 0 ? '–' : `p99 ${formatMs(held?.p99Ms ?? p99)}`,
      remark:
        count === 0
          ? 'no accepted order'
          : `p50 ${formatMs(held?.p50Ms ?? p50)}${held ? '' : `, slowest ${formatMs(max)}`}`,
    },
    {
      label: 'Failed',
      value: plural(loadReaders.failedBuyers(attempt), 'buyer'),
      remark: `${formatNumber(failed)} of ${plural((figures['requests'] ?? 0) + counts.dropped, 'request')}${held ? ' in all steps' : ''}`,
    },
    ...noResponseFacts(settings, attempt),
    ...confirmationFacts(attempt),
  ];
}

function noResponseFacts({ crowd }: Settings, attempt: Attempt): Fact[] {
  const { noResponseBuyers = 0, acceptedAfterLeaving = 0 } = attempt.figures;
  if (noResponseBuyers === 0 && crowd === 'off') return [];
  const late =
    acceptedAfterLeaving > 0 ? `; ${plural(acceptedAfterLeaving, 'order')} accepted after the buyer had left` : '';
  const remark = `${formatPercent(loadReaders.noResponseShare(attempt))} of all${late}`;
  return [{ label: 'No response', value: plural(noResponseBuyers, 'buyer'), remark }];
}

/** Runs of earlier releases do not have them. */
function confirmationFacts({ figures, latencyMs: { toConfirmation }, steps }: Attempt): Fact[] {
  if (toConfirmation === undefined) return [];
  const { confirmedPerSecond = 0, maxBacklog = 0, backlogGrowthShare = 0 } = figures;
  const { count, p50, p99, max } = toConfirmation;
  const theory = figures['theoryPerSecond'] ? `, ${formatNumber(figures['theoryPerSecond'])} in theory` : '';
  const growth =
    backlogGrowthShare >= 0.01
      ? `; smoothed, it grew by ${formatPercent(backlogGrowthShare)} of the accepted orders`
      : '';
  const smoothing = isConfirmedRateSmoothed({ figures }) ? ', smoothed' : '';
  return [
    {
      label: 'Confirmed',
      value: `${formatNumber(confirmedPerSecond)} orders/s`,
      remark: `while selling${smoothing}${theory}; ${formatNumber(count)} of the accepted orders in ${steps ? 'that step' : 'the end'}`,
    },
    {
      label: 'To confirmation',
      value: count === 0 ? '–' : `p99 ${formatMs(p99)}`,
      remark: count === 0 ? 'no confirmed order' : `p50 ${formatMs(p50)}, slowest ${formatMs(max)}`,
    },
    { label: 'Backlog', value: plural(maxBacklog, 'order'), remark: `at most${growth}` },
  ];
}

function shopText({ target }: LoadPlan, settings: Settings, { shop }: Attempt): string {
  if (target === undefined) {
    const counts = [
      plural(settings.partitions, 'partition'),
      ...(settings.apis > 1 ? [plural(settings.apis, 'API')] : []),
      plural(settings.workers, 'worker'),
      plural(settings.brokers, 'broker'),
    ];
    return `acks=${settings.acks}, ${counts.join(', ')}`;
  }
  const acks = shop?.acks.length ? `acks=${shop.acks.join(', then ')}` : 'acks not reported by its /metrics';
  return `${acks}, ${shop?.partitions ? plural(shop.partitions, 'partition') : 'partitions not reported by its /metrics'}`;
}

function leftOutText({ profile }: Settings): string {
  const steps = profile === 'page' ? [] : profile === 'crowd' ? ['shopping'] : ['shopping', 'the queue'];
  return `${listOf(['pages', 'files', 'the live map', ...steps], 'and')}; --fans has them`;
}

/** Sentences by their label, below the facts. */
export function loadFindings(
  load: LoadPlan,
  settings: Settings,
  attempt: Attempt,
): (readonly [label: string, text: string])[] {
  const { check, verdict, counts, figures } = attempt;
  const orders = plural(verdict.lost?.examined ?? 0, 'order');
  const scope =
    check === undefined
      ? `nothing, because ${attempt.isInterrupted ? 'the test was interrupted' : 'the check could not run'}`
      : check === 'full'
        ? `full audit of ${orders} in PostgreSQL, Redis and the log`
        : `from outside only: the final state of ${orders}, their seats, and the seat map`;
  const late = figures['acceptedAfterLeaving'] ?? 0;
  const ofLate =
    check === 'full' && late > 0 ? `, including ${formatNumber(late)} whose buyers got no definite response` : '';
  const problems = failedChecks(attempt);
  const { noResponseBuyers = 0 } = figures;
  const undecided = Math.max(0, counts.undecided - noResponseBuyers);
  const others = [
    [figures['queuedBuyers'], 'waited in the queue'],
    [figures['leftBuyers'], 'left without paying'],
    [figures['soldOutBuyers'], 'found no free seat'],
    [noResponseBuyers, 'left without a response'],
    [(figures['failedBuyers'] ?? 0) - noResponseBuyers, 'gave up after a failure'],
    [counts.dropped, 'could not start on time'],
    [
      Math.max(0, (counts.refused['SEAT_TAKEN'] ?? 0) - (figures['soldOutBuyers'] ?? 0)),
      'wanted a seat that was taken',
    ],
    [counts.refused['PAYMENT_DECLINED'], 'had a card declined'],
  ].flatMap(([count, what]) => (count ? `${formatNumber(Number(count))} ${what}` : []));
  const thresholds = load.findsLimit ? [] : judgeThresholds(load.thresholds, attempt);
  return [
    ['Shop', shopText(load, settings, attempt)],
    ...(settings.crowd === 'on' && settings.profile !== 'fans'
      ? [
          [
            'Crowd',
            `each buyer has a connection of their own, and waits ${settings.patience} s for a response`,
          ] as const,
        ]
      : []),
    ...(settings.profile === 'fans' ? [] : [['Left out', leftOutText(settings)] as const]),
    ['Checked', `${scope}${ofLate}`],
    // The headline has the first one.
    ...problems.slice(1).map((text) => ['Check', `✗ ${text}`] as const),
    ...thresholds.map((one) => ['Threshold', `${one.held ? '✓' : '✗'} ${thresholdText(one)}`] as const),
    ...(others.length === 0 ? [] : [['Buyers', listOf(others, 'and')] as const]),
    ...(undecided === 0 ? [] : [['Orders', `${formatNumber(undecided)} got no definite response`] as const]),
  ];
}

export function failureTable({ failures = [] }: Attempt): string[][] {
  const rows = failures.map(({ reason, count, explanation }) => [reason, formatNumber(count), explanation]);
  return rows.length === 0 ? [] : [['reason', 'failed', 'meaning'], ...rows];
}

export function stepTable({ steps = [] }: Attempt): string[][] {
  const rows = steps.map(
    ({ offeredPerSecond, ackedPerSecond, confirmedPerSecond, maxBacklog, p50Ms, p99Ms, missed }) => [
      ...[offeredPerSecond, ackedPerSecond, confirmedPerSecond, maxBacklog].map(optional),
      ...[p50Ms, p99Ms].map(formatMs),
      missed.length === 0 ? '✓ held' : `✗ ${missed.map(({ name }) => saleLabel(name)).join(', ')}`,
    ],
  );
  return rows.length === 0
    ? []
    : [['buyers/s', 'accepted/s', 'confirmed/s', 'backlog', 'p50', 'p99', 'thresholds'], ...rows];
}

/** A test with a fault asks about loss, and says nothing about the quality of its speeds. */
export function loadNotes(summary: RunSummary, { status, why, latencyMs, figures }: Attempt): string[] {
  const { plan, attempts } = summary;
  if (plan.load !== undefined && plan.cells.length > 1) return [...listNotes(plan.load, summary), ...plan.notes];
  const ofRepeats =
    plan.rounds > 1 && wasInterrupted(summary)
      ? [`The test was interrupted in repeat ${attempts.length} of ${plan.rounds}, or just after it.`]
      : [];
  const count = latencyMs.fromSchedule?.count ?? 0;
  const isRough = count > 0 && count < MIN_P99_SAMPLES;
  const lateMs = figures['lateStartMs'] ?? 0;
  const aboutSpeed = [
    lateMs > MAX_PUNCTUAL_MS &&
      `A generator began ${formatMs(lateMs)} after --start-at, so the shop may not have had the full rate.`,
    status === 'noisy' && `The speeds are too noisy to compare with other runs: ${why}.`,
    isRough && `p99 is rough, because it rests on fewer than ${formatNumber(MIN_P99_SAMPLES)} orders.`,
  ].filter((note) => note !== false);
  return [...ofRepeats, ...(plan.asks === 'speed' ? aboutSpeed : []), ...plan.notes];
}
