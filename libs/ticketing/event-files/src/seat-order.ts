/**
 * Checks the order of a seat list without positions, whose rows and seats are drawn in the order of their lines. A list
 * that is sorted by price or as text would put a late row at the stage, and sell distant seats as neighbours.
 *
 * Unusual labels alone prove nothing, because some theatres have rows such as X and Y in front of row A. They only cause
 * a warning. They are sorted if the list also tears rows apart, or has numbers in the order of texts.
 */
import { quoted } from '@seatlog/runtime';
import type { DraftSeat } from './draft.ts';
import { listNames, type Problems } from './problems.ts';

const REMEDY =
  'if that is wrong, list the rows from the stage to the back and their seats from left to right, or give positions as x and y';

export function orderSeats(seats: readonly DraftSeat[], problems: Problems): DraftSeat[] {
  return [...Map.groupBy(seats, ({ sectionLabel }) => sectionLabel)].flatMap(([name, section]) => {
    const rows = Map.groupBy(section, ({ rowLabel }) => rowLabel);
    const isTorn =
      section.filter(({ rowLabel }, index) => rowLabel !== section[index - 1]?.rowLabel).length > rows.size;

    let labels = [...rows.keys()];
    if (!runInOneDirection(labels, kindOfRow)) {
      if (isTorn || areNumbersSortedAsText(labels)) labels = sortRows(labels);
      warn(section, `the rows of ${quoted(name)} are not in order, and are drawn as ${listNames(labels)}`, problems);
    }

    let hasWarned = false;
    return labels.flatMap((label) => {
      const row = rows.get(label) ?? [];
      const numbers = row.map(({ seatLabel }) => seatLabel);
      if (!numbers.every(isNumber) || runInOneDirection(numbers, kindOfSeat)) return row;
      if (isTorn || areNumbersSortedAsText(numbers)) row.sort((a, b) => compareLabels(a.seatLabel, b.seatLabel));
      const drawn = listNames(row.map(({ seatLabel }) => seatLabel));
      if (!hasWarned) warn(row, `the seats of this row are not in order, and are drawn as ${drawn}`, problems);
      hasWarned = true;
      return row;
    });
  });
}

/** Returns whether `orderSeats` would change a list whose rows are not torn apart. */
export function wouldBeSorted(seats: readonly Pick<DraftSeat, 'sectionLabel' | 'rowLabel' | 'seatLabel'>[]): boolean {
  const isSorted = (labels: readonly string[], kindOf: (label: string) => string): boolean =>
    areNumbersSortedAsText(labels) && !runInOneDirection(labels, kindOf);
  return [...Map.groupBy(seats, ({ sectionLabel }) => sectionLabel).values()].some((section) => {
    const rows = Map.groupBy(section, ({ rowLabel }) => rowLabel);
    const numbers = [...rows.values()].map((row) => row.map(({ seatLabel }) => seatLabel));
    return isSorted([...rows.keys()], kindOfRow) || numbers.some((row) => isSorted(row, kindOfSeat));
  });
}

function warn([first]: readonly DraftSeat[], message: string, problems: Problems): void {
  if (first !== undefined) problems.warn(first, `${message}; ${REMEDY}`);
}

const isNumber = (label: string): boolean => /^\d+$/.test(label);

function compareLabels(a: string, b: string): number {
  return isNumber(a) && isNumber(b) ? Number(a) - Number(b) : Number(a > b) - Number(a < b);
}

/** Rows 1, A and AA belong to three series. Any other label, such as `Front`, is a series of its own. */
function kindOfRow(label: string): string {
  if (isNumber(label)) return 'number';
  return /^([A-Z]{1,2}|[a-z]{1,2})$/.test(label)
    ? label.replaceAll(/[A-Z]/g, 'A').replaceAll(/[a-z]/g, 'a')
    : `:${label}`;
}

/** Odd and even numbers may run in opposite directions, and a middle block may count from 101. */
function kindOfSeat(label: string): string {
  return `${Math.floor((Number(label) - 1) / 100)} ${Number(label) % 2}`;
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
