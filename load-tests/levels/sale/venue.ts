import { formatSeatId } from '@seatlog/booking';
import type { EventToSeed, SectionToSeed } from '@seatlog/booking-database';
import type { EventDefinition } from '@seatlog/seating-plans/definitions';

export interface SeatsOnSale {
  readonly event: { readonly eventId: string };
  readonly seatIds: readonly string[];
}

export interface Venue {
  readonly event: EventToSeed;
  /** Replaces `event` if the hall is from a file. */
  readonly definition?: EventDefinition;
  /** Seat of the opening order, which checks that the system works before the load starts. Not part of `seatIds`. */
  readonly openingSeatId: string;
  readonly seatIds: readonly string[];
}

const SEATS_PER_ROW = 50;
const ROWS_PER_SECTION = 100;
const SEATS_PER_SECTION = SEATS_PER_ROW * ROWS_PER_SECTION;
const PRICE = 4_500;

/** Returns a venue with `seats` seats, plus one for the opening order. */
export function createVenue(eventId: string, seats: number): Venue {
  const sections: SectionToSeed[] = [];
  const all: string[] = [];
  const add = (rows: number, seatsPerRow: number): void => {
    const section = `S${sections.length + 1}`;
    if (rows * seatsPerRow > 0) sections.push({ name: section, rows, seatsPerRow, price: PRICE });
    for (let row = 1; row <= rows; row += 1)
      for (let number = 1; number <= seatsPerRow; number += 1)
        all.push(formatSeatId({ eventId, section, row: String(row), number }));
  };
  add(1, 1);
  for (let remaining = seats; remaining > 0; remaining -= SEATS_PER_SECTION) {
    const inSection = Math.min(remaining, SEATS_PER_SECTION);
    add(Math.floor(inSection / SEATS_PER_ROW), SEATS_PER_ROW);
    add(1, inSection % SEATS_PER_ROW);
  }
  const startsAt = new Date('2999-05-18T19:30:00Z');
  const [openingSeatId = '', ...seatIds] = all;
  return { event: { eventId, name: 'Load test', startsAt, currency: 'EUR', sections }, openingSeatId, seatIds };
}
