/**
 * Stores the edit of one event. The stored seats of a large hall are written first, in short transactions of their own (E25).
 * The services keep selling the packed hall of the previous revision until the event itself is written.
 */
import {
  announceEdition,
  type BookingTransaction,
  ConcurrentChangeError,
  markFinished,
  recordMove,
  repackHall,
} from '@seatlog/booking-database';
import { sql } from 'kysely';
import { compareEvents } from './event-changes.ts';
import { type EventEdit, readSales } from './plan-event.ts';
import { lockSeats, SEATS_PER_TRANSACTION, type SeatWrite, seatWritesOf, writeSeats } from './write-seats.ts';
import type { YieldingTransaction } from './yielding-transaction.ts';

export interface EventWriter extends YieldingTransaction {
  /** Runs `work` on another connection, and commits it. */
  readonly inOwnTransaction: <T>(work: (own: YieldingTransaction) => Promise<T>) => Promise<T>;
}

/** Throws a `ConcurrentChangeError` if the edit must be planned again. */
export async function writeEvent(writer: EventWriter, edit: EventEdit, digest: string): Promise<void> {
  const { transaction } = writer;
  const { event, before, moving } = edit;
  const { eventId, currency, test } = event.details;
  const { stored, added } = seatWritesOf(edit);
  // The sale of any seat prevents these changes, so they need all locks at once.
  const needsAllSeats = before !== null && (before.details.currency !== currency || before.details.test !== test);
  const isInParts = stored.length + added.length > SEATS_PER_TRANSACTION && !needsAllSeats;
  if (isInParts) await writeInParts(writer, edit, stored);
  const revision = await writeDetails(transaction, edit);
  await writeSeats(transaction, event.details, added);
  if (!isInParts) {
    if (!(await lockSeats(writer, stored))) throw soldMeanwhile(eventId);
    if (needsAllSeats && compareEvents(before, event, await readSales(transaction, eventId)).refusals.length > 0)
      throw soldMeanwhile(eventId);
    await writeSeats(transaction, event.details, stored);
  }
  if (before !== null) await markFinished(transaction, eventId);
  await repackHall(transaction, { eventId, revision }, digest);
  if (moving !== undefined) await recordMove(transaction, eventId, moving);
  await announceEdition(transaction, eventId);
}

/**
 * For a change that cannot be finished. The services must stop offering the seats that it has withdrawn. Returns false if it
 * has written none.
 */
export async function publishUnfinished(transaction: BookingTransaction, eventId: string): Promise<boolean> {
  const { numUpdatedRows } = await transaction
    .updateTable('events')
    .set('revision', (eb) => eb('revision', '+', 1))
    .where('id', '=', eventId)
    .where('id', 'in', transaction.selectFrom('unfinished_events').select('event_id'))
    .executeTakeFirst();
  if (numUpdatedRows > 0) await announceEdition(transaction, eventId);
  return numUpdatedRows > 0;
}

async function writeInParts(
  writer: EventWriter,
  { event: { details } }: EventEdit,
  writes: readonly SeatWrite[],
): Promise<void> {
  for (let start = 0; start < writes.length; start += SEATS_PER_TRANSACTION) {
    const part = writes.slice(start, start + SEATS_PER_TRANSACTION);
    const isWritten = await writer.inOwnTransaction(async (own) => {
      // The transaction that keeps other changes of events out must still exist, and must not become idle.
      await sql`SELECT`.execute(writer.transaction);
      if (!(await lockSeats(own, part))) return false;
      await own.transaction
        .insertInto('unfinished_events')
        .values({ event_id: details.eventId })
        .onConflict((conflict) => conflict.doNothing())
        .execute();
      await writeSeats(own.transaction, details, part);
      return true;
    });
    if (!isWritten) throw soldMeanwhile(details.eventId);
  }
}

function soldMeanwhile(eventId: string): ConcurrentChangeError {
  return new ConcurrentChangeError(`a seat of ${eventId} was sold during its change`);
}

/** Returns the new revision. */
async function writeDetails(
  transaction: BookingTransaction,
  { event: { details, hall }, before }: EventEdit,
): Promise<number> {
  const storedSections = before === null ? [] : [...before.hall.sections, ...before.hall.removedSections];
  const planned = before?.details.revision ?? 0;
  const current = new Set(hall.sections.map(({ name }) => name));
  const former = storedSections.filter(({ name }) => !current.has(name));
  const columns = {
    revision: planned + 1,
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
  const written = await transaction
    .insertInto('events')
    .values({ id: details.eventId, ...columns })
    .onConflict((conflict) => conflict.column('id').doUpdateSet(columns).where('events.revision', '=', planned))
    .returning('revision')
    .executeTakeFirstOrThrow(() => new ConcurrentChangeError(`${details.eventId} has changed since it was read`));
  return written.revision;
}
