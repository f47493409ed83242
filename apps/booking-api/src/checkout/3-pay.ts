import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { declinedProblem, StepFailure } from './failures.ts';
import { type AdmittedRequest, type LockedOrder, totalOf } from './order.ts';
import { ProviderCalls } from './provider-calls.ts';

export interface Payment {
  readonly reference: string;
}

/** Step 3: reserves the money on the card. Nothing is taken until the database has decided. */
@Injectable()
export class PayStep {
  constructor(private readonly provider: ProviderCalls) {}

  async pay(order: LockedOrder): Promise<Payment> {
    const { orderId, userId, currency, attempt } = order;
    const { payment, timer } = order.request.command;
    // The attempt's token identifies the payment, so a request that resumes the attempt refers to the same payment.
    const request = { attemptId: attempt.token, orderId, userId, amount: totalOf(order), currency, ...payment };
    const result = await timer.measure('payment', this.provider.authorize(request));
    if (result === null) throw new StepFailure({ type: 'no-payment' });
    if (result.type === 'declined') throw new StepFailure(result);
    return result;
  }

  /**
   * Throws unless the card can pay for the order. No seat is locked in the meantime, so a client that never pays cannot
   * block seats, and buyers at the same address can still buy.
   */
  async checkCard({ command, entry, orderId, seatIds }: AdmittedRequest): Promise<void> {
    const { userId, payment } = command;
    const amount = seatIds.reduce((total, seatId) => total + (entry.prices.get(seatId) ?? 0), 0);
    const request = { attemptId: randomUUID(), orderId, userId, amount, currency: entry.event.currency, ...payment };
    const result = await this.provider.authorize(request);
    if (result?.type === 'declined') throw declinedProblem(result.reason);
    await this.provider.cancel(request.attemptId, orderId);
    if (result === null) throw new BookingProblem('PAYMENT_UNAVAILABLE');
  }
}
