import { Injectable } from '@nestjs/common';
import type { BookingProblem } from '@seatlog/booking';
import { type AcquireRequest, type AcquireResult, SeatLock } from '@seatlog/seat-lock';
import { holdLimitProblem } from '../checkout/lock-problems.ts';
import type { CheckedRequest, LockedOrder } from '../checkout/order.ts';
import { SeatLimits } from '../checkout/ports.ts';
import { CardCheck } from './card-check.ts';
import { HoldLimits, withRoomForOrder, yieldsToPayment } from './hold-limits.ts';

/** Applies the limits per session, card and address to the checkout. A subclass can pass further `holders` to `acquire`. */
@Injectable()
export class BuyerLimits extends SeatLimits {
  constructor(
    seatLock: SeatLock,
    private readonly limits: HoldLimits,
    private readonly cardCheck: CardCheck,
  ) {
    super(seatLock);
  }

  override async acquire(request: CheckedRequest, lock: AcquireRequest): Promise<AcquireResult> {
    const result = await this.#acquireWithinLimits(request, lock);
    const { email, address } = request.command;
    // The mails of the order count against this address. Those of a test event never leave the system.
    if ('attempt' in result && email && !request.entry.event.test && this.limits.knowsAddresses) {
      await this.seatLock.mails.saveAddress(result.attempt.orderId, address).catch((error: unknown) => {
        if (result.type === 'acquired') this.seatLock.releaseLater(result.attempt);
        throw error;
      });
    }
    return result;
  }

  async #acquireWithinLimits(request: CheckedRequest, lock: AcquireRequest): Promise<AcquireResult> {
    const { sessionId, address, payment } = request.command;
    const isFree = request.seatIds.every((seatId) => request.entry.prices.get(seatId) === 0);
    const holders = [
      ...(lock.holders ?? []),
      ...(isFree ? this.limits.freeHolders(address) : []),
      ...this.limits.holders(sessionId, address, payment?.cardToken),
    ];
    const limited = { ...lock, holders: withRoomForOrder(holders, request.entry.event) };
    const result = await this.seatLock.acquire(limited);
    if (result.type !== 'over-limit' || !yieldsToPayment(result.holder)) return result;
    request.command.timer.begin('payment');
    return this.cardCheck.acquireAfterPayment(request, limited, result);
  }

  override async checkCard({ attempt, request }: LockedOrder, cardFingerprint: string): Promise<BookingProblem | null> {
    const holders = withRoomForOrder(this.limits.cardHolders(cardFingerprint), request.entry.event);
    const overLimit = holders.length === 0 ? null : await this.seatLock.addHolders(attempt, holders);
    return overLimit && holdLimitProblem(overLimit);
  }
}
