/**
 * Gives each refused client a moment to come back, so that they return about as fast as this process serves (F75). Pure.
 *
 * If every refusal said "in one second", a crowd would send all its requests again each second, and refusing them would
 * take the time that selling needs. So each refusal books the first second that still has room, and names it in `Retry-After`.
 *
 * Each API process schedules its own refusals at its own rate. The rates add up to that of the shop, whichever process a
 * client returns to, and no store is needed, which may be the part that has failed.
 */
import { crc32 } from 'node:zlib';
import type { Clock } from '@seatlog/runtime';

/** Clients add a random part to their wait, and few of them wait longer than a minute in all. */
export const MAX_RETRY_AFTER_SECONDS = 30;
/**
 * A second has room for this many times the measured rate. Clients come late or never, and one too few would leave the
 * shop idle. Much more would cost sales, because each client too many is refused again.
 */
const OVERBOOKING = 1.25;
/** A buyer whose seat is taken asks for another one at once, so such a response makes less room for the next buyer. */
const CONFLICT_WEIGHT = 0.5;
/** The rate is that of the best of the latest seconds in which the process has served anybody. */
const MEASURED_SECONDS = 5;
/**
 * The least room in a second. A booking cannot be moved forward, so a rate that is too low leaves the shop idle later. While
 * the rate is unknown, the room is therefore about the most that a process serves.
 */
const MIN_ROOM = { measured: 20, unknown: 700 };
/**
 * The rate is unknown until the process has served in this many seconds since its start or since an outage. Before that, it is
 * the rate of cold code and new connections, or of the few buyers before the outage.
 */
const WARM_UP_SECONDS = 15;
/** The schedule reaches this many seconds ahead for each second of the overload, so a short one causes only short waits. */
const REACH_PER_SECOND = 3;
/** After this long without a refusal, the overload is over. Whoever is still booked either fits in, or does not come. */
const CALM_SECONDS = 2;
/** A proxy tries up to three instances with one request. More repeats are probably other clients with the same name. */
const REPEATS_PER_SECOND = 3;

/** The process is busy, the payment provider has a rate limit, or a part of the shop has failed. */
export type RefusalCause = 'overload' | 'rate-limit' | 'outage';

interface Booking {
  readonly madeIn: number;
  readonly dueIn: number;
  repeats: number;
}

export class RetrySchedule {
  readonly #clock: Pick<Clock, 'monotonic'>;
  /** How many requests were served in each second, latest last. */
  #served: { readonly second: number; count: number }[] = [];
  /** The checksums of the clients who are due in each second, with null for a client without a name. */
  readonly #due = new Map<number, (number | null)[]>();
  /** By the checksum of the client's name, which can be long. */
  readonly #bookings = new Map<number, Booking>();
  #overload = { firstSecond: 0, lastSecond: -Infinity };
  #coldSeconds = WARM_UP_SECONDS;
  /** The refusals for an outage in the latest second that had any. */
  #failed = { second: -Infinity, count: 0 };

  constructor(clock: Pick<Clock, 'monotonic'>) {
    this.#clock = clock;
  }

  /** Counts a request whose client need not repeat it. */
  countServed(isConflict = false): void {
    const weight = isConflict ? CONFLICT_WEIGHT : 1;
    const second = this.#second();
    const latest = this.#served.at(-1);
    if (latest?.second === second) latest.count += weight;
    else {
      this.#served = [...this.#served.slice(-MEASURED_SECONDS), { second, count: weight }];
      this.#coldSeconds = Math.max(this.#coldSeconds - 1, 0);
      this.#forgetPast(second);
    }
  }

  /**
   * Returns the seconds after which a refused client should return, which are at least `minSeconds`. `client` names the
   * client, if possible. One that returns early keeps its moment, so it cannot fill the schedule by ignoring the header.
   */
  book(minSeconds: number, client?: string, cause: RefusalCause = 'overload'): number {
    const now = this.#second();
    const earliest = now + minSeconds;
    this.#forgetPast(now);
    this.#noteOutage(now, cause);
    if (now > this.#overload.lastSecond) this.#overload.firstSecond = now;
    this.#overload.lastSecond = Math.max(this.#overload.lastSecond, earliest - 1 + CALM_SECONDS);

    const checksum = client === undefined ? null : crc32(client);
    const booked = checksum === null ? undefined : this.#bookings.get(checksum);
    if (booked !== undefined && booked.repeats < REPEATS_PER_SECOND * (now - booked.madeIn + 1)) {
      booked.repeats += 1;
      return Math.max(booked.dueIn, earliest) - now;
    }
    const dueIn = this.#findRoom(now, earliest, this.#roomPerSecond(cause));
    this.#due.getOrInsert(dueIn, []).push(checksum);
    if (checksum !== null && booked === undefined) this.#bookings.set(checksum, { madeIn: now, dueIn, repeats: 0 });
    return dueIn - now;
  }

  /** Returns the first second with room, or else the emptiest one within reach. */
  #findRoom(now: number, earliest: number, room: number): number {
    const reach = REACH_PER_SECOND * (now - this.#overload.firstSecond + 1);
    const latest = Math.min(earliest - 1 + reach, now + MAX_RETRY_AFTER_SECONDS);
    let emptiest = { second: earliest, count: Infinity };
    for (let second = earliest; second <= latest; second += 1) {
      const count = this.#due.get(second)?.length ?? 0;
      if (count < room) return second;
      if (count < emptiest.count) emptiest = { second, count };
    }
    return emptiest.second;
  }

  /** Invalid requests get their responses in an outage too, so it suffices that more requests fail than are served. */
  #noteOutage(now: number, cause: RefusalCause): void {
    if (this.#failed.second !== now) this.#failed = { second: now, count: 0 };
    if (cause === 'outage') this.#failed.count += 1;
    let served = 0;
    for (const { second, count } of this.#served) if (now - second <= 1) served += count;
    if (served === 0 || this.#failed.count > served) this.#coldSeconds = WARM_UP_SECONDS;
  }

  #roomPerSecond(cause: RefusalCause): number {
    const rate = Math.max(0, ...this.#served.map(({ count }) => count));
    // A rate limit is the same for a cold process.
    const isKnown = this.#coldSeconds === 0 || (cause === 'rate-limit' && this.#coldSeconds < WARM_UP_SECONDS);
    return Math.max(OVERBOOKING * rate, isKnown ? MIN_ROOM.measured : MIN_ROOM.unknown);
  }

  #forgetPast(now: number): void {
    const isOver = now > this.#overload.lastSecond;
    for (const [second, checksums] of this.#due) {
      if (second > now && !isOver) continue;
      this.#due.delete(second);
      for (const checksum of checksums) if (checksum !== null) this.#bookings.delete(checksum);
    }
  }

  #second(): number {
    return Math.floor(this.#clock.monotonic() / 1000);
  }
}
