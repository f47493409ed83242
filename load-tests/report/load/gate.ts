/** `seatlog load compare`: decides whether a later load test is worse than an earlier one. Pure. */
import { CommandError } from '@seatlog/runtime';
import { CONFIDENCE, DEFAULT_TOLERANCE, MIN_SAMPLES, worstAllowed } from '@seatlog/view-contracts/noise';
import type { Attempt, Run } from '../../run/run-folder/attempt.ts';
import { FAN_STEPS } from '../../run/run-folder/rehearsal.ts';
import { ExitCode } from '../../run/runner/exit-code.ts';
import { changesBetween, isComplete, kindOf } from '../../run/statistics/compare-values.ts';
import { judgeThresholds, limitsOf, stageFigure } from '../../run/statistics/load-figures.ts';
import { isNever } from '../../run/statistics/numbers.ts';
import {
  formatInterval,
  formatNumber,
  formatPercent,
  formatValue,
  listOf,
  plural,
  saleLabel,
  simulationNotes,
} from '../labels.ts';
import { terminalLayout } from '../text.ts';
import { totalOf } from './comparison.ts';
import { disturbancesOf } from './conditions.ts';
import { problemsOf, thresholdText } from './verdict.ts';

/** With other values of these, the shop had another task, so its speeds cannot be judged. */
const OF_THE_BUYERS = new Set([
  'rate',
  'seconds',
  'stages',
  'find-limit',
  'pace find',
  'profile',
  'mix',
  'dates',
  'think',
  'crowd',
  'patience',
  'fault',
  'hall',
  'seating plan',
  'free seats',
]);

const ofSteps = (quantile: string): string[] => Object.keys(FAN_STEPS).map((step) => `${step}${quantile}Ms`);

/** Without the stages and the CPU time, which every kind of test has. */
const COMPARED = {
  orders: ['failedBuyerShare', 'p50Ms', 'p99Ms', 'confirmP50Ms', 'confirmP99Ms', 'ratePerSecond', 'confirmedPerSecond'],
  fans: ['failedBuyerShare', 'errorFans', 'mostSoldMs', ...ofSteps('P50'), ...ofSteps('P99')],
  search: ['limitPerSecond'],
};

/** A p99 rests on a few orders, and captures wait for timers. Both can fail a comparison, but not leave it undecided. */
const ROUGH = /99Ms$|^captureStageMs$/;

const EXIT_CODES = {
  'new-failure': ExitCode.UNEXPECTED,
  'not-comparable': ExitCode.NO_RESULT,
  worse: ExitCode.THRESHOLD,
  undecided: ExitCode.NO_RESULT,
  'not-worse': ExitCode.OK,
};

interface FigureChange {
  readonly name: string;
  readonly label: string;
  /** Medians of the repeats. */
  readonly before: number;
  readonly after: number;
  /** The worst value that the tolerance allows. */
  readonly allowed: number;
  /** Of `after` divided by `before`. Null with too few repeats. */
  readonly interval: readonly number[] | null;
  /** Null for tests that cannot be compared, and for a p99 that is neither clearly worse nor clearly not. */
  readonly answer: 'better' | 'not worse' | 'undecided' | 'worse' | null;
}

export interface LoadComparison {
  readonly ok: boolean;
  readonly exitCode: number;
  readonly outcome: keyof typeof EXIT_CODES;
  readonly verdict: readonly string[];
  readonly before: string;
  readonly after: string;
  /** In all repeats together. */
  readonly lost: Readonly<Record<'before' | 'after', number | null>>;
  readonly differences: readonly { readonly name: string; readonly before: string; readonly after: string }[];
  readonly figures: readonly FigureChange[];
  readonly conditions: readonly string[];
}

/** `tolerance` is the share by which a figure may be worse. */
export function compareLoads(before: Run, after: Run, tolerance = DEFAULT_TOLERANCE): LoadComparison {
  const earlier = completeAttempts(before);
  const later = completeAttempts(after);
  const differences = [
    ...differencesOf(settingsOf(before, earlier), settingsOf(after, later)),
    ...hallDifferences([before, earlier], [after, later]),
  ];
  const isComparable = !differences.some(({ name }) => OF_THE_BUYERS.has(name));
  const figures = figuresOf(earlier, later, tolerance).map((one) => (isComparable ? one : { ...one, answer: null }));
  const failure = newFailure(earlier, later);
  const [outcome, ...sentences] = failure
    ? (['new-failure', `The later test has a new failure. ${failure}`] as const)
    : isComparable
      ? judge(figures, newlyMissed(after, earlier, later))
      : (['not-comparable', 'The speeds cannot be compared, because the tests had different loads or halls.'] as const);
  const changed = differences.map((one) => `${one.name} ${one.before} → ${one.after}`);
  const lostIn = (attempts: readonly Attempt[]) => totalOf(attempts.map(({ verdict }) => verdict.lost?.found ?? null));
  return {
    ok: outcome === 'not-worse',
    exitCode: EXIT_CODES[outcome],
    outcome,
    verdict: [
      ...sentences,
      changed.length === 0 ? 'The settings are the same.' : `The settings differ: ${listOf(changed, 'and')}.`,
    ],
    before: before.plan.run,
    after: after.plan.run,
    lost: { before: lostIn(earlier), after: lostIn(later) },
    differences,
    figures,
    conditions: [
      ...conditionsOf('Before', before, earlier),
      ...conditionsOf('After', after, later),
      ...simulationNotes(before, after),
      'A p99 rests on a few orders. It can fail the comparison, but does not leave it undecided.',
    ],
  };
}

function conditionsOf(side: string, { plan: { run, load } }: Run, attempts: readonly Attempt[]): string[] {
  const disturbances = attempts.flatMap((one) =>
    (load ? disturbancesOf(load, one) : []).map((text) => `${side}, test ${one.round}: ${text}`),
  );
  return [`${side}: ${run}, ${plural(attempts.length, 'test')}.`, ...disturbances];
}

function completeAttempts({ plan, attempts }: Run): readonly Attempt[] {
  if (plan.load === undefined)
    throw new CommandError(`${plan.run} is a run of the lab, not a load test. Use seatlog lab compare.`);
  const complete = attempts.filter(isComplete);
  if (complete.length > 0) return complete;
  throw new CommandError(`${plan.run} was interrupted or could not run, so it has no result to compare.`);
}

/** A setting that a test could not find out is undefined. */
function settingsOf({ plan }: Run, [attempt]: readonly Attempt[]): Record<string, string | number | undefined> {
  const { target, event, curve, findsLimit, driver } = plan.load ?? {};
  const { cores, cpu, node } = plan.fingerprint;
  const stages = curve?.map(
    ([seconds, from, to]) => `${formatNumber(seconds)}s:${formatNumber(from)}-${formatNumber(to)}`,
  );
  return {
    ...plan.cells[0]?.settings,
    ...(target && {
      acks: attempt?.shop?.acks.join(', then ') || undefined,
      partitions: attempt?.shop?.partitions ?? undefined,
    }),
    ...(attempt?.shop?.simulated && {
      'work-per-seat': attempt.shop.simulated.workPerSeatMs,
      'replica-distance': attempt.shop.simulated.replicaDistanceMs,
    }),
    ...{ target: target ?? 'a temporary shop', event: event ?? 'generated', stages: stages?.join() ?? 'none' },
    buyers: driver === undefined ? 'those of the shop' : 'those of a driver',
    'pace find': plan.load?.findsPace ? 'on' : 'off',
    'find-limit': findsLimit ? 'on' : 'off',
    machine: `${plural(cores, 'core')} (${cpu}) with Node.js ${node}`,
  };
}

/** A running shop has fewer free seats with each test, which matters only if they ran out. */
function hallDifferences(...tests: (readonly [Run, readonly Attempt[]])[]): LoadComparison['differences'] {
  const ranOut = tests.some(([, attempts]) =>
    attempts.some(({ figures }) => figures['soldOutBuyers'] || figures['allTakenMs'] !== undefined),
  );
  const halls = tests.map(([{ plan }, [attempt]]) => {
    const { seats = formerSeats(plan, attempt), checksum, freeSeats } = attempt?.hall ?? {};
    return {
      hall: seats === undefined ? undefined : plural(seats, 'seat'),
      'seating plan': checksum,
      'free seats': ranOut ? freeSeats : undefined,
    };
  });
  // The first one implies the others.
  return differencesOf(...halls).slice(0, 1);
}

/** Runs of some releases have only the seats of a temporary shop, without that of the opening order. */
function formerSeats({ load }: Run['plan'], attempt: Attempt | undefined): number | undefined {
  const { seats } = (attempt?.details ?? {}) as { readonly seats?: number };
  return seats === undefined || load?.event === undefined ? seats : seats + 1;
}

function differencesOf(...[before, after]: ReturnType<typeof settingsOf>[]): LoadComparison['differences'] {
  const brief = (value: string | number): string => String(value).replace(/^(.{80}).+$/, '$1…');
  return Object.entries(before ?? {}).flatMap(([name, from]) => {
    const to = after?.[name];
    return from === undefined || to === undefined || from === to ? [] : { name, before: brief(from), after: brief(to) };
  });
}

/** The stages of a search are those of a step that differs between two searches. */
function figuresOf(earlier: readonly Attempt[], later: readonly Attempt[], tolerance: number): FigureChange[] {
  const kind = kindOf(later);
  const stages = (later[0]?.stages ?? []).filter(({ id }) => id !== 'generator');
  const names = [...COMPARED[kind], ...(kind === 'search' ? [] : [...stages.map(stageFigure), 'cpuMsPerOrder'])];
  const design = { questions: 1, tolerance, asksOnlyIfWorse: true };
  return changesBetween(earlier, later, names, design).map(({ name, before, after, interval, answer }) => {
    const stage = stages.find((one) => stageFigure(one) === name);
    return {
      name,
      label: stage ? `phase "${stage.name}"` : saleLabel(name),
      before,
      after,
      allowed: worstAllowed(name, before, tolerance),
      interval,
      answer: answer === 'same' ? 'not worse' : answer === 'undecided' && ROUGH.test(name) ? null : answer,
    };
  });
}

/** Describes the thresholds of the later test that it missed, and that every earlier repeat would have held. */
function newlyMissed({ plan: { load } }: Run, before: readonly Attempt[], after: readonly Attempt[]): string[] {
  return (load === undefined || load.findsLimit ? [] : limitsOf(load, after[0] ?? {})).flatMap((threshold) => {
    const [earlier, later] = [before, after].map((attempts) =>
      attempts.flatMap((attempt) => judgeThresholds([threshold], attempt)).find(({ held }) => !held),
    );
    return later && !earlier ? thresholdText(later) : [];
  });
}

/** Returns the sentence about damage of a kind that the earlier test did not have. */
function newFailure(before: readonly Attempt[], after: readonly Attempt[]): string | undefined {
  const kindsOf = ({ verdict, violations }: Attempt): string[] => [
    ...Object.entries(verdict).flatMap(([name, { found }]) => (found && name !== 'undecided' ? name : [])),
    ...(violations.length > 0 ? ['violation'] : []),
  ];
  const known = new Set(before.flatMap(kindsOf));
  const worse = after.find((attempt) => kindsOf(attempt).some((kind) => !known.has(kind)));
  return worse && problemsOf(worse).join(' ');
}

function judge(
  figures: readonly FigureChange[],
  missed: readonly string[],
): readonly [LoadComparison['outcome'], ...string[]] {
  const having = (answer: FigureChange['answer']): FigureChange[] => figures.filter((one) => one.answer === answer);
  const worse = having('worse').map(
    ({ name, label, before, after }) => `${label} from ${formatValue(name, before)} to ${formatValue(name, after)}`,
  );
  const problems = [
    ...(worse.length > 0 ? [`The later test is worse: ${listOf(worse, 'and')}.`] : []),
    ...missed.map((text) => `Only the later test missed a limit: ${text}.`),
  ];
  if (problems.length > 0) return ['worse', ...problems];
  if (figures.every(({ interval }) => interval === null))
    return [
      'undecided',
      `Undecided: an interval needs at least ${MIN_SAMPLES} tests on each side, which --repeats sets.`,
    ];
  const open = having('undecided').map(({ label }) => label);
  if (open.length > 0) return ['undecided', `Undecided: the interval does not rule out a worse ${listOf(open, 'or')}.`];
  const unjudged = having(null).map(({ label }) => label);
  const exception = unjudged.length > 0 ? ` The interval does not decide the ${listOf(unjudged, 'or')}.` : '';
  return ['not-worse', `The later test has no new failure, and no figure was found worse than allowed.${exception}`];
}

export function terminalLoadComparison(comparison: LoadComparison, isResultLast = false): string {
  const { verdict, lost, figures, conditions } = comparison;
  const rows = figures.map(({ name, label, before, after, allowed, interval, answer }) => [
    label,
    ...[before, after, allowed].map((value) => formatValue(name, value)),
    interval && before > 0 && !isNever(name, Math.max(before, after)) ? formatInterval(interval) : '–',
    answer === 'worse' ? '✗ worse' : (answer ?? ''),
  ]);
  const table = [
    ['', 'before', 'after', 'allowed', `ratio (${formatPercent(CONFIDENCE)} interval)`, ''],
    ['lost orders', ...[lost.before, lost.after].map((count) => (count === null ? '?' : formatNumber(count)))],
    ...rows,
  ];
  const sections = [{ title: 'Figures', guide: '', table }];
  return terminalLayout({ mark: markOf(comparison), verdict, sections, conditions }, { isResultLast });
}

export const markOf = ({ exitCode }: Pick<LoadComparison, 'exitCode'>): string =>
  exitCode === ExitCode.OK ? '✓' : exitCode === ExitCode.NO_RESULT ? '?' : '✗';
