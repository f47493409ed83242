import { Injectable } from '@nestjs/common';
import { SeatLock } from '@seatlog/seat-lock';
import { ChallengeStore } from '../challenges/challenge-store.ts';
import { HoldLimits, holdLimitProblem, withRoomForOrder } from '../reservations/hold-limits.ts';
import { StepFailure } from './failures.ts';
import { type LockedOrder, totalOf } from './order.ts';
import { type Authorization, paymentRequestOf, ProviderCalls } from './provider-calls.ts';

export interface Payment {
  readonly reference: string;
}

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
    private readonly holdLimits: HoldLimits,
    private readonly seatLock: SeatLock,
  ) {}

  async pay(order: LockedOrder): Promise<Payment> {
    if (totalOf(order) === 0) return NO_PAYMENT;
    const result = await order.request.command.timer.measure('payment', this.#authorizeOnce(order));
    if (result.type === 'approved' || result.type === 'action-required') await this.#limitCard(order, result);
    if (result.type !== 'approved') throw new StepFailure(result);
    return result;
  }

  /** P4: after an unknown outcome, the payment is looked up before anything is repeated or undone. */
  async #authorizeOnce(order: LockedOrder): Promise<Authorization> {
    const request = paymentRequestOf(order.request, { ...order, attemptId: order.attempt.token });
    if (order.type !== 'acquired') {
      const earlier = await this.provider.find(request, await this.challenges.referenceOf(order));
      if (earlier !== null) return earlier;
    }
    const result = await this.provider.authorize(request);
    return result.type === 'no-response' ? ((await this.provider.find(request)) ?? result) : result;
  }

  /** The tokens of a real card differ with each use, so only the provider can tell which card this is. */
  async #limitCard(
    order: LockedOrder,
    { cardFingerprint }: { readonly cardFingerprint: string | null },
  ): Promise<void> {
    if (cardFingerprint === null || order.type !== 'acquired') return;
    const holders = withRoomForOrder(this.holdLimits.cardHolders(cardFingerprint), order.request.entry.event);
    const overLimit = holders.length === 0 ? null : await this.seatLock.addHolders(order.attempt, holders);
    if (overLimit !== null) throw new StepFailure({ type: 'refused', problem: holdLimitProblem(overLimit) });
  }
}
