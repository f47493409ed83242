import { BookingProblem, signTicketCode } from '@seatlog/booking';
import {
  compareSchedules,
  isSlowStatement,
  isTransientDatabaseError,
  scheduleOf,
  SLOW_STATEMENT,
  type StoredTicket,
  type TicketOrder,
} from '@seatlog/booking-database';
import { formatVenueTime } from '@seatlog/seating-plans';
import type { OrderTickets, Ticket } from '@seatlog/contracts';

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

/** Names the oldest schedule that differs, so an event that has moved back names the one in between. */
export function describeMove({ event, earlierSchedules = [] }: TicketOrder): Pick<OrderTickets, 'movedFrom'> {
  if (event === null) return {};
  for (const earlier of earlierSchedules) {
    const { hasNewDate, hasNewVenue } = compareSchedules(earlier, scheduleOf(event));
    if (!hasNewDate && !hasNewVenue) continue;
    const when = formatVenueTime(new Date(earlier.startsAt), earlier.timeZone);
    return { movedFrom: { ...(hasNewDate && { when }), ...(hasNewVenue && { where: earlier.venue }) } };
  }
  return {};
}

/** Turns an outage of the database into a problem that clients retry. */
export function unavailable(cause: unknown): never {
  const detail = isSlowStatement(cause) ? SLOW_STATEMENT : "The shop's database is unavailable";
  throw isTransientDatabaseError(cause) ? new BookingProblem('STATUS_UNAVAILABLE', detail, { cause }) : cause;
}
