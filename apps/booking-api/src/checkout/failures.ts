import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { type ActionRequired, ChallengeStore, challengeProblem } from '../challenges/challenge-store.ts';
import type { LockedOrder } from './order.ts';
import { type Authorization, ProviderCalls } from './provider-calls.ts';

/** What can stop an order after its seats are locked. */
export type Failure =
  | Exclude<Authorization, { readonly type: 'approved' }>
  /** A rule refuses the order after its payment, such as the limit of its card. */
  | { readonly type: 'refused'; readonly problem: BookingProblem }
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

/** The seats outlast a challenge by this time, in which a late authentication can still complete its order. */
const CHALLENGE_MARGIN_MS = 30_000;

/**
 * Decides what happens to the seats and the money of an order that has stopped. One question decides: can its events be in
 * the log?
 * - No: the seats and the idempotency key are released, and the payment is cancelled. Seats from a basket return to it.
 * - Perhaps: seats and payment stay, and a retry with the same key resumes the attempt with the same ids. This includes
 *   every resumed attempt, because an earlier request may have published it, unless the provider says that it is unpaid.
 */
@Injectable()
export class CheckoutFailures {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly provider: ProviderCalls,
    private readonly challenges: ChallengeStore,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns the error for the client. After an unexpected error, the attempt stays locked, as after a crash. */
  async settle(order: LockedOrder, error: unknown): Promise<unknown> {
    if (!(error instanceof StepFailure)) return error;
    const { failure } = error;
    const isNew = order.type === 'acquired';
    switch (failure.type) {
      case 'declined':
      case 'ended':
        // The request that started a joined attempt may have paid with another card.
        if (failure.type === 'declined' && order.type === 'joined') return this.#keep(order, 'withdraw');
        await this.#release(order);
        if (isOfEarlierRequest(order, failure.reason)) return new BookingProblem('PAYMENT_UNAVAILABLE');
        this.logger.info({ orderId: order.orderId, reason: failure.reason }, 'payment declined');
        return paymentProblem(failure);
      case 'action-required':
        return this.#awaitBuyer(order, failure);
      case 'rate-limited':
        return isNew ? this.refuse(order, paymentProblem(failure)) : this.#keep(order, 'withdraw');
      case 'no-response':
        return isNew ? this.#undo(order, paymentProblem(failure)) : this.#keep(order, 'withdraw');
      case 'refused':
        return isNew ? this.#undo(order, failure.problem) : this.refuse(order, failure.problem);
      case 'not-written':
        return isNew ? this.#undo(order, new BookingProblem('RESERVATION_NOT_WRITTEN')) : this.#keep(order, 'withdraw');
      case 'unknown':
        return this.#keep(order, 'markUnknown');
    }
  }

  /** Ends a request that has paid and published nothing. */
  async refuse(order: LockedOrder, problem: BookingProblem): Promise<BookingProblem> {
    await (order.type === 'acquired' ? this.#release(order) : this.seatLock.withdraw(order.attempt));
    return problem;
  }

  /** P7: the seats stay locked while the buyer authenticates. `ChallengeService` then places the order again. */
  async #awaitBuyer(order: LockedOrder, payment: ActionRequired): Promise<BookingProblem> {
    const challenge = await this.challenges.open(order, payment);
    const leftMs = challenge.expiresAt - Date.now();
    const isAbandoned = order.request.command.resumption === 'abandon';
    if (leftMs <= 0 || isAbandoned) {
      const reason = isAbandoned ? 'authentication_abandoned' : 'authentication_expired';
      return this.#undo(order, paymentProblem({ type: 'ended', reason }), payment.reference);
    }
    await this.seatLock.awaitBuyer(order.attempt, leftMs + CHALLENGE_MARGIN_MS);
    return challengeProblem(challenge);
  }

  async #undo(order: LockedOrder, problem: BookingProblem, reference?: string): Promise<BookingProblem> {
    // The seats come first: unless they are released, the payment belongs to the request that resumes the attempt.
    if (!(await this.#release(order))) return unknownProblem(order);
    const { orderId, attempt, request } = order;
    await this.provider.cancel({ attemptId: attempt.token, orderId, isTestEvent: request.entry.event.test }, reference);
    return problem;
  }

  /** Returns false if another request has resumed the attempt, or if Redis is unavailable and a retry will resume it. */
  async #release({ attempt, orderId }: LockedOrder): Promise<boolean> {
    try {
      return await this.seatLock.release(attempt);
    } catch (error) {
      this.logger.warn({ cause: errorMessage(error), orderId }, 'cannot release seats, their locks will expire');
      return false;
    }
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

export function paymentProblem(failure: Exclude<Authorization, { readonly reference: string }>): BookingProblem {
  if (failure.type === 'no-response') return new BookingProblem('PAYMENT_UNAVAILABLE');
  if (failure.type !== 'rate-limited') {
    return new BookingProblem('PAYMENT_DECLINED', undefined, { members: { reason: failure.reason } });
  }
  const retryAfterSeconds = Math.max(1, Math.ceil(failure.retryAfterMs / 1000));
  return new BookingProblem('PAYMENT_RATE_LIMITED', undefined, { retryAfterSeconds });
}

/**
 * If Redis loses the release of a failed attempt, the next request finds its payment: cancelled by us, or declined with
 * another card. That says nothing about this card, so the client retries, which starts a new attempt.
 */
function isOfEarlierRequest({ type, request }: LockedOrder, reason: string): boolean {
  return request.command.resumption === undefined && (type === 'joined' || reason === 'cancelled');
}

function unknownProblem({ orderId }: LockedOrder): BookingProblem {
  return new BookingProblem('RESERVATION_UNKNOWN', undefined, { members: { orderId, reservationId: orderId } });
}
