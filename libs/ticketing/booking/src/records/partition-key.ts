/**
 * Record key, and therefore the partition, of an event. `seat` (default) preserves the order per seat and distributes
 * the load evenly. `section` keeps most seats of an order together. The others are for experiments: `event` causes a
 * hot partition during an on-sale, and `user` gives up the order per seat and relies on the database.
 *
 * Set the same PARTITION_KEY in all services, and change it only while the workers have no lag.
 */
import { eventIdOf, sectionOf } from '../seats/seat-id.ts';

export const partitionKeyTypes = ['seat', 'section', 'event', 'user'] as const;

export type PartitionKeyType = (typeof partitionKeyTypes)[number];

interface KeySubject {
  readonly seatId: string;
  readonly userId: string;
}

const keyOf: Readonly<Record<PartitionKeyType, (subject: KeySubject) => string>> = {
  seat: ({ seatId }) => seatId,
  section: ({ seatId }) => sectionOf(seatId),
  event: ({ seatId }) => eventIdOf(seatId),
  user: ({ userId }) => userId,
};

export function partitionKey(type: PartitionKeyType, subject: KeySubject): string {
  return keyOf[type](subject);
}
