/**
 * Places one order and waits for its confirmation before the load starts. This checks that the system works. It also
 * waits until a new system is ready, because an empty Redis must load the seat map first.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Journal } from '@seatlog/audit';
import { CommandError, errorMessage } from '@seatlog/runtime';
import { BookingApi, Buyer, type Order } from '@seatlog/shop-client';
import type { Venue } from '../venue.ts';

/** The shop asks for pauses of a second, which suit a crowd. The whole test waits for this buyer. */
const MAX_PAUSE_MS = 50;

export async function placeOpeningOrder(bookingApiUrl: string, venue: Venue, journal: Journal): Promise<void> {
  const { eventId } = venue.event;
  await using resources = new AsyncDisposableStack();
  const api = resources.adopt(new BookingApi(bookingApiUrl, 1), (one) => one.close());
  const pause = (ms: number): Promise<boolean> => sleep(Math.min(ms, MAX_PAUSE_MS), true);
  await buySeat(new Buyer(api, journal, { pause }), `${eventId}-opening`, eventId, venue.openingSeatId).catch(
    (error: unknown) => {
      throw new CommandError(errorMessage(error));
    },
  );
}

/** Resolves when the order is confirmed. Its card is spared the faults of the provider, which are meant for the sale. */
export async function buySeat(buyer: Buyer, userId: string, eventId: string, seatId: string): Promise<Order> {
  const result = await buyer.reserve({ userId, eventId, idempotencyKey: userId, seatIds: [seatId], card: 'reliable' });
  const status = result.type === 'accepted' ? await buyer.follow(result.order) : JSON.stringify(result);
  if (result.type === 'accepted' && status === 'CONFIRMED') return result.order;
  throw new Error(`The order of ${userId} was not confirmed: ${status}`);
}
