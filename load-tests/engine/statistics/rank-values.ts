/** Compares all values of a list, such as `--partitions 1,2,4`, with each other. Pure. */
import { type Design, differs, excludesEquality, MIN_ROUNDS } from '@seatlog/view-contracts/noise';
import type { PlannedCell } from '../plan/plan.ts';
import { waitingFiguresOf } from '../plan/simulated-waiting.ts';
import type { Run, Turn } from '../run-folder/attempt.ts';
import {
  byFeltSize,
  type Change,
  changesBetween,
  COMPARED,
  isComplete,
  kindOf,
  measured,
  type Side,
} from './load-changes.ts';
import { median } from './median.ts';

/** A shop that accepts a smaller share of the offered rate is overloaded. */
const MIN_ACCEPTED_SHARE = 0.9;

export interface Value extends PlannedCell, Side {}

export interface Pair {
  readonly from: Value;
  readonly to: Value;
  /** Of the main figures. */
  readonly changes: readonly Change[];
  /** Among the figures that have the answer of the pair, the one whose difference buyers feel most. */
  readonly deciding: Change;
}

export interface Ranking {
  readonly answer: 'better' | 'same' | 'undecided';
  readonly values: readonly Value[];
  /** Each pair in both directions. */
  readonly pairs: readonly Pair[];
  /** The values that no other one beats. */
  readonly leaders: readonly Value[];
  /** The pair that shows the answer best. */
  readonly shown: Pair;
  /** A pair of leaders that is undecided. Without one, further rounds would add nothing. */
  readonly open: Pair | undefined;
  /** The rounds of turns, or else of whole tests, that all values have finished. */
  readonly rounds: number;
  /** The shops in which each value took those turns. */
  readonly shops: number;
}

/** Returns null until every value has a result. */
export function rankValues({ plan, attempts, turns: taken }: Omit<Run, 'capacities'>): Ranking | null {
  const turns = taken && withoutUnfinishedShops(taken, plan.cells.length);
  const values = plan.cells.map(
    (planned): Value => ({
      ...planned,
      attempts: attempts.filter((attempt) => attempt.cell === planned.cell && isComplete(attempt)),
      turns: turns?.filter(({ cell }) => cell === planned.cell),
      isSimulated: waitingFiguresOf(plan).length > 0,
    }),
  );
  if (values.some((value) => value.attempts.length === 0)) return null;
  const questions = (values.length * (values.length - 1)) / 2;
  const design: Design = {
    samples: 'turns',
    questions,
    isSequential: plan.load?.compareForMs !== undefined,
  };
  const pairs = values.flatMap((from) => values.flatMap((to) => (to === from ? [] : (pairOf(from, to, design) ?? []))));
  const wins = pairs.filter(({ deciding }) => deciding.answer === 'better');
  const leaders = values.filter((value) => !wins.some(({ from }) => from === value));
  const undecided = pairs
    .filter(({ from, to, deciding }) => leaders.includes(from) && leaders.includes(to) && deciding.answer !== 'same')
    .sort((a, b) => (b.deciding.countNeeded ?? Infinity) - (a.deciding.countNeeded ?? Infinity));
  const [open = undecided[0]] = undecided.filter(({ deciding }) => deciding.isAhead).sort(byClearest);
  const [win] = wins.filter(({ to }) => leaders.includes(to)).sort(byClearest);
  const shown = win ?? open ?? pairs.find(({ deciding }) => excludesEquality(deciding.interval)) ?? pairs[0];
  if (shown === undefined) return null;
  // Values can beat each other in a circle, each in another figure, which leaves no leader.
  const answer = win ? 'better' : open || leaders.length === 0 ? 'undecided' : 'same';
  const rounds = Math.min(...values.map((value) => value.turns?.length ?? value.attempts.length));
  return { answer, values, pairs, leaders, shown, open, rounds, shops: turns?.at(-1)?.shop ?? 1 };
}

/** Until fresh shops have taken enough turns, the answer is that of the earlier ones. */
function withoutUnfinishedShops(turns: readonly Turn[], values: number): readonly Turn[] {
  const earlier = turns.filter(({ shop }) => shop !== turns.at(-1)?.shop);
  return earlier.length > 0 && turns.length - earlier.length < MIN_ROUNDS * values ? earlier : turns;
}

/** Compares any value with the one that the answer refers to, in the figure of the answer. */
export function changeOf({ pairs, shown }: Ranking, value: Value): Change | undefined {
  const pair = pairs.find(({ from, to }) => from === shown.from && to === value);
  return pair && [pair.deciding, ...pair.changes].find(({ name }) => name === shown.deciding.name);
}

function pairOf(from: Value, to: Value, design: Design): Pair | undefined {
  const kind = kindOf(from) === 'orders' && [from, to].every(isOverloaded) ? 'overload' : kindOf(from);
  const { main, others } = COMPARED[kind];
  const all = changesBetween(from, to, [...main, ...others], design);
  const changes = all.filter(({ name }) => main.includes(name));
  const first =
    all.find(differs) ??
    changes.find(({ isAhead }) => isAhead) ??
    changes.find(({ answer }) => answer === 'undecided') ??
    changes.find(({ interval }) => excludesEquality(interval)) ??
    changes.find(({ before }) => before > 0) ??
    changes[0];
  if (first === undefined) return undefined;
  // The most important figure gives the answer, so that no shop wins by refusing buyers and serving the others quickly.
  const agreeing = changes.filter(({ answer, isAhead }) => answer === first.answer && !isAhead === !first.isAhead);
  const [deciding = first] = kind === 'orders' && first.answer !== 'same' ? agreeing.sort(byFeltSize) : [];
  return { from, to, changes, deciding };
}

function isOverloaded(value: Value): boolean {
  if (!value.turns?.length) return !value.isSimulated && value.attempts.every(({ saturated }) => saturated);
  return median(measured(value, 'ratePerSecond')) < MIN_ACCEPTED_SHARE * median(measured(value, 'offeredPerSecond'));
}

/** What buyers feel most comes first, then the more important figure, and then the larger difference. */
function byClearest(a: Pair, b: Pair): number {
  const rank = ({ changes, deciding }: Pair): number => [...changes, deciding].indexOf(deciding);
  const size = ({ deciding: { before, after } }: Pair): number => Math.abs(Math.log(after / before));
  return byFeltSize(a.deciding, b.deciding) || rank(a) - rank(b) || size(b) - size(a);
}
