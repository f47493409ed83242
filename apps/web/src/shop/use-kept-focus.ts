import type { HallLayout } from '@seatlog/seating-plans';
import { useEffect, useRef } from 'preact/hooks';
import { focusHeading } from '../page/use-title.ts';

/**
 * Keeps the focus through a change of the event, which replaces the map. In the first render with a new layout, it returns
 * the seat of the map that has the focus, and otherwise null. Any other replaced control passes the focus to its successor.
 */
export function useKeptFocus(layout: HallLayout): number | null {
  const shown = useRef(layout);
  const previous = shown.current;
  shown.current = layout;
  const focused = previous === layout ? null : (document.activeElement as HTMLElement | null);
  useEffect(() => {
    if (focused === null || focused.isConnected || document.activeElement !== document.body) return;
    const successor = [...document.querySelectorAll('button')].find(
      (button) => nameOf(button, layout) === nameOf(focused, previous),
    );
    if (successor === undefined) focusHeading();
    else successor.focus({ preventScroll: true });
  }, [layout]);
  const seat = focused?.dataset['seat'];
  return seat === undefined ? null : layout.seatOf(previous.seatIdOf(Number(seat)));
}

function nameOf(control: HTMLElement, layout: HallLayout): string | null {
  return layout.sections[Number(control.dataset['section'])]?.name ?? control.ariaLabel ?? control.textContent;
}
