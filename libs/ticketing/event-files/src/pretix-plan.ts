/** Seating plans as the editor of pretix saves them. Fields that the map does not need are optional. */
import { parseJson } from '@seatlog/runtime';
import type { AreaShape, HallArea, Position } from '@seatlog/seating-plans';
import { z } from 'zod';
import type { DraftPlan, DraftSeat } from './draft.ts';
import { jsonSource } from './json-source.ts';
import { parseLabel } from './labels.ts';
import { MAX_COORDINATE, MAX_TEXT_LENGTH } from './limits.ts';
import { formatPath, type Path, type Problems } from './problems.ts';

/** The editor's default. */
const TEXT_SIZE = 16;
const ORIGIN = { x: 0, y: 0 };
/** Templates that only repeat what pages say anyway, such as `Row %s`. */
const PLAIN_TEMPLATE =
  /^(row|reihe|rang(ée)?|fila|rij|seat|(sitz)?platz|sitz|place|siège|asiento|posto|stoel)?[ :]*%s$/i;

const coordinate = z.number().min(-MAX_COORDINATE).max(MAX_COORDINATE);
const point = z.object({ x: coordinate, y: coordinate });
const label = z.union([z.string(), z.number()], 'expected text');
const text = z.string().nullish();

const areaSchema = z.object({
  shape: z.enum(['rectangle', 'circle', 'ellipse', 'polygon', 'text']),
  position: point.nullish(),
  rotation: z.number().nullish(),
  color: text,
  border_color: text,
  rectangle: z.object({ width: coordinate, height: coordinate }).nullish(),
  circle: z.object({ radius: coordinate }).nullish(),
  ellipse: z.object({ radius: point }).nullish(),
  polygon: z.object({ points: z.array(point).max(10_000) }).nullish(),
  text: z.object({ text, position: point.nullish(), size: coordinate.nullish() }).nullish(),
});

const rowSchema = z.object({
  row_number: label,
  row_label: text,
  seat_label: text,
  position: point.nullish(),
  seats: z.array(z.object({ seat_number: label, position: point, category: text })),
});

const planSchema = z.object({
  categories: z.array(z.object({ name: z.string(), color: text })).default([]),
  zones: z.array(
    z.object({
      name: text,
      zone_id: text,
      position: point.nullish(),
      rows: z.array(rowSchema),
      areas: z.array(areaSchema).nullish(),
    }),
  ),
});

export function isPretixPlan(text: string, file: string): boolean {
  return /\.json$/i.test(file) || /^\s*\{/.test(text);
}

/** Seats are identified by zone, row and number, because `seat_guid` is not unique in real plans. */
export function readPretixPlan(json: string, file: string, problems: Problems): DraftPlan {
  const source = jsonSource(json, file);
  const document = parseJson(json, file);
  if (typeof document !== 'object' || document === null || !('zones' in document)) {
    throw problems.fatal({ source, at: 1 }, 'this is not a pretix seating plan, because it has no "zones"');
  }
  const { data: plan, error } = planSchema.safeParse(document, {
    error: ({ input }) => (input === undefined ? 'is missing' : undefined),
  });
  for (const { path, message } of error?.issues ?? [])
    problems.add({ source, at: path }, `${formatPath(path)}: ${message}`);
  problems.throwIfAny();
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
  const readArea = (area: z.infer<typeof areaSchema>, origin: Position | null | undefined, at: Path): void => {
    const shape = shapeOf(area);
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
  for (const [zoneIndex, zone] of (plan?.zones ?? []).entries()) {
    const sectionLabel = clean(zone.name || zone.zone_id, ['zones', zoneIndex]) || `Zone ${zoneIndex + 1}`;
    for (const [rowIndex, row] of zone.rows.entries()) {
      const rowPath = ['zones', zoneIndex, 'rows', rowIndex];
      const rowLabel = clean(fillIn(row.row_label, String(row.row_number)), rowPath);
      // `G%s` repeats the row.
      const template = row.seat_label?.replace(/[ -]%s$/, '%s') === `${row.row_number}%s` ? null : row.seat_label;
      for (const [index, seat] of row.seats.entries()) {
        const at = [...rowPath, 'seats', index];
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
    for (const [index, area] of (zone.areas ?? []).entries())
      readArea(area, zone.position, ['zones', zoneIndex, 'areas', index]);
  }
  const categories = (plan?.categories ?? []).map(({ name, color }, index) => ({
    name: clean(name, ['categories', index]),
    color: colorOf(color, ['categories', index]),
  }));
  return { seats, categories, areas };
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
