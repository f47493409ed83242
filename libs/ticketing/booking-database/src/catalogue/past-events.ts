import { BookingProblem } from '@seatlog/booking';
import { LRUCache } from 'lru-cache';
import type { CatalogueRepository } from './catalogue-repository.ts';
import type { EventWithHall } from './packed-halls.ts';

const MAX_EVENTS = 8;
const KEEP_MS = 60_000;

type Catalogue = Pick<CatalogueRepository, 'readEvent' | 'readPackedHalls'>;

/** What a service serves of events that are over. It is built on demand, and kept only briefly (E13). */
export class PastEvents<Value> {
  readonly #catalogue: Catalogue;
  readonly #build: (stored: EventWithHall) => Value | Promise<Value>;
  readonly #values = new LRUCache<string, Promise<Value>>({ max: MAX_EVENTS, ttl: KEEP_MS, ttlAutopurge: true });

  constructor(catalogue: Catalogue, build: (stored: EventWithHall) => Value | Promise<Value>) {
    this.#catalogue = catalogue;
    this.#build = build;
  }

  /** Throws `NOT_FOUND` for an unknown event, and `SEAT_MAP_WARMING` without the database or for a new event. */
  async find(eventId: string): Promise<Value> {
    const event = await this.#catalogue.readEvent(eventId).catch(unavailable);
    if (event === null) throw new BookingProblem('NOT_FOUND', `Event ${eventId} does not exist`);
    if (event.saleEndsAt.getTime() > Date.now()) unavailable();
    const key = `${eventId} ${event.revision}`;
    let value = this.#values.get(key);
    if (value === undefined) {
      value = this.#catalogue.readPackedHalls([event]).then(([stored]) => this.#build(stored ?? unavailable()));
      this.#values.set(key, value);
      value.catch(() => this.#values.delete(key));
    }
    return value.catch(unavailable);
  }
}

function unavailable(): never {
  throw new BookingProblem('SEAT_MAP_WARMING');
}
