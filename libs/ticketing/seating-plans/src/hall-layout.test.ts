// @module-tag long
import { type SeatingPlan, seatIdsOf, seatingPlanSchema } from '@seatlog/contracts';
import { gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { distance } from './geometry.ts';
import { HallLayout } from './hall-layout.ts';
import { SEAT_PITCH } from './hall.ts';
import { layoutOf, namesOf, seatAt } from './testing/halls.ts';

/** As earlier releases have sent it. */
function planOf(sections: number, rows: number, count: number, aisles: number[] = []): SeatingPlan {
  const section = {
    price: 5000,
    aisles,
    rows: Array.from({ length: rows }, (_, row) => ({ name: `${row + 1}`, from: 1, count })),
  };
  const times = { startsAt: '2030-05-18T19:30:00Z', revision: 1 };
  const all = Array.from({ length: sections }, (_, index) => ({ ...section, name: String.fromCharCode(65 + index) }));
  return { ...times, eventId: 'hall', name: 'Hall', currency: 'EUR', seats: sections * rows * count, sections: all };
}

const blocksOf = (layout: HallLayout) =>
  layout.rows.flatMap(({ blocks }) => blocks.map((block) => block.map((seat) => layout.labelOf(seat)).join(' ')));

describe('a plan without positions', () => {
  it('W14: finds each seat at its position, and everywhere in its square', async () => {
    const size = (max: number) => fc.integer({ min: 1, max });
    const aisles = fc.uniqueArray(fc.integer({ min: -12, max: 12 }), { maxLength: 3 });
    const plans = fc.tuple(size(24), size(20), size(60), aisles).map((values) => planOf(...values));
    await fc.assert(
      fc.property(plans, fc.nat(), fc.double({ min: -0.3, max: 0.3, noNaN: true }), (plan, number, shift) => {
        const layout = new HallLayout(plan);
        const seat = number % plan.seats;
        const { x, y } = layout.positionOf(seat);
        expect(layout.seatAt(x, y)).toBe(seat);
        expect(layout.seatAt(x + shift * SEAT_PITCH, y + shift * SEAT_PITCH)).toBe(seat);
      }),
    );
  });

  it('E4: has its seats where earlier releases have drawn them', () => {
    const layout = new HallLayout(planOf(20, 25, 40));
    expect(layout.positionOf(0)).toEqual({ x: expect.closeTo(-1944.821), y: expect.closeTo(-287.589) });
    expect(layout.positionOf(19_999)).toEqual({ x: expect.closeTo(2114.554), y: expect.closeTo(3538.446) });
  });

  it('places no two seats closer together than the pitch', () => {
    const { positions } = new HallLayout(planOf(9, 5, 20, [0]));
    const isTooClose = positions.some((a, index) => positions.slice(index + 1).some((b) => distance(a, b) < 23));
    expect(isTooClose).toBe(false);
  });

  it('is symmetric, with real aisles', () => {
    const layout = new HallLayout(planOf(1, 1, 8, [-2, 2]));
    expect(layout.positionOf(0).x).toBeCloseTo(-layout.positionOf(7).x, 6);
    expect(blocksOf(layout)).toEqual(['1 2', '3 4 5 6', '7 8']);
    const [before, after] = [layout.positionOf(1), layout.positionOf(2)];
    expect(layout.seatAt((before.x + after.x) / 2, (before.y + after.y) / 2)).toBeNull();
  });

  it('keeps the order of a row whose numbers count downwards or skip', () => {
    const layout = layoutOf([5, 3, 1, 2, 4].map((number) => seatAt(`A-${number}`, 0, 0, { position: null })));
    expect(blocksOf(layout)).toEqual(['5 3 1 2 4']);
  });
});

describe('a plan with positions', () => {
  it('E4: carries the id, label, price, flags and position of each seat, in any unit', () => {
    const seats = [
      seatAt('A-1', -0.5, 2, { rowLabel: 'Ä', seatLabel: '12a', price: 8000, category: 'Front' }),
      seatAt('A-2', 0, 2, { rowLabel: 'Ä', flags: ['wheelchair', 'restricted-view'] }),
      seatAt('A-9', 0.5, 2, { rowLabel: 'Ä', blocked: true, price: 0, category: 'NOT AVAILABLE' }),
    ];
    const { plan } = layoutOf(seats);
    const layout = new HallLayout(seatingPlanSchema.parse(JSON.parse(JSON.stringify(plan))));
    expect(seatIdsOf(plan)).toEqual(seats.map(({ seatId }) => seatId));
    expect(seats.map(({ seatId }) => layout.seatOf(seatId))).toEqual([0, 1, 2]);
    expect([layout.seatIdOf(2), layout.seatOf('hall:S-A-3')]).toEqual(['hall:S-A-9', null]);
    expect(namesOf(layout, [0, 1, 2])).toEqual(['Ä-12a', 'Ä-2', 'Ä-9']);
    expect(layout.positions).toEqual([-24, 0, 24].map((x) => ({ x, y: 96 })));
    expect([0, 1].map((seat) => layout.priceOf(seat))).toEqual([8000, 5000]);
    expect(layout.prices.map(({ names }) => names)).toEqual([['Front'], ['S']]);
    expect(plan.sections[0]?.price).toBe(5000);
    expect(layout.flagsOf(1)).toEqual(['wheelchair', 'restricted-view']);
    expect([0, 1, 2].map((seat) => layout.isBlocked(seat))).toEqual([false, false, true]);
  });

  it('E5: has neighbours by position, with odd and even sides, aisles, galleries and horseshoes', () => {
    const oddEven = [1, 2, 3, 4, 5, 6].map((n) =>
      seatAt(`A-${n}`, (n % 2 === 0 ? 5 : -5) * (n + (n % 2)) + (n % 2) * 10, 0),
    );
    const aisle = [1, 2, 3, 4, 5].map((n) => seatAt(`B-${n}`, -10 * n - (n > 2 ? 10 : 0), 20));
    const gallery = [1, 2, 3].map((n) => seatAt(`C-${n}`, 200, -10 * n));
    const horseshoe = [4, 1, 7, 2, 6, 3, 5, 9, 8].map((n, place) =>
      seatAt(`D-${n}`, -20 * Math.cos((place - 1) / 2), 100 + 20 * Math.sin((place - 1) / 2)),
    );
    expect(blocksOf(layoutOf([...oddEven, ...aisle, ...gallery, ...horseshoe]))).toEqual([
      '5 3 1 2 4 6',
      '5 4 3',
      '2 1',
      '3 2 1',
      '4 1 7 2 6 3 5 9 8',
    ]);
  });

  it('draws a missing stage on the side of the first row', () => {
    const rows = ['B', 'A'].flatMap((row, y) => [1, 2].map((n) => seatAt(`${row}-${n}`, n, y)));
    const { stage, positions } = layoutOf(rows);
    expect(stage.y).toBeGreaterThan(Math.max(...positions.map(({ y }) => y)));
  });

  it('needs less than 300 kB for 200,000 seats', () => {
    const seats = Array.from({ length: 200_000 }, (_, seat) => {
      const [row, place] = [Math.floor(seat / 100), seat % 100];
      const [radius, angle] = [
        3000 + 30 * (row % 200),
        Math.floor(row / 200) * 0.6 + (place * 25) / (3000 + 30 * (row % 200)),
      ];
      return seatAt(`${row}-${place + 1}`, radius * Math.sin(angle), radius * Math.cos(angle));
    });
    const { plan, rows } = layoutOf(seats);
    expect(rows).toHaveLength(2000);
    expect(gzipSync(JSON.stringify(plan)).length).toBeLessThan(300_000);
  });
});
