import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Hall, type HallSeat, plainSeat, seatFlags } from './hall.ts';
import { PackedHall } from './packed-hall.ts';

const hallOf = (seats: readonly HallSeat[]): Hall => ({
  categories: [],
  areas: [],
  stage: { x: 1, y: 2 },
  sections: [],
  seats,
});
const SECTIONS = ['A', 'A1', 'AB', 'b'];
const place = fc.record({
  section: fc.constantFrom(...SECTIONS),
  row: fc.constantFrom('1', '10', 'A'),
  number: fc.oneof(fc.integer({ min: 1, max: 12 }), fc.integer({ min: 1, max: 99_999 })),
  price: fc.constantFrom(0, 4500, 4500),
});
const details = fc.record(
  {
    seatLabel: fc.string({ unit: 'grapheme' }),
    rowLabel: fc.string(),
    blocked: fc.boolean(),
    flags: fc.subarray([...seatFlags]),
    position: fc.record({ x: fc.double({ min: 0.1, max: 1e7, noNaN: true }), y: fc.integer() }),
  },
  { requiredKeys: [] },
);
const seat = fc.tuple(place, details).map(([at, rest]): HallSeat => ({ ...plainSeat('a-1', at), ...rest }));
const seats = fc.uniqueArray(seat, { selector: ({ seatId }) => seatId, maxLength: 150, size: 'max' });

it('unpacks to the same hall, and finds exactly its seats without unpacking', async () => {
  await fc.assert(
    fc.property(seats, seats, (own, others) => {
      const packed = new PackedHall('a-1', PackedHall.of('a-1', hallOf(own)).parts);
      expect(packed.unpack()).toEqual(hallOf(own));
      expect(packed.seatIds().sort()).toEqual(own.map(({ seatId }) => seatId).sort());
      const prices = new Map(own.filter(({ blocked }) => !blocked).map(({ seatId, price }) => [seatId, price]));
      const ids = [...own, ...others].flatMap(({ seatId }) => [
        seatId,
        `${seatId}0`,
        `${seatId}.0`,
        `b${seatId.slice(1)}`,
      ]);
      expect(ids.map((id) => packed.prices.get(id))).toEqual(ids.map((id) => prices.get(id)));
      expect(Array.from(packed.prices.keys(), (id) => packed.prices.indexOf(id))).toEqual([
        ...Array(prices.size).keys(),
      ]);
      expect(packed.prices.minPrice ?? Infinity).toBe(Math.min(...prices.values()));
      expect(new Set(SECTIONS.filter((name) => packed.hasSection(name)))).toEqual(
        new Set(own.map(({ section }) => section)),
      );
    }),
  );
});

it.each([1, 2])('E24: needs less than 3 KB for 2,000 seats whose numbers rise by %i', (step) => {
  const rows = Array.from({ length: 2000 }, (_, index) =>
    plainSeat('gala', {
      section: 'A',
      row: String(Math.floor(index / 50)),
      number: 1 + step * (index % 50),
      price: 4500,
    }),
  );
  const { prices, bytes } = PackedHall.of('gala', hallOf(rows)).parts;
  expect(prices.length + bytes.length).toBeLessThan(3000);
});
