import { distance, type HallLayout, type Position } from '@seatlog/seating-plans';

const PAGE = 5;
/** A seat in another row may be this many times as far to the side as it is ahead. */
const ACROSS_SPREAD = 3;
/** At the end of a row, only seats that are almost straight ahead continue it. */
const ALONG_SPREAD = 0.25;

const UP = { x: 0, y: -1 };
const DOWN = { x: 0, y: 1 };
const moves: Readonly<Record<string, readonly [direction: Position, times: number]>> = {
  ArrowLeft: [{ x: -1, y: 0 }, 1],
  ArrowRight: [{ x: 1, y: 0 }, 1],
  ArrowUp: [UP, 1],
  ArrowDown: [DOWN, 1],
  PageUp: [UP, PAGE],
  PageDown: [DOWN, PAGE],
};

/**
 * Returns the seat that a key leads to from `seat`, within its section, or null for keys that do not move. Arrows go where
 * they point on the map, whatever the numbers are.
 */
export function seatAfterKey(layout: HallLayout, seat: number, key: string): number | null {
  const { seats } = layout.rowOf(seat);
  if (key === 'Home' || key === 'End') return seats.at(key === 'Home' ? 0 : -1) ?? seat;
  const [direction, times = 0] = moves[key] ?? [];
  if (direction === undefined) return null;
  let next = seat;
  for (let step = 0; step < times; step += 1) next = move(layout, next, direction);
  return next;
}

/** Follows the row, or crosses it at a right angle, so that curved rows behave like straight ones. */
function move(layout: HallLayout, seat: number, direction: Position): number {
  const { seats } = layout.rowOf(seat);
  const place = seats.indexOf(seat);
  const before = seats[place - 1] ?? seat;
  const after = seats[place + 1] ?? seat;
  const from = layout.positionOf(before);
  const to = layout.positionOf(after);
  const length = distance(from, to);
  if (length === 0) return nearestAhead(layout, seat, direction, ACROSS_SPREAD) ?? seat;
  const tangent = { x: (to.x - from.x) / length, y: (to.y - from.y) / length };
  const along = tangent.x * direction.x + tangent.y * direction.y;
  const across = tangent.x * direction.y - tangent.y * direction.x;
  // In a diagonal row, left and right follow the row.
  if (Math.abs(along) + (direction.y === 0 ? 0.01 : -0.01) > Math.abs(across)) {
    const neighbour = along > 0 ? after : before;
    return neighbour === seat ? (nearestAhead(layout, seat, direction, ALONG_SPREAD) ?? seat) : neighbour;
  }
  const normal = { x: -tangent.y * Math.sign(across), y: tangent.x * Math.sign(across) };
  return nearestAhead(layout, seat, normal, ACROSS_SPREAD) ?? seat;
}

function nearestAhead(layout: HallLayout, seat: number, direction: Position, spread: number): number | null {
  const row = layout.rowOf(seat);
  const start = layout.positionOf(seat);
  let best: { readonly seat: number; readonly cost: number } | null = null;
  for (const other of row.section.rows) {
    if (other === row) continue;
    for (const candidate of other.seats) {
      const { x, y } = layout.positionOf(candidate);
      const ahead = (x - start.x) * direction.x + (y - start.y) * direction.y;
      const aside = Math.abs((x - start.x) * direction.y - (y - start.y) * direction.x);
      const cost = ahead + aside / 2;
      if (ahead > 0 && aside <= spread * ahead && cost < (best?.cost ?? Infinity)) best = { seat: candidate, cost };
    }
  }
  return best?.seat ?? null;
}
