/** Paints everything on the map except for the seats: stage, walls, texts, lines between sections, names of rows. */
import {
  type Area,
  around,
  type Bounds,
  boundsOf,
  distance,
  type HallLayout,
  type LayoutRow,
  overlap,
  type Position,
  SEAT_PITCH,
} from '@seatlog/seating-plans';
import { coversPlan, type Heading, isFilled, textWidth } from './headings.ts';
import { contextOf, type MapTheme } from './map-theme.ts';
import { type MapView, visibleBounds } from './map-view.ts';

/** Names of rows are omitted if rows are closer together than this, in pixels. */
const MIN_PITCH_OF_NAMES = 13;
/** Smaller sections are boxes or tables, where names of rows would only be in the way. */
const MIN_SEATS_OF_NAMES = 9;
/** Width of the column at the left edge that names the rows of a hall that is wider than the view. */
const EDGE = 28;
/** Sizes of the plan's texts in pixels. Smaller ones are omitted. */
const TEXT = { min: 5, legible: 9, max: 18, stage: 14 };

export interface PlanPicture {
  readonly layout: HallLayout;
  readonly theme: MapTheme;
  readonly view: MapView;
  readonly pixelRatio: number;
  readonly headings: readonly Heading[];
  /** Names of these rows are highlighted. */
  readonly highlighted: ReadonlySet<LayoutRow>;
}

export function paintPlan(canvas: HTMLCanvasElement, picture: PlanPicture): void {
  const { layout, view, pixelRatio } = picture;
  const context = contextOf(canvas);
  context.resetTransform();
  context.clearRect(0, 0, canvas.width, canvas.height);
  context.textAlign = 'center';
  context.textBaseline = 'middle';
  const scale = view.scale * pixelRatio;
  context.setTransform(scale, 0, 0, scale, view.x * pixelRatio, view.y * pixelRatio);
  context.lineWidth = 1 / view.scale;
  paintSectionLines(context, picture);
  for (const area of layout.areas) paintShape(context, area, picture);
  clearHeadings(context, picture);
  for (const area of layout.areas) paintText(context, area, picture);
  context.setTransform(pixelRatio, 0, 0, pixelRatio, 0, 0);
  if (SEAT_PITCH * view.scale < MIN_PITCH_OF_NAMES) return;
  paintRowNames(context, picture, { width: canvas.width / pixelRatio, height: canvas.height / pixelRatio });
}

function trace(context: CanvasRenderingContext2D, points: readonly Position[]): void {
  for (const [index, { x, y }] of points.entries()) context[index === 0 ? 'moveTo' : 'lineTo'](x, y);
}

/** The colours are those of the theme, because those of a plan would not suit both light and dark pages. */
export function paintShape(
  context: CanvasRenderingContext2D,
  area: Area,
  { layout, theme, view }: Pick<PlanPicture, 'layout' | 'theme' | 'view'>,
): void {
  if (area.outline === undefined) return;
  context.beginPath();
  trace(context, area.outline);
  context.closePath();
  context.fillStyle = theme.colours.tint;
  context.strokeStyle = theme.colours['line-strong'];
  if (area.fill !== undefined) {
    // Paint would hide the seats, which are on the canvas below.
    context.globalCompositeOperation = 'destination-out';
    context.fill();
    context.globalCompositeOperation = 'source-over';
  }
  if (area.fill === 'blank') return;
  if (area.role === 'standing') context.setLineDash([4 / view.scale, 3 / view.scale]);
  else if (isFilled(layout, area)) context.fill();
  context.stroke();
  context.setLineDash([]);
}

function paintText(context: CanvasRenderingContext2D, area: Area, { layout, theme, view }: PlanPicture): void {
  const { text, role, outline } = area;
  if (text === undefined) return;
  const legible = TEXT.legible / view.scale;
  const size = text.size < legible ? Math.max(text.size, Math.min(legible, roomForText(layout, area))) : text.size;
  if (size * view.scale < TEXT.min) return;
  context.save();
  context.translate(text.x, text.y);
  context.rotate(text.turn);
  context.font = `550 ${Math.min(size, TEXT[role === 'stage' ? 'stage' : 'max'] / view.scale)}px ${theme.font}`;
  context.fillStyle = theme.colours[outline === undefined ? 'quiet' : 'ink'];
  context.fillText(text.text, 0, 0);
  context.restore();
}

/** Returns the size up to which a text can grow inside its shape, so that a small map still names its stage. */
function roomForText(layout: HallLayout, area: Area): number {
  const { text, outline } = area;
  if (text?.turn !== 0 || outline === undefined || !isFilled(layout, area)) return 0;
  const { left, top, right, bottom } = boundsOf(outline);
  const halfWidth = Math.min(text.x - left, right - text.x);
  const halfHeight = Math.min(text.y - top, bottom - text.y);
  return 1.5 * Math.min(halfWidth / textWidth(text.text, 1), halfHeight);
}

function paintSectionLines(context: CanvasRenderingContext2D, { layout, theme }: PlanPicture): void {
  context.strokeStyle = theme.colours.line;
  context.beginPath();
  for (const { heading } of layout.sections) trace(context, heading?.line ?? []);
  context.stroke();
}

/** Interrupts lines where a heading is. */
function clearHeadings(context: CanvasRenderingContext2D, { headings, view }: PlanPicture): void {
  for (const { x, y, turn, width, section, isHidden } of headings) {
    const isOnLine = (section.heading?.line.length ?? 0) > 0;
    if (isHidden || (section.heading !== null && !isOnLine)) continue;
    const length = (width + (isOnLine ? 24 : 4)) / view.scale;
    const height = (isOnLine ? 20 : 14) / view.scale;
    context.save();
    context.translate(x, y);
    context.rotate(turn);
    context.clearRect(-length / 2, -height / 2, length, height);
    context.restore();
  }
}

function paintRowNames(
  context: CanvasRenderingContext2D,
  { layout, theme, view, headings, highlighted }: PlanPicture,
  size: { readonly width: number; readonly height: number },
): void {
  const { colours, font } = theme;
  const visible = visibleBounds(view, size);
  const rows = layout.rows.filter((row) => row.label !== '' && !row.section.isStanding && overlap(row.bounds, visible));
  let isBold: boolean | undefined;
  const write = (row: LayoutRow, x: number, y: number, maxWidth?: number) => {
    if (isBold !== highlighted.has(row)) {
      isBold = highlighted.has(row);
      context.font = isBold ? `800 13px ${font}` : `400 11px ${font}`;
      context.fillStyle = isBold ? colours.accent : colours.quiet;
    }
    context.fillText(row.label, x, y * view.scale + view.y, maxWidth);
  };
  const edge = visible.left + EDGE / view.scale;
  const cut = rows.flatMap((row) => {
    const y = row.bounds.left < visible.left ? yOnRow(layout, row, edge) : null;
    return y === null ? [] : [{ row, y }];
  });
  const taken: Bounds[] = headings.flatMap(({ bounds, isHidden }) => (isHidden ? [] : [bounds]));
  for (const row of rows) {
    if (row.section.heading === null && row.section.seatCount < MIN_SEATS_OF_NAMES) continue;
    const halfWidth = textWidth(row.label, 11) / 2 / view.scale;
    const halfHeight = 5 / view.scale;
    for (const at of endsOf(layout, row, halfWidth)) {
      // Arcs leave room for the names.
      if (row.section.heading === null) {
        const bounds = around(at, halfWidth, halfHeight);
        if (coversPlan(layout, bounds) || taken.some((other) => overlap(bounds, other))) continue;
        taken.push(bounds);
      }
      write(row, at.x * view.scale + view.x, at.y);
    }
  }
  if (cut.length === 0) return;
  context.fillStyle = colours.paper;
  context.fillRect(0, 0, EDGE, size.height);
  isBold = undefined;
  for (const { row, y } of cut) write(row, EDGE / 2, y, EDGE - 2);
}

/** Returns the places for the name of a row, which continue its ends. */
function endsOf(layout: HallLayout, { seats }: LayoutRow, halfWidth: number): readonly Position[] {
  const beyond = (last: number | undefined, previous: number | undefined): Position => {
    const end = layout.positionOf(last ?? 0);
    const inner = previous === undefined ? { x: end.x + 1, y: end.y } : layout.positionOf(previous);
    const length = distance(end, inner) || 1;
    const x = (end.x - inner.x) / length;
    const y = (end.y - inner.y) / length;
    const reach = Math.max(0.95 * SEAT_PITCH, 0.65 * SEAT_PITCH + halfWidth * Math.abs(x));
    return { x: end.x + x * reach, y: end.y + y * reach };
  };
  const start = beyond(seats[0], seats[1]);
  return seats.length < 4 ? [start] : [start, beyond(seats.at(-1), seats.at(-2))];
}

/** Returns where a row crosses a vertical line, or null if it does not, or only steeply. */
function yOnRow(layout: HallLayout, { seats }: LayoutRow, x: number): number | null {
  const next = seats.findIndex((seat) => layout.positionOf(seat).x >= x);
  if (next < 1) return null;
  const a = layout.positionOf(seats[next - 1] ?? 0);
  const b = layout.positionOf(seats[next] ?? 0);
  return Math.abs(b.y - a.y) > b.x - a.x || b.x - a.x > 4 * SEAT_PITCH
    ? null
    : a.y + ((b.y - a.y) * (x - a.x)) / (b.x - a.x);
}
