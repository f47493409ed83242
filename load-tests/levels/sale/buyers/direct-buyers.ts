/** Buyers who skip the page: each sends one order for the seats that it was given, and does not retry. */
import type { JournalEntry } from '@seatlog/audit';
import type { Clock } from '@seatlog/runtime';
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
import type { Profile } from './profiles.ts';
import type { SeatRequest } from './seat-requests.ts';
import type { Tally } from './tally.ts';

export interface DirectBuyersOptions {
  readonly clock: Clock;
  readonly eventId: string;
  readonly profile: Profile;
  /** The event of the other requests. */
  readonly readEventId: string;
  readonly journal: JournalEntry[];
  readonly tally: Tally;
  /** `waitedMs` is the part of `tookMs` before the request was sent. */
  readonly onAccepted: (order: Order, tookMs: number, waitedMs: number, isCancelled?: boolean) => void;
}

export interface DirectBuyer extends SeatRequest {
  readonly userId: string;
  /** Empty if the buyer has none. It then creates one only if it needs one. */
  readonly session: string;
  readonly scheduledAt: number;
}

export class DirectBuyers {
  readonly #options: DirectBuyersOptions;
  #doOrdersNeedSession = false;

  constructor(options: DirectBuyersOptions) {
    this.#options = options;
  }

  /** Returns why the buyer has failed, or null. */
  visit(api: BookingApi, buyer: DirectBuyer): Promise<string | null> {
    const { readers, polls } = this.#options.profile;
    const ordering = this.#order(api, buyer);
    return readers + polls === 0 ? ordering : this.#read(api, ordering);
  }

  async #read(api: BookingApi, ordering: Promise<string | null>): Promise<string | null> {
    const { tally, readEventId, profile } = this.#options;
    const readSeats = async (): Promise<void> =>
      tally.otherResponse('seatListReads', await api.downloadSeats(readEventId));
    await Promise.all([ordering, ...Array.from({ length: profile.readers }, readSeats)]);
    for (let poll = 0; poll < profile.polls; poll += 1)
      tally.otherResponse('queuePolls', (await api.queueStatus(readEventId)).status === 200);
    return ordering;
  }

  async #order(api: BookingApi, buyer: DirectBuyer): Promise<string | null> {
    const { clock, eventId, journal, tally, onAccepted } = this.#options;
    const { type, seatIds, card, isLate, userId, session, scheduledAt } = buyer;
    if (session === '' && (type === 'abandon' || this.#doOrdersNeedSession)) {
      const created = await api.createSession();
      if (created.status !== 201) return this.#end(created);
      return this.#order(api, { ...buyer, session: String(created.body['session']) });
    }
    if (type === 'abandon') {
      const response = await api.putBasket(session, eventId, seatIds);
      tally.otherResponse('abandonedHolds', response.status === 200);
      return this.#end(response);
    }
    const request = { userId, idempotencyKey: userId, eventId, session, seatIds, card };
    const sentAt = clock.monotonic();
    const response = await api.reserveAndWait(request);
    if (session === '' && response.body['code'] === 'SESSION_REQUIRED') {
      this.#doOrdersNeedSession = true;
      return this.#order(api, buyer);
    }
    const respondedAt = clock.monotonic();
    const result = interpretResponse(request, response, respondedAt);
    const outcome = outcomeOf(result);
    tally.responded(outcome, respondedAt - scheduledAt, respondedAt - sentAt);
    const failure = this.#end(response, isLate);
    journal.push(reserveEntry(request, outcome, clock.now()));
    if (result.type !== 'accepted') return failure;
    const isCancelled = type === 'cancel' ? await this.#cancel(api, result.order) : undefined;
    onAccepted(result.order, clock.monotonic() - scheduledAt, sentAt - scheduledAt, isCancelled);
    return null;
  }

  async #cancel(api: BookingApi, { orderId, token, request: { userId } }: Order): Promise<boolean> {
    const { clock, eventId, journal, tally } = this.#options;
    const accepted = (await api.cancel(token)).status === 202;
    tally.otherResponse('cancellations', accepted);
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
