import { type BookingApi, type ListedRow, seatIdsIn } from '@seatlog/shop-client';
import type { SeatsOnSale } from './venue.ts';

/** The seats that buyers would see as free on a live seat map. Each one is offered to one buyer at a time. */
export class FreeSeats {
  isSoldOut = false;
  readonly #api: BookingApi;
  readonly #eventId: string;
  #seatIds: string[];
  #reading: Promise<void> | null = null;

  constructor(api: BookingApi, venue: SeatsOnSale) {
    this.#api = api;
    this.#eventId = venue.event.eventId;
    this.#seatIds = [...venue.seatIds];
  }

  /** Returns up to `count` seats. */
  take(count: number): readonly string[] {
    return this.#seatIds.splice(-count).toSorted();
  }

  putBack(seatIds: readonly string[]): void {
    this.#seatIds.push(...seatIds);
  }

  /** Finds seats that have become free again. */
  refresh(): Promise<void> {
    return (this.#reading ??= this.#read().finally(() => (this.#reading = null)));
  }

  async #read(): Promise<void> {
    const { status, body } = await this.#api.seats(this.#eventId);
    if (status !== 200) return;
    const rows = body['rows'] as readonly ListedRow[];
    this.isSoldOut = rows.every(({ states }) => !/[.h]/.test(states));
    this.#seatIds = seatIdsIn(this.#eventId, rows, '.');
  }
}
