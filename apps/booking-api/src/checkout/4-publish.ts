import { Injectable } from '@nestjs/common';
import { BookingProblem, detailsOf, reservationCreatedEvents } from '@seatlog/booking';
import type { Payment } from './3-pay.ts';
import { StepFailure } from './failures.ts';
import type { LockedOrder } from './order.ts';
import { BuyerQueue } from './ports.ts';
import { ReservationPublisher, type WrittenRecord } from './reservation-publisher.ts';

/** Step 4: writes one event per seat to the log. From then on, the order has an outcome, whatever crashes. */
@Injectable()
export class PublishStep {
  constructor(
    private readonly publisher: ReservationPublisher,
    private readonly queue: BuyerQueue,
  ) {}

  /** Returns the records in the order of the seats. */
  async publish(order: LockedOrder, payment: Payment): Promise<readonly WrittenRecord[]> {
    const { needsPlace, command } = order.request;
    if (needsPlace) await this.#usePlace(order, payment);
    const events = reservationCreatedEvents(order, {
      ...detailsOf(command),
      paymentReference: payment.reference,
      lockedUntil: order.attempt.lockedUntil,
      occurredAt: Date.now(),
      sessionId: command.isSessionDerived ? undefined : command.sessionId,
      hasEmail: command.email || command.hasEmail ? true : undefined,
    });
    // The orders of a queue have waited for each other to use their places.
    const outcome = await command.timer.measure('publish', this.publisher.publish(events, { lingers: !needsPlace }));
    if (outcome.type === 'written') return outcome.records;
    // A used place is only valid for this order, so the order keeps its seats until a retry succeeds.
    throw new StepFailure({ type: needsPlace ? 'unknown' : outcome.type }, payment.reference);
  }

  /** Follows the payment, so that a declined card does not cost the buyer the place in the queue. */
  async #usePlace({ request, orderId }: LockedOrder, { reference }: Payment): Promise<void> {
    const isUsable = await this.queue.usePlace(request.command, orderId).catch(() => null);
    if (isUsable === null) throw new StepFailure({ type: 'unknown' });
    if (!isUsable) throw new StepFailure({ type: 'refused', problem: new BookingProblem('PLACE_REQUIRED') }, reference);
  }
}
