/**
 * Creates or changes events from their files, all of them or none.
 *
 * A change of seats locks them as the worker does, before it reads which are sold. An order in flight is therefore
 * either recorded first, and protects its seats, or finds them withdrawn, and is rejected.
 */
import { hash } from 'node:crypto';
import type { EventOutcome } from '@seatlog/contracts';
import {
  endOf,
  type EventDefinition,
  isOverAt,
  labelOf,
  mergeHall,
  type PackedEvent,
  packEvent,
  sectionIdsOf,
  type StoredHall,
} from '@seatlog/seating-plans/definitions';
import { sql } from 'kysely';
import { findExcess } from '../catalogue-limits.ts';
import type { BookingDatabase } from '../database.ts';
import { compareEvents, type EventChanges, type Sales, summarizeEvent } from '../event-changes.ts';
import { setsRevisions } from '../expressions.ts';
import { type BookingTransaction, inTransaction } from '../transaction.ts';
import { describeMove, type MovePlan, planMove, recordMove } from './event-moves.ts';
import { readFileDigest, readHallSizes, repackHall } from './packed-halls.ts';
import { type CatalogueEvent, readEvent, readStoredHall } from './read-catalogue.ts';
import { announceEdition, EVENTS_LOCK, removeOtherSeats, SEATS_PER_STATEMENT } from './shop-changes.ts';

export interface DefinitionOptions {
  /** Only reports what would change. */
  readonly dryRun?: boolean | undefined;
  /** Leaves an event as it is if it exists. */
  readonly onlyNew?: boolean | undefined;
}

interface Plan extends EventChanges {
  /** With the ids of the stored seats. */
  readonly event: EventDefinition;
  readonly stored: StoredHall | null;
  readonly isCancelled?: boolean;
  readonly moving?: MovePlan;
}

/** What remains of a plan until all events are planned. The halls of a whole season would not fit in memory unpacked. */
interface Step {
  readonly outcome: EventOutcome;
  /** Missing if the event does not change. */
  readonly edition?: Edition;
  readonly moving?: MovePlan | undefined;
  /** Of the file's hall, if the stored hall will match it and the database does not know that yet. */
  readonly newDigest?: string | undefined;
}

/** The new state of an event. */
interface Edition extends PackedEvent, Pick<EventChanges, 'affectsSeats'> {
  readonly storedSections: StoredHall['sections'];
}

export function applyEventDefinitions(
  database: BookingDatabase,
  events: readonly (EventDefinition | PackedEvent)[],
  options: DefinitionOptions = {},
): Promise<EventOutcome[]> {
  return inTransaction(database, async (transaction) => {
    if (options.dryRun !== true)
      await sql`SELECT pg_advisory_xact_lock(${EVENTS_LOCK}), ${setsRevisions}`.execute(transaction);
    const steps = await Array.fromAsync(events, (event) => planStep(transaction, packEvent(event), options));
    const outcomes = await withLimits(transaction, steps);
    if (options.dryRun === true || outcomes.some(({ refusals }) => refusals.length > 0)) return outcomes;
    for (const { outcome, edition, moving, newDigest } of steps) {
      if (edition !== undefined) await writeEvent(transaction, edition);
      if (newDigest !== undefined) await repackHall(transaction, outcome.eventId, newDigest);
      if (edition !== undefined && !moving?.move) await announceEdition(transaction, outcome.eventId);
    }
    // Moves are last, because they hold up the mails of new orders until the commit.
    for (const { outcome, moving } of steps) {
      if (!moving?.move) continue;
      await recordMove(transaction, outcome.eventId, moving);
      await announceEdition(transaction, outcome.eventId);
    }
    return outcomes;
  });
}

/** Returns the outcomes, in which the events that do not fit are refused. */
async function withLimits(transaction: BookingTransaction, steps: readonly Step[]): Promise<EventOutcome[]> {
  const editions = steps.flatMap(({ edition }) => edition ?? []);
  const sizes = new Map(
    editions.map(({ details, hall }) => [details.eventId, isOverAt(details, Date.now()) ? null : hall.size]),
  );
  const excess = findExcess(await readHallSizes(transaction), sizes);
  return steps.map(({ outcome }) => {
    const refusal = excess.get(outcome.eventId);
    return refusal === undefined
      ? outcome
      : { ...outcome, outcome: 'refused', refusals: [...outcome.refusals, refusal] };
  });
}

async function planStep(transaction: BookingTransaction, file: PackedEvent, options: DefinitionOptions): Promise<Step> {
  const { eventId } = file.details;
  if (options.dryRun !== true)
    await sql`SELECT FROM events WHERE id = ${eventId} FOR NO KEY UPDATE`.execute(transaction);
  const known = await readEvent(transaction, eventId);
  // The hexadecimal digests of release 0.10.0 must not match, because it has not noticed changes of seats.
  const digest = hash('sha256', file.hall.parts.bytes, 'base64');
  const hasSameHall = known !== null && !known.cancelledAt && digest === (await readFileDigest(transaction, known));
  const unchanged = hasSameHall ? outcomeIfUnchanged(file, known) : null;
  if (unchanged !== null) return { outcome: unchanged };
  const wanted = { details: file.details, hall: file.hall.unpack() };
  const plan = await planEvent(transaction, wanted, known, options);
  const { event, stored, changes, affectsSeats, moving } = plan;
  const isSkipped = plan.isCancelled === true || (known !== null && options.onlyNew === true);
  const step = { outcome: toResult(wanted, plan), moving, newDigest: isSkipped ? undefined : digest };
  if (changes.length === 0) return step;
  const storedSections = [...(stored?.sections ?? []), ...(stored?.removedSections ?? [])];
  return { ...step, edition: { ...(stored === null ? file : packEvent(event)), storedSections, affectsSeats } };
}

/** For a file whose hall is stored already. It reads no seats, because every start applies all files again. */
function outcomeIfUnchanged({ details, hall }: PackedEvent, known: CatalogueEvent): EventOutcome | null {
  const wanted = { details, hall: hall.withoutSeats() };
  const stored = { ...wanted.hall, sections: known.sections, removedSections: [], removedSeats: [] };
  const event = { details, hall: mergeHall(details.eventId, wanted.hall, stored, new Set()) };
  const comparison = compareEvents({ ...event, details: known }, event, { sold: new Set(), hasOrders: false });
  if (comparison.changes.length > 0) return null;
  return { ...toResult(wanted, { event, stored, ...comparison }), seats: hall.prices.size };
}

/** `details` are the stored ones. */
async function planEvent(
  transaction: BookingTransaction,
  wanted: EventDefinition,
  details: CatalogueEvent | null,
  { dryRun, onlyNew }: DefinitionOptions,
): Promise<Plan> {
  const { eventId } = wanted.details;
  if (details === null)
    return { event: wanted, stored: null, changes: summarizeEvent(wanted), refusals: [], affectsSeats: true };
  const stored = await readStoredHall(transaction, details);
  if (onlyNew === true)
    return { event: { details, hall: stored }, stored, changes: [], refusals: [], affectsSeats: false };
  const moving = await planMove(transaction, details, wanted.details);
  // The file keeps its earlier deadline, and applying it again must not close the refunds.
  const refundableUntil = new Date(
    Math.max(wanted.details.refundableUntil.getTime(), moving.reopenedUntil?.getTime() ?? -Infinity),
  );
  const compare = async (): Promise<Plan> => {
    const sales = await readSales(transaction, eventId);
    const event = {
      details: { ...wanted.details, refundableUntil },
      hall: mergeHall(eventId, wanted.hall, stored, sales.sold),
    };
    return { event, stored, ...compareEvents({ details, hall: stored }, event, sales) };
  };
  const plan = await compare();
  if (details.cancelledAt) return { ...plan, changes: [], refusals: [], affectsSeats: false, isCancelled: true };
  if (dryRun === true || !plan.affectsSeats || plan.refusals.length > 0) return { ...plan, moving };
  await sql`SELECT count(*) FROM (SELECT FROM seats WHERE event_id = ${eventId} ORDER BY id FOR NO KEY UPDATE) AS locked`.execute(
    transaction,
  );
  return { ...(await compare()), moving };
}

async function readSales(transaction: BookingTransaction, eventId: string): Promise<Sales> {
  const { rows } = await sql<{ seat_id: string; is_sold: boolean }>`
    SELECT seat_id, bool_or(status = 'CONFIRMED') AS is_sold FROM reservations WHERE event_id = ${eventId}
    GROUP BY seat_id`.execute(transaction);
  return { sold: new Set(rows.filter((row) => row.is_sold).map((row) => row.seat_id)), hasOrders: rows.length > 0 };
}

async function writeEvent(
  transaction: BookingTransaction,
  { details, hall: packed, storedSections, affectsSeats }: Edition,
): Promise<void> {
  const hall = packed.unpack();
  const { eventId } = details;
  const current = new Set(hall.sections.map(({ name }) => name));
  const former = storedSections.filter(({ name }) => !current.has(name));
  const columns = {
    name: details.name,
    venue: details.venue && JSON.stringify(details.venue),
    time_zone: details.timeZone,
    starts_at: details.startsAt,
    ends_at: details.endsAt,
    sale_starts_at: details.saleStartsAt,
    sale_ends_at: details.saleEndsAt,
    refundable_until: details.refundableUntil,
    currency: details.currency,
    max_seats_per_order: details.maxSeatsPerOrder,
    test: details.test,
    description: details.description ?? null,
    organiser: details.organiser ? JSON.stringify(details.organiser) : null,
    // Details that were read from the database have no file, and keep the stored one.
    logo: details.organiser?.logo === undefined ? null : details.logoFile,
    require_contact: details.requireContact ?? false,
    // Removed sections stay, because their titles are the labels of cancelled tickets.
    sections: JSON.stringify([...hall.sections, ...former]),
    drawing: JSON.stringify({ categories: hall.categories, areas: hall.areas, stage: hall.stage }),
  };
  await transaction
    .insertInto('events')
    .values({ id: eventId, ...columns })
    .onConflict((conflict) => conflict.column('id').doUpdateSet({ ...columns, revision: sql`events.revision + 1` }))
    .execute();
  if (!affectsSeats) return;
  if (storedSections.length > 0) await removeOtherSeats(transaction, eventId, packed.seatIds());
  await writeSeats(transaction, { details, hall });
}

async function writeSeats(transaction: BookingTransaction, { details, hall }: EventDefinition): Promise<void> {
  const changing = ['price', 'currency', 'category', 'x', 'y', 'flags', 'ordinal', 'status'];
  const fixed = ['id', 'event_id', 'section', 'row_name', 'number', 'row_label', 'seat_label'];
  const list = (columns: readonly string[]) => sql.join(columns.map((column) => sql.ref(column)));
  const of = (table: string) => list(changing.map((column) => `${table}.${column}`));
  for (let start = 0; start < hall.seats.length; start += SEATS_PER_STATEMENT) {
    const rows = hall.seats.slice(start, start + SEATS_PER_STATEMENT).map((seat, index) => ({
      id: seat.seatId,
      event_id: details.eventId,
      section: seat.section,
      row_name: seat.row,
      number: seat.number,
      row_label: seat.rowLabel === seat.row ? null : seat.rowLabel,
      seat_label: seat.seatLabel === String(seat.number) ? null : seat.seatLabel,
      price: seat.price,
      currency: details.currency,
      category: seat.category === seat.sectionLabel ? null : seat.category,
      ...seat.position,
      flags: seat.flags,
      ordinal: start + index,
      status: seat.blocked ? 'BLOCKED' : 'ON_SALE',
    }));
    await sql`
      INSERT INTO seats (${list([...fixed, ...changing])})
      SELECT ${list([...fixed, ...changing])} FROM json_populate_recordset(NULL::seats, ${JSON.stringify(rows)})
      ON CONFLICT (id) DO UPDATE SET (${list(changing)}) = (${of('excluded')})
      WHERE (${of('seats')}) IS DISTINCT FROM (${of('excluded')})`.execute(transaction);
  }
}

function toResult(
  wanted: EventDefinition,
  { event: { details, hall }, stored, changes, refusals, isCancelled, moving }: Plan,
): EventOutcome {
  const ids = new Map(hall.sections.map((section) => [labelOf(section), section.name]));
  const derived = sectionIdsOf(wanted.hall.sections.map((section) => ({ title: labelOf(section) })));
  const notes = wanted.hall.sections.flatMap((section, index) => {
    const id = ids.get(labelOf(section)) ?? section.name;
    return id === section.name || derived[index] === section.name
      ? []
      : `the section ${labelOf(section)} keeps its id ${id}`;
  });
  // Not a refusal, because a folder with the file of a cancelled event must stay usable.
  if (isCancelled === true)
    notes.push('the event is cancelled, so its file is not applied; use another id to sell it again');
  else if (endOf(details).getTime() <= Date.now()) notes.push('the event is over, so the shop does not list it');
  else if (details.saleEndsAt.getTime() <= Date.now()) notes.push('the sale has ended');
  if (details.refundableUntil > wanted.details.refundableUntil && changes.length > 0)
    notes.push('refundableUntil is later than in the file, because a new date reopens the refunds');
  const move = moving?.move?.orders && refusals.length === 0 ? moving.move : null;
  if (move !== null) notes.push(describeMove(move));
  return {
    eventId: details.eventId,
    outcome:
      refusals.length > 0 ? 'refused' : stored === null ? 'created' : changes.length > 0 ? 'changed' : 'unchanged',
    seats: hall.seats.filter(({ blocked }) => !blocked).length,
    changes,
    refusals,
    notes,
    ...(move !== null && { move }),
  };
}
