/** Decides which part of the hall is visible, and moves there smoothly. */
import { signal, type ReadonlySignal } from '@preact/signals';
import { type Bounds, type HallLayout, type Position, SEAT_PITCH } from '@seatlog/seating-plans';
import { blendViews, clampView, fitBounds, visibleBounds, zoomAt, type MapView, type Size } from './map-view.ts';

export const DURATION_MS = 240;
/** Distance between the seats of an open section, in pixels. */
const OPEN_PITCH = 32;
/** Largest scale at which the whole hall is shown. */
const MAX_HALL_SCALE = 1.5;
/** Space around the seats for the names of rows. */
const MARGIN = { top: 10, side: 42, bottom: 14 };

export class MapCamera {
  readonly view: ReadonlySignal<MapView>;
  readonly #view = signal<MapView>({ scale: 0, x: 0, y: 0 });
  readonly #bounds: Bounds;
  #size: Size = { width: 0, height: 0 };
  /** What the map shows: the whole hall, or a point in its middle. Null after the visitor has moved the map. */
  #target: 'hall' | Position | null = 'hall';
  #frame = 0;

  constructor(layout: HallLayout) {
    const { left, right, top, bottom } = layout.bounds;
    this.view = this.#view;
    // Arcs have their headings between the rows.
    const end = layout.sections[0]?.heading === null ? 1.5 * SEAT_PITCH : 0;
    const firstSeat = Math.min(...layout.sections.map(({ bounds }) => bounds.top));
    this.#bounds = {
      left: left - MARGIN.side,
      right: right + MARGIN.side,
      top: Math.min(top, firstSeat - Math.max(SEAT_PITCH, end)) - MARGIN.top,
      bottom: bottom + Math.max(MARGIN.bottom, end),
    };
  }

  /** The most that can be shown at the current scale. */
  get frame(): Bounds {
    const { left, top, right, bottom } = this.#bounds;
    const seen = visibleBounds(this.#view.peek(), this.#size);
    return {
      left: Math.min(left, seen.left),
      top: Math.min(top, seen.top),
      right: Math.max(right, seen.right),
      bottom: Math.max(bottom, seen.bottom),
    };
  }

  get size(): Size {
    return this.#size;
  }

  resize(size: Size): void {
    if (size.width === 0 || size.height === 0) return;
    this.#size = size;
    this.#set(this.#target === null ? this.#view.peek() : this.#viewOf(this.#target));
  }

  showHall(): void {
    this.#target = 'hall';
    this.#moveTo(this.#viewOf('hall'));
  }

  /** Zooms in on a point, unless seats are already at least `minPitch` pixels apart. */
  approach(point: Position, minPitch: number): void {
    if (this.#view.peek().scale * SEAT_PITCH >= minPitch) return this.reveal(point);
    this.#target = point;
    this.#moveTo(this.#viewOf(point));
  }

  zoom(factor: number, x = this.#size.width / 2, y = this.#size.height / 2): void {
    const home = this.#viewOf('hall');
    const next = zoomAt(this.#view.peek(), factor, x, y, home.scale);
    this.#target = next.scale === home.scale ? 'hall' : null;
    this.#set(next);
  }

  pan(x: number, y: number): void {
    if (this.#target === 'hall') return;
    const view = this.#view.peek();
    this.#target = null;
    this.#set({ ...view, x: view.x + x, y: view.y + y });
  }

  /** Pans until the point is in view. */
  reveal(point: Position): void {
    const { scale, x, y } = this.#view.peek();
    const margin = 2 * SEAT_PITCH * scale;
    const missing = (position: number, length: number) =>
      Math.max(0, margin - position) - Math.max(0, position - length + margin);
    const right = missing(point.x * scale + x, this.#size.width);
    const down = missing(point.y * scale + y, this.#size.height);
    if (right !== 0 || down !== 0) this.pan(right, down);
  }

  #viewOf(target: 'hall' | Position): MapView {
    if (target === 'hall') return fitBounds(this.#bounds, this.#size, MAX_HALL_SCALE);
    const scale = OPEN_PITCH / SEAT_PITCH;
    return { scale, x: this.#size.width / 2 - target.x * scale, y: this.#size.height / 2 - target.y * scale };
  }

  #set(view: MapView): void {
    cancelAnimationFrame(this.#frame);
    this.#view.value = clampView(view, this.#bounds, this.#size);
  }

  #moveTo(target: MapView): void {
    // The first `resize` moves to the target.
    if (this.#size.width === 0) return;
    const from = this.#view.peek();
    const to = clampView(target, this.#bounds, this.#size);
    cancelAnimationFrame(this.#frame);
    if (matchMedia('(prefers-reduced-motion: reduce)').matches) {
      this.#view.value = to;
      return;
    }
    const start = performance.now();
    const step = (now: number) => {
      const share = Math.min(1, Math.max(0, now - start) / DURATION_MS);
      this.#view.value = blendViews(from, to, 1 - (1 - share) ** 3);
      if (share < 1) this.#frame = requestAnimationFrame(step);
    };
    this.#frame = requestAnimationFrame(step);
  }
}
