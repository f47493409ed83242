/** One event of a rehearsal: how popular it is, and what its fans got. */
import type { Random } from '@seatlog/runtime';
import { type BookingApi, type ListedRow, SeatMap } from '@seatlog/shop-client';
import type { RehearsedDate } from '../../run/run-folder/rehearsal.ts';
import { median } from '../../run/statistics/median.ts';

/** The first date has this many times the fans of the last one. Popularity falls evenly in between. */
const TOP_POPULARITY = 3;

/** Returns the date that a fan wants, for a random number from 0 to 1. */
export function chooseDate<Item>(dates: readonly Item[], fraction: number): Item {
  const step = (TOP_POPULARITY - 1) / Math.max(1, dates.length - 1);
  let rest = (fraction * dates.length * (TOP_POPULARITY + 1)) / 2;
  return dates.find((_, index) => (rest -= TOP_POPULARITY - index * step) < 0) ?? (dates.at(-1) as Item);
}

export class TourDate {
  readonly eventId: string;
  readonly seatMap: SeatMap;
  /** How long each admitted fan has waited. */
  readonly turnsMs: number[] = [];
  fans = 0;
  boughtSeats = 0;
  lastTicketMs: number | null = null;
  readonly #api: BookingApi;

  constructor(api: BookingApi, eventId: string, random: Random) {
    this.#api = api;
    this.eventId = eventId;
    this.seatMap = new SeatMap(api, eventId, random);
  }

  /** Only the shop's seat list shows whether the hall is sold out, because others may have bought seats too. */
  async result(isStopped: boolean): Promise<RehearsedDate> {
    const { eventId, fans, lastTicketMs, turnsMs } = this;
    const list = isStopped ? null : await this.#api.seats(eventId);
    const states = (list?.body['rows'] as ListedRow[] | undefined)?.map((row) => row.states).join('');
    const count = (state: string): number | null => (states === undefined ? null : states.split(state).length - 1);
    const seats = { bought: this.boughtSeats, free: count('.'), held: count('h') };
    return { eventId, fans, seats, turnP50Ms: turnsMs.length === 0 ? null : median(turnsMs), lastTicketMs };
  }
}
