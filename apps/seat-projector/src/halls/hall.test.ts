import type { CatalogueSeat } from '@seatlog/booking-database';
import { type Hall, plainSeat } from '@seatlog/seating-plans';
import { PackedHall } from '@seatlog/seating-plans/definitions';
import { type HallSnapshot, type SeatState, seatingPlanSchema } from '@seatlog/contracts';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { ProjectedHall } from './hall.ts';

const stalls = { name: 'A', title: 'Stalls', aisles: [-1, 1] };
const times = { startsAt: new Date(3), saleStartsAt: null, saleEndsAt: new Date(2), refundableUntil: new Date(1) };
const details = { venue: null, timeZone: 'UTC', endsAt: null, maxSeatsPerOrder: 6, test: true };
const event = { ...details, eventId: 'gala', name: 'Gala', currency: 'EUR', revision: 3, sections: [stalls], ...times };
const seatOf = (section: string, row: string, number: number): CatalogueSeat =>
  plainSeat('gala', { section, row, number, price: section === 'A' ? 9500 : 4500 });
/** Row A-1 has no seat 3. */
const seats = [seatOf('A', '1', 2), seatOf('A', '1', 4), seatOf('A', '2', 1), seatOf('B', '1', 1), seatOf('B', '1', 2)];
const stored = { categories: [], areas: [], stage: null, sections: [{ ...stalls, hasGaps: true }], seats };

function project(hall: Hall): ProjectedHall {
  const projected = new ProjectedHall({ event, hall: PackedHall.of(event.eventId, hall) });
  projected.createPlan();
  return projected;
}

it('numbers the seats in the order of the plan, and includes missing ones as not for sale', () => {
  const hall = project(stored);
  expect(seatingPlanSchema.parse(hall.createPlan())).toMatchObject({
    revision: 3,
    seats: 6,
    sections: [
      {
        ...stalls,
        price: 9500,
        rows: [
          { name: '1', from: 2, count: 3 },
          { name: '2', from: 1, count: 1 },
        ],
      },
      { name: 'B', price: 4500, rows: [{ name: '1', from: 1, count: 2 }] },
    ],
  });
  hall.set('gala:A-1-4', 's');
  expect(hall.snapshot(7, true)).toEqual({
    at: 7,
    revision: 3,
    holds: true,
    counts: { free: 4, held: 0, sold: 1 },
    states: '.-s...',
  });
});

it('a snapshot and the changes after it equal the later snapshot', async () => {
  const state = fc.constantFrom<SeatState>('.', 'h', 's');
  const changes = fc.array(fc.record({ seat: fc.nat(6), state, isTaken: fc.boolean() }));
  await fc.assert(
    fc.property(changes, changes, (before, after) => {
      const hall = project(stored);
      const set = (index: number, value: SeatState) => hall.set(seats[index]?.seatId ?? 'gala:X-1-1', value);
      for (const { seat, state: value } of before) set(seat, value);
      // The snapshot also contains changes that are sent again afterwards.
      const snapshot = hall.snapshot(0, true);
      const states = snapshot.states.split('');
      let { counts }: Pick<HallSnapshot, 'counts'> = snapshot;
      const receive = () => {
        const change = hall.takeChange(0);
        for (const [seat, state] of change?.seats ?? []) states[seat] = state;
        counts = change?.counts ?? counts;
      };
      for (const { seat, state: value, isTaken } of after) {
        set(seat, value);
        if (isTaken) receive();
      }
      receive();
      expect({ states: states.join(''), counts }).toEqual({
        states: hall.snapshot(0, true).states,
        counts: hall.counts,
      });
      expect(counts.free + counts.held + counts.sold).toBe(seats.length);
      expect(hall.takeChange(0)).toBeNull();
    }),
  );
});

it.each([
  [20, 25_000],
  [90, 100_000],
])('has a small snapshot for %d,000 seats', { tags: 'long' }, (sections, maxBytes) => {
  const places = Array.from(
    { length: 1000 },
    (_, index) => [String(1 + Math.floor(index / 40)), 1 + (index % 40)] as const,
  );
  const stadium = Array.from({ length: sections }, (_, section) =>
    places.map(([row, number]) => seatOf(`S${section}`, row, number)),
  ).flat();
  const hall = project({ ...stored, seats: stadium });
  expect(hall.counts.free).toBe(1000 * sections);
  expect(JSON.stringify(hall.snapshot(0, true)).length).toBeLessThan(maxBytes);
  expect(JSON.stringify(hall.createPlan()).length).toBeLessThan(maxBytes);
});
