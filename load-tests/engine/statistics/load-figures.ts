/** The figures and thresholds of a load test. Unlike an experiment, it has latencies however few or slow the orders were. */
import type { OrderStage } from '@seatlog/contracts';
import type { LoadPlan, Threshold } from '../plan/load-plan.ts';
import type { Attempt, Run } from '../run-folder/attempt.ts';
import type { VerdictName } from '../verdict.ts';
import { ackedPerSecond, figureOf } from './attempt-figures.ts';
import type { Cell } from './cell.ts';
import { mostSoldMsOf } from './most-sold.ts';
import { sum } from './sum.ts';

type Load = Pick<Attempt, 'counts' | 'latencyMs' | 'failures' | 'figures' | 'seconds'>;

const latency =
  (quantile: 'p50' | 'p95' | 'p99' | 'p999' | 'max') =>
  ({ latencyMs: { fromSchedule } }: Load): number | undefined =>
    fromSchedule?.count ? fromSchedule[quantile] : undefined;

const failed = ({ failures = [] }: Load): number => sum(failures.map(({ count }) => count));

const figure =
  (name: string) =>
  ({ figures }: Load): number | undefined =>
    figures[name];

/** Includes the buyers who could not start. */
const failedBuyers = ({ figures, counts }: Load): number => (figures['failedBuyers'] ?? 0) + counts.dropped;

/** Known for each step of a search. An arrival that was dropped counts as a failed request. */
export const loadReaders = {
  minMs: figure('minMs'),
  p50Ms: latency('p50'),
  p95Ms: latency('p95'),
  p99Ms: latency('p99'),
  p999Ms: latency('p999'),
  maxMs: latency('max'),
  failed,
  failedShare: (load: Load) => failed(load) / Math.max(1, (load.figures['requests'] ?? 0) + load.counts.dropped),
  failedBuyers,
  failedBuyerShare: (load: Load) => failedBuyers(load) / Math.max(1, load.counts.offered),
  noResponseShare: ({ counts, figures }: Load) => (figures['noResponseBuyers'] ?? 0) / Math.max(1, counts.offered),
  soldOutShare: ({ counts, figures }: Load) => (figures['soldOutBuyers'] ?? 0) / Math.max(1, counts.offered),
  queuedShare: ({ counts, figures }: Load) => (figures['queuedBuyers'] ?? 0) / Math.max(1, counts.offered),
  dropped: ({ counts }: Load) => counts.dropped,
  ratePerSecond: ackedPerSecond,
  confirmedPerSecond: figure('confirmedPerSecond'),
  confirmMinMs: figure('confirmMinMs'),
  confirmP50Ms: figure('confirmP50Ms'),
  confirmP99Ms: figure('confirmP99Ms'),
  confirmMaxMs: figure('confirmMaxMs'),
  maxBacklog: figure('maxBacklog'),
  backlogGrowthShare: figure('backlogGrowthShare'),
  stallMs: figure('stallMs'),
} satisfies Readonly<Record<string, (load: Load) => number | undefined>>;

export interface ThresholdResult extends Threshold {
  /** null if it was not measured, which misses the threshold. */
  readonly value: number | null;
  readonly held: boolean;
}

export function judgeThresholds(thresholds: readonly Threshold[], load: Load | Attempt): ThresholdResult[] {
  return thresholds.flatMap((threshold) => {
    const { name, operator, limit } = threshold;
    const value = valueOf(name, load) ?? null;
    const isOnSide = value !== null && (operator.startsWith('<') ? value < limit : value > limit);
    const held = isOnSide || (value === limit && operator.endsWith('='));
    return threshold.isDefault && (held || value === null) ? [] : { ...threshold, value, held };
  });
}

export const stageFigure = (stage: OrderStage): string => `${stage.id}StageMs`;

/** Known only for a whole test. */
const testReaders = {
  limitPerSecond: (attempt) => attempt.steps && (limitOf(attempt).held?.offeredPerSecond ?? 0),
  mostSoldMs: mostSoldMsOf,
  buyers: ({ counts }) => counts.offered,
  takenSeats: ({ counts, figures }) =>
    Math.max(0, (counts.refused['SEAT_TAKEN'] ?? 0) - (figures['soldOutBuyers'] ?? 0)),
  // The shop reports a failure of the provider as a decline too.
  declinedCards: ({ counts, failures }) =>
    Math.max(
      0,
      (counts.refused['PAYMENT_DECLINED'] ?? 0) -
        (failures?.find((one) => one.reason === 'PAYMENT_FAILED')?.count ?? 0),
    ),
  cpuMsPerOrder: ({ cpuMsPerThousand }) =>
    sum(Object.values({ ...cpuMsPerThousand, generator: 0 })) / 1000 || undefined,
} satisfies Readonly<Record<string, (attempt: Attempt) => number | undefined>>;

export function valueOf(name: string, load: Load | Attempt): number | undefined {
  if (Object.hasOwn(loadReaders, name)) return loadReaders[name as keyof typeof loadReaders](load);
  if (!('verdict' in load)) return undefined;
  if (Object.hasOwn(testReaders, name)) return testReaders[name as keyof typeof testReaders](load);
  const stage = load.stages?.find((one) => stageFigure(one) === name);
  return stage?.typicalMs ?? load.verdict[name as VerdictName]?.found ?? figureOf(load, name);
}

/** The highest step that held, and the lowest one above it, which did not. */
export function limitOf({ steps = [] }: Pick<Attempt, 'steps'>) {
  const held = steps.findLast((step) => step.held);
  return { held, broken: steps.find((step) => step.offeredPerSecond > (held?.offeredPerSecond ?? 0)) };
}

/** The worst first. */
const outcomes = ['failed-check', 'no-result', 'missed-threshold', 'inconclusive', 'passed', 'interrupted'] as const;
export type LoadOutcome = (typeof outcomes)[number];

/** Unlike an experiment, a load test also fails if its settings allow the damage. */
export function outcomeOf(load: LoadPlan, attempt: Attempt): LoadOutcome {
  if (attempt.status === 'failed') return 'no-result';
  if (attempt.isInterrupted) return 'interrupted';
  const { undecided: _, ...damages } = attempt.verdict;
  if (attempt.violations.length > 0 || Object.values(damages).some(({ found }) => found !== 0)) return 'failed-check';
  const hasHeld = load.findsLimit
    ? limitOf(attempt).held !== undefined
    : judgeThresholds(load.thresholds, attempt).every(({ held }) => held);
  if (!hasHeld) return 'missed-threshold';
  return attempt.fault?.noEffect === undefined ? 'passed' : 'inconclusive';
}

/** Returns the repeat that the report describes: among those with the worst outcome, the one with the median latency. */
export function mainAttempt({ plan: { load }, attempts }: Pick<Run, 'plan' | 'attempts'>): Attempt | undefined {
  if (load === undefined) return undefined;
  const byOutcome = Map.groupBy(attempts, (attempt) => outcomeOf(load, attempt));
  const [worst = []] = outcomes.map((outcome) => byOutcome.get(outcome)).filter((same) => same !== undefined);
  const sorted = worst.toSorted((a, b) => (loadReaders.p99Ms(a) ?? 0) - (loadReaders.p99Ms(b) ?? 0));
  return sorted[Math.floor(sorted.length / 2)];
}

export function wasInterrupted({ plan, attempts, isStopped }: Omit<Run, 'capacities'>): boolean {
  if (attempts.some(({ status }) => status === 'failed')) return false;
  return (
    isStopped === true || attempts.length < plan.order.length || attempts.some(({ isInterrupted }) => isInterrupted)
  );
}

/** The cells whose fault had no effect in any attempt. */
export function cellsWithoutEffect({ cells }: { readonly cells: readonly Cell[] }): Cell[] {
  return cells.filter(({ attempts }) => attempts.length > 0 && attempts.every(({ fault }) => fault?.noEffect));
}

/** A failed attempt has figures if only its check has failed. */
export const hasFigures = ({ status, counts }: Attempt): boolean => status !== 'failed' || counts.offered > 0;
