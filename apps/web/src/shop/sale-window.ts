/** Whether seats can be bought now, by the server's clock. */
import { computed, useSignal, type ReadonlySignal } from '@preact/signals';
import { type SaleState, saleStateAt } from '@seatlog/seating-plans';
import { useEffect, useMemo } from 'preact/hooks';
import { hallTexts } from '../seat-map/hall-texts.ts';
import type { Hall } from '../seat-map/hall.ts';

export interface Sale {
  readonly state: ReadonlySignal<SaleState>;
  /** Why no seats can be bought. It counts down to the start, so it changes more often than the state. */
  readonly reason: ReadonlySignal<string>;
}

export function useSale(hall: Hall): Sale {
  const { plan } = hall;
  const tick = useSignal(0);
  useEffect(() => {
    if (plan.saleStartsAt === undefined && plan.saleEndsAt === undefined) return undefined;
    const timer = setInterval(() => (tick.value = hall.now()), 1000);
    return () => clearInterval(timer);
  }, [hall, plan, tick]);
  return useMemo(() => {
    // Until the seat map has responded, there is only the clock of the device.
    const now = computed(() => Math.max(tick.value, hall.updatedAt.value) || Date.now());
    const state = computed(() => saleStateAt(plan, now.value));
    const secondsLeft = () => Math.ceil((Date.parse(plan.saleStartsAt ?? '') - now.value) / 1000);
    return { state, reason: computed(() => hallTexts.notOnSale(state.value, secondsLeft())) };
  }, [hall, plan, tick]);
}
