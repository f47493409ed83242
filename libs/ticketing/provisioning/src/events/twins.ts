/** Twins are two events that sell the same performance, and so the same seats (E27). */
import { type BookingDatabase, readEvent, readHall } from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import { performanceWithZone } from '@seatlog/seating-plans';
import { isOverAt, isSamePerformance, type PackedEvent, type Performance } from '@seatlog/seating-plans/definitions';

/**
 * Refuses a file that would give its event a new twin. It is compared with the files in `earlier`, and with the stored
 * events whose ids are not in `replaced`.
 */
export async function withoutTwin(
  database: BookingDatabase,
  { file, outcome }: { readonly file: PackedEvent; readonly outcome: EventOutcome },
  replaced: ReadonlySet<string>,
  earlier: readonly PackedEvent[] = [],
): Promise<EventOutcome> {
  if (isOverAt(file.details, Date.now())) return outcome;
  const ofFile = ({ details, hall }: PackedEvent): Performance => ({ details, readHall: async () => hall.unpack() });
  const ofStored = (details: Performance['details']): Performance => ({
    details,
    readHall: () => readHall(database, details.eventId),
  });
  const simultaneous = await database
    .selectFrom('events')
    .select(['id as eventId', 'name', 'venue', 'test', 'starts_at as startsAt', 'time_zone as timeZone'])
    .where('starts_at', '=', file.details.startsAt)
    .where('cancelled_at', 'is', null)
    .execute();
  const stored = simultaneous.filter(({ eventId }) => !replaced.has(eventId));
  for (const other of [...stored.map(ofStored), ...earlier.map(ofFile)]) {
    if (!(await isSamePerformance(ofFile(file), other))) continue;
    const twinId = other.details.eventId;
    const [one, two] = [await readEvent(database, outcome.eventId), await readEvent(database, twinId)];
    // Twins that exist may both have tickets, so they stay editable.
    if (one !== null && two !== null && (await isSamePerformance(ofStored(one), ofStored(two)))) continue;
    const refusal = `the event ${twinId} sells this performance already: ${performanceWithZone(other.details)}; change or cancel that event, or give this one another start or venue`;
    return { ...outcome, outcome: 'refused', refusals: [...outcome.refusals, refusal], twinId };
  }
  return outcome;
}
