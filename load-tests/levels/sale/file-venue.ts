import { readEventFile } from '@seatlog/event-files';
import { CommandError } from '@seatlog/local-stack';
import type { Venue } from './venue.ts';

const NEVER = new Date('2999-05-18T19:30:00Z');

/** Returns the hall of an event file as a test event with another id, which is on sale whatever its dates are. */
export function readVenue(file: string, eventId: string): Venue {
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
