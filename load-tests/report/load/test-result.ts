/** The result of one test, from the record of its attempt. What an earlier release did not record stays empty. Pure. */
import type { OrderStage } from '@seatlog/contracts';
import type { LoadPlan } from '../../run/plan/load-plan.ts';
import type { Plan, PlannedCell } from '../../run/plan/plan.ts';
import { defaultSettings } from '../../run/plan/settings.ts';
import type {
  Attempt,
  ConfirmationPoint,
  Failure,
  LimitStep,
  SeriesPoint,
  ThresholdResult,
} from '../../run/run-folder/attempt.ts';
import { FAN_FIGURES, type Rehearsal } from '../../run/run-folder/rehearsal.ts';
import {
  type BuyerCounts,
  type FaultSpan,
  type Members,
  MIN_TICKET_GAP_MS,
  type SaleEvent,
  type Spike,
  SPIKE_FIGURES,
} from '../../run/run-folder/sale-facts.ts';
import { failedTrial } from '../../run/runner/measure-trial.ts';
import {
  hasFigures,
  judgeThresholds,
  limitOf,
  limitsOf,
  type LoadOutcome,
  outcomeOf,
  valueOf,
} from '../../run/statistics/load-figures.ts';
import { sum } from '../../run/statistics/sum.ts';
import { faultLabel, plural, settingText } from '../labels.ts';
import { conditionsOf, disturbancesOf } from './conditions.ts';
import { stepsOf } from './fault-cost.ts';
import { problemsOf, verdictOf } from './verdict.ts';

/** The figures of every test. A threshold can name each of them. */
export const LOAD_FIGURES = [
  ...['buyers', 'offeredPerSecond', 'sellingMs', 'ratePerSecond', 'confirmedPerSecond', 'limitPerSecond'],
  ...['p50Ms', 'p99Ms', 'maxMs', 'confirmP50Ms', 'confirmP95Ms', 'confirmP99Ms', 'confirmMaxMs'],
  ...['maxBacklog', 'drainMs', 'noTicketMs', 'noCaptureMs', 'stallMs', 'requests', 'failed', 'failedShare'],
  ...['failedBuyers', 'failedBuyerShare', 'noResponseBuyers', 'dropped', 'acceptedAfterLeaving'],
  ...['queuedBuyers', 'leftBuyers', 'soldOutBuyers', 'soldOutShare', 'takenSeats', 'declinedCards', 'lateRejections'],
  ...['workersInDatabase', 'longestQueryMs', 'limitedPayments', 'cpuMsPerOrder'],
  ...SPIKE_FIGURES,
];

const NO_MEMBERS: Members = { workers: [], partitions: [], brokers: [], apis: [] };

/** Confirmations can go on after the last buyer, and buyers can come after the last confirmation. */
export type Second = Partial<SeriesPoint & ConfirmationPoint> & { readonly second: number };

export interface TestResult extends Members {
  /** The options of its value in a list, such as `--workers 4`. */
  readonly value: string | null;
  readonly repeat: number;
  readonly outcome: LoadOutcome;
  readonly verdict: readonly string[];
  readonly check: 'outside' | 'full' | null;
  /** Null if the test did not record them. */
  readonly buyers: BuyerCounts | null;
  /** Null where the check cannot tell. */
  readonly orders: { readonly accepted: number } & Readonly<Record<'confirmed' | 'lost' | 'soldTwice', number | null>>;
  /** One sentence for each check that failed. */
  readonly problems: readonly string[];
  readonly figures: Readonly<Record<string, number>>;
  /** Every limit of the test. */
  readonly thresholds: readonly ThresholdResult[];
  readonly failures: readonly { reason: string; requests: number; buyers: number; explanation: string }[];
  readonly stages: readonly OrderStage[];
  readonly processes: readonly { name: string; cpuMsPerOrder: number | null; peakCores: number | null }[];
  readonly faults: readonly (Omit<FaultSpan, 'name'> & { readonly label: string })[];
  readonly timeline: readonly SaleEvent[];
  /** What makes the speeds of this test unfit for a comparison. */
  readonly disturbances: readonly string[];
  readonly conditions: readonly string[];
  /** Only with `--find-limit`. */
  readonly steps: readonly LimitStep[];
  /** Only with fans. */
  readonly rehearsal: Rehearsal | null;
  /** Only with `--crowd`, if its buyers do not queue. */
  readonly spike: Spike | null;
  /** For the charts. The JSON leaves them out. */
  readonly seconds: readonly Second[];
}

export const flagsOf = ({ dimensions }: Plan, { settings }: PlannedCell): string =>
  dimensions.map(({ name }) => `--${name} ${settingText(name, settings[name])}`).join(' ');

export function testResultOf(plan: Plan, recorded: Attempt | undefined): TestResult {
  const attempt = recorded ?? missingAttempt(plan);
  const load: LoadPlan = plan.load ?? { thresholds: [], settleMs: 0 };
  const cell = plan.cells.find((one) => one.cell === attempt.cell) ?? { cell: '', settings: defaultSettings };
  const { steps = [], members = NO_MEMBERS } = attempt;
  const isMeasured = hasFigures(attempt);
  const figures = isMeasured ? figuresOf(load, attempt) : {};
  const seconds = secondsOf(attempt);
  const facts = {
    value: plan.cells.length > 1 ? flagsOf(plan, cell) : null,
    repeat: attempt.round,
    outcome: outcomeOf(load, attempt),
    check: attempt.check ?? null,
    buyers: attempt.buyers ?? null,
    orders: ordersOf(attempt),
    problems: problemsOf(attempt),
    figures,
    thresholds: isMeasured ? thresholdsOf(load, attempt) : [],
    failures: failuresOf(attempt),
    stages: attempt.stages ?? [],
    ...members,
    processes: processesOf(attempt),
    faults: faultsOf(attempt),
    timeline: timelineOf(attempt),
    disturbances: disturbancesOf(load, attempt),
    conditions: isMeasured ? conditionsOf(plan, cell.settings, attempt) : [],
    steps,
    rehearsal: attempt.rehearsal ?? null,
    // A search is many spikes.
    spike: load.findsLimit ? null : (attempt.spike ?? null),
    seconds,
  };
  const patience = attempt.spike || load.driver ? cell.settings.patience : undefined;
  return { verdict: verdictOf(facts, attempt, patience), ...facts };
}

function ordersOf({ counts, figures, latencyMs, verdict, steps }: Attempt): TestResult['orders'] {
  return {
    accepted: counts.acked,
    confirmed: figures['confirmed'] ?? (steps ? null : (latencyMs.toConfirmation?.count ?? null)),
    lost: verdict.lost?.found ?? null,
    soldTwice: verdict.oversold?.found ?? null,
  };
}

/** A search judges its damage as a whole, and everything else in the highest step that held. */
function thresholdsOf(load: LoadPlan, attempt: Attempt): ThresholdResult[] {
  const all = judgeThresholds(limitsOf(load, attempt), attempt);
  if (!load.findsLimit) return all;
  const { held, broken } = limitOf(attempt);
  return [...all.filter(({ name }) => name in attempt.verdict), ...((held ?? broken)?.limits ?? [])];
}

function faultsOf(attempt: Attempt): TestResult['faults'] {
  return stepsOf(attempt).map(({ name, fromMs, toMs }) => ({ label: faultLabel(name), fromMs, toMs }));
}

function missingAttempt({ createdAt, cells }: Plan): Attempt {
  const place = { number: 1, round: 1, place: 1, cell: cells[0]?.cell ?? '', twin: false };
  return { ...place, startedAt: createdAt, rate: 0, ...failedTrial('It was interrupted, or is still running.') };
}

/** The counts of a search are those of all its steps, and its speeds those of the highest step that held. */
function figuresOf({ thresholds }: LoadPlan, attempt: Attempt): Record<string, number> {
  const { held, broken } = limitOf(attempt);
  const step = held ?? broken;
  const ofStep: Readonly<Record<string, number>> = step
    ? {
        offeredPerSecond: step.offeredPerSecond,
        ratePerSecond: step.ackedPerSecond,
        p50Ms: step.p50Ms,
        p99Ms: step.p99Ms,
        maxMs: step.maxMs,
      }
    : {};
  const names = new Set([
    ...LOAD_FIGURES,
    ...(attempt.rehearsal ? FAN_FIGURES : []),
    ...thresholds.map(({ name }) => name),
  ]);
  return Object.fromEntries(
    [...names].flatMap((name) => {
      const value = ofStep[name] ?? valueOf(name, attempt);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function failuresOf({ failures = [], buyerFailures = [] }: Attempt): TestResult['failures'] {
  return [...Map.groupBy([...failures, ...buyerFailures], ({ reason }) => reason)].map(([reason, [first]]) => ({
    reason,
    requests: failures.find((one) => one.reason === reason)?.count ?? 0,
    buyers: buyerFailures.find((one) => one.reason === reason)?.count ?? 0,
    explanation: first?.explanation ?? '',
  }));
}

/** The one with the most CPU time first. */
function processesOf({ cpuMsPerThousand, peakCores = {} }: Attempt): TestResult['processes'] {
  return [...new Set([...Object.keys(cpuMsPerThousand), ...Object.keys(peakCores)])]
    .map((name) => ({
      name,
      cpuMsPerOrder: name in cpuMsPerThousand ? (cpuMsPerThousand[name] ?? 0) / 1000 : null,
      peakCores: peakCores[name] ?? null,
    }))
    .sort((a, b) => (b.cpuMsPerOrder ?? 0) - (a.cpuMsPerOrder ?? 0));
}

/** The seconds of a search run through all its steps, while its events are those of one step. */
function timelineOf({ timeline, fault, series, steps, failures = [], ticketGaps = [] }: Attempt): SaleEvent[] {
  const ofFault: SaleEvent[] = fault
    ? [{ type: 'fault', fromMs: fault.atMs, toMs: null, text: faultLabel(fault.name) }]
    : [];
  const ofFailures = steps ? [] : [...failureEvents(series), ...lateFailureEvents(series, failures)];
  const gaps = (steps ? [] : ticketGaps)
    .filter(({ fromMs, toMs }) => toMs - fromMs >= MIN_TICKET_GAP_MS)
    .map((gap): SaleEvent => ({ type: 'no-ticket', ...gap, text: 'Buyers waited, and none got a ticket.' }));
  return [...(timeline ?? ofFault), ...gaps, ...ofFailures].sort((a, b) => a.fromMs - b.fromMs);
}

/** One event for each series of seconds in which requests failed for the same reason. */
function failureEvents(series: readonly SeriesPoint[]): SaleEvent[] {
  const points = series.flatMap(({ second, failures = {} }) =>
    Object.entries(failures).flatMap(([reason, count]) => (count > 0 ? { second, reason, count } : [])),
  );
  return [...Map.groupBy(points, ({ reason }) => reason)].flatMap(([reason, own]) =>
    [...Map.groupBy(own, ({ second }, index) => second - index).values()].map((successive) => ({
      type: 'failures',
      fromMs: 1000 * ((successive[0]?.second ?? 1) - 1),
      toMs: 1000 * (successive.at(-1)?.second ?? 1),
      text: `${plural(sum(successive.map(({ count }) => count)), 'request')} failed with ${reason}.`,
    })),
  );
}

/** The seconds can end with the last arrival, while requests are still in flight. */
function lateFailureEvents(series: readonly SeriesPoint[], failures: readonly Failure[]): SaleEvent[] {
  const last = series.at(-1);
  if (last?.failures === undefined) return [];
  return failures.flatMap(({ reason, count }): SaleEvent[] => {
    const late = count - sum(series.map((point) => point.failures?.[reason] ?? 0));
    const text = `From then on, ${plural(late, 'request')} failed with ${reason}.`;
    return late > 0 ? [{ type: 'failures', fromMs: 1000 * last.second, toMs: null, text }] : [];
  });
}

function secondsOf({ series, confirmations = [] }: Attempt): Second[] {
  const bySecond = Map.groupBy([...series, ...confirmations], ({ second }) => second);
  const end = Math.max(series.at(-1)?.second ?? 0, confirmations.at(-1)?.second ?? 0);
  // After the last decision, nothing is confirmed and nothing waits.
  const idle = confirmations.length > 0 ? { confirmed: 0, backlog: 0 } : {};
  return Array.from({ length: end }, (_, index) => {
    const [first, second] = bySecond.get(index + 1) ?? [];
    return { ...idle, ...first, ...second, second: index + 1 };
  });
}
