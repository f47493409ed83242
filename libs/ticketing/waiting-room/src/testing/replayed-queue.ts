/** Builds the queue of the event `gala` from records, and decides about it as an API does. */
import type { QueueRecord } from '@seatlog/booking';
import { nextRound, type RoundFacts } from '../admission/admission.ts';
import { nextTransition } from '../calendar/calendar.ts';
import type { Queue } from '../queue/queue.ts';
import { Rooms } from '../rooms.ts';
import type { SeatCounts } from '../admission/seat-supply.ts';

export const NO_LIMITS = {
  shopPace: null,
  pace: null,
  maxPace: null,
  areOrdersFailing: false,
  paymentsPerSecond: Infinity,
  paymentDelayMs: 0,
  maxShoppers: Infinity,
};
const ON_SALE = { revision: 1, startsAt: null, endsAt: Infinity };

export type ReplayedQueue = Queue & { readonly rooms: Rooms };

export interface StepFacts extends Partial<Omit<RoundFacts, 'seats'>> {
  readonly now: number;
  readonly seats: SeatCounts | null;
  readonly threshold?: number;
}

export function replayRooms(...records: readonly QueueRecord[]): Rooms {
  const rooms = new Rooms();
  for (const record of records) rooms.apply(record);
  return rooms;
}

export function replay(...records: readonly QueueRecord[]): ReplayedQueue {
  const rooms = replayRooms(...records);
  return Object.assign(rooms.queues.get('gala') as Queue, { rooms });
}

/** Returns the transition that is due, or else the next round. */
export function nextStep(queue: ReplayedQueue, { seats, threshold = 0, ...facts }: StepFacts): QueueRecord | null {
  const room = queue.rooms.of(queue.eventId);
  const calendar = {
    now: facts.now,
    sale: ON_SALE,
    threshold,
    isQueueWanted: false,
    maxPerAddress: 0,
    newSeed: String,
  };
  const { records } = nextRound(room.shopCapacity, { ...NO_LIMITS, ...facts, seats: new Map([[queue, seats]]) });
  return nextTransition(room, calendar) ?? records[0] ?? null;
}
