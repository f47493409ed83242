/**
 * Picks seats of one hall for the buyers of this instance. It remembers which seats are taken, and which it is just trying
 * to hold, so that its own buyers never compete. Redis decides between instances: the loser looks again and picks others.
 *
 * In a rush, all instances want the same best seats, and most holds would fail. An instance that keeps losing therefore
 * prefers a random part of the hall for a few seconds. Each further loss makes it choose a smaller one.
 */
import { BookingProblem } from '@seatlog/booking';
import type { SeatLock } from '@seatlog/seat-lock';
import { type HallLayout, type PickedSeats, SeatPicker, type SeatWish, WHOLE_HALL } from '@seatlog/seating-plans';

export interface Allocation<T> {
  readonly wish: SeatWish;
  /** Seats of the buyer that may be picked again. */
  readonly own: ReadonlySet<string>;
  /** Seats that must not be picked. */
  readonly excluded: ReadonlySet<string>;
  /** Holds all seats or none. */
  hold(seatIds: readonly string[]): Promise<T>;
}

interface Held {
  readonly refused: readonly { readonly seatId: string }[];
}

/** After a lost race, this many of the next best seats are read again. */
const LOOKAHEAD = 500;
/** A part is kept only briefly, so that the good seats of parts that nobody has chosen are not left to much later buyers. */
const PARTS = { maxCount: 8, keptMs: 2000 };
const MAX_WAIT_MS = 10_000;
/** Reading all seats takes time in proportion to their number, so large halls are read less often. */
const SEATS_PER_MS_OF_AGE = 100;
const MIN_AGE_MS = 250;
/** While there are good seats to pick, a read can only find better ones that have become free, so it is this much rarer. */
const AGES_PER_ROUTINE_READ = 50;
/**
 * Up to this size, a hall is read again before every refusal. A larger one can miss a seat that has just become free.
 */
const SMALL_HALL = 5000;

export class SeatAllocator {
  readonly #layout: HallLayout;
  readonly #picker: SeatPicker;
  readonly #locks: Pick<SeatLock, 'readHall'>;
  readonly #agesPerRoutineRead: number;
  readonly #taken: Uint8Array;
  /** When a hold last showed the state of each seat. A read that began before that time knows less about the seat. */
  readonly #learnedAt: Float64Array;
  /** Seats whose hold is in flight. The promises never reject. */
  readonly #pending = new Map<number, Promise<unknown>>();
  readonly #lookaheads = new Map<string, Promise<void>>();
  /** How many of each block's best seats are taken. Late in a sale, each pick would otherwise pass nearly the whole hall. */
  #takenCounts = new WeakMap<readonly number[], number>();
  #part = { ...WHOLE_HALL, until: -Infinity };
  #reading: Promise<void> | null = null;
  /** When the last complete read began. */
  #readAt = -Infinity;

  /** With a part of a core, routine reads are rarer, so that they take the same share of the CPU time. */
  constructor(layout: HallLayout, locks: Pick<SeatLock, 'readHall'>, coreShare = 1) {
    this.#agesPerRoutineRead = AGES_PER_ROUTINE_READ / coreShare;
    this.#layout = layout;
    this.#picker = new SeatPicker(layout);
    this.#locks = locks;
    this.#taken = new Uint8Array(layout.plan.seats);
    this.#learnedAt = new Float64Array(layout.plan.seats);
  }

  /** Throws `NO_SEATS_AVAILABLE` if too few seats are free. */
  async allocate<T extends Held>(allocation: Allocation<T>): Promise<T & { readonly together: boolean }> {
    const { wish } = allocation;
    const start = performance.now();
    const ageMs = this.#taken.length / SEATS_PER_MS_OF_AGE;
    const certainFrom = this.#taken.length <= SMALL_HALL ? start : start - ageMs;
    const own = this.#toSeats(allocation.own);
    const excluded = this.#toSeats(allocation.excluded);
    const isUnsold = (seat: number) => (this.#taken[seat] === 0 || own.has(seat)) && !excluded.has(seat);
    const isFree = (seat: number) => isUnsold(seat) && !this.#pending.has(seat);
    // Reading a large hall takes many round trips, which add up to seconds on a busy machine. So only the buyer who
    // starts a read waits for it, and the others pick from what is known.
    if (this.#reading === null || this.#readAt === -Infinity)
      await this.#readAll(start - Math.max(MIN_AGE_MS, this.#agesPerRoutineRead * ageMs));
    while (performance.now() - start < MAX_WAIT_MS) {
      const part = performance.now() < this.#part.until ? this.#part : WHOLE_HALL;
      const picked = this.#picker.pick(wish, isFree, part, own.size === 0 ? this.#firstUntaken : undefined);
      if (picked?.isTogether !== true && this.#readAt < certainFrom) await this.#readAll(certainFrom);
      else if (picked === null) await this.#waitForPending(wish, isUnsold);
      else {
        const held = await this.#hold(picked, allocation, own);
        if (held.refused.length === 0) return { ...held, together: picked.isTogether };
        await this.#lookAhead(wish);
      }
    }
    throw new BookingProblem('OVERLOADED');
  }

  async #hold<T extends Held>({ seats }: PickedSeats, allocation: Allocation<T>, own: Set<number>): Promise<T> {
    const { promise, resolve } = Promise.withResolvers<void>();
    for (const seat of seats) this.#pending.set(seat, promise);
    try {
      const held = await allocation.hold(seats.map((seat) => this.#layout.seatIdOf(seat)));
      const refused = this.#toSeats(held.refused.map(({ seatId }) => seatId));
      if (refused.size === 0) for (const seat of own) this.#learn(seat, false);
      for (const seat of refused.size === 0 ? seats : refused) {
        this.#learn(seat, true);
        own.delete(seat);
      }
      return held;
    } finally {
      for (const seat of seats) this.#pending.delete(seat);
      resolve();
    }
  }

  readonly #firstUntaken = (seats: readonly number[]): number | undefined => {
    let count = this.#takenCounts.get(seats) ?? 0;
    while (count < seats.length && this.#taken[seats[count] ?? 0] === 1) this.#takenCounts.set(seats, ++count);
    return seats[count];
  };

  #mark(seat: number, isTaken: boolean): void {
    if (!isTaken && this.#taken[seat] === 1) this.#takenCounts = new WeakMap();
    this.#taken[seat] = Number(isTaken);
  }

  #learn(seat: number, isTaken: boolean): void {
    this.#mark(seat, isTaken);
    this.#learnedAt[seat] = performance.now();
  }

  /** The holds of other buyers can fail, for example at their limits. */
  async #waitForPending(wish: SeatWish, isUnsold: (seat: number) => boolean): Promise<void> {
    if (this.#pending.size === 0 || this.#picker.candidates(wish, isUnsold, wish.count).length < wish.count) {
      throw new BookingProblem('NO_SEATS_AVAILABLE');
    }
    await Promise.all(this.#pending.values());
  }

  /** Resolves when all seats have been read at `from` or later. Concurrent calls share their reads. */
  async #readAll(from: number): Promise<void> {
    while (this.#readAt < from) {
      const at = performance.now();
      this.#reading ??= this.#read([...this.#taken.keys()])
        .then(() => void (this.#readAt = at))
        .finally(() => (this.#reading = null));
      await this.#reading;
    }
  }

  /** Buyers who lose at the same time share one choice of a part, and one read. */
  #lookAhead(wish: SeatWish): Promise<void> {
    const key = `${wish.section} ${wish.price} ${wish.maxPrice}`;
    return this.#lookaheads.getOrInsertComputed(key, () => {
      const now = performance.now();
      const count = now < this.#part.until ? Math.min(PARTS.maxCount, 2 * this.#part.count) : 1;
      this.#part = { index: Math.floor(Math.random() * count), count, until: now + PARTS.keptMs };
      const seats = this.#picker.candidates(wish, (seat) => this.#taken[seat] === 0, LOOKAHEAD, this.#part);
      return this.#read(seats).finally(() => this.#lookaheads.delete(key));
    });
  }

  async #read(seats: readonly number[]): Promise<void> {
    const at = performance.now();
    const states = await this.#locks.readHall(seats.map((seat) => this.#layout.seatIdOf(seat)));
    seats.forEach((seat, index) => {
      if ((this.#learnedAt[seat] ?? 0) <= at) this.#mark(seat, states[index]?.state !== 'FREE');
    });
  }

  #toSeats(seatIds: Iterable<string>): Set<number> {
    return new Set([...seatIds].flatMap((seatId) => this.#layout.seatOf(seatId) ?? []));
  }
}
