/** Compares the figures of two load tests, or of the values of a list. Pure. */
import { type Design, type Difference, differenceOf, differs, MIN_ROUNDS } from '@seatlog/view-contracts/noise';
import type { PlannedCell } from '../plan/plan.ts';
import type { Attempt, Run, Turn } from '../run-folder/attempt.ts';
import { valueOf } from './load-figures.ts';
import { median } from './median.ts';

/** A shop that accepts a smaller share of the offered rate is overloaded. */
const MIN_ACCEPTED_SHARE = 0.9;

const RATES = ['ratePerSecond', 'confirmedPerSecond'];
const OF_LIST = {
  orders: ['p50Ms', 'confirmP50Ms', ...RATES],
  fans: ['mostSoldMs', 'orderP50Ms', 'ticketP50Ms'],
  search: ['limitPerSecond'],
};

/** One of the two things that are compared. */
export interface Side {
  /** Only complete ones. */
  readonly attempts: readonly Attempt[];
  /** If there are any, they replace the attempts as samples. */
  readonly turns?: readonly Turn[] | undefined;
}

export interface Change extends Difference {
  readonly name: string;
  /** Medians of the turns or repeats. */
  readonly before: number;
  readonly after: number;
}

export interface Pair {
  readonly from: PlannedCell;
  readonly to: PlannedCell;
  readonly changes: readonly Change[];
  /** The turns, or else the tests, that both values have finished. */
  readonly samples: number;
}

export const isComplete = ({ status, isInterrupted }: Attempt): boolean => status !== 'failed' && !isInterrupted;

export function kindOf({ attempts: [first] }: Side): 'orders' | 'fans' | 'search' {
  return first?.steps ? 'search' : first?.rehearsal ? 'fans' : 'orders';
}

/** Returns a value for each turn, or else for each repeat. */
function measured({ attempts, turns }: Side, name: string): number[] {
  return turns?.flatMap(({ figures }) => figures[name] ?? []) ?? attempts.flatMap((one) => valueOf(name, one) ?? []);
}

/** Leaves out the figures that a side lacks. `design.questions` is the number of pairs that the caller compares. */
export function changesBetween(from: Side, to: Side, names: readonly string[], design: Design): Change[] {
  const known = names.filter((name) => [from, to].every((side) => measured(side, name).length > 0));
  const ofFigures = { ...design, questions: design.questions * known.length };
  return known.map((name): Change => {
    const earlier = measured(from, name);
    const later = measured(to, name);
    const difference =
      from.turns && to.turns
        ? differenceOfTurns(name, from.turns, to.turns, ofFigures)
        : differenceOf(name, earlier, later, ofFigures);
    return { name, before: median(earlier), after: median(later), ...difference };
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

/** Compares each further value of a list, such as `--partitions 1,2,4`, with the first one. */
export function compareValues({ plan, attempts, turns: taken }: Omit<Run, 'capacities'>): Pair[] {
  const turns = taken?.length ? withoutUnfinishedShops(taken, plan.cells.length) : undefined;
  const sideOf = ({ cell }: PlannedCell): Side => ({
    attempts: attempts.filter((attempt) => attempt.cell === cell && isComplete(attempt)),
    turns: turns?.filter((turn) => turn.cell === cell),
  });
  const [from, ...others] = plan.cells;
  if (from === undefined) return [];
  return others.map((to): Pair => {
    const sides = [sideOf(from), sideOf(to)] as const;
    // Beyond the capacity, times only reflect how long the burst lasted.
    const names = turns && sides.every(isOverloaded) ? RATES : OF_LIST[kindOf(sides[0])];
    const samples = Math.min(...sides.map((side) => (side.turns ?? side.attempts).length));
    return { from, to, samples, changes: changesBetween(...sides, names, { questions: others.length }) };
  });
}

/** Whether further turns could still show a difference, or rule one out. */
export const isOpen = ({ changes }: Pair): boolean =>
  !changes.some(differs) && changes.some(({ answer }) => answer === 'undecided');

/** Until fresh shops have taken enough turns, only the earlier ones count. */
function withoutUnfinishedShops(turns: readonly Turn[], values: number): readonly Turn[] {
  const earlier = turns.filter(({ shop }) => shop !== turns.at(-1)?.shop);
  return earlier.length > 0 && turns.length - earlier.length < MIN_ROUNDS * values ? earlier : turns;
}

function isOverloaded(side: Side): boolean {
  return median(measured(side, 'ratePerSecond')) < MIN_ACCEPTED_SHARE * median(measured(side, 'offeredPerSecond'));
}
