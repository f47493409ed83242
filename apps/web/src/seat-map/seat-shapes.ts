/**
 * How seats look: shape for the state, colour for the price. The paths are centred on 0, 0 and fit a distance of 24
 * between seats. The map draws them on its canvas, and legends as SVG.
 */
import type { SeatFlag } from '@seatlog/seating-plans';

export type SeatLook = 'free' | 'held' | 'sold' | 'closed' | 'yours';

interface SeatShape {
  readonly path: string;
  /** Width of the line, or 0 for a filled shape. */
  readonly line: number;
}

const disc = (radius: number): string =>
  `M${-radius} 0a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0z`;

export const seatShapes: Readonly<Record<SeatLook, SeatShape>> = {
  free: { path: disc(8.6), line: 0 },
  held: { path: disc(7), line: 1.6 },
  sold: { path: 'M-3-3L3 3M3-3L-3 3', line: 1.4 },
  closed: { path: disc(2.5), line: 0 },
  yours: {
    path: 'M-7.5-10.5h15a3 3 0 0 1 3 3v15a3 3 0 0 1-3 3h-15a3 3 0 0 1-3-3v-15a3 3 0 0 1 3-3z',
    line: 0,
  },
};

/** Drawn on top of `yours`. */
export const tick: SeatShape = { path: 'M-4.6.4L-1.4 3.6 4.8-3.4', line: 2.2 };

/** Drawn on top of `free`: a wheelchair, a plus, and an eye that is crossed out. */
export const flagSigns: Readonly<Record<SeatFlag, SeatShape>> = {
  wheelchair: { path: 'M-1.3-5.6v.5M-1.3-2.9V1h3.7l1.8 3.4M-1.3-1.4h3M-3.2-.8A3.3 3.3 0 1 0 1.3 3.5', line: 1.5 },
  companion: { path: 'M-3.8 0h7.6M0-3.8v7.6', line: 1.9 },
  'restricted-view': { path: 'M-5.5 0Q0-6 5.5 0Q0 6-5.5 0M-4 4.5L4-4.5', line: 1.3 },
};
