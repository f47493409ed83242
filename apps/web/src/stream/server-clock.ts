/**
 * Estimates the server's time from its last response and the time since, so that countdowns are correct on devices with
 * a wrong clock.
 */
export class ServerClock {
  #monotonicOffset = 0;
  #wallOffset = -Infinity;

  /** Call this when a response arrives that contains the server's time. */
  update(serverNow: number): void {
    this.#monotonicOffset = serverNow - performance.now();
    this.#wallOffset = serverNow - Date.now();
  }

  /** The monotonic clock stops while a device sleeps, and the wall clock can be set back. So the later one counts. */
  now(): number {
    return Math.max(performance.now() + this.#monotonicOffset, Date.now() + this.#wallOffset);
  }
}
