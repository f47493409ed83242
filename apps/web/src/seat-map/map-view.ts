/** Which part of the hall is visible: a point of the hall is shown at `x + scale * point.x` CSS pixels, and so on. */
import { SEAT_PITCH, type Bounds } from '@seatlog/seating-plans';

export interface MapView {
  readonly scale: number;
  readonly x: number;
  readonly y: number;
}

export interface Size {
  readonly width: number;
  readonly height: number;
}

/** Largest distance between seats, in pixels. */
const MAX_PITCH = 56;

export function fitBounds(bounds: Bounds, size: Size, maxScale: number): MapView {
  const width = bounds.right - bounds.left;
  const height = bounds.bottom - bounds.top;
  const scale = Math.min(maxScale, size.width / width, size.height / height);
  return {
    scale,
    x: size.width / 2 - scale * (bounds.left + width / 2),
    y: size.height / 2 - scale * (bounds.top + height / 2),
  };
}

/** Zooms and keeps the point under `x`, `y` (pixels) in place. */
export function zoomAt(view: MapView, factor: number, x: number, y: number, minScale: number): MapView {
  const scale = Math.min(MAX_PITCH / SEAT_PITCH, Math.max(minScale, view.scale * factor));
  const ratio = scale / view.scale;
  return { scale, x: x - (x - view.x) * ratio, y: y - (y - view.y) * ratio };
}

/** Moves the view so that it shows no more than necessary of what is outside of the hall. */
export function clampView(view: MapView, bounds: Bounds, size: Size): MapView {
  const clamp = (offset: number, from: number, to: number, length: number) => {
    const start = offset + from * view.scale;
    const end = offset + to * view.scale;
    if (end - start <= length) return offset + (length - start - end) / 2;
    return offset + Math.max(0, length - end) - Math.max(0, start);
  };
  return {
    scale: view.scale,
    x: clamp(view.x, bounds.left, bounds.right, size.width),
    y: clamp(view.y, bounds.top, bounds.bottom, size.height),
  };
}

export function toHall(view: MapView, x: number, y: number): { readonly x: number; readonly y: number } {
  return { x: (x - view.x) / view.scale, y: (y - view.y) / view.scale };
}

/** Returns the part of the hall that is visible. */
export function visibleBounds(view: MapView, { width, height }: Size): Bounds {
  const start = toHall(view, 0, 0);
  const end = toHall(view, width, height);
  return { left: start.x, top: start.y, right: end.x, bottom: end.y };
}

export function blendViews(from: MapView, to: MapView, share: number): MapView {
  const blend = (a: number, b: number) => a + (b - a) * share;
  return { scale: blend(from.scale, to.scale), x: blend(from.x, to.x), y: blend(from.y, to.y) };
}
