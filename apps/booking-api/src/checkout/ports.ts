/**
 * What the checkout needs from the rest of the shop. Each class is an injection token. Except for the catalogue, it is also
 * the plain default, which an application replaces with `CheckoutModule.register`.
 */
import { Injectable } from '@nestjs/common';
import type { BookingProblem, PartitionKeyType } from '@seatlog/booking';
import type { PaymentConfiguration } from '@seatlog/payments';
import { type AcquireRequest, type AcquireResult, SeatLock } from '@seatlog/seat-lock';
import type { CheckedRequest, EventOnSale, LockedOrder, OrderCommand } from './order.ts';

/** The part of the service's `CONFIGURATION` that the checkout reads. */
export interface CheckoutSettings extends PaymentConfiguration {
  readonly TOKEN_SECRET: string;
  readonly PARTITION_KEY: PartitionKeyType;
  readonly PRODUCER_ACKS: 'all' | '1' | '0';
  readonly PAYMENT_TIMEOUT_MS: number;
  readonly PUBLISH_TIMEOUT_MS: number;
  /** Default 0. */
  readonly PUBLISH_LINGER_MS?: number;
}

/** The events and their prices, in memory. Their seats must be loaded into the seat lock with `SeatLock.reconcile`. */
export abstract class Catalogue {
  /** Throws a `BookingProblem` if the event is not on sale. */
  abstract find(eventId: string): EventOnSale;
  /** Called when Redis has lost the seats of an event. */
  abstract refresh(): Promise<void>;
}

/** Decides whose turn it is. By default, there is no queue. */
export class BuyerQueue {
  turnOf(_command: OrderCommand, _orderId: string): Pick<CheckedRequest, 'needsPlace' | 'mayStart'> {
    return { needsPlace: false, mayStart: true };
  }

  /** Called after the payment if the order needs a place. Returns false if another order has used it. */
  async usePlace(_command: OrderCommand, _orderId: string): Promise<boolean> {
    return true;
  }
}

/** Tells whether this process should save CPU time rather than milliseconds. By default, that is never the case. */
export class ProcessLoad {
  get isUnderPressure(): boolean {
    return false;
  }
}

/** Limits the seats of a buyer. By default, there are no limits. */
@Injectable()
export class SeatLimits {
  constructor(protected readonly seatLock: SeatLock) {}

  /** Limits are checked by the script that locks the seats, so this makes that call. */
  acquire(_request: CheckedRequest, lock: AcquireRequest): Promise<AcquireResult> {
    return this.seatLock.acquire(lock);
  }

  /** Called when the provider has identified the card. Returns why it may not buy these seats, or null. */
  async checkCard(_order: LockedOrder, _cardFingerprint: string): Promise<BookingProblem | null> {
    return null;
  }
}

/** Responses that are stored under another session id, as after a change of the secret. By default, there are none. */
export class FormerResponses {
  /** Called if the seats are taken, because they may belong to this very request. */
  async find(_command: OrderCommand, _lock: AcquireRequest): Promise<string | null> {
    return null;
  }
}

/** Protects the payment provider and this process from too many calls. By default, every call is made at once. */
export class ProviderGate {
  /** How long authorizations currently wait in `paced`. */
  get delayMs(): number {
    return 0;
  }

  /** Wraps each authorization. May reject with a `RateLimitedError`. */
  paced<T>(call: () => Promise<T>): Promise<T> {
    return call();
  }

  /** Wraps the time in which a request only waits for the provider. */
  outsideGate<T>(wait: () => Promise<T>): Promise<T> {
    return wait();
  }

  /** Wraps an order that the checkout places again by itself, without a request. */
  insideGate<T>(work: () => Promise<T>): Promise<T> {
    return work();
  }
}
