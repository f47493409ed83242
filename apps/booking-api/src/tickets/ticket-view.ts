import { BookingProblem, signTicketCode } from '@seatlog/booking';
import {
  isSlowStatement,
  isTransientDatabaseError,
  SLOW_STATEMENT,
  type StoredTicket,
  type TicketOrder,
} from '@seatlog/booking-database';
import { formatVenueTime } from '@seatlog/seating-plans';
import type { Ticket } from '@seatlog/contracts';

export function toTicket(
  { reservationId, seatId, place, state, admittedAt, disputed }: StoredTicket,
  secret: string,
): Ticket {
  const code = state === 'valid' || state === 'admitted' ? signTicketCode(reservationId, secret) : null;
  return {
    seatId,
    place,
    state,
    code,
    admittedAt: admittedAt?.toISOString() ?? null,
    ...(disputed === true && { disputed }),
  };
}

export function describeEvent({ event, eventId }: Pick<TicketOrder, 'event' | 'eventId'>): {
  eventName: string;
  when: string;
} {
  if (event === null) return { eventName: eventId, when: '' };
  return { eventName: event.name, when: formatVenueTime(event.startsAt, event.timeZone) };
}

/** Turns an outage of the database into a problem that clients retry. */
export function unavailable(cause: unknown): never {
  const detail = isSlowStatement(cause) ? SLOW_STATEMENT : "The shop's database is unavailable";
  throw isTransientDatabaseError(cause) ? new BookingProblem('STATUS_UNAVAILABLE', detail, { cause }) : cause;
}
