/** Derives ids from free labels. A seat that is already stored keeps its id, and no id is ever given to another seat. */
import type { HallSeat, HallSection } from './hall.ts';

export type LabelledSeat = Omit<HallSeat, 'seatId' | 'section' | 'row' | 'number'>;

const SECTION_ID_LENGTH = 12;
const ROW_ID_LENGTH = 6;
const HASH_LENGTH = 4;
const MAX_NUMBER = 99_999;
const STANDING_PER_ROW = 10_000;

/** Returns an id for each section, such as `REARSTALLS`. `taken` are ids that derived ones must avoid. */
export function sectionIdsOf(
  sections: readonly { readonly title: string; readonly id?: string | undefined }[],
  taken: Iterable<string> = [],
): string[] {
  const used = new Set([...taken, ...sections.flatMap(({ id }) => id ?? [])]);
  return sections.map(({ title, id }) => id ?? takeId(title, slugOf(title), SECTION_ID_LENGTH, used));
}

/**
 * Returns the seats in the order of a `Hall`. `known` are the stored seats, including removed ones. A standing area
 * that shrinks keeps the first of them.
 */
export function assignSeatIds(
  eventId: string,
  sections: readonly HallSection[],
  seats: readonly LabelledSeat[],
  known: readonly HallSeat[] = [],
): HallSeat[] {
  const wanted = Map.groupBy(seats, ({ sectionLabel }) => sectionLabel);
  const stored = Map.groupBy(known, ({ section }) => section);
  return sections.flatMap(({ name: section, title = section, standing }) => {
    const place = standing === true ? placeStanding : placeInRows;
    return place(wanted.get(title) ?? [], stored.get(section) ?? []).map(
      ({ seat, row, number }): HallSeat => ({
        seatId: `${eventId}:${section}-${row}-${number}`,
        section,
        row,
        number,
        sectionLabel: title,
        rowLabel: seat.rowLabel,
        seatLabel: seat.seatLabel,
        category: seat.category,
        price: seat.price,
        position: seat.position,
        flags: seat.flags,
        blocked: seat.blocked,
        standing: seat.standing,
        ...(seat.hasZeroPrice && { hasZeroPrice: true }),
      }),
    );
  });
}

interface Placed {
  readonly seat: LabelledSeat;
  readonly row: string;
  readonly number: number;
}

function placeInRows(seats: readonly LabelledSeat[], known: readonly HallSeat[]): Placed[] {
  const storedRows = Map.groupBy(
    known.filter(({ seatLabel }) => seatLabel !== ''),
    ({ rowLabel }) => rowLabel,
  );
  const used = new Set(known.map(({ row }) => row));
  return [...Map.groupBy(seats, ({ rowLabel }) => rowLabel)].flatMap(([label, ofRow]) => {
    const stored = storedRows.get(label) ?? [];
    const slug = /^[A-Za-z0-9]+$/.test(label) ? label : label === '' ? '0' : slugOf(label);
    const row = stored[0]?.row ?? takeId(label, slug, ROW_ID_LENGTH, used);
    const numbers = numbersOf(ofRow, stored);
    return ofRow.map((seat, index) => ({ seat, row, number: numbers[index] ?? 0 }));
  });
}

/** A label that is a number is also the seat's number. The other seats follow the highest one. */
function numbersOf(row: readonly LabelledSeat[], stored: readonly HallSeat[]): number[] {
  const known = new Map(stored.map(({ seatLabel, number }) => [seatLabel, number]));
  const used = new Set(known.values());
  const numbers = row.map(({ seatLabel }) => {
    const isFree = /^[1-9]\d{0,4}$/.test(seatLabel) && !used.has(Number(seatLabel));
    const number = known.get(seatLabel) ?? (isFree ? Number(seatLabel) : null);
    if (number !== null) used.add(number);
    return number;
  });
  let next = [...used].reduce((max, number) => Math.max(max, number), 0);
  return numbers.map((number) => {
    if (number !== null) return number;
    do next = (next % MAX_NUMBER) + 1;
    while (used.has(next));
    return next;
  });
}

function placeStanding(seats: readonly LabelledSeat[], known: readonly HallSeat[]): Placed[] {
  const reusable = known.filter(({ seatLabel }) => seatLabel === '');
  const used = new Set(known.map(({ row, number }) => `${row}-${number}`));
  let index = 0;
  const nextPlace = (): Omit<Placed, 'seat'> => {
    for (; ; index++) {
      const row = String(Math.floor(index / STANDING_PER_ROW) + 1);
      const number = (index % STANDING_PER_ROW) + 1;
      if (used.has(`${row}-${number}`)) continue;
      index++;
      return { row, number };
    }
  };
  return seats
    .map((seat, order) => {
      const { row, number } = reusable[order] ?? nextPlace();
      return { seat, row, number };
    })
    .sort((a, b) => Number(a.row) - Number(b.row) || a.number - b.number);
}

function slugOf(label: string): string {
  return label
    .normalize('NFKD')
    .toUpperCase()
    .replaceAll(/[^A-Z0-9]/g, '');
}

/** A slug that is too long, empty or in use ends with a hash of the label. */
function takeId(label: string, slug: string, maxLength: number, used: Set<string>): string {
  // Labels in other scripts would differ only in their digits.
  const isComplete = !/[^\p{Script=Latin}\P{L}]/u.test(label);
  let id = slug !== '' && slug.length <= maxLength && isComplete ? slug : null;
  for (let attempt = 0; id === null || used.has(id); attempt++) {
    id = slug.slice(0, maxLength - HASH_LENGTH) + hashOf(`${attempt} ${label}`);
  }
  used.add(id);
  return id;
}

/** FNV-1a. */
function hashOf(text: string): string {
  let hash = 0x811c9dc5;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  return ((hash >>> 0) % 36 ** HASH_LENGTH).toString(36).toUpperCase().padStart(HASH_LENGTH, '0');
}
