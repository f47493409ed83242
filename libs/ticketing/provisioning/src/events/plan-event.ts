/** Finds out what an event file would change. It writes nothing, and locks no rows. */
import { hash } from 'node:crypto';
import {
  type BookingDatabase,
  type CatalogueEvent,
  describeMove,
  type MovePlan,
  planMove,
  readAppliedFile,
  readEvent,
  readStoredHall,
} from '@seatlog/booking-database';
import type { EventOutcome } from '@seatlog/contracts';
import {
  endOf,
  type EventDefinition,
  labelOf,
  mergeHall,
  type PackedEvent,
  sectionIdsOf,
  type StoredHall,
} from '@seatlog/seating-plans/definitions';
import { compareEvents, type EventChanges, type Sales, summarizeEvent } from './event-changes.ts';

/** These are notes and not refusals, because a folder with such a file must stay usable. */
const CANCELLED = 'the event is cancelled, so its file is not applied; use another id to sell it again';
const OVER = 'the event is over, and its file does not fit the tickets that were sold, so it is not applied';

/** The new state of an event. */
export interface EventEdit extends EventChanges {
  /** With the ids of the stored seats. */
  readonly event: EventDefinition;
  /** null for a new event. */
  readonly before: { readonly details: CatalogueEvent; readonly hall: StoredHall } | null;
  readonly moving?: MovePlan;
}

export interface EventPlan {
  readonly outcome: EventOutcome;
  /** Of the stored event, or 0. */
  readonly revision: number;
  /** Missing if the event does not change. */
  readonly edit?: EventEdit;
  /** Spares the next run the comparison of the seats. Missing if there is nothing to store. */
  readonly digest?: string;
}

export async function planEvent(database: BookingDatabase, file: PackedEvent, onlyNew: boolean): Promise<EventPlan> {
  const { details } = file;
  const known = await readEvent(database, details.eventId);
  // The hexadecimal digests of release 0.10.0 must not match, because it has not noticed changes of seats.
  const digest = hash('sha256', file.hall.parts.bytes, 'base64');
  if (known === null) {
    const event = { details, hall: file.hall.unpack() };
    const edit = { event, before: null, changes: summarizeEvent(event), refusals: [], affectsSeats: true };
    return { outcome: toOutcome(event, edit), revision: 0, edit, digest };
  }
  if (onlyNew) return leaveAsItIs(database, known, notesOnTimes(known));
  if (known.cancelledAt) return leaveAsItIs(database, known, [CANCELLED]);
  const { revision } = known;
  const { fileDigest, isUnfinished } = await readAppliedFile(database, known);
  const unchanged = fileDigest === digest && !isUnfinished ? outcomeIfUnchanged(file, known) : null;
  if (unchanged !== null) return { outcome: unchanged, revision };
  const isOver = [known, details].every((each) => endOf(each).getTime() <= Date.now());
  const unfitDigest = `unfit ${digest} ${details.currency} ${details.test}`;
  if (isOver && fileDigest === unfitDigest) return leaveAsItIs(database, known, [OVER]);
  const wanted = { details, hall: file.hall.unpack() };
  let edit = await compareWithStored(database, wanted, known);
  if (isOver && edit.refusals.length > 0)
    return { ...(await leaveAsItIs(database, known, [OVER])), digest: unfitDigest };
  if (isUnfinished) edit = { ...edit, changes: ['finish an interrupted change', ...edit.changes], affectsSeats: true };
  return { outcome: toOutcome(wanted, edit), revision, digest, ...(edit.changes.length > 0 && { edit }) };
}

async function leaveAsItIs(database: BookingDatabase, known: CatalogueEvent, notes: string[]): Promise<EventPlan> {
  const { eventId, revision } = known;
  const { seats } = await database
    .selectFrom('seats')
    .select((builder) => builder.fn.countAll<number>().as('seats'))
    .where('event_id', '=', eventId)
    .where('status', '=', 'ON_SALE')
    .executeTakeFirstOrThrow();
  return { outcome: { eventId, outcome: 'unchanged', seats, changes: [], refusals: [], notes }, revision };
}

/** For a file whose hall is stored already. It reads no seats, because every start compares all files again. */
function outcomeIfUnchanged({ details, hall }: PackedEvent, known: CatalogueEvent): EventOutcome | null {
  const wanted = { details, hall: hall.withoutSeats() };
  const stored = { ...wanted.hall, sections: known.sections, removedSections: [], removedSeats: [] };
  const event = { details, hall: mergeHall(details.eventId, wanted.hall, stored, new Set()) };
  const comparison = compareEvents({ ...event, details: known }, event, { sold: new Set(), hasOrders: false });
  if (comparison.changes.length > 0) return null;
  return {
    ...toOutcome(wanted, { event, before: { details: known, hall: stored }, ...comparison }),
    seats: hall.prices.size,
  };
}

async function compareWithStored(
  database: BookingDatabase,
  wanted: EventDefinition,
  known: CatalogueEvent,
): Promise<EventEdit> {
  const before = { details: known, hall: await readStoredHall(database, known) };
  const moving = await planMove(database, known, wanted.details);
  // The file keeps its earlier deadline, and applying it again must not close the refunds.
  const refundableUntil = new Date(
    Math.max(wanted.details.refundableUntil.getTime(), moving.reopenedUntil?.getTime() ?? -Infinity),
  );
  const sales = await readSales(database, known.eventId);
  const event = {
    details: { ...wanted.details, refundableUntil },
    hall: mergeHall(known.eventId, wanted.hall, before.hall, sales.sold),
  };
  return { event, before, moving, ...compareEvents(before, event, sales) };
}

export async function readSales(database: BookingDatabase, eventId: string): Promise<Sales> {
  const rows = await database
    .selectFrom('reservations')
    .select((eb) => ['seat_id', eb.fn<boolean>('bool_or', [eb('status', '=', 'CONFIRMED')]).as('is_sold')])
    .where('event_id', '=', eventId)
    .groupBy('seat_id')
    .execute();
  return { sold: new Set(rows.filter((row) => row.is_sold).map((row) => row.seat_id)), hasOrders: rows.length > 0 };
}

function notesOnTimes(details: EventDefinition['details']): string[] {
  if (endOf(details).getTime() <= Date.now()) return ['the event is over, so the shop does not list it'];
  return details.saleEndsAt.getTime() <= Date.now() ? ['the sale has ended'] : [];
}

function toOutcome(
  wanted: EventDefinition,
  { event: { details, hall }, before, changes, refusals, moving }: EventEdit,
): EventOutcome {
  const ids = new Map(hall.sections.map((section) => [labelOf(section), section.name]));
  const derived = sectionIdsOf(wanted.hall.sections.map((section) => ({ title: labelOf(section) })));
  const notes = wanted.hall.sections.flatMap((section, index) => {
    const id = ids.get(labelOf(section)) ?? section.name;
    return id === section.name || derived[index] === section.name
      ? []
      : `the section ${labelOf(section)} keeps its id ${id}`;
  });
  notes.push(...notesOnTimes(details));
  if (details.refundableUntil > wanted.details.refundableUntil && changes.length > 0)
    notes.push('refundableUntil is later than in the file, because a new date reopens the refunds');
  const move = moving?.move?.orders && refusals.length === 0 ? moving.move : null;
  if (move !== null) notes.push(describeMove(move));
  return {
    eventId: details.eventId,
    outcome:
      refusals.length > 0 ? 'refused' : before === null ? 'created' : changes.length > 0 ? 'changed' : 'unchanged',
    seats: hall.seats.filter(({ blocked }) => !blocked).length,
    changes,
    refusals,
    notes,
    ...(move !== null && { move }),
  };
}
