/** Where everything in a seating plan is. What the plan does not say is added: arcs, a stage, a place for standing room. */
import type { SeatingPlan } from '@seatlog/contracts';
import { type ArcHeading, placeOnArcs } from './arcs.ts';
import { around, type Bounds, boundsOf, centreOf, cornersOf } from './geometry.ts';
import { type Position, SEAT_PITCH } from './hall.ts';

type Section = SeatingPlan['sections'][number];

export type Area = NonNullable<SeatingPlan['areas']>[number] & {
  /** Missing for the areas of the plan's author. */
  readonly role?: 'stage' | 'standing';
};

export interface Scenery {
  /** In the order of the plan, without standing room. */
  readonly seats: readonly Position[];
  /** By section. Null if the name has no fixed place. */
  readonly headings: readonly (ArcHeading | null)[];
  readonly areas: readonly Area[];
  /** The best seats are nearest to this point. */
  readonly stage: Position;
}

const STAGE = 'Stage';

export function createScenery(plan: SeatingPlan, isSmall: boolean): Scenery {
  const seated = plan.sections.filter(({ standing }) => standing !== true);
  const hasPositions = seated[0]?.rows[0]?.steps !== undefined;
  const scenery = hasPositions ? readPositions(plan, seated) : onArcs(seated, isSmall);
  const areas = [...scenery.areas];
  const headings = [...scenery.headings];
  const pools = plan.sections.slice(seated.length);
  const hall = boundsOf(pools.length === 0 ? [] : [...scenery.seats, ...areas.flatMap(({ outline = [] }) => outline)]);
  let unplaced = 0;
  for (const pool of pools) {
    const bounds = takePlaceOf(pool, areas) ?? placeBehind(hall, unplaced++, areas);
    headings.push({ ...centreOf(bounds), turn: 0, line: [] });
  }
  return { ...scenery, areas, headings };
}

function onArcs(sections: readonly Section[], isSmall: boolean): Scenery {
  const joined = sections.map(({ aisles, rows }) => ({
    aisles,
    rows: [...Map.groupBy(rows, ({ name }) => name).values()].map((parts) => ({ count: seatsIn(parts) })),
  }));
  const { seats, headings, stage: outline, stageDepth } = placeOnArcs(joined, isSmall);
  const text = { x: 0, y: -0.43 * stageDepth, text: STAGE, size: 0.74 * stageDepth, turn: 0 };
  return { seats, headings, areas: [{ role: 'stage', outline: [...outline], text }], stage: { x: 0, y: 0 } };
}

function readPositions({ areas = [], stage }: SeatingPlan, sections: readonly Section[]): Scenery {
  const seats: Position[] = [];
  for (const { steps = [] } of sections.flatMap(({ rows }) => rows)) {
    let x = 0;
    let y = 0;
    for (let index = 0; index < steps.length; index += 2) {
      x += steps[index] ?? 0;
      y += steps[index + 1] ?? 0;
      seats.push({ x: x / 10, y: y / 10 });
    }
  }
  const headings = sections.map(() => null);
  const guessed = guessStage(boundsOf(seats), sections, stage);
  const drawn = areas.some(({ outline }) => outline !== undefined) ? areas : [...areas, guessed];
  return { seats, headings, areas: drawn, stage: stage ?? guessed.text };
}

/** Returns a stage on the side of `stage`, or else on the side where the largest section has its row 1 or A. */
function guessStage(seats: Bounds, sections: readonly Section[], stage: Position | undefined) {
  const centre = centreOf(seats);
  const { x, y } = stage === undefined ? towardsFirstRow(sections) : { x: stage.x - centre.x, y: stage.y - centre.y };
  const width = seats.right - seats.left;
  const height = seats.bottom - seats.top;
  const isBeside = Math.abs(x) > 2 * Math.abs(y);
  const length = Math.max(8 * SEAT_PITCH, (isBeside ? height : width) / 2);
  const depth = Math.max(2 * SEAT_PITCH, length / 10);
  const gap = 1.7 * depth;
  const middle = isBeside
    ? { x: x > 0 ? seats.right + gap : seats.left - gap, y: centre.y }
    : { x: centre.x, y: y > 0 ? seats.bottom + gap : seats.top - gap };
  const bounds = isBeside ? around(middle, depth / 2, length / 2) : around(middle, length / 2, depth / 2);
  const text = { ...middle, text: STAGE, size: 0.7 * depth, turn: isBeside ? -Math.PI / 2 : 0 };
  return { role: 'stage', outline: cornersOf(bounds), text } satisfies Area;
}

function towardsFirstRow(sections: readonly Section[]): Position {
  const { rows } = sections.reduce((largest, section) =>
    seatsIn(section.rows) > seatsIn(largest.rows) ? section : largest,
  );
  const names = [...new Set(rows.map(({ name, label = name }) => label))];
  names.sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const middleOf = (wanted: string | undefined): Position => {
    const sum = { x: 0, y: 0, count: 0 };
    for (const { name, label = name, steps = [], count } of rows) {
      if (label !== wanted) continue;
      // A step moves its own seat and all after it.
      steps.forEach((step, index) => (sum[index % 2 === 0 ? 'x' : 'y'] += step * (count - (index >> 1))));
      sum.count += count;
    }
    return { x: sum.x / sum.count, y: sum.y / sum.count };
  };
  const first = middleOf(names[0]);
  const last = middleOf(names.at(-1));
  return { x: first.x - last.x, y: first.y - last.y };
}

/** Returns where the plan has the standing room: its box, or an area with its name, whose text the heading replaces. */
function takePlaceOf({ name, title = name, box }: Section, areas: Area[]): Bounds | null {
  const index = areas.findIndex(({ text }) => text?.text.trim().toLowerCase() === title.toLowerCase());
  const { outline, text } = areas[index] ?? {};
  if (text !== undefined) {
    areas[index] = outline === undefined ? {} : { outline, role: 'standing' };
    return around(text, 0);
  }
  if (box === undefined) return null;
  const bounds = { left: box.x, top: box.y, right: box.x + box.width, bottom: box.y + box.height };
  areas.push({ role: 'standing', outline: cornersOf(bounds) });
  return bounds;
}

function placeBehind(hall: Bounds, order: number, areas: Area[]): Bounds {
  const halfWidth = Math.max(6 * SEAT_PITCH, 0.35 * (hall.right - hall.left));
  const depth = Math.max(3 * SEAT_PITCH, halfWidth / 4);
  const bounds = around({ x: centreOf(hall).x, y: hall.bottom + (1 + 1.3 * order) * depth }, halfWidth, depth / 2);
  areas.push({ role: 'standing', outline: cornersOf(bounds) });
  return bounds;
}

export function seatsIn(rows: Section['rows']): number {
  return rows.reduce((sum, { count }) => sum + count, 0);
}
