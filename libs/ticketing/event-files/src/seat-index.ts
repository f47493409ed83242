import { invalidValue, quoted } from '@seatlog/runtime';
import { describeSeat } from '@seatlog/seating-plans';
import type { DraftSeat } from './draft.ts';
import { expandLabels } from './labels.ts';
import { MAX_SEATS_PER_ROW } from './limits.ts';
import { lineOf, listNames, type Problems } from './problems.ts';

type Row = Map<string, DraftSeat>;
type Section = Map<string, Row>;

/** The seats of a plan by their labels, in the order in which sections and rows first appear. */
export class SeatIndex {
  readonly sections = new Map<string, Section>();
  readonly categories: ReadonlyMap<string, readonly DraftSeat[]>;

  /** Reports seats that appear twice, and names that differ only in letter case. Warns of names that look alike. */
  constructor(seats: readonly DraftSeat[], problems: Problems) {
    for (const seat of seats) {
      const section = this.sections.get(seat.sectionLabel) ?? new Map<string, Row>();
      const row = section.get(seat.rowLabel) ?? new Map<string, DraftSeat>();
      this.sections.set(seat.sectionLabel, section.set(seat.rowLabel, row));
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

  /** Returns the seats of a category, `Stalls`, `Stalls/A-C` or `Stalls/A/1-4, 12a`. Throws if one does not exist. */
  select(selector: string): readonly DraftSeat[] {
    const category = this.categories.get(selector);
    if (category !== undefined) return category;
    // Labels can contain slashes, so the longest known one wins.
    const [name, rest] = splitAfter(selector, this.sections);
    const section = this.sections.get(name);
    if (section === undefined) {
      const known = listNames(new Set([...this.categories.keys(), ...this.sections.keys()]));
      throw invalidValue(name, 'is neither a category nor a section', `the plan has ${known}`);
    }
    if (rest === null) return seatsOf(section);
    const [rowList, seatList] = section.size === 1 && section.has('') ? ['', rest] : splitAfter(rest, section);
    return pick(rowList, section, `row of ${quoted(name)}`).flatMap((row) =>
      seatList === null ? [...row.values()] : pick(seatList, row, `seat of ${quoted(`${name}/${rowList}`)}`),
    );
  }
}

function seatsOf(section: Section): DraftSeat[] {
  return [...section.values()].flatMap((row) => [...row.values()]);
}

function splitAfter(text: string, known: ReadonlyMap<string, unknown>): readonly [string, string | null] {
  const parts = text.split('/');
  const head = (count: number): string => parts.slice(0, count).join('/').trim();
  const count = parts.findLastIndex((_, index) => known.has(head(index + 1))) + 1 || 1;
  return [head(count), count === parts.length ? null : parts.slice(count).join('/').trim()];
}

/** A range can have gaps, such as a missing row I, but its ends must exist. */
function pick<Item>(list: string, items: ReadonlyMap<string, Item>, kind: string): Item[] {
  return (items.has(list) ? [list] : list.split(/[,;]/)).flatMap((part) => {
    const labels = items.has(part.trim()) ? [part.trim()] : expandLabels(part);
    const missing = [labels[0] ?? '', labels.at(-1) ?? ''].find((label) => !items.has(label));
    if (missing !== undefined) throw invalidValue(missing, `is not a ${kind}`, `it has ${listNames(items.keys())}`);
    return labels.flatMap((label) => items.get(label) ?? []);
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
