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
  const add = (rows: number, seatsPerRow: number): void => {
    if (rows * seatsPerRow > 0) sections.push({ name: `S${sections.length + 1}`, rows, seatsPerRow, price: PRICE });
  };
  add(1, 1);
  for (let remaining = seats; remaining > 0; remaining -= SEATS_PER_SECTION) {
    const inSection = Math.min(remaining, SEATS_PER_SECTION);
    add(Math.floor(inSection / SEATS_PER_ROW), SEATS_PER_ROW);
    add(1, inSection % SEATS_PER_ROW);
  }
  const startsAt = new Date('2999-05-18T19:30:00Z');
  const [openingSeatId = '', ...seatIds] = sections.flatMap((section) => seatIdsOf(eventId, section));
  return {
    event: { eventId, name: 'Load test', startsAt, currency: 'EUR', sections },
    openingSeatId,
    seatIds,
  };
}

function seatIdsOf(eventId: string, { name, rows, seatsPerRow }: SectionToSeed): readonly string[] {
  return Array.from({ length: rows * seatsPerRow }, (_, index) =>
    formatSeatId({
      eventId,
      section: name,
      row: String(1 + Math.floor(index / seatsPerRow)),
      number: 1 + (index % seatsPerRow),
    }),
  );
}
