import { Inject, Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { isReusableCard } from '@seatlog/payments';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import { type ActionRequired, ChallengeStore, challengeProblem, isOpen } from './challenge-store.ts';
import type { Authorization } from './authorization.ts';
import { type LockedOrder, totalOf } from './order.ts';
import { ProviderCalls } from './provider-calls.ts';

/** What can stop an order after its seats are locked. */
export type Failure =
  | Exclude<Authorization, { readonly type: 'approved' | 'ended' }>
  /** The request has joined an attempt that began with another card, which may have paid. */
  | { readonly type: 'second-card-declined' }
  /** A rule refuses the order after its payment, such as the limit of its card. */
  | { readonly type: 'refused'; readonly problem: BookingProblem }
  /** No event is in the log, and none will be. */
  | { readonly type: 'not-written' }
  /** Some events may be in the log. */
  | { readonly type: 'unknown' };

export class StepFailure extends Error {
  readonly failure: Failure;
  /** Of the payment, if it is approved. */
  readonly reference: string | undefined;

  constructor(failure: Failure, reference?: string) {
    super(failure.type);
    this.failure = failure;
    this.reference = reference;
  }
}

/** The seats outlast a challenge by this time, in which a late authentication can still complete its order. */
const CHALLENGE_MARGIN_MS = 30_000;

/**
 * Decides what happens to the seats and the money of an order that has stopped. One question decides: can its events be in
 * the log?
 * - No: the seats and the idempotency key are released, and the payment is cancelled. Seats from a basket return to it.
 *   An order whose payment is not decided yet keeps its seats and waits.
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
  async handle(order: LockedOrder, error: unknown): Promise<unknown> {
    if (!(error instanceof StepFailure)) return error;
    const { failure, reference } = error;
    const isNew = order.type === 'acquired';
    switch (failure.type) {
      case 'declined':
        return this.#decline(order, failure.reason);
      case 'second-card-declined':
        return this.#keep(order, 'withdraw');
      case 'processing':
        return this.#awaitPayment(order, null);
      case 'action-required':
        return this.#awaitPayment(order, failure);
      case 'rate-limited':
        return isNew ? this.refuse(order, paymentProblem(failure)) : this.#keep(order, 'withdraw');
      case 'unavailable':
        if (isOpen(order.challenge) && isUnpublished(order)) return this.#decline(order, 'provider_error');
        if (order.type === 'joined') return this.#keep(order, 'withdraw');
        return (await this.#release(order)) ? paymentProblem(failure) : unknownProblem(order);
      case 'refused':
        if (!isUnpublished(order)) return this.refuse(order, failure.problem);
        return this.#undo(order, failure.problem, reference);
      case 'not-written':
        if (!isNew) return this.#keep(order, 'withdraw');
        // The retry has the same card token, which cannot pay a second time. So the order keeps this payment.
        if (!canPayAgain(order)) return this.#keep(order, 'markUnknown');
        return this.#undo(order, new BookingProblem('RESERVATION_NOT_WRITTEN'), reference);
      case 'unknown':
        return this.#keep(order, 'markUnknown');
    }
  }

  /** Ends a request that has paid and published nothing. */
  async refuse(order: LockedOrder, problem: BookingProblem): Promise<BookingProblem> {
    await (order.type === 'acquired' ? this.#release(order) : this.seatLock.withdraw(order.attempt));
    return problem;
  }

  async #decline(order: LockedOrder, reason: string): Promise<BookingProblem> {
    const problem = paymentProblem({ type: 'declined', reason });
    const isOwn = !isOfEarlierRequest(order, reason);
    await this.#release(order, problem, isOwn);
    if (!isOwn) return new BookingProblem('PAYMENT_UNAVAILABLE');
    this.logger.info({ orderId: order.orderId, reason }, 'payment declined');
    return problem;
  }

  /**
   * P7, P17: the seats stay locked while the bank works or the buyer authenticates. `ChallengeService` then places the order
   * again.
   */
  async #awaitPayment(order: LockedOrder, action: ActionRequired | null): Promise<BookingProblem> {
    const challenge = await this.challenges.open(order, action, isUnpublished(order));
    const leftMs = await this.challenges.timeLeftMs(challenge);
    const needsBuyer = challenge.challengeUrl !== undefined;
    const isAbandoned = needsBuyer && order.request.command.resumption === 'abandon';
    if ((leftMs <= 0 || isAbandoned) && (action !== null || challenge.isUnpublished === true)) {
      const expired = needsBuyer ? 'authentication_expired' : 'expired';
      const problem = paymentProblem({ type: 'declined', reason: isAbandoned ? 'authentication_abandoned' : expired });
      return this.#undo({ ...order, challenge }, problem, challenge.reference);
    }
    if (leftMs <= 0) return this.#keep(order, 'withdraw');
    await this.seatLock.awaitBuyer(order.attempt, leftMs + CHALLENGE_MARGIN_MS);
    return challengeProblem(challenge, action === null, this.provider.isSearching(order.attempt.token));
  }

  async #undo(order: LockedOrder, problem: BookingProblem, reference: string | undefined): Promise<BookingProblem> {
    // The seats come first: unless they are released, the payment belongs to the request that resumes the attempt.
    if (!(await this.#release(order, problem))) return unknownProblem(order);
    const { orderId, attempt, request } = order;
    const attempted = { attemptId: attempt.token, orderId, isTestEvent: request.entry.event.test };
    if (totalOf(order) > 0) await this.provider.cancel(attempted, reference);
    return problem;
  }

  /**
   * Returns false if another request has resumed the attempt, or if Redis is unavailable and a retry will resume it. A retry
   * gets a decline of its `isOwn` card again, so that its token is not used for a second payment.
   */
  async #release(order: LockedOrder, problem?: BookingProblem, isOwn = true): Promise<boolean> {
    const { attempt, orderId, challenge } = order;
    const reason = isOwn && problem?.code === 'PAYMENT_DECLINED' ? String(problem.members['reason']) : undefined;
    try {
      if (!(await this.seatLock.release(attempt, reason))) return false;
      if (isOpen(challenge) && problem !== undefined) {
        // The timer of the challenge repeats this if it fails.
        await this.challenges.end(challenge, { code: problem.code, members: problem.members }).catch(() => {});
      }
      return true;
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

/** Whether it is certain that no earlier request has published the attempt. */
export function isUnpublished({ type, challenge }: LockedOrder): boolean {
  return type === 'acquired' || (isOpen(challenge) && challenge.isUnpublished === true);
}

function canPayAgain(order: LockedOrder): boolean {
  return totalOf(order) === 0 || isReusableCard(order.request.command.payment?.cardToken ?? '');
}

type Refusal = Exclude<Authorization, { readonly type: 'approved' | 'action-required' | 'processing' }>;

export function paymentProblem(failure: Refusal): BookingProblem {
  if (failure.type === 'unavailable') {
    return new BookingProblem('PAYMENT_UNAVAILABLE', undefined, { isRepeatable: failure.isCardUnused });
  }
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
function isOfEarlierRequest({ type, request, challenge }: LockedOrder, reason: string): boolean {
  if (request.command.resumption === undefined) return type === 'joined' || reason === 'cancelled';
  // The search for that payment took long. If the buyer has authenticated it meanwhile, its outcome is the buyer's own.
  return isOpen(challenge) && challenge.hadOtherCard === true && challenge.challengeUrl === undefined;
}

function unknownProblem({ orderId }: LockedOrder): BookingProblem {
  return new BookingProblem('RESERVATION_UNKNOWN', undefined, { members: { orderId } });
}
