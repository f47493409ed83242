import { type Position, SEAT_PITCH } from './hall.ts';

export interface Bounds {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** Without points, the bounds are the origin. */
export function boundsOf(points: Iterable<Position>): Bounds {
  let left = Infinity;
  let top = Infinity;
  let right = -Infinity;
  let bottom = -Infinity;
  for (const { x, y } of points) {
    left = Math.min(left, x);
    right = Math.max(right, x);
    top = Math.min(top, y);
    bottom = Math.max(bottom, y);
  }
  return left === Infinity ? { left: 0, top: 0, right: 0, bottom: 0 } : { left, top, right, bottom };
}

/** Clockwise from the top left. */
export function cornersOf({ left, top, right, bottom }: Bounds): Position[] {
  return [
    { x: left, y: top },
    { x: right, y: top },
    { x: right, y: bottom },
    { x: left, y: bottom },
  ];
}

export function centreOf({ left, top, right, bottom }: Bounds): Position {
  return { x: (left + right) / 2, y: (top + bottom) / 2 };
}

export function around({ x, y }: Position, halfWidth: number, halfHeight = halfWidth): Bounds {
  return { left: x - halfWidth, top: y - halfHeight, right: x + halfWidth, bottom: y + halfHeight };
}

export function overlap(a: Bounds, b: Bounds): boolean {
  return a.left <= b.right && b.left <= a.right && a.top <= b.bottom && b.top <= a.bottom;
}

export function distance(a: Position, b: Position): number {
  return Math.sqrt((a.x - b.x) ** 2 + (a.y - b.y) ** 2);
}

const CELL = 4 * SEAT_PITCH;
const CELLS_PER_LINE = 2 ** 20;

/** Finds the points in a rectangle without looking at all of them. */
export class PointIndex {
  readonly #points: readonly Position[];
  readonly #cells: ReadonlyMap<number, readonly number[]>;

  constructor(points: readonly Position[]) {
    this.#points = points;
    this.#cells = Map.groupBy(points.keys(), (index) => {
      const { x = 0, y = 0 } = points[index] ?? {};
      return Math.floor(y / CELL) * CELLS_PER_LINE + Math.floor(x / CELL);
    });
  }

  /** Yields indexes. */
  *within({ left, top, right, bottom }: Bounds): Generator<number, void> {
    for (const cell of this.#cellsOf({ left, top, right, bottom })) {
      for (const index of cell) {
        const { x = NaN, y = NaN } = this.#points[index] ?? {};
        if (x >= left && x <= right && y >= top && y <= bottom) yield index;
      }
    }
  }

  *#cellsOf({ left, top, right, bottom }: Bounds): Generator<readonly number[], void> {
    if ((right - left) * (bottom - top) > this.#cells.size * CELL ** 2) return yield* this.#cells.values();
    for (let line = Math.floor(top / CELL); line <= bottom / CELL; line += 1) {
      for (let column = Math.floor(left / CELL); column <= right / CELL; column += 1) {
        yield this.#cells.get(line * CELLS_PER_LINE + column) ?? [];
      }
    }
  }
}
