/** Splits a hall into parts that a page can show as buttons. Pure. */
import type { HallSeat } from '@seatlog/seating-plans';

const MAX_SEATS_PER_PART = 1000;

export interface HallPart {
  readonly name: string;
  readonly seats: readonly HallSeat[];
}

export function partsOf(hall: readonly HallSeat[]): HallPart[] {
  return [...Map.groupBy(hall, ({ section }) => section).values()].flatMap((ofSection) => {
    const parts: HallSeat[][] = [];
    for (const row of Map.groupBy(ofSection, ({ row }) => row).values()) {
      for (let from = 0; from < row.length; from += MAX_SEATS_PER_PART) {
        const seats = row.slice(from, from + MAX_SEATS_PER_PART);
        const last = parts.at(-1);
        if (last !== undefined && last.length + seats.length <= MAX_SEATS_PER_PART) last.push(...seats);
        else parts.push(seats);
      }
    }
    return parts.map((seats, index) => ({ name: nameOf(seats, parts.length === 1 ? null : index + 1), seats }));
  });
}

/** `number` is null for a whole section. */
function nameOf(seats: readonly HallSeat[], number: number | null): string {
  const { sectionLabel = '', rowLabel: first = '' } = seats[0] ?? {};
  const last = seats.at(-1)?.rowLabel ?? '';
  if (number === null) return sectionLabel;
  return first === last ? `${sectionLabel}, part ${number}` : `${sectionLabel}, rows ${first} to ${last}`;
}
