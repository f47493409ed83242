/** An event without a record for this long is probably over. */
export const RECENT_MS = 7 * 24 * 3_600_000;
/** The keys of version 2. Records of other versions are always read, for the migration or to be refused. */
const VERSION_2_KEY = /^([^/]+)\/(?:ids\/|.*\/v2$)/;
/** Each reading passes over the whole topic. After this many, for example in a recount, it is cheaper to keep everything. */
const MAX_SELECTIVE_READINGS = 5;

/**
 * Decides which records one reading of `event-statistics` keeps in memory, so that past sales take none. It leaves out
 * the old records of events that nobody has asked for. If such an event is needed after all, the topic is read again.
 */
export class EventSelection {
  /** When the first of the readings began. */
  readonly startedAt: number;
  readonly #wanted: ReadonlySet<string>;
  readonly #readings: number;
  readonly #recent = new Set<string>();
  readonly #incomplete = new Set<string>();

  constructor(wanted: readonly string[], startedAt: number, readings = 1) {
    this.#wanted = new Set(wanted);
    this.startedAt = startedAt;
    this.#readings = readings;
  }

  /** Call it for every record. It needs only the key, because decoding the values takes most of the time. */
  keeps(key: string, timestamp: number): boolean {
    const eventId = VERSION_2_KEY.exec(key)?.[1];
    if (eventId === undefined || this.#wanted.has(eventId) || this.#readings > MAX_SELECTIVE_READINGS) return true;
    const isRecent = timestamp >= this.startedAt - RECENT_MS;
    (isRecent ? this.#recent : this.#incomplete).add(eventId);
    return isRecent;
  }

  isComplete(eventId: string): boolean {
    return !this.#incomplete.has(eventId);
  }

  /** The selection for the next reading. It includes all events with recent records, because they are needed soon. */
  widened(eventIds: readonly string[]): EventSelection {
    return new EventSelection([...this.#wanted, ...this.#recent, ...eventIds], this.startedAt, this.#readings + 1);
  }
}
