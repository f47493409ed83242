/**
 * Keeps the focus on the screen. On an enlarged page, the map is higher than the screen, and the basket covers a part of
 * it.
 */
import { DURATION_MS } from './map-camera.ts';

export function scrollToFocus(): void {
  document.activeElement?.scrollIntoView({ block: 'nearest' });
}

/** Scrolls to the focus for as long as the camera moves it. */
export function followFocus(end: number = performance.now() + DURATION_MS): void {
  requestAnimationFrame((now) => {
    scrollToFocus();
    if (now < end) followFocus(end);
  });
}
