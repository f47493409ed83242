/** The figures and thresholds of a load test. Unlike an experiment, it has latencies however few or slow the orders were. */
import type { OrderStage } from '@seatlog/contracts';
import type { LoadPlan, Threshold } from '../plan/load-plan.ts';
import type { Attempt, Run, ThresholdResult } from '../run-folder/attempt.ts';
import type { VerdictName } from '../verdict.ts';
import { ackedPerSecond, figureOf, sellingMsOf } from './attempt-figures.ts';
import { cpuMsPerBuyingFan, cpuMsPerWaitingFan } from './fan-cpu.ts';
import { NEVER_MS } from './numbers.ts';
import { sum } from './sum.ts';

type Load = Pick<Attempt, 'buyers' | 'counts' | 'latencyMs' | 'failures' | 'figures' | 'seconds'>;

const latency =
  (quantile: 'p50' | 'p95' | 'p99' | 'p999' | 'max') =>
  ({ latencyMs: { fromSchedule }, buyers }: Load): number | undefined =>
    fromSchedule?.count || buyers ? fromSchedule?.[quantile] : undefined;

const failed = ({ failures = [] }: Load): number => sum(failures.map(({ count }) => count));

const figure =
  (name: string) =>
  ({ figures }: Load): number | undefined =>
    figures[name];

/** A stored run without the outcomes of its buyers includes those who could not start. */
const failedBuyers = ({ buyers, figures, counts }: Load): number =>
  buyers?.failed ?? (figures['failedBuyers'] ?? 0) + counts.dropped;

/** A stored run may count each buyer who could not start as a failed request. */
const requests = ({ figures, failures }: Load): number =>
  (figures['requests'] ?? 0) + (failures?.find(({ reason }) => reason === 'NOT_SENT')?.count ?? 0);

const sentBuyers = ({ counts, buyers }: Load): number => Math.max(1, counts.offered - (buyers?.notSent ?? 0));

/** If the generator could not send more than this share of its buyers, the shop has not met the planned load. */
const MAX_NOT_SENT_SHARE = 0.01;

function missesBuyers({ counts, buyers }: Pick<Load, 'counts' | 'buyers'>): boolean {
  return (buyers?.notSent ?? 0) > MAX_NOT_SENT_SHARE * counts.offered;
}

/** Known for each step of a search. */
export const loadReaders = {
  p50Ms: latency('p50'),
  p95Ms: latency('p95'),
  p99Ms: latency('p99'),
  p999Ms: latency('p999'),
  maxMs: latency('max'),
  failed,
  failedShare: (load: Load) => failed(load) / Math.max(1, requests(load)),
  failedBuyers,
  failedBuyerShare: (load: Load) => failedBuyers(load) / sentBuyers(load),
  soldOutShare: (load: Load) => (load.figures['soldOutBuyers'] ?? 0) / sentBuyers(load),
  queuedShare: (load: Load) => (load.figures['queuedBuyers'] ?? 0) / sentBuyers(load),
  dropped: ({ counts, buyers }: Load) => buyers?.notSent ?? counts.dropped,
  ratePerSecond: ackedPerSecond,
  confirmedPerSecond: figure('confirmedPerSecond'),
  confirmP50Ms: figure('confirmP50Ms'),
  confirmP95Ms: figure('confirmP95Ms'),
  confirmP99Ms: figure('confirmP99Ms'),
  confirmMaxMs: figure('confirmMaxMs'),
  maxBacklog: figure('maxBacklog'),
  drainMs: figure('drainMs'),
  noTicketMs: figure('noTicketMs'),
  stallMs: figure('stallMs'),
} satisfies Readonly<Record<string, (load: Load) => number | undefined>>;

/** A limit on one of these figures replaces the default on any other of its group. */
const ALIKE = [/^confirm(P\d+|Max)Ms$/, /^failedBuyer(s|Share)$/];

/** Returns the user's limits, and the defaults that these do not replace. */
export function limitsOf(
  { thresholds }: Pick<LoadPlan, 'thresholds'>,
  { defaultLimits = [] }: Pick<Attempt, 'defaultLimits'>,
): Threshold[] {
  const isReplaced = ({ name }: Threshold): boolean =>
    thresholds.some((own) => own.name === name || ALIKE.some((group) => group.test(own.name) && group.test(name)));
  return [...defaultLimits.filter((one) => !isReplaced(one)), ...thresholds];
}

/** Leaves out a default whose figure the test does not have, such as a step that no fan took. */
export function judgeThresholds(thresholds: readonly Threshold[], load: Load | Attempt): ThresholdResult[] {
  return thresholds.flatMap((threshold) => {
    const { name, operator, limit } = threshold;
    const value = valueOf(name, load) ?? null;
    const isOnSide = value !== null && (operator.startsWith('<') ? value < limit : value > limit);
    const held = isOnSide || (value === limit && operator.endsWith('='));
    return threshold.isDefault && value === null ? [] : { ...threshold, value, held };
  });
}

export const stageFigure = (stage: OrderStage): string => `${stage.id}StageMs`;

/** Only fans who got a ticket have this time, so it does not stand for a percentile that falls on the others. */
function ofAllFans({ buyers, figures }: Attempt, percent: number): number | undefined {
  const { ticket = 0, failed = 0, lost = 0 } = buyers ?? {};
  return 100 * ticket < percent * (ticket + failed + lost) ? NEVER_MS : figures[`payToTicketP${percent}Ms`];
}

/** Known only for a whole test. */
const testReaders = {
  limitPerSecond: (attempt) => attempt.steps && (limitOf(attempt).held?.offeredPerSecond ?? 0),
  buyers: ({ counts }) => counts.offered,
  sellingMs: sellingMsOf,
  payToTicketP50Ms: (attempt) => ofAllFans(attempt, 50),
  payToTicketP99Ms: (attempt) => ofAllFans(attempt, 99),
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
  cpuMsPerWaitingFan: ({ series }) => cpuMsPerWaitingFan(series),
  cpuMsPerBuyingFan: ({ series }) => cpuMsPerBuyingFan(series),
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

/** The damage that the audit has found or cannot rule out. `isPermitted`: the settings allow it, as acks=1 allows a loss. */
function damagesOf({ verdict }: Attempt) {
  const { undecided: _, ...damages } = verdict;
  return Object.entries(damages).flatMap(([name, { found, expected }]) =>
    found === 0 ? [] : { name, isPermitted: found !== null && expected !== 'none' },
  );
}

/** Damage fails the check even if the settings permit it, unless the user has also set a limit for it. */
export function outcomeOf(load: LoadPlan, attempt: Attempt): LoadOutcome {
  if (attempt.status === 'failed') return 'no-result';
  if (attempt.isInterrupted) return 'interrupted';
  const hasLimit = (name: string): boolean => load.thresholds.some((one) => one.name === name);
  const isDamaged = damagesOf(attempt).some(({ name, isPermitted }) => !isPermitted || !hasLimit(name));
  if (attempt.violations.length > 0 || isDamaged) return 'failed-check';
  const hasHeld = load.findsLimit
    ? limitOf(attempt).held !== undefined
    : judgeThresholds(limitsOf(load, attempt), attempt).every(({ held }) => held);
  if (!hasHeld) return 'missed-threshold';
  // Each step of a search has a limit for the buyers who were not sent.
  const lacksLoad = missesBuyers(attempt) && !load.findsLimit && !hasLimit('dropped');
  return attempt.fault?.noEffect === undefined && !lacksLoad ? 'passed' : 'inconclusive';
}

/** In a list, damage that the value's own settings permit only rules that value out. */
export function outcomeOfValue(load: LoadPlan, attempts: readonly Attempt[]): LoadOutcome | undefined {
  const all = attempts.map((attempt) => {
    const outcome = outcomeOf(load, attempt);
    const isPermitted = attempt.violations.length === 0 && damagesOf(attempt).every((one) => one.isPermitted);
    return outcome === 'failed-check' && isPermitted ? 'missed-threshold' : outcome;
  });
  return outcomes.find((outcome) => all.includes(outcome));
}

/** Every repeat must pass. A list passes if one of its values has, and no other has failed its check or could not run. */
export function outcomeOfRun(run: Omit<Run, 'capacities'>): LoadOutcome {
  const { load, cells } = run.plan;
  const main = mainAttempt(run);
  if (load === undefined || main === undefined) return 'no-result';
  const [worst, isCutShort] = [outcomeOf(load, main), wasInterrupted(run)];
  if (cells.length === 1) return worst === 'passed' && isCutShort ? 'interrupted' : worst;
  const ofValues = [...Map.groupBy(run.attempts, ({ cell }) => cell).values()].map((own) => outcomeOfValue(load, own));
  const decisive = ['failed-check', 'no-result', 'interrupted', 'passed', 'inconclusive'] as const;
  return (
    decisive.find((outcome) => (outcome === 'interrupted' ? isCutShort : ofValues.includes(outcome))) ??
    'missed-threshold'
  );
}

/** Returns the repeat that the report describes: among those with the worst outcome, the one with the median latency. */
export function mainAttempt({ plan: { load }, attempts }: Pick<Run, 'plan' | 'attempts'>): Attempt | undefined {
  if (load === undefined) return undefined;
  const byOutcome = Map.groupBy(attempts, (attempt) => outcomeOf(load, attempt));
  const [worst = []] = outcomes.map((outcome) => byOutcome.get(outcome)).filter((same) => same !== undefined);
  const sorted = worst.toSorted((a, b) => (loadReaders.p99Ms(a) ?? 0) - (loadReaders.p99Ms(b) ?? 0));
  return sorted[Math.floor(sorted.length / 2)];
}

function wasInterrupted({ plan, attempts }: Omit<Run, 'capacities'>): boolean {
  if (attempts.some(({ status }) => status === 'failed')) return false;
  return attempts.length < plan.order.length || attempts.some(({ isInterrupted }) => isInterrupted);
}

/** A failed attempt has figures if only its check has failed. */
export const hasFigures = ({ status, counts }: Attempt): boolean => status !== 'failed' || counts.offered > 0;
