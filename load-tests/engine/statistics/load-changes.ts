/** Chooses the figures and the samples by which two load tests, or two values of a list, are compared. Pure. */
import { type Design, type Difference, differenceOf, MIN_SAMPLES } from '@seatlog/view-contracts/noise';
import type { Attempt, Turn } from '../run-folder/attempt.ts';
import { FAN_STEPS } from '../run-folder/rehearsal.ts';
import { limitOf, valueOf } from './load-figures.ts';
import { median } from './median.ts';
import { mostSoldMsOf } from './most-sold.ts';
import { partsOf } from './parts.ts';
import { sum } from './sum.ts';

const ofSteps = (quantile: string): string[] => Object.keys(FAN_STEPS).map((step) => `${step}${quantile}Ms`);

/**
 * The most important figure comes first. Any figure can show a difference. Two tests are the same if their `main` figures
 * are, because the `others` rest on a few orders.
 */
export const COMPARED = {
  orders: {
    main: ['ratePerSecond', 'confirmedPerSecond', 'p50Ms', 'confirmP50Ms'],
    others: ['minMs', 'p99Ms', 'confirmMinMs', 'confirmP99Ms', 'failedBuyerShare'],
  },
  // Beyond the capacity, times only reflect how long the test lasted.
  overload: { main: ['ratePerSecond', 'confirmedPerSecond'], others: [] },
  fans: {
    main: ['errorFans', 'failedBuyerShare', 'mostSoldMs', ...ofSteps('P50')],
    others: ['pacePerSecond', ...ofSteps('P99')],
  },
  search: { main: ['limitPerSecond'], others: [] },
} satisfies Record<string, { main: string[]; others: string[] }>;

/** One of the two things that are compared. */
export interface Side {
  /** Only complete ones. */
  readonly attempts: readonly Attempt[];
  /** If there are any, they replace the attempts as samples. */
  readonly turns?: readonly Turn[] | undefined;
  /** Whether simulated waiting sets its speeds, which a busy machine hardly changes. */
  readonly isSimulated?: boolean;
}

export interface Change extends Difference {
  readonly name: string;
  /** Medians of the turns or repeats. */
  readonly before: number;
  readonly after: number;
}

/** Buyers hardly feel a change among times below this one, so it is added to both sides of a ratio. */
const UNFELT_MS = 100;
/** A rate that differs by this factor means refusals or a backlog. Times then mostly show how long the test lasted. */
const DECISIVE_RATE_FACTOR = 1.5;

/**
 * Sorts changes by how much buyers feel them, the largest first. The figures outside `COMPARED.orders.main`
 * keep their order, and come last.
 */
export function byFeltSize(a: ChangedFigure, b: ChangedFigure): number {
  const sizeOf = ({ name, before, after }: ChangedFigure): number => {
    if (!COMPARED.orders.main.includes(name) || before === after) return 0;
    const low = Math.min(before, after);
    const high = Math.max(before, after);
    if (name.endsWith('Ms')) return (high + UNFELT_MS) / (low + UNFELT_MS);
    return high >= DECISIVE_RATE_FACTOR * low ? Number.MAX_VALUE : high / low;
  };
  return sizeOf(b) - sizeOf(a);
}

type ChangedFigure = Pick<Change, 'name' | 'before' | 'after'>;

export const isComplete = ({ status, isInterrupted }: Attempt): boolean => status !== 'failed' && !isInterrupted;

export function kindOf({ attempts: [first] }: Side): 'orders' | 'fans' | 'search' {
  return first?.steps ? 'search' : first?.rehearsal ? 'fans' : 'orders';
}

/** Returns a value for each turn, or else for each repeat. */
export function measured({ attempts, turns = [] }: Side, name: string): number[] {
  if (turns.length > 0) return turns.flatMap(({ figures }) => figures[name] ?? []);
  return attempts.flatMap((attempt) => {
    if (name === 'limitPerSecond') return limitOf(attempt).held?.offeredPerSecond ?? 0;
    if (name === 'mostSoldMs') return mostSoldMsOf(attempt) ?? [];
    if (name === 'timeToSellMs') return attempt.figures['allTakenMs'] ?? attempt.figures['lastTicketMs'] ?? [];
    return valueOf(name, attempt) ?? [];
  });
}

/** The speed of such a machine changes from one run to the next, which the parts of a run do not show. */
export function isSaturated({ attempts, isSimulated }: Side): boolean {
  return (
    !isSimulated &&
    attempts.some(
      ({ wasCpuFull, bottleneck, rehearsal }) =>
        wasCpuFull || rehearsal?.pace?.setBy === 'api' || ['cpu', 'generator'].includes(bottleneck?.type ?? ''),
    )
  );
}

export const hasOnlyParts = ({ attempts, turns }: Side): boolean =>
  turns === undefined && attempts.length < MIN_SAMPLES;

/** Returns the figure for each part of each repeat. */
export function measuredParts(side: Side, name: string): number[] {
  if (isSaturated(side)) return [];
  return side.attempts.flatMap(({ parts, series, confirmations = [], seconds }) => {
    const bySecond: Readonly<Record<string, readonly number[]>> = {
      ratePerSecond: series.map(({ acked }) => acked),
      confirmedPerSecond: confirmations.map(({ confirmed }) => confirmed),
      p50Ms: series.flatMap(({ p50Ms }) => p50Ms ?? []),
      p99Ms: series.flatMap(({ p99Ms }) => p99Ms ?? []),
    };
    return parts?.[name] ?? partsOf(bySecond[name]?.slice(0, seconds) ?? [], (part) => sum(part) / part.length);
  });
}

/** Leaves out the figures that a side lacks. `design.questions` is the number of pairs that the caller compares. */
export function changesBetween(from: Side, to: Side, names: readonly string[], design: Design): Change[] {
  const known = names.filter((name) => [from, to].every((side) => measured(side, name).length > 0));
  const ofFigures = { ...design, questions: design.questions * known.length };
  return known.map((name): Change => {
    const earlier = measured(from, name);
    const later = measured(to, name);
    const figure = { name, before: median(earlier), after: median(later) };
    if ([...earlier, ...later].every((value) => value === 0)) return { ...figure, answer: 'same', interval: [1, 1] };
    if (from.turns && to.turns) return { ...figure, ...differenceOfTurns(name, from.turns, to.turns, ofFigures) };
    if (![from, to].some(hasOnlyParts)) return { ...figure, ...differenceOf(name, earlier, later, ofFigures) };
    const ofParts: Design = { ...ofFigures, samples: 'parts', isSequential: false };
    const { answer, interval } = differenceOf(name, measuredParts(from, name), measuredParts(to, name), ofParts);
    return { ...figure, answer, interval, ...(answer === 'undecided' && { countNeeded: MIN_SAMPLES }) };
  });
}

/** A turn without an accepted order has no times, so its round does not count for those. */
function differenceOfTurns(name: string, from: readonly Turn[], to: readonly Turn[], design: Design): Difference {
  const rounds = from.flatMap(({ shop, figures }, index) => {
    const before = figures[name];
    const after = to[index]?.figures[name];
    return before === undefined || after === undefined ? [] : { shop, before, after };
  });
  const turnsByShop = [...Map.groupBy(rounds, ({ shop }) => shop).values()].map(({ length }) => length);
  const earlier = rounds.map(({ before }) => before);
  const later = rounds.map(({ after }) => after);
  return differenceOf(name, earlier, later, { ...design, turnsByShop });
}
