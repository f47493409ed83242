/**
 * Positions for a plan that has none.
 *
 * Rows are arcs around a common centre behind the stage. The origin is the middle of the stage's front edge, with x to
 * the right and y away from the stage. Small halls have one section behind the other. In large halls, several sections
 * share a tier, side by side.
 */
import { type Position, SEAT_PITCH as PITCH } from './hall.ts';

const AISLE = 22;
const MIN_RADIUS = 1010;
const STAGE = { gap: 6, halfWidth: 230, depth: 46 };
const SECTION_GAP = 72;
const MIN_NAME_GAP = 36;
/** Preferred width of the seats in relation to their depth. */
const ASPECT = 1.25;
/** Straight pieces that make a curve. */
const CURVE_STEPS = 32;

export interface ArcSection {
  /** From the stage to the back. */
  readonly rows: readonly { readonly count: number }[];
  /** Distances of the aisles from the middle of each row, in seats. -8 and 8 enclose 16 seats. */
  readonly aisles?: readonly number[] | undefined;
}

/** The place for the name of a section, in front of its first row. */
export interface ArcHeading extends Position {
  /** Clockwise rotation in radians, so that the name follows the curve. */
  readonly turn: number;
  /** The line through the name, which separates the section from the one before it. Empty at the stage. */
  readonly line: readonly Position[];
}

export interface Arcs {
  /** In the order of sections, rows and seats. A row runs from left to right. */
  readonly seats: readonly Position[];
  /** One per section. */
  readonly headings: readonly ArcHeading[];
  /** The outline of the stage. */
  readonly stage: readonly Position[];
  readonly stageDepth: number;
}

type Tier = readonly ArcSection[];

/** `sections` run from the stage to the back. Small pictures leave more space for names, because these keep their size. */
export function placeOnArcs(sections: readonly ArcSection[], isSmall = false): Arcs {
  const tiers = arrangeTiers(sections);
  const width = largest(tiers.map(widthOfTier));
  const depth = tiers.reduce((sum, tier) => sum + depthOfTier(tier), 0);
  const centre = Math.max(MIN_RADIUS, width);
  const nameGap = Math.max(MIN_NAME_GAP, depth / (isSmall ? 10 : 18));
  const onArc = (radius: number, angle: number): Position => ({
    x: radius * Math.sin(angle),
    y: radius * Math.cos(angle) - centre,
  });
  const curve = (radius: number, middle: number, halfLength: number): Position[] =>
    Array.from({ length: CURVE_STEPS + 1 }, (_, step) =>
      onArc(radius, middle + (((2 * step) / CURVE_STEPS - 1) * halfLength) / radius),
    );

  const seats: Position[] = [];
  const headings: ArcHeading[] = [];
  let start = centre + STAGE.gap;
  for (const tier of tiers) {
    const nameRadius = start + nameGap / 2;
    const front = start + nameGap;
    let along = -widthOfTier(tier) / 2;
    for (const section of tier) {
      const halfWidth = widthOf(section) / 2;
      const angle = (along + halfWidth) / front;
      const line = tier === tiers[0] ? [] : curve(nameRadius, angle, halfWidth + PITCH);
      headings.push({ ...onArc(nameRadius, angle), turn: -angle, line });
      section.rows.forEach(({ count }, order) => {
        const radius = front + (order + 0.5) * PITCH;
        for (let place = 0; place < count; place += 1) {
          seats.push(onArc(radius, angle + alongRow(place - (count - 1) / 2, section.aisles ?? []) / radius));
        }
      });
      along += 2 * halfWidth + SECTION_GAP;
    }
    start = front + depthOfTier(tier);
  }

  const scale = Math.max(0.6, width / MIN_RADIUS);
  const back = { x: 0.89 * STAGE.halfWidth * scale, y: -STAGE.depth * scale };
  const stage = [...curve(centre, 0, STAGE.halfWidth * scale), back, { ...back, x: -back.x }];
  return { seats, headings, stage, stageDepth: -back.y };
}

/**
 * Seats move apart by half of each aisle, so that the middle of the row stays in place. A seat exactly on an aisle
 * belongs to the block that is closer to the middle, so that rows are symmetric.
 */
function alongRow(fromMiddle: number, aisles: readonly number[]): number {
  const passed = aisles.filter((aisle) => (aisle < 0 ? aisle <= fromMiddle : aisle < fromMiddle)).length;
  return fromMiddle * PITCH + (passed - aisles.length / 2) * AISLE;
}

function largest(values: readonly number[]): number {
  return values.reduce((max, value) => Math.max(max, value), 0);
}

function widthOf({ rows, aisles = [] }: ArcSection): number {
  return largest(rows.map(({ count }) => count)) * PITCH + aisles.length * AISLE;
}

function widthOfTier(tier: Tier): number {
  return tier.reduce((width, section) => width + widthOf(section) + SECTION_GAP, -SECTION_GAP);
}

function depthOfTier(tier: Tier): number {
  return largest(tier.map(({ rows }) => rows.length)) * PITCH;
}

/** Splits the sections into tiers of equal size, so that the proportions of the hall suit a screen. */
function arrangeTiers(sections: readonly ArcSection[]): readonly Tier[] {
  let best: { readonly tiers: readonly Tier[]; readonly distortion: number } = { tiers: [], distortion: Infinity };
  for (let columns = 1; columns <= sections.length; columns += 1) {
    const tiers = Array.from({ length: Math.ceil(sections.length / columns) }, (_, tier) =>
      sections.slice(tier * columns, (tier + 1) * columns),
    );
    const depth = tiers.reduce((sum, tier) => sum + MIN_NAME_GAP + depthOfTier(tier), 0);
    const proportion = largest(tiers.map(widthOfTier)) / depth / ASPECT;
    const distortion = Math.abs(Math.log(proportion));
    if (distortion < best.distortion) best = { tiers, distortion };
    // More columns only make the hall wider.
    if (proportion > 8) break;
  }
  return best.tiers;
}
