/** Seating plans as the editor of pretix saves them. Fields that the map does not need are optional. */
import { parseJson } from '@seatlog/runtime';
import type { AreaShape, HallArea, Position } from '@seatlog/seating-plans';
import { z } from 'zod';
import type { DraftPlan, DraftSeat } from './draft.ts';
import { exceededLimit, jsonSource } from './json-source.ts';
import { parseLabel } from './labels.ts';
import {
  MAX_COORDINATE,
  MAX_CORNERS,
  MAX_PARTS,
  MAX_RAW_LENGTH,
  MAX_SEATS_PER_EVENT,
  MAX_TEXT_LENGTH,
} from './limits.ts';
import { formatPath, type Path, type Problems, type Source } from './problems.ts';

/** The editor's default. */
const TEXT_SIZE = 16;
const ORIGIN = { x: 0, y: 0 };
/** Templates that only repeat what pages say anyway, such as `Row %s`. */
const PLAIN_TEMPLATE =
  /^(row|reihe|rang(ée)?|fila|rij|seat|(sitz)?platz|sitz|place|siège|asiento|posto|stoel)?[ :]*%s$/i;

const MESSAGES = { error: ({ input }: { input?: unknown }) => (input === undefined ? 'is missing' : undefined) };

const coordinate = z.number().min(-MAX_COORDINATE).max(MAX_COORDINATE);
const point = z.object({ x: coordinate, y: coordinate });
const label = z.union([z.string().max(MAX_RAW_LENGTH), z.number()], 'expected text');
const text = z.string().max(MAX_RAW_LENGTH).nullish();
/** Its items are checked one by one, because a schema would collect a million problems before it returns. */
const list = (max: number) => z.array(z.unknown()).max(max, `has more entries than the limit of ${max}`);

const areaSchema = z.object({
  shape: z.enum(['rectangle', 'circle', 'ellipse', 'polygon', 'text']),
  position: point.nullish(),
  rotation: z.number().nullish(),
  color: text,
  border_color: text,
  rectangle: z.object({ width: coordinate, height: coordinate }).nullish(),
  circle: z.object({ radius: coordinate }).nullish(),
  ellipse: z.object({ radius: point }).nullish(),
  polygon: z.object({ points: list(10_000).pipe(z.array(point)) }).nullish(),
  text: z.object({ text, position: point.nullish(), size: coordinate.nullish() }).nullish(),
});

const rowSchema = z.object({
  row_number: label,
  row_label: text,
  seat_label: text,
  position: point.nullish(),
  seats: list(MAX_SEATS_PER_EVENT),
});

const seatSchema = z.object({ seat_number: label, position: point, category: text });
const categorySchema = z.object({ name: z.string(), color: text });
const zoneSchema = z.object({
  name: text,
  zone_id: text,
  position: point.nullish(),
  rows: list(MAX_SEATS_PER_EVENT),
  areas: list(MAX_PARTS).nullish(),
});
const planSchema = z.object({ categories: list(MAX_PARTS).default([]), zones: list(MAX_SEATS_PER_EVENT) });

export function isPretixPlan(text: string, file: string): boolean {
  return /\.json$/i.test(file) || /^\s*\{/.test(text);
}

/** Text that was copied from a web page is indented with no-break spaces. Labels treat all spaces alike. */
function withPlainSpaces(json: string): string {
  return json.replaceAll('\u00a0', ' ');
}

/** Seats are identified by zone, row and number, because `seat_guid` is not unique in real plans. */
export function readPretixPlan(json: string, file: string, problems: Problems): DraftPlan {
  const source = jsonSource(json, file);
  const limit = exceededLimit(json);
  if (limit !== null) throw problems.fatal({ source, at: 1 }, `the plan ${limit}`);
  const document = parseJson(withPlainSpaces(json), file);
  if (typeof document !== 'object' || document === null || !('zones' in document)) {
    throw problems.fatal({ source, at: 1 }, 'this is not a pretix seating plan, because it has no "zones"');
  }
  const plan = check(planSchema, document, { source, at: [] }, problems);
  /** Yields the valid items of a list with their paths. */
  function* valid<Item>(schema: z.ZodType<Item>, items: readonly unknown[], path: Path): Generator<[Item, Path]> {
    for (const [index, item] of items.entries()) {
      const at = [...path, index];
      const checked = check(schema, item, { source, at }, problems);
      if (checked !== undefined) yield [checked, at];
    }
  }
  const clean = (value: string | null | undefined, at: Path, maxLength?: number): string =>
    problems.attempt({ source, at }, String(at.findLast((key) => typeof key === 'string')), () =>
      parseLabel(value ?? '', maxLength),
    ) ?? '';
  const colorOf = (value: string | null | undefined, at: Path): string | undefined => {
    if (/^#([\da-f]{3,4}|[\da-f]{6}|[\da-f]{8})$/i.test(value ?? '')) return value?.toLowerCase();
    if (!/^(transparent|none|)$/.test(value ?? ''))
      problems.warn({ source, at }, 'ignoring a colour that is not like #a0c8ff');
    return undefined;
  };

  const seats: DraftSeat[] = [];
  const areas: HallArea[] = [];
  let corners = 0;
  const readArea = (area: z.infer<typeof areaSchema>, origin: Position | null | undefined, at: Path): void => {
    const shape = shapeOf(area);
    corners += area.polygon?.points.length ?? 0;
    if (areas.length === MAX_PARTS || corners > MAX_CORNERS)
      throw problems.fatal(
        { source, at },
        `a plan has at most ${MAX_PARTS} shapes, with ${MAX_CORNERS} corners in all`,
      );
    const words = clean(area.text?.text, at, MAX_TEXT_LENGTH);
    if (shape === null)
      problems.add({ source, at }, `the area has the shape ${area.shape}, but no field "${area.shape}"`);
    else {
      areas.push({
        ...shape,
        position: sum(origin, area.position),
        rotation: area.rotation ?? 0,
        color: colorOf(area.color, at),
        borderColor: colorOf(area.border_color, at),
        text:
          words === ''
            ? undefined
            : { text: words, position: area.text?.position ?? ORIGIN, size: area.text?.size ?? TEXT_SIZE },
      });
    }
  };
  for (const [zone, zonePath] of valid(zoneSchema, plan?.zones ?? [], ['zones'])) {
    const sectionLabel = clean(zone.name || zone.zone_id, zonePath) || `Zone ${Number(zonePath[1]) + 1}`;
    for (const [row, rowPath] of valid(rowSchema, zone.rows, [...zonePath, 'rows'])) {
      const rowLabel = clean(fillIn(row.row_label, String(row.row_number)), rowPath);
      // `G%s` repeats the row.
      const template = row.seat_label?.replace(/[ -]%s$/, '%s') === `${row.row_number}%s` ? null : row.seat_label;
      for (const [seat, at] of valid(seatSchema, row.seats, [...rowPath, 'seats'])) {
        if (seats.length === MAX_SEATS_PER_EVENT)
          throw problems.fatal({ source, at }, `an event has at most ${MAX_SEATS_PER_EVENT} seats`);
        const seatLabel = clean(fillIn(template, String(seat.seat_number)), at);
        const position = sum(zone.position, row.position, seat.position);
        const category = clean(seat.category, at);
        seats.push({
          source,
          at,
          sectionLabel,
          rowLabel,
          seatLabel,
          position,
          category,
          price: null,
          flags: [],
          blocked: false,
        });
      }
    }
    for (const [area, at] of valid(areaSchema, zone.areas ?? [], [...zonePath, 'areas']))
      readArea(area, zone.position, at);
  }
  const categories = [...valid(categorySchema, plan?.categories ?? [], ['categories'])].map(
    ([{ name, color }, at]) => ({
      name: clean(name, at),
      color: colorOf(color, at),
    }),
  );
  return { seats, categories, areas };
}

/** Returns undefined, and adds the problems, if the value does not fit. */
function check<Value>(
  schema: z.ZodType<Value>,
  value: unknown,
  { source, at }: { readonly source: Source; readonly at: Path },
  problems: Problems,
): Value | undefined {
  const { data, error } = schema.safeParse(value, MESSAGES);
  for (const issue of error?.issues ?? []) {
    const path = [...at, ...issue.path];
    problems.add({ source, at: path }, `${formatPath(path)}: ${issue.message}`);
  }
  return data;
}

/** Returns a plan without seats, which `drawing` of an event file can name. */
export function writePretixDrawing(name: string, { categories, areas }: Omit<DraftPlan, 'seats'>): string {
  const written = areas.map((area) => ({
    shape: area.shape,
    position: area.position,
    rotation: area.rotation,
    color: area.color,
    border_color: area.borderColor,
    text: area.text,
    rectangle: area.shape === 'rectangle' ? { width: area.width, height: area.height } : undefined,
    ellipse: area.shape === 'ellipse' ? { radius: { x: area.radiusX, y: area.radiusY } } : undefined,
    polygon: area.shape === 'polygon' ? { points: area.points } : undefined,
  }));
  return `${JSON.stringify({ name, categories, zones: [{ position: ORIGIN, rows: [], areas: written }] }, null, 2)}\n`;
}

function fillIn(template: string | null | undefined, number: string): string {
  if (!template || PLAIN_TEMPLATE.test(template.trim())) return number;
  if (template.includes('%s')) return template.replaceAll('%s', () => number);
  return template.includes(number) ? template : `${template} ${number}`;
}

function shapeOf({ shape, rectangle, circle, ellipse, polygon }: z.infer<typeof areaSchema>): AreaShape | null {
  if (shape === 'rectangle') return rectangle ? { shape, ...rectangle } : null;
  if (shape === 'circle') return circle ? { shape: 'ellipse', radiusX: circle.radius, radiusY: circle.radius } : null;
  if (shape === 'ellipse') return ellipse ? { shape, radiusX: ellipse.radius.x, radiusY: ellipse.radius.y } : null;
  if (shape === 'polygon') return polygon ? { shape, ...polygon } : null;
  return { shape };
}

/** Rounded, because the editor saves 15 digits. */
function sum(...positions: readonly (Position | null | undefined)[]): Position {
  const along = (axis: 'x' | 'y'): number =>
    Math.round(positions.reduce((total, position) => total + (position?.[axis] ?? 0), 0) * 1e4) / 1e4 + 0;
  return { x: along('x'), y: along('y') };
}
