import { Inject, Injectable, type OnApplicationBootstrap, type OnApplicationShutdown } from '@nestjs/common';
import { BookingProblem, partitionKey, reservationEvents } from '@seatlog/booking';
import {
  DeadLetterRepository,
  CatalogueRepository,
  type CatalogueEvent,
  type EventWithHall,
  CurrentEvents,
  PastEvents,
} from '@seatlog/booking-database';
import { errorMessage } from '@seatlog/runtime';
import type { PriceList } from '@seatlog/seating-plans/definitions';
import { BackgroundLoop, HealthRegistry, type Logger } from '@seatlog/service';
import { CONFIGURATION, LOGGER, Shutdown } from '@seatlog/service/nest';
import type { EventOnSale } from '../checkout/order.ts';
import type { Catalogue } from '../checkout/ports.ts';
import type { Configuration } from '../configuration.ts';
import { RecoveryService } from '../recovery/recovery.service.ts';
import { LockReconciler } from './lock-reconciler.ts';
import { PublicEvents } from './public-events.ts';

const STOP_TIMEOUT_MS = 500;

type SaleTimes = Pick<CatalogueEvent, 'saleStartsAt' | 'saleEndsAt' | 'revision' | 'cancelledAt'>;

export interface CatalogueEntry extends EventOnSale, EventWithHall {
  readonly prices: PriceList;
}

/**
 * Events and their packed halls in memory, so that reservations never query the database. They are refreshed in the
 * background, and each refresh ends with a round of the `LockReconciler`.
 *
 * A failed run is logged and repeated later; until then the previous catalogue stays in use.
 */
@Injectable()
export class CatalogueService implements Catalogue, OnApplicationBootstrap, OnApplicationShutdown {
  /** When the latest successful reading of the events began, by `Date.now()`. 0 before the first. */
  readAt = 0;
  readonly #current: CurrentEvents;
  /** What the entries were built from. */
  #stored: readonly EventWithHall[] | null = null;
  #parkedKeys: ReadonlySet<string> = new Set();
  /** null until the database has been read for the first time. */
  #entries: ReadonlyMap<string, CatalogueEntry> | null = null;
  #events: readonly CatalogueEntry[] = [];
  /** All that is kept of events that are over: the times of their sale. */
  #ended: ReadonlyMap<string, SaleTimes> = new Map();
  readonly #past: PastEvents<CatalogueEntry>;
  /** The revisions of the events that a public shop does not sell. */
  #withheld: ReadonlyMap<string, number> = new Map();
  readonly #loop = new BackgroundLoop();
  #running: Promise<void> | null = null;
  /** What the latest refresh could not do. */
  #failures: readonly string[] = [];
  /** Whether a refresh has read the events, and has then tried to load their seats into Redis, which an order needs. */
  #hasRefreshed = false;

  constructor(
    private readonly deadLetters: DeadLetterRepository,
    private readonly catalogue: CatalogueRepository,
    private readonly locks: LockReconciler,
    private readonly recovery: RecoveryService,
    private readonly publicEvents: PublicEvents,
    private readonly shutdown: Shutdown,
    health: HealthRegistry,
    @Inject(CONFIGURATION)
    private readonly configuration: Pick<Configuration, 'CATALOGUE_REFRESH_MS' | 'PARTITION_KEY'>,
    @Inject(LOGGER) private readonly logger: Logger,
  ) {
    this.#current = new CurrentEvents(catalogue, configuration.CATALOGUE_REFRESH_MS, logger);
    this.#loop.watch(this.#current.unloadable);
    this.#past = new PastEvents(catalogue, toEntry);
    health.register('catalogue', () => {
      if (!this.#hasRefreshed) throw new Error('the catalogue has not been loaded yet');
    });
  }

  onApplicationBootstrap(): void {
    this.recovery.onReplayed = () => {
      // The replay may have decided an order differently than Redis remembers.
      this.locks.compareAll();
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

  /** Sorted by start time, and the same array until it changes. Throws `SEAT_MAP_WARMING` until the catalogue is loaded. */
  get events(): readonly CatalogueEntry[] {
    this.#requireEntries();
    return this.#events;
  }

  /** For a request that changes seats, after which the event is reconciled more often. Throws like `#require`. */
  find(eventId: string): CatalogueEntry {
    const entry = this.#require(eventId);
    this.locks.markUsed(eventId);
    return entry;
  }

  /** Throws `NOT_FOUND` for an unknown event, `SALE_ENDED` for one that is over, and `SEAT_MAP_WARMING` until the catalogue is loaded. */
  #require(eventId: string): CatalogueEntry {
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
    return this.isOver(eventId) ? this.#past.find(eventId) : this.#require(eventId);
  }

  /** Throws like `find`, but not for an event that is over. */
  saleTimesOf(eventId: string): SaleTimes {
    return (this.isOver(eventId) ? this.#ended.get(eventId) : undefined) ?? this.#require(eventId).event;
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
      const now = Date.now();
      await this.#load();
      this.readAt = now;
      this.recovery.eventsReadAt = startedAt;
    } catch (error) {
      this.logger.warn({ error }, 'cannot refresh the catalogue, using the previous one');
      failures.push(`the events (${errorMessage(error)})`);
    }
    if (this.isLoaded) failures.push(...(await this.locks.runRound(this.#loop.signal)));
    this.#failures = failures;
    this.#hasRefreshed = this.#entries !== null;
  }

  async #load(): Promise<void> {
    const parkedKeys = await this.deadLetters.parkedKeys(reservationEvents.name);
    const stored = await this.#current.read();
    if (stored !== this.#stored) this.#ended = await this.#readEnded();
    else if (parkedKeys.symmetricDifference(this.#parkedKeys).size === 0) return;
    const { onSale = [], withheld = [] } = Object.groupBy(stored, (each) =>
      this.#admits(each) ? 'onSale' : 'withheld',
    );
    // Every key that names seats begins with the id of their event.
    const texts = Array.from(parkedKeys, (key) => Buffer.from(key, 'base64').toString());
    const keysByEvent = Map.groupBy(texts, (key) => key.split(':')[0]);
    this.#events = onSale.map((each) =>
      toEntry(each, this.#parkedSeats(each, new Set(keysByEvent.get(each.event.eventId)))),
    );
    this.#entries = new Map(this.#events.map((entry) => [entry.event.eventId, entry]));
    this.#withheld = new Map(withheld.map(({ event }) => [event.eventId, event.revision]));
    this.#stored = stored;
    this.#parkedKeys = parkedKeys;
    this.locks.setEvents(onSale);
  }

  async #readEnded(): Promise<ReadonlyMap<string, SaleTimes>> {
    const all = await this.catalogue.readEvents({ includeOver: true });
    const ended = all.filter(({ saleEndsAt }) => saleEndsAt.getTime() <= Date.now());
    return new Map(
      ended.map(({ eventId, saleStartsAt, saleEndsAt, revision, cancelledAt = null }) => [
        eventId,
        { saleStartsAt, saleEndsAt, revision, cancelledAt },
      ]),
    );
  }

  /** Checks each revision only once, because the check logs its findings. */
  #admits(current: EventWithHall): boolean {
    const { eventId, revision } = current.event;
    if (this.lookUp(eventId)?.event.revision === revision) return true;
    return this.#withheld.get(eventId) !== revision && this.publicEvents.admits(current);
  }

  #parkedSeats({ hall }: EventWithHall, keys: ReadonlySet<string>): readonly string[] {
    const keyOf = (seatId: string): string => partitionKey(this.configuration.PARTITION_KEY, { seatId, userId: '' });
    return keys.size === 0 ? [] : hall.seatIds().filter((seatId) => keys.has(keyOf(seatId)));
  }
}

function toEntry({ event, hall }: EventWithHall, parkedSeats: readonly string[] = []): CatalogueEntry {
  return { event, hall, prices: hall.prices, parkedSeats: new Set(parkedSeats) };
}
