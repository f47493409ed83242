import { Injectable } from '@nestjs/common';
import type { PaymentRequest } from '@seatlog/payments';
import type { Authorization } from './authorization.ts';
import { ChallengeStore, isOpen } from './challenge-store.ts';
import { isUnpublished } from './endings.ts';
import { StepFailure, type Stop } from './failures.ts';
import { type LockedOrder, type OrderCommand, totalOf } from './order.ts';
import { SeatLimits } from './ports.ts';
import { paymentRequestOf, ProviderCalls } from './provider-calls.ts';

export interface Payment {
  readonly reference: string;
}

type Approval = Extract<Authorization, { readonly type: 'approved' }>;

const NO_PAYMENT: Payment = { reference: 'free' };

/**
 * Step 3: reserves the money on the card. Nothing is taken until the database has decided.
 *
 * The attempt's token is the provider's idempotency key. It stays the same when a request resumes the attempt, so an
 * attempt has one payment, however often it is repeated.
 */
@Injectable()
export class PayStep {
  constructor(
    private readonly provider: ProviderCalls,
    private readonly challenges: ChallengeStore,
    private readonly limits: SeatLimits,
  ) {}

  async pay(order: LockedOrder): Promise<Payment> {
    if (totalOf(order) === 0) return NO_PAYMENT;
    const { refusal } = order.request;
    // The sale was postponed while the order waited for the bank or for 3-D Secure.
    if (refusal?.code === 'SALE_NOT_STARTED' && isUnpublished(order)) {
      throw new StepFailure({ type: 'refused', problem: refusal }, order.challenge?.reference);
    }
    const result = await order.request.command.timer.measure('payment', this.#authorize(order));
    if (result.type === 'approved' || result.type === 'action-required') await this.#limitCard(order, result);
    if (result.type !== 'approved') throw new StepFailure(result);
    if (isOpen(order.challenge)) await this.challenges.approve(order.challenge, result.reference);
    return result;
  }

  async #authorize(order: LockedOrder): Promise<Approval | Stop> {
    const { request } = order;
    const result = await (order.type === 'acquired'
      ? this.provider.authorize(callOf(order, request.command), null)
      : this.#authorizeAgain(order));
    if (result.type === 'unavailable' && request.isCardSentEarly) return { ...result, isCardUnused: false };
    return result.type === 'ended' ? { type: 'declined', reason: result.reason } : result;
  }

  /**
   * P17: a later request of the attempt gets the decision on the first one's payment, and starts no second one. A payment
   * that is already captured counts as approved.
   */
  async #authorizeAgain(order: LockedOrder): Promise<Authorization | Stop> {
    const { challenge } = order;
    if (challenge !== null && !isOpen(challenge) && 'code' in challenge.outcome) {
      const { reason } = challenge.outcome.members;
      return { type: 'ended', reason: typeof reason === 'string' ? reason : 'cancelled' };
    }
    // A challenge has stored the request that began the payment, with its card token.
    const command = isOpen(challenge) ? challenge.command : order.request.command;
    const hadOtherCard = isOpen(challenge) ? challenge.hadOtherCard === true : order.type === 'joined';
    const earlier = { reference: challenge?.reference, hadOtherCard };
    const result = await this.provider.authorize(callOf(order, command), earlier);
    return result.type === 'declined' && hadOtherCard ? { type: 'second-card-declined' } : result;
  }

  /** The tokens of a real card differ with each use, so only the provider can tell which card this is. */
  async #limitCard(
    order: LockedOrder,
    { cardFingerprint, reference }: { readonly cardFingerprint: string | null; readonly reference: string },
  ): Promise<void> {
    if (cardFingerprint === null || !isUnpublished(order) || order.challenge?.reference !== undefined) return;
    const problem = await this.limits.checkCard(order, cardFingerprint);
    if (problem !== null) throw new StepFailure({ type: 'refused', problem }, reference);
  }
}

function callOf(order: LockedOrder, command: Omit<OrderCommand, 'timer'>): PaymentRequest {
  return paymentRequestOf({ entry: order.request.entry, command }, { ...order, attemptId: order.attempt.token });
}
