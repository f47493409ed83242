import { centreOf, distance, type HallLayout, type LayoutSection, SEAT_PITCH } from '@seatlog/seating-plans';
import type { SeatLook } from './seat-shapes.ts';

/** Seats in another row are only suggested if those in the same row are farther away than this. */
const OTHER_ROW = 4 * SEAT_PITCH;

interface SeatSource {
  readonly layout: HallLayout;
  lookOf(seat: number): SeatLook;
}

/** Wheelchair places and companion seats are kept for those who ask for them. */
export function isAccessible(layout: HallLayout, seat: number): boolean {
  return layout.flagsOf(seat).some((flag) => flag !== 'restricted-view');
}

/**
 * Returns a free seat instead of one that was taken, or null. It is close to the seats that the visitor has in that row,
 * or else to the taken one, and preferably in that row.
 */
export function findAlternative(source: SeatSource, taken: number, own: readonly number[]): number | null {
  const { layout } = source;
  const row = layout.rowOf(taken);
  const neighbours = own.filter((seat) => layout.rowOf(seat) === row);
  const points = (neighbours.length > 0 ? neighbours : [taken]).map((seat) => layout.positionOf(seat));
  return findLeast(source, 0, layout.positions.length, (seat) => {
    if (isAccessible(layout, seat) && !isAccessible(layout, taken)) return Infinity;
    const gap = Math.min(...points.map((point) => distance(point, layout.positionOf(seat))));
    return layout.rowOf(seat) === row ? gap : gap + OTHER_ROW;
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
    if (cost < (best?.cost ?? Infinity)) best = { seat, cost };
  }
  return best?.seat ?? null;
}
