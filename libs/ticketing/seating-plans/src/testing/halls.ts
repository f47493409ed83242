/** Small halls for tests. */
import { HallLayout } from '../hall-layout.ts';
import { type Hall, type HallSeat, plainSeat, type StoredEvent } from '../hall.ts';
import { createSeatingPlan } from '../seating-plan.ts';

const startsAt = new Date('2030-05-18T19:30:00Z');
export const event: StoredEvent = {
  eventId: 'hall',
  name: 'Hall',
  venue: null,
  timeZone: 'UTC',
  startsAt,
  endsAt: null,
  saleStartsAt: null,
  saleEndsAt: startsAt,
  refundableUntil: startsAt,
  cancelledAt: null,
  currency: 'EUR',
  maxSeatsPerOrder: 6,
  test: true,
  sections: [],
  revision: 1,
};

/** `name` is the row and the number, such as `A-3`. */
export function seatAt(name: string, x: number, y: number, more: Partial<HallSeat> = {}): HallSeat {
  const [row = '', number] = name.split('-');
  const section = more.section ?? 'S';
  return { ...plainSeat('hall', { section, row, number: Number(number), price: 5000 }), position: { x, y }, ...more };
}

export function layoutOf(seats: readonly HallSeat[], more: Partial<Hall> = {}): HallLayout {
  const hall = { categories: [], areas: [], stage: null, sections: [], seats, ...more };
  return new HallLayout(createSeatingPlan(event, hall));
}

/** Returns names such as `A-3`. */
export function namesOf(layout: HallLayout, seats: readonly number[]): readonly string[] {
  return seats.map((seat) => `${layout.rowOf(seat).label}-${layout.labelOf(seat)}`);
}
