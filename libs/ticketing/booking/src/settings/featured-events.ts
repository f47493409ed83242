/** The variable FEATURED_EVENTS, which the shop and the console both read. */
import { z } from 'zod';

export const featuredEventsField = z
  .string()
  .transform((ids) => ids.split(/[\s,"']+/).filter((id) => id !== ''))
  .optional()
  .describe('Ids of events, separated by commas, that are listed before the others. `demo --event` sets it.');

/** Keeps the order within both groups. */
export function featuredFirst<Event extends { readonly eventId: string }>(
  events: readonly Event[],
  featured: readonly string[] = [],
): Event[] {
  return events.toSorted((a, b) => Number(featured.includes(b.eventId)) - Number(featured.includes(a.eventId)));
}
