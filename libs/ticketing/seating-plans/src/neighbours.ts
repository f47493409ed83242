/** Who sits next to whom (E5). Numbers do not tell: they may count downwards, or be odd on one side of the hall. */
import { boundsOf, distance } from './geometry.ts';
import { type Position, SEAT_PITCH } from './hall.ts';

type PositionOf = (seat: number) => Position;

/** A gap of more than this many usual distances is an aisle. */
const AISLE_FACTOR = 1.45;
/** Rows that are too short to have a usual distance of their own get this one. */
const DEFAULT_STEP = 1.1 * SEAT_PITCH;
const MAX_STEP = 1.75 * SEAT_PITCH;
/** Longer rows are taken to be straight, because following a curve takes quadratic time. */
const MAX_CURVED_ROW = 1000;

/** Returns the seats of a row from left to right, or downwards in a vertical row, split at aisles. */
export function splitIntoBlocks(seats: readonly number[], positionOf: PositionOf): number[][] {
  const path = runsForwards(seats.map(positionOf)) ? seats : follow(seats, positionOf);
  const first = positionOf(path[0] ?? 0);
  const last = positionOf(path.at(-1) ?? 0);
  const isVertical = Math.abs(last.y - first.y) > Math.abs(last.x - first.x);
  const ordered = (isVertical ? last.y < first.y : last.x < first.x) ? path.toReversed() : path;
  const gaps = ordered.slice(1).map((seat, index) => distance(positionOf(seat), positionOf(ordered[index] ?? 0)));
  const usual = gaps.length < 3 ? DEFAULT_STEP : (Float64Array.from(gaps).sort()[gaps.length >> 2] ?? 0);
  const limit = AISLE_FACTOR * Math.min(MAX_STEP, Math.max(SEAT_PITCH, usual));
  const blocks: number[][] = [];
  ordered.forEach((seat, index) => {
    if ((gaps[index - 1] ?? Infinity) > limit) blocks.push([seat]);
    else blocks.at(-1)?.push(seat);
  });
  return blocks;
}

/** Returns the neighbours that match, split at seats that do not. */
export function groupSeats(blocks: readonly (readonly number[])[], matches: (seat: number) => boolean): number[][] {
  const groups: number[][] = [];
  for (const block of blocks) {
    let group: number[] | null = null;
    for (const seat of block) {
      if (!matches(seat)) group = null;
      else if (group === null) groups.push((group = [seat]));
      else group.push(seat);
    }
  }
  return groups;
}

/** Returns whether the path through the points never turns back. */
function runsForwards(points: readonly Position[]): boolean {
  return points.every((c, index) => {
    const a = points[index - 2];
    const b = points[index - 1];
    return a === undefined || b === undefined || (b.x - a.x) * (c.x - b.x) + (b.y - a.y) * (c.y - b.y) > 0;
  });
}

/** Grows a path at both ends, each time by the nearest seat, so that it also follows a horseshoe. */
function follow(seats: readonly number[], positionOf: PositionOf): readonly number[] {
  if (seats.length > MAX_CURVED_ROW) {
    const { left, top, right, bottom } = boundsOf(seats.map(positionOf));
    const axis = right - left >= bottom - top ? 'x' : 'y';
    return seats.toSorted((a, b) => positionOf(a)[axis] - positionOf(b)[axis]);
  }
  const path = seats.slice(0, 1);
  const rest = seats.slice(1);
  while (rest.length > 0) {
    const start = positionOf(path[0] ?? 0);
    const end = positionOf(path.at(-1) ?? 0);
    let best = { index: 0, gap: Infinity, isAtEnd: true };
    rest.forEach((seat, index) => {
      const toStart = distance(positionOf(seat), start);
      const toEnd = distance(positionOf(seat), end);
      if (Math.min(toStart, toEnd) < best.gap)
        best = { index, gap: Math.min(toStart, toEnd), isAtEnd: toEnd <= toStart };
    });
    path[best.isAtEnd ? 'push' : 'unshift'](...rest.splice(best.index, 1));
  }
  return path;
}
