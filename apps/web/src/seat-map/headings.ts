/**
 * Finds places for the names of sections, where they cover no other text. Names keep their size. They cover seats only on a
 * small map that has no other room, because a section without a name seems to be a part of its neighbour.
 */
import {
  type Area,
  around,
  type Bounds,
  boundsOf,
  centreOf,
  type HallLayout,
  type LayoutSection,
  overlap,
  type Position,
  SEAT_PITCH,
} from '@seatlog/seating-plans';

/** What a heading shows. Empty parts are left out. */
export interface Wording {
  readonly name: string;
  readonly title: string;
  readonly price: string;
}

export interface Heading extends Position, Wording {
  readonly section: LayoutSection;
  /** Clockwise, in radians. */
  readonly turn: number;
  /** In pixels. */
  readonly width: number;
  readonly bounds: Bounds;
  /** True if there is no room. The heading then appears only when it has the focus. */
  readonly isHidden: boolean;
  readonly coversSeats?: boolean;
}

type Place = Position & { readonly turn: number };

/** Sizes of the font in pixels, as in seat-map.module.css. */
const FONT = { fixed: 16, free: 13 };
/** In pixels, for `FONT.free`. */
const CAPITAL_HEIGHT = 9;
/** In pixels. Narrower sections show only their letter and price. */
const MIN_WIDTH_OF_TITLE = 190;
const SEAT_RADIUS = 9;
/** In pixels. Seats that are closer together are too small to choose, so a name may cover them. */
const MAX_COVERED_PITCH = 12;
/** Halls with more sections have headings only where they are seen. */
const MAX_HEADINGS = 100;

/** An upper estimate, in the unit of `size`. Characters from U+2E80 on are square. */
export function textWidth(text: string, size: number): number {
  let width = 0;
  for (const character of text) width += character < '\u2e80' ? 0.56 : 1.05;
  return width * size;
}

/** `frame` is the most that the map can show, and `visible` what it shows. */
export function placeHeadings(
  layout: HallLayout,
  { scale, frame, visible }: { readonly scale: number; readonly frame: Bounds; readonly visible: Bounds },
  priceOf: (section: LayoutSection) => string,
): readonly Heading[] {
  const isCrowded = layout.sections.length > MAX_HEADINGS;
  const taken: Bounds[] = [];
  const isClear = (bounds: Bounds) => !taken.some((other) => overlap(bounds, other));
  const isFree = (bounds: Bounds) => isInside(bounds, frame) && isClear(bounds) && !coversPlan(layout, bounds);
  const headings = layout.sections
    .filter(({ bounds }) => !isCrowded || overlap(bounds, visible))
    .map((section): Heading => {
      const size = section.heading === null ? FONT.free : FONT.fixed;
      const wordings = hasOwnText(layout, section) ? [] : wordingsOf(section, priceOf(section), scale, size);
      const optionsOf = (wording: Wording): Heading[] => {
        const width = widthOf(wording, size);
        const halfWidth = width / 2 / scale;
        const halfHeight = (section.heading === null ? 8 : 5) / scale;
        const places =
          section.heading === null ? placesAround(layout, section, halfWidth, halfHeight) : [section.heading];
        return places.map(({ x, y, turn }) => {
          const bounds =
            Math.abs(turn) > 1 ? around({ x, y }, halfHeight, halfWidth) : around({ x, y }, halfWidth, halfHeight);
          return { ...wording, section, x, y, turn, width, bounds, isHidden: false };
        });
      };
      const fits = ({ bounds }: Heading) => (section.heading === null ? isFree(bounds) : isClear(bounds));
      let heading: Heading | undefined;
      for (const wording of wordings) heading ??= optionsOf(wording).find(fits);
      if (section.heading === null && wordings.length > 0 && scale * SEAT_PITCH < MAX_COVERED_PITCH) {
        const [inFront, behind] = headingsInAisles(layout, section, scale).map((one) => (fits(one) ? one : undefined));
        // A bare name behind its section would seem to belong to the next one.
        if (heading?.price === '' && heading.turn === 0) heading = inFront ?? heading;
        heading ??= inFront ?? behind;
        const onSeats = heading === undefined ? headingOnSeats(layout, section, scale) : undefined;
        if (onSeats !== undefined && isClear(onSeats.bounds)) heading = onSeats;
      }
      if (heading !== undefined) taken.push(heading.bounds);
      const { bounds, label: name } = section;
      const hidden = {
        name,
        title: '',
        price: priceOf(section),
        ...centreOf(bounds),
        turn: 0,
        width: 0,
        isHidden: true,
      };
      return heading ?? { ...hidden, section, bounds };
    });
  return isCrowded ? headings.filter(({ isHidden }) => !isHidden) : headings;
}

/** Returns whether a rectangle touches a seat, a text or a filled shape of the plan. */
export function coversPlan(layout: HallLayout, bounds: Bounds): boolean {
  const { left, top, right, bottom } = bounds;
  const near = {
    left: left - SEAT_RADIUS,
    top: top - SEAT_RADIUS,
    right: right + SEAT_RADIUS,
    bottom: bottom + SEAT_RADIUS,
  };
  return layout.seatsWithin(near).next().done !== true || obstaclesOf(layout).some((other) => overlap(bounds, other));
}

/** Shapes around seats are walls, which have only an outline. */
export function isFilled(layout: HallLayout, { outline = [], role, fill }: Area): boolean {
  return role !== undefined || (fill !== 'blank' && layout.seatsWithin(boundsOf(outline)).next().done === true);
}

const obstacles = new WeakMap<HallLayout, readonly Bounds[]>();

function obstaclesOf(layout: HallLayout): readonly Bounds[] {
  const known =
    obstacles.get(layout) ??
    layout.areas.flatMap((area) => {
      const { outline, text } = area;
      const shapes = outline !== undefined && isFilled(layout, area) ? [boundsOf(outline)] : [];
      if (text === undefined) return shapes;
      const halfWidth = textWidth(text.text, text.size) / 2;
      const halfHeight = text.size / 2;
      const cos = Math.abs(Math.cos(text.turn));
      const sin = Math.abs(Math.sin(text.turn));
      return [...shapes, around(text, halfWidth * cos + halfHeight * sin, halfWidth * sin + halfHeight * cos)];
    });
  obstacles.set(layout, known);
  return known;
}

/** Returns whether the author of the plan has labelled the section. */
function hasOwnText({ areas }: HallLayout, { label }: LayoutSection): boolean {
  return areas.some(({ text, role }) => role === undefined && text?.text.toLowerCase() === label.toLowerCase());
}

/** From the longest. */
function wordingsOf(section: LayoutSection, price: string, scale: number, size: number): readonly Wording[] {
  const { letter, label, bounds, heading, isStanding } = section;
  const room = (bounds.right - bounds.left + SEAT_PITCH) * scale;
  const name = letter === '' ? label : letter;
  const long = [
    ...(letter !== '' && room > MIN_WIDTH_OF_TITLE ? [{ name, title: label, price }] : []),
    { name, title: '', price },
  ];
  // A fixed heading must leave room for those beside it.
  const fits = (wording: Wording) => heading === null || isStanding || widthOf(wording, size) < room + 72 * scale;
  return [...long.filter(fits), { name, title: '', price: '' }];
}

function widthOf({ name, title, price }: Wording, size: number): number {
  return textWidth([name, title, price].filter((part) => part !== '').join(' '), size) + 4;
}

/** Returns the name without a margin, directly in front of the section and behind it, for an aisle that is as narrow as the text. */
function headingsInAisles(layout: HallLayout, section: LayoutSection, scale: number): readonly Heading[] {
  const wording = { name: section.letter || section.label, title: '', price: '' };
  const width = widthOf(wording, FONT.free);
  const [halfWidth, halfHeight] = [width / 2 / scale, CAPITAL_HEIGHT / 2 / scale];
  const gap = SEAT_RADIUS + halfHeight + 1;
  return placesAtEnds(layout, section, halfWidth + SEAT_RADIUS, gap).map((place) => {
    return { ...wording, ...place, section, width, bounds: around(place, halfWidth, halfHeight), isHidden: false };
  });
}

/** Returns the name in the middle of the section's own seats, unless it would reach beyond them. */
function headingOnSeats(layout: HallLayout, section: LayoutSection, scale: number): Heading | undefined {
  const wording = { name: section.letter || section.label, title: '', price: '' };
  const width = widthOf(wording, FONT.free);
  const halfWidth = width / 2 / scale;
  const centre = centreOf(middleOf(layout, section, halfWidth));
  const bounds = around(centre, halfWidth, 8 / scale);
  if (!isInside(bounds, section.bounds)) return undefined;
  return { ...wording, ...centre, section, turn: 0, width, bounds, isHidden: false, coversSeats: true };
}

/** In a curved section, the seats in the middle are not the outermost ones. */
function middleOf(layout: HallLayout, section: LayoutSection, halfWidth: number): Bounds {
  const { bounds } = section;
  const { x } = centreOf(bounds);
  const column = [...layout.seatsWithin({ ...bounds, left: x - halfWidth, right: x + halfWidth })]
    .filter((seat) => layout.rowOf(seat).section === section)
    .map((seat) => layout.positionOf(seat));
  return column.length === 0 ? bounds : boundsOf(column);
}

/** From the best: in front of the section, behind it, and beside it. */
function placesAround(layout: HallLayout, section: LayoutSection, halfWidth: number, halfHeight: number): Place[] {
  const { bounds } = section;
  const centre = centreOf(bounds);
  const gap = SEAT_RADIUS + 1.6 * halfHeight;
  const ends = placesAtEnds(layout, section, halfWidth + gap, gap);
  const isTall = bounds.bottom - bounds.top > 2 * (bounds.right - bounds.left + SEAT_PITCH);
  const reach = isTall ? gap : gap - halfHeight + halfWidth;
  const sides = [
    { x: bounds.left - reach, y: centre.y, turn: isTall ? -Math.PI / 2 : 0 },
    { x: bounds.right + reach, y: centre.y, turn: isTall ? Math.PI / 2 : 0 },
  ];
  if (centre.x > layout.stage.x) sides.reverse();
  return isTall ? [...sides, ...ends] : [...ends, ...sides];
}

/** In front of the section, and behind it. `gap` is the distance from the seats within `halfWidth` of its middle. */
function placesAtEnds(layout: HallLayout, section: LayoutSection, halfWidth: number, gap: number): Place[] {
  const centre = centreOf(section.bounds);
  const { top, bottom } = middleOf(layout, section, halfWidth);
  const ends = [top - gap, bottom + gap].map((y) => ({ x: centre.x, y, turn: 0 }));
  return layout.stage.y > centre.y ? ends.toReversed() : ends;
}

function isInside(inner: Bounds, outer: Bounds): boolean {
  return (
    inner.left >= outer.left && inner.right <= outer.right && inner.top >= outer.top && inner.bottom <= outer.bottom
  );
}
