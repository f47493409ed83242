/** Stores the events with which a shop starts. All functions are idempotent. */
import { type BookingDatabase, openDatabase } from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import type { EventDefinition, PackedEvent } from '@seatlog/seating-plans/definitions';
import { applyEventDefinitions, type DefinitionOptions } from './apply-event-definitions.ts';
import { type EventToSeed, seedEvent } from './seed-event.ts';

/** Inserting the seats of a stadium takes much longer than the statements of a sale. */
const SEED_TIMEOUT_MS = 120_000;

/** The event of the demo that ghost buyers and the smoke sale use. */
export const demoEvent = { eventId: 'spring-gala' } as const;

/** Creates a generated test event, unless it exists. Requires the schema. */
export async function putOnSale(databaseUrl: string, event: EventToSeed): Promise<void> {
  await using database = openForSeeding(databaseUrl);
  await seedEvent(database, event);
}

/** Like `applyEventDefinitions`, with a connection of its own. Requires the schema. */
export async function putEventsOnSale(
  databaseUrl: string,
  events: readonly (EventDefinition | PackedEvent)[],
  options: DefinitionOptions = {},
): Promise<EventOutcome[]> {
  if (events.length === 0) return [];
  await using database = openForSeeding(databaseUrl);
  return await applyEventDefinitions(database, events, options);
}

export function openForSeeding(url: string): BookingDatabase {
  return openDatabase({ url, applicationName: 'seatlog-seed', statementTimeoutMs: SEED_TIMEOUT_MS });
}
