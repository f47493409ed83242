import { showOrganiser } from '@seatlog/seating-plans';
import type { EventSummary } from '@seatlog/contracts';
import type { CatalogueEntry } from './catalogue.service.ts';

export function describeEvent({ event, prices }: CatalogueEntry): EventSummary {
  const organiser = showOrganiser(event);
  return {
    eventId: event.eventId,
    name: event.name,
    venue: event.venue,
    timeZone: event.timeZone,
    startsAt: event.startsAt.toISOString(),
    endsAt: event.endsAt?.toISOString() ?? null,
    saleStartsAt: event.saleStartsAt?.toISOString() ?? null,
    saleEndsAt: event.saleEndsAt.toISOString(),
    refundableUntil: event.refundableUntil.toISOString(),
    ...(event.cancelledAt ? { cancelledAt: event.cancelledAt.toISOString() } : {}),
    currency: event.currency,
    seats: prices.size,
    priceFrom: prices.minPrice,
    maxSeatsPerOrder: event.maxSeatsPerOrder,
    test: event.test,
    ...(event.description ? { description: event.description } : {}),
    ...(organiser === null ? {} : { organiser }),
    ...(event.requireContact === true ? { requireContact: true } : {}),
  };
}
