import type { CurrentBasket, Place, SeatingPlan } from '@seatlog/contracts';
import { mayShop } from '@seatlog/contracts/queue-progress';
import { useEffect, useState } from 'preact/hooks';
import { isRefusal, isUnknownId, pause, pauseAfter, sendRequest } from '../../page/http.ts';
import { tabStorage } from '../../page/storage.ts';
import { readAttempt } from '../basket/saved-attempt.ts';
import { isKnownBuyer } from '../buyer.ts';
import { openWaitingPage, takeHandedPlace } from './hand-over.ts';

/** A queue can open while the visitor waits for the sale. Checks become more frequent as its start comes closer. */
const MIN_CHECK_MS = 2000;
const MAX_CHECK_MS = 600_000;

export type Turn =
  | { readonly type: 'asking'; readonly hasFailed: boolean }
  /** `endsAt` is null without a queue. */
  | { readonly type: 'shopping'; readonly endsAt: number | null };

/**
 * Opens the waiting page unless the visitor may choose seats. `changed` is the event if it has changed while the page was
 * open. The seat map can learn of a new start before the waiting room does.
 */
export function useTurn(eventId: string, hasWaitingRoom: boolean, changed: SeatingPlan | null): Turn {
  const newStart = Date.parse(changed?.saleStartsAt ?? '') || 0;
  const [turn, setTurn] = useState<Turn>({ type: 'asking', hasFailed: false });
  const [isFinishing] = useState(() => hasBegunToBuy(eventId));
  const needsPlace = hasWaitingRoom && !isFinishing;
  useEffect(() => {
    const unmounted = new AbortController();
    if (needsPlace) void followTurn(eventId, newStart, setTurn, unmounted.signal);
    return () => unmounted.abort();
  }, [eventId, newStart, needsPlace]);
  return needsPlace ? turn : { type: 'shopping', endsAt: null };
}

async function followTurn(
  eventId: string,
  newStart: number,
  setTurn: (turn: Turn) => void,
  unmounted: AbortSignal,
): Promise<void> {
  let isShopping = false;
  while (!unmounted.aborted) {
    const handed = takeHandedPlace();
    const reply =
      handed === null
        ? await sendRequest<Place>(`/waiting-room/${eventId}/place`, { method: 'PUT' })
        : ({ ok: true, value: handed } as const);
    if (unmounted.aborted || (!reply.ok && isUnknownId(reply))) return;
    // The waiting page also explains a blocked cookie.
    if (!reply.ok && reply.status === 401) return openWaitingPage(eventId);
    if (!reply.ok) {
      if (!isShopping) setTurn({ type: 'asking', hasFailed: true });
      await pauseAfter(reply);
      continue;
    }
    if (!mayShop(reply.value)) {
      const mayFinish = await holdsSeats(eventId, unmounted);
      if (unmounted.aborted) return;
      return mayFinish ? setTurn({ type: 'shopping', endsAt: null }) : openWaitingPage(eventId);
    }
    const { turnEndsAt, queue } = reply.value;
    isShopping = true;
    setTurn({ type: 'shopping', endsAt: turnEndsAt });
    const untilStartMs = (queue.saleStartsAt ?? 0) - queue.now;
    const isBehind = newStart > queue.now && (newStart !== queue.saleStartsAt || turnEndsAt !== null);
    if (untilStartMs <= 0 && !isBehind) return;
    await pause(isBehind ? MIN_CHECK_MS : Math.min(MAX_CHECK_MS, Math.max(MIN_CHECK_MS, untilStartMs / 4)));
  }
}

/** A basket can outlast its turn, and the tab in which it was filled. */
async function holdsSeats(eventId: string, unmounted: AbortSignal): Promise<boolean> {
  while (isKnownBuyer() && !unmounted.aborted) {
    const reply = await sendRequest<CurrentBasket>(`/events/${eventId}/basket`);
    if (reply.ok) return reply.value.token !== null || reply.value.challenges.length > 0;
    if (isRefusal(reply)) break;
    await pauseAfter(reply);
  }
  return false;
}

/** A basket or a payment from before a reload needs no place. */
function hasBegunToBuy(eventId: string): boolean {
  const basket = JSON.parse(tabStorage.getItem(`seatlog.basket.${eventId}`) ?? '{}') as object;
  return 'token' in basket || readAttempt(eventId) !== null;
}
