import type { Random } from '@seatlog/runtime';
import type { BookingApi } from './booking-api.ts';
import { chooseSeats, type ListedRow } from './choose-seats.ts';

/** A buyer compares this many rows, so that a choice takes the same time in a hall of any size. */
const COMPARED_ROWS = 8;
const MAX_AGE_MS = 1000;

/** Returns the ids of the seats in a state, such as `.` for free. */
export function seatIdsIn(eventId: string, rows: readonly ListedRow[], state: '.' | 'h' | 's'): string[] {
  return rows.flatMap(({ section, row, from, states }) =>
    Array.from(states).flatMap((one, index) => (one === state ? `${eventId}:${section}-${row}-${from + index}` : [])),
  );
}

/** The seat map of an event, as all buyers of one process see it. */
export class SeatMap {
  readonly #api: BookingApi;
  readonly #eventId: string;
  readonly #random: Random;
  #rows: (Omit<ListedRow, 'states'> & { states: string })[] = [];
  #readAt = -Infinity;
  #reading: Promise<void> | null = null;

  constructor(api: BookingApi, eventId: string, random: Random) {
    this.#api = api;
    this.#eventId = eventId;
    this.#random = random;
  }

  get rows(): readonly ListedRow[] {
    return this.#rows;
  }

  /** Reads the states again if they are older than a second. Keeps the old ones if that fails. */
  async refresh(): Promise<void> {
    if (performance.now() - this.#readAt < MAX_AGE_MS) return;
    await (this.#reading ??= this.#read());
  }

  /** Returns free seats, side by side if possible, which other buyers then see as held. Empty if none is free. */
  choose(count: number): readonly string[] {
    const free = '.'.repeat(count);
    const rows = this.#rows.filter(({ states }) => states.includes(free));
    if (rows.length === 0) return count === 1 ? [] : this.choose(count - 1);
    const step = Math.ceil(rows.length / COMPARED_ROWS);
    const first = Math.floor(this.#random.fraction() * step);
    const compared = rows.filter((_, index) => index % step === first);
    const seats = chooseSeats(compared, count, this.#random) ?? [];
    for (const row of compared) {
      const prefix = `${row.section}-${row.row}-`;
      const start = seats[0]?.startsWith(prefix) ? Number(seats[0].slice(prefix.length)) - row.from : -1;
      if (start < 0 || start >= row.states.length) continue;
      row.states = row.states.slice(0, start) + 'h'.repeat(count) + row.states.slice(start + count);
    }
    return seats.map((seat) => `${this.#eventId}:${seat}`);
  }

  async #read(): Promise<void> {
    const { status, body } = await this.#api.seats(this.#eventId);
    if (status === 200) this.#rows = body['rows'] as ListedRow[];
    this.#readAt = performance.now();
    this.#reading = null;
  }
}
