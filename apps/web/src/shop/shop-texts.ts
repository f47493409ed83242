/** Texts of the header and the events. */
import type { SeatCounts } from '@seatlog/contracts';
import { formatNumber } from '../page/formats.ts';
import { availabilityOf } from '../seat-map/availability.ts';

export const shopTexts = {
  tickets: (count: number) => (count === 0 ? 'My tickets' : `My tickets (${count})`),
  console: 'Console',

  events: 'Events',
  chooseSeats: 'Choose seats',
  details: 'Details',
  from: 'from',
  available: (counts: SeatCounts) =>
    ({
      available: `${formatNumber(counts.free)} available`,
      'in-baskets': 'The last seats are in baskets',
      'sold-out': 'Sold out',
      closed: 'No seats are for sale',
    })[availabilityOf(counts)],
  noEvents: 'No event is on sale at the moment.',
  eventsUnavailable: "The events can't be loaded at the moment. We keep trying.",
  turnUnavailable: "The shop is very busy, or it can't be reached. We keep trying.",
  notFound: "This page doesn't exist",
  notFoundHint: 'The address may be incomplete.',
  eventNotFound: "This event doesn't exist, or it is no longer on sale.",
  toEvents: 'See all events',
};
