/** Cancels a scheduled action. Does nothing if the action has run or was cancelled. */
export type Cancel = () => void;

/** Timers as a port. They follow monotonic time. */
export interface Timers {
  schedule(delayMs: number, action: () => void): Cancel;
}

/** Maximum delay of Node's timers. Longer delays would fire immediately. */
const MAX_NODE_DELAY_MS = 2 ** 31 - 1;
/**
 * Node keeps a list for each delay in milliseconds. It deletes an empty one, only to create it for the next request,
 * unless the cancelled timer is unreferenced. The list then stays until the delay has passed. Clients choose some delays,
 * so the lists of longer ones could fill the heap.
 */
const MAX_KEPT_LIST_MS = 60_000;

/** Returns Node's timers, but without a maximum delay. */
export const timersOf = (node: Pick<typeof globalThis, 'setTimeout' | 'clearTimeout'>): Timers => ({
  schedule(delayMs, action) {
    let timer: NodeJS.Timeout;
    const arm = (remainingMs: number): void => {
      const stepMs = Math.min(remainingMs, MAX_NODE_DELAY_MS);
      timer = node.setTimeout(() => {
        if (remainingMs > stepMs) arm(remainingMs - stepMs);
        else action();
      }, stepMs);
    };
    arm(Math.max(0, delayMs));
    return () => node.clearTimeout(delayMs <= MAX_KEPT_LIST_MS ? timer.unref() : timer);
  },
});

export const systemTimers: Timers = timersOf(globalThis);
