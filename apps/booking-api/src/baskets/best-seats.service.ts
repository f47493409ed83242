import { Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import { createSeatingPlan, type Hall, HallLayout } from '@seatlog/seating-plans';
import { readCoreShare } from '@seatlog/service/give-way';
import type { BestSeats, BestSeatsRequest } from '@seatlog/contracts';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import { assertKnown } from '../checkout/1-check.ts';
import { type BasketCommand, BasketService } from './basket.service.ts';
import { SeatAllocator } from './seat-allocator.ts';

export type BestSeatsCommand = Omit<BasketCommand, 'seats'> & BestSeatsRequest;

/** Best available and standing room (E6, E7): picks seats and puts them into the basket. Throws like `BasketService`. */
@Injectable()
export class BestSeatsService {
  /** Created by the first request, and dropped with the hall when its event changes or ends. */
  readonly #allocators = new WeakMap<Hall, SeatAllocator>();

  constructor(
    private readonly catalogue: CatalogueService,
    private readonly baskets: BasketService,
    private readonly seatLock: SeatLock,
  ) {}

  async pick({ count, price, maxPrice, section, keep = [], ...command }: BestSeatsCommand): Promise<BestSeats> {
    const entry = this.catalogue.find(command.eventId);
    const { maxSeatsPerOrder } = entry.event;
    if (count + keep.length > maxSeatsPerOrder) {
      throw new BookingProblem('VALIDATION', `count: an order of this event can have up to ${maxSeatsPerOrder} seats`);
    }
    if (section !== undefined && !entry.hall.sections.some(({ name }) => name === section)) {
      throw new BookingProblem('NOT_FOUND', `The event has no section ${section}`);
    }
    assertKnown(keep, entry);
    this.baskets.assertMayHold(entry, command);
    const { seatIds: held } = await this.seatLock.readBasket(command.eventId, command.sessionId);
    let kept = keep.filter((seatId) => held.includes(seatId));
    return this.#allocatorOf(entry).allocate({
      wish: { count, price, maxPrice, section },
      own: new Set(held.filter((seatId) => !kept.includes(seatId))),
      excluded: entry.parkedSeats.union(new Set(kept)),
      hold: async (picked) => {
        const basket = await this.baskets.put({ ...command, seats: [...kept, ...picked], isAllOrNone: true });
        kept = kept.filter((seatId) => !basket.refused.some((refused) => refused.seatId === seatId));
        return basket;
      },
    });
  }

  #allocatorOf({ event, hall }: CatalogueEntry): SeatAllocator {
    const allocator =
      this.#allocators.get(hall) ??
      new SeatAllocator(new HallLayout(createSeatingPlan(event, hall)), this.seatLock, readCoreShare());
    this.#allocators.set(hall, allocator);
    return allocator;
  }
}
