import { Inject, Injectable } from '@nestjs/common';
import { type Queue, ROUND_MS, type SeatCounts } from '@seatlog/waiting-room';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { LOGGER } from '@seatlog/service/nest';
import type { CatalogueEntry } from '../catalogue/catalogue.service.ts';

/** Limits the load on Redis: the 60,000 seats of a stadium are counted every 6 s. */
const COUNTED_SEATS_PER_MS = 10;
/**
 * A count lasts longer while many seats are free, because the queue subtracts those that its buyers have taken since. In a
 * weak shop, the same seats last longer.
 */
const PLENTY = { msPerFreeSeat: 1, maxMs: 10_000 };
/** Fewer baskets say little about how many seats the other buyers take. */
const MIN_HOLDERS = 20;

interface Counted extends SeatCounts {
  /** The end of each session's hold. */
  readonly deadlines: ReadonlyMap<string, number>;
}

interface Count {
  result: Promise<Counted | null>;
  expiresAt: number;
  /** The latest count that has succeeded. */
  known?: Counted | undefined;
}

/** Counts the free and the held seats of the events that have a queue. */
@Injectable()
export class SeatCounter {
  readonly #counts = new WeakMap<Queue, Count>();

  constructor(
    private readonly seatLock: SeatLock,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  /**
   * Returns the latest count, or null if it has failed. Only the first call waits for Redis, because counting a large
   * hall in a busy process can take longer than a round.
   */
  count(queue: Queue, entry: CatalogueEntry): Promise<SeatCounts | null> {
    const latest = this.#counts.get(queue);
    const now = Date.now();
    if (latest !== undefined && now < latest.expiresAt) return latest.result;
    const result = this.#read(entry, latest?.known).catch((error: unknown) => {
      this.logger.warn({ cause: errorMessage(error) }, 'cannot count the free seats, so nobody is admitted');
      return null;
    });
    this.#counts.set(queue, { result, ...latest, expiresAt: Infinity });
    void result.then((counts) => {
      const plentyMs = Math.min(PLENTY.maxMs, (PLENTY.msPerFreeSeat * (counts?.free ?? 0)) / queue.pace.strength);
      const expiresAt = now + Math.max(ROUND_MS, entry.prices.size / COUNTED_SEATS_PER_MS, plentyMs);
      this.#counts.set(queue, { result, expiresAt, known: counts ?? latest?.known });
    });
    return latest?.result ?? result;
  }

  /** Of the latest count. Never waits for Redis. */
  perBuyer(queue: Queue): number | undefined {
    return this.#counts.get(queue)?.known?.perBuyer;
  }

  /** Returns null after Redis has lost its data, because all seats then appear to be free. */
  async #read({ event, prices, parkedSeats }: CatalogueEntry, before?: Counted): Promise<Counted | null> {
    const at = Date.now();
    const seatIds = [...prices.keys()].filter((seatId) => !parkedSeats.has(seatId));
    const states = await this.seatLock.readSeats(seatIds);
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
