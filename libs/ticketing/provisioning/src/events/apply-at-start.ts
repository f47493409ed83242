/**
 * Applies the event files with which a shop starts. Unlike `seatlog events apply`, a start is not a decision about an
 * event. So it applies only what was edited in a file, and never undoes a change that was made after the file (E26).
 */
import type { EventEdited } from '@seatlog/booking';
import { type BookingDatabase, readEvent } from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import {
  type EventDefinition,
  labelOf,
  mergeHall,
  type PackedEvent,
  packEvent,
} from '@seatlog/seating-plans/definitions';
import type { DefinitionOptions } from './apply-event-definitions.ts';
import { canonical, compareEvents } from './event-changes.ts';
import { type EventOrigin, readOrigin, rememberFile } from './last-files.ts';
import { hasTimesInOrder, mergeEdits } from './merge-edits.ts';
import { type EventEdit, type EventPlan, leaveAsItIs, planEvent } from './plan-event.ts';
import { applyOrThrow, openForSeeding } from './put-on-sale.ts';
import { readEditionRecords, toEditions } from './read-editions.ts';

const WHOLE_FILE = '`seatlog events apply` applies the whole file';
const BEHIND = 'the database lacks changes of the event, so its file is applied at the first start after the replay';
const CONFLICT = `the times that were edited in the file do not fit those that were changed in the shop; ${WHOLE_FILE}`;

export interface StartFiles {
  readonly events: readonly (EventDefinition | PackedEvent)[];
  /** The id is the one that the file seems to have. */
  readonly unreadable?: readonly { readonly eventId: string; readonly error: Error }[];
}

export interface StartOptions extends Pick<DefinitionOptions, 'onProgress'> {
  /** Gets a message for each file that is not applied in full. */
  readonly warn: (message: string) => void;
}

/** Throws the error of an unreadable file if the shop lacks its event, and an `EventRefusedError`. Requires the schema. */
export async function applyAtStart(
  { databaseUrl, brokers }: { readonly databaseUrl: string; readonly brokers: string },
  { events, unreadable = [] }: StartFiles,
  { warn, onProgress }: StartOptions,
): Promise<EventOutcome[]> {
  if (events.length + unreadable.length === 0) return [];
  await using database = openForSeeding(databaseUrl);
  for (const { eventId, error } of unreadable) {
    if ((await readEvent(database, eventId)) === null) throw error;
    warn(`${eventId}: the event stays as it is, because its file cannot be read: ${error.message}`);
  }
  const files = events.map(packEvent);
  const eventIds = new Set(files.map(({ details }) => details.eventId));
  const planner = new StartPlanner(() => readEditionRecords(database, brokers, eventIds));
  const outcomes = await applyOrThrow(database, files, { onProgress, plan: (own, file) => planner.plan(own, file) });
  for (const [index, file] of files.entries()) {
    const { eventId } = file.details;
    const warning = planner.warnings.get(eventId);
    if (warning !== undefined) warn(`${eventId}: ${warning}`);
    // An interrupted start is harmless: the next one finds the edits in the event's editions.
    if (warning !== BEHIND && outcomes[index]?.outcome !== 'refused') await rememberFile(database, file);
  }
  return outcomes;
}

class StartPlanner {
  /** By event id. */
  readonly warnings = new Map<string, string>();
  readonly #read: () => Promise<EventEdited[]>;
  /** Read at most once, and only for a file that may have edits. */
  #records: Promise<EventEdited[]> | undefined;

  constructor(read: () => Promise<EventEdited[]>) {
    this.#read = read;
  }

  async plan(database: BookingDatabase, file: PackedEvent): Promise<EventPlan> {
    const { eventId } = file.details;
    this.warnings.delete(eventId);
    const whole = await planEvent(database, file, false);
    if (!whole.edit?.before) return whole;
    const { before, changes, event } = whole.edit;
    const leave = (warning: string): Promise<EventPlan> => {
      this.warnings.set(eventId, warning);
      return leaveAsItIs(database, before.details, []);
    };
    const origin = await readOrigin(database, eventId);
    if (origin.last !== null && isSameFile(origin.last, file)) return leave(describeKept(changes));
    const earlier = await this.#earlierStates(origin, before);
    if (earlier === 'behind') return leave(BEHIND);
    if (earlier === 'unknown') return leave(describeKept(changes));
    const withStoredIds = ({ details, hall }: EventDefinition): EventDefinition => ({
      details,
      hall: mergeHall(eventId, hall, before.hall, new Set()),
    });
    const sections = before.hall.sections.map((section) => ({ ...section, title: labelOf(section) }));
    const merged = mergeEdits({
      file: withStoredIds({ details: file.details, hall: file.hall.unpack() }),
      stored: { details: before.details, hall: { ...before.hall, sections } },
      earlier: earlier.map(withStoredIds),
    });
    const plan = await planEvent(database, packEvent(merged), false);
    const kept = compareEvents(plan.edit?.event ?? before, event, { sold: new Set(), hasOrders: false }).changes;
    if (kept.length > 0) this.warnings.set(eventId, describeKept(kept));
    if (plan.edit === undefined || hasTimesInOrder(merged.details)) return plan;
    return { revision: plan.revision, outcome: { ...plan.outcome, outcome: 'refused', refusals: [CONFLICT] } };
  }

  /** Returns the file of the last start, and the editions since then. One of these is the state that the file was made from. */
  async #earlierStates(
    { createdAt, edition, last }: EventOrigin,
    stored: NonNullable<EventEdit['before']>,
  ): Promise<EventDefinition[] | 'behind' | 'unknown'> {
    this.#records ??= this.#read();
    const records = (await this.#records).filter(
      (record) => record.eventId === stored.details.eventId && record.edition > (last?.edition ?? 0),
    );
    const editions = toEditions(records).filter((each) => each.createdAt.getTime() === createdAt.getTime());
    if (editions.some((each) => each.edition > edition)) return 'behind';
    if (last !== null) return [{ details: last.details, hall: last.hall.unpack() }, ...editions];
    if (stored.details.revision === 1) return [stored];
    // Any edition may be the work of the file, so all of them are needed.
    const isWhole = new Set(editions.map((each) => each.edition)).size === edition;
    return isWhole && editions.some(({ revision }) => revision === 1) ? editions : 'unknown';
  }
}

function isSameFile(one: PackedEvent, other: PackedEvent): boolean {
  const textOf = ({ details }: PackedEvent): string => canonical({ ...details, logoFile: undefined });
  return textOf(one) === textOf(other) && Buffer.compare(one.hall.parts.bytes, other.hall.parts.bytes) === 0;
}

function describeKept(changes: readonly string[]): string {
  return `the event was changed after its file, so this start does not ${changes.join(', or ')}; ${WHOLE_FILE}`;
}
