import type { Hall, HallSeat, HallSection } from './hall.ts';
import { assignSeatIds, sectionIdsOf } from './seat-ids.ts';

/** A hall in the database, with the parts that earlier versions of its file had. */
export interface StoredHall extends Hall {
  readonly removedSections: readonly HallSection[];
  readonly removedSeats: readonly HallSeat[];
}

export const labelOf = ({ name, title = name }: HallSection): string => title;

/** Returns the hall of a file with the ids of the stored one. `sold` are seat ids. */
export function mergeHall(eventId: string, wanted: Hall, stored: StoredHall, sold: ReadonlySet<string>): Hall {
  const sections = matchSections(wanted.sections, [...stored.sections, ...stored.removedSections]);
  const isSold = ({ seatId }: HallSeat): boolean => sold.has(seatId);
  const known = [
    ...stored.seats.filter(isSold),
    ...stored.seats.filter((seat) => !isSold(seat)),
    ...stored.removedSeats,
  ];
  return { ...wanted, sections, seats: assignSeatIds(eventId, sections, wanted.seats, known) };
}

/** A section is recognized by its label. With a new label, it is recognized by its id. */
function matchSections(wanted: readonly HallSection[], stored: readonly HallSection[]): HallSection[] {
  const byLabel = Map.groupBy(stored, labelOf);
  const matched = wanted.map((section) => {
    const candidates = byLabel.get(labelOf(section)) ?? [];
    return (candidates.find(({ name }) => name === section.name) ?? candidates[0])?.name;
  });
  const taken = new Set(matched);
  const ids = sectionIdsOf(
    wanted.map((section, index) => ({
      title: labelOf(section),
      id: matched[index] ?? (taken.has(section.name) ? undefined : section.name),
    })),
    stored.map(({ name }) => name),
  );
  return wanted.map((section, index) => ({ ...section, title: labelOf(section), name: ids[index] ?? section.name }));
}
