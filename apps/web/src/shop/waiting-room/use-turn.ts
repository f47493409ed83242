import type { Place } from '@seatlog/contracts';
import { useLocation } from 'preact-iso/router';
import { useEffect, useRef, useState } from 'preact/hooks';
import { pause, sendRequest } from '../../page/http.ts';
import { tabStorage } from '../../page/storage.ts';

/** A queue can open while the visitor waits for the sale. Checks become more frequent as its start comes closer. */
const MIN_CHECK_MS = 2000;
const MAX_CHECK_MS = 600_000;

export type Turn =
  | { readonly type: 'asking'; readonly hasFailed: boolean }
  /** `endsAt` is null without a queue. */
  | { readonly type: 'shopping'; readonly endsAt: number | null };

/** Opens the waiting page unless the visitor may choose seats. */
export function useTurn(eventId: string, hasWaitingRoom: boolean): Turn {
  const navigation = useRef(useLocation());
  const [turn, setTurn] = useState<Turn>({ type: 'asking', hasFailed: false });
  const [isFinishing] = useState(() => hasBegunToBuy(eventId));
  const needsPlace = hasWaitingRoom && !isFinishing;
  useEffect(() => {
    const unmounted = new AbortController();
    const ask = async () => {
      while (!unmounted.signal.aborted) {
        const reply = await sendRequest<Place>(`/waiting-room/${eventId}/place`, { method: 'PUT' });
        if (unmounted.signal.aborted || (!reply.ok && reply.problem?.code === 'NOT_FOUND')) return;
        if (!reply.ok || !mayShop(reply.value)) return navigation.current.route(`/hall/${eventId}/queue`, true);
        const { turnEndsAt, queue } = reply.value;
        setTurn({ type: 'shopping', endsAt: turnEndsAt });
        const untilStartMs = (queue.saleStartsAt ?? 0) - queue.now;
        if (untilStartMs <= 0) return;
        await pause(Math.min(MAX_CHECK_MS, Math.max(MIN_CHECK_MS, untilStartMs / 4)));
      }
    };
    if (needsPlace) void ask();
    return () => unmounted.abort();
  }, [eventId, needsPlace]);
  return needsPlace ? turn : { type: 'shopping', endsAt: null };
}

export function openWaitingPage(eventId: string): void {
  location.replace(`/hall/${eventId}/queue`);
}

export function mayShop({ state }: Place): boolean {
  return state === 'not-needed' || state === 'admitted';
}

/** A basket or a payment from before a reload needs no place. */
function hasBegunToBuy(eventId: string): boolean {
  const basket = JSON.parse(tabStorage.getItem(`seatlog.basket.${eventId}`) ?? '{}') as object;
  return 'token' in basket || tabStorage.getItem(`seatlog.payment.${eventId}`) !== null;
}
