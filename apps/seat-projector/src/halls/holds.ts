import type { HoldUpdate } from '@seatlog/seat-lock';

/** The held seats of one event. */
export class Holds {
  readonly #heldUntil = new Map<string, number>();
  /** null until the first update. */
  #areAvailable: boolean | null = null;
  #nextDeadline = Infinity;

  get areAvailable(): boolean | null {
    return this.#areAvailable;
  }

  /** No hold ends before this time. Infinity if no seat is held. */
  get nextDeadline(): number {
    return this.#heldUntil.size === 0 ? Infinity : this.#nextDeadline;
  }

  get seatIds(): Iterable<string> {
    return this.#heldUntil.keys();
  }

  has(seatId: string): boolean {
    return this.#heldUntil.has(seatId);
  }

  /** Returns the seats that may have changed. */
  apply(update: HoldUpdate): readonly string[] {
    const replaced = update.type === 'changes' ? [] : [...this.seatIds];
    if (update.type !== 'changes') {
      this.#areAvailable = update.type === 'snapshot';
      this.#heldUntil.clear();
    }
    if (update.type === 'unavailable') return replaced;
    for (const [seatId, heldUntil] of update.heldUntil) {
      if (heldUntil === null) this.#heldUntil.delete(seatId);
      else this.#heldUntil.set(seatId, heldUntil);
      this.#nextDeadline = Math.min(this.#nextDeadline, heldUntil ?? Infinity);
    }
    return [...replaced, ...update.heldUntil.keys()];
  }

  /** Ends the holds whose deadline has passed, and returns their seats. */
  expire(now: number): readonly string[] {
    if (now < this.#nextDeadline) return [];
    const expired = [...this.#heldUntil].flatMap(([seatId, heldUntil]) => (heldUntil <= now ? [seatId] : []));
    for (const seatId of expired) this.#heldUntil.delete(seatId);
    this.#nextDeadline = this.#heldUntil.values().reduce((next, heldUntil) => Math.min(next, heldUntil), Infinity);
    return expired;
  }
}
