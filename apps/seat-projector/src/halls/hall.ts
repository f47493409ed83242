import type { EventWithHall } from '@seatlog/booking-database';
import {
  type HallChange,
  type HallSnapshot,
  type SeatCounts,
  type SeatingPlan,
  type SeatState,
  seatIdsOf,
} from '@seatlog/contracts';
import { createSeatingPlan } from '@seatlog/seating-plans';

/** Where the seats for sale are in the seating plan, by which pages number them. */
interface Places {
  /** Includes the seats that are not for sale. */
  readonly count: number;
  /** In the order of the price list. */
  readonly positions: Uint32Array;
}

/** The seat states of one event, in one byte per seat. Collects changes until `takeChange`. */
export class ProjectedHall {
  readonly stored: EventWithHall;
  /** Seats that are for sale. */
  readonly seatIds: Iterable<string>;
  /** In the order of the price list. */
  readonly #states: Buffer;
  readonly #changed = new Set<number>();
  #counts: Record<SeatState, number>;
  /** Needs the unpacked hall, so it is only computed for a visitor. */
  #places: Places | undefined;

  constructor(stored: EventWithHall) {
    const { prices } = stored.hall;
    this.stored = stored;
    this.seatIds = { [Symbol.iterator]: () => prices.keys() };
    this.#states = Buffer.alloc(prices.size, '.');
    this.#counts = allFree(prices.size);
  }

  get counts(): SeatCounts {
    return { free: this.#counts['.'], held: this.#counts.h, sold: this.#counts.s };
  }

  /** Call this before `snapshot` and `takeChange`. */
  createPlan(): SeatingPlan {
    const plan = createSeatingPlan(this.stored.event, this.stored.hall.unpack());
    this.#places ??= this.#placesIn(plan);
    return plan;
  }

  /** Ignores seats that are not for sale. */
  set(seatId: string, state: SeatState): void {
    const index = this.stored.hall.prices.indexOf(seatId);
    if (index === undefined || this.#stateAt(index) === state) return;
    this.#counts[this.#stateAt(index)] -= 1;
    this.#counts[state] += 1;
    this.#states[index] = state.charCodeAt(0);
    this.#changed.add(index);
  }

  /** All other seats become free. A snapshot must follow, because `takeChange` does not return these changes. */
  replaceStates(held: Iterable<string>, sold: Iterable<string>): void {
    this.#states.fill('.');
    this.#counts = allFree(this.#states.length);
    for (const seatId of held) this.set(seatId, 'h');
    for (const seatId of sold) this.set(seatId, 's');
    this.discardChange();
  }

  snapshot(now: number, holds: boolean): HallSnapshot {
    const { count, positions } = this.#requirePlaces();
    const states = Buffer.alloc(count, '-');
    positions.forEach((position, index) => (states[position] = this.#states[index] ?? 0));
    return {
      at: now,
      revision: this.stored.event.revision,
      holds,
      counts: this.counts,
      states: states.toString('latin1'),
    };
  }

  /** Returns null if nothing has changed. */
  takeChange(now: number): HallChange | null {
    if (this.#changed.size === 0) return null;
    const { positions } = this.#requirePlaces();
    const seats = [...this.#changed].map((index): [number, SeatState] => [positions[index] ?? 0, this.#stateAt(index)]);
    this.discardChange();
    return { at: now, counts: this.counts, seats };
  }

  discardChange(): void {
    this.#changed.clear();
  }

  #stateAt(index: number): SeatState {
    return String.fromCharCode(this.#states[index] ?? 0) as SeatState;
  }

  #requirePlaces(): Places {
    if (this.#places === undefined) throw new Error('the seating plan has not been created');
    return this.#places;
  }

  #placesIn(plan: SeatingPlan): Places {
    const positions = new Map(seatIdsOf(plan).map((seatId, position) => [seatId, position]));
    return { count: plan.seats, positions: Uint32Array.from(this.seatIds, (seatId) => positions.get(seatId) ?? 0) };
  }
}

function allFree(seats: number): Record<SeatState, number> {
  return { '.': seats, h: 0, s: 0, '-': 0 };
}
