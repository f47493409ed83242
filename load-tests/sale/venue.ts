import { crc32 } from 'node:zlib';
import { eventIdOf, formatSeatId } from '@seatlog/booking';
import { readEventFile } from '@seatlog/event-files';
import { CommandError } from '@seatlog/runtime';
import type { EventToSeed, SectionToSeed } from '@seatlog/provisioning';
import type { EventDefinition } from '@seatlog/seating-plans/definitions';
import type { Hall } from '../run/run-folder/attempt.ts';

/** In a tour, `event` is the first date, and the seats are those of all dates. */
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
  /** The other events of a tour, which have no opening order. `seatIds` includes their seats. */
  readonly laterDates?: readonly Pick<Venue, 'event' | 'definition'>[];
}

const SEATS_PER_ROW = 50;
const ROWS_PER_SECTION = 100;
const SEATS_PER_SECTION = SEATS_PER_ROW * ROWS_PER_SECTION;
const PRICE = 4_500;
const NEVER = new Date('2999-05-18T19:30:00Z');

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
  const [openingSeatId = '', ...seatIds] = all;
  return { event: { eventId, name: 'Load test', startsAt: NEVER, currency: 'EUR', sections }, openingSeatId, seatIds };
}

/** Returns the events of a sale in the order of their seats. */
export function eventIdsOf({ event, seatIds }: SeatsOnSale): string[] {
  return [...new Set([event.eventId, ...seatIds.map(eventIdOf)])];
}

/** The order of the seats does not matter. */
export function hallOf(seatIds: readonly string[], freeSeats = seatIds.length): Hall {
  const checksum = seatIds.reduce((sum, seatId) => (sum + crc32(seatId.slice(eventIdOf(seatId).length))) >>> 0, 0);
  return { seats: seatIds.length, freeSeats, checksum: checksum.toString(16).padStart(8, '0') };
}

/** Divides the seats evenly among the dates. */
export function createTour(eventId: string, dates: number, seats: number): Venue {
  const seatsOf = (index: number): number => Math.ceil((seats - index) / dates);
  return withLaterDates(createVenue(eventId, seatsOf(0)), dates, (id, index) => {
    const { event, seatIds } = createVenue(id, seatsOf(index));
    return { event: { ...event, sections: event.sections.slice(1) }, seatIds };
  });
}

/** Gives each date the hall of an event file. Several dates can have at most `maxSeats` together. */
export function readTour(file: string, eventId: string, dates: number, maxSeats: number): Venue {
  const first = readVenue(file, eventId);
  if (dates > 1 && dates * first.seatIds.length > maxSeats)
    throw new CommandError(`${dates} dates of ${file} have more than ${maxSeats} seats. Use fewer --dates.`);
  return withLaterDates(first, dates, (id) => {
    const { openingSeatId, seatIds, ...date } = readVenue(file, id);
    return { ...date, seatIds: [openingSeatId, ...seatIds] };
  });
}

function withLaterDates(
  first: Venue,
  dates: number,
  create: (eventId: string, index: number) => Omit<Venue, 'openingSeatId'>,
): Venue {
  const laterDates = Array.from({ length: dates - 1 }, (_, at) => create(`${first.event.eventId}-${at + 2}`, at + 1));
  return { ...first, laterDates, seatIds: [first, ...laterDates].flatMap(({ seatIds }) => seatIds) };
}

/** Returns the hall of an event file as a test event with another id, which is on sale whatever its dates are. */
function readVenue(file: string, eventId: string): Venue {
  const { details, hall } = readEventFile(file);
  const seats = hall.seats.map((seat) => ({ ...seat, seatId: eventId + seat.seatId.slice(details.eventId.length) }));
  const [openingSeatId, ...seatIds] = seats.flatMap(({ seatId, blocked }) => (blocked ? [] : seatId));
  if (openingSeatId === undefined || seatIds.length === 0)
    throw new CommandError(`${file} has fewer than two seats for sale.`);
  const times = { startsAt: NEVER, endsAt: null, saleStartsAt: null, saleEndsAt: NEVER, refundableUntil: NEVER };
  const { name, currency } = details;
  return {
    event: { eventId, name, currency, startsAt: NEVER, sections: [] },
    definition: { details: { ...details, ...times, eventId, test: true }, hall: { ...hall, seats } },
    openingSeatId,
    seatIds,
  };
}
