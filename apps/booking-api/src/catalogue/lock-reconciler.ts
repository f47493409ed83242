import { Inject, Injectable } from '@nestjs/common';
import { CatalogueRepository, type EventWithHall } from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER } from '@seatlog/service/nest';
import type { Configuration } from '../configuration.ts';
import { Gates } from '../overload/gates.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';

/** Comparing a stadium costs as much as hundreds of orders, so it is this much rarer in a crowd. */
const INTERVALS_WHILE_OVERLOADED = 4;
/** A round begins no further comparison after this many seats. */
const SEATS_PER_ROUND = 20_000;
/** The same for the quiet events of one interval. */
const QUIET_SEATS_PER_INTERVAL = 5000;
/** A smaller hall counts as this many seats, because it needs the same round trips. */
const MIN_SEATS = 500;
/** Each round asks Redis whether it still has this many events, in turns. If it lacks one, it is asked about all. */
const PROBES_PER_ROUND = 8;
const CONCURRENT_LOADS = 8;
/** A round begins no further check for lost writes after this time, because changes of events wait for the round. */
const CHECK_MS_PER_ROUND = 1000;

/** Times are by `performance.now()`. */
interface Tracked extends EventWithHall {
  isLoaded: boolean;
  /** Whether Redis may have lost writes of this event. That is also unknown when this process starts. */
  isSuspect: boolean;
  usedAt: number;
  comparedAt: number;
}

/**
 * Keeps the seat locks in Redis consistent with the database. If Redis has no data about an event, because the event is
 * new or Redis lost its data, the sold seats are restored before any seat can be reserved. An event with buyers is also
 * compared once per interval. The others are *quiet*, and take turns, so that their number does not add work (E24).
 * A Redis that has restarted or failed over can have older data, so then no event waits for its turn.
 */
@Injectable()
export class LockReconciler {
  #events = new Map<string, Tracked>();
  #probes: Tracked[] = [];
  /** Ids of the events that buyers have used since the last round. */
  readonly #used = new Set<string>();
  /** Ids of the events to compare, in this order. */
  readonly #due = new Set<string>();
  #quietAt = -Infinity;
  /** Of the current round. */
  #failures: string[] = [];

  constructor(
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
    private readonly gates: Gates,
    private readonly recovery: RecoveryService,
    @Inject(CONFIGURATION) private readonly configuration: Pick<Configuration, 'RECONCILE_INTERVAL_MS'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {}

  setEvents(events: readonly EventWithHall[]): void {
    const tracked = events.map(({ event, hall }): [string, Tracked] => {
      const known = this.#events.get(event.eventId);
      if (known?.hall === hall) return [event.eventId, known];
      return [
        event.eventId,
        { isSuspect: true, usedAt: -Infinity, comparedAt: -Infinity, ...known, event, hall, isLoaded: false },
      ];
    });
    this.#events = new Map(tracked);
    this.#probes = [];
    for (const eventId of this.#due) if (!this.#events.has(eventId)) this.#due.delete(eventId);
  }

  markUsed(eventId: string): void {
    this.#used.add(eventId);
  }

  /** Compares every event in the next rounds, without waiting for its turn. */
  compareAll(): void {
    for (const eventId of this.#events.keys()) this.#due.add(eventId);
  }

  /** Returns what the round could not do. */
  async runRound(signal: AbortSignal): Promise<readonly string[]> {
    this.#failures = [];
    const used = [...this.#used].flatMap((eventId) => this.#events.get(eventId) ?? []);
    this.#used.clear();
    for (const each of used) each.usedAt = performance.now();
    if (await this.seatLock.servers.hasChanged()) for (const each of this.#events.values()) each.isSuspect = true;
    const missing = await this.#findMissing(used);
    const due = this.#nextDue();
    // Until a restored database has caught up, it does not know the seats that were sold or returned since its backup (T15).
    for (const each of due) {
      const standing = await this.recovery.check();
      if (signal.aborted || standing !== 'current') break;
      if (!(await this.#attempt(each, () => this.#compare(each)))) break;
    }
    await this.#loadAll(new Set(missing.filter(({ isLoaded }) => !isLoaded)), signal);
    await this.#checkSuspects(used, signal);
    return this.#failures;
  }

  /** Returns the events that Redis does not have. */
  async #findMissing(used: readonly Tracked[]): Promise<Tracked[]> {
    const all = [...this.#events.values()];
    if (this.#probes.length === 0) this.#probes = [...all];
    const unknown = all.filter(({ isLoaded }) => !isLoaded);
    const sample = new Set([...used, ...this.#probes.splice(0, PROBES_PER_ROUND)].filter(({ isLoaded }) => isLoaded));
    return this.#probe((await this.#probe([...sample])).length > 0 ? all : unknown);
  }

  async #probe(events: readonly Tracked[]): Promise<Tracked[]> {
    const missing: Tracked[] = [];
    await this.#inParts(new Set(events), async (each) => {
      each.isLoaded = await this.seatLock.isLoaded(each.event.eventId, oneSeatPerSection(each));
      if (!each.isLoaded) missing.push(each);
    });
    return missing;
  }

  async #loadAll(missing: Set<Tracked>, signal: AbortSignal): Promise<void> {
    const load = async (each: Tracked): Promise<void> => {
      await this.#reconcileReserved(each);
      each.comparedAt = performance.now();
    };
    await this.#inParts(missing, load, async () => !signal.aborted && (await this.recovery.check()) !== 'behind');
  }

  async #checkSuspects(used: readonly Tracked[], signal: AbortSignal): Promise<void> {
    const suspects = [...used, ...this.#events.values()].filter(({ isLoaded, isSuspect }) => isLoaded && isSuspect);
    const endsAt = performance.now() + CHECK_MS_PER_ROUND / this.#slowdown;
    await this.#inParts(
      new Set(suspects),
      (each) => this.#reconcileReserved(each),
      async () => !signal.aborted && performance.now() < endsAt && (await this.recovery.check()) === 'current',
    );
  }

  /** A lost sale or cancellation has a reservation. Other seats are not read, so an event without sales costs little. */
  async #reconcileReserved(tracked: Tracked): Promise<void> {
    const reserved = await this.catalogue.readReservedSeats(tracked.event.eventId);
    await this.#reconcile(tracked, [...new Set([...oneSeatPerSection(tracked), ...reserved])]);
  }

  get #slowdown(): number {
    return this.gates.isUnderPressure ? INTERVALS_WHILE_OVERLOADED : 1;
  }

  /** Works on a few events at a time, and first on those with buyers. Stops if a whole part fails, as in an outage. */
  async #inParts(
    events: Set<Tracked>,
    work: (event: Tracked) => Promise<void>,
    mayContinue = async (): Promise<boolean> => true,
  ): Promise<void> {
    while (events.size > 0 && (await mayContinue())) {
      const used = [...this.#used].flatMap((eventId) => this.#events.get(eventId) ?? []);
      const next = new Set([...used.filter((each) => events.has(each)), ...events.values().take(CONCURRENT_LOADS)]);
      const part = [...next].slice(0, CONCURRENT_LOADS);
      for (const each of part) events.delete(each);
      const successes = await Promise.all(part.map((each) => this.#attempt(each, () => work(each))));
      if (!successes.includes(true)) return;
    }
  }

  /** Returns the events to compare in this round. */
  #nextDue(): Tracked[] {
    const now = performance.now();
    const intervalMs = this.configuration.RECONCILE_INTERVAL_MS * this.#slowdown;
    const stale = [...this.#events.values()].filter(({ comparedAt }) => now - comparedAt >= intervalMs);
    // The orders that were in flight during a comparison need one more.
    const busy = stale.filter(({ usedAt, comparedAt }) => usedAt > comparedAt - intervalMs).sort(byComparison);
    if (now - this.#quietAt >= intervalMs && stale.length > busy.length) {
      this.#quietAt = now;
      const quiet = [...new Set(stale).difference(new Set(busy))].sort(byComparison);
      for (const { event } of firstSeats(quiet, QUIET_SEATS_PER_INTERVAL)) this.#due.add(event.eventId);
    }
    const others = [...this.#due].flatMap((eventId) => this.#events.get(eventId) ?? []);
    return firstSeats([...new Set([...busy, ...others])], SEATS_PER_ROUND);
  }

  /** Includes blocked seats, because an operator can issue them. After a failure, the event is retried behind the others. */
  async #compare(tracked: Tracked): Promise<void> {
    const { eventId } = tracked.event;
    this.#due.delete(eventId);
    try {
      await this.#reconcile(tracked, tracked.hall.seatIds());
    } catch (error) {
      this.#due.add(eventId);
      throw error;
    } finally {
      tracked.comparedAt = performance.now();
    }
  }

  async #reconcile(tracked: Tracked, seatIds: readonly string[]): Promise<void> {
    const { eventId } = tracked.event;
    const report = await this.seatLock.reconcile(eventId, seatIds, this.catalogue);
    tracked.isLoaded = true;
    tracked.isSuspect = false;
    if (report.restored + report.cleared > 0) {
      this.logger.warn({ eventId, ...report }, 'seat locks differed from the database and were corrected');
    }
    if (report.unknown > 0) {
      const message = 'the database lacks the orders of sold seats, which are not for sale; run `seatlog recover`';
      this.logger.error({ eventId, seats: report.unknown }, message);
    }
  }

  /** Returns whether the work has succeeded. An event that fails moves behind the others, so that it holds up none (T21). */
  async #attempt(tracked: Tracked, work: () => Promise<void>): Promise<boolean> {
    const { eventId } = tracked.event;
    try {
      await work();
      return true;
    } catch (error) {
      this.logger.warn({ error, eventId }, 'cannot reconcile seats with the database');
      this.#failures.push(`the seat locks of ${eventId} (${errorMessage(error)})`);
      this.#events.delete(eventId);
      this.#events.set(eventId, tracked);
      return false;
    }
  }
}

/** A Redis Cluster loads each section separately, and finds the sections in the seat ids. */
function* oneSeatPerSection({ hall }: Tracked): Generator<string> {
  yield* hall.prices.onePerSection();
  yield* hall.blocked.onePerSection();
}

/** The event that has not been compared for the longest time comes first. */
function byComparison(a: Tracked, b: Tracked): number {
  return a.comparedAt === b.comparedAt ? 0 : a.comparedAt - b.comparedAt;
}

/** Returns the first events, until they have this many seats together. */
function firstSeats(events: readonly Tracked[], seats: number): Tracked[] {
  let sum = 0;
  const last = events.findIndex(({ hall }) => (sum += Math.max(hall.size, MIN_SEATS)) >= seats);
  return events.slice(0, last < 0 ? undefined : last + 1);
}
