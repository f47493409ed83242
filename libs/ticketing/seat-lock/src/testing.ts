import type { ReservationStatus, ReservedSeat } from '@seatlog/booking';
import type { StoredSales } from './reconcile.ts';

/** A database that has sold these seats. All other reservations have the status `others`, or are unknown without one. */
export function salesOf(
  sold: readonly ReservedSeat[] | StoredSales['readLiveReservations'],
  others?: ReservationStatus,
): StoredSales {
  return {
    readLiveReservations: typeof sold === 'function' ? sold : async () => sold,
    readReservationStatuses: async (ids) => new Map(others && ids.map((id) => [id, others])),
  };
}
