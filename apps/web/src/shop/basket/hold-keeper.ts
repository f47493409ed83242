/** Keeps the seats held while a payment waits for its next request. The buyer can do nothing for that meanwhile. */
import type { ReadonlySignal } from '@preact/signals';
import type { Extension } from '@seatlog/contracts';
import { pause } from '../../page/http.ts';
import type { Basket } from './basket.ts';
import { warningSeconds } from './countdown.ts';
import type { HoldTimer } from './hold-timer.ts';
import type { SeatHolds } from './holds.ts';
import type { PaymentState } from './payment.ts';

const CHECK_MS = 1000;
/** After a failure. The shop may be away, or an attempt has the seats at the moment. */
const RETRY_MS = 2000;
const MIN_DUE_SECONDS = 5;

/** Ignores failures, because the response to the order says whether the seats are gone. */
export async function keepHeld(
  basket: Basket,
  holds: SeatHolds,
  state: ReadonlySignal<PaymentState>,
  stopped: AbortSignal,
): Promise<void> {
  const { timer } = basket;
  for (await pause(CHECK_MS); !stopped.aborted; await pause(CHECK_MS)) {
    const { token } = basket;
    const payment = state.peek();
    // While the bank works, the order keeps the seats.
    if (token === undefined || payment.type !== 'waiting' || payment.failure === 'bank') continue;
    // After a reload, the page does not know the deadline yet.
    const isUnknown = timer.secondsLeft.peek() === null;
    if (!isUnknown && !needsExtension(timer)) continue;
    const hold = await (isUnknown ? readHold(holds, token) : extendHold(holds, token));
    if (hold === null) await pause(RETRY_MS);
    else if (!stopped.aborted) timer.start(hold);
  }
}

/** Asks the server whether a hold lasts beyond the page's timer, because a failed payment can extend it. */
export async function hasBeenExtended({ token, timer }: Basket, holds: SeatHolds): Promise<boolean> {
  const hold = token === undefined ? null : await readHold(holds, token);
  if (hold !== null) timer.start(hold);
  return hold !== null;
}

function needsExtension({ secondsLeft, totalSeconds, extensionsLeft }: HoldTimer): boolean {
  const [left, total] = [secondsLeft.peek() ?? 0, totalSeconds.peek()];
  // A very short hold must not use up its extensions at once.
  const dueSeconds = Math.min(warningSeconds(total), Math.max(MIN_DUE_SECONDS, total / 2));
  return left > 0 && left <= dueSeconds && extensionsLeft.peek() > 0;
}

async function readHold(holds: SeatHolds, token: string): Promise<Extension | null> {
  const reply = await holds.read();
  return reply?.ok === true && reply.value.token === token ? reply.value : null;
}

async function extendHold(holds: SeatHolds, token: string): Promise<Extension | null> {
  const reply = await holds.extend(token);
  return reply.ok ? reply.value : null;
}
