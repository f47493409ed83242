/**
 * Places one order and waits for its confirmation before the load starts. This checks that the system works. It also
 * waits until a new system is ready, because an empty Redis must load the seat map first.
 */
import { CommandError } from '@seatlog/local-stack';
import type { Journal } from '@seatlog/audit';
import { BookingApi, Buyer } from '@seatlog/shop-client';

export interface OpeningOrder {
  readonly bookingApiUrl: string;
  readonly eventId: string;
  readonly seatId: string;
}

export async function placeOpeningOrder(order: OpeningOrder, journal: Journal): Promise<void> {
  const { bookingApiUrl, eventId, seatId } = order;
  const api = new BookingApi(bookingApiUrl, 1);
  try {
    const buyer = new Buyer(api, journal);
    const userId = `${eventId}-opening`;
    const request = { userId, eventId, idempotencyKey: userId, seatIds: [seatId], card: 'good' } as const;
    const result = await buyer.reserve(request);
    const status = result.type === 'accepted' ? await buyer.follow(result.order) : JSON.stringify(result);
    if (status !== 'CONFIRMED') throw new CommandError(`The opening order was not confirmed: ${status}`);
  } finally {
    await api.close();
  }
}
