/**
 * Seats are locked as the worker locks them, before it is checked that they are unsold. An order in flight is therefore
 * either recorded first, and protects its seats, or finds them withdrawn, and is rejected.
 */
import { anyOf, type BookingTransaction, readLiveReservations, SEATS_PER_STATEMENT } from '@seatlog/booking-database';
import type { EventDetails, HallSeat } from '@seatlog/seating-plans';
import { sql } from 'kysely';
import type { EventEdit } from './plan-event.ts';
import type { YieldingTransaction } from './yielding-transaction.ts';

/** So many are written in a fraction of a second. */
export const SEATS_PER_TRANSACTION = 2500;
/** For that many locked seats. */
const MAX_IDLE_MS = 2000;

export interface SeatWrite {
  readonly seat: HallSeat;
  /** The position in the hall, or null if the seat is removed. */
  readonly ordinal: number | null;
  /** Whether this write removes or blocks the seat. */
  readonly withdraws: boolean;
}

/** The withdrawn seats are the first of the stored ones, because a sale can still prevent their change. */
export function seatWritesOf({ event, before, affectsSeats }: EventEdit): Record<'stored' | 'added', SeatWrite[]> {
  if (!affectsSeats) return { stored: [], added: [] };
  const { seats = [], removedSeats = [] } = before?.hall ?? {};
  const old = new Map([...seats, ...removedSeats].map((seat) => [seat.seatId, seat]));
  const kept = new Set(event.hall.seats.map(({ seatId }) => seatId));
  const writes = [
    ...seats.filter(({ seatId }) => !kept.has(seatId)).map((seat) => ({ seat, ordinal: null, withdraws: true })),
    ...event.hall.seats.map((seat, ordinal) => ({
      seat,
      ordinal,
      withdraws: seat.blocked && old.get(seat.seatId)?.blocked === false,
    })),
  ].sort((a, b) => Number(b.withdraws) - Number(a.withdraws));
  const { stored = [], added = [] } = Object.groupBy(writes, ({ seat }) => (old.has(seat.seatId) ? 'stored' : 'added'));
  return { stored, added };
}

/** Returns false if a seat that would be withdrawn has been sold since the plan. */
export async function lockSeats(
  { transaction, maxIdle }: YieldingTransaction,
  writes: readonly SeatWrite[],
): Promise<boolean> {
  if (writes.length === 0) return true;
  await sql`
    SELECT count(*), ${maxIdle(MAX_IDLE_MS * Math.ceil(writes.length / SEATS_PER_TRANSACTION))}
    FROM (SELECT FROM seats WHERE id = ANY(${idsOf(writes)}::text[]) ORDER BY id FOR NO KEY UPDATE) AS locked`.execute(
    transaction,
  );
  const withdrawn = idsOf(writes.filter(({ withdraws }) => withdraws));
  return withdrawn.length === 0 || (await readLiveReservations(transaction, withdrawn)).length === 0;
}

export async function writeSeats(
  transaction: BookingTransaction,
  details: EventDetails,
  writes: readonly SeatWrite[],
): Promise<void> {
  const { removed, kept = [] } = Object.groupBy(writes, ({ ordinal }) => (ordinal === null ? 'removed' : 'kept'));
  if (removed !== undefined)
    await transaction
      .updateTable('seats')
      .set('status', 'REMOVED')
      .where('id', '=', anyOf(idsOf(removed)))
      .execute();
  const changing = ['price', 'has_zero_price', 'currency', 'category', 'x', 'y', 'flags', 'ordinal', 'status'];
  const fixed = ['id', 'event_id', 'section', 'row_name', 'number', 'row_label', 'seat_label'];
  const list = (columns: readonly string[]) => sql.join(columns.map((column) => sql.ref(column)));
  const of = (table: string) => list(changing.map((column) => `${table}.${column}`));
  for (let start = 0; start < kept.length; start += SEATS_PER_STATEMENT) {
    const rows = kept.slice(start, start + SEATS_PER_STATEMENT).map(({ seat, ordinal }) => ({
      id: seat.seatId,
      event_id: details.eventId,
      section: seat.section,
      row_name: seat.row,
      number: seat.number,
      row_label: seat.rowLabel === seat.row ? null : seat.rowLabel,
      seat_label: seat.seatLabel === String(seat.number) ? null : seat.seatLabel,
      price: seat.price,
      has_zero_price: seat.hasZeroPrice === true,
      currency: details.currency,
      category: seat.category === seat.sectionLabel ? null : seat.category,
      ...seat.position,
      flags: seat.flags,
      ordinal,
      status: seat.blocked ? 'BLOCKED' : 'ON_SALE',
    }));
    await sql`
      INSERT INTO seats (${list([...fixed, ...changing])})
      SELECT ${list([...fixed, ...changing])} FROM json_populate_recordset(NULL::seats, ${JSON.stringify(rows)})
      ON CONFLICT (id) DO UPDATE SET (${list(changing)}) = (${of('excluded')})
      WHERE (${of('seats')}) IS DISTINCT FROM (${of('excluded')})`.execute(transaction);
  }
}

function idsOf(writes: readonly SeatWrite[]): string[] {
  return writes.map(({ seat }) => seat.seatId);
}
