import { useComputed, useSignal, useSignalEffect } from '@preact/signals';
import { hallTexts as texts } from '../../seat-map/hall-texts.ts';
import { paymentTexts } from './payment-texts.ts';
import { Dialog } from '../../theme/dialog.tsx';
import type { Basket } from './basket.ts';
import { warningSeconds } from './countdown.ts';

/** Asks for more time before a hold ends. Escape closes it without a decision. */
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
  if (!isEnding.value || isDismissed.value) return null;

  const canExtend = extensionsLeft.value > 0;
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
