import type { PlacedOrder } from '@seatlog/booking';

/** An order contains no time, but the epoch of a seat is the time of its lock in microseconds. */
export function lockedAt({ seats }: PlacedOrder): number {
  return Math.min(...seats.map(({ epoch }) => epoch)) / 1000;
}
