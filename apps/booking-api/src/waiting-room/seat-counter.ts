import { Inject, Injectable } from '@nestjs/common';
import {
  type Queue,
  ROUND_MS,
  SEATS_PER_BUYER,
  type SeatCounts,
  type ShopCapacity,
  sumOf,
} from '@seatlog/waiting-room';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { CatalogueEntry } from '../catalogue/catalogue.service.ts';

/** Limits the load on Redis, for all halls together: the 60,000 seats of a stadium are counted every 6 s. */
const COUNTED_SEATS_PER_MS = 10;
/**
 * A count lasts longer while many seats are free, because the queue subtracts those that its buyers have taken since. In a
 * weak shop, or beside other busy queues, the same seats last longer.
 */
const PLENTY = { msPerFreeSeat: 1, maxMs: 10_000 };
/** Fewer baskets say little about how many seats the other buyers take. */
const MIN_HOLDERS = 20;

interface Counted extends SeatCounts {
  /** The end of each session's hold. */
  readonly deadlines: ReadonlyMap<string, number>;
}

interface Count {
  /** When the latest count began, by the monotonic clock. */
  readonly startedAt: number;
  /** null if it has failed. */
  readonly result: Counted | null;
  /** The latest count that has succeeded. */
  readonly known: Counted | undefined;
}

/**
 * Counts the free and the held seats of the events that have a queue. No round waits for it, because counting a large
 * hall in a busy process can take longer than a round.
 */
@Injectable()
export class SeatCounter {
  /** How many seats the buyers of all events take on average, once enough baskets have shown it. */
  perBuyer: number | undefined;
  readonly #counts = new WeakMap<Queue, Count>();
  /** The number of seats of each count in flight. */
  readonly #inFlight = new Map<Queue, number>();
  /** The budget for repeated counts is given out until this time. */
  #bookedUntil = 0;

  constructor(
    private readonly seatLock: SeatLock,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /** Returns the latest count. It is null if that has failed, and undefined until the first one has ended. */
  countOf(queue: Queue): SeatCounts | null | undefined {
    const result = this.#counts.get(queue)?.result;
    // The baskets of other events can make a queue more cautious, but never bolder.
    const borrowed = (this.perBuyer ?? 0) >= SEATS_PER_BUYER ? this.perBuyer : undefined;
    return result && { ...result, perBuyer: result.perBuyer ?? borrowed };
  }

  /** Starts the counts that are due, as far as the budget allows. The halls that are nearly sold out go first. */
  refresh(capacity: ShopCapacity, halls: ReadonlyMap<Queue, CatalogueEntry>): void {
    const now = performance.now();
    const msPerFreeSeat = (PLENTY.msPerFreeSeat * Math.max(1, capacity.busyQueues.length)) / capacity.pace.strength;
    const due = [...halls].flatMap(([queue, entry]) => {
      const { startedAt = -Infinity, result } = this.#counts.get(queue) ?? {};
      const costMs = entry.prices.size / COUNTED_SEATS_PER_MS;
      const lastsMs = Math.max(ROUND_MS, costMs, Math.min(PLENTY.maxMs, msPerFreeSeat * (result?.free ?? 0)));
      if (this.#inFlight.has(queue) || now - startedAt < lastsMs) return [];
      const urgency = (now - startedAt) / (result?.unsold === 0 ? PLENTY.maxMs : lastsMs);
      return { queue, entry, costMs, isMissing: !result, urgency };
    });
    due.sort((a, b) => b.urgency - a.urgency || a.costMs - b.costMs);
    for (const { queue, entry, costMs, isMissing } of due) {
      if (sumOf(this.#inFlight.values(), (seats) => seats) > COUNTED_SEATS_PER_MS * ROUND_MS) break;
      // A queue admits nobody without a count, so it does not wait for the budget.
      if (!isMissing && this.#bookedUntil > now + ROUND_MS) continue;
      if (!isMissing) this.#bookedUntil = Math.max(now, this.#bookedUntil) + costMs;
      void this.#count(queue, entry, now);
    }
    const counts = [...halls.keys()].flatMap((queue) => this.#counts.get(queue)?.known ?? []);
    const holders = sumOf(counts, ({ deadlines }) => deadlines.size);
    if (holders >= MIN_HOLDERS) this.perBuyer = sumOf(counts, ({ unsold, free }) => unsold - free) / holders;
    else if (counts.length === 0) this.perBuyer = undefined;
  }

  async #count(queue: Queue, entry: CatalogueEntry, startedAt: number): Promise<void> {
    const known = this.#counts.get(queue)?.known;
    this.#inFlight.set(queue, entry.prices.size);
    const result = await this.#read(entry, known).catch((error: unknown) => {
      this.logger.warn({ cause: errorMessage(error) }, 'cannot count the free seats, so nobody is admitted');
      return null;
    });
    this.#inFlight.delete(queue);
    this.#counts.set(queue, { startedAt, result, known: result ?? known });
  }

  /** Returns null after Redis has lost its data, because all seats then appear to be free. */
  async #read({ event, prices, parkedSeats }: CatalogueEntry, before?: Counted): Promise<Counted | null> {
    const at = Date.now();
    const seatIds = [...prices.keys()].filter((seatId) => !parkedSeats.has(seatId));
    const states = await this.seatLock.readHall(seatIds);
    if (!(await this.seatLock.isLoaded(event.eventId, seatIds))) return null;
    const free = states.filter(({ state }) => state === 'FREE').length;
    const held = states.filter((seat) => seat.state === 'HELD');
    const deadlines = new Map(held.map(({ sessionId, lockedUntil }) => [sessionId, lockedUntil]));
    const holders = new Set(deadlines.keys());
    const ended = new Set(before?.expired);
    for (const [sessionId, deadline] of before?.deadlines ?? []) if (deadline <= Date.now()) ended.add(sessionId);
    const perBuyer = holders.size >= MIN_HOLDERS ? held.length / holders.size : before?.perBuyer;
    return { free, unsold: free + held.length, holders, expired: ended.difference(holders), deadlines, perBuyer, at };
  }
}
