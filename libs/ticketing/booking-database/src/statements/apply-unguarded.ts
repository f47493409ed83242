import type { BookingDatabase } from '../database.ts';
import {
  type AppliedEvents,
  type ApplyOptions,
  applyReservationEvents,
  type SourcedEvent,
} from './apply-reservation-events.ts';
import { lockLedger } from './lock-ledger.ts';

/** A negative control of the lab: decides as if no other order had the seats, which leaves only the unique index. */
export function applyUnguarded(
  database: BookingDatabase,
  events: readonly SourcedEvent[],
  options: ApplyOptions,
): Promise<AppliedEvents> {
  const orderIds = new Set(events.map(({ event }) => event.orderId));
  return applyReservationEvents(database, events, options, async (...args) => {
    const stored = await lockLedger(...args);
    return { ...stored, reservations: [...stored.reservations].filter(({ orderId }) => orderIds.has(orderId)) };
  });
}
