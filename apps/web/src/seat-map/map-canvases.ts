/** Keeps the two canvases of a map up to date: one for the seats, and one for everything else. */
import { computed, effect, type ReadonlySignal } from '@preact/signals';
import type { HallLayout } from '@seatlog/seating-plans';
import { hallTexts as texts } from './hall-texts.ts';
import { appearance } from '../theme/theme.ts';
import type { Hall } from './hall.ts';
import { type Heading, placeHeadings } from './headings.ts';
import type { MapCamera } from './map-camera.ts';
import { followGestures } from './map-gestures.ts';
import { readMapTheme } from './map-theme.ts';
import { visibleBounds } from './map-view.ts';
import { paintPlan } from './plan-painter.ts';
import { SeatPainter } from './seat-painter.ts';

export interface MapScene {
  readonly seats: Pick<Hall, 'lookOf' | 'yours' | 'onSeatsChanged'>;
  readonly layout: HallLayout;
  readonly camera: MapCamera;
  readonly headings: ReadonlySignal<readonly Heading[]>;
}

export function followHeadings(layout: HallLayout, camera: MapCamera): ReadonlySignal<readonly Heading[]> {
  const prices = layout.sections.map((section) => texts.sectionPrice(layout, section));
  return computed(() => {
    const view = camera.view.value;
    if (view.scale === 0) return [];
    const seen = { scale: view.scale, frame: camera.frame, visible: visibleBounds(view, camera.size) };
    return placeHeadings(layout, seen, ({ index }) => prices[index] ?? '');
  });
}

/**
 * Paints the canvases in `frame`, and follows its size and its gestures. Returns a function that stops this. Errors of
 * painting go to `onError`, because an effect would throw them at the code that has changed a signal, such as the basket.
 */
export function showMap(
  frame: HTMLElement,
  { seats, layout, camera, headings }: MapScene,
  onError: (error: unknown) => void,
): () => void {
  const [seatCanvas, planCanvas] = frame.querySelectorAll('canvas');
  if (seatCanvas === undefined || planCanvas === undefined) throw new Error('A map needs two canvases');
  const theme = computed(() => {
    void appearance.value;
    return readMapTheme(planCanvas);
  });
  const painter = computed(() => new SeatPainter(seatCanvas, layout, (seat) => seats.lookOf(seat), theme.value));
  const changed = new Set<number>();
  let request = 0;
  const guarded = (paint: () => void) => () => {
    try {
      paint();
    } catch (error) {
      onError(error);
    }
  };

  const paintSeats = guarded(() => {
    const view = camera.view.value;
    if (view.scale === 0) return;
    changed.clear();
    fitCanvas(seatCanvas, camera);
    painter.value.paint(view, devicePixelRatio);
  });
  const paintRest = guarded(() => {
    const view = camera.view.value;
    const highlighted = new Set([...seats.yours.value].map((seat) => layout.rowOf(seat)));
    if (view.scale === 0) return;
    fitCanvas(planCanvas, camera);
    const pixelRatio = devicePixelRatio;
    paintPlan(planCanvas, { layout, theme: theme.value, view, pixelRatio, headings: headings.value, highlighted });
  });
  const stopSeats = effect(paintSeats);
  const stopPlan = effect(paintRest);
  const stopChanges = seats.onSeatsChanged((changes) => {
    if (camera.view.peek().scale === 0) return;
    if (changed.size === 0) request = requestAnimationFrame(guarded(repaint));
    for (const seat of changes) changed.add(seat);
  });
  const repaint = () => {
    painter.peek().repaint([...changed]);
    changed.clear();
  };
  const stopGestures = followGestures(frame, camera);
  const resizing = new ResizeObserver(([entry]) => entry && camera.resize(entry.contentRect));
  resizing.observe(frame);
  // Texts on the canvas need the font, which may arrive later.
  void document.fonts.ready.then(() => (appearance.value += 1));
  return () => {
    cancelAnimationFrame(request);
    stopSeats();
    stopPlan();
    stopChanges();
    stopGestures();
    resizing.disconnect();
  };
}

function fitCanvas(canvas: HTMLCanvasElement, { size }: MapCamera): void {
  const width = Math.round(size.width * devicePixelRatio);
  const height = Math.round(size.height * devicePixelRatio);
  if (canvas.width !== width) canvas.width = width;
  if (canvas.height !== height) canvas.height = height;
}
