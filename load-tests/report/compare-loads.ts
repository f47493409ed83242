/** Compares two load tests, and decides whether the later one is worse. Pure. */
import { CommandError } from '@seatlog/local-stack';
import { terminalLines } from '@seatlog/runtime';
import { countToExceedNoise, exceedsNoise, type Spread, spreadOf } from '@seatlog/view-contracts/noise';
import type { Attempt, Run } from '../engine/run-folder/attempt.ts';
import { ExitCode } from '../engine/runner/exit-code.ts';
import { medianAndRange, MIN_ROUNDS } from '../engine/statistics/difference.ts';
import { limitOf, loadReaders } from '../engine/statistics/load-figures.ts';
import { figureLabel, formatNumber, formatPercent, formatValue, listOf, plural, simulationNotes } from './labels.ts';
import { failedChecks } from './load-headline.ts';
import { alignedText, bullets, paragraphs } from './tables.ts';

export const DEFAULT_TOLERANCE = 0.2;

/**
 * `min` is the smallest change that counts, so that 2 ms against 3 ms is not a regression of 50 %. `noise` is the standard
 * deviation, as a share, that a test is assumed to have until it has the repeats to measure it. A busy machine can only
 * add time, so the fastest order hardly varies, and the slowest ones vary most.
 */
const FIGURES = {
  ratePerSecond: { min: 0, noise: 0.06 },
  confirmedPerSecond: { min: 0, noise: 0.08 },
  minMs: { min: 15, noise: 0.05 },
  p50Ms: { min: 10, noise: 0.3 },
  p99Ms: { min: 100, noise: 0.5 },
  confirmMinMs: { min: 15, noise: 0.05 },
  confirmP50Ms: { min: 250, noise: 0.3 },
  confirmP99Ms: { min: 500, noise: 0.5 },
  failedBuyerShare: { min: 0.01, noise: 0.2 },
  limitPerSecond: { min: 0, noise: 0.12 },
} as const;
type FigureName = keyof typeof FIGURES;

/** With other values of these, the shop had another task, so its speeds cannot be judged. */
const OF_THE_BUYERS = new Set([
  'rate',
  'seconds',
  'stages',
  'find-limit',
  'profile',
  'mix',
  'think',
  'crowd',
  'patience',
  'fault',
]);

export interface FigureChange {
  readonly name: string;
  /** Medians of the repeats. */
  readonly before: number;
  readonly after: number;
  readonly change: 'worse' | 'better' | 'no clear change' | 'not compared';
  /** For a difference that may be noise: the repeats of each test that would decide it. */
  readonly repeatsNeeded?: number;
}

export interface LoadComparison {
  readonly ok: boolean;
  readonly exitCode: number;
  readonly headline: string;
  readonly before: string;
  readonly after: string;
  readonly differences: readonly { readonly name: string; readonly before: string; readonly after: string }[];
  readonly figures: readonly FigureChange[];
  readonly notes: readonly string[];
}

/** `tolerance` is the share by which a figure may be worse. */
export function compareLoads(before: Run, after: Run, tolerance = DEFAULT_TOLERANCE): LoadComparison {
  const [earlier, later] = [completeAttempts(before), completeAttempts(after)];
  const differences = differencesOf(settingsOf(before, earlier), settingsOf(after, later));
  const isComparable = !differences.some(({ name }) => OF_THE_BUYERS.has(name));
  const figures = changesBetween(earlier, later, tolerance).map(
    (one): FigureChange =>
      isComparable ? one : { name: one.name, before: one.before, after: one.after, change: 'not compared' },
  );
  const [exitCode, verdict] = judge(newFailure(earlier, later), isComparable, figures, tolerance);
  const changed = differences.map((one) => `${one.name} ${one.before} → ${one.after}`);
  const notes = [
    `Before: ${before.plan.run}, ${plural(earlier.length, 'repeat')}. After: ${after.plan.run}, ${plural(later.length, 'repeat')}.`,
    ...simulationNotes(before, after),
  ];
  return {
    ...{ ok: exitCode === ExitCode.OK, exitCode, before: before.plan.run, after: after.plan.run },
    headline: `${verdict} ${changed.length === 0 ? 'The settings are the same.' : `The settings differ: ${listOf(changed, 'and')}.`}`,
    ...{ differences, figures, notes },
  };
}

function completeAttempts({ plan, attempts }: Run): readonly Attempt[] {
  if (plan.load === undefined)
    throw new CommandError(`${plan.run} is a run of the lab, not a load test. Use seatlog lab compare.`);
  if (plan.cells.length > 1) throw new CommandError(`${plan.run} compares a list of values. Use seatlog lab compare.`);
  const complete = attempts.filter(({ status, isInterrupted }) => status !== 'failed' && !isInterrupted);
  if (complete.length > 0) return complete;
  throw new CommandError(`${plan.run} was interrupted or could not run, so it has no result to compare.`);
}

/** A setting that a test could not find out is undefined. */
function settingsOf({ plan }: Run, [attempt]: readonly Attempt[]): Record<string, string | number | undefined> {
  const { target, event, curve, findsLimit } = plan.load ?? {};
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
    'find-limit': findsLimit ? 'on' : 'off',
    machine: `${plural(cores, 'core')} (${cpu}) with Node.js ${node}`,
  };
}

function differencesOf(...[before, after]: ReturnType<typeof settingsOf>[]): LoadComparison['differences'] {
  const brief = (value: string | number): string => String(value).replace(/^(.{80}).+$/, '$1…');
  return Object.entries(before ?? {}).flatMap(([name, from]) => {
    const to = after?.[name];
    return from === undefined || to === undefined || from === to ? [] : { name, before: brief(from), after: brief(to) };
  });
}

function valuesOf(attempts: readonly Attempt[], name: FigureName): number[] {
  return attempts.flatMap((attempt) =>
    name === 'limitPerSecond' ? (limitOf(attempt).held?.offeredPerSecond ?? 0) : (loadReaders[name](attempt) ?? []),
  );
}

export function changesBetween(
  before: readonly Attempt[],
  after: readonly Attempt[],
  tolerance = DEFAULT_TOLERANCE,
): FigureChange[] {
  const isSearch = after.some(({ steps }) => steps !== undefined);
  return (Object.keys(FIGURES) as FigureName[]).flatMap((name) => {
    const [from, to] = [valuesOf(before, name), valuesOf(after, name)];
    return (name === 'limitPerSecond') === isSearch && from.length > 0 && to.length > 0
      ? changeOf(name, from, to, tolerance)
      : [];
  });
}

function changeOf(name: FigureName, earlier: number[], later: number[], tolerance: number): FigureChange {
  const [[before, lowBefore, highBefore], [after, low, high]] = [medianAndRange(earlier), medianAndRange(later)];
  const [figure, difference] = [{ name, before, after }, Math.abs(after - before)];
  if (difference <= Math.max(tolerance * before, FIGURES[name].min)) return { ...figure, change: 'no clear change' };
  const spread = (values: number[]): Spread => spreadOf(values, values.length < MIN_ROUNDS ? FIGURES[name].noise : 0);
  const [from, to] = [spread(earlier), spread(later)];
  const overlaps = low <= highBefore && lowBefore <= high;
  if (!overlaps && exceedsNoise(difference, from, to))
    return { ...figure, change: after > before === name.endsWith('PerSecond') ? 'better' : 'worse' };
  const repeats = countToExceedNoise(difference, from, to);
  return {
    ...figure,
    change: 'no clear change',
    repeatsNeeded: Math.max(MIN_ROUNDS, Math.min(earlier.length, later.length) + 1, repeats),
  };
}

/** Empty if more repeats would decide nothing. */
export function repeatsSentence(figures: readonly FigureChange[]): string {
  const [closest] = figures
    .filter(({ repeatsNeeded }) => repeatsNeeded)
    .sort((a, b) => (a.repeatsNeeded ?? 0) - (b.repeatsNeeded ?? 0));
  return closest === undefined
    ? ''
    : ` The difference in the ${figureLabel(closest.name)} may be noise; --repeats ${closest.repeatsNeeded} would decide it.`;
}

/** Returns the sentence about damage of a kind that the earlier test did not have. */
function newFailure(before: readonly Attempt[], after: readonly Attempt[]): string | undefined {
  const kindsOf = ({ verdict, violations }: Attempt): string[] => [
    ...Object.entries(verdict).flatMap(([name, { found }]) => (found && name !== 'undecided' ? name : [])),
    ...(violations.length > 0 ? ['violation'] : []),
  ];
  const known = new Set(before.flatMap(kindsOf));
  const worse = after.find((attempt) => kindsOf(attempt).some((kind) => !known.has(kind)));
  return worse && failedChecks(worse)[0]?.replace(/^(\d[^:]*): .*/s, '$1.');
}

function judge(
  failure: string | undefined,
  isComparable: boolean,
  figures: readonly FigureChange[],
  tolerance: number,
): readonly [exitCode: number, sentence: string] {
  if (failure !== undefined) return [ExitCode.UNEXPECTED, `The later test has a new failure: ${failure}`];
  if (!isComparable)
    return [ExitCode.NO_RESULT, 'The speeds cannot be compared, because the tests had different loads.'];
  const worse = figures
    .filter(({ change }) => change === 'worse')
    .map(
      ({ name, before, after }) =>
        `${figureLabel(name)} from ${formatValue(name, before)} to ${formatValue(name, after)}`,
    );
  return worse.length > 0
    ? [ExitCode.THRESHOLD, `The later test is worse: ${listOf(worse, 'and')}.`]
    : [
        ExitCode.OK,
        `There is no new failure, and no figure is worse by more than ${formatPercent(tolerance)} and the noise.${repeatsSentence(figures)}`,
      ];
}

export function terminalLoadComparison({ ok, headline, figures, notes }: LoadComparison, isResultLast = false): string {
  const rows = figures.map(({ name, before, after, change, repeatsNeeded }) => [
    figureLabel(name),
    formatValue(name, before),
    formatValue(name, after),
    change === 'worse' ? '✗ worse' : repeatsNeeded ? `within the noise; needs ${repeatsNeeded} repeats` : change,
  ]);
  const table = alignedText([['', 'before', 'after', ''], ...rows]);
  const parts = [table, bullets(notes)].toSpliced(isResultLast ? 2 : 0, 0, `${ok ? '✓' : '✗'} ${headline}`);
  return terminalLines(paragraphs(...parts));
}
