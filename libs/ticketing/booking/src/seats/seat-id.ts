/**
 * Seat ids have the form `<eventId>:<section>-<row>-<number>` and are unique across events. Their characters need no
 * escaping in URLs, record keys and Redis keys. Braces are not allowed, because the event id is the Redis hash tag.
 */
import { z } from 'zod';

const EVENT_ID = '[A-Za-z0-9][A-Za-z0-9_-]{0,47}';
const SEAT_LABEL = '[A-Za-z0-9]{1,12}-[A-Za-z0-9]{1,6}-[1-9][0-9]{0,4}';

const eventIdPattern = new RegExp(`^${EVENT_ID}$`);
const seatIdPattern = new RegExp(`^${EVENT_ID}:${SEAT_LABEL}$`);

export const eventIdSchema = z
  .string()
  .regex(eventIdPattern, 'up to 48 letters, digits, _ and -')
  .meta({ description: 'Event id', examples: ['spring-gala'] });

export const seatIdSchema = z
  .string()
  .regex(seatIdPattern, '<eventId>:<section>-<row>-<number>')
  .meta({ description: 'Seat id', examples: ['spring-gala:A-12-7'] });

export interface SeatPlace {
  readonly eventId: string;
  readonly section: string;
  readonly row: string;
  readonly number: number;
}

export function formatSeatId(place: SeatPlace): string {
  const seatId = `${place.eventId}:${place.section}-${place.row}-${place.number}`;
  if (!seatIdPattern.test(seatId)) throw new RangeError(`invalid seat id: ${seatId}`);
  return seatId;
}

/** Returns the event id of a valid seat id. */
export function eventIdOf(seatId: string): string {
  return seatId.slice(0, seatId.indexOf(':'));
}

/** Returns the part of a valid seat id that is unique within its event, such as `A-12-7`. */
export function seatLabelOf(seatId: string): string {
  return seatId.slice(seatId.indexOf(':') + 1);
}

/** Returns the event and section of a valid seat id, such as `spring-gala:A`. */
export function sectionOf(seatId: string): string {
  return seatId.slice(0, seatId.indexOf('-', seatId.indexOf(':')));
}
