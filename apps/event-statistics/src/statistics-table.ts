import { addTotals, type MinuteTotals, STATISTICS_VERSION, type StatisticsRecord } from '@seatlog/booking';

export type Fact = 'ordered' | 'cancelled';

/** The content of `event-statistics`. */
export class StatisticsTable {
  /** By event id and record key. */
  readonly #totals = new Map<string, Map<string, MinuteTotals>>();
  readonly #counted = { ordered: new Set<string>(), cancelled: new Set<string>() };
  /** The latest minute of version 1, by event id and input partition. */
  readonly #version1Minutes = new Map<string, Map<number, number>>();
  #hasVersion2 = false;

  add(key: string, record: StatisticsRecord): void {
    const { version = 1, ordered, cancelled, ...totals } = record;
    const { eventId, minute } = totals;
    if (version === STATISTICS_VERSION) this.#hasVersion2 = true;
    else {
      const minutes = this.#version1Minutes.getOrInsertComputed(eventId, () => new Map());
      const partition = Number(key.split('/').at(-1));
      minutes.set(partition, Math.max(minute, minutes.get(partition) ?? 0));
    }
    for (const id of ordered ?? []) this.#counted.ordered.add(id);
    for (const id of cancelled ?? []) this.#counted.cancelled.add(id);
    if (ordered !== undefined || cancelled !== undefined) return;
    this.#totals.getOrInsertComputed(eventId, () => new Map()).set(key, totals);
  }

  /** Takes note of a record of version 2 that is left out. */
  skip(): void {
    this.#hasVersion2 = true;
  }

  get needsMigration(): boolean {
    return this.#version1Minutes.size > 0 && !this.#hasVersion2;
  }

  version1MinutesOf(eventId: string): ReadonlyMap<number, number> | undefined {
    return this.#version1Minutes.get(eventId);
  }

  isCounted(fact: Fact, reservationId: string): boolean {
    return this.#counted[fact].has(reservationId);
  }

  totals(eventId: string, key: string): MinuteTotals | undefined {
    return this.#totals.get(eventId)?.get(key);
  }

  /** Adds up the totals of all partitions. Returns the minutes in order, without those in which nothing happened. */
  minutesOf(eventId: string): MinuteTotals[] {
    const byMinute = Map.groupBy(this.#totals.get(eventId)?.values() ?? [], ({ minute }) => minute);
    return Array.from(byMinute.values(), (parts) => parts.reduce(addTotals)).sort(
      (left, right) => left.minute - right.minute,
    );
  }
}
