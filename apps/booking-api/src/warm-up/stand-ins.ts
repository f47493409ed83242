/** What a buyer of the dry run meets instead of the real event, queue, provider and log. None of them stores anything. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { Injectable } from '@nestjs/common';
import { reservationEvents, waitingRoom } from '@seatlog/booking';
import { Rooms } from '@seatlog/waiting-room';
import type { AcquireRequest, AcquireResult } from '@seatlog/seat-lock';
import type { CatalogueService } from '../catalogue/catalogue.service.ts';
import type { CheckedRequest, EventOnSale } from '../checkout/order.ts';
import type { Catalogue } from '../checkout/ports.ts';
import type { ReservationProducer } from '../checkout/reservation-publisher.ts';
import { BuyerLimits } from '../limits/buyer-limits.ts';
import type { QueueLogService } from '../waiting-room/queue-log.service.ts';

export const PRICE = 5000;
const FAR_FUTURE = new Date('9999-01-01T00:00:00Z');

const PAYMENT = JSON.stringify({
  id: 'pi_warmup',
  object: 'payment_intent',
  status: 'requires_capture',
  amount: PRICE,
  amount_received: 0,
  currency: 'eur',
  description: 'Warm-up',
  created: 0,
  cancellation_reason: null,
  last_payment_error: null,
  next_action: null,
  payment_method: null,
  metadata: { seatlog_attempt: 'warm-up', seatlog_order: 'warm-up', seatlog_event: 'warm-up' },
});

/** Has one event, which exists nowhere else. */
export function catalogueOf(
  eventId: string,
  seatIds: readonly string[],
): Pick<Catalogue, 'find' | 'refresh'> &
  Pick<CatalogueService, 'saleTimesOf' | 'isLoaded'> & { lookUp(): EventOnSale } {
  const entry: EventOnSale = {
    event: {
      eventId,
      name: 'Warm-up',
      startsAt: FAR_FUTURE,
      saleStartsAt: null,
      saleEndsAt: FAR_FUTURE,
      refundableUntil: FAR_FUTURE,
      currency: 'EUR',
      venue: null,
      timeZone: 'UTC',
      endsAt: null,
      maxSeatsPerOrder: seatIds.length,
      test: true,
      sections: [],
      revision: 1,
    },
    prices: new Map(seatIds.map((seatId) => [seatId, PRICE])),
    parkedSeats: new Set(),
  };
  return {
    isLoaded: false,
    find: () => entry,
    refresh: async () => {},
    lookUp: () => entry,
    saleTimesOf: () => entry.event,
  };
}

/** Has an open queue, in memory. It encodes and decodes each record, as the way through the topic does. */
export function queueLogOf(
  eventId: string,
): Pick<QueueLogService, 'rooms' | 'mayQueue' | 'queueOf' | 'roomOf' | 'append'> {
  const rooms = new Rooms();
  rooms.apply({ type: 'Opened', eventId, queueId: 1, at: Date.now(), draw: null });
  return {
    rooms,
    mayQueue: () => true,
    queueOf: () => rooms.queues.get(eventId),
    roomOf: () => rooms.of(eventId),
    async append(record) {
      const { encode, decode } = waitingRoom.value;
      rooms.apply(decode(Buffer.from(encode(record) ?? '')));
    },
  };
}

/**
 * Runs the real script, which changes nothing because Redis does not know the event, and then grants the seats anyway.
 * The script that stores the response finds no such attempt, and changes nothing either.
 */
@Injectable()
export class GrantingLimits extends BuyerLimits {
  override async acquire(request: CheckedRequest, lock: AcquireRequest): Promise<AcquireResult> {
    await super.acquire(request, lock);
    const { orderId, eventId, seatIds } = lock;
    const attempt = {
      orderId,
      token: orderId,
      claim: orderId,
      seats: seatIds.map((seatId) => ({ seatId, epoch: 1 })),
      prices: new Map(seatIds.map((seatId) => [seatId, PRICE])),
      lockedUntil: Date.now(),
      tag: eventId,
      requestKey: `{${eventId}}`,
      basketKey: `{${eventId}}`,
    };
    return { type: 'acquired', attempt };
  }
}

/** Encodes each record, and drops it. */
export const droppingProducer: ReservationProducer = {
  async send({ value }) {
    reservationEvents.value.encode(value);
    return { partition: 0, offset: 0 };
  },
};

/** Listens on loopback, and approves every payment in the words of Stripe's API. */
export async function startApprovingProvider(): Promise<Server> {
  const server = createServer((request, response) =>
    request.resume().on('end', () => response.setHeader('content-type', 'application/json').end(PAYMENT)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}
