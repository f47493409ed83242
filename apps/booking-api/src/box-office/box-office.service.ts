import { Injectable } from '@nestjs/common';
import { BookingProblem, normalizeSeatIds, orderIdOf } from '@seatlog/booking';
import type { IssueRequest } from '@seatlog/contracts';
import { describeSeat, type HallSeat } from '@seatlog/seating-plans';
import { CatalogueService } from '../catalogue/catalogue.service.ts';
import { assertKnown } from '../checkout/1-check.ts';
import { LockStep } from '../checkout/2-lock.ts';
import { PublishStep } from '../checkout/4-publish.ts';
import { RespondStep } from '../checkout/5-respond.ts';
import { CheckoutFailures } from '../checkout/failures.ts';
import type { CheckedRequest, CheckoutResponse, OrderCommand } from '../checkout/order.ts';
import { StepTimer } from '../checkout/step-timer.ts';

/** Issues the orders of an operator (E21). This is the checkout with checks of its own, and without the payment. */
@Injectable()
export class BoxOfficeService {
  constructor(
    private readonly catalogue: CatalogueService,
    private readonly locks: LockStep,
    private readonly log: PublishStep,
    private readonly responses: RespondStep,
    private readonly failures: CheckoutFailures,
  ) {}

  async issue(eventId: string, request: IssueRequest): Promise<CheckoutResponse> {
    const order = await this.locks.lock(this.#check(toCommand(eventId, request), request.kind === 'guest'));
    if (order.type === 'placed-before') return this.responses.replay(order);
    const payment = { reference: request.kind };
    try {
      return await this.responses.respond(order, payment, await this.log.publish(order, payment));
    } catch (failure) {
      // Without amounts, because the provider has nothing to cancel.
      const seats = order.seats.map((seat) => ({ ...seat, amount: 0 }));
      throw await this.failures.handle({ ...order, seats }, failure);
    }
  }

  /** An operator is bound neither by the times of the sale, nor by its queue and limits, and can use blocked seats. */
  #check(command: OrderCommand, isFree: boolean): CheckedRequest {
    const { event, hall, parkedSeats } = this.catalogue.find(command.eventId);
    const seatIds = normalizeSeatIds(command.seats);
    if (seatIds === null) throw new BookingProblem('VALIDATION', 'seats: each seat may appear only once');
    const prices = new Map<string, number>();
    for (const seatId of seatIds) {
      const price = hall.prices.get(seatId) ?? hall.blocked.get(seatId);
      if (price !== undefined) prices.set(seatId, isFree ? 0 : price);
    }
    const entry = { event, parkedSeats, prices };
    assertKnown(seatIds, entry);
    const refusal = event.cancelledAt
      ? new BookingProblem('SALE_ENDED', 'The event has been cancelled')
      : priceProblem(isFree ? [] : hall.withoutPrice(seatIds));
    return { command, entry, orderId: orderIdOf(command), seatIds, needsPlace: false, mayStart: true, refusal };
  }
}

function priceProblem(unpriced: readonly HallSeat[]): BookingProblem | null {
  if (unpriced.length === 0) return null;
  const names = unpriced.map(describeSeat).join('; ');
  const detail = `A seat without a price cannot be sold (${names}). Issue it to a guest, or give it a price in the event file`;
  return new BookingProblem('VALIDATION', detail, { members: { seats: unpriced.map(({ seatId }) => seatId) } });
}

function toCommand(eventId: string, { kind, key, ...request }: IssueRequest): OrderCommand {
  return {
    ...request,
    eventId,
    userId: kind,
    // Each order has its own session. Otherwise two operators who choose the same seats would share one order.
    sessionId: `issued-${key}`,
    isSessionDerived: true,
    idempotencyKey: key,
    // The kind takes the place of the card, so a retry cannot change it.
    payment: { method: 'card', cardToken: kind },
    address: '',
    origin: '',
    timer: new StepTimer(),
  };
}
