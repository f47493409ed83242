import { Injectable } from '@nestjs/common';
import { BookingProblem, normalizeSeatIds, orderIdOf, saleProblem } from '@seatlog/booking';
import type { CheckedRequest, EventOnSale, OrderCommand } from './order.ts';
import { BuyerQueue, Catalogue } from './ports.ts';

/** Step 1: checks the seats, the contact, the times of the sale and the buyer's turn in the queue, all in memory. */
@Injectable()
export class CheckStep {
  constructor(
    private readonly catalogue: Catalogue,
    private readonly queue: BuyerQueue,
  ) {}

  check(command: OrderCommand): CheckedRequest {
    const entry = this.catalogue.find(command.eventId);
    const seatIds = normalizeSeatIds(command.seats);
    if (seatIds === null) throw new BookingProblem('VALIDATION', 'seats: each seat may appear only once');
    assertKnown(seatIds, entry);
    const invalid = sizeProblem(seatIds.length, entry) ?? contactProblem(command, entry);
    const refusal = saleProblem(entry.event, Date.now()) ?? invalid;
    // Otherwise early requests would lock seats when the sale starts. A resumed order has seats to release.
    if (refusal?.code === 'SALE_NOT_STARTED' && command.resumption === undefined) throw refusal;
    const orderId = orderIdOf(command);
    const turn = this.queue.turnOf(command, orderId);
    // The event's rules may have become stricter since the first attempt of a retry.
    const mayStart = invalid === null && command.resumption === undefined && turn.mayStart;
    return { command, entry, orderId, seatIds, needsPlace: turn.needsPlace, mayStart, refusal };
  }
}

/** Throws `NOT_FOUND` if the event does not have all these seats. */
export function assertKnown(seatIds: readonly string[], entry: EventOnSale): void {
  const unknown = seatIds.filter((seatId) => !entry.prices.has(seatId));
  if (unknown.length > 0) throw new BookingProblem('NOT_FOUND', 'Unknown seats', { members: { seats: unknown } });
}

/** Returns why an order or a basket cannot have this many seats, or null. */
export function sizeProblem(count: number, { event: { maxSeatsPerOrder } }: EventOnSale): BookingProblem | null {
  if (count <= maxSeatsPerOrder) return null;
  const message = `this event allows at most ${maxSeatsPerOrder} per order`;
  return new BookingProblem('VALIDATION', `seats: ${message}`, { members: { issues: [{ field: 'seats', message }] } });
}

/** An order that waits for its bank has been checked when it started. */
function contactProblem(command: OrderCommand, { event }: EventOnSale): BookingProblem | null {
  if (event.requireContact !== true || command.resumption !== undefined) return null;
  const message = 'required for this event';
  const issues = (['name', 'email'] as const).filter((field) => !command[field]).map((field) => ({ field, message }));
  if (issues.length === 0) return null;
  const detail = `${issues.map(({ field }) => field).join(', ')}: ${message}`;
  return new BookingProblem('VALIDATION', detail, { members: { issues } });
}
