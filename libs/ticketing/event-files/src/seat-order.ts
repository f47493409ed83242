/**
 * Checks the order of a seat list without positions, whose rows and seats are drawn in the order of their lines. A list
 * that is sorted by price or as text would put a late row at the stage, and sell distant seats as neighbours.
 *
 * Unusual labels of rows prove nothing, because some theatres have rows such as X and Y in front of row A. They only cause
 * a warning. Rows and seats are sorted if the list tears rows apart, or has numbers in the order of texts. Seats in any
 * other unusual order are refused.
 */
import { quoted } from '@seatlog/runtime';
import type { DraftSeat } from './draft.ts';
import { kindOfRow } from './labels.ts';
import { listNames, type Problems } from './problems.ts';
import { areSidesApart, hasTwoSides, hundredOf, isMonotonic, orderSides, sidesOf } from './two-sided-rows.ts';

type Labels = Pick<DraftSeat, 'sectionLabel' | 'rowLabel' | 'seatLabel'>;

/** Gets each doubt about the order, with the first seat that it concerns. */
interface Reporter<Seat> {
  readonly warn: (seat: Seat, message: string) => void;
  readonly refuse: (seat: Seat, message: string) => void;
}

const REMEDY =
  'list the rows from the stage to the back and their seats from left to right, or give positions as x and y';

export function orderSeats(seats: readonly DraftSeat[], problems: Problems): DraftSeat[] {
  return order(seats, {
    warn: (seat, message) => problems.warn(seat, `${message}; if that is wrong, ${REMEDY}`),
    refuse: (seat, message) =>
      problems.add(seat, `${message}; ${REMEDY}; if the whole list is in that order already, write one number as '1`),
  });
}

/** Returns whether `orderSeats` would accept these seats, and leave them in their order. */
export function isOrderPlain(seats: readonly Labels[]): boolean {
  let isRefused = false;
  const ordered = order(seats, { warn: () => {}, refuse: () => void (isRefused = true) });
  return !isRefused && ordered.every((seat, index) => seat === seats[index]);
}

function order<Seat extends Labels>(seats: readonly Seat[], reporter: Reporter<Seat>): Seat[] {
  return [...Map.groupBy(seats, ({ sectionLabel }) => sectionLabel).values()].flatMap((section) =>
    orderSection(section, reporter),
  );
}

/** Reports only the first row of each kind, because the others usually have the same cause. */
function orderSection<Seat extends Labels>(section: readonly Seat[], { warn, refuse }: Reporter<Seat>): Seat[] {
  const rows = splitIntoRuns(section);
  const isTorn = rows.values().some((runs) => runs.length > 1);
  const isTwoSided = rows.values().some((runs) => hasTwoSides(runs.map(numbersOf)));
  let labels = [...rows.keys()];
  if (section[0] !== undefined && !runInOneDirection(labels, kindOfRow)) {
    if (isTorn || areNumbersSortedAsText(labels)) labels = sortRows(labels);
    warn(
      section[0],
      `the rows of ${quoted(section[0].sectionLabel)} are not in order, and are drawn as ${listNames(labels)}`,
    );
  }
  const results = labels.map((label) => {
    const runs = rows.get(label) ?? [];
    return { listed: runs.flat(), drawn: orderRow(runs, { isTorn, isTwoSided }) };
  });
  const namesOf = (row: readonly Seat[]): string => listNames(row.map(({ seatLabel }) => seatLabel));
  const { listed: unclear } = results.find(({ drawn }) => drawn === null) ?? {};
  if (unclear?.[0] !== undefined)
    refuse(unclear[0], `the order of this row is unclear, because its seats are listed as ${namesOf(unclear)}`);
  const { drawn: sorted } = results.find(({ listed, drawn }) => drawn?.some((seat, at) => seat !== listed[at])) ?? {};
  if (sorted?.[0] !== undefined)
    warn(sorted[0], `the seats of this row are not in order, and are drawn as ${namesOf(sorted)}`);
  return results.flatMap(({ listed, drawn }) => drawn ?? listed);
}

/** Returns the seats of each row, split where the list has other rows between them. */
function splitIntoRuns<Seat extends Labels>(section: readonly Seat[]): Map<string, Seat[][]> {
  const rows = new Map<string, Seat[][]>();
  for (const [index, seat] of section.entries()) {
    const runs = rows.getOrInsert(seat.rowLabel, []);
    if (seat.rowLabel === section[index - 1]?.rowLabel) runs.at(-1)?.push(seat);
    else runs.push([seat]);
  }
  return rows;
}

/** Returns null if the order is unclear. Only a row whose labels are all numbers is ever sorted. */
function orderRow<Seat extends Labels>(
  runs: readonly (readonly Seat[])[],
  section: { readonly isTorn: boolean; readonly isTwoSided: boolean },
): readonly Seat[] | null {
  const row = runs.flat();
  const numberRuns = runs.map(numbersOf);
  const numbers = numberRuns.flat();
  const isNumbered = numbers.length === row.length;
  if (hasTwoSides(numberRuns) || (section.isTwoSided && !isInOrder(numbers))) {
    const ordered = orderSides(numberRuns);
    if (ordered?.every((number, at) => number === numbers[at])) return row;
    if (ordered === null || !isNumbered) return null;
    const places = new Map(ordered.map((number, at) => [number, at]));
    const placeOf = ({ seatLabel }: Seat): number => places.get(Number(seatLabel)) ?? 0;
    return row.sort((a, b) => placeOf(a) - placeOf(b));
  }
  if (!isNumbered || isInOrder(numbers)) return row;
  if (!section.isTorn && !areNumbersSortedAsText(row.map(({ seatLabel }) => seatLabel))) return null;
  return row.sort((a, b) => compareLabels(a.seatLabel, b.seatLabel));
}

function numbersOf(seats: readonly Labels[]): number[] {
  return seats.flatMap(({ seatLabel }) => (isNumber(seatLabel) ? Number(seatLabel) : []));
}

/** A short row, such as 1 3 2, can have two sides without showing their steps. */
function isInOrder(numbers: readonly number[]): boolean {
  return Map.groupBy(numbers, hundredOf)
    .values()
    .every((block) => isMonotonic(block) || (areSidesApart(block) && sidesOf(block).every(isMonotonic)));
}

const isNumber = (label: string): boolean => /^\d+$/.test(label);

function compareLabels(a: string, b: string): number {
  return isNumber(a) && isNumber(b) ? Number(a) - Number(b) : Number(a > b) - Number(a < b);
}

function runInOneDirection(labels: readonly string[], kindOf: (label: string) => string): boolean {
  return [...Map.groupBy(labels, kindOf).values()].every((series) => {
    const steps = series.slice(1).map((label, index) => compareLabels(label, series[index] ?? ''));
    return steps.every((step) => step >= 0) || steps.every((step) => step <= 0);
  });
}

/** Such as 1, 10, 11, 2. */
function areNumbersSortedAsText(labels: readonly string[]): boolean {
  return labels.every((label, index) => isNumber(label) && label > (labels[index - 1] ?? ''));
}

/** The series keep the order in which they first appear, because AA can be in front of A or behind Z. */
function sortRows(labels: readonly string[]): string[] {
  return [...Map.groupBy(labels, kindOfRow).values()].flatMap((series) => series.sort(compareLabels));
}
