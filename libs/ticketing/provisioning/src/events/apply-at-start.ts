/**
 * Applies the event files with which a shop starts. Unlike `seatlog events apply`, a start is not a decision about an
 * event. So it applies a file whole or not at all, never undoes another change, and fails for no file (E26).
 */
import { type BookingDatabase, DatabaseBehindError } from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import { type EventDefinition, type PackedEvent, packEvent } from '@seatlog/seating-plans/definitions';
import { applyEventDefinitions, type DefinitionOptions } from './apply-event-definitions.ts';
import { isAsApplied, rememberStartFiles } from './file-paths.ts';
import { isUntouched, rememberFile } from './last-files.ts';
import { type EventPlan, planEvent } from './plan-event.ts';
import { openForSeeding } from './put-on-sale.ts';

interface WithPath {
  /** Missing for an event that a program has made. */
  readonly path?: string;
}

export interface StartFiles {
  readonly events: readonly ((EventDefinition | PackedEvent) & WithPath)[];
  /** The id is the one that the file seems to have. */
  readonly unreadable?: readonly ({ readonly eventId: string; readonly error: Error } & WithPath)[];
}

export interface StartOptions extends Pick<DefinitionOptions, 'onProgress'> {
  /** Gets a message for each file that is not applied. */
  readonly warn: (message: string) => void;
}

/** Returns the outcomes of the files that it has applied. Requires the schema. */
export async function applyAtStart(
  databaseUrl: string,
  { events, unreadable = [] }: StartFiles,
  { warn, onProgress }: StartOptions,
): Promise<EventOutcome[]> {
  const skip = (eventId: string, reason: string): void => warn(`${eventId}: its file is not applied: ${reason}`);
  for (const { eventId, error } of unreadable) skip(eventId, error.message);
  await using database = openForSeeding(databaseUrl);
  const files = new Map(events.map((event) => [event.details.eventId, packEvent(event)]));
  const paths = new Map(events.map(({ details, path }) => [details.eventId, path]));
  const plan: DefinitionOptions['plan'] = (reader, file) => planAtStart(reader, file, paths.get(file.details.eventId));
  await rememberStartFiles(
    database,
    [...events, ...unreadable].flatMap(({ path }) => path ?? []),
  );
  try {
    // The other files are checked again without a refused one, because they may depend on its change.
    for (;;) {
      const outcomes = await applyEventDefinitions(database, [...files.values()], { onProgress, plan });
      for (const { eventId, refusals } of outcomes.filter(({ outcome }) => outcome === 'refused')) {
        skip(eventId, refusals.join('; '));
        files.delete(eventId);
      }
      if (files.size < outcomes.length) continue;
      for (const file of files.values()) await rememberFile(database, file);
      return outcomes;
    }
  } catch (error) {
    if (!(error instanceof DatabaseBehindError)) throw error;
    warn('new and edited event files are not applied during a replay; run `seatlog events apply` after it');
    return [];
  }
}

async function planAtStart(database: BookingDatabase, file: PackedEvent, path?: string): Promise<EventPlan> {
  const { eventId } = file.details;
  const plan = await planEvent(database, file, false);
  if (!plan.edit?.before || (await isUntouched(database, eventId))) return plan;
  if (path !== undefined && (await isAsApplied(database, eventId, path))) return plan;
  const refusal =
    `the event was changed in another way, and the file would ${plan.edit.changes.join(', and ')}; ` +
    `\`seatlog events apply\` makes the event what the file says, and \`seatlog events export ${eventId}\` writes a file that says what the event is`;
  return { revision: plan.revision, outcome: { ...plan.outcome, outcome: 'refused', refusals: [refusal] } };
}
