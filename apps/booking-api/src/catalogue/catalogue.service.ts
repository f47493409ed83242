import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { BookingProblem, partitionKey, reservationEvents } from '@seatlog/booking';
import {
  DeadLetterRepository,
  CatalogueRepository,
  type CatalogueEvent,
  type CatalogueSeat,
  isOutage,
  parkedKeyOf,
  PastEvents,
} from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import { SeatLock } from '@seatlog/seat-lock';
import type { Hall } from '@seatlog/seating-plans';
import { BackgroundLoop, FailingItems, HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { EventOnSale } from '../checkout/order.ts';
import type { Catalogue } from '../checkout/ports.ts';
import type { Configuration } from '../configuration.ts';
import { Gates } from '../overload/gates.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { PublicEvents } from './public-events.ts';

const STOP_TIMEOUT_MS = 500;
/** Comparing a stadium costs as much as hundreds of orders, so it is this much rarer in a crowd. */
const INTERVALS_WHILE_OVERLOADED = 4;

type SaleTimes = Pick<CatalogueEvent, 'saleStartsAt' | 'saleEndsAt'>;

export interface CatalogueEntry extends EventOnSale {
  /** Includes blocked seats. */
  readonly hall: Hall;
  /** The seats for sale, in the order of the hall. */
  readonly seats: readonly CatalogueSeat[];
}

/**
 * Events, seats and prices in memory, so that reservations never query the database. They are refreshed in the
 * background, and the seat states in Redis are kept consistent with the database: if Redis has no data about an event,
 * because the event is new or Redis lost its data, the sold seats are restored before any seat can be reserved. Every
 * event is also reconciled periodically.
 *
 * A failed run is logged and repeated later; until then the previous catalogue stays in use.
 */
@Injectable()
export class CatalogueService implements Catalogue, OnApplicationBootstrap, OnApplicationShutdown {
  /** Sorted by start time. null until the database has been read for the first time. */
  #entries: ReadonlyMap<string, CatalogueEntry> | null = null;
  /** All that is kept of events that are over: the times of their sale. */
  #ended: ReadonlyMap<string, SaleTimes> = new Map();
  readonly #past: PastEvents<CatalogueEntry>;
  #endedReadAt = -Infinity;
  /** The revisions of the events that a public shop does not sell. */
  #withheld: ReadonlyMap<string, number> = new Map();
  readonly #reconciledAt = new Map<string, number>();
  readonly #loop = new BackgroundLoop();
  readonly #unloadable: FailingItems;
  #running: Promise<void> | null = null;
  /** What the latest refresh could not do. */
  #failures: readonly string[] = [];
  /** Whether a refresh has read the events, and has then tried to load their seats into Redis, which an order needs. */
  #hasRefreshed = false;

  constructor(
    private readonly deadLetters: DeadLetterRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly seatLock: SeatLock,
    private readonly gates: Gates,
    private readonly recovery: RecoveryService,
    private readonly publicEvents: PublicEvents,
    private readonly shutdown: Shutdown,
    health: HealthRegistry,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<
      Configuration,
      'CATALOGUE_REFRESH_MS' | 'PARTITION_KEY' | 'RECONCILE_INTERVAL_MS'
    >,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#unloadable = this.#loop.watch(
      new FailingItems({
        name: 'events',
        isOutage,
        roundMs: configuration.CATALOGUE_REFRESH_MS,
        onError: (error, eventId) => logger.warn({ error, eventId }, 'cannot load the event'),
      }),
    );
    this.#past = new PastEvents(catalogue, toEntry);
    health.register('catalogue', () => {
      if (!this.#hasRefreshed) throw new Error('the catalogue has not been loaded yet');
    });
  }

  onApplicationBootstrap(): void {
    this.recovery.onReplayed = () => {
      // The replay may have decided an order differently than Redis remembers.
      this.#reconciledAt.clear();
      this.#loop.wake();
    };
    this.#loop.start({
      name: 'catalogue',
      run: async (_signal, round) => {
        await this.refresh();
        for (const failure of this.#failures) round.waitFor(failure);
      },
      pauseMs: this.configuration.CATALOGUE_REFRESH_MS,
      onError: (error) => this.logger.warn({ error }, 'cannot refresh the catalogue'),
    });
  }

  onApplicationShutdown(): Promise<void> {
    void this.#loop.stop();
    return this.shutdown.step('catalogue', STOP_TIMEOUT_MS, () => this.#running);
  }

  get isLoaded(): boolean {
    return this.#entries !== null;
  }

  /** Throws `SEAT_MAP_WARMING` until the catalogue is loaded. */
  get events(): readonly CatalogueEntry[] {
    return [...this.#requireEntries().values()];
  }

  /** Throws `NOT_FOUND` for an unknown event, `SALE_ENDED` for one that is over, and `SEAT_MAP_WARMING` until the catalogue is loaded. */
  find(eventId: string): CatalogueEntry {
    const entry = this.#requireEntries().get(eventId);
    if (entry !== undefined) return entry;
    if (this.#withheld.has(eventId)) throw new BookingProblem('NOT_FOUND', `Event ${eventId} is not on sale`);
    const endedAt = this.#ended.get(eventId)?.saleEndsAt;
    if (endedAt !== undefined) throw new BookingProblem('SALE_ENDED', `The sale ended at ${endedAt.toISOString()}`);
    throw new BookingProblem('NOT_FOUND', `Event ${eventId} does not exist`);
  }

  /** Like `find`, but returns undefined instead of throwing. */
  lookUp(eventId: string): CatalogueEntry | undefined {
    return this.#entries?.get(eventId);
  }

  isOver(eventId: string): boolean {
    return this.#ended.has(eventId) && this.#entries?.has(eventId) === false && !this.#withheld.has(eventId);
  }

  /** Like `find`, but reads an event that is over from the database. */
  async read(eventId: string): Promise<CatalogueEntry> {
    return this.isOver(eventId) ? this.#past.find(eventId) : this.find(eventId);
  }

  /** Throws like `find`, but not for an event that is over. */
  saleTimesOf(eventId: string): SaleTimes {
    return (this.isOver(eventId) ? this.#ended.get(eventId) : undefined) ?? this.find(eventId).event;
  }

  /** Refreshes the catalogue now, unless a refresh is in progress. Resolves when it is finished. */
  async refresh(): Promise<void> {
    if (this.#loop.signal.aborted) return;
    this.#running ??= this.#refresh().finally(() => (this.#running = null));
    return this.#running;
  }

  #requireEntries(): ReadonlyMap<string, CatalogueEntry> {
    if (this.#entries === null) throw new BookingProblem('SEAT_MAP_WARMING');
    return this.#entries;
  }

  async #refresh(): Promise<void> {
    const failures: string[] = [];
    try {
      const startedAt = performance.now();
      await this.#load();
      this.recovery.eventsReadAt = startedAt;
    } catch (error) {
      this.logger.warn({ error }, 'cannot refresh the catalogue, using the previous one');
      failures.push(`the events (${errorMessage(error)})`);
    }
    for (const entry of this.#entries?.values() ?? []) {
      if (this.#loop.signal.aborted) break;
      try {
        await this.#reconcileIfDue(entry);
      } catch (error) {
        this.logger.warn({ error, eventId: entry.event.eventId }, 'cannot reconcile seats with the database');
        failures.push(`the seat locks of ${entry.event.eventId} (${errorMessage(error)})`);
      }
    }
    this.#failures = failures;
    this.#hasRefreshed = this.#entries !== null;
  }

  /** Reads the events, and the seats of those whose revision has changed. */
  async #load(): Promise<void> {
    const entries = new Map<string, CatalogueEntry>();
    const withheld = new Map<string, number>();
    const parkedKeys = await this.deadLetters.parkedKeys(reservationEvents.name);
    for (const event of await this.catalogue.readEvents()) {
      const { eventId, revision } = event;
      let entry = this.#entries?.get(eventId);
      const load = async (): Promise<void> => {
        const hall = this.#withheld.get(eventId) === revision ? null : await this.catalogue.readHall(eventId);
        entry = hall !== null && this.publicEvents.admits(event, hall) ? toEntry(event, hall) : undefined;
        if (entry === undefined) withheld.set(eventId, revision);
        else this.logger.info({ eventId, seats: entry.seats.length }, 'event loaded');
      };
      // An event that cannot be loaded keeps its previous revision.
      if (entry?.event.revision !== revision) await this.#unloadable.run([eventId], load);
      if (entry === undefined) continue;
      entries.set(eventId, { ...entry, parkedSeats: this.#parkedSeats(entry.hall.seats, parkedKeys) });
    }
    const gone = [...(this.#entries?.keys() ?? [])].filter((eventId) => !entries.has(eventId));
    if (gone.length > 0 || performance.now() - this.#endedReadAt >= this.configuration.RECONCILE_INTERVAL_MS) {
      const all = await this.catalogue.readEvents({ includeOver: true });
      // An event that was created since the first query is not over.
      const ended = all.filter(
        ({ eventId, saleEndsAt }) => !entries.has(eventId) && saleEndsAt.getTime() <= Date.now(),
      );
      this.#ended = new Map(
        ended.map(({ eventId, saleStartsAt, saleEndsAt }) => [eventId, { saleStartsAt, saleEndsAt }]),
      );
      this.#endedReadAt = performance.now();
    }
    for (const eventId of gone) this.#reconciledAt.delete(eventId);
    this.#entries = entries;
    this.#withheld = withheld;
  }

  #parkedSeats(seats: readonly CatalogueSeat[], parkedKeys: ReadonlySet<string>): ReadonlySet<string> {
    if (parkedKeys.size === 0) return new Set();
    const keyOf = (seatId: string) => partitionKey(this.configuration.PARTITION_KEY, { seatId, userId: '' });
    return new Set(
      seats.map(({ seatId }) => seatId).filter((seatId) => parkedKeys.has(parkedKeyOf(Buffer.from(keyOf(seatId))))),
    );
  }

  /** Includes blocked seats, because an operator can issue them. */
  async #reconcileIfDue({ event: { eventId }, hall: { seats } }: CatalogueEntry): Promise<void> {
    const isLoaded = () =>
      this.seatLock.isLoaded(
        eventId,
        seats.values().map(({ seatId }) => seatId),
      );
    const last = this.#reconciledAt.get(eventId) ?? -Infinity;
    const intervals = this.gates.isUnderPressure ? INTERVALS_WHILE_OVERLOADED : 1;
    const isDue = performance.now() - last >= intervals * this.configuration.RECONCILE_INTERVAL_MS;
    if (!isDue && (await isLoaded())) return;
    // A restored database does not know the seats that were sold or returned since its backup (T15).
    const standing = await this.recovery.check();
    if (standing === 'behind' || (standing === 'unknown' && (await isLoaded()))) return;
    const seatIds = seats.map((seat) => seat.seatId);
    const report = await this.seatLock.reconcile(eventId, seatIds, this.catalogue);
    this.#reconciledAt.set(eventId, performance.now());
    if (report.restored + report.cleared > 0) {
      this.logger.warn({ eventId, ...report }, 'seat locks differed from the database and were corrected');
    }
    if (report.unknown > 0) {
      const message = 'the database lacks the orders of sold seats, which are not for sale; run `seatlog recover`';
      this.logger.error({ eventId, seats: report.unknown }, message);
    }
  }
}

function toEntry(event: CatalogueEvent, hall: Hall): CatalogueEntry {
  const seats = hall.seats.filter(({ blocked }) => !blocked);
  const prices = new Map(seats.map(({ seatId, price }) => [seatId, price]));
  return { event, hall, seats, prices, parkedSeats: new Set() };
}
