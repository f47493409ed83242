import { centreOf, distance, type HallLayout, type LayoutSection, SEAT_PITCH } from '@seatlog/seating-plans';
import type { SeatLook } from './seat-shapes.ts';

/** Seats in another row are only suggested if those in the same row are farther away than this. */
const OTHER_ROW = 4 * SEAT_PITCH;

interface SeatSource {
  readonly layout: HallLayout;
  lookOf(seat: number): SeatLook;
}

/** Returns the free seat that is closest to others, preferably in their row, or null if all are taken. */
export function findNearestSeat(source: SeatSource, others: readonly number[]): number | null {
  const { layout } = source;
  const points = others.map((seat) => layout.positionOf(seat));
  const rows = new Set(others.map((seat) => layout.rowOf(seat)));
  return findLeast(source, 0, layout.positions.length, (seat) => {
    const gap = Math.min(...points.map((point) => distance(point, layout.positionOf(seat))));
    return rows.has(layout.rowOf(seat)) ? gap : gap + OTHER_ROW;
  });
}

/** Returns the seat at which a section opens: the free one that is closest to its middle. */
export function findMiddleSeat(source: SeatSource, { firstSeat, seatCount, rows }: LayoutSection): number {
  const { layout } = source;
  const { seats = [], bounds = layout.bounds } = rows[rows.length >> 1] ?? {};
  const middleSeat = seats[(seats.length - 1) >> 1];
  const middle = middleSeat === undefined ? centreOf(bounds) : layout.positionOf(middleSeat);
  const gapOf = (seat: number) => distance(middle, layout.positionOf(seat));
  return findLeast(source, firstSeat, firstSeat + seatCount, gapOf) ?? middleSeat ?? firstSeat;
}

function findLeast(source: SeatSource, from: number, to: number, costOf: (seat: number) => number): number | null {
  let best: { readonly seat: number; readonly cost: number } | null = null;
  for (let seat = from; seat < to; seat += 1) {
    if (source.lookOf(seat) !== 'free') continue;
    const cost = costOf(seat);
    if (best === null || cost < best.cost) best = { seat, cost };
  }
  return best?.seat ?? null;
}
