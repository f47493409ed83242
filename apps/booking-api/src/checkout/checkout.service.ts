import { Injectable } from '@nestjs/common';
import { CheckStep } from './1-check.ts';
import { LockStep } from './2-lock.ts';
import { PayStep } from './3-pay.ts';
import { PublishStep } from './4-publish.ts';
import { RespondStep } from './5-respond.ts';
import { CheckoutFailures } from './failures.ts';
import type { CheckoutResponse, OrderCommand } from './order.ts';

/**
 * Places an order. It never queries the database: the worker decides later who gets the seats, so the response only
 * promises that there will be an outcome. A retry gets the stored response, or else runs all steps again, which are
 * idempotent.
 */
@Injectable()
export class CheckoutService {
  constructor(
    private readonly checks: CheckStep,
    private readonly locks: LockStep,
    private readonly payments: PayStep,
    private readonly log: PublishStep,
    private readonly responses: RespondStep,
    private readonly failures: CheckoutFailures,
  ) {}

  /** Throws a `BookingProblem`, or a `SeatLockError` if Redis is unavailable. */
  async placeOrder(command: OrderCommand): Promise<CheckoutResponse> {
    const request = this.checks.check(command);
    const order = await this.locks.lock(request);
    if (order.type === 'placed-before') return this.responses.replay(order);
    try {
      const payment = await this.payments.pay(order);
      const records = await this.log.publish(order, payment);
      return await this.responses.respond(order, payment, records);
    } catch (failure) {
      throw await this.failures.handle(order, failure);
    }
  }
}
