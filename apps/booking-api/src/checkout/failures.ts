import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { LockedOrder } from './order.ts';
import { ProviderCalls } from './provider-calls.ts';

/** What can go wrong after the seats are locked. */
export type Failure =
  | { readonly type: 'declined'; readonly reason: string }
  /** The provider did not respond. It may have reserved the money. */
  | { readonly type: 'no-payment' }
  /** Another order has used the buyer's place in the queue. */
  | { readonly type: 'place-used' }
  /** No event is in the log, and none will be. */
  | { readonly type: 'not-written' }
  /** Some events may be in the log. */
  | { readonly type: 'unknown' };

export class StepFailure extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.type);
    this.failure = failure;
  }
}

/**
 * Decides what happens to the seats and the money of an order that has failed. One question decides: can its events be in
 * the log?
 * - No: the seats and the idempotency key are released, and the payment is cancelled. Seats from a basket return to it.
 * - Perhaps: seats and payment stay, and a retry with the same key resumes the attempt with the same ids. This includes
 *   every resumed attempt, because an earlier request may have published it.
 */
@Injectable()
export class CheckoutFailures {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly provider: ProviderCalls,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns the error for the client. After an unexpected error, the attempt stays locked, as after a crash. */
  async settle(order: LockedOrder, error: unknown): Promise<unknown> {
    if (!(error instanceof StepFailure)) return error;
    const { failure } = error;
    switch (failure.type) {
      case 'declined':
        // An attempt has one payment, so nothing was sold. A joined attempt may have been paid with another card.
        if (order.type === 'joined') return this.#keep(order, 'withdraw');
        await this.release(order);
        this.logger.info({ orderId: order.orderId, reason: failure.reason }, 'payment declined');
        return declinedProblem(failure.reason);
      case 'no-payment':
        return this.#undo(order, new BookingProblem('PAYMENT_UNAVAILABLE'));
      case 'not-written':
        return this.#undo(order, new BookingProblem('RESERVATION_NOT_WRITTEN'));
      case 'place-used':
        if (order.type === 'acquired') return this.#undo(order, new BookingProblem('PLACE_REQUIRED'));
        await this.seatLock.withdraw(order.attempt);
        return new BookingProblem('PLACE_REQUIRED');
      case 'unknown':
        return this.#keep(order, 'markUnknown');
    }
  }

  /** Returns false if another request has resumed the attempt, or if Redis is unavailable and a retry will resume it. */
  async release({ attempt, orderId }: LockedOrder): Promise<boolean> {
    try {
      return await this.seatLock.release(attempt);
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot release seats, their locks will expire');
      return false;
    }
  }

  async #undo(order: LockedOrder, problem: BookingProblem): Promise<BookingProblem> {
    if (order.type !== 'acquired') return this.#keep(order, 'withdraw');
    // The seats come first: unless they are released, the payment belongs to the request that resumes the attempt.
    if (!(await this.release(order))) return unknownProblem(order);
    await this.provider.cancel(order.attempt.token, order.orderId);
    return problem;
  }

  /** `withdraw` if this request has published nothing, so that it does not extend the locks. */
  async #keep(order: LockedOrder, how: 'markUnknown' | 'withdraw'): Promise<BookingProblem> {
    const { attempt, orderId } = order;
    try {
      await this.seatLock[how](attempt);
    } catch (error) {
      // The lease expires on its own. After that, a retry with the same key can resume the attempt.
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot mark the outcome of the attempt as unknown');
    }
    this.logger.warn({ orderId }, 'outcome unknown, seats stay locked');
    return unknownProblem(order);
  }
}

export function declinedProblem(reason: string): BookingProblem {
  return new BookingProblem('PAYMENT_DECLINED', undefined, { members: { reason } });
}

function unknownProblem({ orderId }: LockedOrder): BookingProblem {
  return new BookingProblem('RESERVATION_UNKNOWN', undefined, { members: { orderId, reservationId: orderId } });
}
