import { randomUUID } from 'node:crypto';
import { Injectable } from '@nestjs/common';
import { type AcquireRequest, type AcquireResult, type OverLimit, SeatLock } from '@seatlog/seat-lock';
import { paymentProblem } from '../checkout/endings.ts';
import { refusalOf } from '../checkout/lock-problems.ts';
import { type CheckedRequest, totalOf } from '../checkout/order.ts';
import { paymentRequestOf, ProviderCalls } from '../checkout/provider-calls.ts';
import { yieldsToPayment } from './hold-limits.ts';

/**
 * Lets a buyer order although too many unpaid seats are held from the same address: the card is authorized first, and the
 * seats are locked afterwards. A client that never pays therefore blocks no seats. A card that needs 3-D Secure is
 * refused, because its seats would be held without a payment. If the bank is slow, the order gets its seats and waits like
 * any other, because the buyer cannot cause that.
 */
@Injectable()
export class CardCheck {
  constructor(
    private readonly seatLock: SeatLock,
    private readonly provider: ProviderCalls,
  ) {}

  async acquireAfterPayment(request: CheckedRequest, lock: AcquireRequest, limit: OverLimit): Promise<AcquireResult> {
    const { orderId, entry, seatIds } = request;
    const basket = await this.seatLock.readBasket(lock.eventId, lock.sessionId);
    const kept = basket.token === lock.basketToken ? basket.prices : undefined;
    const seats = seatIds.map((seatId) => ({ seatId, amount: kept?.get(seatId) ?? entry.prices.get(seatId) ?? 0 }));
    const refusal = refusalOf(request, seats, true);
    if (refusal !== null) throw refusal;
    const holders = lock.holders?.filter((holder) => !yieldsToPayment(holder)) ?? [];
    if (totalOf({ seats }) === 0) return this.seatLock.acquire({ ...lock, holders });

    // The attempt gets the same token, so step 3 finds this payment. A card token can be used only once.
    const token = randomUUID();
    const payment = paymentRequestOf(request, { attemptId: token, orderId, seats });
    request.isCardSentEarly = true;
    const authorization = await this.provider.authorize(payment);
    const mayLock = authorization.type === 'approved' || authorization.type === 'processing';
    if (!mayLock && authorization.type !== 'action-required') throw paymentProblem(authorization);
    const result = mayLock ? await this.seatLock.acquire({ ...lock, holders, token }) : limit;
    if (result.type !== 'acquired') {
      await this.provider.cancel(payment, 'reference' in authorization ? authorization.reference : undefined);
    }
    return result;
  }
}
