import { Injectable } from '@nestjs/common';
import { BookingProblem, saleProblem } from '@seatlog/booking';
import { type Prices, SeatLock } from '@seatlog/seat-lock';
import type { Basket, CurrentBasket, Extension } from '@seatlog/contracts';
import { type CatalogueEntry, CatalogueService } from '../catalogue/catalogue.service.ts';
import { assertKnown, sizeProblem } from '../checkout/1-check.ts';
import { ChallengeStore } from '../checkout/challenge-store.ts';
import { holdLimitProblem } from '../checkout/lock-problems.ts';
import { HoldLimits, withRoomForOrder } from '../limits/hold-limits.ts';
import { WaitingRoomService } from '../waiting-room/waiting-room.service.ts';

const bySeatNumber = new Intl.Collator('en', { numeric: true }).compare;

export interface BasketCommand {
  readonly sessionId: string;
  /** Address of the client. */
  readonly address: string;
  readonly eventId: string;
  /** All seats that the basket should contain. */
  readonly seats: readonly string[];
  readonly token?: string | undefined;
  /** If a seat is refused, the basket stays as it is, and only `refused` of the result counts. */
  readonly isAllOrNone?: boolean;
}

/** Holds seats for a buyer who has not paid yet. Throws a `BookingProblem`, or a `SeatLockError` if Redis is unavailable. */
@Injectable()
export class BasketService {
  constructor(
    private readonly catalogue: CatalogueService,
    private readonly seatLock: SeatLock,
    private readonly holdLimits: HoldLimits,
    private readonly waitingRoom: WaitingRoomService,
    private readonly challenges: ChallengeStore,
  ) {}

  async read(sessionId: string, eventId: string): Promise<CurrentBasket> {
    const entry = this.catalogue.find(eventId);
    const [{ token, hold, seatIds, prices }, challenges] = await Promise.all([
      this.seatLock.readBasket(eventId, sessionId),
      this.challenges.openOrders(sessionId, eventId),
    ]);
    const sorted = seatIds.toSorted(bySeatNumber);
    if (token !== undefined && sorted.length > 0)
      return { token, ...priced(sorted, prices, entry), ...hold, challenges };
    return {
      token: null,
      ...priced([], prices, entry),
      heldUntil: hold.now,
      now: hold.now,
      extensionsLeft: 0,
      challenges,
    };
  }

  async put({ sessionId, address, eventId, seats, token, isAllOrNone }: BasketCommand): Promise<Basket> {
    const entry = this.catalogue.find(eventId);
    if (new Set(seats).size < seats.length) {
      throw new BookingProblem('VALIDATION', 'seats: each seat may appear only once');
    }
    assertKnown(seats, entry);
    const tooMany = sizeProblem(seats.length, entry);
    if (tooMany !== null) throw tooMany;
    if (seats.length > 0) this.assertMayHold(entry, { sessionId, token });
    const parked = seats.filter((seatId) => entry.parkedSeats.has(seatId));
    const seatIds = seats.filter((seatId) => !entry.parkedSeats.has(seatId));
    const holders = withRoomForOrder(this.holdLimits.holders(sessionId, address), entry.event);
    const result = await this.seatLock.putBasket({
      eventId,
      sessionId,
      seatIds,
      token,
      holders,
      isAllOrNone,
      prices: entry.prices,
      maxHoldMs: this.waitingRoom.maxHoldMs(eventId),
    });
    if (result.type === 'over-limit') throw holdLimitProblem(result);
    if (result.type === 'gone') throw new BookingProblem('BASKET_GONE');
    if (result.type === 'not-loaded') {
      void this.catalogue.refresh();
      throw new BookingProblem('SEAT_MAP_WARMING');
    }
    const refused = [
      ...result.refused.map(({ seatId, state }) => ({ seatId, state })),
      ...parked.map((seatId) => ({ seatId, state: 'HELD' as const })),
    ];
    const refusedIds = new Set(refused.map(({ seatId }) => seatId));
    const held = seats.filter((seatId) => !refusedIds.has(seatId));
    return { token: result.token, ...priced(held, result.keptPrices, entry), refused, ...result.hold };
  }

  /** Throws unless the event is on sale and it is the buyer's turn. */
  assertMayHold(entry: CatalogueEntry, { sessionId, token }: Pick<BasketCommand, 'sessionId' | 'token'>): void {
    assertOnSale(entry);
    const { mayStart } = this.waitingRoom.turnOf({ eventId: entry.event.eventId, sessionId, basketToken: token });
    if (!mayStart) throw new BookingProblem('PLACE_REQUIRED');
  }

  async extend(sessionId: string, eventId: string, token: string): Promise<Extension> {
    assertOnSale(this.catalogue.find(eventId));
    const result = await this.seatLock.extendBasket(eventId, sessionId, token);
    if (result.type === 'gone') throw new BookingProblem('BASKET_GONE');
    if (result.type === 'none-left') throw new BookingProblem('NO_EXTENSION_LEFT');
    return result.hold;
  }
}

/** P9: seats that were in the basket before keep their prices. */
function priced(
  seatIds: readonly string[],
  kept: Prices,
  { event, prices }: CatalogueEntry,
): Pick<Basket, 'seats' | 'total'> {
  const { currency } = event;
  const seats = seatIds.map((seatId) => ({
    seatId,
    price: { amount: kept.get(seatId) ?? prices.get(seatId) ?? 0, currency },
  }));
  return { seats, total: { amount: seats.reduce((sum, { price }) => sum + price.amount, 0), currency } };
}

function assertOnSale({ event }: CatalogueEntry): void {
  const problem = saleProblem(event, Date.now());
  if (problem !== null) throw problem;
}
