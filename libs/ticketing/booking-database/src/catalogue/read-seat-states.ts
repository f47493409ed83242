import type { SeatState } from '@seatlog/booking';
import type { BookingDatabase } from '../connection/database.ts';
import { anyOf } from '../connection/expressions.ts';

/** Returns the states by seat id. Omits seats that were never reserved. */
export async function readSeatStates(
  database: BookingDatabase,
  seatIds: readonly string[],
): Promise<Map<string, SeatState>> {
  const rows = await database
    .selectFrom('reservations')
    .select(({ eb, fn, cast }) => [
      'seat_id',
      fn.max(cast<string | null>('id', 'text')).filterWhere('status', '=', 'CONFIRMED').as('live'),
      fn.max('epoch').as('epoch'),
      eb(fn.countAll<number>(), '+', fn.countAll<number>().filterWhere('status', '<>', 'CONFIRMED')).as('version'),
    ])
    .where('seat_id', '=', anyOf(seatIds))
    .groupBy('seat_id')
    .execute();
  return new Map(
    rows.map(({ seat_id: seatId, live, ...counters }): [string, SeatState] => [
      seatId,
      live === null ? { status: 'FREE', ...counters } : { status: 'SOLD', reservationId: live, ...counters },
    ]),
  );
}
