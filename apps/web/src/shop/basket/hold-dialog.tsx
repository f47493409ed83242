import { useComputed, useSignal, useSignalEffect } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { hallTexts as texts } from '../../seat-map/hall-texts.ts';
import { paymentTexts } from './payment-texts.ts';
import { Dialog } from '../../theme/dialog.tsx';
import { onActivity } from './activity.ts';
import type { Basket } from './basket.ts';
import { warningSeconds } from './countdown.ts';

/** A buyer who has typed or clicked within this time is still there. */
const ACTIVE_MS = 30_000;

/** Extends the hold of an active buyer before it ends, and asks any other. Escape closes it without a decision. */
export function HoldDialog({ basket }: { readonly basket: Basket }) {
  const { secondsLeft, totalSeconds, extensionsLeft } = basket.timer;
  const isDismissed = useSignal(false);
  const isEnding = useComputed(
    () =>
      !basket.isLocked.value && secondsLeft.value !== null && secondsLeft.value <= warningSeconds(totalSeconds.value),
  );
  useSignalEffect(() => {
    if (!isEnding.value) isDismissed.value = false;
  });
  const canExtend = extensionsLeft.value > 0;
  const isExtending = useExtensionWhileActive(basket, isEnding.value && canExtend);
  if (!isEnding.value || isDismissed.value || isExtending) return null;

  const dismiss = () => (isDismissed.value = true);
  return (
    <Dialog title={paymentTexts.moreTime(canExtend)} onClose={dismiss}>
      <p>{paymentTexts.endsSoon(canExtend)}</p>
      <div class="actions">
        <button type="button" class="button main" data-focus onClick={canExtend ? () => void basket.extend() : dismiss}>
          {canExtend ? texts.extend : texts.continue}
        </button>
        {canExtend && (
          <button type="button" class="button" onClick={() => basket.releaseAll()}>
            {paymentTexts.letGo}
          </button>
        )}
      </div>
    </Dialog>
  );
}

/** Returns whether the hold is being extended. If that fails, the dialog appears after all. */
function useExtensionWhileActive(basket: Basket, isDue: boolean): boolean {
  const activeAt = useSignal(-Infinity);
  const { secondsLeft, totalSeconds } = basket.timer;
  useEffect(
    () =>
      onActivity(() => {
        // Otherwise, the clicks that fill a basket would extend a very short hold at once.
        const isPastStart = (secondsLeft.peek() ?? Infinity) <= (2 / 3) * totalSeconds.peek();
        if (isPastStart) activeAt.value = Date.now();
      }),
    [activeAt, secondsLeft, totalSeconds],
  );
  const isExtending = isDue && Date.now() - activeAt.value < ACTIVE_MS;
  useEffect(() => {
    if (isExtending) void basket.extend().then(() => (activeAt.value = -Infinity));
  }, [isExtending, basket, activeAt]);
  return isExtending;
}
