/** Buyers who skip the page: each sends one order for the seats that it was given, and does not retry. */
import {
  type BookingApi,
  GAVE_UP,
  interpretResponse,
  isBankWorking,
  outcomeOf,
  reserveEntry,
} from '@seatlog/shop-client';
import { reasonOf } from '../outcomes/failures.ts';
import { type Buyers, type BuyersOptions, type Visitor, withClients } from './buyers.ts';
import { profiles } from './profiles.ts';
import type { SeatRequest } from './seat-requests.ts';

export function directBuyers(options: BuyersOptions): Buyers {
  const { clock, job, eventId, journal, requests, sessions, tally, onOrder } = options;
  const { readers, polls } = profiles[job.settings.profile];
  const readEventId = job.venues.measurement.event.eventId;
  let doOrdersNeedSession = false;

  /** A buyer whose `session` is empty creates one only if it needs one. */
  async function order(api: BookingApi, visitor: Visitor, session: string): Promise<string | null> {
    const { userId, index, scheduledAt } = visitor;
    const { type, seatIds, card, isLate } = requests[index] as SeatRequest;
    if (session === '' && (type === 'abandon' || doOrdersNeedSession)) {
      const created = await api.createSession();
      return created.status === 201 ? order(api, visitor, String(created.body['session'])) : reasonOf(created);
    }
    if (type === 'abandon') return reasonOf(await api.putBasket(session, eventId, seatIds));
    const buyer = { userId, idempotencyKey: userId, eventId };
    const request = { ...buyer, session, seatIds, card: card === 'good' ? options.card : card };
    const waitedMs = clock.monotonic() - scheduledAt;
    const response = await api.reserveAndWait(request);
    if (session === '' && response.body['code'] === 'SESSION_REQUIRED') {
      doOrdersNeedSession = true;
      return order(api, visitor, session);
    }
    const result = interpretResponse(request, response, clock.monotonic());
    journal.write(reserveEntry(request, outcomeOf(result), clock.now()));
    const tookMs = clock.monotonic() - scheduledAt;
    let accepted: boolean | undefined;
    if (type === 'cancel' && result.type === 'accepted') {
      accepted = (await api.cancel(result.order.token)).status === 202;
      journal.write({ ...buyer, at: clock.now(), request: 'cancel', orderId: result.order.orderId, accepted });
    }
    onOrder(result, tookMs, waitedMs, accepted);
    const failure = isBankWorking(response) ? GAVE_UP.payment : reasonOf(response);
    if (failure === null && isLate && response.status === 409) tally.count('soldOutBuyers');
    return failure;
  }

  return withClients(options, async (api, visitor) => {
    const ordering = order(api, visitor, sessions[visitor.number % sessions.length] ?? '');
    if (readers > 0) await Promise.all(Array.from({ length: readers }, () => api.downloadSeats(readEventId)));
    const failure = await ordering;
    for (let poll = 0; poll < polls; poll += 1) await api.queueStatus(readEventId);
    return failure;
  });
}
