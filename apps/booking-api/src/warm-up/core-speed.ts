import { UNKNOWN_STRENGTH } from '@seatlog/waiting-room';

/** The CPU time that the main thread needs for a warm-up on a fast core. The fixed part is for running code that is not compiled yet. */
const FAST_CORE = { fixedMs: 1000, msPerOrder: 2 };
/** In a shorter warm-up, the start of the process hides the cost of the orders. */
const MIN_ORDERS = 100;

/** Returns the speed that a core has shown in a warm-up. It is 1 for a fast core. Pure. */
export function coreSpeedOf(orders: number, cpuMs: number): number {
  return orders < MIN_ORDERS
    ? UNKNOWN_STRENGTH
    : Math.min(1, (FAST_CORE.fixedMs + orders * FAST_CORE.msPerOrder) / cpuMs);
}
