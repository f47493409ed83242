import { z } from 'zod';

const counters = {
  /** Highest seat epoch of all reservations of the seat. */
  epoch: z.int().positive(),
  /**
   * Increases whenever a reservation of the seat is recorded or ends. If several partitions have a state of the seat,
   * the highest version counts.
   */
  version: z.int().positive(),
};

/**
 * What the database has decided about a seat. A seat that was never reserved has no state. The projectors publish it,
 * and not the workers, because an order changes seats in the partitions of other workers. Redis is refilled from the
 * database and not from these states, because they fall behind while no projector runs.
 */
export const seatStateSchema = z.discriminatedUnion('status', [
  z.object({ status: z.literal('SOLD'), reservationId: z.uuid(), ...counters }),
  z.object({ status: z.literal('FREE'), ...counters }),
]);

export type SeatState = z.infer<typeof seatStateSchema>;
