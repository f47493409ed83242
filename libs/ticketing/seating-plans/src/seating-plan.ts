/** Writes a hall in the compact form that pages and programs load. `HallLayout` reads it. */
import type { SeatingPlan } from '@seatlog/contracts';
import { cornersOf } from './geometry.ts';
import {
  type Hall,
  type HallArea,
  type HallSeat,
  type Position,
  SEAT_PITCH,
  seatFlags,
  type StoredEvent,
} from './hall.ts';
import { showOrganiser } from './organiser.ts';

type Section = SeatingPlan['sections'][number];
type Row = Section['rows'][number];
type Area = NonNullable<SeatingPlan['areas']>[number];
type Category = NonNullable<SeatingPlan['categories']>[number];

const WHITE = '#ffffff';
const ELLIPSE_STEPS = 48;
/** The distance between neighbours is measured at this many seats. */
const PITCH_SAMPLES = 100;

export function createSeatingPlan(event: StoredEvent, hall: Hall): SeatingPlan {
  const { eventId, revision, name, currency, saleStartsAt, cancelledAt = null, venue, description } = event;
  const organiser = showOrganiser(event);
  const categories = new Map<string, Category & { readonly index: number }>();
  const categoryOf = ({ category, price }: HallSeat): number => {
    const key = `${price} ${category}`;
    const known = categories.get(key) ?? { name: category, price, index: categories.size };
    categories.set(key, known);
    return known.index;
  };
  const positions = hall.seats.flatMap(({ position }) => position ?? []);
  const scale = SEAT_PITCH / pitchOf(positions);
  const background = backgroundOf(hall.areas[0], positions);
  const details = new Map(hall.sections.map((section) => [section.name, section]));
  const sections = [...Map.groupBy(hall.seats, ({ section }) => section)].map(([section, seats]): Section => {
    const { title, aisles, box, hasGaps = false } = details.get(section) ?? {};
    const forSale = seats.filter(({ blocked }) => !blocked);
    const category = seats[0] === undefined ? 0 : categoryOf(seats[0]);
    return {
      name: section,
      category,
      ...(title === undefined ? {} : { title }),
      ...(aisles === undefined ? {} : { aisles: [...aisles] }),
      ...(seats[0]?.standing === true ? { standing: true } : {}),
      ...(box === undefined
        ? {}
        : { box: { ...scaled(box, scale), width: box.width * scale, height: box.height * scale } }),
      price: (forSale.length > 0 ? forSale : seats).reduce((min, { price }) => Math.min(min, price), Infinity),
      rows: [...Map.groupBy(seats, ({ row }) => row).values()]
        .flatMap((row) => runsOf(row, hasGaps))
        .map((run) => toRow(run, scale, run.map(categoryOf), category)),
    };
  });
  return {
    eventId,
    revision,
    name,
    startsAt: event.startsAt.toISOString(),
    currency,
    seats: sections.flatMap(({ rows }) => rows).reduce((sum, row) => sum + row.count, 0),
    ...(saleStartsAt === null ? {} : { saleStartsAt: saleStartsAt.toISOString() }),
    saleEndsAt: event.saleEndsAt.toISOString(),
    refundableUntil: event.refundableUntil.toISOString(),
    ...(cancelledAt === null ? {} : { cancelledAt: cancelledAt.toISOString() }),
    timeZone: event.timeZone,
    ...(venue === null ? {} : { venue }),
    ...(description ? { description } : {}),
    ...(organiser === null ? {} : { organiser }),
    ...(event.requireContact === true ? { requireContact: true } : {}),
    test: event.test,
    maxSeatsPerOrder: event.maxSeatsPerOrder,
    categories: [...categories.values()].map(({ name, price }) => ({ name, price })),
    ...(hall.areas.length === 0 ? {} : { areas: hall.areas.map((area) => toArea(area, scale, background)) }),
    ...(hall.stage === null ? {} : { stage: scaled(hall.stage, scale) }),
    sections: sections.toSorted((a, b) => Number(a.standing ?? false) - Number(b.standing ?? false)),
  };
}

/** Returns the distance between close neighbours, in whichever unit the plan has. */
function pitchOf(positions: readonly Position[]): number {
  const gaps: number[] = [];
  for (let index = 0; index < positions.length; index += Math.ceil(positions.length / PITCH_SAMPLES)) {
    const { x = 0, y = 0 } = positions[index] ?? {};
    let least = Infinity;
    for (const other of positions) {
      const square = (other.x - x) ** 2 + (other.y - y) ** 2;
      if (square > 0 && square < least) least = square;
    }
    if (least < Infinity) gaps.push(Math.sqrt(least));
  }
  return gaps.sort((a, b) => a - b)[gaps.length >> 3] ?? SEAT_PITCH;
}

function scaled({ x, y }: Position, scale: number): Position {
  return { x: Math.round(10 * x * scale) / 10, y: Math.round(10 * y * scale) / 10 };
}

/** Splits a row where its numbers do not follow each other. With `hasGaps`, missing numbers become blocked seats. */
function runsOf(row: readonly HallSeat[], hasGaps: boolean): HallSeat[][] {
  const runs: HallSeat[][] = [];
  // Without positions, the order is that of the places.
  for (const seat of row[0]?.position === null ? row : row.toSorted((a, b) => a.number - b.number)) {
    const run = runs.at(-1) ?? [];
    const next = (run.at(-1)?.number ?? NaN) + 1;
    if (seat.number === next || (hasGaps && seat.number > next)) {
      for (let number = next; number < seat.number; number += 1) {
        run.push({ ...seat, number, seatLabel: String(number), flags: [], blocked: true });
      }
      run.push(seat);
    } else runs.push([seat]);
  }
  return runs;
}

function toRow(seats: readonly HallSeat[], scale: number, categories: number[], usual: number): Row {
  const { row: name = '', rowLabel = name, number: from = 1, position = null, standing = false } = seats[0] ?? {};
  const placesOf = (matches: (seat: HallSeat) => boolean) =>
    seats.some(matches) ? seats.flatMap((seat, place) => (matches(seat) ? [place] : [])) : [];
  const category = new Set(categories).size === 1 ? (categories[0] ?? usual) : categories;
  const flags = seatFlags
    .map((flag) => [flag, placesOf((seat) => seat.flags.includes(flag))] as const)
    .filter(([, places]) => places.length > 0);
  const blocked = placesOf((seat) => seat.blocked);
  const hasLabels = !standing && seats.some(({ seatLabel, number }) => seatLabel !== String(number));
  return {
    name,
    from,
    count: seats.length,
    ...(rowLabel === name ? {} : { label: rowLabel }),
    ...(hasLabels ? { labels: seats.map(({ seatLabel }) => seatLabel) } : {}),
    ...(category === usual ? {} : { category }),
    ...(position === null ? {} : { steps: stepsOf(seats, scale) }),
    ...(flags.length === 0 ? {} : { flags: Object.fromEntries(flags) }),
    ...(blocked.length === 0 ? {} : { blocked }),
  };
}

/** Differences repeat, so that they compress well. */
function stepsOf(seats: readonly HallSeat[], scale: number): number[] {
  const tenths = seats.flatMap(({ position }) =>
    [position?.x ?? 0, position?.y ?? 0].map((at) => Math.round(10 * at * scale)),
  );
  return tenths.map((value, index) => value - (tenths[index - 2] ?? 0));
}

/** Authors cut shapes by covering them in this colour: white, or that of a rectangle behind all seats. */
function backgroundOf(first: HallArea | undefined, seats: readonly Position[]): string {
  if (first?.shape !== 'rectangle' || first.color === undefined) return WHITE;
  const { x, y } = first.position;
  const isBehind = seats.every((at) => at.x > x && at.x < x + first.width && at.y > y && at.y < y + first.height);
  return isBehind ? first.color.toLowerCase() : WHITE;
}

function toArea(area: HallArea, scale: number, background: string): Area {
  const turn = (area.rotation * Math.PI) / 180;
  const cos = Math.cos(turn);
  const sin = Math.sin(turn);
  const place = ({ x, y }: Position): Position =>
    scaled({ x: area.position.x + x * cos - y * sin, y: area.position.y + x * sin + y * cos }, scale);
  const outline = outlineOf(area).map(place);
  const { text, color, borderColor = color } = area;
  const isBlank = [color, borderColor].every((each) => each?.toLowerCase() === background);
  return {
    ...(outline.length === 0 ? {} : { outline }),
    ...(outline.length === 0 || color === undefined ? {} : { fill: isBlank ? 'blank' : 'opaque' }),
    ...(text === undefined
      ? {}
      : { text: { ...place(text.position), text: text.text, size: text.size * scale, turn } }),
  };
}

function outlineOf(area: HallArea): readonly Position[] {
  switch (area.shape) {
    case 'rectangle':
      return cornersOf({ left: 0, top: 0, right: area.width, bottom: area.height });
    case 'ellipse':
      return Array.from({ length: ELLIPSE_STEPS }, (_, step) => {
        const angle = (2 * Math.PI * step) / ELLIPSE_STEPS;
        return { x: area.radiusX * Math.cos(angle), y: area.radiusY * Math.sin(angle) };
      });
    case 'polygon':
      return area.points;
    case 'text':
      return [];
  }
}
