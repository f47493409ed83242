/**
 * Decides what happens to the seats and the money of an order that has stopped. Pure. One question decides: can its events
 * be in the log?
 * - No: the seats and the idempotency key are released, and the payment is cancelled. Seats from a basket return to it.
 *   An order keeps them while its payment is not decided, or if its card token could not pay again.
 * - Perhaps: seats and payment stay, and a retry with the same key resumes the attempt with the same ids. This includes
 *   every resumed attempt, because an earlier request may have published it, unless the provider says that it is unpaid.
 *
 * If no retry comes, the locks expire, and fulfilment cancels the payment after `PAYMENT_ORPHAN_AGE_MS`.
 */
import { BookingProblem } from '@seatlog/booking';
import { isReusableCard } from '@seatlog/payments';
import type { Authorization } from './authorization.ts';
import { challengeProblem, isOpen, type OpenChallenge } from './challenge-store.ts';
import { type LockedOrder, totalOf } from './order.ts';

/** What can stop an order after its seats are locked. */
export type Failure =
  | Extract<Authorization, { readonly type: 'declined' | 'rate-limited' | 'unavailable' }>
  | UndecidedPayment
  /** The request has joined an attempt that began with another card, which may have paid. */
  | { readonly type: 'second-card-declined' }
  /** A rule refuses the request before it has called the provider, such as a total that has changed. */
  | { readonly type: 'refused-unpaid'; readonly problem: BookingProblem }
  /** A rule refuses the order after its payment, such as the limit of its card. */
  | { readonly type: 'refused'; readonly problem: BookingProblem }
  /** No event is in the log, and none will be. */
  | { readonly type: 'not-written' }
  /** Some events may be in the log. */
  | { readonly type: 'unknown' };

/**
 * The bank is still working, the provider has not responded in time, or the buyer must authenticate. The request is stored
 * as `challenge`.
 */
export interface UndecidedPayment {
  readonly type: 'undecided';
  readonly waitsFor: 'bank' | 'buyer';
  readonly challenge: OpenChallenge;
  readonly timeLeftMs: number;
  /** The provider has stored a server error, so this process searches for the payment. */
  readonly isSearching: boolean;
}

/** `response` is what the client gets. */
export type Ending =
  | Release
  /** Seats and money stay for a retry, and the locks last as long as this request has made them. */
  | { readonly type: 'keep'; readonly response: BookingProblem }
  /** Like `keep`, but this request has published nothing, so the locks expire as if it had not come. */
  | { readonly type: 'withdraw'; readonly response: BookingProblem }
  /** Seats and money stay until the payment is decided. `ChallengeService` then places the order again. */
  | { readonly type: 'wait'; readonly response: BookingProblem; readonly holdMs: number };

/** The seats become free, or return to their basket. */
export interface Release {
  /** `undo` also cancels the payment. After `release`, no money is reserved. */
  readonly type: 'release' | 'undo';
  readonly response: BookingProblem;
  /** The response instead, if another request has resumed the attempt or Redis is unavailable. */
  readonly responseIfLocked?: BookingProblem;
  /** Ends the open challenge of the attempt, if it has one. */
  readonly outcome?: BookingProblem;
  /** A retry gets this decline again, so that its card token is not used for a second payment. */
  readonly declineReason?: string;
}

/** The seats outlast a challenge by this time, in which a late authentication can still complete its order. */
const CHALLENGE_MARGIN_MS = 30_000;

export function endingOf(order: LockedOrder, failure: Failure): Ending {
  const isFirstRequest = order.type === 'acquired';
  switch (failure.type) {
    case 'refused-unpaid':
      return { type: isFirstRequest ? 'release' : 'withdraw', response: failure.problem };
    case 'declined':
      return decline(order, failure.reason);
    case 'second-card-declined':
      return leaveUnknown(order, 'withdraw');
    case 'undecided':
      return awaitPayment(order, failure);
    case 'rate-limited':
      return isFirstRequest ? { type: 'release', response: paymentProblem(failure) } : leaveUnknown(order, 'withdraw');
    // The provider has authorized nothing for this attempt, so no request can have published it.
    case 'unavailable':
      if (isOpen(order.challenge) && isUnpublished(order)) return decline(order, 'provider_error');
      if (order.type === 'joined') return leaveUnknown(order, 'withdraw');
      return { type: 'release', response: paymentProblem(failure), responseIfLocked: unknownProblem(order) };
    case 'refused':
      return isUnpublished(order) ? undo(order, failure.problem) : { type: 'withdraw', response: failure.problem };
    case 'not-written':
      if (!isFirstRequest) return leaveUnknown(order, 'withdraw');
      // The retry has the same card token, which cannot pay a second time. So the order keeps this payment.
      if (!canPayAgain(order)) return leaveUnknown(order, 'keep');
      return undo(order, new BookingProblem('RESERVATION_NOT_WRITTEN'));
    case 'unknown':
      return leaveUnknown(order, 'keep');
  }
}

function decline(order: LockedOrder, reason: string): Release {
  const outcome = paymentProblem({ type: 'declined', reason });
  if (isOfEarlierRequest(order, reason)) {
    return { type: 'release', response: new BookingProblem('PAYMENT_UNAVAILABLE'), outcome };
  }
  return { type: 'release', response: outcome, outcome, declineReason: reason };
}

function undo(order: LockedOrder, problem: BookingProblem): Release {
  return { type: 'undo', response: problem, responseIfLocked: unknownProblem(order), outcome: problem };
}

function leaveUnknown(order: LockedOrder, type: 'keep' | 'withdraw'): Ending {
  return { type, response: unknownProblem(order) };
}

/** P7, P17: the seats stay locked while the bank works or the buyer authenticates, until the time is over. */
function awaitPayment(order: LockedOrder, { waitsFor, challenge, timeLeftMs, isSearching }: UndecidedPayment): Ending {
  const needsBuyer = challenge.challengeUrl !== undefined;
  const isAbandoned = needsBuyer && order.request.command.resumption === 'abandon';
  const isUnpaid = waitsFor === 'buyer' || challenge.isUnpublished === true;
  if ((timeLeftMs <= 0 || isAbandoned) && isUnpaid) {
    const expired = needsBuyer ? 'authentication_expired' : 'expired';
    const reason = isAbandoned ? 'authentication_abandoned' : expired;
    return { ...undo(order, paymentProblem({ type: 'declined', reason })), declineReason: reason };
  }
  if (timeLeftMs <= 0) return leaveUnknown(order, 'withdraw');
  const response = challengeProblem(challenge, waitsFor === 'bank', isSearching);
  return { type: 'wait', response, holdMs: timeLeftMs + CHALLENGE_MARGIN_MS };
}

/** Whether it is certain that no earlier request has published the attempt. */
export function isUnpublished({ type, challenge }: LockedOrder): boolean {
  return type === 'acquired' || (isOpen(challenge) && challenge.isUnpublished === true);
}

/** Only the tokens of test cards are reusable. That of a real card pays once. */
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
