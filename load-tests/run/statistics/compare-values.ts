/** Compares the figures of two load tests, or of the values of a list. Pure. */
import { type Design, type Difference, differenceOf } from '@seatlog/view-contracts/noise';
import type { PlannedCell } from '../plan/plan.ts';
import type { Attempt, Run } from '../run-folder/attempt.ts';
import { valueOf } from './load-figures.ts';
import { median } from './median.ts';

const OF_LIST = {
  orders: ['p50Ms', 'confirmP50Ms', 'ratePerSecond', 'confirmedPerSecond'],
  fans: ['mostSoldMs', 'orderP50Ms', 'ticketP50Ms'],
  search: ['limitPerSecond'],
};

interface Change extends Difference {
  readonly name: string;
  /** Medians of the repeats. */
  readonly before: number;
  readonly after: number;
}

interface Pair {
  readonly to: PlannedCell;
  readonly changes: readonly Change[];
  /** The tests that both values have finished. */
  readonly samples: number;
}

export const isComplete = ({ status, isInterrupted }: Attempt): boolean => status !== 'failed' && !isInterrupted;

export function kindOf([first]: readonly Attempt[]): 'orders' | 'fans' | 'search' {
  return first?.steps ? 'search' : first?.rehearsal ? 'fans' : 'orders';
}

/** Leaves out the figures that a side lacks. `design.questions` is the number of pairs that the caller compares. */
export function changesBetween(
  from: readonly Attempt[],
  to: readonly Attempt[],
  names: readonly string[],
  design: Design,
): Change[] {
  const measured = (attempts: readonly Attempt[], name: string): number[] =>
    attempts.flatMap((one) => valueOf(name, one) ?? []);
  const known = names.filter((name) => [from, to].every((side) => measured(side, name).length > 0));
  const ofFigures = { ...design, questions: design.questions * known.length };
  return known.map((name): Change => {
    const [earlier, later] = [measured(from, name), measured(to, name)];
    return { name, before: median(earlier), after: median(later), ...differenceOf(name, earlier, later, ofFigures) };
  });
}

/** Compares each further value of a list, such as `--partitions 1,2,4`, with the first one. */
export function compareValues({ plan, attempts }: Omit<Run, 'capacities'>): Pair[] {
  const testsOf = ({ cell }: PlannedCell): Attempt[] => attempts.filter((one) => one.cell === cell && isComplete(one));
  const [from, ...others] = plan.cells;
  if (from === undefined) return [];
  return others.map((to): Pair => {
    const [first, own] = [testsOf(from), testsOf(to)];
    const changes = changesBetween(first, own, OF_LIST[kindOf(first)], { questions: others.length });
    return { to, samples: Math.min(first.length, own.length), changes };
  });
}
