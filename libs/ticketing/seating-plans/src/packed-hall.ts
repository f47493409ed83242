import { deflateSync, inflateSync } from 'node:zlib';
import { type EventDefinition, type EventDetails, type Hall, type HallSeat, listPriceOf } from './hall.ts';
import { PriceList } from './price-list.ts';

/** The texts of both price lists, and the compressed hall. None of them contains the id of the event. */
export interface HallParts {
  readonly prices: string;
  readonly blocked: string;
  readonly bytes: Uint8Array;
}

export interface PackedEvent {
  readonly details: EventDetails;
  readonly hall: PackedHall;
}

/**
 * A seat has only the fields in which it differs from the seat before it. Without a number, it has the next one.
 * `hasZeroPrice` is never taken from the seat before.
 */
type PackedSeat = Partial<FullSeat>;
type FullSeat = Omit<HallSeat, 'seatId' | 'seatLabel'> & { readonly seatLabel: string | null };

/**
 * A hall in a few kilobytes, so that a service can keep those of all events. Its prices are enough to sell its seats.
 * The database stores this form, so a change of it needs a migration that empties the table `packed_halls`.
 */
export class PackedHall {
  /** Of the seats for sale. */
  readonly prices: PriceList;
  /** The other seats, which only an operator can issue. */
  readonly blocked: PriceList;
  readonly parts: HallParts;
  readonly #eventId: string;

  constructor(eventId: string, parts: HallParts) {
    this.#eventId = eventId;
    this.parts = parts;
    this.prices = new PriceList(eventId, parts.prices);
    this.blocked = new PriceList(eventId, parts.blocked);
  }

  static of(eventId: string, hall: Hall): PackedHall {
    const { forSale = [], blocked = [] } = Object.groupBy(hall.seats, (seat) => (seat.blocked ? 'blocked' : 'forSale'));
    return new PackedHall(eventId, {
      prices: PriceList.of(eventId, forSale).text,
      blocked: PriceList.of(eventId, blocked).text,
      bytes: deflateSync(JSON.stringify({ ...hall, seats: packSeats(hall.seats) })),
    });
  }

  /** The number of seats, including blocked ones. */
  get size(): number {
    return this.prices.size + this.blocked.size;
  }

  hasSection(name: string): boolean {
    return this.prices.hasSection(name) || this.blocked.hasSection(name);
  }

  /** Includes blocked seats. */
  seatIds(): string[] {
    return [...this.prices.keys(), ...this.blocked.keys()];
  }

  /** Returns those of the seats that have no price. It unpacks the hall only if one of them is blocked and costs 0. */
  withoutPrice(seatIds: readonly string[]): HallSeat[] {
    const candidates = new Set(seatIds.filter((seatId) => this.blocked.get(seatId) === 0));
    if (candidates.size === 0) return [];
    return this.unpack().seats.filter((seat) => candidates.has(seat.seatId) && listPriceOf(seat) === null);
  }

  /** The result needs about 250 bytes per seat, so do not keep it for every event. */
  unpack(): Hall {
    const hall = this.#inflate();
    return { ...hall, seats: unpackSeats(this.#eventId, hall.seats) };
  }

  withoutSeats(): Hall {
    return { ...this.#inflate(), seats: [] };
  }

  #inflate(): Omit<Hall, 'seats'> & { readonly seats: readonly PackedSeat[] } {
    return JSON.parse(inflateSync(this.parts.bytes).toString());
  }
}

export function packEvent({ details, hall }: EventDefinition | PackedEvent): PackedEvent {
  return { details, hall: hall instanceof PackedHall ? hall : PackedHall.of(details.eventId, hall) };
}

function packSeats(seats: readonly HallSeat[]): PackedSeat[] {
  const expected: Record<string, unknown> = {};
  return seats.map((seat) => {
    const packed: Record<string, unknown> = {};
    for (const name of Object.keys(seat) as (keyof HallSeat)[]) {
      // Most labels are the number of their seat, which null stands for.
      const value = name === 'seatLabel' && seat.seatLabel === String(seat.number) ? null : seat[name];
      const comparable = name === 'flags' ? seat.flags.join() : value;
      if (name === 'seatId' || comparable === expected[name]) continue;
      packed[name] = value;
      expected[name] = comparable;
    }
    expected['number'] = seat.number + 1;
    expected['hasZeroPrice'] = undefined;
    return packed;
  });
}

function unpackSeats(eventId: string, seats: readonly PackedSeat[]): HallSeat[] {
  const current = { seatId: '', ...(seats[0] as FullSeat) };
  return seats.map((changes) => {
    current.number += 1;
    delete current.hasZeroPrice;
    const { section, row, number, seatLabel } = Object.assign(current, changes);
    return { ...current, seatId: `${eventId}:${section}-${row}-${number}`, seatLabel: seatLabel ?? String(number) };
  });
}
