import { FailingItems, type Logger } from '@seatlog/service';
import { isOutage } from '../connection/database-error.ts';
import type { CatalogueRepository } from './catalogue-repository.ts';
import type { EventWithHall } from './packed-halls.ts';
import type { CatalogueEvent } from './read-catalogue.ts';

const HALLS_PER_QUERY = 50;

type Catalogue = Pick<CatalogueRepository, 'readCatalogueDigest' | 'readEvents' | 'readPackedHalls'>;

/** A service's copy of the events that are not over, with their packed halls (E24). */
export class CurrentEvents {
  /** An event that cannot be loaded keeps its previous revision, and holds up no other (T21). */
  readonly unloadable: FailingItems;
  readonly #catalogue: Catalogue;
  readonly #logger: Logger;
  readonly #loaded = new Map<string, EventWithHall>();
  #events: readonly EventWithHall[] = [];
  /** null unless all events are loaded. */
  #digest: string | null = null;

  /** `roundMs` is the pause between two calls of `read`. */
  constructor(catalogue: Catalogue, roundMs: number, logger: Logger) {
    this.#catalogue = catalogue;
    this.#logger = logger;
    this.unloadable = new FailingItems({
      name: 'events',
      isOutage,
      roundMs,
      onError: (error, eventId) => logger.warn({ error, eventId }, 'cannot load the event'),
    });
  }

  /**
   * Returns the events, sorted by start time. Each is the same object until its revision changes. If no event has
   * changed, the array is the same too, and the call costs one query with one row.
   */
  async read(): Promise<readonly EventWithHall[]> {
    const digest = await this.#catalogue.readCatalogueDigest();
    if (digest === this.#digest) return this.#events;
    this.#digest = null;
    const events = await this.#catalogue.readEvents();
    const current = new Set(events.map(({ eventId }) => eventId));
    for (const eventId of this.#loaded.keys()) if (!current.has(eventId)) this.#loaded.delete(eventId);
    const isLoaded = ({ eventId, revision }: CatalogueEvent): boolean =>
      this.#loaded.get(eventId)?.event.revision === revision;
    const changed = events.filter((event) => !isLoaded(event));
    while (changed.length > 0) await this.#load(changed.splice(0, HALLS_PER_QUERY));
    if (events.every(isLoaded)) this.#digest = digest;
    this.#events = events.flatMap(({ eventId }) => this.#loaded.get(eventId) ?? []);
    return this.#events;
  }

  async #load(events: readonly CatalogueEvent[]): Promise<void> {
    const eventIds = events.map(({ eventId }) => eventId);
    await this.unloadable.run(eventIds, async (part) => {
      for (const loaded of await this.#catalogue.readPackedHalls(
        events.filter(({ eventId }) => part.includes(eventId)),
      )) {
        const { eventId, revision } = loaded.event;
        this.#loaded.set(eventId, loaded);
        this.#logger.info({ eventId, revision, seats: loaded.hall.prices.size }, 'event loaded');
      }
    });
  }
}
