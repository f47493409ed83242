/**
 * Finds the lines of a seat list that have all cells of a seat, but may be totals, notes or headings. Such lines can be
 * in any language and at any place, so they are recognised by how they differ from the others, and by their numbers.
 */
import { quoted } from '@seatlog/runtime';
import type { DraftSeat } from './draft.ts';
import { kindOfRow } from './labels.ts';

export interface SeatLine {
  readonly seat: Pick<DraftSeat, 'sectionLabel' | 'rowLabel' | 'seatLabel' | 'category' | 'price' | 'position'>;
  readonly level: string;
}

export interface Doubt {
  /** Both the number and the price of the line add up other lines, so it is certainly no seat. */
  readonly isTotals: boolean;
  readonly reason: string;
}

/** Of several lines. */
interface Tally {
  count: number;
  numbers: number;
  price: number;
}

interface Entry extends SeatLine {
  /** Of `12`, `1,200` or `12 seats`, and the whole part of an average such as `5.5`. */
  readonly number: number | null;
  /** The keys of its row, section, level and category, and of the whole list. */
  readonly groups: readonly [row: string, section: string, ...others: string[]];
}

/** With fewer, a seat too often has the number and the price of their total. */
const MIN_ADDED_LINES = 3;
const WHOLE_LIST = 'list';
const LETTERS_OF_SEAT = /^([\p{Lu}\p{Ll}]{1,2}|[IVXL]+)$/u;

/** Returns the doubts by the index of their line. */
export function findStrayLines(lines: readonly SeatLine[]): Map<number, Doubt> {
  const list = new SeatLines(toEntries(lines));
  const doubts = new Map<number, Doubt>();
  for (const [index, entry] of list.entries.entries()) {
    const doubt = list.doubtOfLoneLine(index) ?? list.doubtOfText(entry) ?? list.doubtOfSum(entry);
    if (doubt !== null) doubts.set(index, doubt);
  }
  return doubts;
}

/** Lines of one row and category share their keys, which would otherwise need more memory than the seats. */
function toEntries(lines: readonly SeatLine[]): Entry[] {
  const known = new Map<string, Entry['groups']>();
  return lines.map(({ seat, level }) => {
    const [, digits] = /^\D*(\d{1,3}(?:[.,'’ ]\d{3})+|\d+)(?:[.,]\d\d?)?\D*$/.exec(seat.seatLabel) ?? [];
    const section = `section ${level}\n${seat.sectionLabel}`;
    const row = `${section}\n${seat.rowLabel}`;
    const groups = known.getOrInsertComputed(`${row}\n${seat.category}`, () => [
      row,
      section,
      `level ${level}`,
      `category ${seat.category}`,
      WHOLE_LIST,
    ]);
    return { seat, level, number: digits === undefined ? null : Number(digits.replaceAll(/\D/g, '')), groups };
  });
}

function tally(entries: readonly Entry[]): Map<string, Tally> {
  const tallies = new Map<string, Tally>();
  for (const { groups, number, seat } of entries) {
    for (const group of groups) {
      const sums = tallies.getOrInsert(group, { count: 0, numbers: 0, price: 0 });
      sums.count += 1;
      sums.numbers += number ?? 0;
      sums.price += seat.price ?? 0;
    }
  }
  return tallies;
}

const counts = ({ number }: Entry, { count, numbers }: Tally): boolean =>
  count > 1 && (number === count || number === numbers);
const addsPrices = ({ seat }: Entry, { count, price }: Tally): boolean =>
  count > 1 && price > 0 && seat.price === price;
const addsUp = (entry: Entry, sums: Tally): boolean =>
  sums.count >= MIN_ADDED_LINES && counts(entry, sums) && addsPrices(entry, sums);
const unclear = (reason: string): Doubt => ({ isTotals: false, reason });

/** The lines of a list, with the sums that a line of totals could have. */
class SeatLines {
  readonly entries: readonly Entry[];
  readonly #all: ReadonlyMap<string, Tally>;
  /** The rows in which a line follows that of a neighbouring seat. Their lines are regular, and all others are lone. */
  readonly #regularRows = new Set<string>();
  readonly #regular: ReadonlyMap<string, Tally>;
  /** The kinds of the regular rows, each after the key of its section. */
  readonly #kinds = new Set<string>();
  /** For each lone line, the regular lines before and after it. */
  readonly #neighbours = new Map<number, Entry[]>();
  /** The rows in which some lone line adds up nothing. */
  readonly #rowsOfSeats = new Set<string>();
  /** The lines whose seat is only digits. */
  readonly #numbered: ReadonlyMap<string, Tally>;
  readonly #hasRows: boolean;

  constructor(entries: readonly Entry[]) {
    this.entries = entries;
    for (const [index, { groups, number }] of entries.entries()) {
      const previous = entries[index - 1];
      const step = number === null ? 0 : Math.abs(number - (previous?.number ?? number));
      if (previous?.groups[0] === groups[0] && step <= 2) this.#regularRows.add(groups[0]);
    }
    const regular = entries.filter((entry) => this.#isRegular(entry));
    for (const [index, { groups, seat }] of regular.entries()) {
      if (groups !== regular[index - 1]?.groups) this.#kinds.add(`${groups[1]}\n${kindOfRow(seat.rowLabel)}`);
    }
    this.#all = tally(entries);
    this.#regular = tally(regular);
    this.#numbered = tally(entries.filter(({ seat }) => /^\d+$/.test(seat.seatLabel)));
    this.#hasRows = entries.some(({ seat }) => seat.rowLabel !== '');
    const indexes = [...entries.keys()];
    for (const order of [indexes, indexes.toReversed()]) this.#findNeighbours(order);
    for (const [index, entry] of entries.entries()) {
      const matches = (sums: Tally): boolean => counts(entry, sums) || addsPrices(entry, sums);
      if (!this.#isRegular(entry) && !this.#sumsAround(index, entry).some(matches))
        this.#rowsOfSeats.add(entry.groups[0]);
    }
  }

  /** Such as `Count,,40` below the seats, or `Stalls,Count,12` below each row. */
  doubtOfLoneLine(index: number): Doubt | null {
    const entry = this.entries[index];
    if (entry === undefined || entry.number === null || entry.number < 2 || this.#isRegular(entry)) return null;
    const { groups, seat, number } = entry;
    if (this.#kinds.has(`${groups[1]}\n${kindOfRow(seat.rowLabel)}`)) return null;
    const isAlone = this.#all.get(groups[0])?.count === 1;
    // In a list that is sorted by seat numbers, all lines are lone.
    const isRare = isAlone || 2 * (this.#regular.get(WHOLE_LIST)?.count ?? 0) > this.entries.length;
    if (isRare && !this.#rowsOfSeats.has(groups[0])) {
      const isTotals = this.#sumsAround(index, entry).some((sums) => addsUp(entry, sums));
      return { isTotals, reason: 'its number or its price is a total of other lines' };
    }
    // A count that was typed by hand may be out of date. Numbers such as 101 begin a block.
    const lacksRow = this.#hasRows && !/[\p{L}\p{N}]/u.test(seat.rowLabel) && seat.position === null;
    const countsOn = [-1, 1].some((step) => {
      const other = this.entries[index + step];
      return other?.seat.rowLabel === seat.rowLabel && other.number === number + step;
    });
    if (!isAlone || !lacksRow || countsOn || (number > this.entries.length && number % 100 === 1)) return null;
    return unclear(`it has no row, and ${quoted(seat.seatLabel)} may be a count of seats`);
  }

  /** Such as `n/a`, a note, or a heading in another language. */
  doubtOfText(entry: Entry): Doubt | null {
    const { seatLabel, rowLabel, price, position } = entry.seat;
    const [row] = entry.groups;
    if (position !== null || /^\d*$/.test(seatLabel) || LETTERS_OF_SEAT.test(seatLabel)) return null;
    const size = this.#all.get(row)?.count ?? 0;
    const group = size === 1 ? WHOLE_LIST : row;
    if (2 * (this.#numbered.get(group)?.count ?? 0) <= (this.#all.get(group)?.count ?? 0)) return null;
    const hasWord = /\p{L}{4}|\p{Lo}/u.test(seatLabel);
    const isCount = [row, WHOLE_LIST].some((key) => entry.number === this.#numbered.get(key)?.count);
    const isText = !/\d/.test(seatLabel) || (hasWord && (isCount || (rowLabel === '' && price === null && size > 1)));
    return isText ? unclear(`the other seats have numbers, but this one is ${quoted(seatLabel)}`) : null;
  }

  /** A total that repeats the section and the row of the lines above it. */
  doubtOfSum(entry: Entry): Doubt | null {
    const isSum = (sums: Tally): boolean =>
      addsUp(entry, sums) || (entry.number === null && sums.count >= MIN_ADDED_LINES && addsPrices(entry, sums));
    const sums = entry.groups.map((group) => this.#without(entry, group));
    return sums.some(isSum) ? unclear('its price is the total of other lines') : null;
  }

  #isRegular({ groups }: Entry): boolean {
    return this.#regularRows.has(groups[0]);
  }

  #findNeighbours(indexes: readonly number[]): void {
    let last: Entry | undefined;
    for (const index of indexes) {
      const entry = this.entries[index];
      if (entry !== undefined && this.#isRegular(entry)) last = entry;
      else if (last !== undefined) this.#neighbours.getOrInsert(index, []).push(last);
    }
  }

  /** Returns what a lone line could add up: the groups of the lines around it, the groups that it names, and all lines. */
  #sumsAround(index: number, entry: Entry): Tally[] {
    const groups = [entry, ...(this.#neighbours.get(index) ?? [])].flatMap((each) => each.groups);
    const named = [entry.seat.sectionLabel, entry.seat.rowLabel].flatMap((name) => [
      `category ${name}`,
      `section ${entry.level}\n${name}`,
    ]);
    return [
      ...[...groups, ...named].flatMap((group) => this.#regular.get(group) ?? []),
      this.#without(entry, WHOLE_LIST),
    ];
  }

  #without({ number, seat }: Entry, group: string): Tally {
    const { count = 0, numbers = 0, price = 0 } = this.#all.get(group) ?? {};
    return { count: count - 1, numbers: numbers - (number ?? 0), price: price - (seat.price ?? 0) };
  }
}
