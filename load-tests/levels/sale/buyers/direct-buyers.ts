/** Buyers who skip the page: each sends one order for the seats that it was given, and does not retry. */
import {
  type ApiResponse,
  type BookingApi,
  GAVE_UP,
  interpretResponse,
  isBankWorking,
  type NoResponse,
  type Order,
  outcomeOf,
  reserveEntry,
} from '@seatlog/shop-client';
import { reasonOf } from '../outcomes/failures.ts';
import { type Buyers, type BuyersOptions, countOrder, type Visitor, withClient } from './buyers.ts';
import { profiles } from './profiles.ts';
import type { SeatRequest } from './seat-requests.ts';
import type { GaveUp } from './tally.ts';

export class DirectBuyers implements Buyers {
  readonly #options: BuyersOptions;
  #doOrdersNeedSession = false;

  constructor(options: BuyersOptions) {
    this.#options = options;
  }

  visit(visitor: Visitor): Promise<GaveUp | null> {
    const { job, sessions } = this.#options;
    const { readers, polls } = profiles[job.settings.profile];
    const { eventId } = job.venues.measurement.event;
    return withClient(this.#options, async (api) => {
      const ordering = this.#order(api, visitor, sessions[visitor.number % sessions.length] ?? '');
      if (readers > 0) await Promise.all(Array.from({ length: readers }, () => api.downloadSeats(eventId)));
      const failure = await ordering;
      for (let poll = 0; poll < polls; poll += 1) await api.queueStatus(eventId);
      return failure;
    });
  }

  /** A buyer whose `session` is empty creates one only if it needs one. */
  async #order(api: BookingApi, visitor: Visitor, session: string): Promise<string | null> {
    const { clock, eventId, journal, requests } = this.#options;
    const { userId, index, scheduledAt } = visitor;
    const { type, seatIds, card: ownCard, isLate } = requests[index] as SeatRequest;
    const card = ownCard === 'good' ? this.#options.card : ownCard;
    if (session === '' && (type === 'abandon' || this.#doOrdersNeedSession)) {
      const created = await api.createSession();
      return created.status === 201 ? this.#order(api, visitor, String(created.body['session'])) : this.#end(created);
    }
    if (type === 'abandon') return this.#end(await api.putBasket(session, eventId, seatIds));
    const request = { userId, idempotencyKey: userId, eventId, session, seatIds, card };
    const waitedMs = clock.monotonic() - scheduledAt;
    const response = await api.reserveAndWait(request);
    if (session === '' && response.body['code'] === 'SESSION_REQUIRED') {
      this.#doOrdersNeedSession = true;
      return this.#order(api, visitor, session);
    }
    const result = interpretResponse(request, response, clock.monotonic());
    journal.push(reserveEntry(request, outcomeOf(result), clock.now()));
    const cancel = type === 'cancel' ? (order: Order) => this.#cancel(api, order) : undefined;
    await countOrder(this.#options, result, clock.monotonic() - scheduledAt, waitedMs, cancel);
    return this.#end(response, isLate);
  }

  async #cancel(api: BookingApi, { orderId, token, request: { userId } }: Order): Promise<boolean> {
    const { clock, eventId, journal } = this.#options;
    const accepted = (await api.cancel(token)).status === 202;
    journal.push({ userId, idempotencyKey: userId, eventId, at: clock.now(), request: 'cancel', orderId, accepted });
    return accepted;
  }

  /** `isLate`: earlier buyers have requested all seats. */
  #end(response: ApiResponse | NoResponse, isLate = false): string | null {
    const failure = isBankWorking(response) ? GAVE_UP.payment : reasonOf(response);
    if (failure === null && isLate && response.status === 409) this.#options.tally.count('soldOutBuyers');
    return failure;
  }
}
