import { formatPrice } from '@seatlog/booking';
import type { EventDefinition } from '@seatlog/seating-plans/definitions';
import { Scalar, stringify } from 'yaml';
import { EVENT_FILE_VERSION } from './event-schema.ts';
import { writePretixDrawing } from './pretix-plan.ts';
import { writeVenueTime } from './times.ts';
import { writeSeatList } from './write-seat-list.ts';

/** Returns the content of each file by its name. Applying these files changes nothing. */
export function exportEvent({ details, hall }: EventDefinition): Map<string, string | Uint8Array> {
  const { eventId, name, timeZone, currency, organiser, logoFile } = details;
  const time = (date: Date | null): string | undefined => (date === null ? undefined : writeVenueTime(date, timeZone));
  // The default is left out, so that it follows a new start.
  const ownTime = (date: Date): string | undefined =>
    date.getTime() === details.startsAt.getTime() ? undefined : time(date);
  const seats = hall.seats.filter(({ standing }) => !standing);
  const ofSection = Map.groupBy(hall.seats, ({ section }) => section);
  const hasDrawing = hall.areas.length > 0 || hall.categories.some(({ color }) => color !== undefined);
  const files = new Map<string, string | Uint8Array>();
  if (seats.length > 0) files.set(`${eventId}.csv`, writeSeatList(seats, currency));
  if (hasDrawing) files.set(`${eventId}.json`, writePretixDrawing(name, hall));
  const logo = organiser?.logo && logoFile && `${eventId}-logo.${organiser.logo.format}`;
  if (logo && logoFile) files.set(logo, logoFile);
  const drawing = hasDrawing ? `${eventId}.json` : undefined;
  const standing = hall.sections.filter((section) => section.standing);
  const settings = {
    version: EVENT_FILE_VERSION,
    id: eventId,
    name,
    venue: details.venue ?? undefined,
    description: details.description ?? undefined,
    organiser: organiser ? { ...organiser, logo } : undefined,
    timeZone,
    startsAt: time(details.startsAt),
    endsAt: time(details.endsAt),
    saleStartsAt: time(details.saleStartsAt),
    saleEndsAt: ownTime(details.saleEndsAt),
    refundableUntil: ownTime(details.refundableUntil),
    currency,
    maxSeatsPerOrder: details.maxSeatsPerOrder,
    requireContact: details.requireContact === true || undefined,
    test: details.test,
    plan: seats.length > 0 ? `${eventId}.csv` : drawing,
    drawing: seats.length > 0 ? drawing : undefined,
    // Without positions, the stage can only have come from the drawing.
    stage: seats.some(({ position }) => position !== null) ? (hall.stage ?? undefined) : undefined,
    sections: hall.sections
      .filter((section) => !section.standing)
      .map((section) => ({ name: section.title ?? section.name, id: section.name, aisles: section.aisles })),
    standing: standing.map((section) => ({
      name: section.title,
      id: section.name,
      capacity: ofSection.get(section.name)?.length,
      price: formatPrice(ofSection.get(section.name)?.[0]?.price ?? 0, currency),
      area: section.box,
    })),
  };
  return new Map([[`${eventId}.yaml`, stringify(settings, keepQuotes, { aliasDuplicateObjects: false })], ...files]);
}

/** The reader takes curly quotes around a plain value for those of a word processor, and removes them. */
function keepQuotes(_key: unknown, value: unknown): unknown {
  return typeof value === 'string' && /^[“„‘]/.test(value)
    ? Object.assign(new Scalar(value), { type: Scalar.QUOTE_DOUBLE })
    : value;
}
