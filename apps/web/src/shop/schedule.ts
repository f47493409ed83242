/** When and where an event takes place, and what has changed since the visitor has seen it. Pure. */
import type { EventSummary, SeatingPlan } from '@seatlog/contracts';

export interface Schedule {
  readonly startsAt: string;
  readonly timeZone?: string | undefined;
  /** Name and address in one line. Null if the event names none, and missing if it is not known. */
  readonly venue?: string | null | undefined;
}

export interface Move {
  readonly hasNewDate: boolean;
  readonly hasNewVenue: boolean;
}

export function scheduleOf({ startsAt, timeZone, venue }: EventSummary | SeatingPlan): Schedule {
  return { startsAt, timeZone, venue: venue ? [venue.name, venue.address ?? []].flat().join(', ') : null };
}

/** As in the mail about a move, a venue that was only removed is no news. */
export function moveBetween(from: Schedule, to: Schedule): Move {
  return {
    hasNewDate: Date.parse(from.startsAt) !== Date.parse(to.startsAt),
    hasNewVenue: from.venue !== undefined && typeof to.venue === 'string' && from.venue !== to.venue,
  };
}
