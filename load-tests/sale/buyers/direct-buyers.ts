/** Buyers who skip the page, and order the seats that they were given. Only those of a spike retry. */
import {
  type BookingApi,
  Buyer,
  GAVE_UP,
  interpretResponse,
  isBankWorking,
  outcomeOf,
  type Pause,
  type PurchaseResult,
  type ReservationRequest,
  reserveEntry,
  retryTransient,
} from '@seatlog/shop-client';
import { reasonOf } from '../outcomes/failures.ts';
import { type Buyers, type BuyersOptions, type Client, type Visitor, withClients } from './buyers.ts';
import type { SeatAnswer } from './known-seats.ts';
import { profiles } from './profiles.ts';
import type { SeatRequest } from './seat-requests.ts';

const NO_RETRY: Pause = () => Promise.resolve(false);

export function directBuyers(options: BuyersOptions): Buyers {
  const { clock, job, eventId, journal, requests, sessions, seatOrders, isSpike, onOrder } = options;
  const { readers, polls } = profiles[job.settings.profile];
  const readEventId = job.venues.measurement.event.eventId;
  let doOrdersNeedSession = false;

  async function send(api: BookingApi, request: ReservationRequest, pause: Pause): Promise<PurchaseResult> {
    if (isSpike) return new Buyer(api, journal, { retriesProxyErrors: true }).order(request, pause);
    const response = await api.reserveAndWait(request);
    const result = interpretResponse(request, response, clock.monotonic());
    journal.write(reserveEntry(request, outcomeOf(result), clock.now()));
    return result.type === 'refused' && isBankWorking(response) ? { ...result, isUndecided: true } : result;
  }

  async function buy(client: Client, { userId, index, number, scheduledAt }: Visitor): Promise<string | null> {
    const { api } = client;
    const { type, seatIds: wanted, card } = requests[index] as SeatRequest;
    const waitedMs = clock.monotonic() - scheduledAt;
    // A buyer without a session creates one only if it needs one.
    let session = sessions[number % sessions.length] ?? '';
    let failure: string | null = null;

    async function order(seatIds: readonly string[], round: number, pause: Pause): Promise<SeatAnswer> {
      if (session === '' && (type === 'abandon' || doOrdersNeedSession)) {
        const created = await retryTransient(() => api.createSession(), isSpike ? pause : NO_RETRY);
        failure = reasonOf(created);
        if (created.status !== 201) return 'free';
        session = String(created.body['session']);
      }
      if (type === 'abandon') {
        const hold = () => api.putBasket(session, eventId, seatIds);
        failure = reasonOf(await retryTransient(hold, isSpike ? pause : NO_RETRY));
        return 'free';
      }
      const buyer = { userId, idempotencyKey: round === 1 ? userId : `${userId}-${round}`, eventId };
      const request = { ...buyer, session, seatIds, card: card === 'good' ? options.card : card };
      const result = await send(api, request, pause);
      const code = result.type === 'refused' ? result.code : null;
      if (session === '' && code === 'SESSION_REQUIRED') {
        doOrdersNeedSession = true;
        return order(seatIds, round, pause);
      }
      const tookMs = clock.monotonic() - scheduledAt;
      failure = failureOf(result, client);
      let accepted: boolean | undefined;
      if (type === 'cancel' && result.type === 'accepted') {
        accepted = (await api.cancel(result.order.token)).status === 202;
        journal.write({ ...buyer, at: clock.now(), request: 'cancel', orderId: result.order.orderId, accepted });
      }
      onOrder(result, tookMs, waitedMs, accepted);
      return result.type === 'accepted' && !accepted ? 'sold' : code === 'SEAT_TAKEN' ? 'taken' : 'free';
    }

    return (await seatOrders.place(scheduledAt, wanted, order)) ? failure : GAVE_UP.seats;
  }

  return withClients(options, async (client, visitor) => {
    const { api } = client;
    const buying = buy(client, visitor);
    if (readers > 0) await Promise.all(Array.from({ length: readers }, () => api.downloadSeats(readEventId)));
    const failure = await buying;
    for (let poll = 0; poll < polls; poll += 1) await api.queueStatus(readEventId);
    return failure;
  });
}

/** Null if the buyer got an order, or was turned away. */
function failureOf(result: PurchaseResult, { lastFailure }: Client): string | null {
  if (result.type !== 'refused') return result.type === 'accepted' ? null : result.reason;
  if (result.isUndecided) return GAVE_UP.payment;
  // The shop reports a failure of the provider as a decline too.
  const isDeclined = result.code === 'PAYMENT_DECLINED' && lastFailure?.body['code'] !== result.code;
  return isDeclined || result.code === 'SEAT_TAKEN' || result.code === 'PAYMENT_ACTION_REQUIRED' ? null : result.code;
}
