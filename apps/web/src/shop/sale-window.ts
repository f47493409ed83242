/** Whether seats can be bought now, by the server's clock. */
import { computed, useSignal, type ReadonlySignal } from '@preact/signals';
import type { SeatingPlan } from '@seatlog/contracts';
import { useEffect, useMemo } from 'preact/hooks';
import type { Hall } from '../seat-map/hall.ts';

export type SaleState =
  | { readonly type: 'open' }
  | { readonly type: 'not-started'; readonly secondsLeft: number }
  | { readonly type: 'ended' | 'cancelled' };

export function saleStateAt({ saleStartsAt, saleEndsAt, cancelledAt }: SeatingPlan, now: number): SaleState {
  if (cancelledAt !== undefined) return { type: 'cancelled' };
  const startsAt = saleStartsAt === undefined ? now : Date.parse(saleStartsAt);
  const endsAt = saleEndsAt === undefined ? Infinity : Date.parse(saleEndsAt);
  if (now < startsAt) return { type: 'not-started', secondsLeft: Math.ceil((startsAt - now) / 1000) };
  return now < endsAt ? { type: 'open' } : { type: 'ended' };
}

export function useSaleState(hall: Hall): ReadonlySignal<SaleState> {
  const { plan } = hall;
  const now = useSignal(0);
  useEffect(() => {
    if (plan.saleStartsAt === undefined && plan.saleEndsAt === undefined) return undefined;
    const timer = setInterval(() => (now.value = hall.now()), 1000);
    return () => clearInterval(timer);
  }, [hall, plan, now]);
  return useMemo(() => computed(() => saleStateAt(plan, Math.max(now.value, hall.updatedAt.value))), [hall, plan, now]);
}
