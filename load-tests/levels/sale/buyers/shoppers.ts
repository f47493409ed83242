/**
 * Buyers who send the page's requests to the booking API, and read the seat list. Their latency counts from the decision to pay. They do not request the pages
 * themselves, their assets, or the stream of the live seat map.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { JournalEntry } from '@seatlog/audit';
import { SeededRandom } from '@seatlog/runtime/testing';
import {
  type BookingApi,
  Buyer,
  type Card,
  type Habits,
  type PurchaseResult,
  SeatMap,
  Visit,
  type VisitEnd,
  wishOf,
} from '@seatlog/shop-client';

/** How long a buyer repeats a request that fails. */
const PATIENCE_MS = 5000;

/** What all buyers need who send more than a single request. */
export interface VisitOptions {
  readonly eventId: string;
  readonly journal: JournalEntry[];
  readonly onOrder: (result: PurchaseResult, tookMs: number) => void;
}

export interface ShoppersOptions extends VisitOptions {
  /** Reads the seat map that all buyers share. */
  readonly api: BookingApi;
  readonly habits: Habits;
  readonly card: Card;
  readonly seed: number;
  /** Once it returns true, buyers who wait give up, and those who think leave. */
  readonly isCalledOff: () => boolean;
}

export const NO_VISITS = { queuedBuyers: 0, leftBuyers: 0, soldOutBuyers: 0 };
const ENDS = { left: 'leftBuyers', 'sold-out': 'soldOutBuyers' } as const;

/** Adds the visit of a shopper or a fan to the figures. */
export function countVisit(visit: Visit, end: VisitEnd, figures: typeof NO_VISITS): void {
  if (visit.hasQueued) figures.queuedBuyers += 1;
  if (end.type === 'left' || end.type === 'sold-out') figures[ENDS[end.type]] += 1;
}

export class Shoppers {
  readonly figures = { ...NO_VISITS };
  readonly #options: ShoppersOptions;
  readonly #random: SeededRandom;
  readonly #seatMap: SeatMap;

  constructor(options: ShoppersOptions) {
    const { api, eventId, seed } = options;
    this.#options = options;
    this.#random = new SeededRandom(seed);
    this.#seatMap = new SeatMap(api, eventId, new SeededRandom(seed + 1));
  }

  /** Returns why the buyer has failed, or null. */
  async visit(api: BookingApi, userId: string): Promise<string | null> {
    const { journal, isCalledOff } = this.#options;
    const pause = (ms: number): Promise<boolean> => sleep(ms).then(() => !isCalledOff());
    const buyer = new Buyer(api, { write: (entry) => void journal.push(entry) }, { patienceMs: PATIENCE_MS, pause });
    const wish = wishOf(this.#options.habits, this.#random);
    const visit = new Visit({ ...this.#options, buyer, seatMap: this.#seatMap, userId, wish });
    const end = await visit.run();
    countVisit(visit, end, this.figures);
    return end.type === 'failed' ? end.reason : null;
  }
}
