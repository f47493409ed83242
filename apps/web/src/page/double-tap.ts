/** Phones do not count taps in `detail`, so the second one is also known by its time. */
const DOUBLE_TAP_MS = 500;
const SAME_SPOT_PIXELS = 16;

/**
 * A tap can bring a main button under the finger, such as that of a dialog which cancels an order. The second tap of a
 * double tap must not press it.
 */
export function guardMainButtons(): void {
  let previous: { readonly click: MouseEvent; readonly button: Element | null } | null = null;
  const guard = (click: MouseEvent): void => {
    // Clicks of the keyboard and of screen readers have no spot.
    if (click.detail === 0) return;
    const button = (click.target as Element).closest('button.main');
    if (button !== null && previous !== null && button !== previous.button && isSecondTap(previous.click, click)) {
      click.preventDefault();
      click.stopPropagation();
    } else {
      previous = { click, button };
    }
  };
  addEventListener('click', guard, { capture: true });
}

function isSecondTap(first: MouseEvent, second: MouseEvent): boolean {
  const isQuick = second.detail > 1 || second.timeStamp - first.timeStamp < DOUBLE_TAP_MS;
  return isQuick && Math.hypot(second.x - first.x, second.y - first.y) < SAME_SPOT_PIXELS;
}
