import type { EventSummary, SeatingPlan } from '@seatlog/contracts';
import { useMemo } from 'preact/hooks';
import { useLoaded } from '../../page/use-loaded.ts';
import { settings } from '../settings.ts';
import { takePlanOfOrder } from './plan-of-order.ts';
import { useIsSlow } from './use-is-slow.ts';

/** The card of the event stands above the codes, and would push them down. They wait for it, but only this long. */
const MAX_WAIT_MS = 1000;

/** Each is null until it has been loaded. */
export interface TicketEvent {
  readonly event: SeatingPlan | EventSummary | null;
  readonly plan: SeatingPlan | null;
}

/**
 * Only the seat map has the seating plan. It may be down or silent, so the API is asked for the event at the same time.
 * Both are loaded again when `changes` increases.
 */
export function useTicketEvent(
  token: string,
  eventId: string | undefined,
  changes: number,
): TicketEvent & { readonly isLoading: boolean } {
  const shop = settings.value;
  const handed = useMemo(() => takePlanOfOrder(token), [token]);
  const isWanted = shop !== null && eventId !== undefined && (handed === null || changes > 0);
  // The fragment is not sent.
  const path = `${eventId}#${changes}`;
  const loaded = useLoaded<SeatingPlan>(isWanted ? `${shop.mapUrl}/halls/${path}` : null);
  const plan = loaded.type === 'loaded' ? loaded.value : handed;
  const summary = useLoaded<EventSummary>(isWanted && plan === null ? `/events/${path}` : null);
  const isSlow = useIsSlow(eventId !== undefined, MAX_WAIT_MS);
  const event = plan ?? (summary.type === 'loaded' ? summary.value : null);
  return { plan, event, isLoading: plan === null && !isSlow };
}
