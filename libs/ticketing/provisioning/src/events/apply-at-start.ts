/**
 * Creates the events of the files with which a shop starts. A start never changes an existing event, because nobody has seen
 * the plan of that change. It reports each file that differs or is refused, and fails for no file (E26).
 */
import { type BookingDatabase, DatabaseBehindError } from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import { type EventDefinition, type PackedEvent, packEvent } from '@seatlog/seating-plans/definitions';
import { applyEventDefinitions, type DefinitionOptions } from './apply-event-definitions.ts';
import { describeDifference } from './differences.ts';
import { type EventPlan, planEvent } from './plan-event.ts';
import { openForSeeding } from './put-on-sale.ts';

interface StartOptions extends Pick<DefinitionOptions, 'onProgress'> {
  /** Gets a message for each file that is not applied. */
  readonly warn: (message: string) => void;
}

/** Returns the outcomes of the files that agree with their events afterwards. Requires the schema. */
export async function applyAtStart(
  databaseUrl: string,
  events: readonly ((EventDefinition | PackedEvent) & { readonly path?: string })[],
  { warn, onProgress }: StartOptions,
): Promise<EventOutcome[]> {
  await using database = openForSeeding(databaseUrl);
  const files = new Map(events.map((event) => [event.details.eventId, packEvent(event)]));
  const paths = new Map(events.map(({ details, path }) => [details.eventId, path]));
  const report = (outcome: EventOutcome): void => {
    const difference = describeDifference(outcome, paths.get(outcome.eventId) ?? 'FILE');
    if (difference !== null) warn(`${difference.message}; ${difference.hint}`);
    files.delete(outcome.eventId);
  };
  try {
    // A refused file stops the others, so they are checked again without it.
    for (;;) {
      const outcomes = await applyEventDefinitions(database, [...files.values()], { onProgress, plan: planAtStart });
      for (const outcome of outcomes) if (['changed', 'refused'].includes(outcome.outcome)) report(outcome);
      if (outcomes.every(({ outcome }) => outcome !== 'refused'))
        return outcomes.filter(({ eventId }) => files.has(eventId));
    }
  } catch (error) {
    if (!(error instanceof DatabaseBehindError)) throw error;
    warn('no event is created during a replay; run `seatlog events apply` after it');
    return [];
  }
}

/** Keeps the outcome of a change, and drops the change itself. */
async function planAtStart(database: BookingDatabase, file: PackedEvent): Promise<EventPlan> {
  const plan = await planEvent(database, file, false);
  return plan.edit?.before ? { outcome: plan.outcome, revision: plan.revision } : plan;
}
