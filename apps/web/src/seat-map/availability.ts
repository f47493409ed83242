import type { SeatCounts } from '@seatlog/contracts';

/** `closed`: none of the seats is for sale, so they are not sold out either. */
export type Availability = 'available' | 'in-baskets' | 'sold-out' | 'closed';

/** Of any group of seats: a row, a standing area or an event. */
export function availabilityOf({ free, held, sold }: SeatCounts): Availability {
  if (free > 0) return 'available';
  if (held > 0) return 'in-baskets';
  return sold > 0 ? 'sold-out' : 'closed';
}
