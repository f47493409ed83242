/** Turns a seat list with levels, or with three coordinates, into sections on one floor. */
import { quoted } from '@seatlog/runtime';
import type { DraftSeat } from './draft.ts';
import { parseLabel } from './labels.ts';
import { lineOf, listNames, type Problems } from './problems.ts';
import { rangeOf, tierShifts } from './tiers.ts';

/** A seat with the cells of its line that a plan has no field for. */
export interface ListedSeat {
  readonly seat: DraftSeat;
  /** Empty if the list has no levels. */
  readonly level: string;
  /** Null unless every line has a third coordinate. */
  readonly z: number | null;
  readonly cells: readonly string[];
}

export interface LevelOptions {
  readonly hasSections: boolean;
  /** The heading of the levels, if the list has any. */
  readonly levelHeading: string | undefined;
  /** What the event file names is used as it is. */
  readonly isLevelNamed: boolean;
  readonly isYNamed: boolean;
  /** The columns that are not used. */
  readonly ignored: readonly { readonly heading: string; readonly column: number }[];
}

const keyOf = ({ seat }: ListedSeat): string => `${seat.sectionLabel}\n${seat.rowLabel}\n${seat.seatLabel}`;

export function flattenLevels(listed: readonly ListedSeat[], options: LevelOptions, problems: Problems): DraftSeat[] {
  const named = nameSections(listed, options, problems);
  refuseHiddenDifference(named, options, problems);
  if (!options.hasSections && !options.isLevelNamed) refuseMissingSections(named, problems);
  return separateTiers(options.isYNamed ? named : chooseFloor(named, problems), problems);
}

/** The level joins a section's name only where it must, because the ids of seats are derived from that name. */
function nameSections(listed: readonly ListedSeat[], options: LevelOptions, problems: Problems): readonly ListedSeat[] {
  const { levelHeading, isLevelNamed, hasSections } = options;
  if (levelHeading === undefined) return listed;
  if (!isLevelNamed) {
    const repeated = [...Map.groupBy(listed, keyOf).values()].find((same) => same.at(-1)?.level !== same[0]?.level);
    const seat = repeated?.at(-1)?.seat;
    if (seat === undefined) return listed;
    problems.warn(seat, `seats repeat on several levels, so the column ${quoted(levelHeading)} is part of the section`);
  }
  return listed.map((each) => {
    const joined = [each.level, hasSections ? each.seat.sectionLabel : ''].join(' ');
    const sectionLabel = problems.attempt(each.seat, 'level and section', () => parseLabel(joined)) ?? '';
    return sectionLabel === '' ? each : { ...each, seat: { ...each.seat, sectionLabel } };
  });
}

/** Reports once that an ignored column tells the seats apart, instead of reporting each seat that appears twice. */
function refuseHiddenDifference(listed: readonly ListedSeat[], { ignored }: LevelOptions, problems: Problems): void {
  if (ignored.length === 0) return;
  const repeated = [...Map.groupBy(listed, keyOf).values()].filter(({ length }) => length > 1);
  const seat = repeated[0]?.[1]?.seat;
  if (seat === undefined) return;
  const countValues = (seats: readonly ListedSeat[], column: number): number =>
    new Set(seats.map(({ cells }) => cells[column] ?? '')).size;
  const [best] = ignored
    .filter(({ column }) => repeated.every((same) => countValues(same, column) === same.length))
    .map(({ heading, column }) => ({ heading, column, values: countValues(listed, column) }))
    // A column with the ids of the seats also tells them apart.
    .filter(({ values }) => values <= repeated.length || values <= listed.length / 2)
    .sort((a, b) => a.values - b.values);
  if (best === undefined) return;
  throw problems.fatal(
    seat,
    `this and other seats appear again, and differ in the column ${quoted(best.heading)}; ` +
      `add columns: { level: ${quoted(best.heading)} } to the event file, which makes it part of the section`,
  );
}

function refuseMissingSections(listed: readonly ListedSeat[], problems: Problems): void {
  const [first, again] = [...Map.groupBy(listed, keyOf).values()].find(({ length }) => length > 1) ?? [];
  if (first === undefined || again === undefined) return;
  throw problems.fatal(
    again.seat,
    `this seat is already in line ${lineOf(first.seat)}, and the list has no column for the section that would tell ` +
      'them apart; add the column "section", name its heading under columns.section in the event file, or remove one line',
  );
}

/** Exports of 3D models have the height in y. A section is deeper than it is high, even in a steep stadium. */
function chooseFloor(listed: readonly ListedSeat[], problems: Problems): readonly ListedSeat[] {
  const [first] = listed;
  if (first === undefined || first.z === null) return listed;
  const sections = [...Map.groupBy(listed, ({ seat, level }) => `${level}\n${seat.sectionLabel}`).values()];
  const extent = (valueOf: (each: ListedSeat) => number): number =>
    sections.map((section) => rangeOf(section.map(valueOf))).reduce((sum, { min, max }) => sum + max - min, 0);
  if (extent(({ z }) => z ?? 0) <= extent(({ seat }) => seat.position?.y ?? 0)) return listed;
  problems.warn(
    first.seat,
    'y looks like the height, so the floor is drawn from x and z; name the depth under columns.y to choose it yourself',
  );
  return listed.map(({ seat, z, ...others }) => ({
    ...others,
    seat: { ...seat, position: seat.position && { x: seat.position.x, y: z ?? 0 } },
    z: seat.position?.y ?? 0,
  }));
}

/** Without levels, the sections of a list with heights are its tiers. */
function separateTiers(listed: readonly ListedSeat[], problems: Problems): DraftSeat[] {
  const tierOf = ({ seat, level, z }: ListedSeat): string => level || (z === null ? '' : seat.sectionLabel);
  const placed = listed.filter(({ seat }) => seat.position !== null);
  const tiers = [...Map.groupBy(placed, tierOf)]
    .map(([name, seats]) => ({ name, seats, height: rangeOf(seats.map(({ z }) => z ?? 0)).min }))
    .sort((a, b) => a.height - b.height);
  if (tiers.length < 2) return listed.map(({ seat }) => seat);
  const shifts = tierShifts(tiers.map(({ seats }) => seats.flatMap(({ seat }) => seat.position ?? [])));
  const moved = new Map(tiers.flatMap(({ name }, index) => (shifts[index] ? [[name, shifts[index]] as const] : [])));
  const firstMoved = placed.find((each) => moved.has(tierOf(each)));
  if (firstMoved !== undefined)
    problems.warn(firstMoved.seat, `drawing ${listNames(moved.keys())} behind the seats that are below`);
  return listed.map((each) => {
    const { seat } = each;
    const shift = moved.get(tierOf(each));
    if (shift === undefined || seat.position === null) return seat;
    return { ...seat, position: { x: seat.position.x, y: Math.round((seat.position.y + shift) * 1e4) / 1e4 } };
  });
}
