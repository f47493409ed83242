/**
 * Rows that have their odd numbers on one side and their even ones on the other, such as 5 3 1 2 4 6. Sorting one by
 * its numbers would make neighbours of seats at opposite walls.
 *
 * A row is given as its runs: the numbers of lines that follow each other in the list. A list that has one block of
 * seats after the other gives each row several runs.
 */
export type Runs = readonly (readonly number[])[];

/** A block may count from 101 or 201, beside one that counts from 1. */
export const hundredOf = (number: number): number => Math.floor((number - 1) / 100);

/** The place of a seat in a row that is numbered outwards from the middle, with its odd side on the left. */
const outwards = (number: number): number => (number % 2 === 1 ? -number : number);

const rises = (values: readonly number[]): boolean => values.every((value, at) => value >= (values[at - 1] ?? value));
const falls = (values: readonly number[]): boolean => rises(values.toReversed());
export const isMonotonic = (values: readonly number[]): boolean => rises(values) || falls(values);

/**
 * Missing seats also cause steps of two, but not steps that skip each other, as 3 to 5 and 4 to 6 do. Two cheaper seats
 * in a list that is sorted by price do. Such a row counts on by one above them, which a row with two sides never does.
 */
export function hasTwoSides(runs: Runs): boolean {
  const skipped = new Set<number>();
  /** For each hundred, the highest number that is listed between the two numbers next to it. */
  const counted = new Map<number, number>();
  for (const run of runs) {
    for (const [at, number] of run.entries()) {
      const step = (run[at + 1] ?? number) - number;
      if (Math.abs(step) === 2) skipped.add(number + step / 2);
      if (Math.abs(step) === 1 && run[at - 1] === number - step)
        counted.set(hundredOf(number), Math.max(number, counted.get(hundredOf(number)) ?? 0));
    }
  }
  const turnsAtOne = runs.some((run) => /\b(3,1,2|2,1,3)\b/.test(run.join()));
  const showsSides = (number: number): boolean =>
    skipped.has(number + 1) && number > (counted.get(hundredOf(number)) ?? 0);
  return turnsAtOne || skipped.values().some(showsSides);
}

/** Returns the numbers of a row with two sides from left to right, or null if its runs leave their order open. */
export function orderSides(runs: Runs): readonly number[] | null {
  const listed = runs.flat();
  if (isMonotonic(listed.map(outwards))) return listed;
  if ([listed, listed.toReversed()].some(enclosesCountedMiddle)) return listed;
  if (runs.length === 1) return hasOppositeSides(listed) ? listed : null;
  if (new Set(listed.map(hundredOf)).size > 1) return enclosesMiddleBlock(listed) ? listed : null;
  // Only a run through the middle shows that the numbers start there, and not at the walls.
  if (!runs.some((run) => run.length > 2 && run.some((number) => number % 100 === 1 && run.includes(number + 1))))
    return null;
  const [direction, other] = [1, -1].filter((sign) =>
    runs.every((run) => rises(run.map((number) => sign * outwards(number)))),
  );
  if (direction === undefined || other !== undefined) return null;
  return listed.sort((a, b) => direction * (outwards(a) - outwards(b)));
}

/** Such as 5 3 1 2 4 or 1 3 5 4 2, but not 1 3 5 2 4, in which one side is listed from the right. */
function hasOppositeSides(listed: readonly number[]): boolean {
  return Map.groupBy(listed, hundredOf)
    .values()
    .every((block) => {
      const [odd = [], even = []] = sidesOf(block);
      const areOpposite = (rises(odd) && falls(even)) || (falls(odd) && rises(even));
      return isMonotonic(block) || (areOpposite && areSidesApart(block));
    });
}

/** Such as 3 1 101 102 2 4. */
function enclosesMiddleBlock(listed: readonly number[]): boolean {
  const hundred = hundredOf(listed[0] ?? 0);
  const outer = listed.filter((number) => hundredOf(number) === hundred);
  const parities = listed.map((number) => (hundredOf(number) === hundred ? number % 2 : 'm')).join('');
  return /^(1+m+0+|0+m+1+)$/.test(parities) && isMonotonic(outer.map(outwards)) && hasOppositeSides(listed);
}

/** Such as 9 7 1 2 3 4 5 6 8 10, in which only the outer blocks are odd and even. */
function enclosesCountedMiddle(listed: readonly number[]): boolean {
  const start = listed.indexOf(1);
  const end = listed.findIndex((number, at) => at > start && number !== at - start + 1);
  if (start < 1 || end - start < 3) return false;
  const [left, right] = [listed.slice(0, start), listed.slice(end)];
  const outer = [...left, ...right];
  return isMonotonic(outer.map(outwards)) && sidesOf(outer).some((side) => side.join() === left.join());
}

/** Returns the odd and the even numbers. */
export function sidesOf(numbers: readonly number[]): number[][] {
  return [1, 0].map((parity) => numbers.filter((number) => number % 2 === parity));
}

/** Returns whether all odd numbers come before the even ones, or after them. */
export function areSidesApart(numbers: readonly number[]): boolean {
  return numbers.filter((number, at) => number % 2 !== (numbers[at - 1] ?? number) % 2).length <= 1;
}
