/** Buyers who behave like the page. */
import type { JournalEntry } from '@seatlog/audit';
import { SeededRandom } from '@seatlog/runtime/testing';
import {
  type BookingApi,
  Buyer,
  type Habits,
  type Order,
  outcomeOf,
  SeatMap,
  Visit,
  wishOf,
} from '@seatlog/shop-client';
import type { Tally } from './tally.ts';

/** How long a buyer repeats a request that fails. */
const PATIENCE_MS = 5000;

export interface ShoppersOptions {
  readonly api: BookingApi;
  readonly eventId: string;
  readonly habits: Habits;
  readonly seed: number;
  readonly journal: JournalEntry[];
  readonly tally: Tally;
}

export class Shoppers {
  readonly figures = { queuedBuyers: 0, leftBuyers: 0, soldOutBuyers: 0, failedBuyers: 0 };
  readonly #options: ShoppersOptions;
  readonly #random: SeededRandom;
  readonly #buyer: Buyer;
  readonly #seatMap: SeatMap;

  constructor(options: ShoppersOptions) {
    const { api, eventId, seed, journal } = options;
    this.#options = options;
    this.#random = new SeededRandom(seed);
    this.#buyer = new Buyer(api, { write: (entry) => void journal.push(entry) }, { patienceMs: PATIENCE_MS });
    this.#seatMap = new SeatMap(api, eventId, new SeededRandom(seed + 1));
  }

  /** Returns null if the buyer bought nothing. */
  async visit(userId: string): Promise<Order | null> {
    const { eventId, habits, tally } = this.#options;
    const visit = new Visit({
      buyer: this.#buyer,
      eventId,
      userId,
      wish: wishOf(habits, this.#random),
      seatMap: this.#seatMap,
      onOrder: (result, tookMs) => tally.responded(outcomeOf(result), tookMs, tookMs),
    });
    const end = await visit.run();
    if (visit.hasQueued) this.figures.queuedBuyers += 1;
    if (end.type === 'bought') return end.order;
    this.figures[({ left: 'leftBuyers', 'sold-out': 'soldOutBuyers', failed: 'failedBuyers' } as const)[end.type]] += 1;
    return null;
  }
}
