import { invalidValue, quoted } from '@seatlog/runtime';
import { describeSeat } from '@seatlog/seating-plans';
import type { DraftSeat } from './draft.ts';
import { type LabelRun, labelsOf, parseLabelList } from './labels.ts';
import { MAX_LABEL_LENGTH, MAX_SEATS_PER_ROW } from './limits.ts';
import { lineOf, listNames, type Problems } from './problems.ts';

type Row = Map<string, DraftSeat>;
type Section = Map<string, Row>;

/** The seats of a plan by their labels, in the order in which sections and rows first appear. */
export class SeatIndex {
  readonly sections = new Map<string, Section>();
  readonly categories: ReadonlyMap<string, readonly DraftSeat[]>;
  #knownNames: string | undefined;

  /** Reports seats that appear twice, and names that differ only in letter case. Warns of names that look alike. */
  constructor(seats: readonly DraftSeat[], problems: Problems) {
    for (const seat of seats) {
      const section = this.sections.getOrInsertComputed(seat.sectionLabel, () => new Map());
      const row = section.getOrInsertComputed(seat.rowLabel, () => new Map());
      const first = row.get(seat.seatLabel);
      if (seat.seatLabel === '') problems.add(seat, 'the seat has no number');
      else if (row.size === MAX_SEATS_PER_ROW)
        throw problems.fatal(seat, `a row has at most ${MAX_SEATS_PER_ROW} seats`);
      else if (first === undefined) row.set(seat.seatLabel, seat);
      else problems.add(seat, `${describeSeat({ ...seat, standing: false })} is already in line ${lineOf(first)}`);
    }
    this.categories = Map.groupBy(seats, ({ category }) => category);
    for (const groups of [Map.groupBy(seats, ({ sectionLabel }) => sectionLabel), this.categories]) {
      const spellings = new Map<string, string>();
      for (const [name, [seat]] of groups) {
        const other = spellings.get(name.toLowerCase());
        if (other === undefined) spellings.set(name.toLowerCase(), name);
        else if (seat !== undefined && (groups !== this.categories || name !== seat.sectionLabel)) {
          problems.add(seat, `${quoted(name)} differs from ${quoted(other)} only in letter case; use one spelling`);
        }
      }
      warnOfLookalikes(groups, groups === this.categories, problems);
    }
  }

  get seats(): DraftSeat[] {
    return [...this.sections.values()].flatMap(seatsOf);
  }

  /**
   * Returns the seats of a category, `Stalls`, `Stalls/A-C` or `Stalls/A/1-4, 12a`. Throws if one does not exist. `count`
   * gets the number of seats before they are looked at, so that it can stop a selection by throwing.
   */
  select(selector: string, count: (seats: number) => void): readonly DraftSeat[] {
    const counted = (seats: readonly DraftSeat[]): readonly DraftSeat[] => {
      count(seats.length);
      return seats;
    };
    const category = this.categories.get(selector);
    if (category !== undefined) return counted(category);
    // Labels can contain slashes, so the longest known one wins.
    const [name, rest] = splitAfter(selector, this.sections);
    const section = this.sections.get(name);
    if (section === undefined) {
      this.#knownNames ??= listNames(new Set([...this.categories.keys(), ...this.sections.keys()]));
      throw invalidValue(name, 'is neither a category nor a section', `the plan has ${this.#knownNames}`);
    }
    if (rest === null) return counted(seatsOf(section));
    const [rowList, seatList] = section.size === 1 && section.has('') ? ['', rest] : splitAfter(rest, section);
    const rows = picker(rowList, `row of ${quoted(name)}`, count)(section);
    if (seatList === null) return rows.flatMap((row) => counted([...row.values()]));
    return rows.flatMap(picker<DraftSeat>(seatList, `seat of ${quoted(`${name}/${rowList}`)}`, count));
  }
}

function seatsOf(section: Section): DraftSeat[] {
  return [...section.values()].flatMap((row) => [...row.values()]);
}

function splitAfter(text: string, known: ReadonlyMap<string, unknown>): readonly [string, string | null] {
  if (known.has(text.trim()) || !text.includes('/')) return [text.trim(), null];
  const first = text.indexOf('/');
  let end = Math.max(first, text.lastIndexOf('/', MAX_LABEL_LENGTH + 1));
  while (end > first && !known.has(text.slice(0, end).trim())) end = text.lastIndexOf('/', end - 1);
  return [text.slice(0, end).trim(), text.slice(end + 1).trim()];
}

/** Returns a function that picks the listed items. A range can have gaps, such as a missing row I, but its ends must exist. */
function picker<Item = Row>(
  list: string,
  kind: string,
  count: (items: number) => void,
): (items: ReadonlyMap<string, Item>) => Item[] {
  const parts = list.split(/[,;]/).map((part) => part.trim());
  const parsed = new Map<string, LabelRun[]>();
  return (items) =>
    (items.has(list) ? [list] : parts).flatMap((part) => {
      const item = items.get(part);
      if (item !== undefined) {
        count(1);
        return [item];
      }
      const runs = parsed.getOrInsertComputed(part, parseLabelList);
      return runs.flatMap((run) => {
        const missing = [run.labelAt(0), run.labelAt(run.length - 1)].find((label) => !items.has(label));
        if (missing !== undefined) throw invalidValue(missing, `is not a ${kind}`, `it has ${listNames(items.keys())}`);
        count(Math.min(run.length, items.size));
        const labels = run.length > items.size ? items.keys().filter((label) => run.has(label)) : labelsOf([run]);
        return [...labels].flatMap((label) => items.get(label) ?? []);
      });
    });
}

/** `Stalls.` or `Ｓｔａｌｌｓ` beside `Stalls` is probably a typing error, which would split a section or a category. */
function warnOfLookalikes(
  groups: ReadonlyMap<string, readonly DraftSeat[]>,
  areCategories: boolean,
  problems: Problems,
): void {
  for (const [name, [seat]] of groups) {
    // The default category is the section, which has its own warning.
    if (areCategories && name === seat?.sectionLabel) continue;
    const plain = name.normalize('NFKC').replace(/[.,;:]+$/, '');
    if (seat === undefined || plain === name || !groups.has(plain)) continue;
    problems.warn(seat, `${quoted(name)} looks like ${quoted(plain)}; use one spelling if they are the same`);
  }
}
