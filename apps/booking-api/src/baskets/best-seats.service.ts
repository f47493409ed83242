import { Injectable } from '@nestjs/common';
import { BookingProblem } from '@seatlog/booking';
import { SeatLock } from '@seatlog/seat-lock';
import { createSeatingPlan, HallLayout } from '@seatlog/seating-plans';
import { readCoreShare } from '@seatlog/service/give-way';
import type { Basket, BestSeats, BestSeatsRequest } from '@seatlog/contracts';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import { HallCache } from '../catalogue/hall-cache.ts';
import { assertKnown } from '../checkout/1-check.ts';
import { type BasketCommand, BasketService } from './basket.service.ts';
import { type Allocation, SeatAllocator } from './seat-allocator.ts';

/** Of a `SeatAllocator`. */
const BYTES_PER_SEAT = 200;

export type BestSeatsCommand = Omit<BasketCommand, 'seats'> & BestSeatsRequest;

/** Best available and standing room (E6, E7): picks seats and puts them into the basket. Throws like `BasketService`. */
@Injectable()
export class BestSeatsService {
  readonly #allocators = new HallCache<SeatAllocator>({ bytesPerSeat: BYTES_PER_SEAT });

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
    if (section !== undefined && !entry.hall.hasSection(section)) {
      throw new BookingProblem('NOT_FOUND', `The event has no section ${section}`);
    }
    assertKnown(keep, entry);
    this.baskets.assertMayHold(entry, command);
    const { seatIds: held } = await this.seatLock.readBasket(command.eventId, command.sessionId);
    let kept = keep.filter((seatId) => held.includes(seatId));
    return this.#allocate(entry, {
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

  #allocate({ event, hall }: CatalogueEntry, allocation: Allocation<Basket>): Promise<BestSeats> {
    return this.#allocators.use(
      hall,
      () => new SeatAllocator(new HallLayout(createSeatingPlan(event, hall.unpack())), this.seatLock, readCoreShare()),
      (allocator) => allocator.allocate(allocation),
    );
  }
}
