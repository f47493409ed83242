/** An order on its way through the checkout. Each step adds what it has found out. */
import type { BookingProblem, PlacedOrder } from '@seatlog/booking';
import type { CatalogueEvent } from '@seatlog/booking-database';
import type { ReservationRequest } from '@seatlog/contracts';
import type { Attempt } from '@seatlog/seat-lock';
import type { Challenge } from './challenge-store.ts';
import type { StepTimer } from './step-timer.ts';

export interface OrderCommand extends ReservationRequest {
  /** The buyer. `userId` is only a name that is stored with the order. */
  readonly sessionId: string;
  /** The client sent no session, so `sessionId` is derived from the request. */
  readonly isSessionDerived: boolean;
  /** Address of the client. */
  readonly address: string;
  readonly eventId: string;
  readonly idempotencyKey: string;
  /** Of the shop, to which the browser returns after 3-D Secure. */
  readonly origin: string;
  /** Set if the API repeats an order that waits for the bank or for 3-D Secure. Such a request starts no new attempt. */
  readonly resumption?: Resumption;
  /** Such a repeated order has no name and no e-mail address, and this says that the buyer has given an address. */
  readonly hasEmail?: boolean;
  readonly timer: StepTimer;
}

/** `abandon` ends the order if the buyer has not authenticated yet. */
export type Resumption = 'complete' | 'abandon';

export interface EventOnSale {
  readonly event: CatalogueEvent;
  /** Of the seats for sale, by their id. */
  readonly prices: Pick<ReadonlyMap<string, number>, 'get' | 'has'>;
  /** Seats that cannot be sold, because the worker could not process one of their records. */
  readonly parkedSeats: ReadonlySet<string>;
}

export interface CheckedRequest {
  readonly command: OrderCommand;
  readonly entry: EventOnSale;
  /** Derived from the idempotency key, so a retry has the same id. */
  readonly orderId: string;
  /** Sorted. */
  readonly seatIds: readonly string[];
  /** The event has a queue. */
  readonly needsPlace: boolean;
  /** False if only a retry is allowed, for example because it is not the buyer's turn. */
  readonly mayStart: boolean;
  /** Why no new order is accepted. A retry still gets the outcome of its order. */
  readonly refusal: BookingProblem | null;
  /** Set if the card token has gone to the provider before the seats were locked. */
  isCardSentEarly?: true;
}

export interface LockedOrder extends PlacedOrder {
  /**
   * - `acquired`: this request started the attempt.
   * - `resumed`: an earlier request started it, and may have paid and published.
   * - `joined`: like `resumed`, but that request had another idempotency key, and possibly another card.
   */
  readonly type: 'acquired' | 'resumed' | 'joined';
  readonly request: CheckedRequest;
  readonly attempt: Attempt;
  /** What an earlier request of the attempt has stored, because the payment was not decided yet. */
  readonly challenge: Challenge | null;
}

/** An order that an earlier request has completed. */
export type EarlierOrder =
  | { readonly type: 'placed-before'; readonly response: string }
  /** Its seats are sold, but Redis has lost the response. */
  | { readonly type: 'placed-before'; readonly sold: LockedOrder };

export interface CheckoutResponse {
  /** JSON text of an `AcceptedReservation`. */
  readonly body: string;
  /** True if an earlier request already led to this response. */
  readonly isReplayed: boolean;
}

export interface PricedSeat {
  readonly seatId: string;
  readonly amount: number;
}

export function totalOf({ seats }: { readonly seats: readonly PricedSeat[] }): number {
  return seats.reduce((total, seat) => total + seat.amount, 0);
}
