/**
 * What the buyers who order without the page have learnt about their hall. It stands for the seat map that a client shows
 * after a taken seat, and costs the shop no request. Only accepted orders fill the hall, so a refusal proves nothing. Pure.
 */

/** What an order has done to its seats. They are `free` after a declined card, a cancellation or an error. */
export type SeatAnswer = 'sold' | 'taken' | 'free';

export class KnownSeats {
  readonly count: number;
  readonly #free: Set<string>;
  readonly #unsold: Set<string>;
  /** How many requests are in flight for each unsold seat. */
  readonly #requested = new Map<string, number>();
  /** When the latest order was sent that has sold a seat. */
  #lastSaleAt = -Infinity;

  constructor(seatIds: readonly string[]) {
    this.count = seatIds.length;
    this.#free = new Set(seatIds);
    this.#unsold = new Set(seatIds);
  }

  get unsold(): number {
    return this.#unsold.size;
  }

  /** From this time on, no seat was free. Infinity while a seat is unsold. */
  get fullAt(): number {
    return this.#unsold.size === 0 ? this.#lastSaleAt : Infinity;
  }

  /** Whether an order in flight may still give a seat back. */
  get isUndecided(): boolean {
    return this.#requested.size > 0;
  }

  get freeSeat(): string | undefined {
    return this.#free.values().next().value;
  }

  isSold(seatId: string): boolean {
    return !this.#unsold.has(seatId);
  }

  /** Call `answer` for each call of this. */
  request(seatIds: readonly string[]): void {
    for (const seatId of seatIds) {
      this.#free.delete(seatId);
      if (this.#unsold.has(seatId)) this.#requested.set(seatId, (this.#requested.get(seatId) ?? 0) + 1);
    }
  }

  answer(seatIds: readonly string[], answer: SeatAnswer, sentAt: number): void {
    for (const seatId of seatIds) {
      if (!this.#unsold.has(seatId)) continue;
      const others = (this.#requested.get(seatId) ?? 1) - 1;
      if (others === 0 || answer === 'sold') this.#requested.delete(seatId);
      else this.#requested.set(seatId, others);
      if (answer === 'sold') {
        this.#free.delete(seatId);
        this.#unsold.delete(seatId);
        this.#lastSaleAt = Math.max(this.#lastSaleAt, sentAt);
      }
      // One taken seat is enough to refuse a pair, so the other may be free.
      else if (answer === 'free' || seatIds.length > 1) this.#free.add(seatId);
    }
  }
}
