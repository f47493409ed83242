import { eventIdOf, reservationIdOf } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import type { AcceptedFact, LockFact } from '../facts.ts';

/** Required by the client, but the audit does not lock anything. */
const UNUSED_TTL_MS = 1_000;
/** Long, because responses may have to wait while the audit decodes the log in the same process. */
const COMMAND_TIMEOUT_MS = 30_000;

export async function collectLocks(redisUrl: string, seatIds: readonly string[]): Promise<readonly LockFact[]> {
  const locks = await connect(redisUrl);
  try {
    const found: LockFact[] = [];
    for (const ofEvent of Map.groupBy(seatIds, eventIdOf).values()) {
      const states = await locks.readSeats(ofEvent);
      for (const [index, seat] of states.entries()) {
        const seatId = ofEvent[index];
        if (seatId === undefined || seat.state === 'FREE') continue;
        const reservationId = seat.state === 'SOLD' ? seat.reservationId : null;
        found.push({ seatId, state: seat.state, orderId: seat.orderId, reservationId });
      }
    }
    return found;
  } finally {
    await locks.close();
  }
}

/** Without `eventIds`, it reads the orders of all events. */
export async function collectAccepted(redisUrl: string, eventIds?: readonly string[]): Promise<AcceptedFact[]> {
  const locks = await connect(redisUrl);
  try {
    // A scan can return a key twice.
    const found = new Map<string, AcceptedFact>();
    for await (const orders of locks.acceptedOrders(eventIds && new Set(eventIds))) {
      for (const { orderId, eventId, seats } of orders) {
        const reservationIds = seats.map(({ seatId }) => reservationIdOf(orderId, seatId));
        found.set(orderId, { orderId, eventId, reservationIds });
      }
    }
    return [...found.values()];
  } finally {
    await locks.close();
  }
}

function connect(url: string): Promise<SeatLock> {
  return SeatLock.connect({
    url,
    clientName: 'seatlog-audit',
    lockTtlMs: UNUSED_TTL_MS,
    commandTimeoutMs: COMMAND_TIMEOUT_MS,
  });
}
