/** Passes the seating plan from the seat map to the page of a new order, which would otherwise request it again. */
import type { SeatingPlan } from '@seatlog/contracts';

let latest: { readonly token: string; readonly plan: SeatingPlan } | null = null;

export function keepPlanOfOrder(token: string, plan: SeatingPlan): void {
  latest = { token, plan };
}

/** Returns the plan only once, because the event may have changed by a later visit. */
export function takePlanOfOrder(token: string): SeatingPlan | null {
  const plan = latest?.token === token ? latest.plan : null;
  latest = null;
  return plan;
}
