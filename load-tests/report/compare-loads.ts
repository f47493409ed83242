/** Compares two load tests, and decides whether the later one is worse. Pure. */
import { CommandError, terminalLines } from '@seatlog/runtime';
import { CONFIDENCE, DEFAULT_TOLERANCE, excludesEquality } from '@seatlog/view-contracts/noise';
import { waitingFiguresOf } from '../engine/plan/simulated-waiting.ts';
import type { Attempt, Run } from '../engine/run-folder/attempt.ts';
import { ExitCode } from '../engine/runner/exit-code.ts';
import { distanceFromOne } from '../engine/statistics/difference.ts';
import {
  byFeltSize,
  type Change,
  changesBetween,
  COMPARED,
  hasOnlyParts,
  isComplete,
  isSaturated,
  kindOf,
  type Side,
} from '../engine/statistics/load-changes.ts';
import { judgeThresholds } from '../engine/statistics/load-figures.ts';
import {
  saleLabel,
  formatInterval,
  formatNumber,
  formatPercent,
  formatValue,
  listOf,
  plural,
  simulationNotes,
} from './labels.ts';
import { damagesOf, thresholdText } from './load-headline.ts';
import { alignedText, bullets, paragraphs } from './tables.ts';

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

interface FigureChange {
  readonly name: string;
  /** Medians of the repeats. */
  readonly before: number;
  readonly after: number;
  readonly change: 'worse' | 'better' | 'no clear change' | 'not compared';
  /** Tells the two kinds of `no clear change` apart. */
  readonly answer?: Change['answer'];
  /** Of `after` divided by `before`. Null if the tests do not show the noise of this figure. */
  readonly interval?: readonly number[] | null;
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
  const earlier = completeAttempts(before);
  const later = completeAttempts(after);
  const differences = [
    ...differencesOf(settingsOf(before, earlier), settingsOf(after, later)),
    ...hallDifferences([before, earlier], [after, later]),
  ];
  const isComparable = !differences.some(({ name }) => OF_THE_BUYERS.has(name));
  const sides = [
    { attempts: earlier, isSimulated: waitingFiguresOf(before.plan).length > 0 },
    { attempts: later, isSimulated: waitingFiguresOf(after.plan).length > 0 },
  ] as const;
  const figures = figuresOf(...sides, tolerance, isComparable);
  const failure = newFailure(earlier, later);
  const [exitCode, verdict] =
    failure !== undefined
      ? [ExitCode.UNEXPECTED, `The later test has a new failure: ${failure}`]
      : isComparable
        ? judge(figures, COMPARED[kindOf(sides[1])].main, newlyMissed(after, earlier, later), tolerance)
        : [ExitCode.NO_RESULT, 'The speeds cannot be compared, because the tests had different loads or halls.'];
  const changed = differences.map((one) => `${one.name} ${one.before} → ${one.after}`);
  const ofSingleTests = sides.some(isSaturated)
    ? 'The machine was saturated, so single tests differ by chance.'
    : 'The ratios cover only the noise within a test, and --repeats 3 adds the noise between tests.';
  const notes = [
    `Before: ${before.plan.run}, ${plural(earlier.length, 'repeat')}. After: ${after.plan.run}, ${plural(later.length, 'repeat')}.`,
    ...simulationNotes(before, after),
    ...(sides.some(hasOnlyParts) ? [ofSingleTests] : []),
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
  const complete = attempts.filter(isComplete);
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

/** Earlier releases recorded only the seats of a temporary shop, without that of the opening order. */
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

/** A rehearsal also lists the time to its last seat and the figures of its orders, but neither is judged. */
function figuresOf(from: Side, to: Side, tolerance: number, isComparable: boolean): FigureChange[] {
  const compare = (names: readonly string[]): Change[] =>
    changesBetween(from, to, names, { samples: 'repeats', questions: 1, tolerance });
  const listed = ({ name, before, after }: Change): FigureChange => ({ name, before, after, change: 'not compared' });
  const judged = ({ countNeeded, ...one }: Change): FigureChange => ({
    ...one,
    change: one.answer === 'better' || one.answer === 'worse' ? one.answer : 'no clear change',
    ...(countNeeded !== undefined && { repeatsNeeded: countNeeded }),
  });
  const names = Object.values(COMPARED[kindOf(to)]).flat();
  const unjudged = kindOf(to) === 'fans' ? ['timeToSellMs', ...Object.values(COMPARED.orders).flat()] : [];
  return [
    ...compare(names).map(isComparable ? judged : listed),
    ...compare(unjudged.filter((name) => !names.includes(name))).map(listed),
  ];
}

/** Describes the thresholds of the later test that it missed, and that every earlier repeat would have held. */
function newlyMissed({ plan: { load } }: Run, before: readonly Attempt[], after: readonly Attempt[]): string[] {
  return (load === undefined || load.findsLimit ? [] : load.thresholds).flatMap((threshold) => {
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
  const damage = worse && damagesOf(worse)[0];
  return damage ? `${damage.clause}.` : worse?.violations[0];
}

function judge(
  figures: readonly FigureChange[],
  mainNames: readonly string[],
  missed: readonly string[],
  tolerance: number,
): readonly [exitCode: number, sentence: string] {
  const worse = figures
    .filter(({ change }) => change === 'worse')
    .sort(byFeltSize)
    .map(
      ({ name, before, after }) =>
        `${saleLabel(name)} from ${formatValue(name, before)} to ${formatValue(name, after)}`,
    );
  const problems = [
    ...(worse.length > 0 ? [`The later test is worse: ${listOf(worse, 'and')}.`] : []),
    ...missed.map((text) => `Only the later test missed a threshold: ${text}.`),
  ];
  if (problems.length > 0) return [ExitCode.THRESHOLD, problems.join(' ')];
  const [open] = figures
    .filter(({ name, answer }) => answer === 'undecided' && mainNames.includes(name))
    .sort((a, b) => distanceFromOne(b.after / b.before) - distanceFromOne(a.after / a.before));
  if (open === undefined)
    return [
      ExitCode.OK,
      `There is no new failure, and no figure is worse by more than ${formatPercent(tolerance)} and the noise.`,
    ];
  const remedy = open.repeatsNeeded ? `--repeats ${open.repeatsNeeded}` : 'a quieter machine';
  return [
    ExitCode.OK,
    `There is no new failure, but it is undecided whether the ${saleLabel(open.name)} has changed${excludesEquality(open.interval) ? ' by enough to matter' : ''}; ${remedy} may decide it.`,
  ];
}

export function terminalLoadComparison({ ok, headline, figures, notes }: LoadComparison, isResultLast = false): string {
  const judged = figures.filter(({ answer }) => answer !== undefined);
  const rows = (judged.length > 0 ? judged : figures).map(
    ({ name, before, after, change, answer = change, interval }) => [
      saleLabel(name),
      formatValue(name, before),
      formatValue(name, after),
      interval && before > 0 ? formatInterval(interval) : '–',
      answer === 'worse' ? '✗ worse' : answer === 'same' && excludesEquality(interval) ? 'small difference' : answer,
    ],
  );
  const table = alignedText([['', 'before', 'after', `ratio (${formatPercent(CONFIDENCE)} confidence)`, ''], ...rows]);
  const parts = [table, bullets(notes)].toSpliced(isResultLast ? 2 : 0, 0, `${ok ? '✓' : '✗'} ${headline}`);
  return terminalLines(paragraphs(...parts));
}
